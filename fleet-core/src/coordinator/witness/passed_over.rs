//! Gives lower priorities their share of the work, so that no task starves behind more urgent ones (L2).
//!
//! The leader counts how many tasks of one priority each robot begins in a row. After each [`RUN`](crate::urgency::RUN), it moves the next task
//! of a lower priority that the robot could do ahead of that priority. Counting for each robot, and not for the fleet, keeps
//! the share right where some robots are overloaded and others are not.

use core::cmp::Reverse;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Phase, TaskRecord};
use crate::membership::Member;
use crate::output::Event;
use crate::task::Priority;
use crate::time::UtcTime;

impl Coordinator {
    /// `robot` has begun its work on `task`.
    pub(super) fn see_begun(&mut self, task: TaskId, robot: RobotId, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let priority = facts.record(task).map(|record| facts.priority_of(&record.task));
        let Some(priority) = priority.filter(|priority| facts.shares.count(robot, task, *priority)) else {
            return;
        };
        let Some(passed) = facts.next_passed_over(robot, priority, cx) else {
            return;
        };
        if priority == Priority::Critical {
            if facts.shares.overloaded.insert(robot) {
                cx.out.event(Event::Overloaded(robot));
            }
        } else if cx.scheme.ahead_of(priority).is_some() {
            facts.shares.ahead.insert(passed, priority);
            self.shortlists.note_change();
            self.proposals.ask_soon(cx);
            self.briefings.send_soon(cx);
            self.horizon.stir(robot, facts, cx);
        }
    }

    /// Whether critical tasks keep all other work from some robot, and more of them wait.
    pub(crate) fn is_overloaded(&self, now: UtcTime) -> bool {
        let facts = &self.facts;
        let is_alive = |robot: &RobotId| facts.members.get(*robot).is_some_and(Member::is_alive);
        let is_critical = |record: &TaskRecord| record.task.priority() == Priority::Critical;
        facts.shares.overloaded.iter().any(is_alive)
            && facts
                .records()
                .any(|record| is_critical(record) && facts.could_begin(record, now))
    }
}

impl Facts {
    /// The most urgent task below `priority` that waits, and that `robot` could do. Only the leader looks for one.
    fn next_passed_over(&self, robot: RobotId, priority: Priority, cx: &Context<'_>) -> Option<TaskId> {
        let robot = self.members.get(robot).filter(|_| self.leading)?.robot();
        let is_passed_over = |record: &&TaskRecord| {
            let task = &record.task;
            task.priority() < priority
                && self.priority_of(task) < priority
                && self.shares.ahead_of(task.id()) < Some(priority)
                && self.could_begin(record, cx.now.utc)
                && robot.lacks(task.needs()).is_none()
                && task.fits(&robot.capacity())
        };
        let rank = |record: &&TaskRecord| {
            let standing = self.standing(record, cx);
            (Reverse(standing.urgency), standing.since)
        };
        let next = self.records().filter(is_passed_over).min_by_key(rank)?;
        Some(next.task.id())
    }

    /// Whether a task waits for nothing but a robot's time.
    fn could_begin(&self, record: &TaskRecord, now: UtcTime) -> bool {
        !record.task.is_for_later(now)
            && (record.state.phase == Phase::Held || self.is_free(record.task.id()))
    }
}
