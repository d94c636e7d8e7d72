//! What people order: tasks to do, to call off, and robots to leave service.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::ledger::{Phase, TaskRecord};
use fleet_core::message::Drain;
use fleet_core::{Node, RobotId, SubmitError, Task, TaskId};
use fleet_files::moment::Calendar;
use fleet_maps::SiteMap;
use serde_json::{Value, json};
use zenoh::query::Query;

use super::Worker;
use super::waiting::{Want, push};
use crate::ask::{Refusal, TASKS};
use crate::tasks::{Fields, places, predecessors_first, submittable, task_in};
use crate::{Wrong, names, say};

type Later = Result<Option<Value>, Refusal>;

impl Worker {
    /// Why this orchestrator takes no orders now.
    pub(super) fn not_ready(&self) -> Refusal {
        let outside = self.ask(|turn| turn.node.kept_out().cloned());
        match outside {
            Ok(Some(outside)) => Refusal::for_now(say::kept_out(&names::node(self.me.id), &outside)),
            _ => Refusal::for_now(SubmitError::NotReady),
        }
    }

    /// Takes `tasks`, all that are written well or none.
    pub(super) fn submit(&mut self, value: &Value, query: &Query) -> Later {
        let tasks = read(value, &Calendar::today(self.me.zone.clone()), self.map.as_ref())?;
        let content = tasks.clone();
        let taken = self.ask(move |turn| {
            let take = |task: Task| {
                let before = ending(turn.node, &task);
                let taken = turn.submit(task);
                taken.map(|()| before)
            };
            content.into_iter().map(take).collect::<Vec<_>>()
        })?;
        let mut answer = json!({ "accepted": [], "refused": [] });
        let mut left = BTreeMap::new();
        for (task, taken) in tasks.into_iter().zip(taken) {
            match taken {
                Ok(None) => drop(left.insert(task.id(), Want::Accepted(Arc::new(task)))),
                // Who asks again after a lost answer is told that all is well.
                Ok(Some(Phase::Done)) => {
                    let name = names::task(task.id());
                    push(
                        &mut answer,
                        "ended",
                        json!({ "id": name, "phase": Phase::Done.name() }),
                    );
                    push(&mut answer, "accepted", name.into());
                }
                Ok(Some(phase)) => {
                    let message = format!("{}: a task of another id can still be done", ended(&phase));
                    push(
                        &mut answer,
                        "refused",
                        refused(task.id(), &format!("id: {message}")),
                    );
                }
                Err(SubmitError::NotReady) => return Err(self.not_ready()),
                Err(error) => push(&mut answer, "refused", refused(task.id(), &error.to_string())),
            }
        }
        self.wait(query, left, answer)
    }

    /// Calls `tasks` off.
    pub(super) fn cancel(&mut self, value: &Value, query: &Query) -> Later {
        let tasks = listed(value, "tasks")?;
        let asked: Vec<TaskId> = tasks.iter().map(|id| TaskId::from_u128(*id)).collect();
        let wanted = asked.clone();
        let called = self.ask(move |turn| {
            let call = |task| turn.cancel(task);
            wanted.into_iter().map(call).collect::<Vec<_>>()
        })?;
        let mut answer = json!({ "cancelled": [], "done": [], "failed": [], "refused": [] });
        let mut left = BTreeMap::new();
        for (task, called) in asked.into_iter().zip(called) {
            match called {
                Ok(_) => drop(left.insert(task, Want::Ended)),
                Err(SubmitError::NotReady) => return Err(self.not_ready()),
                Err(error) => push(&mut answer, "refused", refused(task, &error.to_string())),
            }
        }
        self.wait(query, left, answer)
    }

    /// Takes `robots`, or `"all": true` of them, out of service or back into it.
    pub(super) fn drain(&mut self, value: &Value) -> Result<Value, Refusal> {
        let (robots, all, how) = drained(value)?;
        let ordered = self.ask(move |turn| {
            let known = turn.node.members().map(|member| member.robot().id());
            let known: Vec<RobotId> = known.collect();
            let robots = if all { known.clone() } else { robots };
            if let Some(stranger) = robots.iter().find(|robot| !known.contains(robot)) {
                return Err(*stranger);
            }
            for robot in &robots {
                // It is a witness: nothing else is refused.
                let _ = turn.drain(*robot, how);
            }
            Ok(robots)
        })?;
        match ordered {
            Ok(robots) => Ok(
                json!({ "robots": robots.iter().map(|robot| names::robot(*robot)).collect::<Value>(), "how": how }),
            ),
            Err(stranger) => {
                let message = format!("names {}, which has not reported here", names::robot(stranger));
                Err(Wrong::new("robots", message).into())
            }
        }
    }
}

/// How a task that is submitted again has ended, or will end, since it was first submitted.
fn ending(node: &Node, task: &Task) -> Option<Phase> {
    let called_off = |record: &TaskRecord| record.order.cancelled && *record.task == *task;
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

/// What is wrong with a task, by the field that the message begins with.
pub(super) fn refused(task: TaskId, message: &str) -> Value {
    let (field, message) = message.split_once(": ").unwrap_or(("", message));
    json!({ "id": names::task(task), "field": field.replace(".place", ""), "message": message })
}

fn read(value: &Value, calendar: &Calendar, map: Option<&SiteMap>) -> Result<Vec<Task>, Wrong> {
    let fields = Fields::of(value)?;
    fields.only(&["tasks"])?;
    let list = fields.list("tasks")?;
    if list.is_empty() || list.len() > TASKS {
        return Err(Wrong::new(
            "tasks",
            format_args!("must be 1 to {TASKS} tasks, but are {}", list.len()),
        ));
    }
    let mut tasks = Vec::<Task>::with_capacity(list.len());
    for (k, value) in list.iter().enumerate() {
        let mut value = value.clone();
        if let Value::Object(task) = &mut value {
            submittable(task);
        }
        let task = places::resolve(&mut value, map).and_then(|()| task_in(&value, calendar));
        tasks.push(task.map_err(|wrong| wrong.within(format_args!("tasks[{k}]")))?);
    }
    // Where that is not possible each task is refused by itself.
    let _ = predecessors_first(&mut tasks, |task| task);
    Ok(tasks)
}

pub(super) fn listed(value: &Value, field: &str) -> Result<Vec<u128>, Wrong> {
    let fields = Fields::of(value)?;
    fields.only(&[field])?;
    ids(&fields, field)
}

pub(super) fn ids(fields: &Fields<'_>, field: &str) -> Result<Vec<u128>, Wrong> {
    let list = fields.texts(field)?;
    if list.is_empty() || list.len() > TASKS {
        return Err(Wrong::new(
            field,
            format_args!("must be 1 to {TASKS} ids, but are {}", list.len()),
        ));
    }
    let id = |(k, text)| names::id(text).map_err(|error| Wrong::new(format!("{field}[{k}]"), error));
    list.into_iter().enumerate().map(id).collect()
}

fn drained(value: &Value) -> Result<(Vec<RobotId>, bool, Option<Drain>), Wrong> {
    let fields = Fields::of(value)?;
    fields.only(&["robots", "all", "how", "undo"])?;
    let (all, undo) = (fields.flag("all")?, fields.flag("undo")?);
    let robots = match all {
        true => Vec::new(),
        false => ids(&fields, "robots")?
            .into_iter()
            .map(RobotId::from_u128)
            .collect(),
    };
    let how: Option<Drain> = fields.choice("how")?;
    Ok((robots, all, (!undo).then(|| how.unwrap_or(Drain::Reassign))))
}
