//! What a node can tell about halts.

use alloc::vec::Vec;
use core::time::Duration;

use super::Halts;
use super::commands::flags_as_halts;
use super::message::{Cover, SETTING, listed};
use crate::agreement::{decode, encode};
use crate::context::Moment;
use crate::coordinator::Coordinator;
use crate::halt::{Halt, HaltId};
use crate::ids::{NodeId, RobotId};
use crate::membership::HaltState;
use crate::message::{Introduction, Setting};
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

    /// The halts for a witness's answer to `node`. So a robot has them before it takes part, whatever else is lost.
    pub(crate) fn setting_for(&self, node: NodeId) -> Option<Setting> {
        let cover = Cover {
            halts: listed(&self.table, node.robot()),
            ended: Vec::new(),
        };
        (!cover.halts.is_empty()).then(|| Setting {
            key: SETTING.into(),
            value: encode(&cover),
        })
    }
}

/// Returns the halts that a witness has put into its introduction.
pub(crate) fn cover_in(other: &Introduction) -> Option<Cover> {
    decode(
        &other
            .settings
            .iter()
            .find(|setting| setting.key == SETTING)?
            .value,
    )
}
