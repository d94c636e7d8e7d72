//! What a robot does when it falls behind its plan, and when it may break off its work.

use core::cmp::Reverse;

use super::super::progress::Drive;
use super::super::tasks::Held;
use super::Work;
use crate::context::{Context, Moment};
use crate::load::Load;
use crate::message::Forfeit;
use crate::overrun::Overrun;
use crate::sorted::Sort;
use crate::task::{Priority, Task};
use crate::time::Time;

impl Work {
    /// The body `tries` to move, at this `speed` if nothing is in its way.
    pub(in super::super) fn watch_drive(&mut self, tries: bool, speed: f64, now: Time) {
        let drive = Drive {
            task: self.motion.task(),
            is_trying: tries && self.motion.is_on_the_way(),
            here: self.robot.pose().place.point(),
            step: (2.0 * speed).min(1.0),
        };
        self.progress.watch(&drive, now);
    }

    /// The body may not work now. It may have to do all of the work in hand again, so the time of that work counts anew.
    pub(in super::super) fn excuse_work(&mut self, now: Moment) {
        if self.motion.at_work().is_some() {
            self.motion.begin_work(now.utc);
            self.progress.restart_work(now.time);
        }
    }

    pub(in super::super) const fn note_unseen_motion(&mut self) {
        self.progress.note_motion();
    }

    pub(in super::super) fn overrun(&self, now: Time) -> Option<Overrun> {
        self.progress.overrun(self.motion.at_work().is_some(), now)
    }

    /// Whether the robot is overdue for so long that it leaves `task` to others.
    pub(in super::super) fn is_overdue_for(&self, task: &Task, now: Time) -> bool {
        self.overrun(now)
            .is_some_and(|overrun| overrun.holds_up(task, self.priority_of(task), self.interruptible_work()))
    }

    /// Gives back the tasks that have waited long enough behind the task in hand, the most urgent first.
    pub(in super::super) fn give_back_if_overdue(&mut self, cx: &mut Context<'_>) {
        let Some(overrun) = self.overrun(cx.now.time) else {
            return;
        };
        let waits = |held: &Held| {
            let is_queued = !held.has_begun() && self.motion.task() != Some(held.id());
            let is_due = !held.task().is_for_later(cx.now.utc + overrun.by());
            let goes_first = self.plan.next_task() == Some(held.id());
            is_queued
                && is_due
                && !goes_first
                && overrun.rules_out(held.task(), self.priority_of(held.task()))
        };
        let mut tasks = self.tasks.select(waits);
        tasks.order_by_key(|task| Reverse(self.tasks.get(*task).map(|held| self.priority_of(held.task()))));
        self.forfeit_all(tasks, &Forfeit::Application, cx);
    }

    /// If the robot has begun the task in hand and may interrupt it now, the priority of that task.
    pub(in super::super) fn interruptible_work(&self) -> Option<Priority> {
        let held = self.in_hand()?;
        let is_allowed = held.task().may_be_interrupted_at(held.stops_done()? as usize);
        (is_allowed && self.commitments.aboard() == Load::ZERO).then(|| self.priority_of(held.task()))
    }
}
