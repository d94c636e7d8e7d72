//! Tasks as the goals of an action, and as text.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use fleet_core::ledger::{Phase, TaskRecord};
use fleet_core::message::Activity;
use fleet_core::{Node, RobotId, TaskId, Time, UtcTime};

use super::fields::{stamp, value};
use crate::ros2::Ros2Settings;
use crate::ros2::message::{GoalInfo, GoalState, GoalStatus, GoalStatusArray, KeyValue, Uuid};

/// Tasks in one list, at most.
const TASKS: usize = 1_000;
/// Tasks that the diagnostics show as text, at most.
const TEXTS: usize = 200;

/// The task that each robot is at, or on its way to; `None` if the robot is known to have none.
pub type CurrentTasks = BTreeMap<RobotId, Option<TaskId>>;

/// A task as ROS sees it.
pub(super) struct Goal {
    task: TaskId,
    pub(super) robot: Option<RobotId>,
    state: GoalState,
    submitted: Option<UtcTime>,
    failure: Option<String>,
}

/// All tasks of a coordinator: unfinished ones first, then the newest.
pub(super) fn recorded(node: &Node, current: &CurrentTasks) -> Vec<Goal> {
    let under_way = under_way(node, current);
    let goal = |record: &TaskRecord| Goal {
        task: record.task.id(),
        robot: record.state.robot,
        state: match record.state.phase {
            Phase::Done => GoalState::Succeeded,
            Phase::Cancelled => GoalState::Canceled,
            Phase::Failed(_) => GoalState::Aborted,
            _ if record.order.cancelled => GoalState::Canceling,
            Phase::Running(_) => GoalState::Executing,
            Phase::Held if under_way.contains(&record.task.id()) => GoalState::Executing,
            Phase::Held | Phase::Open => GoalState::Accepted,
            Phase::Submitted => GoalState::Unknown,
        },
        submitted: Some(record.submitted),
        failure: match &record.state.phase {
            Phase::Failed(reason) => Some(reason.to_string()),
            _ => None,
        },
    };
    let mut goals: Vec<Goal> = node.records().map(goal).collect();
    goals.sort_by_key(|goal| (goal.state >= GoalState::Succeeded).then_some(Reverse(goal.submitted)));
    goals
}

/// The tasks for which robots have set out. A heartbeat says that a robot travels, but not for which of its tasks.
fn under_way(node: &Node, current: &CurrentTasks) -> BTreeSet<TaskId> {
    let mut owned: BTreeMap<RobotId, Vec<TaskId>> = BTreeMap::new();
    for record in node.records().filter(|record| !record.state.phase.is_terminal()) {
        if let Some(robot) = record.state.robot {
            owned.entry(robot).or_default().push(record.task.id());
        }
    }
    let travelling = node
        .members()
        .filter(|member| member.is_alive() && member.activity() == Activity::Travelling);
    let task_of = |robot: RobotId| match (current.get(&robot), owned.get(&robot)?.as_slice()) {
        (Some(told), owned) => told.filter(|task| owned.contains(task)),
        (None, [only]) => Some(*only),
        (None, _) if node.id() == robot.node() => first_planned(node),
        (None, _) => None,
    };
    travelling
        .filter_map(|member| task_of(member.robot().id()))
        .collect()
}

fn first_planned(node: &Node) -> Option<TaskId> {
    node.plan().next().map(|(task, _)| task)
}

/// The tasks that a robot's own node has planned. It does not know when they were submitted.
pub(super) fn planned(node: &Node, now: Time, current: &CurrentTasks) -> Vec<Goal> {
    let Some(robot) = node.body().map(|body| body.id()) else {
        return Vec::new();
    };
    let current = current
        .get(&robot)
        .copied()
        .unwrap_or_else(|| first_planned(node));
    let mut seen = BTreeSet::new();
    let tasks = node.plan().map(|(task, _)| task);
    let owned = tasks.filter(|task| node.permit(*task, now).is_some() && seen.insert(*task));
    let goal = |task| Goal {
        task,
        robot: Some(robot),
        state: match current == Some(task) {
            true => GoalState::Executing,
            false => GoalState::Accepted,
        },
        submitted: None,
        failure: None,
    };
    owned.map(goal).collect()
}

pub(super) fn list<'a>(goals: impl IntoIterator<Item = &'a Goal>) -> GoalStatusArray {
    let status = |goal: &Goal| GoalStatus {
        goal_info: GoalInfo {
            goal_id: Uuid {
                uuid: goal.task.uuid().into_bytes(),
            },
            stamp: goal.submitted.map(stamp).unwrap_or_default(),
        },
        status: goal.state,
    };
    let status_list = goals.into_iter().take(TASKS).map(status).collect();
    GoalStatusArray { status_list }
}

/// Ids and states for people, as `ros2 topic echo` prints the id of a goal as 16 numbers. Tasks under way come first,
/// then the newest.
pub(super) fn texts(goals: &[Goal], settings: &Ros2Settings) -> Vec<KeyValue> {
    let mut goals: Vec<&Goal> = goals.iter().collect();
    goals.sort_by_key(|goal| (goal.state != GoalState::Executing, Reverse(goal.submitted)));
    let text = |goal: &Goal| {
        let mut parts = vec![format!("{:?}", goal.state).to_uppercase()];
        parts.extend(goal.robot.map(|robot| settings.name_of(robot)));
        parts.extend(goal.failure.clone());
        value(&format!("task {}", goal.task), parts.join(", "))
    };
    goals.into_iter().take(TEXTS).map(text).collect()
}
