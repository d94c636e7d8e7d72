//! The progress of a staged update.

use fleet_core::RobotId;
use fleet_core::rollout::{Outcome, Progress, Step};

use super::View;
use crate::shapes::{Rollout, Software};

impl View<'_> {
    /// The latest rollout. Only robots that are busy with it, or had a fault, are named.
    pub(super) fn rollout(&self) -> Option<Rollout> {
        let rollout = self.node.rollout()?;
        let is_updated =
            |progress: &&Progress| progress.has_new && progress.outcome == Some(Outcome::Updated);
        let row =
            |(robot, progress): (&RobotId, _)| Some((self.names.robot(*robot), state(progress)?.to_owned()));
        Some(Rollout {
            version: rollout.artefact.version.clone(),
            stage: rollout.stage.to_string(),
            reason: rollout.reason.clone(),
            group: rollout.group + 1,
            groups: rollout.plan.groups.len(),
            updated: rollout.robots.values().filter(is_updated).count(),
            total: rollout.robots.len(),
            robots: rollout.robots.iter().filter_map(row).collect(),
        })
    }

    /// The version that a robot runs, the last error of its installer, and why its update waits.
    pub(super) fn software(&self, robot: RobotId) -> Option<Software> {
        let (version, error) = self.node.software_of(robot)?;
        let waits = self
            .node
            .rollout_waits(self.now)
            .get(&robot)
            .map(ToString::to_string);
        Some(Software {
            version: version.to_owned(),
            error: error.map(str::to_owned),
            waits,
        })
    }
}

fn state(progress: &Progress) -> Option<&'static str> {
    match progress.step {
        Step::Idle if progress.is_stuck() => Some("stuck"),
        Step::Idle if progress.has_other_file() && !progress.is_faulty() => Some("runs another file"),
        Step::Idle => progress
            .outcome
            .filter(|_| progress.is_faulty())
            .map(Outcome::name),
        _ if progress.reverts => Some("going back"),
        Step::Preparing => Some("preparing"),
        Step::Installing => Some("installing"),
        _ => Some("proving"),
    }
}
