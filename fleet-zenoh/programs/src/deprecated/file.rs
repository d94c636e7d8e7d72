//! The settings file and its tables, as types that cannot get new keys.

use std::path::{Path, PathBuf};

use fleet_core::{Abilities, BatterySpec};
use fleet_site::resources::ResourceTable;
use fleet_site::rounds::RoundTable;
use fleet_site::settings::{self as site, Assumed, Mode, SettingsFile, Timing};
use serde::Deserialize;

use super::choices::{Algorithm, Scheme, Strategy};
use crate::Wrong;
use crate::placement::PlacementTable;
use crate::setup::{self, EventsTable, HealthTable, Ros2Table, Tables};

/// What a settings file can say. Times are in seconds, places in metres.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[deprecated(note = "use `setup::Settings::open` or `fleet_site::settings::SettingsFile`")]
pub struct File {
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
    /// The folder for journals, the audit and waiting reports.
    pub data: Option<PathBuf>,
    /// The keys that encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    /// The event log, and traces.
    pub events: EventsTable,
    /// The site's time zone, as `Europe/Berlin`; by default that of the machine.
    pub zone: Option<String>,
    /// The file of the site's map.
    pub map: Option<PathBuf>,
    /// Where components run.
    pub placement: PlacementTable,
    /// Where robots can charge.
    pub chargers: Vec<[f64; 2]>,
    /// Where robots retreat to that were cut off and lost their task.
    pub refuges: Vec<[f64; 2]>,
    /// How this program connects to the others.
    pub link: LinkTable,
    /// The program's certificate. Without one, links are not encrypted.
    pub tls: Option<TlsTable>,
    /// The bytes that a robot may send each second.
    pub bandwidth: fleet_core::bandwidth::Bandwidth,
    /// The rounds: tasks that are submitted by a calendar.
    pub round: Vec<RoundTable>,
    /// Timings other than the defaults.
    pub timing: Timing,
    /// The robot that this program runs.
    pub robot: RobotTable,
    /// The table `health`: the checks of this program.
    pub health: HealthTable,
    /// Where metrics and probes are served, as `ADDRESS:PORT`.
    pub metrics: Option<String>,
    /// How ROS 2 is reached; without it a program has no topics.
    pub ros2: Option<Ros2Table>,
    /// How the robot takes updates; without it the robot installs nothing.
    pub update: Option<crate::update::UpdateTable>,
    /// Where logs are sent. Without this table they stay on the machine.
    pub reports: Option<ReportsTable>,
    /// Bays, doors, lifts, zones, docks and chargers that robots take turns at.
    pub resources: Vec<ResourceTable>,
}

/// How a program is connected.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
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
    /// Whether peers are looked for on the local network.
    pub multicast: bool,
    /// Whether programs tell each other the addresses of further programs.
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

/// Where a program finds its certificate.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub struct TlsTable {
    /// The folder that `fleetctl certs issue` has filled, with `node.pem`, `node.key`, `authority.pem` and `access.json`.
    pub folder: PathBuf,
}

/// What a robot's program moves.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub enum BodyKind {
    /// A body that exists only in the program
    #[default]
    Simulated,
    /// A robot of ROS 2, by its action NavigateToPose
    Ros2,
}

/// The table `[robot]` of a settings file.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[deprecated(note = "use the type of this name in `fleet_site::settings`")]
pub struct RobotTable {
    /// The robot's name or UUID.
    pub id: Option<String>,
    /// What moves; by default nothing does, and the body is simulated.
    pub body: Option<BodyKind>,
    /// The robot's speed for planning, in metres a second.
    pub speed: Option<f64>,
    /// Where the robot starts: x and y in metres.
    pub at: Option<[f64; 2]>,
    /// The level of the map that it is on at first.
    pub level: Option<String>,
    /// The named place where it is at first, in place of `at` and `level`.
    pub site: Option<String>,
    /// What the robot can do. Tasks name these abilities in `needs`.
    pub abilities: Abilities,
    /// What the robot can carry, in up to four dimensions.
    pub capacity: Vec<f64>,
    /// The robot's battery. Without one, the robot never charges.
    pub battery: Option<BatterySpec>,
    /// Seconds in which the simulated body charges from empty to full.
    pub charging_time: Option<f64>,
    /// The file to which the robot appends its execution log.
    pub log: Option<PathBuf>,
    /// Seconds that the robot has to finish its current task when it is told to stop.
    pub drain_within: Option<f64>,
}

/// What a settings file says of reports.
#[derive(Clone, Debug, Deserialize)]
#[serde(from = "setup::ReportsTable")]
#[deprecated(note = "write `[reports]` into the text for `setup::Settings`")]
pub struct ReportsTable {
    /// A folder, or `s3://bucket/prefix`.
    pub to: String,
    /// The highest rate of sending, in bytes a second.
    pub rate: u32,
    /// The most bytes of reports that wait on disk. Beyond that the oldest are dropped.
    pub keep: u64,
    /// Seconds between two reports.
    pub every: f64,
}

impl File {
    /// Reads the file at `path`.
    ///
    /// # Errors
    /// Names the file, and the line and field that are wrong.
    pub fn read(path: &Path) -> Result<Self, Wrong> {
        let (read, mut file) = SettingsFile::read_with::<File>(path)?;
        (file.map, file.round) = (read.map, read.round);
        file.placement.look_beside(path);
        Ok(file)
    }

    /// Parses the TOML text of a settings file.
    ///
    /// # Errors
    /// Names the line and field that are wrong.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        Ok(SettingsFile::parse_with(text)?.1)
    }

    pub(super) fn split(self) -> (SettingsFile, Tables) {
        let (mut file, mut tables) = (SettingsFile::default(), Tables::default());
        copy!(self => file: fleet size orchestrators orchestrator data key_file zone map chargers refuges);
        copy!(self => file: link bandwidth round timing robot metrics resources);
        copy!(self => file, optional: strategy algorithm priority tls);
        copy!(self => tables: events placement health ros2 update);
        copy!(self => tables, optional: reports);
        (file, tables)
    }
}

/// Converts a table between its frozen and its working type, in both directions.
macro_rules! convert {
    ($frozen:ty, $working:ty: $($field:ident)+ $(, optional: $optional:ident)?) => {
        convert!($frozen => $working: $($field)+ $(, optional: $optional)?);
        convert!($working => $frozen: $($field)+ $(, optional: $optional)?);
    };
    ($from:ty => $to:ty: $($field:ident)+ $(, optional: $optional:ident)?) => {
        impl From<$from> for $to {
            fn from(from: $from) -> Self {
                let mut to = Self::default();
                copy!(from => to: $($field)+);
                $(copy!(from => to, optional: $optional);)?
                to
            }
        }
    };
}

convert!(LinkTable, site::LinkTable:
    mode listen connect retry lease multicast gossip send_buffer receive_buffer batch assumed);
convert!(RobotTable, site::RobotTable:
    id speed at level site abilities capacity battery charging_time log drain_within, optional: body);

impl From<TlsTable> for site::TlsTable {
    fn from(table: TlsTable) -> Self {
        Self::new(table.folder)
    }
}

impl From<site::TlsTable> for TlsTable {
    fn from(table: site::TlsTable) -> Self {
        TlsTable { folder: table.folder }
    }
}

impl From<BodyKind> for site::BodyKind {
    fn from(kind: BodyKind) -> Self {
        match kind {
            BodyKind::Simulated => Self::Simulated,
            BodyKind::Ros2 => Self::Ros2,
        }
    }
}

impl From<site::BodyKind> for BodyKind {
    fn from(kind: site::BodyKind) -> Self {
        match kind {
            site::BodyKind::Ros2 => Self::Ros2,
            _ => Self::Simulated,
        }
    }
}

impl From<ReportsTable> for setup::ReportsTable {
    fn from(table: ReportsTable) -> Self {
        Self {
            to: table.to,
            rate: table.rate,
            keep: table.keep,
            every: table.every,
        }
    }
}

impl From<setup::ReportsTable> for ReportsTable {
    fn from(table: setup::ReportsTable) -> Self {
        Self {
            to: table.to,
            rate: table.rate,
            keep: table.keep,
            every: table.every,
        }
    }
}
