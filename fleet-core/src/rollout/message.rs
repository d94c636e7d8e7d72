//! What robots and witnesses tell each other about updates.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use super::plan::{Artefact, NAME, check_version};

/// Characters of an installer's error.
pub(super) const ERROR: usize = 200;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    /// From a robot to all witnesses, at each heartbeat and each change.
    Status(Status),
    /// From the leader, until a status confirms it.
    Order(Order),
    /// From a robot to all witnesses, while this version of the fleet's settings is on trial: the robot has been healthy
    /// on it for long enough, or has become unhealthy.
    Trial { version: u64, has_passed: bool },
    /// From a robot that was unhealthy before it got this version on trial, until it has a result: whether it still is.
    Excused { version: u64, is_excused: bool },
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Status {
    pub(super) boot: u32,
    pub(super) sequence: u64,
    /// The last order that this start of the program has received.
    pub(super) ticket: u64,
    pub(crate) version: String,
    pub(super) cell: String,
    pub(super) activity: Activity,
    /// Seconds of unbroken health on this version. `None` in bad health.
    pub(super) healthy_for: Option<u32>,
    /// Whether the robot was healthy on this version, and then was not.
    pub(super) relapsed: bool,
    /// Whether the robot would take tasks, if there were no update.
    pub(super) serves: bool,
    pub(super) halted: bool,
    /// The last error of the installer.
    pub(crate) error: String,
}

/// What a robot does about its last order.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Activity {
    #[default]
    Idle,
    Busy,
    Ready,
    Failed,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Order {
    /// A restart voids the order. So a robot needs no journal to recognise late orders.
    pub(super) boot: u32,
    pub(super) ticket: u64,
    /// `None` sends the robot back to work.
    pub(super) target: Option<Target>,
    /// Without this the robot only prepares.
    pub(super) install: bool,
    pub(super) charge: u32,
    pub(super) timeout: u32,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Target {
    New(Artefact),
    Previous(String),
}

impl Target {
    pub(super) fn version(&self) -> &str {
        match self {
            Target::New(artefact) => &artefact.version,
            Target::Previous(version) => version,
        }
    }
}

impl Message {
    pub(crate) fn is_valid(&self) -> bool {
        match self {
            Message::Status(status) => {
                check_version(&status.version).is_ok()
                    && status.cell.len() <= NAME
                    && status.error.chars().count() <= ERROR
            }
            Message::Order(order) => match &order.target {
                Some(Target::New(artefact)) => artefact.check().is_ok(),
                Some(Target::Previous(version)) => check_version(version).is_ok(),
                None => true,
            },
            Message::Trial { .. } | Message::Excused { .. } => true,
        }
    }
}
