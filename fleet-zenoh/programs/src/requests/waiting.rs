//! Questions that are answered when a majority of the orchestrators has what was asked for.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use fleet_core::{NodeId, Task, TaskId, ledger::Phase};
use serde_json::{Value, json};
use zenoh::query::Query;

use super::{LOOK, PATIENCE, Scribe, WAITING, Worker, busy};
use crate::ask::{self, Refusal};
use crate::names;

/// What is waited for.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Want {
    /// That this task is safe.
    Accepted(Arc<Task>),
    /// That the task has ended.
    Ended,
}

/// A question, and what it still waits for.
pub(super) struct Waiting {
    pub(super) query: Query,
    pub(super) left: BTreeMap<TaskId, Want>,
    /// The answer so far.
    pub(super) answer: Value,
    pub(super) until: Instant,
}

/// What has become of it.
enum Seen {
    NotYet,
    Done(&'static str),
    Refused(String),
}

impl Worker {
    /// Keeps a question until `left` has happened.
    pub(super) fn wait(
        &mut self,
        query: &Query,
        left: BTreeMap<TaskId, Want>,
        answer: Value,
    ) -> Result<Option<Value>, Refusal> {
        if left.is_empty() {
            return Ok(Some(answer));
        }
        if self.waiting.len() >= WAITING {
            return Err(busy());
        }
        let patience = ask::patience(query).unwrap_or(PATIENCE).min(PATIENCE);
        let (query, until) = (query.clone(), Instant::now() + patience);
        self.waiting.push(Waiting {
            query,
            left,
            answer,
            until,
        });
        Ok(None)
    }

    /// Looks whether what is waited for has happened.
    pub(super) fn look(&mut self) {
        if self.waiting.is_empty() || Instant::now() < self.next_look {
            return;
        }
        self.next_look = Instant::now() + LOOK;
        let wanted: Vec<(TaskId, Want)> = self
            .waiting
            .iter()
            .flat_map(|waiting| waiting.left.clone())
            .collect();
        let seen = self.ask(move |turn| {
            let look = |(task, want)| {
                let seen = see(turn.node, task, want);
                (task, seen)
            };
            let seen: Vec<_> = wanted.into_iter().map(look).collect();
            let silent = turn.node.silent_witnesses();
            let silent: Vec<_> = silent.filter(|_| !turn.node.hears_majority()).collect();
            (seen, silent)
        });
        let (seen, silent) = seen.unwrap_or_default();
        let mut seen = seen.into_iter();
        for waiting in &mut self.waiting {
            for _ in 0..waiting.left.len() {
                let Some((task, seen)) = seen.next() else { break };
                waiting.see(task, seen);
            }
        }
        let scribe = &self.scribe;
        self.waiting.retain(|waiting| !waiting.is_over(scribe, &silent));
    }
}

fn see(node: &fleet_core::Node, task: TaskId, want: Want) -> Seen {
    let record = node.record(task);
    match (want, record) {
        (Want::Accepted(content), Some(record)) if record.task != content => {
            Seen::Refused("is another task's already: take another id".into())
        }
        (Want::Accepted(_), Some(record)) if !record.state.is_accepted() => Seen::NotYet,
        (Want::Accepted(_), _) => Seen::Done("accepted"), // one that is forgotten had ended long ago
        (Want::Ended, Some(record)) if !record.state.settled => Seen::NotYet,
        (Want::Ended, Some(record)) => Seen::Done(record.state.phase.name()),
        (Want::Ended, None) => Seen::Done(Phase::Cancelled.name()),
    }
}

impl Waiting {
    fn see(&mut self, task: TaskId, seen: Seen) {
        let name = names::task(task);
        match seen {
            Seen::NotYet => return,
            Seen::Done(how) => {
                if let Some(list) = self.answer[how].as_array_mut() {
                    list.push(name.into());
                }
            }
            Seen::Refused(message) => push(
                &mut self.answer,
                "refused",
                json!({ "id": name, "field": "id", "message": message }),
            ),
        }
        self.left.remove(&task);
    }

    /// Answers if there is nothing left, or no time. `silent` are the orchestrators that this one does not hear, if it hears no majority.
    fn is_over(&self, scribe: &Scribe, silent: &[NodeId]) -> bool {
        if self.left.is_empty() {
            scribe.answer(&self.query, &self.answer);
        } else if Instant::now() >= self.until {
            scribe.answered(&self.query, &self.answer);
            scribe.late(&self.query, self.left.keys().copied());
            let message = no_majority(self.left.keys(), silent);
            scribe.answer(&self.query, &Refusal::for_now(message).json());
        } else {
            return false;
        }
        true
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

/// Adds to a list of the answer.
pub(super) fn push(answer: &mut Value, field: &str, value: Value) {
    match answer[field].as_array_mut() {
        Some(list) => list.push(value),
        None => answer[field] = json!([value]),
    }
}
