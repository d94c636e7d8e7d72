//! The parts of a site in the settings, and how the document keeps them.

use alloc::format;

use serde::{Deserialize, Serialize};

use super::{Item, Key, Layer, SettingsError, Values, differences, invalid};

/// What kind of part a [`Key::Site`] names. The crate `fleet-site` reads the texts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Section {
    /// A named place.
    Place,
    /// Recurring work.
    Round,
}

impl Section {
    const ALL: [Section; 2] = [Section::Place, Section::Round];

    /// Returns the name of the section in files.
    pub const fn name(self) -> &'static str {
        match self {
            Section::Place => "place",
            Section::Round => "round",
        }
    }

    /// Returns the section of this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|section| section.name() == name)
    }
}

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

/// All robots share one site.
pub(super) fn check_unstaged(stable: &Values, staged: &Values) -> Result<(), SettingsError> {
    match differences(stable, staged).find(|(key, ..)| matches!(key, Key::Site(..))) {
        Some((key, ..)) => Err(invalid(
            key,
            "is a part of the site, which all robots share: change it without a stage",
        )),
        None => Ok(()),
    }
}
