//! The stored state of a rollout.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use serde::{Deserialize, Serialize};

use super::message::{Order, Status, Target};
use super::plan::{Artefact, Plan};
use crate::ids::RobotId;

/// The first byte of a stored rollout.
const FORMAT: u8 = 1;
/// How often a robot tries to go back before it needs a person.
const REVERTS: u8 = 3;
/// The most bytes that one robot adds to a stored rollout.
const ROBOT_BYTES: usize = 42;
/// Bytes for what else grows while a rollout runs: the reason, the commands, and the versions that robots came from.
const SPARE_BYTES: usize = 600;

/// A rollout, as the witnesses keep it.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Rollout {
    /// What is installed.
    pub artefact: Artefact,
    /// The groups, limits and thresholds of the rollout.
    pub plan: Plan,
    /// How far the rollout is.
    pub stage: Stage,
    /// The index of the current group.
    pub group: usize,
    /// Why the rollout stopped or went back. Otherwise empty.
    pub reason: String,
    /// The robots that have an installer.
    pub robots: BTreeMap<RobotId, Progress>,
    /// The versions that robots came from.
    pub(super) versions: Vec<String>,
    /// The number of the last order. The next rollout continues from it.
    pub(super) ticket: u64,
    /// The ids of the last commands, so that a repeated command has no effect.
    pub(super) commands: Vec<u64>,
    /// The files that earlier rollouts left on robots, by version, latest first.
    #[serde(skip)]
    pub(super) earlier: Vec<Installed>,
}

/// A version, and the hash of its file. `None` if robots run different files under this version.
pub(super) type Installed = (String, Option<[u8; 32]>);

/// What follows a stored rollout, unless it is empty. A build that does not know the appendix ignores it.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Appendix {
    earlier: Vec<Installed>,
    /// [`Progress::has_other_file`] of each robot, in order.
    other_files: Vec<bool>,
}

/// How far a rollout is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Stage {
    /// Robots are being updated.
    Running,
    /// A person paused the rollout, or the next group needs approval.
    Paused,
    /// A group exceeded a threshold, and a person must decide.
    Stopped,
    /// All groups are done. Robots that were away are updated when they return.
    Completed,
    /// Updated robots go back.
    RollingBack,
    /// All robots are back, except stuck ones. Robots that were away go back when they return.
    RolledBack,
}

/// The part of one robot in a rollout.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Progress {
    /// The index of the robot's group, from its admission on.
    pub group: Option<usize>,
    /// What the robot was last told to do.
    pub step: Step,
    /// Whether that step leads back to the previous version.
    pub reverts: bool,
    /// How the update ended.
    pub outcome: Option<Outcome>,
    /// Whether a person chose to go on despite the outcome.
    pub skipped: bool,
    /// The version that the robot ran when it was told to install, as an index into the rollout's versions.
    pub(super) previous: Option<usize>,
    /// Whether the robot runs the new version, or may do so.
    pub has_new: bool,
    pub(super) failed_reverts: u8,
    /// The last order, and the only start of the robot's program that may obey it.
    pub(super) ticket: u64,
    pub(super) boot: u32,
    #[serde(skip)]
    pub(super) has_other_file: bool,
}

/// What a robot was last told to do.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Step {
    /// Work as usual.
    #[default]
    Idle,
    /// Fetch and check the artefact, finish begun tasks, charge and stand still.
    Preparing,
    /// Install, and become healthy.
    Installing,
    /// Work on the new version, and stay healthy.
    Proving,
}

/// How the update of one robot ended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Outcome {
    /// The robot ran the new version in good health for the stated time.
    Updated,
    /// The robot could not fetch the artefact, or does not trust it.
    Refused,
    /// The robot answered, but did not get ready or finish in time.
    TimedOut,
    /// The robot was told to install, and then had this fault.
    Failed(Fault),
}

/// Why an update failed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Fault {
    /// The installer reported an error.
    Installer,
    /// The robot came back with another version.
    WrongVersion,
    /// The robot did not become healthy, or did not stay so.
    Unhealthy,
    /// The robot's program restarted while it had to prove itself.
    Restarted,
    /// The robot fell silent.
    Silent,
}

impl Stage {
    /// Returns whether the rollout is completed or rolled back.
    pub const fn has_ended(self) -> bool {
        matches!(self, Stage::Completed | Stage::RolledBack)
    }

    pub(crate) const fn goes_back(self) -> bool {
        matches!(self, Stage::RollingBack | Stage::RolledBack)
    }

    pub(super) const fn goes_on(self) -> bool {
        matches!(self, Stage::Running | Stage::Completed)
    }
}

impl Progress {
    /// Returns whether the robot failed three times to go back, and needs a person.
    pub const fn is_stuck(&self) -> bool {
        self.has_new && self.failed_reverts >= REVERTS
    }

    /// Returns whether the robot failed, refused or timed out.
    pub fn is_faulty(&self) -> bool {
        self.outcome.is_some_and(|outcome| outcome != Outcome::Updated)
    }

    /// Returns whether the robot runs another file under the rollout's version. Installers know versions only by name,
    /// so the robot goes back to its previous version before it installs the right file.
    pub const fn has_other_file(&self) -> bool {
        self.has_other_file
    }

    pub(super) const fn set_has_new(&mut self, has_new: bool) {
        self.has_new = has_new;
        self.has_other_file &= has_new;
    }

    /// Whether the robot got the new version without this rollout.
    pub(super) const fn is_ahead(&self) -> bool {
        self.has_new && self.previous.is_none()
    }

    /// Whether `status` was sent after the last order arrived or became void.
    pub(super) fn is_confirmed(&self, status: &Status) -> bool {
        (status.boot, status.ticket) >= (self.boot, self.ticket)
    }
}

impl Rollout {
    /// Returns the bytes of the stored document.
    pub fn encode(&self) -> Vec<u8> {
        let mut appendix = Appendix {
            earlier: self.earlier.clone(),
            other_files: self.robots.values().map(Progress::has_other_file).collect(),
        };
        if !appendix.other_files.contains(&true) {
            appendix.other_files.clear();
        }
        match appendix == Appendix::default() {
            true => postcard::to_vec(&(FORMAT, self)),
            false => postcard::to_vec(&(FORMAT, self, appendix)),
        }
        .expect("plain data")
    }

    /// Reads a stored document. `None` if it is damaged, or has a later format.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (mut rollout, rest) =
            postcard::take_from_bytes::<Rollout>(bytes.strip_prefix(&[FORMAT])?).ok()?;
        if !rest.is_empty() {
            let appendix: Appendix = postcard::from_bytes(rest).ok()?;
            rollout.earlier = appendix.earlier;
            for (progress, has_other_file) in rollout.robots.values_mut().zip(appendix.other_files) {
                progress.has_other_file = has_other_file;
            }
        }
        let mut groups = rollout.robots.values().filter_map(|progress| progress.group);
        let fits = rollout.group < rollout.plan.groups.len() && groups.all(|group| group <= rollout.group);
        (fits && rollout.plan.check().is_ok()).then_some(rollout)
    }

    /// The most robots with which this rollout always fits into a document of `room` bytes.
    pub(super) fn capacity(&self, room: usize) -> usize {
        let fixed = postcard::to_vec(&(&self.artefact, &self.plan, &self.earlier)).expect("plain data");
        super::ROBOTS.min(room.saturating_sub(fixed.len() + SPARE_BYTES) / ROBOT_BYTES)
    }

    /// Gives a robot a new order, which replaces all earlier ones.
    pub(super) fn set_step(&mut self, robot: RobotId, step: Step, status: Option<&Status>) -> &mut Progress {
        self.ticket = self.ticket.saturating_add(1);
        // A robot has a higher number if all witnesses have lost their journals.
        let least = status.map_or(0, |status| status.ticket);
        let progress = self.robots.entry(robot).or_default();
        progress.ticket = self.ticket.max(least.max(progress.ticket).saturating_add(1));
        progress.boot = status.map_or(progress.boot, |status| status.boot);
        progress.step = step;
        progress
    }

    /// The order that a robot with this status has not received yet.
    pub(super) fn order(&self, robot: RobotId, status: &Status) -> Option<Order> {
        let progress = self
            .robots
            .get(&robot)
            .filter(|progress| !progress.is_confirmed(status))?;
        let target = match progress.step {
            Step::Idle | Step::Proving => None,
            _ if progress.reverts => Some(Target::Previous(self.versions.get(progress.previous?)?.clone())),
            _ => Some(Target::New(self.artefact.clone())),
        };
        Some(Order {
            boot: progress.boot,
            ticket: progress.ticket,
            target,
            install: progress.step == Step::Installing,
            charge: self.plan.charge,
            timeout: self.plan.timeout,
        })
    }
}

impl fmt::Display for Stage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Stage::Running => "running",
            Stage::Paused => "paused",
            Stage::Stopped => "stopped",
            Stage::Completed => "completed",
            Stage::RollingBack => "rolling back",
            Stage::RolledBack => "rolled back",
        })
    }
}

impl Outcome {
    /// Returns the outcome in words.
    pub const fn name(self) -> &'static str {
        match self {
            Outcome::Updated => "updated",
            Outcome::Refused => "refused",
            Outcome::TimedOut => "timed out",
            Outcome::Failed(Fault::Installer) => "failed: installer",
            Outcome::Failed(Fault::WrongVersion) => "failed: wrong version",
            Outcome::Failed(Fault::Unhealthy) => "failed: unhealthy",
            Outcome::Failed(Fault::Restarted) => "failed: restarted",
            Outcome::Failed(Fault::Silent) => "failed: silent",
        }
    }
}
