//! The settings file, as it is written.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use fleet_core::CutOff;
use fleet_core::bandwidth::Bandwidth;
use fleet_core::orders::Right;
use fleet_files::text;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::choices::{Algorithm, Mode, Scheme, Strategy};
use super::robot::RobotTable;
use super::succession::SuccessionTable;
use super::timing::{Assumed, Timing};
use crate::Wrong;
use crate::resources::ResourceTable;
use crate::round_table::RoundTable;
use crate::tasks::ListsTable;
use crate::traffic::TrafficTable;

/// What a settings file can say. Times are in seconds, places in metres.
///
/// Some tables are only for the programs of a site, which [read them](Self::read_with) by types of their own.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct SettingsFile {
    /// The fleet's name.
    pub fleet: Option<String>,
    /// The number of robots in the fleet.
    pub size: Option<usize>,
    /// Who decides which robot does what.
    pub strategy: Option<Strategy>,
    /// How awards are chosen.
    pub algorithm: Option<Algorithm>,
    /// Which task goes first.
    pub priority: Option<Scheme>,
    /// The orchestrators, by name or UUID, in the order in which they lead: one, three or five.
    pub orchestrators: Vec<String>,
    /// The name of this orchestrator: one of `orchestrators`.
    pub orchestrator: Option<String>,
    /// Whether this orchestrator only follows the fleet, and has no vote. Then it may have any other name.
    pub observer: bool,
    /// In place of `orchestrators`, for a fleet without servers: the robots that are its first witnesses.
    pub witnesses: Vec<String>,
    /// How a fleet without servers replaces its witnesses.
    pub succession: SuccessionTable,
    /// With certificates: what robots may ask of their fleet.
    pub robots_may: Vec<Right>,
    /// What a robot does while it hears no majority of the witnesses.
    pub cut_off: CutOff,
    /// The folder for journals, the audit and waiting reports.
    pub data: Option<PathBuf>,
    /// The keys that encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    events: Option<IgnoredAny>,
    /// The site's time zone, as `Europe/Berlin`; by default that of the machine.
    pub zone: Option<String>,
    /// The file of the site's map.
    pub map: Option<PathBuf>,
    placement: Option<IgnoredAny>,
    /// The `on_loss` of tasks that have a load and name none.
    pub on_loss_with_load: Option<fleet_core::OnLoss>,
    /// Where robots can charge.
    pub chargers: Vec<[f64; 2]>,
    /// The level of the battery below which an idle robot goes to charge. Default: 0.25.
    pub charge_below: Option<f64>,
    /// The level to which robots charge. Default: 0.9.
    pub charge_to: Option<f64>,
    /// Where robots retreat to that were cut off and lost their task.
    pub refuges: Vec<[f64; 2]>,
    /// How this program connects to the others.
    pub link: LinkTable,
    /// The program's certificate. Without one, links are not encrypted.
    pub tls: Option<TlsTable>,
    /// The bytes that a robot may send each second.
    pub bandwidth: Bandwidth,
    /// The rounds: tasks that are submitted by a calendar.
    pub round: Vec<RoundTable>,
    /// What the columns and words in the site's tables of tasks mean.
    pub lists: ListsTable,
    /// Timings other than the defaults.
    pub timing: Timing,
    /// The most tasks that a witness keeps, ended ones included. Default: a million.
    pub max_tasks: Option<usize>,
    /// The robot that this program runs.
    pub robot: RobotTable,
    health: Option<IgnoredAny>,
    /// Where metrics and probes are served, as `ADDRESS:PORT`.
    pub metrics: Option<String>,
    ros2: Option<IgnoredAny>,
    update: Option<IgnoredAny>,
    reports: Option<IgnoredAny>,
    webhook: Option<IgnoredAny>,
    pub(super) vda5050: Option<IgnoredAny>,
    /// Bays, doors, lifts, zones, docks and chargers that robots take turns at.
    pub resources: Vec<ResourceTable>,
    /// Traffic control. Without this table, robots do not avoid each other.
    pub traffic: Option<TrafficTable>,
}

/// How a program is connected.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct LinkTable {
    /// The program's part in Zenoh's network. By default it is a peer, but an orchestrator is a router if its
    /// robots choose for themselves.
    pub mode: Option<Mode>,
    /// Where others can connect.
    pub listen: Vec<String>,
    /// Whom to connect to: the orchestrators, in the order of `orchestrators`, or routers.
    pub connect: Vec<String>,
    /// Seconds between two attempts to connect.
    pub retry: Option<f64>,
    /// Silence of this program after which the other end gives up the link.
    pub lease: Option<f64>,
    /// Whether the program finds the others of its fleet on the local network, and keeps QUIC links with them.
    pub discover: bool,
    /// Hosts through which the program finds the others where multicast is blocked.
    pub seeds: Vec<String>,
    /// The UDP port on which the programs of this fleet find each other.
    pub discovery_port: Option<u16>,
    /// Whether Zenoh's own scouting looks for peers on the local network. Prefer `discover`.
    pub multicast: bool,
    /// Whether programs tell each other the addresses of further programs. Prefer `seeds`.
    pub gossip: bool,
    /// The size of the system's send buffer for each link, in bytes.
    pub send_buffer: Option<u32>,
    /// The size of the system's receive buffer for each link, in bytes.
    pub receive_buffer: Option<u32>,
    /// Bytes that are sent together.
    pub batch: Option<u16>,
    /// The worst expected link. All timings follow from it, except those that `[timing]` sets.
    pub assumed: Option<Assumed>,
}

impl LinkTable {
    /// Returns whether the program keeps QUIC links with the others that it finds, by multicast or through seeds.
    pub const fn discovers(&self) -> bool {
        self.discover || !self.seeds.is_empty()
    }

    /// Returns whether the program opens links by itself, because it has addresses or looks for them.
    pub const fn reaches_out(&self) -> bool {
        !self.connect.is_empty() || self.multicast || self.discovers()
    }
}

/// Where a program finds its certificate.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct TlsTable {
    /// The folder that `fleetctl certs issue` has filled, with `node.pem`, `node.key`, `authority.pem` and `access.json`.
    pub folder: PathBuf,
}

impl TlsTable {
    /// Creates the table for the certificate in `folder`.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        TlsTable {
            folder: folder.into(),
        }
    }
}

impl SettingsFile {
    /// Reads the file at `path`. The map and the tasks of rounds are looked for beside it.
    ///
    /// # Errors
    /// Names the file, and the line and field that are wrong.
    pub fn read(path: impl AsRef<Path>) -> Result<Self, Wrong> {
        Ok(Self::read_with::<IgnoredAny>(path.as_ref())?.0)
    }

    /// Like [`read`](Self::read), and reads the same text as a `T` too, for the tables that only programs use.
    ///
    /// # Errors
    /// Names the file, and the line and field that are wrong.
    pub fn read_with<T: DeserializeOwned>(path: &Path) -> Result<(Self, T), Wrong> {
        let wrong = |error: &dyn Display| Wrong::new(path.display().to_string(), error);
        let bytes = std::fs::read(path).map_err(|error| wrong(&error))?;
        let text = text::decode(&bytes).map_err(|error| wrong(&error))?;
        let (mut file, more) = Self::parse_with(&text.text).map_err(|error| wrong(&error.message))?;
        let beside = file
            .map
            .as_ref()
            .zip(path.parent())
            .map(|(map, folder)| folder.join(map));
        file.map = beside.filter(|map| map.exists()).or(file.map);
        for round in &mut file.round {
            round.tasks = path.with_file_name(&round.tasks);
        }
        Ok((file, more))
    }

    /// Parses the TOML text of a settings file.
    ///
    /// # Errors
    /// Names the line and field that are wrong.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        from_toml(text)
    }

    /// Like [`parse`](Self::parse), and parses the same text as a `T` too.
    ///
    /// # Errors
    /// Names the line and field that are wrong.
    pub fn parse_with<T: DeserializeOwned>(text: &str) -> Result<(Self, T), Wrong> {
        Ok((from_toml(text)?, from_toml(text)?))
    }

    /// Returns the keys in this file that only the programs of a site act on.
    pub fn keys_of_programs(&self) -> Vec<&'static str> {
        let keys = [
            ("events", self.events.is_some()),
            ("placement", self.placement.is_some()),
            ("health", self.health.is_some()),
            ("metrics", self.metrics.is_some()),
            ("ros2", self.ros2.is_some()),
            ("update", self.update.is_some()),
            ("reports", self.reports.is_some()),
            ("vda5050", self.vda5050.is_some()),
            ("robot.body", self.robot.body.is_some()),
            ("robot.socket", self.robot.socket.is_some()),
            ("robot.silence", self.robot.silence.is_some()),
            ("robot.origin", self.robot.origin.is_some()),
            ("robot.goal_tolerance", self.robot.goal_tolerance.is_some()),
            ("robot.acceleration", self.robot.acceleration.is_some()),
            ("robot.turning_rate", self.robot.turning_rate.is_some()),
            ("robot.log", self.robot.log.is_some()),
            ("robot.pose_log", self.robot.pose_log.is_some()),
        ];
        Vec::from_iter(keys.into_iter().filter_map(|(key, is_set)| is_set.then_some(key)))
    }
}

fn from_toml<T: DeserializeOwned>(text: &str) -> Result<T, Wrong> {
    // Settings that were copied from a web page have no-break spaces, which nobody can see.
    toml::from_str(text)
        .or_else(|_| toml::from_str(&text.replace('\u{a0}', " ")))
        .map_err(|error| Wrong::new("", error))
}
