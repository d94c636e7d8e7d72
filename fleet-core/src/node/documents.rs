//! The [store](crate::store) of documents, as a part of a node.

use alloc::vec::Vec;

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::message::Between;
use crate::store::{Document, Host, Outcome, StoreMessage, WriteError, WriteId};
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Returns the latest committed version of a document that this node knows. It can be behind the fleet's.
    ///
    /// [`Event::Document`](crate::Event::Document) tells of each change.
    pub fn document(&self, name: &str) -> Option<&Document> {
        self.extensions.store.get(name)
    }

    /// Begins to replace a document, if it still has the version `expected`. A document that was never written has
    /// version 0. Any witness can write.
    ///
    /// # Errors
    /// If this node cannot write now, or a limit of the [store](crate::store) is exceeded. Nothing has changed then.
    pub fn write_document(
        &mut self,
        now: Time,
        name: &str,
        expected: u64,
        value: Vec<u8>,
        travel: &mut dyn Travel,
    ) -> Result<WriteId, WriteError> {
        self.note(|| Input::Document(now, name, expected, value.clone()));
        if !self.takes_part() {
            return Err(WriteError::NotAWitness);
        }
        self.with(now, travel, |parts, cx| {
            parts.write_document(name, expected, value, cx)
        })
    }

    /// Returns how a write has ended. `None` while it runs: a node that takes part in the fleet gives up after three
    /// times [`Config::suspicion`]. The node keeps the latest 256 outcomes.
    pub fn write_outcome(&self, write: WriteId) -> Option<Outcome> {
        self.extensions.store.outcome(write)
    }

    /// Returns the version of a [shared](crate::store::SHARED) document that each robot has last reported to this
    /// witness.
    pub fn document_versions(&self, name: &str) -> impl Iterator<Item = (RobotId, u64)> + use<'_> {
        self.extensions.store.versions(name)
    }
}

impl Turn<'_> {
    /// Writes a new version of a document, as [`Node::write_document`] does.
    ///
    /// # Errors
    /// If this node cannot write now, or a limit of the store is exceeded.
    pub fn write_document(
        &mut self,
        name: &str,
        expected: u64,
        value: Vec<u8>,
    ) -> Result<WriteId, WriteError> {
        self.node
            .write_document(self.now, name, expected, value, self.travel)
    }
}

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

    /// Whether a witness asks for its memory, and must copy the documents first.
    pub(super) fn lacks_documents(&mut self, witness: NodeId, message: &Between) -> bool {
        matches!(message, Between::Recover { boot, .. } if !self.extensions.store.lets_recover(witness, *boot))
    }
}
