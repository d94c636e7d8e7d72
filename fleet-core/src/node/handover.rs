//! A witness that loses its seat hands over the orders that it has taken, because it may be the only one that has them.
//!
//! It cannot know what the others lack, so it sends all that may matter, in [parcels](Parcel). Each one stays in its journal
//! until a majority of the present witnesses has stored it. Orders join, so a parcel that arrives twice changes nothing.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{Node, Parts};
use crate::agreement::encode;
use crate::context::Context;
use crate::features::Features;
use crate::ids::{NodeId, TaskId, scramble_bytes};
use crate::ledger::{Content, Entry, Order, Parcel, TaskRecord};
use crate::output::Event;
use crate::planted::{self, Bug};
use crate::sorted::{Sort, SortedMap};
use crate::strategy::{Coordinator, SubmitError};
use crate::time::Time;
use crate::transport::{Class, Destination};

/// The kind of the frames.
pub(crate) const KIND: u8 = 87;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum HandoverMessage {
    Parcel(Parcel),
    /// The witness has stored the parcel with this hash, but for these tasks.
    Stored(u64, Vec<TaskId>),
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Handover {
    /// The witnesses of the settings. They hand over too, even if they may not get a seat again.
    pub(super) first_witnesses: Vec<NodeId>,
    parcels: VecDeque<Parcel>,
    /// The witnesses that have stored the first parcel, each with the tasks that it has refused.
    stored_by: SortedMap<NodeId, Vec<TaskId>>,
    next: Time,
}

fn hash(parcel: &Parcel) -> u64 {
    scramble_bytes(&encode(parcel))
}

impl Handover {
    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Parcel(_) | Entry::HandedOver)) {
            match entry {
                Entry::Parcel(parcel) => self.parcels.push_back(parcel),
                _ => _ = self.parcels.pop_front(),
            }
        }
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        self.parcels.iter().cloned().map(Entry::Parcel)
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.parcels.front().map(|_| self.next)
    }
}

impl Node {
    /// Packs what this witness must hand over, and writes it down. Call this before the journal says that the seat is gone.
    pub(super) fn pack_parcels(&mut self) {
        let Some(coordinator) = self
            .coordinator
            .as_ref()
            .filter(|_| !planted::is(Bug::NoHandover))
        else {
            return;
        };
        let (table, limits) = (&self.extensions.halts.table, &self.config.limits);
        let mut contents = Vec::from_iter((!table.is_empty()).then(|| Content::Halts(table.encode())));
        let flags = Vec::from_iter(coordinator.flags());
        contents.extend(flags.chunks(limits.batch).map(|part| Content::Flags(part.into())));
        let drains = Vec::from_iter(coordinator.drains());
        contents.extend(
            drains
                .chunks(limits.batch)
                .map(|part| Content::Drains(part.into())),
        );
        let open = || {
            coordinator
                .records()
                .filter(|record| !record.state.phase.is_terminal())
        };
        let mut tasks = Vec::from_iter(open().filter(|record| !record.state.is_accepted()).cloned());
        // A task can only be submitted after those that it follows.
        tasks.order_by_key(|record| record.submitted);
        let is_full = |part: &[TaskRecord]| encode(&part).len() > limits.frame / 2;
        for task in tasks {
            match contents.last_mut() {
                Some(Content::Tasks(part)) if part.len() < limits.batch && !is_full(part) => part.push(task),
                _ => contents.push(Content::Tasks(alloc::vec![task])),
            }
        }
        let ordered = open().filter(|record| record.order != Order::default());
        let orders = Vec::from_iter(ordered.map(|record| (record.task.id(), record.order)));
        contents.extend(
            orders
                .chunks(limits.batch)
                .map(|part| Content::Orders(part.into())),
        );
        for parcel in contents.into_iter().map(Parcel) {
            self.out.store(Entry::Parcel(parcel.clone()));
            self.extensions.handover.parcels.push_back(parcel);
        }
    }
}

impl Parts<'_> {
    /// Sends the first parcel to the witnesses that lack it, once in a heartbeat.
    pub(super) fn step_handover(&mut self, cx: &mut Context<'_>) {
        let own = &mut self.extensions.handover;
        let Some(parcel) = own.parcels.front().filter(|_| cx.now.time >= own.next) else {
            return;
        };
        own.next = cx.now.time + cx.config.heartbeat;
        let message = HandoverMessage::Parcel(parcel.clone());
        for witness in cx.config.quorum().all() {
            if !own.stored_by.contains_key(witness) && !self.register.lacks_now(*witness, Features::IDENTITY)
            {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::Control, KIND, &message);
            }
        }
    }

    pub(super) fn handle_handover(&mut self, from: NodeId, message: HandoverMessage, cx: &mut Context<'_>) {
        match message {
            HandoverMessage::Parcel(parcel) => {
                let rules = self.extensions.rotation.rules.as_ref();
                let was_witness = self.extensions.handover.first_witnesses.contains(&from);
                let is_believed = rules.is_some_and(|rules| rules.allows(from) || was_witness)
                    && cx.config.is_witness(self.id);
                let hash = hash(&parcel);
                if is_believed && let Some(refused) = self.take_parcel(parcel, cx) {
                    let answer = HandoverMessage::Stored(hash, refused);
                    cx.out
                        .send_extension(Destination::Node(from), Class::Control, KIND, &answer);
                }
            }
            HandoverMessage::Stored(answered, refused) => self.note_stored(from, answered, refused, cx),
        }
    }

    /// Returns the tasks that this witness has refused. `None` if it cannot take the parcel yet.
    fn take_parcel(&mut self, Parcel(content): Parcel, cx: &mut Context<'_>) -> Option<Vec<TaskId>> {
        let coordinator = self.coordinator.as_mut().filter(|it| it.witness().is_ready())?;
        match content {
            Content::Halts(document) => {
                self.extensions.halts.table.join(&document);
                // The journal must have the halts before the answer leaves.
                self.step_halts(true, cx);
            }
            Content::Flags(flags) => self.take_flags(self.id, flags, cx),
            Content::Drains(drains) => coordinator.learn_drains(self.id, drains, cx),
            Content::Tasks(tasks) => return take_tasks(coordinator, tasks, cx),
            Content::Orders(orders) => {
                for (task, order) in orders.into_iter().take(cx.config.limits.batch) {
                    coordinator.learn_task_order(task, order, cx);
                }
            }
        }
        Some(Vec::new())
    }

    fn note_stored(&mut self, from: NodeId, answered: u64, refused: Vec<TaskId>, cx: &mut Context<'_>) {
        let own = &mut self.extensions.handover;
        if own.parcels.front().map(hash) != Some(answered) || !cx.config.is_witness(from) {
            return;
        }
        own.stored_by.insert(from, refused);
        if !cx
            .config
            .quorum()
            .is_majority(|witness| own.stored_by.contains_key(&witness))
        {
            return;
        }
        let answers = core::mem::take(&mut own.stored_by);
        // One witness that has taken a task is enough, since it passes the task on.
        let is_lost = |task: &&TaskId| answers.values().all(|refused| refused.contains(task));
        for task in answers[&from].iter().filter(is_lost) {
            cx.out.event(Event::NotAccepted(*task));
        }
        own.parcels.pop_front();
        own.next = cx.now.time;
        cx.out.store(Entry::HandedOver);
    }
}

fn take_tasks(
    coordinator: &mut Coordinator,
    tasks: Vec<TaskRecord>,
    cx: &mut Context<'_>,
) -> Option<Vec<TaskId>> {
    let mut refused = Vec::new();
    for record in tasks.into_iter().take(cx.config.limits.batch) {
        let id = record.task.id();
        // The fleet may have accepted an old task after all, and have done it and forgotten it since.
        let is_old = cx.now.utc.since(record.submitted) >= cx.config.remember / 2;
        if is_old && coordinator.witness().ledger().state(id).is_none() {
            refused.push(id);
            continue;
        }
        match coordinator.submit((*record.task).clone(), cx) {
            Ok(()) | Err(SubmitError::Ended(_)) => {}
            Err(SubmitError::NotReady) => return None,
            Err(_) => refused.push(id),
        }
    }
    Some(refused)
}
