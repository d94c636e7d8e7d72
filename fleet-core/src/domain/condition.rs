//! The state of a robot, in the words that all programs and pages use.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use uuid::Uuid;

use crate::ids::{RobotId, TaskId};
use crate::overrun::Overrun;
use crate::place::Point;

/// A sentence names this many holders of a resource, and counts the others.
const NAMED: usize = 3;

/// What a robot does, or why it stands. [`Node::condition`](crate::Node::condition) returns it.
///
/// If several variants hold, the robot has the first.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Condition {
    /// The witness does not hear the robot.
    Silent {
        /// Whether all its leases have ended.
        lost: bool,
    },
    /// People have [halted](crate::Turn::halt) the robot, and it has not confirmed that.
    Halting,
    /// The robot has confirmed its halt. [`Node::stands_still`](crate::Node::stands_still) says whether its body has too.
    Halted,
    /// People have ended the halt, and the robot has not confirmed that.
    Resuming,
    /// The battery is empty, and the robot is not at a charger.
    Empty,
    /// The robot stands, because the map has [no path](crate::Node::lacks_path) from its pose to its goal.
    NoPath,
    /// The robot waits for these [resources](crate::resource) on its way.
    Waiting(Vec<Awaited>),
    /// The robot is in the queue of this charger.
    WaitingForCharger(Awaited),
    /// The robot is at the first stop of this task, and waits for its release or its team.
    WaitingToBegin(TaskId),
    /// The robot drives to a charger.
    GoingToCharger,
    /// The robot is at a charger, and charges.
    Charging,
    /// The robot works at a stop.
    Working,
    /// The robot drives to a stop.
    Travelling,
    /// The robot does nothing, and a failed [health](crate::health) check keeps it from taking tasks.
    Unhealthy,
    /// The robot does nothing, and people have [drained](crate::Turn::drain) it.
    Drained,
    /// The robot does nothing, and takes tasks.
    Idle,
    /// An obstacle has stopped the body for 30 s, or under [traffic control](crate::movement) the robot has come no nearer
    /// to its goal for this long. This comes before `GoingToCharger` and `Travelling`.
    Blocked(Blockage),
    /// An obstacle has stopped the body a moment ago, and the robot tries again. This comes before `GoingToCharger` and
    /// `Travelling`.
    Obstructed(BlockedDrive),
    /// The robot stands, because the load of its body is not what the fleet knows. This comes before `Unhealthy`.
    WrongLoad(LoadMismatch),
    /// The body has fallen. This and the next two come before all but `Silent` and the conditions of a halt.
    Fallen,
    /// The robot stands, because its body reports a pose that it cannot have reached.
    DoubtedPose(PoseDoubt),
    /// A person steers the body, so it gets no command.
    Manual,
    /// The work at the robot's stop takes longer than planned, or the body does not move although it tries to. This comes
    /// before `Working` and `Travelling`, and has their [names](Self::name).
    Overdue(Overrun),
}

/// The two places of a body whose pose is doubted.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct PoseDoubt {
    /// Where the body was last known to be.
    pub believed: Point,
    /// Where its pose has jumped to.
    pub reported: Point,
    /// Counts the jumps in one process. A person confirms one of them.
    pub(crate) number: u32,
}

/// Where a body could not drive on, and why.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct BlockedDrive {
    /// Where the body has stopped.
    pub at: Point,
    /// The body's own words.
    pub words: String,
}

/// How the load that a body [tells](crate::Body::load) differs from what the fleet knows.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub enum LoadMismatch {
    /// The robot has picked up a load, and its body tells none.
    Vanished,
    /// The body tells a load that no task explains.
    Unexplained,
}

impl LoadMismatch {
    /// Returns words that continue a sentence about the robot, with what a person must do.
    pub const fn describe(self) -> &'static str {
        match self {
            LoadMismatch::Vanished => "has lost its load: put the load back, or clear it",
            LoadMismatch::Unexplained => "carries a load that no task explains: take it off",
        }
    }
}

impl BlockedDrive {
    fn describe(&self) -> String {
        format!(
            "cannot drive on at ({:.1}, {:.1}): {}",
            self.at.x(),
            self.at.y(),
            self.words
        )
    }
}

/// What keeps a robot from its goal. All but `Obstacle` occur only under [traffic control](crate::movement).
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Blockage {
    /// This robot holds floor on the way.
    Robot(RobotId),
    /// This robot stands so near that the floor of the two overlaps. Neither can move.
    TooNear(RobotId),
    /// People have closed the area of this name.
    Closure(String),
    /// The table of grants is new, and some robots on the floor may not have reported yet.
    NotStarted,
    /// The robot stands too far from the roadmap, or does not tell where it stands.
    OffRoadmap,
    /// No lanes lead to the goal.
    NoWay,
    /// The way is free. The body does not get on, or the witnesses cannot store its grants.
    Stalled,
    /// The body has stopped at an obstacle. The robot tries again and again.
    Obstacle(BlockedDrive),
    /// This robot is in the way at this point, and the floor has no room for the two to pass, however all robots move.
    NoRoom(RobotId, Point),
}

impl Blockage {
    /// Returns words that continue a sentence about the robot, such as `waits for r2, which is in its way`. `name` gives
    /// the name for the id of a robot.
    pub fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        match self {
            Blockage::Robot(robot) => format!("waits for {}, which is in its way", name(robot.uuid())),
            Blockage::TooNear(robot) => {
                format!("stands too near to {}: move one of the two", name(robot.uuid()))
            }
            Blockage::NoRoom(robot, at) => {
                format!(
                    "has no room to get past {} at ({:.1}, {:.1}): move one of the two, or add a bay",
                    name(robot.uuid()),
                    at.x(),
                    at.y()
                )
            }
            Blockage::Closure(closure) => format!("waits until people open {closure}"),
            Blockage::NotStarted => "waits until all robots on the floor have reported".to_string(),
            Blockage::OffRoadmap => "stands off the roadmap: move it onto a lane".to_string(),
            Blockage::Stalled => "does not get on, although its way is free".to_string(),
            Blockage::Obstacle(obstacle) => obstacle.describe(),
            Blockage::NoWay => "has no lanes that lead to its goal".to_string(),
        }
    }
}

/// A resource that a robot waits for.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Awaited {
    /// The name of the resource.
    pub resource: String,
    /// Who holds it.
    pub holders: Vec<Occupant>,
}

/// Who holds a resource that a robot waits for.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Occupant {
    /// A robot of the fleet, with its condition if it [is stuck](Condition::is_stuck).
    Robot(RobotId, Option<Condition>),
    /// The robot or person of this name, that a node [holds the resource for](crate::Node::hold_for).
    Watched(String),
}

impl Condition {
    /// Returns the word for the state in tables and on pages, such as `halted`.
    pub const fn name(&self) -> &'static str {
        match self {
            Condition::Silent { .. } => "silent",
            Condition::Halting => "halting",
            Condition::Halted => "halted",
            Condition::Resuming => "resuming",
            Condition::Empty => "empty",
            Condition::NoPath => "without a path",
            Condition::Waiting(_) | Condition::WaitingToBegin(_) | Condition::Obstructed(_) => "waiting",
            Condition::WaitingForCharger(_) => "waiting for a charger",
            Condition::GoingToCharger => "going to a charger",
            Condition::Charging => "charging",
            Condition::Working => "working",
            Condition::Overdue(overrun) if overrun.planned_work().is_some() => "working",
            Condition::Travelling | Condition::Overdue(_) => "travelling",
            Condition::Unhealthy | Condition::WrongLoad(_) => "in bad health",
            Condition::Drained => "out of service",
            Condition::Idle => "idle",
            Condition::Blocked(_) => "blocked",
            Condition::Fallen => "fallen",
            Condition::DoubtedPose(_) => "pose in doubt",
            Condition::Manual => "in manual mode",
        }
    }

    /// Returns what the [name](Self::name) does not say, such as `waits for aisle, held by r2`. The words continue a
    /// sentence about the robot. `name` gives the name for the id of a robot, and `task_name` for that of a task.
    pub fn describe(
        &self,
        name: &dyn Fn(Uuid) -> String,
        task_name: &dyn Fn(Uuid) -> String,
    ) -> Option<String> {
        Some(match self {
            Condition::Silent { lost: true } => "counts as lost: its leases have ended".to_string(),
            Condition::Empty => "has an empty battery".to_string(),
            Condition::Unhealthy => "has failed a health check, and takes no tasks".to_string(),
            Condition::NoPath => "has no path on the map from where it stands to its goal".to_string(),
            Condition::Waiting(awaited) => {
                let awaited: Vec<String> = awaited.iter().map(|one| one.describe(name)).collect();
                format!("waits for {}", awaited.join(", and for "))
            }
            Condition::WaitingForCharger(awaited) => format!("waits for {}", awaited.describe(name)),
            Condition::WaitingToBegin(task) => format!("waits to begin {}", task_name(task.uuid())),
            Condition::Blocked(blockage) => blockage.describe(name),
            Condition::Obstructed(obstacle) => obstacle.describe(),
            Condition::WrongLoad(mismatch) => mismatch.describe().to_string(),
            Condition::Overdue(overrun) => overrun.describe(),
            Condition::Fallen => "has fallen: halt it, and stand it up".to_string(),
            Condition::DoubtedPose(PoseDoubt {
                believed, reported, ..
            }) => format!(
                "was at ({:.1}, {:.1}), and cannot have reached its pose ({:.1}, {:.1}): localise it, or confirm the pose",
                believed.x(),
                believed.y(),
                reported.x(),
                reported.y()
            ),
            _ => return None,
        })
    }

    /// Returns whether the robot is likely to stay where it is until a person acts.
    pub const fn is_stuck(&self) -> bool {
        matches!(
            self,
            Condition::Silent { .. }
                | Condition::Halting
                | Condition::Halted
                | Condition::Empty
                | Condition::NoPath
                | Condition::Unhealthy
                | Condition::WrongLoad(_)
                | Condition::Blocked(_)
                | Condition::Fallen
                | Condition::DoubtedPose(_)
                | Condition::Manual
        )
    }
}

impl Awaited {
    pub(crate) fn new(resource: &str) -> Self {
        Awaited {
            resource: resource.to_string(),
            holders: Vec::new(),
        }
    }

    fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        let holder = |holder: &Occupant| match holder {
            Occupant::Robot(robot, None) => name(robot.uuid()),
            Occupant::Robot(robot, Some(stuck)) => format!("{} ({})", name(robot.uuid()), stuck.name()),
            Occupant::Watched(watched) => watched.clone(),
        };
        let mut holders: Vec<String> = self.holders.iter().take(NAMED).map(holder).collect();
        if self.holders.len() > NAMED {
            holders.push(format!("{} more", self.holders.len() - NAMED));
        }
        let resource = &self.resource;
        match holders.split_last() {
            None => resource.clone(),
            Some((only, [])) => format!("{resource}, held by {only}"),
            Some((last, others)) => format!("{resource}, held by {} and {last}", others.join(", ")),
        }
    }
}
