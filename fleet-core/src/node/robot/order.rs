//! The order in which this robot does its tasks, and giving them back where a plan for all has them elsewhere.

use alloc::vec::Vec;

use super::RobotRole;
use crate::allocate::Cluster;
use crate::allocate::search::Rounds;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::message::Forfeit;

/// Rounds of search for a better order, for each task.
const ROUNDS: u64 = 20;
/// A round takes time with the square of the tasks. So a plan with more tasks than this gets fewer rounds, and takes no
/// longer. Each new task continues the search.
const LONG: u64 = 10;

impl RobotRole {
    /// Looks for a better order of what has not begun, if it is not the same as before.
    pub(super) fn put_in_order(&mut self, cx: &mut Context<'_>) {
        if !core::mem::take(&mut self.unordered) || self.schedule.not_begun() < 2 {
            return;
        }
        self.replan(cx);
        let cluster = Cluster {
            schedules: alloc::vec![&self.schedule],
            waiting: Vec::new(),
            able: &|_, _| true,
            room: &|_| usize::MAX,
            objective: self.schedule.objective(),
            stay: &|_| 0.0,
            seed: 0,
            warm: true,
        };
        let tasks = self.schedule.not_begun() as u64;
        let rounds = (ROUNDS * tasks).min(ROUNDS * LONG.pow(3) / tasks.pow(2));
        let better = cluster.improve(&mut Rounds(rounds), cx.travel);
        if let Some(schedule) = better.and_then(|mut schedules| schedules.pop()) {
            self.schedule = schedule;
        }
    }

    /// By the coordinator's plan another robot is to do a task.
    pub(super) fn give_back(&mut self, task: TaskId, epoch: Epoch, cx: &mut Context<'_>) {
        let held = self.held.get(&task).filter(|held| held.epoch == epoch);
        if held.is_some_and(|held| held.stops_done.is_none()) {
            self.forfeit(task, Forfeit::Displaced, cx);
        }
    }
}
