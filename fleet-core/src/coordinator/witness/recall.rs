//! A coordinator that has lost its memory learns from robots which tasks there are.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::timers::{Timer, next_multiple};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskRecord;
use crate::membership::FIRST_ASK;
use crate::output::Event;
use crate::sorted::SortedMap;

/// A robot that does not ask before it takes part may be of the first release, which does not know the question. It is asked
/// only this many times. Any value does that is above the number of losses in a row.
const ASKED: u32 = 20;

/// What robots tell a coordinator that has lost its memory.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Recall {
    /// How far each of them has come.
    told: SortedMap<RobotId, Told>,
    /// Whether leases of a former start cannot run any more, and people know what is left.
    over: bool,
}

/// How far a robot has told what it knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Told {
    /// How often it was asked.
    asked: u32,
    /// The part that comes next.
    next: u32,
    all: bool,
}

impl Recall {
    fn waits_for(&self, robot: RobotId, knows_question: bool) -> bool {
        let told = self.told.get(&robot);
        told.is_none_or(|told| !told.all && (knows_question || told.asked < ASKED))
    }
}

impl Coordinator {
    /// Whether it does not know what the fleet has agreed on before.
    pub(crate) fn is_blank(&self) -> bool {
        self.facts.witness.grants_from().is_some()
    }

    /// It has no journal, or a lost one: it cannot tell which.
    pub(crate) fn forget(&mut self) {
        self.facts.witness.forget_all();
    }

    pub(crate) const fn note_newcomer(&mut self) {
        self.facts.witness.note_newcomer();
    }

    pub(crate) const fn set_forming(&mut self, forming: crate::identity::Forming) {
        self.facts.witness.set_forming(forming);
    }

    /// Robots will tell what they know, if that is so.
    pub(crate) fn ask_robots(&mut self) {
        self.recall = self.is_blank().then(Recall::default);
        self.facts.witness.ask_robots();
    }

    /// Whether it has lost its memory and is getting it back from others, robots among them.
    pub(in crate::coordinator) fn is_recalling(&self) -> bool {
        self.recall.is_some() && self.is_blank()
    }

    /// Another process works under the name of `robot`.
    pub(crate) fn replaced(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        self.facts.witness.replaced(robot.node());
        if let Some(recall) = &mut self.recall {
            recall.told.remove(&robot);
        }
        self.catch_up(cx);
    }

    /// Whether `robot` may know tasks that this coordinator has forgotten.
    pub(super) fn may_be_told_by(&self, robot: RobotId) -> bool {
        let asks = || {
            self.facts
                .members
                .get(robot)
                .is_some_and(|it| it.ask >= FIRST_ASK)
        };
        let waits = |recall: &Recall| self.facts.witness.minds_robots() && recall.waits_for(robot, asks());
        self.recall.as_ref().is_some_and(waits)
    }

    /// How many robots are there.
    pub(crate) fn robots(&self) -> usize {
        self.facts.members.alive().count()
    }

    /// The robots that are there and have not told what they know.
    fn unreported(&self) -> impl Iterator<Item = RobotId> + '_ {
        let robots = self.facts.members.alive().map(|(robot, _)| robot);
        robots.filter(|robot| self.may_be_told_by(*robot))
    }

    pub(crate) fn has_unreported(&self) -> bool {
        self.recall.is_some() && self.unreported().next().is_some()
    }

    /// The same robots, which are asked now.
    pub(crate) fn ask_unreported(&mut self) -> Vec<RobotId> {
        let unreported: Vec<RobotId> = self.unreported().collect();
        if let Some(recall) = &mut self.recall {
            for robot in &unreported {
                let told = recall.told.entry(*robot).or_default();
                told.asked = told.asked.saturating_add(1);
            }
        }
        unreported
    }

    /// `robot` is there again: what it was asked while it was not has not reached it.
    pub(super) fn ask_again(&mut self, robot: RobotId) {
        if let Some(recall) = &mut self.recall
            && let Some(told) = recall.told.get_mut(&robot)
        {
            told.asked = 0;
        }
    }

    /// `from` tells which tasks it has finished lately, or which others it knows.
    pub(in crate::coordinator) fn recalled(
        &mut self,
        from: RobotId,
        (records, done): (&[TaskRecord], &[(TaskId, Epoch)]),
        (part, more): (u32, bool),
        cx: &mut Context<'_>,
    ) {
        if !self.facts.witness.minds_robots() {
            return;
        }
        let Some(recall) = &mut self.recall else { return };
        let (now, most) = (cx.now.time, cx.config.limits.batch);
        if self.facts.members.get(from).is_some() {
            let told = recall.told.entry(from).or_default();
            // Only who has heard all parts knows all.
            if part == 0 || part == told.next {
                told.next = part.saturating_add(1);
                told.all |= !more;
            }
        }
        for (task, epoch) in done.iter().take(most) {
            self.facts.witness.recall_done(*task, *epoch, from, now);
        }
        for record in records.iter().take(most) {
            self.facts.witness.recall(record, now);
        }
        self.catch_up(cx);
    }

    /// From now on nobody can act on what a former start has granted, and robots have told what they know.
    pub(in crate::coordinator) fn end_recall(&mut self, cx: &mut Context<'_>) {
        let grants_from = self.facts.witness.grants_from();
        let Some(recall) = self.recall.as_mut().filter(|recall| !recall.over) else {
            return;
        };
        match grants_from {
            Some(from) => {
                let at = next_multiple(cx.now.time, cx.config.retry);
                self.timers.set(from.max(at), Timer::Begin);
            }
            None => {
                recall.over = true;
                let tasks = self.facts.tasks.len();
                cx.out.event(Event::Recalled { tasks });
            }
        }
    }
}
