//! The parts of a site in the settings, and how the document keeps them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{Item, Key, Layer, SettingsError, Value, Values, invalid};
use crate::agreement::{decode, encode};
use crate::resource::{self, Resource};

/// What kind of part a [`Key::Site`] names. The crate `fleet-site` reads the texts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Section {
    /// A named place.
    Place,
    /// Recurring work.
    Round,
    /// A resource. Nodes obey it once it is [set](super::Change::set_resources) in the coordinates of the fleet.
    Resource,
}

impl Section {
    const ALL: [Section; 3] = [Section::Place, Section::Round, Section::Resource];

    /// Returns the name of the section in files.
    pub const fn name(self) -> &'static str {
        match self {
            Section::Place => "place",
            Section::Round => "round",
            Section::Resource => "resource",
        }
    }

    /// Returns the section of this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|section| section.name() == name)
    }
}

pub(super) const UNSTAGED: &str = "is a part of the site, which all robots share: change it without a stage";

/// No group of robots has a dot in its name.
const GROUP: &str = "site.";

/// Turns a part of the site into a value for a group without robots. So an earlier build still reads its parameters from the
/// document, and refuses to change it.
pub(super) fn pack((key, item): (Key, Option<Item>)) -> (Key, Option<Item>) {
    let in_group = |group, name| Key::Value(Layer::Group(format!("{GROUP}{group}")), name);
    match key {
        Key::Site(section, name) => (in_group(section.name(), name), item),
        key => (key, item),
    }
}

/// Undoes [`pack`]. A section of a later build stays as it is.
pub(super) fn unpack((key, item): (Key, Option<Item>)) -> (Key, Option<Item>) {
    let Key::Value(Layer::Group(group), name) = &key else {
        return (key, item);
    };
    match group.strip_prefix(GROUP).and_then(Section::named) {
        Some(section) => (Key::Site(section, name.clone()), item),
        None => (key, item),
    }
}

/// The resources that the settings add, as nodes use them. They follow from the texts, so the history does not have them.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Placed {
    /// The version of the settings that has last changed them. 0 without resources.
    pub(crate) version: u64,
    pub(crate) resources: Vec<Resource>,
}

impl Placed {
    fn key() -> Key {
        Key::Value(Layer::Group(format!("{GROUP}placed")), "resources".into())
    }

    /// Replaces the resources in this `version` of the settings. Returns whether that is a change.
    pub(super) fn set(&mut self, resources: &[Resource], version: u64) -> Result<bool, SettingsError> {
        if self.resources == resources {
            return Ok(false);
        }
        for one in resources {
            resource::check(core::slice::from_ref(one)).map_err(|error| {
                let key = Key::Site(Section::Resource, one.name.clone());
                invalid(
                    error.field.replace("resources[0]", &format!("{key}")),
                    format!("{}", error.problem),
                )
            })?;
        }
        resource::check(resources).map_err(|error| invalid("resource", format!("{}", error.problem)))?;
        self.version = if resources.is_empty() { 0 } else { version };
        self.resources = resources.into();
        Ok(true)
    }

    /// Adds them to the values of the document, as a text of hexadecimal digits.
    pub(super) fn pack(&self, values: &mut Values) {
        if !self.resources.is_empty() {
            let text: String = encode(self).iter().map(|byte| format!("{byte:02x}")).collect();
            values.insert(Self::key(), Item::Value(Value::Text(text)));
        }
    }

    /// Undoes [`pack`](Self::pack). `None` if the text is damaged.
    pub(super) fn unpack(values: &mut Values) -> Option<Self> {
        let text = match values.remove(&Self::key()) {
            Some(Item::Value(Value::Text(text))) => text,
            other => return other.is_none().then(Self::default),
        };
        let byte = |at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
        let bytes: Option<Vec<u8>> = (0..text.len()).step_by(2).map(byte).collect();
        decode(&bytes?).filter(|placed: &Self| resource::check(&placed.resources).is_ok())
    }
}
