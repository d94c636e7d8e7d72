//! The commands for tasks.

use alloc::string::ToString;
use alloc::vec::Vec;

use crate::SubmitError;
use crate::ids::{RobotId, TaskId};
use crate::ledger::Commitment;
use crate::load::Load;
use crate::node::orders::confirmation::Subject;
use crate::node::orders::effect::{Awaited, Effect, Hitch};
use crate::node::turn::Turn;
use crate::node::{ChangeError, Node};
use crate::orders::{Command, Refusal, Stage, TaskOutcome};
use crate::record::Phase;
use crate::task::{Task, TaskChange};
use crate::waiting::Waiting;

impl From<SubmitError> for Hitch {
    fn from(error: SubmitError) -> Self {
        Hitch::Refused(match error {
            SubmitError::NotReady | SubmitError::NotCoordinator => return Hitch::Later(Stage::NotReady),
            SubmitError::Unknown(task) => Refusal::UnknownTask(task),
            SubmitError::OtherContent(task) => Refusal::OtherContent(task),
            error => Refusal::Other(error.to_string()),
        })
    }
}

/// Does nothing for any other command.
pub(super) fn submit_or_cancel(
    command: &Command,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    match command {
        Command::Submit(tasks) => tasks.iter().try_for_each(|task| {
            effect.for_task(task.id(), |effect| match is_reserved(turn.node, task) {
                true => Err(Refusal::ReservedId.into()),
                false => submit(task, effect, turn),
            })
        }),
        Command::Cancel(tasks) => tasks
            .iter()
            .try_for_each(|task| effect.for_task(*task, |effect| cancel(*task, effect, turn))),
        _ => Ok(()),
    }
}

/// Whether a task could pass for an unloading, or would use up an id that a load needs for one.
fn is_reserved(node: &Node, task: &Task) -> bool {
    let needs_id = |load: &Commitment| load.unloading_tasks().any(|id| id == task.id());
    Commitment::is_unloading_id(task.id())
        && (Commitment::is_unloading(task) || node.commitments().iter().any(needs_id))
}

pub(super) fn submit(task: &Task, effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    let (id, before) = (task.id(), ending(turn.node, task));
    let is_undecided = turn.node.state(id).is_some_and(|state| !state.is_accepted());
    match (turn.submit(task.clone()), before) {
        (Ok(()), None) => effect.await_task(id, |index| Awaited::Accepted(index, task.clone().into())),
        (Ok(()), Some(phase)) => effect.outcome.tasks.push((id, TaskOutcome::Ended(phase))),
        // Other witnesses may have taken this one, and it may still win.
        (Err(SubmitError::OtherContent(_)), _) if is_undecided => {
            effect.outcome.tasks.push((id, TaskOutcome::Contested))
        }
        (Err(error), _) => return Err(error.into()),
    }
    Ok(())
}

/// How a task that is submitted again has ended, or will end.
fn ending(node: &Node, task: &Task) -> Option<Phase> {
    let phase = &node.state(task.id())?.phase;
    if phase.is_terminal() {
        return Some(phase.clone());
    }
    let record = node.record(task.id())?;
    (record.order.cancelled && record.task.stems_from(task)).then_some(Phase::Cancelled)
}

pub(super) fn cancel(task: TaskId, effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    turn.cancel(task)?;
    effect.await_task(task, Awaited::Ended);
    Ok(())
}

pub(super) fn pause(
    tasks: &[TaskId],
    is_paused: bool,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    if !turn.node.is_ready() {
        return Err(Hitch::Later(Stage::NotReady));
    }
    tasks.iter().try_for_each(|task| {
        effect.for_task(*task, |effect| {
            check_live(turn.node, *task)?;
            turn.pause(*task, is_paused)?;
            effect.subjects.push(Subject::Task(*task));
            Ok(())
        })
    })
}

pub(super) fn check_live(node: &Node, task: TaskId) -> Result<(), Refusal> {
    match &node.state(task).ok_or(Refusal::UnknownTask(task))?.phase {
        phase if phase.is_terminal() => Err(Refusal::Ended(phase.clone())),
        _ => Ok(()),
    }
}

pub(super) fn change(
    task: TaskId,
    change: &TaskChange,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    if turn
        .node
        .record(task)
        .is_some_and(|record| Commitment::is_unloading(&record.task))
    {
        return Err(Refusal::ReservedId.into());
    }
    let is_stranger = |robot: &RobotId| turn.node.members().all(|member| member.robot().id() != *robot);
    if let Some(robot) = change.new_robot().filter(is_stranger) {
        return Err(Refusal::UnknownRobot(robot).into());
    }
    let begun = turn
        .change_task(task, change.clone())
        .map_err(|error| not_changed(task, error))?;
    effect.await_task(task, |index| Awaited::Changed(index, begun));
    Ok(())
}

pub(super) fn not_changed(task: TaskId, error: ChangeError) -> Hitch {
    Hitch::Refused(match error {
        ChangeError::NotReady | ChangeError::Busy | ChangeError::NoMajority | ChangeError::Unconfirmed => {
            return Hitch::Hindered(Refusal::Other(error.to_string()));
        }
        ChangeError::Unknown => Refusal::UnknownTask(task),
        ChangeError::Invalid(invalid) => invalid.into(),
        ChangeError::Begun(robot) => Refusal::Begun(robot),
        ChangeError::Silent(robot) => Refusal::Silent(robot),
        ChangeError::EarlierBuild(node) => Refusal::Unsupported(node),
        ChangeError::Team | ChangeError::Ended | ChangeError::Repeated => Refusal::Other(error.to_string()),
    })
}

pub(super) fn reopen(tasks: &[TaskId], effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    // A task with `retry` does not wait for its load. A robot that is silent and not yet lost will strand it.
    let loads = Vec::from_iter(
        turn.node
            .commitments()
            .into_iter()
            .filter(|load| load.load() != Load::ZERO),
    );
    tasks.iter().try_for_each(|task| {
        effect.for_task(*task, |effect| {
            check_live(turn.node, *task)?;
            if let Some(robot) = worker(*task, turn) {
                return Err(Refusal::NotLost(robot).into());
            }
            if !turn.reopen(*task)? {
                return Err(Refusal::Open.into());
            }
            effect.outcome.tasks.push((*task, TaskOutcome::Reopened));
            effect
                .outcome
                .loads
                .extend(loads.iter().filter(|load| load.task() == Some(*task)).cloned());
            effect.subjects.push(Subject::Task(*task));
            Ok(())
        })
    })
}

/// The robot of a task, unless it is lost or has given the task up.
fn worker(task: TaskId, turn: &Turn<'_>) -> Option<RobotId> {
    let state = turn.node.state(task)?;
    if !matches!(state.phase, Phase::Held | Phase::Running(_)) {
        return None;
    }
    let owner = state.robot?;
    let member = turn.node.members().find(|member| member.robot().id() == owner)?;
    let is_left = matches!(turn.why_waiting(task), Some(Waiting::Committed { .. }));
    (member.is_responsive(turn.now, turn.node.config()) && !is_left).then_some(owner)
}
