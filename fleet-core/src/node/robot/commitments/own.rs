//! One commitment of the robot, and what this process may conclude from it.

use alloc::sync::Arc;

use crate::epoch::Epoch;
use crate::ledger::Commitment;
use crate::ledger::commitment::WorkReport;
use crate::load::Load;
use crate::message::News;
use crate::task::Task;
use crate::time::{Repeat, Time};

/// A commitment, and what only this process knows of it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Own {
    pub(super) commitment: Commitment,
    pub(super) task: Option<Arc<Task>>,
    /// Whether the robot claims the task for this commitment.
    pub(super) is_held: bool,
    /// `false` in a fleet whose witnesses keep no commitments: nobody could clear it there.
    pub(super) is_shared: bool,
    /// Whether the witnesses are known to have nothing newer.
    pub(super) is_confirmed: bool,
    /// Whether it is over, and a majority knows.
    pub(super) is_noted: bool,
    pub(super) stage: Stage,
    /// Whether this process has said that the body stops by itself.
    pub(super) has_watchdog: bool,
    /// Whether this process has made the commitment without a load, and the body has never begun any of its work.
    pub(super) is_untouched: bool,
    /// Whether this process will not claim the task again.
    pub(super) has_given_up: bool,
    /// The highest epoch of the task that the robot has heard of.
    pub(super) barrier: Epoch,
    /// Since when the witnesses say that another robot has the task.
    pub(super) taken_since: Option<Time>,
    pub(super) next_claim: Repeat,
}

/// What this process knows of the work that the commitment announces.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Stage {
    /// Another process has announced it, and may have finished it.
    Unknown,
    NotBegun,
    /// The body has begun it, and has not finished it.
    Begun,
}

impl Own {
    pub(super) fn new(commitment: Commitment) -> Self {
        Own {
            barrier: Epoch::ZERO,
            commitment,
            task: None,
            is_held: false,
            is_shared: true,
            is_confirmed: false,
            is_noted: false,
            stage: Stage::Unknown,
            has_watchdog: false,
            is_untouched: false,
            has_given_up: false,
            taken_since: None,
            next_claim: Repeat::default(),
        }
    }

    /// Whether it is not over, and the robot does not claim its task.
    pub(super) fn waits(&self) -> bool {
        !self.is_held && !self.commitment.is_over()
    }

    pub(super) fn is_over(&self) -> bool {
        !self.is_held && self.commitment.is_over()
    }

    /// Whether no process has ever begun any of its work.
    pub(super) fn is_only_announced(&self) -> bool {
        self.is_untouched
            && self.stage == Stage::NotBegun
            && self.commitment.stops_done() == self.commitment.first_stop
    }

    /// Whether nobody knows if a pick, a drop or an action has happened, or if the team has begun.
    pub(super) fn is_in_doubt(&self) -> bool {
        self.stage == Stage::Unknown && self.would_be_in_doubt()
    }

    /// Whether it would be in doubt after a restart.
    pub(super) fn would_be_in_doubt(&self) -> bool {
        let commitment = &self.commitment;
        let has_team = self.task.as_ref().is_some_and(|task| !task.team().is_empty());
        self.has_open_effect() || (has_team && commitment.stops_done() == 0)
    }

    pub(super) fn may_go_on(&self) -> bool {
        let commitment = &self.commitment;
        let is_ended = self.has_given_up || commitment.is_released || commitment.is_cleared;
        commitment.task().is_some() && !is_ended && !self.is_in_doubt()
    }

    /// Whether a pick, a drop or an action is announced, and its end is not reported.
    pub(super) fn has_open_effect(&self) -> bool {
        self.announces_effect(&self.commitment.report)
    }

    fn announces_effect(&self, report: &WorkReport) -> bool {
        let has_effect = self
            .task
            .as_ref()
            .is_some_and(|task| task.has_effect_at(report.stops_done as usize));
        report
            .work
            .is_some_and(|change| change != Load::ZERO || has_effect)
    }

    /// Whether another robot could go on from this `report`, whatever becomes of this robot afterwards.
    pub(super) fn can_hand_over(&self, report: &WorkReport) -> bool {
        // A body without a watchdog may go on by itself, until it has said that it has failed and stands.
        let stops =
            self.has_watchdog || (matches!(report.left, Some(News::Failed(_))) && report.work.is_none());
        let task = self.task.as_ref().filter(|task| task.is_done_once());
        stops
            && !self.announces_effect(report)
            && report.load.fits(&Load::ZERO)
            && task.is_some_and(|task| task.can_change_robots_at(report.stops_done as usize))
    }
}
