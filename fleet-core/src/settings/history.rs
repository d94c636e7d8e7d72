//! The settings with their versions, and changes to them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::layers::{self, Item, Key, Layer, Parameters, Values};
use super::{Placed, Section, SettingsError, built_in, canaries, invalid, site, stages};
use crate::config::Config;
use crate::document_limits::{MAX_VALUE, WriteError};
use crate::ids::RobotId;
use crate::resource::Resource;
use crate::time::UtcTime;

/// The first byte of the document.
const FORMAT: u8 = 1;
/// The history has at most this many revisions. It has fewer if the document would be too long.
const REVISIONS: usize = 100;
/// The values leave room for the revision that replaces them all.
const VALUE_BYTES: usize = 24_000;
/// Longest name of a writer, and longest reason, in bytes.
pub(super) const NOTE: usize = 256;
/// Bytes that a staged version leaves free, for the revision that rolls it back.
const ROLLBACK_BYTES: usize = 2 * NOTE + 64;

/// Items to set, and with `None` to remove.
type Edits = Vec<(Key, Option<Item>)>;
/// Turns an edit into the form that the document has, or back.
type Convert = fn((Key, Option<Item>)) -> (Key, Option<Item>);

/// The settings of a fleet, with their latest versions.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct FleetSettings {
    values: Values,
    /// Oldest first. Each revision leads back to the version before it.
    history: Vec<Revision>,
    /// The version that the first revision leads back to. It was for all robots.
    oldest: u64,
    #[serde(skip)]
    placed: Placed,
}

/// How one version came about.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Revision {
    /// The version that the change has made.
    pub version: u64,
    /// When a witness took the change.
    pub at: UtcTime,
    /// Who made the change.
    pub who: String,
    /// The reason that the writer gave.
    pub why: String,
    /// The only group that runs this version. `None` if all robots do.
    pub stage: Option<String>,
    /// The [number](Change::request) that the writer gave to the change.
    pub request: u64,
    undo: Edits,
}

/// A change to one version of the settings. It takes effect as a whole or not at all.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Change {
    /// The version that the writer has read.
    pub expected: u64,
    /// Who makes the change.
    pub who: String,
    /// The reason, for the history.
    pub why: String,
    /// The only group that is to run the new version. Other robots keep the latest version that was not staged.
    /// `None` gives all robots the new version, with everything that was staged before.
    pub stage: Option<String>,
    /// Any number. It helps a writer that has missed the answer to [find its change](FleetSettings::version_made_by).
    pub request: u64,
    edits: Edits,
    #[serde(skip)]
    resources: Option<Vec<Resource>>,
}

impl Change {
    /// Begins a change to the present version of `settings`. If that is staged, the change is staged to the same group.
    pub fn new(settings: &FleetSettings, who: &str, why: &str) -> Self {
        Change {
            expected: settings.version(),
            who: who.into(),
            why: why.into(),
            stage: settings.stage().map(String::from),
            request: 0,
            edits: Vec::new(),
            resources: None,
        }
    }

    /// Sets an item.
    pub fn set(&mut self, key: Key, item: Item) {
        self.edits.push((key, Some(item)));
    }

    /// Sets and removes items so that `before` becomes `after`. To roll back, take `after` from
    /// [`FleetSettings::values_at`].
    pub fn replace(&mut self, before: &Values, after: &Values) {
        self.edits.extend(edits(before, after));
    }

    /// Sets all resources that nodes obey beside those of their [`Config`]. A change to [`Section::Resource`] needs this.
    ///
    /// Call it where the map is, at the witness: it is not serialised with the change. The history does not keep it either, so
    /// a rollback calls it again.
    pub fn set_resources(&mut self, resources: Vec<Resource>) {
        self.resources = Some(resources);
    }

    /// Returns what this change makes of `values`.
    pub fn applied_to(&self, values: &Values) -> Values {
        let mut values = values.clone();
        edit(&mut values, &self.edits);
        values
    }
}

impl FleetSettings {
    /// Returns the latest version. 0 if nobody has set anything.
    pub fn version(&self) -> u64 {
        self.history.last().map_or(0, |revision| revision.version)
    }

    /// Returns the group that the latest version is staged to. `None` if all robots run it.
    pub fn stage(&self) -> Option<&str> {
        self.history.last()?.stage.as_deref()
    }

    /// Returns the latest version up to `version` that was for all robots. `None` if the history no longer has it.
    pub fn stable_version(&self, version: u64) -> Option<u64> {
        let mut earlier = self
            .history
            .iter()
            .rev()
            .skip_while(|revision| revision.version > version);
        match earlier.find(|revision| revision.stage.is_none()) {
            Some(revision) => Some(revision.version),
            None => Some(self.oldest).filter(|oldest| *oldest <= version),
        }
    }

    /// Returns the latest revisions, oldest first.
    pub fn history(&self) -> &[Revision] {
        &self.history
    }

    /// Returns the revision that made `version`, if the history still has it.
    pub fn revision(&self, version: u64) -> Option<&Revision> {
        self.history.iter().find(|revision| revision.version == version)
    }

    /// Returns the latest revision that has changed `key`, if the history still has it.
    pub fn last_change(&self, key: &Key) -> Option<&Revision> {
        let changes = |revision: &&Revision| revision.undo.iter().any(|(changed, _)| changed == key);
        self.history.iter().rfind(changes)
    }

    /// Returns the version that `change` has made. `None` if it has not taken effect, or the history no longer has it.
    pub fn version_made_by(&self, change: &Change) -> Option<u64> {
        let made = self.revision(change.expected.saturating_add(1))?;
        let values = self.values_at(made.version)?;
        // Writers need not draw their numbers, so the number alone proves nothing.
        let mut wanted = self.values_at(change.expected).unwrap_or_else(|| values.clone());
        edit(&mut wanted, &change.edits);
        let is_same = (made.request, &made.who, &made.why, &made.stage, values)
            == (change.request, &change.who, &change.why, &change.stage, wanted);
        is_same.then_some(made.version)
    }

    /// What the latest version for all robots said.
    pub(super) fn stable_values(&self) -> Option<Values> {
        self.values_at(self.stable_version(self.version())?)
    }

    /// Checks that the group of a staged version runs all that the version changes.
    pub(super) fn check_stage(&self) -> Result<(), SettingsError> {
        self.check_canaries(|_| true)
    }

    /// Whether the robots that are `proven` have run all of the staged version that their group runs.
    pub(crate) fn is_tried_by(&self, proven: impl Fn(RobotId) -> bool) -> bool {
        self.check_canaries(proven).is_ok() || self.check_stage().is_err()
    }

    fn check_canaries(&self, counts: impl Fn(RobotId) -> bool) -> Result<(), SettingsError> {
        let check = |group| {
            canaries::check(
                &self.stable_values().unwrap_or_default(),
                &self.values,
                group,
                counts,
            )
        };
        self.stage().map_or(Ok(()), check)
    }

    /// Returns what the latest version says.
    pub const fn values(&self) -> &Values {
        &self.values
    }

    /// Returns the resources that the latest version [adds](Change::set_resources) to those of the nodes.
    pub fn resources(&self) -> &[Resource] {
        &self.placed.resources
    }

    pub(crate) const fn placed(&self) -> &Placed {
        &self.placed
    }

    /// Checks that `change` does not write of resources that no node would obey.
    pub(crate) fn check_placed(&self, change: &Change) -> Result<(), SettingsError> {
        let after = change.applied_to(&self.values);
        let mut keys = layers::differences(&self.values, &after).map(|(key, ..)| key);
        match keys.find(|key| matches!(key, Key::Site(Section::Resource, _)) && change.resources.is_none()) {
            Some(key) => Err(invalid(
                key,
                "is not placed on the map: call Change::set_resources",
            )),
            None => Ok(()),
        }
    }

    /// Returns what `version` said. `None` if the history does not have it.
    pub fn values_at(&self, version: u64) -> Option<Values> {
        let mut values = self.values.clone();
        for revision in self
            .history
            .iter()
            .rev()
            .take_while(|revision| revision.version > version)
        {
            edit(&mut values, &revision.undo);
        }
        (version == self.oldest || self.revision(version).is_some()).then_some(values)
    }

    /// Returns the version that `robot` runs when its node has the version `held`. The two differ if `held` is staged
    /// to other robots.
    pub fn version_for(&self, robot: RobotId, held: u64) -> u64 {
        let is_member = |group| match held == self.version() {
            true => layers::is_member(&self.values, group, robot),
            false => self
                .values_at(held)
                .is_some_and(|values| layers::is_member(&values, group, robot)),
        };
        match self.revision(held).and_then(|revision| revision.stage.as_deref()) {
            Some(group) if !is_member(group) => self.stable_version(held).unwrap_or(held),
            _ => held,
        }
    }

    /// Returns the values that `robot` is to run with.
    pub fn parameters(&self, robot: RobotId) -> Parameters {
        self.resolve(self.version_for(robot, self.version()), Some(robot))
    }

    /// The values for a node without a robot.
    pub(crate) fn fleet_parameters(&self) -> Parameters {
        self.resolve(self.stable_version(self.version()).unwrap_or(0), None)
    }

    fn resolve(&self, version: u64, robot: Option<RobotId>) -> Parameters {
        Parameters::resolve(version, &self.values_at(version).unwrap_or_default(), robot)
    }

    /// Returns the settings as they are after `change`.
    ///
    /// # Errors
    /// If the change is for another version, or its result is not valid or too large. Or if the change is staged, and has
    /// a value that no robot of its group would run.
    pub fn changed(&self, change: &Change, now: UtcTime) -> Result<Self, SettingsError> {
        self.changed_within(change, now, MAX_VALUE)
    }

    /// The same, for a document of at most `room` bytes.
    pub(crate) fn changed_within(
        &self,
        change: &Change,
        now: UtcTime,
        room: usize,
    ) -> Result<Self, SettingsError> {
        let (expected, present) = (change.expected, self.version());
        if expected != present {
            return Err(SettingsError::Conflict { expected, present });
        }
        let mut next = self.clone();
        edit(&mut next.values, &change.edits);
        if let Some(resources) = &change.resources
            && next.placed.set(resources, present.saturating_add(1))?
            && change.stage.is_some()
        {
            return Err(invalid("resource", site::UNSTAGED));
        }
        next.check(change)?;
        // Times must rise, because they order the changes of the strategy.
        let earliest = self
            .history
            .last()
            .map_or(0, |last| last.at.as_micros())
            .saturating_add(1);
        next.history.push(Revision {
            version: present.saturating_add(1),
            at: now.max(UtcTime::from_micros(earliest)),
            who: change.who.clone(),
            why: change.why.clone(),
            stage: change.stage.clone(),
            request: change.request,
            undo: edits(&next.values, &self.values),
        });
        if change.stage.is_some() {
            check_unstaged(&self.values, &next.values)?;
        }
        next.check_stage()?;
        next.trim(room.saturating_sub(if change.stage.is_some() { ROLLBACK_BYTES } else { 0 }))?;
        Ok(next)
    }

    fn check(&self, change: &Change) -> Result<(), SettingsError> {
        let bytes = encode(&self.packed().values).len();
        if bytes > VALUE_BYTES {
            return Err(WriteError::TooLarge {
                bytes,
                limit: VALUE_BYTES,
            }
            .into());
        }
        for (field, text) in [("who", &change.who), ("why", &change.why)] {
            if text.trim().is_empty() || text.len() > NOTE || text.contains(char::is_control) {
                return Err(invalid(field, format!("must be one line of 1 to {NOTE} bytes")));
            }
        }
        if let Some(group) = &change.stage {
            layers::members(&self.values, group).map_err(|problem| invalid("stage", problem))?;
        }
        layers::check(&self.values)?;
        stages::check(&self.values, change.stage.as_deref())
    }

    /// Checks that each built-in value fits the other fields of `config`, and the other values of the robots that get it.
    pub(crate) fn check_against(&self, config: &Config) -> Result<(), SettingsError> {
        for (key, item) in &self.values {
            let (Key::Value(layer, name), Item::Value(_)) = (key, item) else {
                continue;
            };
            let robots = match layer {
                _ if built_in::parameter(name).is_none() => Vec::new(),
                Layer::Robot(robot) => alloc::vec![Some(*robot)],
                Layer::Group(group) => {
                    let members = layers::members(&self.values, group).into_iter().flatten();
                    members.copied().map(Some).collect()
                }
                Layer::Fleet => alloc::vec![None],
            };
            for robot in robots {
                let mut config = config.clone();
                Parameters::resolve(0, &self.values, robot).apply_to(&mut config);
                config
                    .check()
                    .map_err(|error| invalid(key, format!("does not fit the orchestrators' {error}")))?;
            }
        }
        Ok(())
    }

    /// Forgets old revisions until the document has at most `limit` bytes.
    fn trim(&mut self, limit: usize) -> Result<(), SettingsError> {
        while self.history.len() > REVISIONS || self.encode().len() > limit {
            let stable = self.history.iter().position(|revision| revision.stage.is_none());
            let stable =
                stable.ok_or_else(|| invalid("stage", "too much is staged: promote it or roll it back"))?;
            if stable + 1 < self.history.len() {
                self.oldest = self.history[stable].version;
                self.history.drain(..=stable);
            } else if stable > 0 {
                // Only staged revisions precede the latest. They are merged, so that the way back stays.
                let before = self.values_at(self.oldest).unwrap_or_default();
                self.history.drain(..stable);
                self.history[0].undo = edits(&self.values, &before);
            } else if self.oldest < self.version() {
                // The way back gives way, or values that fill half of the room could never change again.
                (self.oldest, self.history[0].undo) = (self.version(), Vec::new());
            } else {
                let bytes = self.encode().len();
                return Err(WriteError::TooLarge { bytes, limit }.into());
            }
        }
        Ok(())
    }

    /// Encodes the settings as the value of their [document](super::DOCUMENT).
    pub fn encode(&self) -> Vec<u8> {
        encode(&self.packed())
    }

    fn packed(&self) -> Self {
        let mut packed = self.converted(site::pack);
        self.placed.pack(&mut packed.values);
        packed
    }

    fn converted(&self, convert: Convert) -> Self {
        let mut history = self.history.clone();
        for revision in &mut history {
            revision.undo = revision.undo.drain(..).map(convert).collect();
        }
        FleetSettings {
            values: converted(&self.values, convert),
            history,
            oldest: self.oldest,
            placed: Placed::default(),
        }
    }

    /// Decodes the value of the document.
    ///
    /// # Errors
    /// If the bytes are damaged, or of a later format.
    pub fn decode(bytes: &[u8]) -> Result<Self, SettingsError> {
        let Ok(((FORMAT, packed), [])) = postcard::take_from_bytes(bytes) else {
            return Err(SettingsError::Unreadable);
        };
        let mut settings = Self::converted(&packed, site::unpack);
        settings.placed = Placed::unpack(&mut settings.values).ok_or(SettingsError::Unreadable)?;
        Ok(settings)
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::serialize_with_flavor(value, alloc::vec![FORMAT]).expect("settings are serialisable")
}

fn converted(values: &Values, convert: Convert) -> Values {
    let edits = values
        .iter()
        .map(|(key, item)| convert((key.clone(), Some(item.clone()))));
    edits.filter_map(|(key, item)| Some((key, item?))).collect()
}

/// All robots share one site.
fn check_unstaged(stable: &Values, staged: &Values) -> Result<(), SettingsError> {
    match layers::differences(stable, staged).find(|(key, ..)| matches!(key, Key::Site(..))) {
        Some((key, ..)) => Err(invalid(key, site::UNSTAGED)),
        None => Ok(()),
    }
}

fn edits(before: &Values, after: &Values) -> Edits {
    layers::differences(before, after)
        .map(|(key, _, item)| (key.clone(), item.cloned()))
        .collect()
}

fn edit(values: &mut Values, edits: &Edits) {
    for (key, item) in edits {
        match item {
            Some(item) => values.insert(key.clone(), item.clone()),
            None => values.remove(key),
        };
    }
}
