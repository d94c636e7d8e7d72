//! The [settings of the fleet](fleet_core::settings) in the programs: their files.

pub(crate) mod text;

use std::collections::BTreeMap;
use std::path::Path;

use fleet_core::settings::Parameters;
use fleet_site::protocol::to_json;
use serde::Serialize;
use tracing::{info, warn};

/// The values for one robot, as its other programs and `fleetctl` get them.
#[derive(Serialize)]
pub(crate) struct Exported<'a> {
    version: u64,
    values: BTreeMap<&'a str, toml::Value>,
}

impl<'a> Exported<'a> {
    pub(crate) fn of(parameters: &'a Parameters) -> Self {
        let values = parameters
            .iter()
            .map(|(name, value)| (name, text::from_value(value)));
        Exported {
            version: parameters.version(),
            values: values.collect(),
        }
    }
}

/// Writes the parameters of the robot `name` into a file, for other programs on the robot.
pub(crate) fn export(parameters: &Parameters, data: &Path, name: &str) {
    info!(
        "{name} runs version {} of the fleet's settings",
        parameters.version()
    );
    let path = data.join(format!("{name}.parameters.json"));
    if let Err(error) =
        fleet_files::durable::replace(&path, format!("{:#}\n", to_json(&Exported::of(parameters))))
    {
        warn!("data: {}: {error}", path.display());
    }
}
