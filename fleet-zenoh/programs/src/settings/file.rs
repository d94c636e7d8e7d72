//! The settings file.

use std::path::{Path, PathBuf};
use std::time::Duration;

use fleet_core::pattern::LinkBudget;
use fleet_core::{Abilities, BatterySpec, Config};
use fleet_files::text;
use serde::Deserialize;

use super::events::EventsTable;
use super::health::HealthTable;
use super::reports::ReportsTable;
use super::ros2::Ros2Table;
use crate::Wrong;
use crate::choices::{Algorithm, Scheme, Strategy};
use crate::placement::PlacementTable;

/// What a settings file can say. Times are in seconds, places in metres.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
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
    pub round: Vec<super::RoundTable>,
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
    pub resources: Vec<super::ResourceTable>,
}

/// How a program is connected.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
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

/// What is assumed of the worst link between a robot and an orchestrator, as a [`LinkBudget`].
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Assumed {
    /// Longest time from a question to its answer, in seconds.
    pub round_trip: f64,
    /// Share of frames that are lost.
    pub loss: f64,
    /// Longest time in which nothing gets through, in seconds.
    pub outage: f64,
    /// The accepted chance, at each renewal, of losing a lease because answers are missing.
    pub risk: Option<f64>,
}

impl Assumed {
    /// Sets all timings.
    pub(super) fn apply(&self, config: &mut Config) -> Result<(), Wrong> {
        let budget = LinkBudget {
            round_trip: span("link.assumed.round_trip", self.round_trip)?,
            loss: self.loss,
            outage: span("link.assumed.outage", self.outage)?,
            risk: self.risk.unwrap_or(LinkBudget::SITE.risk),
        };
        budget
            .apply(config)
            .map_err(|invalid| Wrong::from(invalid).within("link.assumed"))
    }
}

/// Where a program finds its certificate.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsTable {
    /// The folder that `fleetctl certs issue` has filled, with `node.pem`, `node.key`, `authority.pem` and `access.json`.
    pub folder: PathBuf,
}

/// The role of a program in Zenoh's network.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    /// Talks to all that it is linked with.
    Peer,
    /// Talks to one router or peer at a time.
    Client,
    /// Forwards the messages of other programs.
    Router,
}

/// Timings: as the fields of [`Config`], in seconds.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[allow(missing_docs)] // they are documented there
pub struct Timing {
    pub heartbeat: Option<f64>,
    pub lease: Option<f64>,
    pub stopping: Option<f64>,
    pub suspicion: Option<f64>,
    pub degrade: Option<f64>,
    pub restore: Option<f64>,
    pub gather: Option<f64>,
    pub auction: Option<f64>,
    pub retry: Option<f64>,
    pub reoffer: Option<f64>,
    pub settle: Option<f64>,
    pub commit: Option<f64>,
    pub absence: Option<f64>,
    pub keep: Option<f64>,
    pub remember: Option<f64>,
}

impl Timing {
    /// What is said, and what it sets; the lease is set elsewhere.
    pub(super) fn spans<'a>(
        &self,
        config: &'a mut Config,
    ) -> [(&'static str, Option<f64>, &'a mut Duration); 14] {
        [
            ("heartbeat", self.heartbeat, &mut config.heartbeat),
            ("stopping", self.stopping, &mut config.stopping),
            ("suspicion", self.suspicion, &mut config.suspicion),
            ("degrade", self.degrade, &mut config.degrade),
            ("restore", self.restore, &mut config.restore),
            ("gather", self.gather, &mut config.gather),
            ("auction", self.auction, &mut config.auction),
            ("retry", self.retry, &mut config.retry),
            ("reoffer", self.reoffer, &mut config.reoffer),
            ("settle", self.settle, &mut config.settle),
            ("commit", self.commit, &mut config.commit),
            ("absence", self.absence, &mut config.absence),
            ("keep", self.keep, &mut config.keep),
            ("remember", self.remember, &mut config.remember),
        ]
    }
}

/// What a robot's program moves.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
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

impl File {
    /// Reads the file at `path`.
    ///
    /// # Errors
    /// Names the file, and the line and field that are wrong.
    pub fn read(path: &Path) -> Result<Self, Wrong> {
        let wrong = |error: &dyn std::fmt::Display| Wrong::new(path.display().to_string(), error);
        let bytes = std::fs::read(path).map_err(|error| wrong(&error))?;
        let text = text::decode(&bytes).map_err(|error| wrong(&error))?;
        let mut file = File::parse(&text.text).map_err(|error| wrong(&error.message))?;
        let beside = file
            .map
            .as_ref()
            .zip(path.parent())
            .map(|(map, folder)| folder.join(map));
        file.map = beside.filter(|map| map.exists()).or(file.map);
        for round in &mut file.round {
            round.tasks = path.with_file_name(&round.tasks);
        }
        file.placement.look_beside(path);
        Ok(file)
    }

    /// Parses the TOML text of a settings file.
    ///
    /// # Errors
    /// Names the line and field that are wrong.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        // Settings that were copied from a web page have no-break spaces, which nobody can see.
        toml::from_str(text)
            .or_else(|_| toml::from_str(&text.replace('\u{a0}', " ")))
            .map_err(|error| Wrong::new("", error))
    }
}

/// So many seconds.
pub(crate) fn span(field: &str, seconds: f64) -> Result<Duration, Wrong> {
    Duration::try_from_secs_f64(seconds).map_err(|_| {
        Wrong::new(
            field,
            format_args!("must be seconds, 0 or more, but is {seconds}"),
        )
    })
}
