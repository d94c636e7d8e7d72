//! The fleet in one answer.

use std::collections::BTreeMap;

use fleet_core::membership::Member;
use fleet_core::node::{DropCause, Drops};
use fleet_core::{Node, Phase, RobotId, Strategy, Time};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use super::founding::ForeignFolder;
use super::halts::HaltRecord;
use super::health::Health;
use super::loads::StrandedLoad;
use super::question::{Question, Verb};
use super::resources::ResourceUse;
use super::restore::RestoreChecks;
use super::robot::{Link, RobotState, RobotStatus};
use crate::names;
use crate::retirement::Roster;

/// Asks for the [`Status`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct GetStatus {
    /// Whether the answer is to have the health of all programs.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub health: bool,
    /// Whether the answer is to list the halts. Over HTTP it always does.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "schema", schemars(skip))]
    pub halts: bool,
}

impl GetStatus {
    /// Also asks for the halts.
    #[must_use]
    pub fn with_halts(self) -> Self {
        GetStatus { halts: true, ..self }
    }
}

impl Question for GetStatus {
    type Answer = Status;

    fn verb(&self) -> Verb {
        Verb::Status
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.leads
    }
}

/// The fleet, as one orchestrator knows it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Status {
    /// The name of the fleet.
    pub fleet: String,
    /// The name of the orchestrator.
    pub orchestrator: String,
    /// Its restart count.
    pub boot: u32,
    /// Whether it leads.
    pub leads: bool,
    /// Whether it has its memory, if it says so. Otherwise the status can lack tasks and robots.
    pub ready: Option<bool>,
    /// Why the fleet does not let it in.
    pub kept_out: Option<String>,
    /// What people must check, while the halt of a restore holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore: Option<RestoreChecks>,
    /// How robots get their tasks.
    #[cfg_attr(feature = "schema", schemars(with = "super::schema::Strategy"))]
    pub strategy: Strategy,
    /// How many robots belong to the fleet, if the settings say. Retired robots do not count.
    pub size: Option<usize>,
    /// The hash of the map.
    pub map: Option<String>,
    /// The site's time zone, such as `Europe/Berlin`, in which it reads times that have no offset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// How many tasks are in each phase.
    pub tasks: TaskCounts,
    /// The robots that have reported. Then the others that hold a resource or have a commitment. None that is retired.
    pub robots: Vec<RobotStatus>,
    /// The robots that are kept out because of their bodies, each with a sentence that says what to do.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub robots_kept_out: BTreeMap<String, String>,
    /// The links to the nodes that are no robots.
    pub links: BTreeMap<String, Link>,
    /// The resources, and who uses them.
    pub resources: Vec<ResourceUse>,
    /// The health of all programs, if the question asked for it.
    pub health: Option<Health>,
    /// How many frames the node did not use.
    pub frames_dropped: u64,
    /// The same, by cause.
    pub frames_dropped_by: Vec<DroppedFrames>,
    /// How many pieces of news found the queue full.
    pub news_dropped: u64,
    /// The loads that are stranded on robots.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stranded: Vec<StrandedLoad>,
    /// The halts in force, the oldest first. Over Zenoh, the question must ask for them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub halts: Vec<HaltRecord>,
    /// The fleet's present witnesses, if this orchestrator only observes them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub observes: Vec<String>,
    /// Those of them that it does not hear. While they are the majority, the status may be out of date.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub misses: Vec<String>,
    /// The other orchestrators that this orchestrator does not hear. An observer lists the witnesses in `misses` instead.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub silent_orchestrators: Vec<String>,
    /// What is wrong with the disks of programs, by their names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub disks: BTreeMap<String, String>,
    /// Whether this orchestrator cannot write its journal. It sends nothing to the fleet then.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub journal_fails: bool,
    /// The orchestrators that were away for too long. Each gets its tasks anew when it is back.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub left_behind: Vec<String>,
    /// The robots in reach whose data folders are not of this fleet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub foreign_folders: Vec<ForeignFolder>,
}

impl Status {
    /// Describes what the witness `node` knows. The caller adds what a node does not: the fleet's name and size, whether
    /// it leads, links, health, and the checks of a restore.
    pub fn of(node: &Node, now: Time, map: Option<&SiteMap>) -> Self {
        let (mut tasks, mut owned) = (TaskCounts::default(), BTreeMap::<RobotId, usize>::new());
        for record in node.records() {
            tasks.add(&record.state.phase);
            if let Some(robot) = record.state.robot.filter(|_| record.state.phase.is_owned()) {
                *owned.entry(robot).or_default() += 1;
            }
        }
        let robot = |member: &Member| RobotStatus {
            robot: names::robot(member.robot().id()),
            state: RobotState::at(now, node, member, map),
            tasks: owned.get(&member.robot().id()).copied().unwrap_or_default(),
            heard: Some(member.silence(now).as_secs_f64()),
            ..RobotStatus::default()
        };
        let unheard = |(robot, state): (RobotId, RobotState)| RobotStatus {
            robot: names::robot(robot),
            state,
            tasks: owned.get(&robot).copied().unwrap_or_default(),
            ..RobotStatus::default()
        };
        let roster = Roster::of(node, now);
        let others = RobotState::of_unheard(now, node, map).into_iter();
        let unheard = others
            .filter(|(robot, _)| !roster.is_retired(*robot))
            .map(unheard);
        let dropped = |(cause, drops): (DropCause, Drops)| DroppedFrames {
            cause: cause.name().to_owned(),
            frames: drops.frames,
            latest_from: names::node(drops.latest_from),
        };
        let observed = |witness| node.is_observer().then(|| names::node(witness));
        Status {
            observes: node
                .config()
                .witnesses
                .iter()
                .copied()
                .filter_map(observed)
                .collect(),
            misses: node.silent_witnesses().filter_map(observed).collect(),
            silent_orchestrators: match node.is_observer() {
                true => Vec::new(),
                false => node.silent_witnesses().map(names::node).collect(),
            },
            journal_fails: node.journal_fails(),
            left_behind: node.left_behind().map(names::node).collect(),
            foreign_folders: node.strangers().map(ForeignFolder::of).collect(),
            orchestrator: names::node(node.id()),
            boot: node.boot(),
            ready: Some(node.is_ready()),
            strategy: node.regime().strategy,
            map: map.map(|map| format!("{:016x}", map.hash())),
            tasks,
            robots: roster.members().map(robot).chain(unheard).collect(),
            resources: ResourceUse::all(node, now, names::node),
            stranded: StrandedLoad::all(node, map),
            frames_dropped: node.dropped(),
            frames_dropped_by: node.drops().map(dropped).collect(),
            ..Status::default()
        }
    }

    /// Adds the halts that `node` knows, and says of each robot that they cover whether it stands still.
    pub fn add_halts(&mut self, node: &Node) {
        let halts = node.halts();
        for robot in &mut self.robots {
            let Ok(id) = names::id(&robot.robot).map(RobotId::from_u128) else {
                continue;
            };
            let covering = halts.iter().filter(|halt| halt.covers(id));
            robot.halts = covering.map(|halt| halt.id().to_string()).collect();
            robot.stands_still = (!robot.halts.is_empty()).then(|| node.stands_still(id));
        }
        self.halts = halts
            .iter()
            .map(|halt| HaltRecord::listed_by(halt, node))
            .collect();
    }

    /// Returns whether the orchestrator has its memory. Otherwise the status can lack tasks and robots.
    pub fn is_ready(&self) -> bool {
        self.ready != Some(false)
    }

    /// Returns the number of robots that are alive.
    pub fn alive(&self) -> usize {
        self.robots.iter().filter(|robot| robot.state.alive).count()
    }

    /// Returns the status of the leading orchestrator, or else of one that is ready, or else any.
    pub fn best<'a>(statuses: impl IntoIterator<Item = &'a Status>) -> Option<&'a Status> {
        statuses
            .into_iter()
            .min_by_key(|status| (!status.leads, !status.is_ready(), status.kept_out.is_some()))
    }
}

/// How many tasks are in each phase.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct TaskCounts {
    /// No majority has them yet.
    pub submitted: usize,
    /// They wait for a robot.
    pub open: usize,
    /// A robot owns them, and has not begun.
    pub held: usize,
    /// A robot works at them.
    pub running: usize,
    /// They are done.
    pub done: usize,
    /// They have failed.
    pub failed: usize,
    /// They were cancelled.
    pub cancelled: usize,
}

impl TaskCounts {
    /// The names of the phases.
    pub const PHASES: [&str; 7] = [
        "submitted",
        "open",
        "held",
        "running",
        "done",
        "failed",
        "cancelled",
    ];

    fn add(&mut self, phase: &Phase) {
        *match phase {
            Phase::Submitted => &mut self.submitted,
            Phase::Open => &mut self.open,
            Phase::Held => &mut self.held,
            Phase::Running(_) => &mut self.running,
            Phase::Done => &mut self.done,
            Phase::Failed(_) => &mut self.failed,
            Phase::Cancelled => &mut self.cancelled,
        } += 1;
    }

    /// Returns each phase with its count.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, usize)> {
        let counts = [
            self.submitted,
            self.open,
            self.held,
            self.running,
            self.done,
            self.failed,
            self.cancelled,
        ];
        TaskCounts::PHASES.into_iter().zip(counts)
    }

    /// Returns how many tasks have not ended.
    pub fn left(&self) -> usize {
        self.submitted + self.open + self.held + self.running
    }
}

/// The frames that a node did not use for one cause.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct DroppedFrames {
    /// The cause.
    pub cause: String,
    /// How many there were.
    pub frames: u64,
    /// The sender of the latest.
    pub latest_from: String,
}
