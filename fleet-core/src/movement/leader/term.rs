//! The table in the hands of one leader: what a majority has stored, and the changes that wait for that.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::time::Duration;

use super::robots::{Robots, Tracked};
use crate::context::Context;
use crate::ids::{NodeId, RobotId, scramble};
use crate::movement::message::{Answer, Claim, Intent, Message, Target};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Entry, Log, Table};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::store::{self, Document, Outcome, Store, WriteError, WriteId};

/// All changes of this time share one write.
pub(super) const ROUND: Duration = Duration::from_millis(50);
/// After this many writes in a row without room for all changes, the leader tells its application.
const BEHIND: u32 = 200;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Term {
    /// What the draft builds on. A write fails if that is out of date.
    log: Log,
    /// Whether a write has succeeded. Robots hear only of the log's table, and of that only from then on.
    is_confirmed: bool,
    pub(super) draft: Table,
    /// Whether the draft has changes that no write has.
    pub(super) has_changes: bool,
    writing: Option<(WriteId, Entry)>,
    /// How many writes in a row have left changes out.
    behind: u32,
    /// Whether the store has refused the last write, and the application was told.
    has_failed: bool,
}

impl Term {
    /// Begins with the latest table that this witness knows. The first write shows whether a majority has a later one.
    pub(super) fn begin(
        me: NodeId,
        store: &Store,
        robots: &mut Robots,
        rules: &Rules,
        cx: &Context<'_>,
    ) -> Self {
        let version = store.get(store::FLOOR[0]).map_or(0, Document::version);
        let id = scramble(scramble(me.scrambled() ^ version) ^ cx.now.utc.as_micros() as u64);
        let (log, mut draft) = Log::read(store, id, rules);
        if log.has_gap() {
            draft = Table::after(&draft, id);
            draft.head.follows_a_loss = true;
        }
        if planted::is(Bug::ForgetTable) {
            draft.bases.clear();
        }
        for (robot, _) in draft.holders() {
            robots.entry(robot).or_insert(Tracked::new(cx.now.time));
        }
        Term {
            log,
            is_confirmed: false,
            draft,
            has_changes: true,
            writing: None,
            behind: 0,
            has_failed: false,
        }
    }

    /// The table that robots may hear of.
    pub(super) fn stored(&self) -> Option<&Table> {
        self.log.table().filter(|_| self.is_confirmed)
    }

    /// Whether a robot knows of grants that the table lacks. Then people have restored the journals from a backup.
    pub(super) fn has_gone_back(&self, robot: RobotId, claim: &Claim) -> bool {
        let (known, base) = (self.draft.claim_of(robot), self.draft.bases.get(&robot));
        let is_later = claim.id.table == known.table && claim.id.number > known.number.saturating_add(1);
        let is_further = claim.id == known && base.is_some_and(|base| claim.reached > base.last());
        // This check would also catch a robot that obeys an old grant.
        self.stored().is_some() && (is_later || is_further) && !planted::is(Bug::ObeyOldGrant)
    }

    /// Notes if a robot holds floor in another table, although this one has found none before it.
    pub(super) fn note_loss(&mut self, claim: &Claim) {
        let is_first = self
            .draft
            .head
            .waits_for
            .as_ref()
            .is_some_and(|former| former.is_empty());
        if is_first && claim.id.table != self.draft.head.id && !self.draft.head.follows_a_loss {
            (self.draft.head.follows_a_loss, self.has_changes) = (true, true);
        }
    }

    /// Replaces the table by one that waits for a person.
    pub(super) fn start_anew(&mut self) {
        self.draft = Table::after(&self.draft, scramble(self.draft.head.id));
        (self.draft.head.follows_a_loss, self.has_changes) = (true, true);
    }

    pub(super) const fn is_writing(&self) -> bool {
        self.writing.is_some()
    }

    /// Tells the robots what a write has stored. Returns `false` if the draft may build on an old table.
    pub(super) fn follow(
        &mut self,
        store: &Store,
        robots: &Robots,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) -> bool {
        let Some((write, _)) = &self.writing else {
            return self.log.is_current(store);
        };
        let version = match store.outcome(*write) {
            None => return true,
            Some(Outcome::Committed(version)) => version,
            Some(_) => return false,
        };
        let Some((_, entry)) = self.writing.take() else {
            return true;
        };
        let news: Vec<RobotId> = match self.stored().filter(|_| !entry.begins_a_table()) {
            Some(table) => entry.news(table),
            None => robots.keys().copied().collect(),
        };
        self.log.commit(&entry, version);
        self.is_confirmed = true;
        for (robot, tracked) in news
            .into_iter()
            .filter_map(|robot| Some((robot, robots.get(&robot)?)))
        {
            self.answer(robot, tracked, None, rules, cx);
        }
        true
    }

    /// Begins to store the changes of the draft, as many as fit into a document.
    pub(super) fn write(&mut self, store: &mut Store, cx: &mut Context<'_>) {
        if !self.has_changes || self.is_writing() {
            return;
        }
        let ((name, version), (entry, has_more)) = (
            self.log.target(),
            self.log.next(&self.draft, store::room(cx.config)),
        );
        let mut not_stored = |why: String, cx: &mut Context<'_>| {
            if !core::mem::replace(&mut self.has_failed, true) {
                let name = store::FLOOR[0].into();
                cx.out.event(Event::NotStored { name, why });
            }
        };
        match store.write(name, version, entry.encode(), cx) {
            Ok(write) => {
                self.behind = if has_more {
                    self.behind.saturating_add(1)
                } else {
                    0
                };
                match self.behind >= BEHIND {
                    true => not_stored(
                        "the grants change faster than the witnesses store them".into(),
                        cx,
                    ),
                    false => self.has_failed = false,
                }
                (self.writing, self.has_changes) = (Some((write, entry)), has_more);
            }
            // A write of an earlier term has yet to end.
            Err(WriteError::Busy) => {}
            Err(error) => not_stored(error.to_string(), cx),
        }
    }

    pub(super) fn answer(
        &self,
        robot: RobotId,
        tracked: &Tracked,
        pace: Option<u16>,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) {
        let hasty = planted::is(Bug::GrantBeforeStoring).then_some(&self.draft);
        // An answer lets the robot move for a lease. It must not do so under a claim that is being ended.
        let is_current = |table: &&Table| table.claim_of(robot) == self.draft.claim_of(robot);
        let Some(table) = hasty.or(self.stored()).filter(is_current) else {
            return;
        };
        // Without steps, the robot stops and claims its place anew, and then gets room of its present size. A robot that has
        // started anew needs them, to know where it was.
        let is_told = |base: &&Base| {
            let has_its_size = tracked
                .report
                .is_none_or(|report| rules.radius_for(report.size) == base.radius);
            match tracked.may_use(table.claim_of(robot)) {
                true => has_its_size && !tracked.must_stop,
                // A vehicle that has given up its claim still has the way, and stays paused.
                false => {
                    !(tracked.must_stop && tracked.report.is_some_and(|report| report.sightings[0].is_some()))
                }
            }
        };
        let answer = Answer {
            claim: table.claim_of(robot),
            echo: tracked.report.map(|report| report.stamp),
            target: match tracked.intent() {
                Intent::Goal(goal) => Some(Target {
                    goal,
                    vertex: tracked.stop.map(|stop| stop.point),
                    is_taken: tracked.is_goal_taken,
                }),
                _ => None,
            },
            steps: table
                .bases
                .get(&robot)
                .filter(is_told)
                .and_then(|base| base.told(rules)),
            pace,
        };
        for message in Message::of_answer(answer, tracked.report.and_then(|report| report.reads_limits)) {
            message.send(robot.node(), cx);
        }
    }
}
