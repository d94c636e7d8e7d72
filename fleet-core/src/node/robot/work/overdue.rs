//! What a robot does when it falls behind its plan, and when it may break off its work.

use core::cmp::Reverse;

use super::super::progress::Drive;
use super::super::tasks::Held;
use super::Work;
use crate::context::{Context, Moment};
use crate::load::Load;
use crate::message::Forfeit;
use crate::overrun::{Overrun, pause_holds_up};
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

    /// Whether the robot stands still with a begun task that people have paused. Nobody knows for how long.
    pub(in super::super) fn is_paused(&self) -> bool {
        self.paused_task().is_some()
    }

    fn paused_task(&self) -> Option<&Held> {
        let next = self.plan.next_task().and_then(|task| self.tasks.get(task));
        next.filter(|held| held.has_begun() && held.order().paused)
    }

    /// Whether the robot leaves `task` to others, because it is overdue for too long or stands still with a paused task.
    pub(in super::super) fn is_overdue_for(&self, task: &Task, now: Time) -> bool {
        let (priority, begun) = (self.priority_of(task), self.interruptible_work());
        (self.is_paused() && pause_holds_up(task, priority, begun))
            || self
                .overrun(now)
                .is_some_and(|overrun| overrun.holds_up(task, priority, begun))
    }

    /// Gives back the tasks that wait behind a paused task, or have waited long enough behind the task in hand. The most
    /// urgent go first.
    pub(in super::super) fn give_back_if_overdue(&mut self, cx: &mut Context<'_>) {
        let (overrun, is_paused) = (self.overrun(cx.now.time), self.is_paused());
        if overrun.is_none() && !is_paused {
            return;
        }
        let waits = |held: &Held| {
            let task = held.task();
            let is_queued = !held.has_begun() && self.motion.task() != Some(held.id());
            let goes_first = self.plan.next_task() == Some(held.id());
            let has_waited = |overrun: Overrun| {
                !task.is_for_later(cx.now.utc + overrun.by())
                    && overrun.rules_out(task, self.priority_of(task))
            };
            is_queued
                && !goes_first
                && ((is_paused && task.robot().is_none()) || overrun.is_some_and(has_waited))
        };
        let mut tasks = self.tasks.select(waits);
        tasks.order_by_key(|task| Reverse(self.tasks.get(*task).map(|held| self.priority_of(held.task()))));
        self.forfeit_all(tasks, &Forfeit::Application, cx);
    }

    /// If the robot has begun the task in hand and may interrupt it now, the priority of that task.
    pub(in super::super) fn interruptible_work(&self) -> Option<Priority> {
        let held = self.in_hand().or_else(|| self.paused_task())?;
        let is_allowed = held.task().may_be_interrupted_at(held.stops_done()? as usize);
        (is_allowed && self.commitments.aboard() == Load::ZERO).then(|| self.priority_of(held.task()))
    }
}
