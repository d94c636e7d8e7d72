//! A witness that loses its seat hands over the orders that it has taken, because it may be the only one that has them.
//!
//! It cannot know what the others lack, so it sends all that may matter, in [parcels](Parcel). Each one stays in its journal
//! until a majority of the present witnesses has stored it. Orders join, so a parcel that arrives twice changes nothing.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::agreement::encode;
use crate::config::Limits;
use crate::context::Context;
use crate::coordinator::{Coordinator, SubmitError};
use crate::halt::Table;
use crate::ids::{NodeId, TaskId, scramble_bytes};
use crate::ledger::{Content, Entry, Order, Parcel, TaskRecord};
use crate::node::Succession;
use crate::node::halts::HaltHandler;
use crate::node::part::Part;
use crate::output::{Event, Outbox};
use crate::sorted::{Sort, SortedMap};
use crate::time::{Repeat, Time};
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
pub(crate) struct Handover {
    /// The witnesses of the settings. They hand over too, even if they may not get a seat again.
    first_witnesses: Vec<NodeId>,
    parcels: VecDeque<Parcel>,
    /// The witnesses that have stored the first parcel, each with the tasks that it has refused.
    stored_by: SortedMap<NodeId, Vec<TaskId>>,
    repeat: Repeat,
}

fn hash(parcel: &Parcel) -> u64 {
    scramble_bytes(&encode(parcel))
}

impl Handover {
    pub(crate) fn new(first_witnesses: Vec<NodeId>) -> Self {
        Handover {
            first_witnesses,
            ..Handover::default()
        }
    }

    /// Packs what this witness must hand over, and writes it down. Call this before the journal says that the seat is gone.
    pub(crate) fn pack(
        &mut self,
        coordinator: &Coordinator,
        table: &Table,
        limits: &Limits,
        out: &mut Outbox,
    ) {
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
            out.store(Entry::Parcel(parcel.clone()));
            self.parcels.push_back(parcel);
        }
    }

    /// Sends the first parcel to the witnesses that lack it, once in a heartbeat.
    pub(crate) fn step(&mut self, cx: &mut Context<'_>) {
        let Some(parcel) = self.parcels.front() else {
            return;
        };
        if !self.repeat.is_due(cx.now.time, cx.config.heartbeat) {
            return;
        }
        let message = HandoverMessage::Parcel(parcel.clone());
        for witness in cx.config.quorum().all() {
            if !self.stored_by.contains_key(witness) {
                cx.out
                    .send_extension(Destination::Node(*witness), Class::Control, KIND, &message);
            }
        }
    }

    /// Returns the parcel that this node must [take](take_parcel), if the message has one and its sender may hand over.
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: HandoverMessage,
        rules: Option<&Succession>,
        me: NodeId,
        cx: &mut Context<'_>,
    ) -> Option<Parcel> {
        match message {
            HandoverMessage::Parcel(parcel) => {
                let is_believed =
                    rules.is_some_and(|rules| rules.allows(from)) || self.first_witnesses.contains(&from);
                (is_believed && cx.config.is_witness(me)).then_some(parcel)
            }
            HandoverMessage::Stored(answered, refused) => {
                self.note_stored(from, answered, refused, cx);
                None
            }
        }
    }

    fn note_stored(&mut self, from: NodeId, answered: u64, refused: Vec<TaskId>, cx: &mut Context<'_>) {
        if self.parcels.front().map(hash) != Some(answered) || !cx.config.is_witness(from) {
            return;
        }
        self.stored_by.insert(from, refused);
        if !cx
            .config
            .quorum()
            .is_majority(|witness| self.stored_by.contains_key(&witness))
        {
            return;
        }
        let answers = core::mem::take(&mut self.stored_by);
        // One witness that has taken a task is enough, since it passes the task on.
        let is_lost = |task: &&TaskId| answers.values().all(|refused| refused.contains(task));
        for task in answers[&from].iter().filter(is_lost) {
            cx.out.event(Event::NotAccepted(*task));
        }
        self.parcels.pop_front();
        self.repeat = Repeat::at(cx.now.time);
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

impl Part for Handover {
    fn next_timeout(&self) -> Option<Time> {
        self.parcels.front().map(|_| self.repeat.next())
    }

    fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Parcel(_) | Entry::HandedOver)) {
            match entry {
                Entry::Parcel(parcel) => self.parcels.push_back(parcel),
                _ => _ = self.parcels.pop_front(),
            }
        }
    }

    fn memory(&self, entries: &mut Vec<Entry>) {
        entries.extend(self.parcels.iter().cloned().map(Entry::Parcel));
    }
}

/// Stores what a former witness has handed over, and confirms that.
pub(crate) fn take_parcel(from: NodeId, parcel: Parcel, halts: HaltHandler<'_>, cx: &mut Context<'_>) {
    let hash = hash(&parcel);
    if let Some(refused) = store_content(parcel.0, halts, cx) {
        let answer = HandoverMessage::Stored(hash, refused);
        cx.out
            .send_extension(Destination::Node(from), Class::Control, KIND, &answer);
    }
}

/// Returns the tasks that this witness has refused. `None` if it cannot take the parcel yet.
fn store_content(content: Content, mut halts: HaltHandler<'_>, cx: &mut Context<'_>) -> Option<Vec<TaskId>> {
    let coordinator = halts.coordinator.as_mut().filter(|it| it.witness().is_ready())?;
    match content {
        Content::Halts(document) => {
            halts.halts.join(&document);
            // The journal must have the halts before the answer leaves.
            halts.step(cx);
        }
        Content::Flags(flags) => halts.take_flags(halts.me.id, flags, cx),
        Content::Drains(drains) => coordinator.learn_drains(halts.me.id, drains, cx),
        Content::Tasks(tasks) => return take_tasks(coordinator, tasks, cx),
        Content::Orders(orders) => {
            for (task, order) in orders.into_iter().take(cx.config.limits.batch) {
                coordinator.learn_task_order(task, order, cx);
            }
        }
    }
    Some(Vec::new())
}
