//! What a leader sees of the robots of a rollout.

use core::time::Duration;

use super::message::Status;
use super::plan::Plan;
use crate::ability::{Abilities, Ability};
use crate::ids::RobotId;
use crate::sorted::SortedMap;

/// How long a rollout waits for a robot whose health check fails. A program that has just started is unhealthy for a
/// moment.
const ILLNESS: Duration = Duration::from_secs(5);

/// What a witness sees of the fleet. It has every robot of the rollout.
pub(crate) struct View<'a> {
    pub(super) robots: SortedMap<RobotId, Seen<'a>>,
    /// Seconds since 1970.
    pub(super) utc: i64,
    /// The most bytes of a stored rollout.
    pub(super) room: usize,
}

/// What a witness sees of one robot. Spans count only the time in which the witness has led.
#[derive(Clone, Copy, Default)]
pub(super) struct Seen<'a> {
    pub(super) status: Option<&'a Status>,
    pub(super) abilities: Option<&'a Abilities>,
    /// Whether the robot was heard just now.
    pub(super) is_fresh: bool,
    /// Whether the robot would take tasks, if there were no update.
    pub(super) serves: bool,
    pub(super) is_witness: bool,
    pub(super) silence: Duration,
    /// How long the robot has been unhealthy.
    pub(super) illness: Duration,
    pub(super) in_step: Duration,
}

impl Seen<'_> {
    pub(super) fn is_silent(&self, plan: &Plan) -> bool {
        !self.is_fresh && self.silence.as_secs() >= plan.silence.into()
    }

    /// Whether the rollout goes on without this robot.
    pub(super) fn is_away(&self, plan: &Plan) -> bool {
        self.is_silent(plan) || self.status.is_some_and(|status| status.halted)
    }

    pub(super) fn is_ill(&self) -> bool {
        self.status.is_some_and(|status| status.healthy_for.is_none())
    }

    /// Whether a group ends without updating this robot.
    pub(super) fn is_passed_over(&self, plan: &Plan) -> bool {
        self.is_away(plan) || (self.is_ill() && self.illness >= ILLNESS)
    }

    pub(super) fn has(&self, ability: &Ability) -> bool {
        self.abilities.is_some_and(|all| all.contains(ability))
    }
}
