//! The rollout of an update.

use std::collections::BTreeSet;

use fleet_core::rollout::{Command, CommandError, Outcome, Progress, Step};
use fleet_core::{Node, Time};
use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};
use crate::names;
use crate::retirement::Roster;

/// Asks for the state of the [`Rollout`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct GetRollout {}

impl Question for GetRollout {
    type Answer = Rollout;

    fn verb(&self) -> Verb {
        Verb::Rollout
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.leads
    }
}

/// Steers the rollout. A client repeats it until a majority has stored it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Update {
    /// A number that the client draws, so that a repeated order takes effect once.
    pub id: u64,
    /// What is to happen.
    #[cfg_attr(feature = "schema", schemars(with = "serde_json::Value"))]
    pub command: Command,
}

impl Update {
    /// Creates the order.
    pub fn new(id: u64, command: Command) -> Self {
        Update { id, command }
    }
}

impl Question for Update {
    type Answer = Rollout;

    fn verb(&self) -> Verb {
        Verb::Update
    }
}

/// The latest rollout. If there was none, only `leads` and `robots` say something.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Rollout {
    /// Whether the orchestrator leads.
    pub leads: bool,
    /// The version that is rolled out.
    pub version: Option<String>,
    /// `running`, `paused`, `stopped`, `rolling back`, `rolled back` or `completed`.
    pub stage: Option<String>,
    /// The group whose turn it is, from 1.
    pub group: Option<usize>,
    /// How many groups there are.
    pub groups: Option<usize>,
    /// Why the rollout does not go on.
    pub reason: Option<String>,
    /// The robots that have reported, or are part of the rollout.
    pub robots: Vec<RobotRollout>,
}

impl Rollout {
    /// Describes what the witness `node` knows.
    pub fn of(node: &Node, now: Time, leads: bool) -> Self {
        let (rollout, waits) = (node.rollout(), node.rollout_waits(now));
        let enrolled = rollout.iter().flat_map(|rollout| rollout.robots.keys().copied());
        let robots: BTreeSet<_> = Roster::of(node, now)
            .members()
            .map(|member| member.robot().id())
            .chain(enrolled)
            .collect();
        let row = |robot| {
            let progress = rollout.and_then(|rollout| rollout.robots.get(&robot));
            let software = node.software_of(robot);
            let step = progress.map_or(software.is_none().then_some("no installer"), step);
            RobotRollout {
                robot: names::robot(robot),
                version: software.map(|(version, _)| version.to_owned()),
                group: progress.and_then(|progress| Some(progress.group? + 1)),
                step: step.map(str::to_owned),
                outcome: progress
                    .and_then(|progress| progress.outcome)
                    .map(Outcome::name)
                    .map(str::to_owned),
                waits: waits.get(&robot).map(ToString::to_string),
                error: software.and_then(|(_, error)| error).map(str::to_owned),
            }
        };
        Rollout {
            leads,
            version: rollout.map(|rollout| rollout.artefact.version.clone()),
            stage: rollout.map(|rollout| rollout.stage.to_string()),
            group: rollout.map(|rollout| rollout.group + 1),
            groups: rollout.map(|rollout| rollout.plan.groups.len()),
            reason: rollout
                .map(|rollout| rollout.reason.clone())
                .filter(|reason| !reason.is_empty())
                .or_else(|| {
                    node.has_unreadable_rollout()
                        .then(|| CommandError::Unreadable.to_string())
                }),
            robots: robots.into_iter().map(row).collect(),
        }
    }
}

/// One robot in a [`Rollout`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct RobotRollout {
    /// Its name.
    pub robot: String,
    /// The version that it runs.
    pub version: Option<String>,
    /// The group in which it had its turn, from 1.
    pub group: Option<usize>,
    /// What it does for the rollout, such as `installing`.
    pub step: Option<String>,
    /// What came of its update.
    pub outcome: Option<String>,
    /// Why its update waits.
    pub waits: Option<String>,
    /// The last error of its installer.
    pub error: Option<String>,
}

fn step(progress: &Progress) -> Option<&'static str> {
    match progress.step {
        Step::Idle if progress.is_stuck() => Some("stuck"),
        Step::Idle => progress.has_other_file().then_some("runs another file"),
        _ if progress.reverts => Some("going back"),
        Step::Preparing => Some("preparing"),
        Step::Installing => Some("installing"),
        _ => Some("proving"),
    }
}
