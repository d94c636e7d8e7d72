//! A witness keeps the questions about the ends of tasks until it can answer them.

use alloc::vec::Vec;

use super::answers::TaskEnd;
use super::client::RENEWAL;
use super::message::RequestMessage;
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, TaskId};
use crate::node::part::Part;
use crate::orders::Refusal;
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};

/// The most ends that nodes wait for at one witness. The others get theirs when they ask again.
const MOST: usize = 65_536;

/// The ends of tasks that nodes wait for.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Awaited {
    /// Until when.
    ends: SortedMap<(TaskId, NodeId), Time>,
    next: Option<Repeat>,
}

impl Part for Awaited {
    fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }
}

impl Awaited {
    /// Returns the answer if there is one now. Otherwise `node` gets it when the task has ended.
    pub(crate) fn ask(
        &mut self,
        task: TaskId,
        node: NodeId,
        coordinator: &Coordinator,
        now: Time,
        config: &Config,
    ) -> Option<Result<TaskEnd, Refusal>> {
        if let Some(end) = end_of(task, coordinator) {
            return Some(Ok(end));
        }
        let witness = coordinator.witness();
        if witness.ledger().state(task).is_none() {
            return witness.is_ready().then_some(Err(Refusal::UnknownTask(task)));
        }
        if self.ends.len() < MOST {
            self.ends
                .insert((task, node), now + config.heartbeat * RENEWAL * 2);
            self.next.get_or_insert(Repeat::at(now + config.retry));
        }
        None
    }

    /// Returns the answers for the nodes whose tasks have ended.
    pub(crate) fn step(
        &mut self,
        coordinator: Option<&Coordinator>,
        now: Time,
        config: &Config,
    ) -> Vec<(NodeId, RequestMessage)> {
        let mut answers = Vec::new();
        if self.next.take_if(|next| next.has_come(now)).is_some() {
            self.ends.retain(|(task, node), until| {
                let Some(end) = coordinator.and_then(|own| end_of(*task, own)) else {
                    return now < *until;
                };
                answers.push((*node, RequestMessage::Ended(*task, Ok(end))));
                false
            });
            self.next = (!self.ends.is_empty()).then(|| Repeat::at(now + config.retry));
        }
        answers
    }
}

fn end_of(task: TaskId, coordinator: &Coordinator) -> Option<TaskEnd> {
    let state = coordinator.witness().ledger().state(task)?;
    state.settled.then(|| TaskEnd {
        phase: state.phase.clone(),
        robot: state.robot,
        results: coordinator.results(task).into(),
    })
}
