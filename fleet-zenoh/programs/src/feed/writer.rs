//! The thread that adds to the feed: what the other orchestrators have, and what this one's node has seen.

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Receiver;
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::ledger::Order;
use fleet_core::{NodeId, UtcTime};
use fleet_site::protocol::TaskEvent;
use tracing::{error, info};

use super::cursor::Cursor;
use super::file::File;
use super::loads::Carried;
use super::log::Line;
use super::seen::{Scope, Seen};
use super::shared::Feed;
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

pub(super) struct Writer {
    feed: Feed,
    file: File,
    seen: Receiver<Seen>,
    views: Views,
    others: Vec<NodeId>,
    /// The others whose entries were never fetched to their end.
    unheard: Vec<NodeId>,
    /// The others that have yet to say what they know of restores. An earlier build never does.
    unasked: HashSet<NodeId>,
    /// Events that the node has seen, until they are written.
    waiting: VecDeque<TaskEvent>,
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
        Writer {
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
            // While the disk fails, the bounded queue keeps what the node sees.
            if !fails {
                self.look();
            }
            if is_last || !self.waiting.is_empty() || !self.feed.is_open() || asked.elapsed() >= IDLE {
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
            thread::sleep(if fails { IDLE } else { LOOK });
        }
    }

    /// Takes what the node has seen.
    fn look(&mut self) {
        let mut seen = Vec::from_iter(self.seen.try_iter());
        if self.feed.0.has_missed.swap(false, Ordering::Relaxed) {
            let scope = self.feed.0.scope;
            match self.views.node.ask(move |turn| Seen::all(turn, scope)).wait(NODE) {
                Ok(all) => seen.extend(all),
                Err(_) => self.feed.0.has_missed.store(true, Ordering::Relaxed),
            }
        }
        let (site, at) = (&self.views.site, node::utc());
        for seen in seen {
            match seen {
                Seen::Carried(load) if load.clearing.is_some() => {
                    let events = load.events_after_clearing(&self.feed.log(), site, at);
                    self.waiting.extend(events);
                }
                Seen::Carried(load) if load.is_cleared() => {
                    self.cleared.push_back((Instant::now(), at, load))
                }
                seen => self.waiting.extend(seen.events(site, at)),
            }
        }
    }

    fn write(&mut self, is_last: bool) -> Result<(), String> {
        self.compact_if_due()?;
        // The others go first: one of them may have seen a stop before the end that this node has seen.
        for other in self.others.clone() {
            while self.pull(other)? {}
        }
        self.add_waiting()?;
        while let Some((seen, at, load)) = self.cleared.front()
            && (is_last || seen.elapsed() >= AUTHOR)
        {
            let events = load.events_after_clearing(&self.feed.log(), &self.views.site, *at);
            self.waiting.extend(events);
            self.cleared.pop_front();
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
        let entry = |event: &TaskEvent| {
            // The time, so that a machine that is set back to a snapshot gives no number twice.
            number = Order::number_after(number, now);
            Line::Entry(origin, number, Arc::new(event.clone()))
        };
        new.map(entry).collect()
    }

    /// Takes a page of what `other` has. Returns whether there may be more.
    fn pull(&mut self, other: NodeId) -> Result<bool, String> {
        let end = self.feed.log().end();
        let Some(mut lines) = self
            .views
            .peers
            .ask::<Vec<Line>>(&topic(self.feed.0.scope, other), &end)
        else {
            return Ok(false);
        };
        {
            let log = self.feed.log();
            lines.retain(|line| log.lacks(line));
        }
        self.pull_restores(other, &lines);
        let is_full = lines.len() >= PAGE;
        self.add(lines)?;
        self.unheard.retain(|node| is_full || *node != other);
        Ok(is_full && !self.feed.0.stops.load(Ordering::Relaxed))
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
            self.feed.log().restored.join(&restored);
        }
    }

    /// Nobody reads a line before it is on the disk. Otherwise a cursor could name a number that is given again.
    fn add(&mut self, lines: Vec<Line>) -> Result<(), String> {
        if !lines.is_empty() {
            self.compact_if_due()?;
            self.file.append(&lines)?;
            let mut log = self.feed.log();
            lines.into_iter().for_each(|line| log.take(line));
            self.feed.0.grown.send_replace(());
        }
        Ok(())
    }

    fn compact_if_due(&mut self) -> Result<(), String> {
        if !self.file.is_due(self.feed.log().bytes()) {
            return Ok(());
        }
        // Until it is written anew, the file has the events that the log has dropped.
        if let Some(archive) = &self.feed.0.archive {
            let dropped = self.feed.log().dropped().to_vec();
            archive.add(&dropped, node::utc().as_secs_f64())?;
            self.feed.log().forget_dropped();
        }
        let lines = self.feed.log().lines_after(&Cursor::default(), usize::MAX);
        self.file.replace(&lines)
    }

    fn store_deliveries(&mut self) -> Result<(), String> {
        if !self.feed.0.has_delivered.swap(false, Ordering::Relaxed) {
            return Ok(());
        }
        let lines = self.feed.log().lines_after(&Cursor::default(), 0);
        self.file.append(&lines)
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
