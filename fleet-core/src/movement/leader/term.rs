//! The table in the hands of one leader: what a majority has stored, and the changes that wait for that.

use alloc::string::ToString;
use core::time::Duration;

use super::robots::{Robots, Tracked};
use crate::context::Context;
use crate::ids::{NodeId, RobotId, scramble};
use crate::movement::message::{Answer, Intent, Message};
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
    /// That version. Robots hear of nothing else. `None` if it is no table for these rules.
    pub(super) stored: Option<Table>,
    pub(super) draft: Table,
    /// Whether the draft has changes that no write has.
    pub(super) has_changes: bool,
    writing: Option<(WriteId, Table)>,
    is_too_large: bool,
}

impl Term {
    /// Begins with the latest table that this witness knows, and tells the robots who leads.
    pub(super) fn begin(
        me: NodeId,
        store: &Store,
        robots: &mut Robots,
        rules: &Rules,
        cx: &mut Context<'_>,
    ) -> Self {
        let document = store.get(store::FLOOR);
        let version = document.map_or(0, Document::version);
        let found = document.and_then(|document| Table::decode(document.value()));
        let stored = found.clone().filter(|table| table.fits(rules));
        let id = scramble(scramble(me.scrambled() ^ version) ^ cx.now.utc.as_micros() as u64);
        let mut draft = stored.clone().unwrap_or_else(|| Table::new(id, rules, found));
        if planted::is(Bug::ForgetTable) {
            draft.bases.clear();
        }
        let term = Term {
            version,
            has_changes: stored.as_ref() != Some(&draft),
            stored,
            draft,
            writing: None,
            is_too_large: false,
        };
        for (robot, _) in term.draft.holders() {
            let tracked = robots.entry(robot).or_insert(Tracked::new(cx.now.time));
            term.answer(robot, tracked, rules, cx);
        }
        term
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
                self.answer(*robot, tracked, rules, cx);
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
                (self.has_changes, self.is_too_large) = (false, false);
            }
            // A write of an earlier term has yet to end.
            Err(WriteError::Busy) => {}
            Err(error) => {
                if !core::mem::replace(&mut self.is_too_large, true) {
                    let (name, why) = (store::FLOOR.into(), error.to_string());
                    cx.out.event(Event::NotStored { name, why });
                }
            }
        }
    }

    pub(super) fn answer(&self, robot: RobotId, tracked: &Tracked, rules: &Rules, cx: &mut Context<'_>) {
        let hasty = planted::is(Bug::GrantBeforeStoring).then_some(&self.draft);
        let Some(table) = hasty.or(self.stored.as_ref()) else {
            return;
        };
        let answer = Answer {
            claim: table.claim_of(robot),
            echo: tracked.report.map(|report| report.stamp),
            target: match tracked.intent() {
                Intent::Goal(goal) => Some((goal, tracked.goal.map(|vertex| rules.roadmap.point(vertex)))),
                _ => None,
            },
            steps: table.bases.get(&robot).and_then(|base| base.steps(rules)),
        };
        Message::Answer(answer).send(robot.node(), cx);
    }
}
