//! How a program is set up: by a file, the environment and flags. A flag beats the environment, which beats the file.
//!
//! [`fleet_site::settings`] reads the file. This module adds the flags, and the tables that only the programs use.

mod args;
mod events;
mod health;
mod link;
mod reports;
mod ros2;
mod vda5050;
mod webhook;

use std::net::SocketAddr;
use std::ops::{Deref, DerefMut};
use std::path::Path;

pub use args::Common;
pub use events::{EventsArgs, EventsTable, TracesArgs};
pub use fleet_site::settings::BodyKind;
use fleet_site::settings::{self as site, SettingsFile};
pub(crate) use fleet_site::settings::{Strategy, span};
use fleet_zenoh::FleetId;
use fleet_zenoh::site::shared::session;
pub(crate) use fleet_zenoh::site::shared::session::warn_of_missing_address;
pub(crate) use health::{
    AVAILABILITY, BATTERY_READING, BODY_LINK, DISK_SYNC, LOAD, NAVIGATION, POSE, VEHICLE, WEBHOOK,
};
pub use health::{HealthTable, MonitorArgs};
pub(crate) use health::{Source, Tier};
pub(crate) use reports::{ReportSettings, ReportsTable};
pub use ros2::{Ros2Args, Ros2Table};
use serde::Deserialize;
pub(crate) use vda5050::{Vda5050Table, VehicleSettings};
pub(crate) use webhook::WebhookTable;

use crate::Wrong;
use crate::map::SiteMap;
use crate::page::PageArgs;
use crate::placement::PlacementTable;
use crate::update::UpdateTable;

/// The checked settings of one program, from its file, environment and flags. They dereference to those of
/// [`fleet_site`].
#[derive(Clone, Debug)]
pub struct Settings {
    pub(crate) site: site::Settings,
    /// The fleet's name, checked for use in keys.
    pub fleet: FleetId,
    /// Where an orchestrator serves the live page.
    pub page: PageArgs,
    /// How ROS 2 is reached, if it is used.
    pub ros2: Option<Ros2Table>,
    pub(crate) events: EventsTable,
    pub(crate) placement: PlacementTable,
    pub(crate) health: HealthTable,
    /// Where metrics and probes are served, if at all.
    pub(crate) metrics: Option<SocketAddr>,
    /// Without it the robot installs nothing.
    pub(crate) update: Option<UpdateTable>,
    /// Without it the program sends no reports.
    pub(crate) reports: Option<ReportSettings>,
    pub(crate) webhooks: Vec<WebhookTable>,
    pub(crate) vda5050: Vda5050Table,
}

/// The tables of a settings file that only the programs use. [`SettingsFile`] refuses unknown ones.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Tables {
    events: EventsTable,
    placement: PlacementTable,
    health: HealthTable,
    ros2: Option<Ros2Table>,
    update: Option<UpdateTable>,
    reports: Option<ReportsTable>,
    webhook: Vec<WebhookTable>,
    vda5050: Vda5050Table,
}

impl Settings {
    /// Reads the settings file that `common` names, and overrides it with the flags in `common`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn read(common: &Common) -> Result<Self, Wrong> {
        let (mut file, tables) = common
            .config
            .as_deref()
            .map(read)
            .transpose()?
            .unwrap_or_default();
        common.over(&mut file);
        Settings::of(file, tables)
    }

    /// Reads the settings file at `path`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn open(path: impl AsRef<Path>) -> Result<Self, Wrong> {
        let (file, tables) = read(path.as_ref())?;
        Settings::of(file, tables)
    }

    /// Reads the text of a settings file.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        let (file, tables) = SettingsFile::parse_with(text)?;
        Settings::of(file, tables)
    }

    fn of(mut file: SettingsFile, tables: Tables) -> Result<Self, Wrong> {
        session::take_fleet(&mut file);
        let metrics = file.metrics.as_deref().map(fleet_live::http::address).transpose();
        let site = site::Settings::of(file)?;
        let mut settings = Settings {
            fleet: site.fleet.parse().map_err(|error| Wrong::new("fleet", error))?,
            site,
            page: PageArgs::default(),
            ros2: tables.ros2,
            events: tables.events,
            placement: tables.placement,
            health: tables.health,
            metrics: metrics.map_err(|error| Wrong::new("metrics", error))?,
            update: tables.update,
            webhooks: tables.webhook,
            vda5050: tables.vda5050,
            reports: tables.reports.map(|table| table.read()).transpose()?,
        };
        if let (Some(reports), Some(bulk)) = (&mut settings.reports, settings.site.config.bandwidth.bulk) {
            reports.rate = reports.rate.min(bulk.get());
        }
        if settings.tls.is_none() {
            session::of_site(&settings, &[], None)?; // with certificates, when they are read
        }
        Ok(settings)
    }

    /// Makes `data` the folder that has the journal of `node`, if version 0.1 has left that in the working folder. Call this
    /// when all flags are applied.
    ///
    /// # Errors
    /// If the program would start empty although its journal is near, or if it has two journals.
    pub fn find_journal(&mut self, node: fleet_core::NodeId) -> Result<(), Wrong> {
        self.find_data(&format!("{}.journal", crate::names::node(node)))
    }

    /// Returns these settings with their resources placed on `map`.
    pub(crate) fn with_resources(&self, map: Option<&SiteMap>) -> Result<Settings, Wrong> {
        let mut settings = self.clone();
        settings.config = self.witness_config(map)?;
        Ok(settings)
    }
}

fn read(path: &Path) -> Result<(SettingsFile, Tables), Wrong> {
    let (file, mut tables) = SettingsFile::read_with::<Tables>(path)?;
    tables.placement.look_beside(path);
    Ok((file, tables))
}

impl Deref for Settings {
    type Target = site::Settings;

    fn deref(&self) -> &site::Settings {
        &self.site
    }
}

impl DerefMut for Settings {
    fn deref_mut(&mut self) -> &mut site::Settings {
        &mut self.site
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::names;

    fn refused(text: &str) -> String {
        let settings = Settings::parse(text);
        settings.err().map_or_else(String::new, |wrong| wrong.to_string())
    }

    #[test]
    fn an_empty_file_is_a_fleet_of_one_orchestrator() {
        let settings = Settings::parse("").unwrap();
        assert_eq!(settings.config.witnesses.len(), 1);
        assert_eq!(settings.fleet.to_string(), "fleet");
        assert!(settings.as_robot().unwrap_err().to_string().contains("ROBOT_ID"));
    }

    #[test]
    fn what_is_wrong_is_named() {
        assert!(refused("fleet = 'a/b'").starts_with("fleet: "));
        assert!(refused("strategie = 'hybrid'").contains("strategie"));
        let unknown = refused("strategy = 'chaotic'");
        assert!(
            unknown.contains("centralized") && unknown.contains("hybrid"),
            "{unknown}"
        );
        assert!(refused("size\u{a0}= 0").starts_with("size: "));
        assert!(refused("size = 0").starts_with("size: "));
        assert!(refused("orchestrators = ['a', 'a']").starts_with("witnesses: "));
        assert!(refused("timing.heartbeat = -1.0").starts_with("timing.heartbeat: "));
        assert!(refused("link.lease = 0.001").starts_with("link.lease: "));
        assert!(refused("link.mode = 'star'").contains("peer"));
        let assumed = "link.assumed = { round_trip = 0.4, outage = 1.0, loss = ";
        assert!(refused(&format!("{assumed}0.7 }}")).starts_with("link.assumed.loss: "));
        assert_eq!(refused(&format!("{assumed}0.1 }}")), "");
        assert!(refused("tls.certificate = 'node.pem'").contains("folder"));
        assert!(refused("reports.rate = 5").contains("to"));
        assert!(refused("reports = { to = '' }").starts_with("reports.to: "));
        assert!(refused("reports = { to = 'gs://a' }").starts_with("reports.to: "));
        assert!(refused("reports = { to = 'a', rate = 0 }").starts_with("reports.rate: "));
        assert!(refused("reports = { to = 'a', keep = 1000 }").starts_with("reports.keep: "));
        assert!(refused("reports = { to = 'a', every = 0.0 }").starts_with("reports.every: "));
        assert!(refused("reports = { to = 'a', often = 1 }").contains("often"));
        if !cfg!(feature = "s3") {
            assert!(refused("reports = { to = 's3://a' }").contains("--features s3"));
        }
        let open = refused("link.listen = ['tls/127.0.0.1:7447']");
        assert!(
            open.starts_with("link.listen: ") && open.contains("--certs"),
            "{open}"
        );
    }

    #[test]
    fn reports_go_nowhere_unless_it_is_said_where() {
        let read = |text: &str| Settings::parse(text).unwrap().reports;
        assert_eq!(read(""), None);
        let reports = read("reports.to = '/var/fleet/reports'").unwrap();
        assert_eq!(reports.to.to_string(), "/var/fleet/reports");
        assert_eq!((reports.rate, reports.keep.bytes), (50_000, 64 << 20));
        assert_eq!(reports.every, Duration::from_secs(60));
    }

    #[test]
    fn recorded_settings_for_reports_mean_what_they_meant() {
        let settings = Settings::parse(include_str!("../../tests/formats/orchestrator.toml"));
        let reports = settings.unwrap().reports.unwrap();
        assert_eq!((reports.rate, reports.keep.bytes), (40_000, 32 << 20));
    }

    #[test]
    fn certificates_are_read_when_the_session_is_opened() {
        let text = "link.connect = ['tls/127.0.0.1:7447']\ntls.folder = 'nowhere'";
        let settings = Settings::parse(text).unwrap();
        let wrong = settings.session_of_people().unwrap_err().to_string();
        assert!(
            wrong.starts_with("tls.folder: ") && wrong.contains("nowhere"),
            "{wrong}"
        );
    }

    #[test]
    fn a_robot_is_as_its_table_says() {
        let text = "robot = { id = 'r-1', speed = 2.0, at = [1.0, 2.0], abilities = ['lift'] }";
        let settings = Settings::parse(text).unwrap();
        let robot = settings.as_robot().unwrap();
        assert_eq!((robot.speed(), names::robot(robot.id())), (2.0, "r-1".to_owned()));
        let wrong = Settings::parse("robot = { id = 'r-1', speed = -2.0 }");
        assert!(
            wrong
                .unwrap()
                .as_robot()
                .unwrap_err()
                .to_string()
                .starts_with("robot.speed: ")
        );
    }
}
