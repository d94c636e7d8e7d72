//! The calls that read and write the documents of the [store](crate::store), among them the settings of the fleet.

use alloc::format;
use alloc::vec::Vec;

use crate::ids::RobotId;
use crate::node::Node;
use crate::node::replay::recording::Input;
use crate::node::turn::Turn;
use crate::resource;
use crate::settings::{Change, DOCUMENT, FleetSettings, Parameters, SettingsError, invalid};
use crate::store::{Document, Outcome, WriteError, WriteId};
use crate::time::Time;
use crate::travel::Travel;

/// # Settings and documents
impl Node {
    /// Returns the latest settings of the fleet that this node knows.
    pub const fn fleet_settings(&self) -> &FleetSettings {
        self.parts.settings.of_fleet()
    }

    /// Returns the values that this node runs with. [`Event::Parameters`](crate::Event::Parameters) tells of each change.
    pub fn parameters(&self) -> &Parameters {
        self.parts.settings.parameters()
    }

    /// Returns the version of the settings that each robot runs, by its latest report to this witness.
    pub fn settings_versions(&self) -> impl Iterator<Item = (RobotId, u64)> + '_ {
        let held = self.document_versions(DOCUMENT);
        held.map(|(robot, held)| (robot, self.fleet_settings().version_for(robot, held)))
    }

    /// Checks a change to the settings of the fleet, and begins to write it. Any witness can do that.
    /// [`write_outcome`](Self::write_outcome) tells how the write ends.
    ///
    /// # Errors
    /// If the change is not valid, is for another version, or this node cannot write now. Nothing has changed then.
    ///
    /// A resource cannot be removed or changed while it is held for a watched robot, or a robot stands in it without a lease.
    pub fn change_settings(
        &mut self,
        now: Time,
        change: &Change,
        travel: &mut dyn Travel,
    ) -> Result<WriteId, SettingsError> {
        let present = self
            .document(DOCUMENT)
            .map(Document::value)
            .map(FleetSettings::decode);
        let present = present.transpose()?.unwrap_or_default();
        let next = present.changed_within(
            change,
            self.calendar.at(now).utc,
            crate::store::room(&self.config),
        )?;
        next.check_against(&self.config)?;
        present.check_placed(change)?;
        let (resources, change_of_resources) =
            (&self.parts.resources, [present.resources(), next.resources()]);
        if let Some(all) = resources.check_change(change_of_resources, now, &self.config, self.config())? {
            resource::check(&all)
                .and_then(|()| self.parts.movement.check_resources(&all))
                .map_err(|error| invalid("resource", format!("with those of the files: {error}")))?;
        }
        Ok(self.write_document(now, DOCUMENT, change.expected, next.encode(), travel)?)
    }

    /// Returns the latest committed version of a document that this node knows. It can be behind the fleet's.
    ///
    /// [`Event::Document`](crate::Event::Document) tells of each change.
    pub fn document(&self, name: &str) -> Option<&Document> {
        self.store.get(name)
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
        self.with(now, travel, |node, cx| {
            node.write_document(name, expected, value, cx)
        })
    }

    /// Returns how a write has ended. `None` while it runs: a node that takes part in the fleet gives up after three
    /// times [`Config::suspicion`](crate::Config::suspicion). The node keeps the latest 256 outcomes.
    pub fn write_outcome(&self, write: WriteId) -> Option<Outcome> {
        self.store.outcome(write)
    }

    /// Returns the version of a [shared](crate::store::SHARED) document that each robot has last reported to this
    /// witness.
    pub fn document_versions(&self, name: &str) -> impl Iterator<Item = (RobotId, u64)> + use<'_> {
        self.store.versions(name)
    }
}

impl Turn<'_> {
    /// Changes the settings of the fleet, as [`Node::change_settings`] does.
    ///
    /// # Errors
    /// If the change is not valid, is for another version, or this node cannot write now.
    pub fn change_settings(&mut self, change: &Change) -> Result<WriteId, SettingsError> {
        self.node.change_settings(self.now, change, self.travel)
    }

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
