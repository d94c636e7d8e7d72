//! The table in the hands of one leader: what a majority has stored, and the changes that wait for that.

use alloc::string::ToString;
use core::time::Duration;

use super::robots::{Robots, Tracked};
use crate::context::Context;
use crate::ids::{NodeId, RobotId, scramble};
use crate::movement::message::{Answer, Claim, Intent, Message, Target};
use crate::movement::rules::Rules;
use crate::movement::table::{Base, Table};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::store::{self, Document, Outcome, Store, WriteError, WriteId};

/// All changes of this time share one write.
pub(super) const ROUND: Duration = Duration::from_millis(50);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Term {
    /// The version of the document that the draft builds on. A write fails if that is out of date.
    version: u64,
    /// That version. Robots hear of nothing else. `None` until the first write has succeeded.
    pub(super) stored: Option<Table>,
    pub(super) draft: Table,
    /// Whether the draft has changes that no write has.
    pub(super) has_changes: bool,
    writing: Option<(WriteId, Table)>,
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
        let version = store.get(store::FLOOR).map_or(0, Document::version);
        let id = scramble(scramble(me.scrambled() ^ version) ^ cx.now.utc.as_micros() as u64);
        let mut draft = Table::read(store, id, rules);
        if planted::is(Bug::ForgetTable) {
            draft.bases.clear();
        }
        for (robot, _) in draft.holders() {
            robots.entry(robot).or_insert(Tracked::new(cx.now.time));
        }
        Term {
            version,
            stored: None,
            draft,
            has_changes: true,
            writing: None,
            has_failed: false,
        }
    }

    /// Whether a robot knows of grants that the table lacks. Then people have restored the journals from a backup.
    pub(super) fn has_gone_back(&self, robot: RobotId, claim: &Claim) -> bool {
        let (known, base) = (self.draft.claim_of(robot), self.draft.bases.get(&robot));
        let is_later = claim.id.table == known.table && claim.id.number > known.number.saturating_add(1);
        let is_further = claim.id == known && base.is_some_and(|base| claim.reached > base.last());
        // This check would also catch a robot that obeys an old grant.
        self.stored.is_some() && (is_later || is_further) && !planted::is(Bug::ObeyOldGrant)
    }

    /// Notes if a robot holds floor in another table, although this one has found none before it.
    pub(super) fn note_loss(&mut self, claim: &Claim) {
        let is_first = self
            .draft
            .waits_for
            .as_ref()
            .is_some_and(|former| former.is_empty());
        if is_first && claim.id.table != self.draft.id && !self.draft.follows_a_loss {
            (self.draft.follows_a_loss, self.has_changes) = (true, true);
        }
    }

    /// Replaces the table by one that waits for a person.
    pub(super) fn start_anew(&mut self, rules: &Rules) {
        let former = core::mem::take(&mut self.draft);
        (self.draft, self.has_changes) = (Table::new(scramble(former.id), rules, Some(former)), true);
        self.draft.follows_a_loss = true;
    }

    pub(super) const fn is_writing(&self) -> bool {
        self.writing.is_some()
    }

    /// Tells the robots what a write has stored. Returns `false` if the draft may build on an old table.
    pub(super) fn follow(
        &mut self,
        store: &Store,
        robots: &mut Robots,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) -> bool {
        let Some((write, _)) = &self.writing else {
            return store.get(store::FLOOR).map_or(0, Document::version) <= self.version;
        };
        self.version = match store.outcome(*write) {
            None => return true,
            Some(Outcome::Committed(version)) => version,
            Some(_) => return false,
        };
        let before = core::mem::replace(&mut self.stored, self.writing.take().map(|(_, table)| table));
        let Some(stored) = &self.stored else { return true };
        for (robot, tracked) in robots {
            let [old, new] = [before.as_ref(), Some(stored)].map(|table| table?.bases.get(robot));
            let grant = |base: &Base| (base.number, base.last());
            if before.is_none() || old.map(grant) != new.map(grant) {
                self.answer(*robot, tracked, None, rules, cx);
            }
        }
        true
    }

    /// Begins to store the draft, if it has changes.
    pub(super) fn write(&mut self, store: &mut Store, cx: &mut Context<'_>) {
        if !self.has_changes || self.is_writing() {
            return;
        }
        match store.write(store::FLOOR, self.version, self.draft.encode(), cx) {
            Ok(write) => {
                self.writing = Some((write, self.draft.clone()));
                (self.has_changes, self.has_failed) = (false, false);
            }
            // A write of an earlier term has yet to end.
            Err(WriteError::Busy) => {}
            Err(error) => {
                if !core::mem::replace(&mut self.has_failed, true) {
                    let (name, why) = (store::FLOOR.into(), error.to_string());
                    cx.out.event(Event::NotStored { name, why });
                }
            }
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
        let Some(table) = hasty.or(self.stored.as_ref()).filter(is_current) else {
            return;
        };
        let answer = Answer {
            claim: table.claim_of(robot),
            echo: tracked.report.map(|report| report.stamp),
            target: match tracked.intent() {
                Intent::Goal(goal) => Some(Target {
                    goal,
                    vertex: tracked.goal.map(|vertex| rules.roadmap.point(vertex)),
                    is_taken: tracked.is_goal_taken,
                }),
                _ => None,
            },
            steps: table.bases.get(&robot).and_then(|base| base.steps(rules)),
            pace,
        };
        Message::Answer(answer).send(robot.node(), cx);
    }
}
