//! Why a task waits, in words.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use uuid::Uuid;

use crate::bid::Decline;
use crate::condition::{Blockage, Condition};
use crate::ids::{NodeId, RobotId, TaskId};
use crate::place::Place;
use crate::record::Phase;
use crate::time::UtcTime;

/// Why no robot works on a task. [`Node::why_waiting`](crate::Node::why_waiting) returns it.
///
/// As text it shows ids as UUIDs. Use [`describe`](Self::describe) to show your own names instead.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Waiting {
    /// The task has ended or was cancelled, but no majority of the witnesses has stored that yet.
    Ending,
    /// No majority of the witnesses has accepted the task yet, or none can grant it to a robot.
    NoMajority {
        /// The witnesses that are silent. Empty if all answer: then the majority will store the task soon.
        silent: Vec<NodeId>,
    },
    /// People have paused the task.
    Paused,
    /// The task comes after another task, which is not done yet.
    After {
        /// The task that must be done first.
        task: TaskId,
        /// How far the other task has come. `None` if this witness does not know it.
        phase: Option<Phase>,
    },
    /// The task must not begin before this time.
    Release(UtcTime),
    /// The team of the task cannot begin yet.
    Team {
        /// The other tasks of the team that are not submitted yet, or cannot begin yet.
        missing: Vec<TaskId>,
    },
    /// The robot of the task is silent.
    RobotGone {
        /// The silent robot.
        robot: RobotId,
        /// `true` if the task waits for this robot, or until it is [reopened](crate::Turn::reopen). `false` if another
        /// robot gets it when the lease has run out.
        ask: bool,
    },
    /// The robot of the task is [halted](crate::Turn::halt).
    RobotHalted(RobotId),
    /// The robot of the task charges first.
    RobotCharging(RobotId),
    /// A robot owns the task and has not begun it.
    Planned {
        /// The robot that owns the task.
        robot: RobotId,
        /// How many tasks this robot owns, including this one.
        tasks: usize,
    },
    /// The task failed to start, and the coordinator offers it again later. Its team did not come together, or the
    /// witnesses did not grant it to its robot.
    Rests {
        /// When the coordinator offers the task again.
        until: UtcTime,
    },
    /// The coordinator asks robots for bids, or is about to.
    Auction,
    /// The coordinator has awarded the task to this robot, which does not own it yet.
    Offered(RobotId),
    /// No robot takes the task, for these reasons. The list is empty if no reason is known, for example because there
    /// is no robot.
    NoRobot(Vec<Obstacle>),
    /// The robots choose their tasks themselves, and none has claimed this one.
    RobotsChoose,
    /// Another witness leads. Ask that one, because it knows more.
    Elsewhere,
    /// The task has come to this witness through an earlier build, [without its actions](crate::Task::lacks_actions).
    ActionsLost,
    /// The robot of the task cannot go on. For example, it waits for a resource, or its battery is empty.
    RobotHindered {
        /// The robot that owns the task.
        robot: RobotId,
        /// What hinders it.
        condition: Condition,
    },
    /// A robot has begun the task and does not go on. No other robot gets the task until it is
    /// [reopened](crate::Turn::reopen).
    #[non_exhaustive]
    Committed {
        /// The robot, which is heard.
        robot: RobotId,
        /// Why the robot has left the task, in words.
        why: String,
        /// Whether the work has failed or is in doubt. The robot then does not go on by itself.
        has_failed: bool,
    },
    /// The robots that are able to do the task have enough other work for now. Each gets only its next few tasks.
    Queued,
    /// Under [traffic control](crate::movement), no robot that is able to do the task can get to one of its stops now.
    /// The task is offered again when one can.
    #[non_exhaustive]
    Unreachable {
        /// The number of the stop, from 0.
        stop: usize,
        /// Its place.
        place: Place,
        /// What is in the way: a closure, a robot that will not move, or the lack of lanes.
        cause: Blockage,
    },
    /// Different tasks were submitted under this id, and none is known to have a majority. The witnesses choose one when
    /// each has said which it has.
    #[non_exhaustive]
    Conflict {
        /// The witnesses that are silent, or have not said it. One of them may have accepted either task.
        awaited: Vec<NodeId>,
    },
}

/// One reason why robots do not take a task, and the robots that it holds for.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Obstacle {
    /// Why the robot cannot do the task.
    pub why: Unfit,
    /// One of the robots.
    pub robot: RobotId,
    /// How many other robots do not take the task for the same reason.
    pub others: usize,
}

impl Obstacle {
    /// One more robot that does not take the task, with those that do not for the same reason.
    pub(crate) fn add(found: &mut Vec<Obstacle>, why: Unfit, robot: RobotId) {
        match found.iter_mut().find(|obstacle| obstacle.why == why) {
            Some(obstacle) => obstacle.others += 1,
            None => found.push(Obstacle {
                why,
                robot,
                others: 0,
            }),
        }
    }

    /// What robots said to a task that nobody took, by their reasons.
    pub(crate) fn of(declined: &[(RobotId, Decline)]) -> Vec<Obstacle> {
        let mut found = Vec::new();
        for (robot, decline) in declined {
            Obstacle::add(&mut found, Unfit::Declined(decline.clone()), *robot);
        }
        found
    }
}

/// Why one robot does not take a task.
#[derive(Clone, PartialEq, Eq, Hash, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Unfit {
    /// The robot has never reported to this witness.
    #[error("has not reported")]
    Unknown,
    /// The robot is silent.
    #[error("silent")]
    Silent,
    /// People have halted the robot.
    #[error("halted")]
    Halted,
    /// People have taken the robot out of service.
    #[error("out of service")]
    Drained,
    /// The robot has declined the task for this reason, or would decline it.
    #[error("{0}")]
    Declined(Decline),
    /// A failed [health](crate::health) check keeps the robot from taking tasks.
    #[error("in bad health")]
    Unhealthy,
    /// The battery of the robot is empty.
    #[error("empty")]
    Empty,
    /// The robot is in the queue of a charger.
    #[error("waiting for a charger")]
    WaitingForCharger,
    /// The robot drives to a charger.
    #[error("going to a charger")]
    GoingToCharger,
    /// Under [traffic control](crate::movement), the robot does not move, or cannot finish the task that it has begun.
    #[error("cannot go on")]
    Stuck,
    /// The robot has been [overdue](Condition::Overdue) for longer than a task of this priority waits.
    #[error("overdue with another task")]
    Overdue,
    /// The robot keeps a task that it has begun, and that people have paused.
    #[error("standing still with a paused task")]
    Paused,
}

impl Decline {
    /// Returns the reason in words. `name` gives the name for the id of a robot.
    pub fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        match self {
            Decline::Needs(need) => match (need.robot(), need.action()) {
                (Some(only), _) => only_for(only, name),
                (_, Some(action)) => format!("does not have the action {action}"),
                _ => self.to_string(),
            },
            _ => self.to_string(),
        }
    }
}

fn only_for(robot: RobotId, name: &dyn Fn(Uuid) -> String) -> String {
    format!("the task is only for {}", name(robot.uuid()))
}

fn unreachable_stop(place: Place, cause: &Blockage, name: &dyn Fn(Uuid) -> String) -> String {
    let stop = place.point().map_or_else(
        || "one of its stops".to_string(),
        |point| format!("its stop at ({:.1}, {:.1})", point.x(), point.y()),
    );
    let why = match cause {
        Blockage::Closure(closure) => format!("it waits until people open {closure}"),
        Blockage::Robot(robot) => format!("{} stands in the way", name(robot.uuid())),
        _ => "no lanes lead there that are wide enough for the robots, and open to them".to_string(),
    };
    format!("no robot can reach {stop}: {why}")
}

impl Waiting {
    /// Returns the robot about which a person must decide before the task can go on, if the task waits for that.
    pub const fn needs_person_for(&self) -> Option<RobotId> {
        match self {
            Waiting::Committed { robot, .. } | Waiting::RobotGone { robot, ask: true } => Some(*robot),
            _ => None,
        }
    }

    /// Returns the reason in words. `name` gives the name for the id of a task, a robot or a witness.
    pub fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        self.describe_with(name, name)
    }

    /// Returns the same for a fleet in which a task can have the id of a node. `name` names robots and witnesses.
    pub fn describe_with(&self, name: &dyn Fn(Uuid) -> String, task_name: &dyn Fn(Uuid) -> String) -> String {
        let list = |names: &mut dyn Iterator<Item = String>| names.collect::<Vec<_>>().join(", ");
        let robot = |robot: &RobotId| name(robot.uuid());
        match self {
            Waiting::Ending => "it has ended or was cancelled, which a majority has yet to note".to_string(),
            Waiting::NoMajority { silent } if silent.is_empty() => {
                "a majority has yet to note it".to_string()
            }
            Waiting::NoMajority { silent } => {
                let silent = list(&mut silent.iter().map(|node| name(node.uuid())));
                format!("there is no majority: silent are {silent}")
            }
            Waiting::Committed {
                robot: owner, why, ..
            } => format!(
                "its robot {} has begun it and stopped ({why}): it waits for this robot, or to be reopened",
                robot(owner)
            ),
            Waiting::Conflict { awaited } if awaited.is_empty() => {
                "different tasks were submitted under this id: one is being chosen".to_string()
            }
            Waiting::Conflict { awaited } => format!(
                "different tasks were submitted under this id: the choice waits for {}, which may have accepted one",
                list(&mut awaited.iter().map(|node| name(node.uuid())))
            ),
            Waiting::Paused => "it is paused".to_string(),
            Waiting::After { task, phase } => {
                let phase = phase.as_ref().map_or("unknown", Phase::name);
                format!("it comes after {}, which is {phase}", task_name(task.uuid()))
            }
            Waiting::Release(release) => format!("it is not released until {release}"),
            Waiting::Team { missing } => {
                let missing = list(&mut missing.iter().map(|task| task_name(task.uuid())));
                format!("its team is not complete: {missing} cannot begin")
            }
            Waiting::RobotGone { robot: gone, ask } => {
                let then = match ask {
                    true => "it waits for this robot, or to be reopened",
                    false => "another robot gets it when the lease is over",
                };
                format!("its robot {} is silent: {then}", robot(gone))
            }
            Waiting::RobotHalted(halted) => format!("its robot {} is halted", robot(halted)),
            Waiting::RobotCharging(charging) => format!("its robot {} charges first", robot(charging)),
            Waiting::Planned { robot: owner, tasks } if *tasks > 1 => {
                format!("its robot {} has {tasks} tasks", robot(owner))
            }
            Waiting::Planned { robot: owner, .. } => format!("its robot {} is on its way", robot(owner)),
            Waiting::Rests { until } => format!("its last start failed: it is offered again at {until}"),
            Waiting::Queued => "it waits for its turn: the robots have other tasks first".to_string(),
            Waiting::Unreachable { place, cause, .. } => unreachable_stop(*place, cause, name),
            Waiting::Auction => "robots are being asked for their price".to_string(),
            Waiting::Offered(winner) => {
                format!("it was offered to {}, which has yet to take it", robot(winner))
            }
            Waiting::NoRobot(obstacles) if obstacles.is_empty() => {
                "no robot is there that could take it".to_string()
            }
            // Only the robot that a task names can be unknown.
            Waiting::NoRobot(obstacles) if obstacles[0].why == Unfit::Unknown => {
                format!("{}, which {}", only_for(obstacles[0].robot, name), Unfit::Unknown)
            }
            Waiting::NoRobot(obstacles) => {
                let obstacles: Vec<String> = obstacles.iter().map(|one| one.describe(name)).collect();
                format!("no robot takes it: {}", obstacles.join("; "))
            }
            Waiting::RobotsChoose => "robots choose for themselves, and none has claimed it".to_string(),
            Waiting::Elsewhere => "another witness leads, and knows more".to_string(),
            Waiting::ActionsLost => {
                "an earlier build has dropped its actions: upgrade all orchestrators, or submit it again"
                    .to_string()
            }
            Waiting::RobotHindered {
                robot: owner,
                condition,
            } => match condition.describe(name, task_name) {
                Some(words) => format!("its robot {} {words}", robot(owner)),
                None => format!("its robot {} is {}", robot(owner), condition.name()),
            },
        }
    }
}

impl Obstacle {
    pub(crate) fn describe(&self, name: &dyn Fn(Uuid) -> String) -> String {
        let robot = name(self.robot.uuid());
        let why = match &self.why {
            Unfit::Declined(decline) => decline.describe(name),
            why => why.to_string(),
        };
        match self.others {
            0 => format!("{robot}: {why}"),
            1 => format!("{robot} and another: {why}"),
            others => format!("{robot} and {others} others: {why}"),
        }
    }
}

impl fmt::Display for Waiting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(&|id| id.to_string()))
    }
}
