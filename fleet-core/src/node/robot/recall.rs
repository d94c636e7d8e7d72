//! What a robot knows of tasks, for a witness that has lost its memory; and how a robot begins anew.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::RobotRole;
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Message, News};
use crate::output::StopReason;
use crate::record::{Phase, TaskRecord, TaskState};
use crate::transport::Class;

/// Bytes of how a task stands, at most.
const STATE: usize = 256;
/// Tasks that a robot remembers to have finished.
const DONE: usize = 256;

impl RobotRole {
    /// The same robot in a process that has just been let in, with heartbeats that are numbered from `first_ask` on, or
    /// go on from those that were sent. It owns nothing.
    pub(crate) fn begin_anew(&self, boot: u32, first_ask: u32, config: &Config) -> Self {
        let mut role = RobotRole::new(self.robot.clone(), boot, config);
        role.claimant = role.claimant.asking_after(first_ask.max(self.last_ask()));
        (role.taking, role.halt) = (self.taking, self.halt);
        (role.restriction, role.next_hello) = (self.restriction.clone(), self.next_hello);
        (role.update_charge, role.is_installing) = (self.update_charge, self.is_installing);
        role.done.clone_from(&self.done);
        role
    }

    /// The number of the last heartbeat.
    pub(crate) fn last_ask(&self) -> u32 {
        self.claimant.next_ask() - 1
    }

    /// The robot does not take part any more: its body stops, and it says nothing.
    pub(crate) fn leave(&mut self, cx: &mut Context<'_>) {
        let held: Vec<TaskId> = self.held.keys().copied().collect();
        for task in held {
            self.drop_task(task, StopReason::Revoked, cx);
        }
        self.news.clear();
    }

    pub(super) fn remember_done(&mut self, task: TaskId, epoch: Epoch) {
        if self.done.len() >= DONE {
            self.done.pop_front();
        }
        self.done.push_back((task, epoch));
    }

    /// Tells `witness`, which has lost its memory, of the tasks that this robot owns, was offered, or has finished, and
    /// of `others` that it knows, each with whether all that comes before that task is done.
    pub(crate) fn tell_all(
        &mut self,
        witness: NodeId,
        others: Vec<(TaskRecord, bool)>,
        cx: &mut Context<'_>,
    ) {
        self.known.remove(&witness);
        let me = self.robot.id();
        let owned = self.held.values().filter(|held| self.owns(held.task.id()));
        let owned = owned.map(|held| TaskRecord {
            task: held.task.clone(),
            submitted: cx.now.utc,
            state: TaskState {
                epoch: held.epoch,
                phase: held.stops_done.map_or(Phase::Held, Phase::Running),
                robot: Some(me),
                ..TaskState::open()
            },
            order: held.order,
        });
        let offered = self.lots.values().map(|offered| TaskRecord {
            state: TaskState::open(),
            ..TaskRecord::new(offered.task.clone(), cx.now.utc)
        });
        let given_back = self.news.values().filter(|told| told.news != News::Done);
        let given_back = given_back.filter_map(|told| {
            let record = TaskRecord::new(told.task.clone()?, cx.now.utc);
            let epoch = told.epoch;
            let state = TaskState {
                epoch,
                ..TaskState::open()
            };
            Some(TaskRecord { state, ..record })
        });
        // What a task comes after was done before any robot was offered that task, and perhaps nobody else knows.
        let ready = self.held.values().map(|held| &held.task);
        let ready = ready.chain(self.lots.values().map(|offered| &offered.task));
        let ready = ready.chain(self.news.values().filter_map(|told| told.task.as_ref()));
        let ready = ready.chain(
            others
                .iter()
                .filter(|(_, ready)| *ready)
                .map(|(record, _)| &record.task),
        );
        let before: BTreeSet<TaskId> = ready.flat_map(|task| task.after()).copied().collect();
        let before = before.into_iter().map(|task| (task, Epoch::ZERO));
        let others = others.iter().map(|(record, _)| record.clone());
        let records = owned.chain(offered).chain(given_back).chain(others);
        // First of all what is done: a task that others know as open must not be done again.
        let done: Vec<_> = self
            .done
            .iter()
            .rev()
            .copied()
            .chain(before)
            .take(cx.config.limits.batch)
            .collect();
        let bytes = |record: &TaskRecord| record.task.size_bound() + STATE;
        let batches = cx.config.limits.batches(records, bytes);
        let parts =
            core::iter::once((Vec::new(), done)).chain(batches.into_iter().map(|batch| (batch, Vec::new())));
        let mut parts = (0..).zip(parts).peekable();
        while let Some((part, (records, done))) = parts.next() {
            let more = parts.peek().is_some();
            let message = Message::Recall {
                records,
                done,
                part,
                more,
            };
            cx.out.send(witness, Class::Control, message);
        }
    }
}
