//! The [store](crate::store) of documents, as a part of a node.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Parts;
use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::output::Event;
use crate::store::{Host, StoreMessage, WriteError, WriteId};

impl Parts<'_> {
    fn store_host(&self, config: &Config) -> Host {
        let witness = self.coordinator.as_ref().filter(|_| config.is_witness(self.id));
        Host {
            id: self.id,
            boot: self.boot,
            is_robot: self.robot.is_some(),
            is_witness: witness.is_some(),
            votes: witness.is_some_and(|coordinator| coordinator.witness().is_ready()),
        }
    }

    pub(super) fn write_document(
        &mut self,
        name: &str,
        expected: u64,
        value: Vec<u8>,
        cx: &Context<'_>,
    ) -> Result<WriteId, WriteError> {
        if !self.store_host(cx.config).is_witness {
            return Err(WriteError::NotAWitness);
        }
        self.extensions.store.write(name, expected, value, cx)
    }

    /// Writes a decision of the leader, which decides again at its next look. So only a new reason for a failure is told.
    pub(super) fn write_decision(
        &mut self,
        name: &'static str,
        expected: u64,
        value: Result<Vec<u8>, String>,
        cx: &mut Context<'_>,
    ) {
        let write = |value| self.write_document(name, expected, value, cx);
        match value
            .map(write)
            .and_then(|written| written.map_err(|error| error.to_string()))
        {
            Ok(_) => _ = self.extensions.not_stored.remove(name),
            Err(why) => {
                if self.extensions.not_stored.insert(name, why.clone()).as_ref() != Some(&why) {
                    cx.out.event(Event::NotStored {
                        name: name.into(),
                        why,
                    });
                }
            }
        }
    }

    pub(super) fn handle_store(&mut self, from: NodeId, message: StoreMessage, cx: &mut Context<'_>) {
        let host = self.store_host(cx.config);
        self.extensions.store.handle(host, from, message, cx);
    }

    pub(super) fn step_store(&mut self, cx: &mut Context<'_>) {
        if self.extensions.store.next_timeout().is_some() {
            let host = self.store_host(cx.config);
            self.extensions.store.step(host, cx);
        }
    }
}
