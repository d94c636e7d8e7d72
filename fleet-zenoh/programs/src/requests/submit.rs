//! The orders that submit and cancel tasks.

use std::sync::Arc;

use fleet_core::ledger::Phase;
use fleet_core::orders::{self, Command, Outcome, TaskOutcome};
use fleet_core::{Node, Task, TaskId};
use fleet_files::moment::Calendar;
use fleet_maps::SiteMap;
use fleet_site::protocol::{Cancelled, Ended, RefusedTask, Submit, Submitted};
use fleet_site::traffic::SiteRules;
use serde_json::Value;

use super::context::{Context, today};
use super::mistakes::{name_in_use, no_name, refused_task};
use crate::ask::Refusal;
use crate::tasks::{places, predecessors_first, submittable, task_in};
use crate::{Wrong, names};

const DONE_BEFORE: &str =
    "id: the history shows that this task was done: if it is a new one, take another id";

/// Returns the tasks for the node, and those that do not fit the site. It fails unless all are written well.
pub(super) fn tasks(context: &Context, mut order: Submit) -> Result<(Vec<Task>, Vec<RefusedTask>), Refusal> {
    for task in &mut order.tasks {
        fleet_site::tasks::default_on_loss(task, context.on_loss_with_load);
    }
    let maps = maps(context, &order.tasks)?;
    let tasks = read(order.tasks.into_iter().zip(maps), &today(context)?)?;
    let (mut fitting, mut refused) = (Vec::new(), Vec::new());
    let tasks = context.ask_each(&tasks, |turn, task| {
        (
            no_name(turn.node, &task),
            turn.node.state(task.id()).is_none(),
            task,
        )
    })?;
    // The witnesses forget a task long before the history does, and would take it for a new one.
    let name = |task: &Task| names::shown(task.id().uuid().as_u128());
    let new = tasks
        .iter()
        .filter(|(_, is_new, _)| *is_new)
        .map(|(.., task)| name(task));
    let done = context
        .history
        .as_ref()
        .map(|history| history.done_among(&new.collect()));
    for (mistake, _, task) in tasks {
        let is_done = done.as_ref().is_some_and(|done| done.contains(&name(&task)));
        let mistake = mistake.or_else(|| is_done.then(|| DONE_BEFORE.to_owned()));
        let unserved = context
            .traffic
            .as_ref()
            .and_then(|rules| off_roadmap(&task, rules));
        match unserved.or_else(|| Some(RefusedTask::new(task.id(), &mistake?))) {
            Some(refusal) => refused.push(refusal),
            None => fitting.push(task),
        }
    }
    Ok((fitting, refused))
}

/// Refuses a task that would only fail when a robot has it.
fn off_roadmap(task: &Task, rules: &SiteRules) -> Option<RefusedTask> {
    task.stops().iter().enumerate().find_map(|(k, stop)| {
        let error = rules.check_stop(stop.place).err()?;
        Some(RefusedTask::new(task.id(), &format!("stops[{k}]: {error}")))
    })
}

/// Adds the `outcome` of one part of a submission to its `answer`.
pub(super) fn add_submitted(
    answer: &mut Submitted,
    part: &Command,
    outcome: &Outcome,
    node: &Node,
    map: Option<&SiteMap>,
) {
    let Command::Submit(tasks) = part else { return };
    for (task, (id, outcome)) in tasks.iter().zip(&outcome.tasks) {
        let refused = |why: String| RefusedTask::new(*id, &format!("id: {why}"));
        match outcome {
            // A caller that asks again after a lost answer is told that all is well.
            TaskOutcome::Ended(Phase::Done) => {
                answer
                    .ended
                    .get_or_insert_default()
                    .push(Ended::new(*id, &Phase::Done));
                answer.accepted.push(names::task(*id));
            }
            TaskOutcome::Ended(phase) => answer.refused.push(refused(format!(
                "{}: a task of another id can still be done",
                ended(phase)
            ))),
            TaskOutcome::Refused(orders::Refusal::OtherContent(_)) => {
                answer.refused.push(refused(name_in_use(node, task, map)))
            }
            TaskOutcome::Refused(refusal) => answer.refused.push(refused_task(node, *id, refusal, "submit")),
            _ => {}
        }
    }
}

/// The names of the `tasks` with such an outcome, in the order of their ids.
pub(super) fn named(tasks: &[(TaskId, TaskOutcome)], is_meant: fn(&TaskOutcome) -> bool) -> Vec<String> {
    let ids = tasks
        .iter()
        .filter(|(_, outcome)| is_meant(outcome))
        .map(|(id, _)| *id);
    std::collections::BTreeSet::from_iter(ids)
        .into_iter()
        .map(names::task)
        .collect()
}

pub(super) fn cancelled(tasks: &[(TaskId, TaskOutcome)], refused: Vec<RefusedTask>) -> Cancelled {
    let mut answer = Cancelled::default();
    answer.cancelled = named(tasks, |it| *it == TaskOutcome::Ended(Phase::Cancelled));
    answer.done = named(tasks, |it| *it == TaskOutcome::Ended(Phase::Done));
    answer.failed = named(tasks, |it| matches!(it, TaskOutcome::Ended(Phase::Failed(_))));
    answer.refused = refused;
    answer
}

/// How a task has ended that was not done.
fn ended(phase: &Phase) -> String {
    match phase {
        Phase::Failed(reason) => format!("this task has failed ({reason})"),
        _ => "this task was cancelled".to_owned(),
    }
}

/// The map for each task. One that is sent again is the same task, also if its places were moved or removed meanwhile.
fn maps(context: &Context, tasks: &[Value]) -> Result<Vec<Option<SiteMap>>, Refusal> {
    let site = &context.site;
    if !site.has_former_places() {
        return Ok(vec![site.map(); tasks.len()]);
    }
    let id = |task: &Value| match &task["id"] {
        Value::String(name) => names::task_id(name).ok(),
        Value::Number(number) => names::task_id(&number.to_string()).ok(),
        _ => None,
    };
    let known = context.ask_each(&Vec::from_iter(tasks.iter().map(id)), |turn, id| {
        Some(turn.node.record(id?)?.task.clone())
    })?;
    let map = |known: Option<Arc<Task>>| known.map_or_else(|| site.map(), |task| site.map_of(&task));
    Ok(known.into_iter().map(map).collect())
}

fn read(
    written: impl Iterator<Item = (Value, Option<SiteMap>)>,
    calendar: &Calendar,
) -> Result<Vec<Task>, Wrong> {
    let mut tasks = Vec::<Task>::new();
    for (k, (mut value, map)) in written.enumerate() {
        if let Value::Object(task) = &mut value {
            submittable(task);
        }
        let task = places::resolve(&mut value, map.as_ref()).and_then(|()| task_in(&value, calendar));
        tasks.push(task.map_err(|wrong| wrong.within(format_args!("tasks[{k}]")))?);
    }
    // Where that is not possible each task is refused by itself.
    let _ = predecessors_first(&mut tasks, |task| task);
    Ok(tasks)
}
