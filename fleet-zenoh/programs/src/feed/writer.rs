//! The thread that adds to the feed: what the other orchestrators have, and what this one's node has seen.

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Receiver;
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::ledger::Order;
use fleet_core::{NodeId, TaskId, UtcTime};
use tracing::{error, info};

use super::file::File;
use super::line::Line;
use super::loads::Carried;
use super::seen::{Scope, Seen};
use super::shared::Feed;
use super::stored::Stored;
use crate::node;
use crate::page::Views;

/// Entries in one answer to another orchestrator, and in one write.
pub(super) const PAGE: usize = 250;
/// Time between two looks at what the node has seen.
const LOOK: Duration = Duration::from_millis(100);
/// Time between two questions to the others while nothing happens, and between two tries of a disk that fails.
const IDLE: Duration = Duration::from_secs(1);
/// How long the node may take to list its tasks.
const NODE: Duration = Duration::from_secs(2);
/// An orchestrator that has not answered by then is taken to be down, or to have no feed.
const OTHERS: Duration = Duration::from_secs(60);
/// How long a cleared load waits for the event of the leader, which says who has cleared it.
const AUTHOR: Duration = Duration::from_secs(3);
/// How long events wait for an orchestrator that has more entries, and has stopped answering.
const CATCH_UP: Duration = Duration::from_secs(10);

/// A pass over all tasks of the node, which finds the events that the feed has missed.
#[derive(Clone, Copy, Default)]
struct Listing {
    /// The task that comes next; `None` at the beginning.
    next: Option<TaskId>,
    /// At the start: the time of the feed's newest event. What the feed lacks happened about then, and not now.
    ended: Option<UtcTime>,
}

pub(super) struct Writer {
    feed: Feed,
    file: File,
    seen: Receiver<Seen>,
    views: Views,
    others: Vec<NodeId>,
    /// The others whose entries were never fetched to their end.
    unheard: Vec<NodeId>,
    /// The others that have yet to say what they know of restores.
    unasked: HashSet<NodeId>,
    /// Events that the node has seen, until they are written.
    waiting: VecDeque<Stored>,
    listing: Option<Listing>,
    /// When another orchestrator last had more entries than one answer takes.
    behind: Option<Instant>,
    /// Cleared loads, each with when it was seen. Their events depend on those of the others.
    cleared: VecDeque<(Instant, UtcTime, Box<Carried>)>,
}

impl Writer {
    pub(super) fn new(
        feed: Feed,
        file: File,
        seen: Receiver<Seen>,
        views: Views,
        witnesses: &[NodeId],
    ) -> Self {
        let others = Vec::from_iter(witnesses.iter().copied().filter(|node| *node != views.id));
        let ended = feed.log().newest().and_then(UtcTime::from_secs_f64);
        Writer {
            listing: Some(Listing {
                ended: Some(ended.unwrap_or_default()),
                ..Listing::default()
            }),
            behind: None,
            feed,
            file,
            seen,
            views,
            unasked: others.iter().copied().collect(),
            unheard: others.clone(),
            others,
            waiting: VecDeque::new(),
            cleared: VecDeque::new(),
        }
    }

    pub(super) fn work(mut self) {
        let (shared, begun) = (self.feed.0.clone(), Instant::now());
        let (mut asked, mut fails) = (begun, false);
        loop {
            let is_last = shared.stops.load(Ordering::Relaxed);
            // While nothing is written, the bounded queue keeps what the node sees.
            if !fails && (is_last || self.behind.is_none()) {
                self.look();
            }
            if is_last
                || !self.waiting.is_empty()
                || !self.feed.is_open()
                || self.behind.is_some()
                || asked.elapsed() >= IDLE
            {
                asked = Instant::now();
                let joined = shared.has_joined.load(Ordering::Relaxed);
                let written = self.write(is_last);
                match (&written, fails) {
                    (Err(why), false) => {
                        error!("{why}: read the events at another orchestrator until it works again")
                    }
                    (Ok(()), true) => info!("data: the events are written again"),
                    _ => {}
                }
                fails = written.is_err();
                let knows_others = self.unheard.is_empty() || begun.elapsed() >= OTHERS;
                shared.knows_others.store(knows_others, Ordering::Relaxed);
                shared.is_open.store(joined && !fails, Ordering::Relaxed);
            }
            if is_last {
                return;
            }
            if fails || self.behind.is_some() || self.listing.is_none_or(|listing| listing.next.is_none()) {
                thread::sleep(if fails { IDLE } else { LOOK });
            }
        }
    }

    /// Takes what the node has seen.
    fn look(&mut self) {
        // What has happened since the start is in the queue before the list can show it, and so gets its own time.
        let (listed, now) = (self.list(), node::utc());
        for seen in Vec::from_iter(self.seen.try_iter()) {
            self.take(seen, now);
        }
        for (seen, at) in listed {
            self.take(seen, at.min(now));
        }
    }

    /// The next few of the node's tasks while a listing runs, each with the time of its events.
    fn list(&mut self) -> Vec<(Seen, UtcTime)> {
        if self.listing.is_none() && self.feed.0.has_missed.swap(false, Ordering::Relaxed) {
            self.listing = Some(Listing::default());
        }
        let (Some(Listing { next, ended }), scope) = (self.listing, self.feed.0.scope) else {
            return Vec::new();
        };
        let listed = self.views.node.ask(move |turn| Seen::list(turn, scope, next));
        let Ok((mut listed, next)) = listed.wait(NODE) else {
            return Vec::new();
        };
        self.listing = next.is_some().then_some(Listing { next, ended });
        // The feed cannot tell whether it once had the events of older tasks.
        if let Some(horizon) = self.feed.log().horizon().filter(|_| ended.is_some()) {
            listed.retain(|seen| seen.since().is_none_or(|since| since.as_secs_f64() >= horizon));
        }
        let now = node::utc();
        let dated = |seen: Seen| {
            let at = ended.max(seen.since()).filter(|_| ended.is_some());
            (seen, at.unwrap_or(now))
        };
        listed.into_iter().map(dated).collect()
    }

    fn take(&mut self, seen: Seen, at: UtcTime) {
        match seen {
            Seen::Carried(load) if load.clearing.is_some() => self.take_clearing(&load, at),
            Seen::Carried(load) if load.is_cleared() => self.cleared.push_back((Instant::now(), at, load)),
            seen => {
                let events = seen.events(self.feed.log(), &self.views.site, at).into_iter();
                self.waiting
                    .extend(events.filter(|event| !self.feed.log().has(event)));
            }
        }
    }

    fn take_clearing(&mut self, load: &Carried, at: UtcTime) {
        let events = load.events_after_clearing(self.feed.log(), &self.views.site, at);
        self.waiting.extend(events.into_iter().map(Stored::from));
    }

    fn write(&mut self, is_last: bool) -> Result<(), String> {
        self.compact_if_due()?;
        // The others go first: one of them may have seen a stop before the end that this node has seen.
        // No gap can be filled later. So one is taken only after all that the others give without it, and the smallest first.
        let mut gaps = Vec::new();
        for other in self.others.clone() {
            gaps.extend(self.pull_all(other, 0)?.map(|gap| (gap, other)));
        }
        if let Some((gap, other)) = gaps.into_iter().min() {
            self.pull_all(other, gap)?;
        }
        // The rest may have the same events, with their own times.
        self.behind
            .take_if(|since| is_last || since.elapsed() >= CATCH_UP);
        if self.behind.is_some() {
            return Ok(());
        }
        self.add_waiting()?;
        while self
            .cleared
            .front()
            .is_some_and(|(seen, ..)| is_last || seen.elapsed() >= AUTHOR)
            && let Some((_, at, load)) = self.cleared.pop_front()
        {
            self.take_clearing(&load, at);
            self.add_waiting()?;
        }
        self.store_deliveries()
    }

    fn add_waiting(&mut self) -> Result<(), String> {
        // A journal takes a limited amount between two syncs.
        while !self.waiting.is_empty() {
            let count = self.waiting.len().min(PAGE);
            self.add(self.numbered(count))?;
            self.waiting.drain(..count);
        }
        Ok(())
    }

    /// The entries for those of the first `count` waiting events that the feed lacks.
    fn numbered(&self, count: usize) -> Vec<Line> {
        let (log, origin, mut ids) = (self.feed.log(), self.file.origin, HashSet::new());
        let (mut number, now) = (log.end().of(origin), node::utc());
        let new = self
            .waiting
            .range(..count)
            .filter(|event| !log.has(event) && ids.insert(&event.id));
        let entry = |event: &Stored| {
            // The time, so that a machine that is set back to a snapshot gives no number twice.
            number = Order::number_after(number, now);
            Line::Entry(origin, number, Arc::new(event.clone().shortened(log.remember)))
        };
        new.map(entry).collect()
    }

    /// Takes what `other` has. Stops before a gap that is larger than `gap`, and returns its size.
    fn pull_all(&mut self, other: NodeId, gap: u128) -> Result<Option<u128>, String> {
        let topic = topic(self.feed.0.scope, other);
        loop {
            let end = self.feed.log().end();
            let Some(mut lines) = self.views.peers.ask::<Vec<Line>>(&topic, &end) else {
                return Ok(None);
            };
            lines.retain(|line| self.feed.log().lacks(line));
            let skipped = lines.iter().map(|line| u128::from(line.skips(&end))).sum();
            if skipped > gap {
                return Ok(Some(skipped));
            }
            self.pull_restores(other, &lines);
            let is_full = lines.len() >= PAGE;
            self.add(lines)?;
            self.behind = is_full.then(Instant::now);
            self.unheard.retain(|node| is_full || *node != other);
            if !is_full || self.feed.0.stops.load(Ordering::Relaxed) {
                return Ok(None);
            }
        }
    }

    /// Asks `other` about restores before its `lines` are taken. Each restore comes with a new origin.
    fn pull_restores(&mut self, other: NodeId, lines: &[Line]) {
        if lines.iter().any(|line| matches!(line, Line::Trimmed(..))) {
            self.unasked.insert(other);
        }
        if self.unasked.contains(&other)
            && let Some(restored) = self
                .views
                .peers
                .ask(&restore_topic(self.feed.0.scope, other), &())
        {
            self.unasked.remove(&other);
            self.file.note_restore(&restored);
            self.feed.log().note_restore(&restored);
        }
    }

    /// Nobody reads a line before it is on the disk. Otherwise a cursor could name a number that is given again.
    fn add(&mut self, lines: Vec<Line>) -> Result<(), String> {
        if !lines.is_empty() {
            self.compact_if_due()?;
            self.file.append(&lines)?;
            let taken = lines.into_iter().try_for_each(|line| self.feed.log().take(line));
            self.feed.0.grown.send_replace(());
            // The next entries would get the numbers of those that only the file has.
            taken.inspect_err(|_| self.file.note_excess())?;
        }
        Ok(())
    }

    fn compact_if_due(&mut self) -> Result<(), String> {
        if !self.file.is_due(self.feed.log().bytes()) {
            return Ok(());
        }
        self.feed.log().prune(node::utc().as_secs_f64())?;
        self.file.replace(&self.feed.log().unarchived(true))
    }

    fn store_deliveries(&mut self) -> Result<(), String> {
        if !self.feed.0.has_delivered.swap(false, Ordering::Relaxed) {
            return Ok(());
        }
        self.file.append(&self.feed.log().unarchived(false))
    }
}

/// Where an orchestrator says what restores have cut off. Earlier builds could not read that among the entries.
pub(super) fn restore_topic(scope: Scope, orchestrator: NodeId) -> String {
    format!("page/{}-restored/{orchestrator}", scope.name())
}

/// Where an orchestrator answers with its entries.
pub(super) fn topic(scope: Scope, orchestrator: NodeId) -> String {
    format!("page/{}/{orchestrator}", scope.name())
}
