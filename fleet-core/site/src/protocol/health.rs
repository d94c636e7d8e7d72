//! The health of all programs.

use std::collections::BTreeMap;

use fleet_core::health::{Level, Restriction, Status, Summary};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// The health of a fleet, as one orchestrator hears it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Health {
    /// The levels of all programs.
    pub fleet: HealthSummary,
    /// The same for each cell.
    pub cells: BTreeMap<String, HealthSummary>,
    /// Each program.
    pub nodes: Vec<NodeHealth>,
    /// The robots that report no health. Only `fleetctl` adds this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreported: Option<Vec<String>>,
}

/// How many programs of a group have each level.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct HealthSummary {
    /// The level of the group.
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::Level>"))]
    pub level: Option<Level>,
    /// Programs at `OK`.
    pub ok: usize,
    /// Programs at `WARN`.
    pub warn: usize,
    /// Programs at `ERROR`.
    pub error: usize,
    /// Programs at `STALE`.
    pub stale: usize,
}

impl From<Summary> for HealthSummary {
    fn from(summary: Summary) -> Self {
        let [ok, warn, error, stale] = Level::ALL.map(|level| summary.count(level));
        HealthSummary {
            level: Some(summary.level()),
            ok,
            warn,
            error,
            stale,
        }
    }
}

/// The health of one program.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct NodeHealth {
    /// Its name.
    pub node: String,
    /// What it is, such as `robot`.
    pub program: String,
    /// The kind of its machine.
    pub tier: String,
    /// Its group.
    pub cell: String,
    /// The level that its checks give.
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::Level>"))]
    pub level: Option<Level>,
    /// What the checks forbid a robot. `None` if this build does not understand that.
    #[serde(deserialize_with = "known")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::Object>"))]
    pub restriction: Option<Restriction>,
    /// The result of each check.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<super::schema::Object>"))]
    pub checks: Vec<Status>,
}

fn known<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Restriction>, D::Error> {
    Ok(Restriction::deserialize(Value::deserialize(from)?).ok())
}
