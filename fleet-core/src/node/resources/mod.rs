//! A node's part in sharing [resources](crate::resource): its frames and journal entries.

mod calls;
mod claim;
mod requests;
mod robot;
mod send;
mod witness;

use alloc::vec::Vec;

use super::Parts;
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::resource::{Guide, Message, Queue, Record};
use crate::time::Time;
use requests::Requests;
use witness::Witness;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Resources {
    requests: Requests,
    witness: Witness,
    guide: Guide,
    /// Whether the robot was sent to the charger that it holds.
    sent_to_charger: bool,
}

impl Resources {
    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Resource(_))) {
            if let Entry::Resource(Record(stored)) = entry {
                self.witness.recover(stored);
            }
        }
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        self.witness
            .memory()
            .map(|stored| Entry::Resource(Record(stored)))
    }

    pub(super) const fn queue(&self) -> &Queue {
        self.witness.queue()
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.next_of_requests().into_iter().chain(self.witness.next).min()
    }

    /// Leases end on time even while the node may not talk to the others.
    pub(super) const fn next_of_requests(&self) -> Option<Time> {
        self.requests.next
    }

    pub(super) const fn set_process(&mut self, process: u64) {
        self.requests.process = process;
    }

    /// The node stops taking part in its fleet.
    pub(super) fn leave(&mut self, out: &mut crate::output::Outbox) {
        self.requests.abandon(out);
        self.witness.next = None;
    }

    pub(super) fn can_complete_change(&self, config: &crate::config::Config) -> bool {
        config.resources.is_empty() || self.witness.knows_floor(config)
    }
}

impl Parts<'_> {
    pub(super) fn handle_resources(
        &mut self,
        from: NodeId,
        (edition, message): (u32, Message),
        cx: &mut Context<'_>,
    ) {
        // Only the majorities of one edition and the next are sure to meet.
        if edition != cx.config.edition || cx.config.resources.is_empty() {
            return;
        }
        let Resources {
            requests, witness, ..
        } = &mut self.extensions.resources;
        match (message, &mut *self.coordinator) {
            (Message::Answer(ticket, answer), _) if cx.config.is_witness(from) => {
                requests.hear(from, ticket, answer, cx)
            }
            (Message::Chargers(bookings), _) => {
                if let Some(robot) = self.robot.as_mut().filter(|_| cx.config.is_witness(from)) {
                    robot.hear_bookings(&bookings, cx);
                }
            }
            (message, Some(coordinator)) => witness.handle(from, message, coordinator, cx),
            _ => {}
        }
    }

    #[inline]
    pub(super) fn step_resources(&mut self, is_admitted: bool, cx: &mut Context<'_>) {
        if cx.config.resources.is_empty() {
            return;
        }
        self.step_requests(is_admitted, cx);
        if let Some(coordinator) = self.coordinator.as_ref().filter(|_| is_admitted) {
            let Resources {
                requests, witness, ..
            } = &mut self.extensions.resources;
            witness.step(coordinator, &requests.watched, cx);
        }
    }
}
