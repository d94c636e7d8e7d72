//! Puts what has become of the tasks of an order into its answer.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::{ChangeError, ChangeId, NodeId, Task, TaskId, Waiting, ledger::Phase};
use fleet_site::protocol::{self, RefusedTask, TaskChanged};
use fleet_zenoh::Answer;
use zenoh::query::Query;

use super::audit::Outcome;
use super::change;
use super::context::{Context, task_ids};
use super::mistakes::name_in_use;
use crate::ask::Refusal;
use crate::names;

/// What is waited for.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Want {
    /// That this task is safe.
    Accepted(Arc<Task>),
    /// That the task has ended.
    Ended,
    /// That the task has ended, or is forgotten.
    Over,
    /// That this change of the task is confirmed.
    Changed(ChangeId),
}

/// An order that the node has taken.
pub(super) struct Taken {
    /// What has yet to happen.
    pub(super) left: BTreeMap<TaskId, Want>,
    /// The answer so far.
    pub(super) answer: Outcome,
}

impl Taken {
    pub(super) fn of_change(task: TaskId, change: ChangeId) -> Self {
        Taken {
            left: BTreeMap::from([(task, Want::Changed(change))]),
            answer: Outcome::Changed(None),
        }
    }

    /// Of an order that ends this `task`, or none.
    pub(super) fn ending(task: Option<String>, answer: Outcome) -> Self {
        let tasks = task_ids(task.as_slice()).into_iter();
        Taken {
            left: tasks.map(|task| (task, Want::Over)).collect(),
            answer,
        }
    }
}

/// What the node has said of the tasks.
#[derive(Default)]
pub(super) struct Look {
    tasks: Vec<(TaskId, Seen)>,
    /// The orchestrators that this one does not hear, if it hears no majority.
    silent: Vec<NodeId>,
    /// Why the first task waits, if others were submitted under its id.
    conflict: Option<String>,
}

/// What has become of a task.
enum Seen {
    NotYet,
    Accepted,
    /// Another task has the id.
    Conflict(String),
    Ended(Phase),
    Changed(Arc<Task>),
    Refused(Refusal),
    /// The change has ended, and may have taken effect.
    Unconfirmed(Refusal),
}

fn see(node: &fleet_core::Node, task: TaskId, want: Want) -> Seen {
    let record = node.record(task);
    match (want, record) {
        (Want::Changed(id), _) => match node.change_outcome(id) {
            None => Seen::NotYet,
            Some(Ok(changed)) => Seen::Changed(changed),
            Some(Err(error @ ChangeError::Unconfirmed)) => {
                Seen::Unconfirmed(change::refusal(node, task, error))
            }
            Some(Err(error)) => Seen::Refused(change::refusal(node, task, error)),
        },
        (Want::Accepted(_), Some(record)) if !record.state.is_accepted() => Seen::NotYet,
        (Want::Accepted(content), Some(record)) if !record.task.stems_from(&content) => {
            Seen::Conflict(name_in_use(node, &content, None))
        }
        (Want::Accepted(_), _) => Seen::Accepted, // one that is forgotten had ended long ago
        (Want::Ended | Want::Over, Some(record)) if !record.state.settled => Seen::NotYet,
        (Want::Over, _) => Seen::Accepted,
        (Want::Ended, Some(record)) => Seen::Ended(record.state.phase.clone()),
        // Of a task that ended long ago, the node keeps only how it ended.
        (Want::Ended, None) => {
            (node.state(task)).map_or(Seen::NotYet, |state| Seen::Ended(state.phase.clone()))
        }
    }
}

impl Taken {
    pub(super) fn ask(&self, context: &Context) -> Answer<Look> {
        let left = self.left.clone();
        context.node.ask_first(move |turn| Look {
            conflict: left.keys().next().and_then(|task| {
                let why = turn
                    .why_waiting(*task)
                    .filter(|why| matches!(why, Waiting::Conflict { .. }))?;
                Some(format!(
                    "{}: {}",
                    names::task(*task),
                    why.describe(&|id| names::name(id.as_u128()))
                ))
            }),
            tasks: left
                .into_iter()
                .map(|(task, want)| (task, see(turn.node, task, want)))
                .collect(),
            silent: turn
                .node
                .silent_witnesses()
                .filter(|_| !turn.node.hears_majority())
                .collect(),
        })
    }

    /// Fails if the order has failed as a whole.
    pub(super) fn see(&mut self, look: &mut Look, context: &Context, query: &Query) -> Result<(), Refusal> {
        look.tasks
            .drain(..)
            .try_for_each(|(task, seen)| self.see_one(task, seen, context, query))
    }

    fn see_one(&mut self, task: TaskId, seen: Seen, context: &Context, query: &Query) -> Result<(), Refusal> {
        let name = names::task(task);
        match (&mut self.answer, seen) {
            (_, Seen::NotYet) => return Ok(()),
            (Outcome::Submitted(answer), Seen::Accepted) => answer.accepted.push(name),
            (Outcome::Submitted(answer), Seen::Conflict(why)) => {
                answer.refused.push(RefusedTask::new(task, &format!("id: {why}")));
            }
            (Outcome::Cancelled(answer), Seen::Ended(Phase::Cancelled)) => answer.cancelled.push(name),
            (Outcome::Cancelled(answer), Seen::Ended(Phase::Done)) => answer.done.push(name),
            (Outcome::Cancelled(answer), Seen::Ended(Phase::Failed(_))) => answer.failed.push(name),
            (Outcome::Changed(answer), Seen::Changed(changed)) => {
                let answer: &mut TaskChanged = answer.get_or_insert_default();
                answer.changed = protocol::Task::of(&changed, context.site.map().as_ref());
            }
            (_, Seen::Refused(refusal)) => return Err(refusal),
            (_, Seen::Unconfirmed(refusal)) => {
                context.audit_writer.late(query, [task].into_iter());
                return Err(refusal);
            }
            _ => {}
        }
        self.left.remove(&task);
        Ok(())
    }

    pub(super) fn why_not_yet(&self, look: &Look) -> String {
        look.conflict
            .clone()
            .unwrap_or_else(|| no_majority(self.left.keys(), &look.silent))
    }
}

/// Why these tasks are neither accepted nor ended.
fn no_majority<'a>(tasks: impl ExactSizeIterator<Item = &'a TaskId>, silent: &[NodeId]) -> String {
    let count = tasks.len();
    let mut names: Vec<String> = tasks.take(3).map(|task| names::task(*task)).collect();
    if count > names.len() {
        names.push("...".to_owned());
    }
    let what = format!("{count} tasks ({})", names.join(", "));
    let silent: Vec<String> = silent.iter().map(|node| names::node(*node)).collect();
    match silent.is_empty() {
        true => format!("no majority of the orchestrators has answered for {what} yet: ask again"),
        false => format!(
            "no majority of the orchestrators yet: {} cannot be reached. The order on {what} is kept, and done when they are \
             back: start them",
            silent.join(", ")
        ),
    }
}
