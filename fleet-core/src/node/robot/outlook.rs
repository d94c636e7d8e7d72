//! What a robot will have to do by the coordinator's plan, so that its bids fit that plan.
//!
//! Bids that look at one task alone lead to long ways: the first robot near a place takes one task there, and the next
//! task there goes to another robot. A robot that knows its part of a plan for the whole fleet asks for each task what
//! the task costs beside the rest of that part.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::RobotRole;
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, TaskId};
use crate::schedule::{Job, Schedule};

impl RobotRole {
    /// The coordinator's plan gives these tasks to this robot, in this order.
    pub(crate) fn take_advice(&mut self, tasks: &[TaskId], config: &Config) {
        self.advised = tasks.iter().copied().take(config.limits.plan).collect();
    }

    /// The schedule of this robot with all that it is advised to do and that `from` sells; `None` if there is nothing
    /// of that kind, or no way.
    pub(super) fn outlook(&self, from: NodeId, cx: &mut Context<'_>) -> Option<Schedule> {
        if self.advised.iter().all(|task| self.held.contains_key(task)) {
            return None;
        }
        let lots = self.lots.range((from, 0)..=(from, u32::MAX));
        let for_sale = lots.filter_map(|(_, offered)| Some((offered.task.id(), offered.job.as_ref()?)));
        let for_sale: BTreeMap<TaskId, &Job> =
            for_sale.filter(|(task, _)| self.advised.contains(task)).collect();
        if for_sale.is_empty() {
            return None;
        }
        let jobs = self.schedule.jobs();
        let own = jobs
            .iter()
            .filter_map(|job| Some((*self.keys.get(&job.key())?, job)));
        let mut own: BTreeMap<TaskId, &Job> = own.collect();
        let advised = self.advised.iter();
        let advised = advised.filter_map(|task| own.remove(task).or_else(|| for_sale.get(task).copied()));
        let advised: Vec<&Job> = advised.collect();
        let mut outlook = self.schedule.rebuilt(&advised, cx.travel)?;
        for job in own.into_values() {
            if let Ok(place) = outlook.best_insertion(job, cx.travel) {
                outlook.insert(job, &place);
            }
        }
        Some(outlook)
    }
}
