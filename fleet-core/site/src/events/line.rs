//! The lines of the event log, format 1. Times are seconds since 1970, positions are metres.

use std::collections::BTreeMap;

use fleet_core::node::FrameCounts;
use fleet_core::output::Reopened;
use fleet_core::{Abilities, Decline, Priority, Terms};
use serde::{Deserialize, Serialize};

use super::{Health, Picture, ResourceDetails, ResourceUse, RolloutState, Update};
use crate::names;

pub(super) const FORMAT: u32 = 1;
/// Bytes of `,"crc":"12345678"}` and the line break.
const SUFFIX: usize = 19;

/// One line of the log.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Line {
    /// When the event happened, in seconds since 1970. The state of a robot can be written a little after
    /// lines with a later time.
    pub at: f64,
    /// The event that the line reports.
    #[serde(flatten)]
    pub entry: LogEvent,
}

/// What a line says. The field `what` names the variant.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs)] // of fields: each variant explains its own
pub enum LogEvent {
    /// The first line of each file.
    Log(Box<Header>),
    /// Describes a task, before the first line about it in each file.
    Task(Box<TaskDetails>),
    /// Describes a robot, before its first state in each file.
    Robot { robot: String, abilities: Abilities },
    /// A majority has stored the task.
    Accepted { task: String },
    /// A robot has won the task. Only the leader writes this.
    Awarded(Box<Award>),
    /// No robot can take the task, for these reasons. Written when the reasons change.
    Unsold {
        task: String,
        declined: Vec<(Decline, Vec<String>)>,
    },
    /// A task has entered another phase.
    Phase(Box<Progress>),
    /// Where a robot is, and what it does.
    State(RobotState),
    /// A robot reports, for the first time or again.
    Joined { robot: String },
    /// A robot has fallen silent.
    Gone { robot: String },
    /// Frames from and to this node since the last such line, by kind.
    Messages { kinds: BTreeMap<String, FrameCounts> },
    /// Another event, in words; `fault` if people should look at it.
    Note { text: String, fault: bool },
    /// A check of a program has changed its level.
    Health(Box<Health>),
    /// Describes a resource, before its first use in each file.
    Resource(Box<ResourceDetails>),
    /// The holders of a resource have changed, or its queue.
    Usage(Box<ResourceUse>),
    /// A rollout has come to another stage or group.
    Rollout(Box<RolloutState>),
    /// A robot has taken a step in a rollout.
    Update(Box<Update>),
    /// A robot has drained and stopped. A line `gone` follows.
    Left { robot: String },
    /// A line that a later release has added.
    #[serde(other)]
    Unknown,
}

/// Says who wrote a file.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Header {
    /// The version of the format.
    pub format: u32,
    /// The name of the fleet.
    pub fleet: String,
    /// The name of the coordinator.
    pub node: String,
    /// Counts the starts of the process.
    pub run: u32,
    /// The floor, if there is a map.
    pub map: Option<Picture>,
    /// The site's time zone, such as `Europe/Berlin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// The description of a task, as it was submitted.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(missing_docs)] // as in `TaskSpec`
pub struct TaskDetails {
    pub task: String,
    /// The task's name, if `task` is not that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub submitted: f64,
    pub priority: Priority,
    pub needs: Abilities,
    pub stops: Vec<[f64; 2]>,
    pub release: Option<f64>,
    pub due: Option<f64>,
    pub deadline: Option<f64>,
}

/// The result of an auction.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(missing_docs)] // as in `Awarded`
pub struct Award {
    pub task: String,
    pub robot: String,
    pub epoch: u32,
    pub cost: f64,
    pub opened: f64,
    /// The winner's bid and the lowest others.
    pub bids: Vec<(String, Terms)>,
    /// How many more bids there were.
    pub more_bids: usize,
    pub declined: Vec<(Decline, Vec<String>)>,
    pub silent: Vec<String>,
}

/// The new phase of a task.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Progress {
    /// The name of the task.
    pub task: String,
    /// `open`, `held`, `running`, `done`, `failed` or `cancelled`.
    pub phase: String,
    /// Counts the owners of the task.
    pub epoch: u32,
    /// The name of the robot that owns the task.
    pub robot: Option<String>,
    /// The number of stops that are done, if the task is running.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stops_done: Option<u32>,
    /// Why the task has failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Why the task is open again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reopened: Option<Reopened>,
}

/// A robot, by one of its heartbeats.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RobotState {
    /// The name of the robot.
    pub robot: String,
    /// `idle`, `travelling`, `working` or `charging`.
    pub activity: String,
    /// The robot's x and y in metres, if they are known.
    pub position: Option<[f64; 2]>,
    /// The robot's heading, in radians.
    pub heading: f64,
    /// The robot's battery level, from 0 to 1.
    pub battery: Option<f64>,
}

impl LogEvent {
    /// Returns the task that an event is about.
    pub fn task(&self) -> Option<&String> {
        match self {
            LogEvent::Accepted { task } | LogEvent::Unsold { task, .. } => Some(task),
            LogEvent::Awarded(award) => Some(&award.task),
            LogEvent::Phase(progress) => Some(&progress.task),
            _ => None,
        }
    }

    pub(super) fn task_mut(&mut self) -> Option<&mut String> {
        match self {
            LogEvent::Accepted { task } | LogEvent::Unsold { task, .. } => Some(task),
            LogEvent::Awarded(award) => Some(&mut award.task),
            LogEvent::Phase(progress) => Some(&mut progress.task),
            _ => None,
        }
    }
}

impl Line {
    /// Appends the line to `text`. Its field `crc` continues the CRC-32 `chain` of the line before, so that a changed,
    /// lost or moved line is found.
    pub(super) fn write(&self, chain: &mut u32, text: &mut Vec<u8>) {
        let start = text.len();
        text.extend(names::json::line(self).bytes());
        text.pop();
        *chain = crc(*chain, &text[start..]);
        text.extend(suffix(*chain).bytes());
    }

    /// Reads a line with its line break. `None` if the line is damaged; `chain` then fits the next line if possible.
    pub(super) fn read(text: &[u8], chain: &mut u32) -> Option<Line> {
        let (body, end) = text.split_at(text.len().checked_sub(SUFFIX)?);
        *chain = crc(*chain, body);
        if end == suffix(*chain).as_bytes() {
            if str::from_utf8(body).is_ok_and(|body| body.contains("\"name")) {
                names::json::note(&serde_json::from_slice(text).ok()?);
            }
            return serde_json::from_slice(text).ok();
        }
        *chain = u32::from_str_radix(str::from_utf8(&end[8..16]).ok()?, 16).ok()?;
        None
    }
}

fn suffix(crc: u32) -> String {
    format!(",\"crc\":\"{crc:08x}\"}}\n")
}

pub(super) fn crc(chain: u32, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(chain);
    hasher.update(bytes);
    hasher.finalize()
}

/// Three decimals keep the lines short.
pub(super) fn rounded(value: f64) -> f64 {
    (value * 1e3).round() / 1e3
}
