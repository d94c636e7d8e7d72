//! The orders that submit and cancel tasks.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::ledger::{Phase, TaskRecord};
use fleet_core::{Node, SubmitError, Task};
use fleet_files::moment::Calendar;
use fleet_maps::SiteMap;
use fleet_site::protocol::{Cancel, Cancelled, Ended, RefusedTask, Submit, Submitted};
use fleet_site::traffic::SiteRules;
use serde_json::Value;

use super::audit::Outcome;
use super::context::{Context, task_ids, today};
use super::mistakes::{name_in_use, no_name, no_task, reserved_id};
use super::taken::{Taken, Want};
use crate::ask::Refusal;
use crate::tasks::{places, predecessors_first, submittable, task_in};
use crate::{Wrong, names};

/// Takes the tasks, if all of them are written well.
pub(super) fn submit(context: &Context, order: Submit) -> Result<Taken, Refusal> {
    submit_unless(context, order, reserved_id)
}

/// The same, but for the tasks that `objection` refuses.
pub(super) fn submit_unless(
    context: &Context,
    mut order: Submit,
    objection: fn(&Node, &Task) -> Option<String>,
) -> Result<Taken, Refusal> {
    for task in &mut order.tasks {
        fleet_site::tasks::default_on_loss(task, context.on_loss_with_load);
    }
    let maps = maps(context, &order.tasks)?;
    let mut tasks = read(order.tasks.into_iter().zip(maps), &today(context)?)?;
    let (mut answer, mut left) = (Submitted::default(), BTreeMap::new());
    if let Some(rules) = &context.traffic {
        tasks.retain(|task| {
            let refusal = off_roadmap(task, rules);
            let is_served = refusal.is_none();
            answer.refused.extend(refusal);
            is_served
        });
    }
    let on_map = |task: &Task| (task.clone(), context.site.map(), objection);
    let taken = context.ask_each(
        &tasks.iter().map(on_map).collect::<Vec<_>>(),
        |turn, (task, map, objection)| {
            if let Some(mistake) = no_name(turn.node, &task).or_else(|| objection(turn.node, &task)) {
                return Err(Some(mistake));
            }
            let before = ending(turn.node, &task);
            let is_undecided = turn.node.state(task.id()).is_some_and(|it| !it.is_accepted());
            match turn.submit(task.clone()) {
                Ok(()) => Ok(before),
                Err(SubmitError::NotReady) => Err(None),
                // Other orchestrators may have taken this one, and it may still win.
                Err(SubmitError::OtherContent(_)) if is_undecided => Ok(Some(Phase::Submitted)),
                Err(SubmitError::OtherContent(_)) => Err(Some(format!(
                    "id: {}",
                    name_in_use(turn.node, &task, map.as_ref())
                ))),
                Err(error) => Err(Some(error.to_string())),
            }
        },
    )?;
    for (task, taken) in tasks.into_iter().zip(taken) {
        match taken {
            Ok(None) => drop(left.insert(task.id(), Want::Accepted(Arc::new(task)))),
            // Who asks again after a lost answer is told that all is well.
            Ok(Some(Phase::Done)) => {
                answer
                    .ended
                    .get_or_insert_default()
                    .push(Ended::new(task.id(), &Phase::Done));
                answer.accepted.push(names::task(task.id()));
            }
            Ok(Some(Phase::Submitted)) => {
                let why = "different tasks were submitted under this id, and none is accepted yet: ask again";
                return Err(Refusal::for_now(format!("{}: {why}", names::task(task.id()))));
            }
            Ok(Some(phase)) => {
                let error = format!("id: {}: a task of another id can still be done", ended(&phase));
                answer.refused.push(RefusedTask::new(task.id(), &error));
            }
            Err(None) => return Err(context.not_ready()),
            Err(Some(error)) => answer.refused.push(RefusedTask::new(task.id(), &error)),
        }
    }
    Ok(Taken {
        left,
        answer: Outcome::Submitted(answer),
    })
}

/// Refuses a task that would only fail when a robot has it.
fn off_roadmap(task: &Task, rules: &SiteRules) -> Option<RefusedTask> {
    task.stops().iter().enumerate().find_map(|(k, stop)| {
        let error = rules.check_stop(stop.place).err()?;
        Some(RefusedTask::new(task.id(), &format!("stops[{k}]: {error}")))
    })
}

/// Calls tasks off.
pub(super) fn cancel(context: &Context, order: &Cancel) -> Result<Taken, Refusal> {
    let tasks = task_ids(&order.tasks);
    let called = context.ask_each(&tasks, |turn, task| {
        let called = turn.cancel(task).map_err(|error| match error {
            SubmitError::NotReady => None,
            SubmitError::Unknown(_) => Some(format!("id: {}", no_task(turn.node, task, "cancel"))),
            error => Some(error.to_string()),
        });
        (task, called)
    })?;
    let (mut answer, mut left) = (Cancelled::default(), BTreeMap::new());
    for (task, called) in called {
        match called {
            Ok(_) => drop(left.insert(task, Want::Ended)),
            Err(None) => return Err(context.not_ready()),
            Err(Some(error)) => answer.refused.push(RefusedTask::new(task, &error)),
        }
    }
    Ok(Taken {
        left,
        answer: Outcome::Cancelled(answer),
    })
}

/// How a task that is submitted again has ended, or will end, since it was first submitted.
fn ending(node: &Node, task: &Task) -> Option<Phase> {
    let called_off = |record: &TaskRecord| record.order.cancelled && record.task.stems_from(task);
    let phase = &node.state(task.id())?.phase;
    match phase.is_terminal() {
        true => Some(phase.clone()),
        false => node
            .record(task.id())
            .filter(|record| called_off(record))
            .map(|_| Phase::Cancelled),
    }
}

/// How a task has ended that was not done.
fn ended(phase: &Phase) -> String {
    match phase {
        Phase::Failed(reason) => format!("this task has failed ({reason})"),
        _ => "this task was called off".to_owned(),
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
