//! What a node can tell about halts.

use alloc::vec::Vec;
use core::time::Duration;

use super::Halts;
use super::commands::flags_as_halts;
use crate::context::Moment;
use crate::coordinator::Coordinator;
use crate::halt::{Halt, HaltId};
use crate::ids::RobotId;
use crate::membership::HaltState;
use crate::sorted::Sort;

impl Halts {
    pub(crate) fn state_of(&self, robot: RobotId, coordinator: &Coordinator) -> HaltState {
        self.robots
            .coverage(robot, &self.table)
            .with_flag(coordinator.flag_of(robot))
    }

    pub(crate) fn stands_still(&self, robot: RobotId, coordinator: &Coordinator) -> bool {
        self.robots.stands(coordinator.orders_to(robot).0, &self.table)
    }

    /// Returns the halts in force, the oldest first.
    pub(crate) fn list(&self, coordinator: Option<&Coordinator>) -> Vec<Halt> {
        let mut halts = flags_as_halts(coordinator, &self.table);
        halts.extend(self.table.in_force().cloned());
        halts.order_by_key(|halt| (halt.since(), halt.id()));
        halts
    }

    /// Returns the halts in force, each with the time for which this witness has known it.
    pub(crate) fn ages(&self, coordinator: Option<&Coordinator>, now: Moment) -> Vec<(HaltId, Duration)> {
        let age = |halt: &Halt| match self.known_since.get(&halt.id()) {
            Some(since) => now.time.since(*since),
            // A flag has no record, but its number is the time of its order.
            None => halt.since().map_or(Duration::MAX, |since| now.utc.since(since)),
        };
        self.list(coordinator)
            .iter()
            .map(|halt| (halt.id(), age(halt)))
            .collect()
    }
}
