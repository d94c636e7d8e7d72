//! The [settings of the fleet](fleet_core::settings) in the programs: their files, and the questions about them.

pub(crate) mod text;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use fleet_core::settings::{Change, Parameters};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tracing::{info, warn};

/// The verb that asks for a [`State`].
pub(crate) const READ: &str = "settings";
/// The verb of an [`Order`]. Only operators may use it.
pub(crate) const WRITE: &str = "configure";

/// What an orchestrator knows of the settings.
#[derive(Serialize, Deserialize)]
pub(crate) struct State {
    pub(crate) leads: bool,
    /// The encoded `FleetSettings`.
    pub(crate) settings: Vec<u8>,
    /// The version that each robot runs, if it has reported one.
    pub(crate) robots: BTreeMap<String, Option<u64>>,
}

/// Callers repeat an order until a majority has stored it. It takes effect once.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Order {
    Change(Change),
    /// A signed access list.
    Access(String),
}

pub(crate) fn parameters_json(parameters: &Parameters) -> Value {
    let values: BTreeMap<_, _> = parameters
        .iter()
        .map(|(name, value)| (name, text::from_value(value)))
        .collect();
    json!({ "version": parameters.version(), "values": values })
}

/// Writes the parameters of the robot `name` into a file, for other programs on the robot.
pub(crate) fn export(parameters: &Parameters, data: &Path, name: &str) {
    info!(
        "{name} runs version {} of the fleet's settings",
        parameters.version()
    );
    let path = data.join(format!("{name}.parameters.json"));
    let new = path.with_extension("new");
    let written = fs::write(&new, format!("{:#}\n", parameters_json(parameters)));
    if let Err(error) = written.and_then(|()| fs::rename(&new, &path)) {
        warn!("data: {}: {error}", path.display());
    }
}
