//! The settings file of a robot that runs in a program of its own.

use std::env;
use std::path::Path;

use fleet_site::settings::{Settings, SettingsFile, TlsTable};
use fleet_site::{Wrong, names};
use tracing::warn;

use super::{Error, session};

/// Reads a robot's settings file, with the overrides of the environment. A `name` replaces `robot.id`.
pub(super) fn read_settings(path: &Path, name: Option<&str>) -> Result<Settings, Error> {
    let mut file = SettingsFile::read(path)?;
    file.key_file = env::var_os("FLEET_KEY_FILE").map(Into::into).or(file.key_file);
    file.tls = env::var_os("FLEET_CERTS").map(TlsTable::new).or(file.tls);
    file.link.trusted_network |= env::var("FLEET_TRUSTED_NETWORK").is_ok_and(|it| it == "true" || it == "1");
    file.robot.id = name.map(Into::into).or(file.robot.id);
    if file.robot.id.is_none() {
        return Err(Wrong::new(
            "robot.id",
            "is missing: write the robot's name into the settings file",
        )
        .into());
    }
    for key in file.keys_of_programs() {
        warn!("{key}: has no effect here: only the programs of a site use it");
    }
    session::take_fleet(&mut file);
    let mut settings = Settings::of(file)?;
    let name = names::robot(settings.as_robot()?.id());
    settings.find_data(&format!("{name}.journal"))?;
    Ok(settings)
}
