//! The calls that read and write the documents of the [store](crate::store).

use alloc::vec::Vec;

use super::Node;
use super::recording::Input;
use super::turn::Turn;
use crate::ids::RobotId;
use crate::store::{Document, Outcome, WriteError, WriteId};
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
    /// times [`Config::suspicion`](crate::Config::suspicion). The node keeps the latest 256 outcomes.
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
