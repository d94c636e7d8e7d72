//! Keeps plans from sending a robot through a resource that it may not use. The map alone does not show that.
//!
//! To check each robot for each task would take a path search for each pair. So the coordinator checks only what a plan
//! proposes. If that fails for a task, it checks all robots for this task, and the next plan knows the result.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::fleet::Fleet;
use crate::allocate::Routes;
use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::resource;
use crate::time::Time;

impl Fleet {
    /// Returns the robots that are known to have no way to `task`.
    pub(super) fn without_way(&self, task: TaskId, now: Time) -> impl Iterator<Item = RobotId> + '_ {
        let known = self.tasks.get(task).filter(|row| now < row.no_way.1);
        known.into_iter().flat_map(|row| row.no_way.0.iter().copied())
    }

    /// A plan knows only that a robot is not to have `task`, and calls that a failure. Names the true reason.
    pub(super) fn explain_closed_ways(&self, task: TaskId, declined: &mut [(RobotId, Decline)], now: Time) {
        let closed: BTreeSet<RobotId> = self.without_way(task, now).collect();
        for (robot, why) in declined {
            if *why == Decline::Failed && closed.contains(robot) {
                *why = Decline::Unreachable;
            }
        }
    }

    /// Takes each task off its route if the robot has no way to it, unless the robot `has` it already. Returns the robots
    /// whose routes have changed.
    pub(super) fn remove_closed_ways(
        &mut self,
        routes: &mut Routes,
        has: impl Fn(TaskId, RobotId) -> bool,
        cx: &mut Context<'_>,
    ) -> Vec<RobotId> {
        let mut changed = Vec::new();
        if cx.config.resources.is_empty() {
            return changed;
        }
        for (robot, tasks) in routes {
            let Some(member) = self.members.get(*robot) else {
                continue;
            };
            let is_closed = |task: &mut TaskId| !has(*task, *robot) && self.has_no_way(member, *task, cx);
            let closed: Vec<TaskId> = tasks.extract_if(.., is_closed).collect();
            changed.extend(closed.first().map(|_| *robot));
            closed.into_iter().for_each(|task| self.check_all_ways(task, cx));
        }
        changed
    }

    fn check_all_ways(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let members = self.members.iter();
        let robots = members.filter_map(|(robot, member)| self.has_no_way(member, task, cx).then_some(robot));
        let robots = robots.collect();
        if let Some(row) = self.tasks.get_mut(task) {
            // Robots move, and their ways with them.
            row.no_way = (robots, cx.now.time + cx.config.reoffer);
        }
    }

    fn has_no_way(&self, member: &Member, task: TaskId, cx: &mut Context<'_>) -> bool {
        self.record(task).is_some_and(|record| {
            let stops = record.task.stops().iter().map(|stop| stop.place);
            resource::is_barred(&cx.config.resources, member.robot(), stops, cx.travel)
        })
    }
}
