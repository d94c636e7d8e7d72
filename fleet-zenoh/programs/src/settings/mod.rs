//! How a program is set up: by a file, the environment and flags. A flag beats the environment, which beats the file.

mod args;
mod events;
pub(crate) mod file;
mod health;
mod link;
mod reports;
mod resources;
mod ros2;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

pub use args::Common;
pub use events::{EventsArgs, EventsTable, TracesArgs};
pub(crate) use file::span;
pub use file::{BodyKind, File, LinkTable, RobotTable, TlsTable};
use fleet_core::ledger::LeaseTerms;
use fleet_core::{BatterySpec, Config, NodeId, Place, Pose, Robot, RobotId, RobotSpec};
use fleet_files::moment::{self, TimeZone};
use fleet_zenoh::FleetId;
pub use health::{HealthTable, MonitorArgs};
pub(crate) use health::{Source, Tier};
pub(crate) use link::warn_of_missing_address;
pub use reports::{ReportSettings, ReportsTable};
pub use resources::ResourceTable;
pub use ros2::{Ros2Args, Ros2Table};

use crate::placement::PlacementTable;
pub use crate::rounds::RoundTable;
use crate::{Wrong, names};

/// The checked settings of one program, from its file, environment and flags.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The fleet's name.
    pub fleet: FleetId,
    /// The number of robots in the fleet, if it is known.
    pub size: Option<usize>,
    /// The settings for the program's node: witnesses, strategy and timings.
    pub config: Config,
    /// Whether the orchestrators are named. A robot that does not know them asks who they are.
    pub names_orchestrators: bool,
    /// The rounds: tasks that are submitted by a calendar.
    pub rounds: Vec<RoundTable>,
    /// How this program connects to the others.
    pub link: LinkTable,
    /// Certificates, if there are any.
    pub tls: Option<TlsTable>,
    /// The folder for journals, the audit and waiting reports.
    pub data: PathBuf,
    /// The keys that encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    /// The event log, and traces.
    pub events: EventsTable,
    /// The site's time zone, for moments that are written without one.
    pub zone: TimeZone,
    /// The file of the site's map, if there is one.
    pub map: Option<PathBuf>,
    /// Where components run.
    pub placement: PlacementTable,
    /// Which orchestrator this is, if it is one.
    pub orchestrator: Option<String>,
    /// Where an orchestrator serves the live page.
    pub page: crate::page::PageArgs,
    /// The robot, if this is one.
    pub robot: RobotTable,
    /// The table `health`: the checks of this program.
    pub health: HealthTable,
    /// Where metrics and probes are served, if at all.
    pub metrics: Option<SocketAddr>,
    /// How ROS 2 is reached, if it is used.
    pub ros2: Option<Ros2Table>,
    /// How the robot takes updates; without it the robot installs nothing.
    pub update: Option<crate::update::UpdateTable>,
    /// Where and how often reports are sent. `None` if the program sends none.
    pub reports: Option<ReportSettings>,
    /// The resources, before they are placed on the map.
    pub resources: Vec<ResourceTable>,
}

impl Settings {
    /// Reads the settings file that `common` names, and overrides it with the flags in `common`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn read(common: &Common) -> Result<Self, Wrong> {
        let mut file = match &common.config {
            Some(path) => File::read(path)?,
            None => File::default(),
        };
        common.over(&mut file);
        Settings::of(file)
    }

    /// Checks the content of a settings file, and fills in the defaults.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn of(file: File) -> Result<Self, Wrong> {
        let fleet = file.fleet.as_deref().unwrap_or("fleet");
        let fleet = fleet.parse().map_err(|error| Wrong::new("fleet", error))?;
        let mut config = config(&file)?;
        file.strategy.unwrap_or_default().apply(&mut config);
        file.algorithm.unwrap_or_default().apply(&mut config);
        file.priority.unwrap_or_default().apply(&mut config);
        config.chargers = places(&file.chargers);
        config.refuges = places(&file.refuges);
        config.bandwidth = file.bandwidth;
        config.check()?;
        if !file.round.is_empty() && file.zone.is_none() {
            // Machines in different zones would run each round once for each zone.
            return Err(Wrong::new(
                "zone",
                "is missing: rounds need the site's time zone, as Europe/Berlin",
            ));
        }
        if file.size == Some(0) {
            return Err(Wrong::new("size", "a fleet has one robot at least"));
        }
        let metrics = file.metrics.as_deref().map(fleet_live::http::address).transpose();
        let mut settings = Settings {
            names_orchestrators: !file.orchestrators.is_empty(),
            fleet,
            size: file.size,
            config,
            rounds: file.round,
            link: file.link,
            tls: file.tls,
            map: file.map,
            key_file: file.key_file,
            events: file.events,
            placement: file.placement,
            data: file.data.unwrap_or_else(|| "fleet-data".into()),
            zone: moment::zone(file.zone.as_deref()).map_err(|error| Wrong::new("zone", error))?,
            page: crate::page::PageArgs::default(),
            orchestrator: file.orchestrator,
            robot: file.robot,
            health: file.health,
            metrics: metrics.map_err(|error| Wrong::new("metrics", error))?,
            ros2: file.ros2,
            resources: file.resources,
            update: file.update,
            reports: file.reports.map(|table| table.read()).transpose()?,
        };
        if let (Some(reports), Some(bulk)) = (&mut settings.reports, file.bandwidth.bulk) {
            reports.rate = reports.rate.min(bulk.get());
        }
        if settings.tls.is_none() {
            settings.link.zenoh(&[], None)?; // with certificates, when they are read
        }
        Ok(settings)
    }

    /// Returns this orchestrator's position in `orchestrators`, from 0, and its id.
    ///
    /// # Errors
    /// If it is not named, or not among them.
    pub fn as_orchestrator(&self) -> Result<(usize, NodeId), Wrong> {
        let name = self.orchestrator.as_deref();
        let name =
            name.ok_or_else(|| Wrong::new("orchestrator", "is missing: give --id, or ORCHESTRATOR_ID"))?;
        let id = NodeId::from_u128(names::id(name).map_err(|error| Wrong::new("orchestrator", error))?);
        let at = self.config.witnesses.iter().position(|witness| *witness == id);
        let known: Vec<String> = self.config.witnesses.iter().map(|id| names::node(*id)).collect();
        let unknown = || {
            format!(
                "'{name}' is not among the orchestrators, which are {}",
                known.join(", ")
            )
        };
        Ok((at.ok_or_else(|| Wrong::new("orchestrator", unknown()))?, id))
    }

    /// Returns the robot as it starts.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn as_robot(&self) -> Result<Robot, Wrong> {
        let table = &self.robot;
        let missing = || Wrong::new("robot.id", "is missing: give --id, or ROBOT_ID");
        let id = names::id(table.id.as_deref().ok_or_else(missing)?);
        let id = RobotId::from_u128(id.map_err(|error| Wrong::new("robot.id", error))?);
        let [x, y] = table.at.unwrap_or_default();
        let mut spec = RobotSpec::new(id, Pose::new(Place::at(x, y), 0.0));
        spec.speed = table.speed.unwrap_or(1.0);
        spec.abilities = table.abilities.clone();
        spec.capacity.clone_from(&table.capacity);
        spec.battery = table.battery;
        Robot::new(spec).map_err(|invalid| Wrong::from(invalid).within("robot"))
    }

    /// Returns the time that a robot has to finish its current task when it is told to stop.
    ///
    /// # Errors
    /// If it is no time.
    pub fn drain_within(&self) -> Result<Duration, Wrong> {
        span("robot.drain_within", self.robot.drain_within.unwrap_or(30.0))
    }

    /// Returns the time in which a simulated battery charges from empty to full.
    ///
    /// # Errors
    /// If it is no time.
    pub fn charging_time(&self) -> Result<Duration, Wrong> {
        span("robot.charging_time", self.robot.charging_time.unwrap_or(600.0))
    }

    /// The battery, if the robot has one.
    pub fn battery(&self) -> Option<BatterySpec> {
        self.robot.battery
    }
}

/// If nothing is assumed of links, the timings of a site's centre: that an orchestrator is gone is noticed within 1.2 s. Robots
/// wait for another one for longer: one that leads may only be busy with many new tasks.
fn config(file: &File) -> Result<Config, Wrong> {
    let orchestrators = match file.orchestrators.is_empty() {
        true => vec!["orchestrator-1".to_owned()],
        false => file.orchestrators.clone(),
    };
    let mut witnesses = Vec::new();
    for (k, name) in orchestrators.iter().enumerate() {
        let id = names::id(name).map_err(|error| Wrong::new(format!("orchestrators[{k}]"), error))?;
        witnesses.push(NodeId::from_u128(id));
    }
    let mut config = Config::new(witnesses[0]);
    config.witnesses = witnesses;
    match &file.link.assumed {
        Some(assumed) => assumed.apply(&mut config)?,
        None => {
            config.heartbeat = Duration::from_millis(500);
            config.suspicion = Duration::from_millis(1_200);
            config.degrade = Duration::from_secs(5);
        }
    }
    for (field, value, place) in file.timing.spans(&mut config) {
        if let Some(value) = value {
            *place = span(&format!("timing.{field}"), value)?;
        }
    }
    if let Some(lease) = file.timing.lease {
        let lease = span("timing.lease", lease)?;
        config.lease = LeaseTerms::new(lease, config.lease.drift())
            .map_err(|invalid| Wrong::from(invalid).within("timing"))?;
    }
    Ok(config)
}

fn places(points: &[[f64; 2]]) -> Vec<Place> {
    points.iter().map(|[x, y]| Place::at(*x, *y)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(text: &str) -> String {
        let settings = File::parse(text).and_then(Settings::of);
        settings.err().map_or_else(String::new, |wrong| wrong.to_string())
    }

    #[test]
    fn an_empty_file_is_a_fleet_of_one_orchestrator() {
        let settings = File::parse("").and_then(Settings::of).unwrap();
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
        let read = |text: &str| File::parse(text).and_then(Settings::of).unwrap().reports;
        assert_eq!(read(""), None);
        let reports = read("reports.to = '/var/fleet/reports'").unwrap();
        assert_eq!(reports.to.to_string(), "/var/fleet/reports");
        assert_eq!((reports.rate, reports.keep.bytes), (50_000, 64 << 20));
        assert_eq!(reports.every, Duration::from_secs(60));
    }

    #[test]
    fn certificates_are_read_when_the_session_is_opened() {
        let text = "link.connect = ['tls/127.0.0.1:7447']\ntls.folder = 'nowhere'";
        let settings = File::parse(text).and_then(Settings::of).unwrap();
        let wrong = settings.session_of_people().unwrap_err().to_string();
        assert!(
            wrong.starts_with("tls.folder: ") && wrong.contains("nowhere"),
            "{wrong}"
        );
    }

    #[test]
    fn a_robot_is_as_its_table_says() {
        let text = "robot = { id = 'r-1', speed = 2.0, at = [1.0, 2.0], abilities = ['lift'] }";
        let settings = File::parse(text).and_then(Settings::of).unwrap();
        let robot = settings.as_robot().unwrap();
        assert_eq!((robot.speed(), names::robot(robot.id())), (2.0, "r-1".to_owned()));
        let wrong = File::parse("robot = { id = 'r-1', speed = -2.0 }").and_then(Settings::of);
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
