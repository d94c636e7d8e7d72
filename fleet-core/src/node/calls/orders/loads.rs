//! The commands for stranded loads.

use alloc::vec;
use alloc::vec::Vec;

use super::tasks;
use crate::action::Action;
use crate::ids::{RobotId, TaskId};
use crate::invalid::Invalid;
use crate::ledger::Commitment;
use crate::load::Load;
use crate::node::Node;
use crate::node::orders::confirmation::Subject;
use crate::node::orders::effect::{Awaited, Effect, Hitch};
use crate::node::turn::Turn;
use crate::orders::{Refusal, TaskOutcome, Unload};
use crate::record::Phase;
use crate::task::{Priority, Stop, Task, TaskSpec};

pub(super) fn clear(
    robot: RobotId,
    task: Option<TaskId>,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let before = turn.node.commitments();
    turn.clear_load(robot, task)?;
    note_cleared(robot, before, effect, turn);
    // Only a task that was made to unload has a load before its first stop. It could never be done now.
    let is_unloading = |load: &&Commitment| load.stops_done() == 0 && load.reported_load() != Load::ZERO;
    for unloading in effect
        .outcome
        .loads
        .iter()
        .filter(is_unloading)
        .filter_map(Commitment::task)
    {
        let _ = turn.cancel(unloading);
    }
    Ok(())
}

pub(super) fn deliver(
    robot: RobotId,
    task: TaskId,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let is_meant = |load: &Commitment| (load.robot(), load.task()) == (robot, Some(task));
    let (before, is_stranded) = (
        turn.node.commitments(),
        turn.node.stranded_loads().iter().any(is_meant),
    );
    match turn
        .node
        .state(task)
        .map(|state| (state.phase.clone(), state.robot))
    {
        // An end is final, and the load's event still says where the load is.
        None | Some((Phase::Done | Phase::Cancelled | Phase::Failed(_), _)) if is_stranded => {
            turn.clear_load(robot, Some(task))?;
        }
        // The order comes again.
        Some((Phase::Done, by)) if by == Some(robot) => {}
        // The events would tell of picks that no robot has reported.
        _ if has_picks_ahead(turn.node, robot, task) => return Err(Refusal::PicksAhead.into()),
        _ if turn.deliver_load(robot, task) == Ok(true) => {}
        Some((_, Some(other))) if is_stranded && other != robot => return Err(Refusal::Begun(other).into()),
        _ => return Err(Refusal::NoLoad.into()),
    }
    note_cleared(robot, before, effect, turn);
    if effect.outcome.loads.is_empty() {
        // The load was cleared before. An audit must still say who has ended its task.
        let cleared = turn
            .node
            .stored_commitments()
            .find(|load| is_meant(load) && load.is_cleared());
        effect.outcome.loads.extend(cleared.cloned());
    }
    effect.await_task(task, Awaited::Ended);
    Ok(())
}

/// Notes the loads that `robot` had `before`, and no longer has. It cancels their unloadings.
fn note_cleared(robot: RobotId, mut before: Vec<Commitment>, effect: &mut Effect, turn: &mut Turn<'_>) {
    let left = turn.node.commitments();
    before.retain(|load| load.robot() == robot && load.load() != Load::ZERO && !left.contains(load));
    for unloading in before.iter().flat_map(Commitment::unloading_tasks) {
        // Most of these ids are unknown, which is no fault.
        let _ = turn.cancel(unloading);
    }
    effect.outcome.loads.extend(before);
    effect.subjects.push(Subject::Loads(robot));
}

fn has_picks_ahead(node: &Node, robot: RobotId, task: TaskId) -> bool {
    let own = node
        .stored_commitments()
        .filter(|load| (load.robot(), load.task()) == (robot, Some(task)));
    let (Some(load), Some(record)) = (own.max_by_key(|load| load.began()), node.record(task)) else {
        return false;
    };
    // The person has seen how work in doubt has ended.
    let done = load.stops_done() as usize + usize::from(!load.is_certain());
    let mut ahead = record.task.stops().iter().skip(done);
    ahead.any(|stop| !stop.load.fits(&Load::ZERO))
}

/// Submits the task that puts the load down, and cancels the task that still counts on the load.
pub(super) fn unload(order: &Unload, effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    let (load, id) = find(turn.node, order)?;
    let former = load
        .task()
        .and_then(|task| Some(turn.node.record(task)?.task.clone()));
    tasks::submit(
        &unloading(id, order, &load, former.as_deref()).map_err(Refusal::from)?,
        effect,
        turn,
    )?;
    match effect.outcome.tasks.last() {
        Some((_, TaskOutcome::Ended(_))) => return Err(Refusal::OtherContent(id).into()),
        Some((_, TaskOutcome::Contested)) => return Err(Hitch::Hindered(Refusal::OtherContent(id))),
        _ => {}
    }
    // A task that is only for this robot could never begin anew. Another robot that has begun it has a load of its own.
    let must_end = load.is_awaited() || former.is_some_and(|task| task.robot() == Some(order.robot));
    let is_left = |task: &TaskId| {
        let state = turn.node.state(*task).filter(|state| !state.phase.is_terminal());
        must_end && state.is_some_and(|state| state.robot.is_none_or(|owner| owner == order.robot))
    };
    if let Some(task) = load.task().filter(is_left) {
        tasks::cancel(task, effect, turn)?;
    }
    effect.outcome.loads.push(load);
    Ok(())
}

/// The robot puts the load down as its `former` task would have, but the parameters of that stop may be of its place.
fn unloading(id: TaskId, order: &Unload, load: &Commitment, former: Option<&Task>) -> Result<Task, Invalid> {
    let (mut stop, mut action) = (
        Stop::at(order.place).loading(Load::ZERO - load.load()),
        order.action.clone(),
    );
    if let Some(former) = former
        && let Some(last) = former
            .stops()
            .iter()
            .rposition(|stop| !Load::ZERO.fits(&stop.load))
    {
        stop.service = former.stops()[last].service;
        action = action.or_else(|| Action::new(former.action(last)?.name()).ok());
    }
    let mut spec = TaskSpec::new(id, vec![stop]).only_for(order.robot);
    (spec.priority, spec.on_loss) = (Priority::High, order.on_loss);
    action
        .into_iter()
        .try_fold(Task::new(spec)?, |task, action| task.with_action(0, action))
}

/// The load that is meant, and the id of the task for it: the one that is under way, or a new one.
fn find(node: &Node, order: &Unload) -> Result<(Commitment, TaskId), Refusal> {
    let is_live = |id: &TaskId| tasks::check_live(node, *id).is_ok();
    let mut loads = node.stranded_loads();
    // A repeated order finds its own task at work.
    let is_idle = |load: &Commitment| load.task().is_none() || load.unloading_tasks().any(|id| is_live(&id));
    let idle = node.commitments().into_iter().filter(is_idle);
    loads.extend(Vec::from_iter(idle.filter(|load| !loads.contains(load))));
    loads.retain(|load| {
        load.robot() == order.robot && order.task.is_none_or(|task| load.task() == Some(task))
    });
    let load = loads.pop().ok_or(Refusal::NoLoad)?;
    if !loads.is_empty() {
        return Err(Refusal::SeveralLoads);
    }
    if !load.is_certain() {
        return Err(Refusal::UncertainLoad);
    }
    let unused = || load.unloading_tasks().find(|id| node.state(*id).is_none());
    let id = load.unloading_tasks().find(is_live).or_else(unused);
    Ok((load, id.ok_or(Refusal::TooManyUnloadings)?))
}
