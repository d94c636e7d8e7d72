//! A staged version that the leader promotes or rolls back by itself, because it sets `promote_after`.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use core::time::Duration;

use super::built_in::{PROMOTE_AFTER, PROMOTE_TIMEOUT};
use super::stages::{groups, of_fleet};
use super::{Change, FleetSettings, layers};
use crate::ids::RobotId;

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
    /// The time is over, and this robot has not shown its health. `None` if the group has no robot in service.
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

    /// The change that gives the staged version to the next group, or after the last group to all robots.
    pub(crate) fn promotion(&self) -> Option<Change> {
        let group = self.stage()?;
        let mut change = Change::new(self, WHO, &format!("promoted: {group} has stayed healthy"));
        let mut later = groups(self.values()).skip_while(|earlier| *earlier != group);
        change.stage = later.nth(1).map(String::from);
        Some(change)
    }

    /// The change that brings back the last version that all robots had.
    pub(crate) fn retraction(&self, verdict: Verdict) -> Option<Change> {
        let why = match verdict {
            Verdict::Passed => "the history has no room for another stage".into(),
            Verdict::Unhealthy(robot) => format!("{robot} became unhealthy"),
            Verdict::Late(Some(robot)) => format!("{robot} has not shown its health in time"),
            Verdict::Late(None) => "no robot of the group is in service".into(),
        };
        let mut change = Change::new(self, WHO, &format!("rolled back: {why}"));
        change.stage = None;
        change.replace(
            self.values(),
            &self.values_at(self.stable_version(self.version())?)?,
        );
        Some(change)
    }
}
