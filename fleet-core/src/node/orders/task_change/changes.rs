//! The changes that a witness has taken from people, and how they have ended.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};

use super::attempt::{Attempt, Outcome};
use super::error::ChangeError;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, TaskId};
use crate::invalid::{Invalid, Problem};
use crate::ledger::change::{ChangeMessage, Vote};
use crate::membership::Member;
use crate::node::part::Part;
use crate::sorted::SortedMap;
use crate::task::TaskChange;
use crate::time::{Repeat, Time};

/// The most changes under way, and the most outcomes that are kept.
const MOST: usize = 256;

/// Names one [change of a task](crate::Turn::change_task) at the node that has taken it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ChangeId {
    boot: u32,
    number: u64,
}

/// An error may quote a number that is not equal to itself, so only the id counts.
#[derive(Clone, Debug)]
struct Ended(ChangeId, Outcome);

impl PartialEq for Ended {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl Eq for Ended {}

impl Hash for Ended {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Changes {
    attempts: SortedMap<TaskId, (ChangeId, Attempt)>,
    ended: VecDeque<Ended>,
    taken: u64,
    /// The nodes that can read changed tasks, each with the restart count that it had then.
    able: SortedMap<NodeId, u32>,
    probe: Repeat,
}

impl Changes {
    pub(crate) fn begin(
        &mut self,
        task: TaskId,
        change: TaskChange,
        coordinator: &Coordinator,
        cx: &Context<'_>,
    ) -> Result<ChangeId, ChangeError> {
        match self.attempts.get(&task) {
            Some((id, attempt)) if *attempt.change() == change => return Ok(*id),
            None if self.attempts.len() < MOST => {}
            _ => return Err(ChangeError::Busy),
        }
        match coordinator.objection(task) {
            Some(_) if is_repeated(task, &change, coordinator) => return Err(ChangeError::Repeated),
            Some(Vote::Begun(robot)) => return Err(ChangeError::Begun(robot)),
            Some(_) => return Err(ChangeError::Ended),
            None => {}
        }
        let record = coordinator.record(task).ok_or(ChangeError::Unknown)?;
        if !record.task.team().is_empty() {
            return Err(ChangeError::Team);
        }
        if change
            .new_deadline()
            .is_some_and(|deadline| deadline <= cx.now.utc)
        {
            return Err(Invalid::new("deadline", Problem::Other("has passed")).into());
        }
        change.applied_to(&record.task)?;
        if !record.state.is_accepted() {
            return Err(ChangeError::NoMajority);
        }
        self.taken += 1;
        let attempt = Attempt::new(change, record.clone(), cx.now.time);
        let (boot, number) = (coordinator.witness().boot(), self.taken);
        self.attempts.insert(task, (ChangeId { boot, number }, attempt));
        Ok(ChangeId { boot, number })
    }

    pub(crate) fn outcome(&self, change: ChangeId) -> Option<Outcome> {
        let ended = self.ended.iter().find(|ended| ended.0 == change);
        let is_under_way = self.attempts.values().any(|(id, _)| *id == change);
        let forgotten = (!is_under_way).then_some(Err(ChangeError::Unconfirmed));
        ended.map(|ended| ended.1.clone()).or(forgotten)
    }

    /// Lets the change of `task` take a step, if there is one, and keeps its outcome.
    pub(super) fn advance(
        &mut self,
        task: TaskId,
        coordinator: Option<&Coordinator>,
        step: impl FnOnce(&mut Attempt) -> Option<Outcome>,
    ) {
        let Some((id, attempt)) = self.attempts.get_mut(&task) else {
            return;
        };
        let Some(outcome) = step(attempt) else { return };
        let is_repeated = coordinator.is_some_and(|one| is_repeated(task, attempt.change(), one));
        let outcome = match outcome {
            Err(ChangeError::Begun(_) | ChangeError::Ended) if is_repeated => Err(ChangeError::Repeated),
            outcome => outcome,
        };
        if self.ended.len() >= MOST {
            self.ended.pop_front();
        }
        self.ended.push_back(Ended(*id, outcome));
        self.attempts.remove(&task);
    }

    pub(super) fn note_able(&mut self, node: NodeId, coordinator: &Coordinator, cx: &mut Context<'_>) {
        if cx.config.is_witness(node) || coordinator.member(node.robot()).is_some() {
            self.able.insert(node, boot_of(node, coordinator));
        }
        let waiting = self.select(|attempt| !attempt.is_started());
        if !waiting.is_empty() && self.doubtful(coordinator, cx).is_empty() {
            for task in waiting {
                self.advance(task, Some(coordinator), |attempt| {
                    attempt.tick(coordinator.witness(), cx)
                });
            }
        }
    }

    /// Does what is due. Without a coordinator that takes part in the fleet, all changes end.
    pub(crate) fn step(&mut self, coordinator: Option<&Coordinator>, cx: &mut Context<'_>) {
        let now = cx.now.time;
        for task in self.select(|attempt| attempt.due() <= now) {
            let Some(coordinator) = coordinator else {
                self.advance(task, None, |attempt| Some(attempt.failure(ChangeError::NotReady)));
                continue;
            };
            let doubtful = self.doubtful(coordinator, cx);
            if !doubtful.is_empty() && self.probe.is_due(now, cx.config.retry) {
                doubtful
                    .iter()
                    .for_each(|node| cx.out.send_change(*node, &ChangeMessage::Probe));
            }
            self.advance(task, Some(coordinator), |attempt| match doubtful.first() {
                Some(node) if !attempt.is_started() => attempt.wait_for(*node, cx),
                _ => attempt.tick(coordinator.witness(), cx),
            });
        }
    }

    fn select(&self, test: impl Fn(&Attempt) -> bool) -> Vec<TaskId> {
        let chosen = self.attempts.iter().filter(|(_, (_, attempt))| test(attempt));
        chosen.map(|(task, _)| *task).collect()
    }

    /// The nodes that are heard, and may run an earlier build. Such a node drops each frame with a changed task.
    fn doubtful(&self, coordinator: &Coordinator, cx: &Context<'_>) -> Vec<NodeId> {
        let (witness, now) = (coordinator.witness(), cx.now.time);
        let (mut nodes, silent) = (witness.others(), witness.silent(now));
        nodes.retain(|node| !silent.contains(node));
        let robots = coordinator
            .members()
            .filter(|member| member.is_responsive(now, cx.config));
        nodes.extend(robots.map(|member| member.robot().id().node()));
        nodes.retain(|node| self.able.get(node) != Some(&boot_of(*node, coordinator)));
        nodes
    }
}

/// Whether an earlier change has set the same values. Its answer may have been lost.
fn is_repeated(task: TaskId, change: &TaskChange, coordinator: &Coordinator) -> bool {
    let record = coordinator.record(task);
    record.is_some_and(|record| record.task.revision().is_some() && change.is_met_by(&record.task))
}

fn boot_of(node: NodeId, coordinator: &Coordinator) -> u32 {
    let of_robot = coordinator.member(node.robot()).map_or(0, Member::boot);
    of_robot.max(coordinator.witness().boot_of(node))
}

impl Part for Changes {
    fn next_timeout(&self) -> Option<Time> {
        self.attempts.values().map(|(_, attempt)| attempt.due()).min()
    }
}
