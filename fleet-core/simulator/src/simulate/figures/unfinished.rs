//! The tasks that have not ended, and why.

use std::cmp::Reverse;

use fleet_core::ledger::TaskRecord;
use fleet_core::sim::{Doing, Sim};
use fleet_core::{Blockage, BlockedDrive, Condition, Node, NodeId, Place, Point, TaskId, Waiting};
use fleet_site::events::Names;
use serde::Serialize;
use uuid::Uuid;

use crate::scenario::{Labels, Scenario, Site};
use crate::simulate::witness::first_witness;

const UNDER_WAY: &str = "under way when the run ended";

#[derive(Clone, Serialize)]
pub(crate) struct Unfinished {
    #[serde(skip)]
    pub(crate) id: TaskId,
    /// The name of a task that has not ended.
    task: String,
    /// That task's own cause.
    pub(crate) why: String,
    #[serde(skip)]
    cause: String,
}

/// The unfinished tasks with one cause.
#[derive(Clone, Serialize)]
pub(crate) struct Group {
    /// The cause, in words. The most frequent cause comes first.
    pub(crate) cause: String,
    /// The number of tasks with this cause.
    pub(crate) count: usize,
    example: Unfinished,
}

impl Unfinished {
    /// Returns the tasks that have not ended, each with the cause that the leading witness gives.
    pub(crate) fn all(scenario: &Scenario, site: Option<&Site>, sim: &Sim) -> Vec<Self> {
        let Some(leader) = first_witness(sim) else {
            return Vec::new();
        };
        let names = Labels::of(scenario, "coordinator");
        // A witness only knows that such robots are silent.
        let is_dead = sim.bodies().all(|body| body.doing == Doing::Broken);
        let one = |record: &TaskRecord| {
            let (id, (cause, why)) = (record.task.id(), explain(leader, sim, record, &names, site));
            Unfinished {
                id,
                task: names.task(id),
                why,
                cause: if is_dead {
                    "all robots have broken down or run empty".into()
                } else {
                    cause
                },
            }
        };
        leader
            .records()
            .filter(|record| !record.state.phase.is_terminal())
            .map(one)
            .collect()
    }
}

impl Group {
    /// Returns the groups of these `tasks`, the largest first.
    pub(crate) fn all(tasks: Vec<Unfinished>) -> Vec<Self> {
        let mut groups = Vec::<Group>::new();
        for task in tasks {
            match groups.iter_mut().find(|group| group.cause == task.cause) {
                Some(group) => group.count += 1,
                None => groups.push(Group {
                    cause: task.cause.clone(),
                    count: 1,
                    example: task,
                }),
            }
        }
        groups.sort_by_key(|group| Reverse(group.count));
        groups
    }

    pub(crate) fn line(&self) -> String {
        let Unfinished { task, why, cause, .. } = &self.example;
        match self.count {
            1 => format!("{task} is unfinished: {why}\n"),
            count => format!("{count} tasks are unfinished: {cause} (such as {task}: {why})\n"),
        }
    }
}

/// The cause that a task shares with others, and the words for this task.
fn explain(
    leader: &Node,
    sim: &Sim,
    record: &TaskRecord,
    names: &Labels,
    site: Option<&Site>,
) -> (String, String) {
    let now = sim.clock_of(leader.id());
    let node = |id: Uuid| names.node(NodeId::from_u128(id.as_u128()));
    let task = |id: Uuid| names.task(TaskId::from_u128(id.as_u128()));
    if let Some(mut why) = leader.why_waiting(now, record.task.id()) {
        let level = site.zip(point_in(&mut why)).and_then(|(site, point)| {
            let location = site.locate(*point);
            *point = location.point;
            location.level
        });
        let level = level
            .map(|level| format!(" (on level {level})"))
            .unwrap_or_default();
        let words = why.describe_with(&node, &task) + &level;
        let is_in_hand =
            record.state.robot.and_then(|robot| sim.task_in_hand(robot)) == Some(record.task.id());
        return (cause(&why, is_in_hand).unwrap_or_else(|| words.clone()), words);
    }
    // Nothing keeps such a task: the run has ended while its robot was at it.
    let Some(robot) = record.state.robot else {
        return (UNDER_WAY.into(), "the run ended first".into());
    };
    let name = names.node(robot.node());
    let words = match leader.condition(now, robot) {
        Some(condition) => match condition.describe(&node, &task) {
            Some(words) => format!("its robot {name} {words}"),
            None => format!("its robot {name} is {}", condition.name()),
        },
        None => format!("its robot {name} has not reported"),
    };
    (UNDER_WAY.into(), words)
}

/// A cause without the names and numbers in which tasks differ. `None` if it has none.
fn cause(why: &Waiting, is_in_hand: bool) -> Option<String> {
    let words = match why {
        Waiting::Planned { .. } if is_in_hand => UNDER_WAY,
        Waiting::Planned { .. } | Waiting::Queued => "behind other tasks",
        Waiting::Auction | Waiting::Offered(_) | Waiting::RobotsChoose => "no robot has taken them yet",
        Waiting::NoRobot(_) => "no robot can take them",
        Waiting::After { .. } | Waiting::Team { .. } => "waiting for other tasks",
        Waiting::Release(_) => "not released yet",
        Waiting::Rests { .. } => "to be tried again later",
        Waiting::RobotGone { .. } => "their robots are lost",
        Waiting::Committed { .. } => "their loads or their work need a person",
        Waiting::RobotHalted(_) => "their robots are halted",
        Waiting::RobotCharging(_) => "their robots charge first",
        Waiting::RobotHindered { condition, .. } => {
            return Some(format!("their robots are {}", condition.name()));
        }
        Waiting::Unreachable { .. } => "a stop cannot be reached",
        _ => return None,
    };
    Some(words.into())
}

/// The position that the words of a cause name. People know it only in the coordinates of their map.
const fn point_in(why: &mut Waiting) -> Option<&mut Point> {
    match why {
        Waiting::Unreachable {
            place: Place::Point(at),
            ..
        }
        | Waiting::RobotHindered {
            condition:
                Condition::Blocked(Blockage::NoRoom(_, at) | Blockage::Obstacle(BlockedDrive { at, .. })),
            ..
        } => Some(at),
        _ => None,
    }
}
