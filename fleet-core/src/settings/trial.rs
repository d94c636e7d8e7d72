//! A staged version that the leader promotes or rolls back by itself, because it sets `promote_after`.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use core::time::Duration;

use super::built_in::{PROMOTE_AFTER, PROMOTE_TIMEOUT};
use super::history::NOTE;
use super::stages::{groups, of_fleet};
use super::{Change, FleetSettings, SettingsError, layers};
use crate::ids::RobotId;
use crate::time::UtcTime;

/// The default of `promote_timeout`.
const TIMEOUT: Duration = Duration::from_secs(300);
/// The writer of the changes that end a trial.
const WHO: &str = "leader";

/// What a staged version must show.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Trial {
    pub(crate) version: u64,
    pub(crate) robots: BTreeSet<RobotId>,
    pub(crate) healthy_for: Duration,
    /// How much longer than `healthy_for` the leader waits for the robots.
    pub(crate) timeout: Duration,
}

/// How a trial has ended.
#[derive(Clone, Copy)]
pub(crate) enum Verdict {
    Passed,
    Unhealthy(RobotId),
    /// The time is over, and this robot has not shown its health. `None` if the group has no healthy robot in service.
    Late(Option<RobotId>),
}

impl FleetSettings {
    pub(crate) fn trial(&self) -> Option<Trial> {
        let seconds = |name| Duration::try_from_secs_f64(of_fleet(self.values(), name)?.as_f64()?).ok();
        Some(Trial {
            version: self.version(),
            healthy_for: seconds(PROMOTE_AFTER)?,
            timeout: seconds(PROMOTE_TIMEOUT).unwrap_or(TIMEOUT),
            robots: layers::members(self.values(), self.stage()?).ok()?.clone(),
        })
    }

    /// The settings after the leader has promoted the version on trial, or rolled it back. They fit into `room` bytes.
    pub(crate) fn after_trial(
        &self,
        verdict: Verdict,
        now: UtcTime,
        room: usize,
    ) -> Result<Self, SettingsError> {
        let why = match verdict {
            Verdict::Passed => match self.promoted(now, room) {
                Ok(promoted) => return Ok(promoted),
                Err(error) => format!("{error}"),
            },
            Verdict::Unhealthy(robot) => format!("{robot} became unhealthy"),
            Verdict::Late(Some(robot)) => format!("{robot} has not shown its health in time"),
            Verdict::Late(None) => "no robot of the group is healthy and in service".into(),
        };
        let mut change = Change::new(self, WHO, &format!("rolled back: {why}"));
        while change.why.len() > NOTE {
            change.why.pop();
        }
        change.stage = None;
        change.replace(
            self.values(),
            &self.stable_values().ok_or(SettingsError::Unreadable)?,
        );
        self.changed_within(&change, now, room)
    }

    /// Gives the staged version to the next group, or after the last group to all robots.
    fn promoted(&self, now: UtcTime, room: usize) -> Result<Self, SettingsError> {
        // An earlier build may have staged what no robot of the group runs.
        self.check_stage()?;
        let group = self.stage().unwrap_or_default();
        let mut change = Change::new(self, WHO, &format!("promoted: {group} has stayed healthy"));
        let mut later = groups(self.values()).skip_while(|earlier| *earlier != group);
        change.stage = later.nth(1).map(String::from);
        self.changed_within(&change, now, room)
    }
}
