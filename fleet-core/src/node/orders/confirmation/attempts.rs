//! The confirmations that a witness waits for, and their frames.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::agreement;
use crate::context::Context;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Commitment, Order};
use crate::message::{Drain, Halt};
use crate::node::part::Part;
use crate::resource::Presence;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

/// The kind of the frames.
pub(crate) const KIND: u8 = 76;
/// The most confirmations that a node keeps, with those that have ended.
const KEPT: usize = 256;
/// The most bytes of a frame that belong to no effect.
const HEAD: usize = 32;

/// Names one [confirmation](crate::Turn::confirm_orders) at the node that has begun it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct ConfirmationId {
    boot: u32,
    number: u64,
}

/// What an order has left in a witness's memory. New variants come last: their numbers are part of the wire format.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Effect {
    Service(Halt, (u64, Option<Drain>)),
    Task(TaskId, Order),
    Commitment(Commitment),
    Presence(RobotId, Presence),
}

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum ConfirmationMessage {
    /// Asks a witness to store the part with this number.
    Store(ConfirmationId, u32, Vec<Effect>),
    Stored(ConfirmationId, u32),
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Attempts {
    running: SortedMap<ConfirmationId, Attempt>,
    confirmed: VecDeque<ConfirmationId>,
    count: u64,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Attempt {
    /// The effects of each frame, and the witnesses that have stored them.
    parts: Vec<(Vec<Effect>, SortedSet<NodeId>)>,
    repeat: Repeat,
    deadline: Time,
}

impl Attempts {
    pub(crate) fn begin(&mut self, effects: Vec<Effect>, boot: u32, cx: &Context<'_>) -> ConfirmationId {
        self.count += 1;
        let (number, now) = (self.count, cx.now.time);
        let bytes = |effect: &Effect| agreement::encode(effect).len() + HEAD;
        let parts = cx.config.limits.batches(effects, bytes).into_iter();
        let attempt = Attempt {
            parts: parts.map(|part| (part, SortedSet::new())).collect(),
            repeat: Repeat::at(now),
            deadline: now + cx.config.suspicion * 3,
        };
        if self.running.len() >= KEPT {
            self.running.pop_first();
        }
        self.running.insert(ConfirmationId { boot, number }, attempt);
        ConfirmationId { boot, number }
    }

    pub(crate) fn outcome(&self, id: ConfirmationId) -> Option<bool> {
        (!self.running.contains_key(&id)).then(|| self.confirmed.contains(&id))
    }

    pub(super) fn note_stored(&mut self, witness: NodeId, id: ConfirmationId, part: u32) {
        let attempt = self.running.get_mut(&id);
        if let Some((_, stored_by)) = attempt.and_then(|attempt| attempt.parts.get_mut(part as usize)) {
            stored_by.insert(witness);
        }
    }

    /// Ends what a majority has stored, and sends the rest when that is due.
    ///
    /// The node sends each part to itself too. So the same rules say whether its own memory counts.
    pub(crate) fn step(&mut self, may_send: bool, cx: &mut Context<'_>) {
        if self.running.is_empty() {
            return;
        }
        let (now, quorum) = (cx.now.time, cx.config.quorum());
        let ids: Vec<ConfirmationId> = self.running.keys().copied().collect();
        for id in ids {
            let Some(attempt) = self.running.get_mut(&id) else {
                continue;
            };
            let mut stored = attempt.parts.iter().map(|(_, stored_by)| stored_by);
            if stored.all(|by| quorum.is_majority(|witness| by.contains(&witness))) {
                self.running.remove(&id);
                self.confirmed.push_back(id);
            } else if !may_send || attempt.deadline <= now {
                self.running.remove(&id);
            } else if attempt.repeat.is_due(now, cx.config.retry) {
                for ((effects, stored_by), part) in attempt.parts.iter().zip(0..) {
                    let message = ConfirmationMessage::Store(id, part, effects.clone());
                    let lacking = quorum.all().iter().filter(|witness| !stored_by.contains(witness));
                    lacking.for_each(|witness| send(*witness, &message, cx));
                }
            }
        }
        while self.confirmed.len() > KEPT {
            self.confirmed.pop_front();
        }
    }
}

pub(super) fn send(to: NodeId, message: &ConfirmationMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::Control, KIND, message);
}

impl Part for Attempts {
    fn next_timeout(&self) -> Option<Time> {
        self.running.values().map(|attempt| attempt.repeat.next()).min()
    }
}
