//! The settings of a working fleet, and its access list.

use std::collections::BTreeMap;

use fleet_core::Node;
use fleet_core::settings::Change;
use serde::{Deserialize, Serialize};

use super::question::{Question, Verb};
use crate::fleet_settings::robots_in;
use crate::names;

/// Asks for the [`SettingsState`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct GetSettings {}

impl Question for GetSettings {
    type Answer = SettingsState;

    fn verb(&self) -> Verb {
        Verb::Settings
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.leads
    }
}

/// What an orchestrator knows of the fleet's settings.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct SettingsState {
    /// Whether the orchestrator leads.
    pub leads: bool,
    /// The encoded [`FleetSettings`](fleet_core::settings::FleetSettings).
    pub settings: Vec<u8>,
    /// The version that each robot runs, if it has reported one.
    pub robots: BTreeMap<String, Option<u64>>,
    /// The long names of the robots that the settings name, by id.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub names: BTreeMap<String, String>,
}

impl SettingsState {
    /// Describes what the witness `node` knows.
    pub fn of(node: &Node, leads: bool) -> Self {
        let members = node.members().map(|member| (member.robot().id(), None));
        let reports = node
            .settings_versions()
            .map(|(robot, version)| (robot, Some(version)));
        let mut robots = BTreeMap::new();
        robots.extend(
            members
                .chain(reports)
                .map(|(robot, version)| (names::robot(robot), version)),
        );
        let named: Vec<String> = robots_in(node.fleet_settings().values())
            .map(names::robot)
            .collect();
        SettingsState {
            names: named.iter().flat_map(|id| names::json::long_in(id)).collect(),
            leads,
            settings: node.fleet_settings().encode(),
            robots,
        }
    }
}

/// Changes a document of the fleet. A client repeats it until a majority has stored it. It takes effect once.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Configure {
    /// A change of the settings.
    Change(#[cfg_attr(feature = "schema", schemars(with = "super::schema::Object"))] Change),
    /// A signed access list.
    Access(String),
}

impl Question for Configure {
    type Answer = Stored;

    fn verb(&self) -> Verb {
        Verb::Configure
    }
}

/// Adds a named place, as a new version of the settings. To repeat the order changes nothing.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct AddPlace {
    /// 1 to 64 ASCII letters, digits, `-` and `_`.
    pub name: String,
    /// Metres, in the coordinates of the level.
    pub x: f64,
    /// Metres, in the coordinates of the level.
    pub y: f64,
    /// The level of the map; by default the first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<String>,
    /// The reason, for the history of the settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

impl AddPlace {
    /// Creates the order for a place on the first level.
    pub fn new(name: impl Into<String>, x: f64, y: f64) -> Self {
        AddPlace {
            name: name.into(),
            x,
            y,
            level: None,
            why: None,
        }
    }
}

impl Question for AddPlace {
    type Answer = Stored;

    fn verb(&self) -> Verb {
        Verb::Place
    }
}

/// The answer to [`Configure`] and to [`AddPlace`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Stored {
    /// The version of the document that has the change.
    pub version: u64,
}

impl Stored {
    /// Creates the answer.
    pub fn new(version: u64) -> Self {
        Stored { version }
    }
}
