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
    /// The fleet's *name* (see `docs/src/interfaces.md#names`), which separates it from other fleets. With
    /// certificates, the default changes to the fleet that they name. The default is `fleet`.
    pub fleet: Option<String>,
    /// How many robots `status` should expect. Retired robots are subtracted. The default is unknown.
    pub size: Option<usize>,
    /// Who decides which robot does what. The *strategies* (see `docs/src/strategies.md`) are `centralized`,
    /// `distributed` and `hybrid`. The default is `centralized`.
    pub strategy: Option<Strategy>,
    /// How the leader awards tasks, which applies only to `centralized`. With `auction-based`, the lowest bid goes
    /// first. With `auction-regret`, the task that would lose most without its best bidder goes first. With
    /// `plan-based`, there are *no bids* (see `docs/src/auction.md#by-plan-instead-of-bids`). The default is
    /// `auction-based`.
    pub algorithm: Option<Algorithm>,
    /// Which task goes first. `urgency-based` orders tasks by priority and then by age, and gives lower priorities
    /// a share of the work. `fixed-classes` orders them by priority alone, `earliest-due` by `due`, and `slack`
    /// by `due` minus the service time. The default is `urgency-based`.
    pub priority: Option<Scheme>,
    /// The names or UUIDs of one, three or five orchestrators. If they reach the robots equally well, the first *leads*
    /// (see `docs/src/concepts.md#leading-and-forgetting`). The default is `["orchestrator-1"]`.
    pub orchestrators: Vec<String>,
    /// This program's own name in `orchestrators`.
    pub orchestrator: Option<String>,
    /// Whether this orchestrator only follows the fleet, and *does not vote* (see
    /// `docs/src/alone.md#watch-it-from-a-laptop`). Its name must then not be in `orchestrators`. The default is
    /// `false`.
    pub observer: bool,
    /// The robots that are the first witnesses of a *fleet without a server* (see `docs/src/alone.md`). Give them in
    /// place of `orchestrators`.
    pub witnesses: Vec<String>,
    /// How a fleet without servers replaces its witnesses.
    pub succession: SuccessionTable,
    /// With certificates, the *commands that robots may give* (see `docs/src/security.md#commands-from-robots`). You
    /// can list `submit`, `cancel`, `halt`, `resume` and `list`. The default is `[]`.
    pub robots_may: Vec<Right>,
    /// What a robot does while it hears no majority of the witnesses.
    pub cut_off: CutOff,
    /// The folder for journals, the audit and waiting uploads. A relative folder lies *beside the settings file* (see
    /// `docs/src/deploy.md#the-data-folder`). The default is `fleet-data`.
    ///
    /// [`read`](Self::read) keeps the file's value apart. A folder that you put here overrides it, and counts from the
    /// working folder, as `--data` does.
    pub data: Option<PathBuf>,
    /// The folder of the file that was [read](Self::read), and its own `data`. That leaves the field `data` to flags.
    #[serde(skip)]
    pub(super) read_from: Option<(PathBuf, Option<PathBuf>)>,
    /// The file with the keys for *encryption at rest* (see `docs/src/security.md#encryption-at-rest`). `FLEET_KEY` can
    /// hold them instead.
    ///
    /// These keys encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    events: Option<IgnoredAny>,
    /// The time zone, such as `Europe/Berlin`, for times that have no offset. Rounds need this key. The default is the
    /// system's.
    pub zone: Option<String>,
    /// The site's *map file* (see `docs/src/maps.md`). Programs look for it first beside the settings file. By default,
    /// robots drive in straight lines.
    pub map: Option<PathBuf>,
    placement: Option<IgnoredAny>,
    /// The `on_loss` of exclusive tasks that have a *load* (see `docs/src/live.md#recover-a-stranded-load`) and name no
    /// `on_loss` themselves. With `retry`, this holds for all tasks. The default is `resume`.
    pub on_loss_with_load: Option<fleet_core::OnLoss>,
    /// Where robots charge, as `[[x, y], ...]`. A site without chargers uses *those of the map* (see
    /// `docs/src/maps.md#parking-places-and-chargers`). The default is `[]`.
    pub chargers: Vec<[f64; 2]>,
    /// The level of the battery, from 0 to 1, below which an idle robot *goes to charge* (see
    /// `docs/src/traffic.md#charging`). The default is 0.25.
    pub charge_below: Option<f64>,
    /// The level to which robots charge, which must be at least `charge_below`. The *settings of the fleet* (see
    /// `docs/src/settings.md#settings-of-the-fleet`) can give a robot its own levels. The default is 0.9.
    pub charge_to: Option<f64>,
    /// Where robots wait after they were cut off at a task with `alone = "retreat"`. Without a refuge, they stay where
    /// they are. The default is `[]`.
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
    /// The most tasks that an orchestrator keeps, *including ended tasks* (see
    /// `docs/src/settings.md#storage-limits-of-a-site`). The default is 1,000,000.
    pub max_tasks: Option<usize>,
    /// The robot that this program runs.
    pub robot: RobotTable,
    health: Option<IgnoredAny>,
    /// The `ADDRESS:PORT` at which the program serves *metrics and probes* (see `docs/src/interfaces.md#metrics`). A
    /// bare port means loopback.
    pub metrics: Option<String>,
    ros2: Option<IgnoredAny>,
    update: Option<IgnoredAny>,
    reports: Option<IgnoredAny>,
    webhook: Option<IgnoredAny>,
    pub(super) vda5050: Option<IgnoredAny>,
    /// Bays, doors, lifts, zones, docks and chargers that robots take turns at.
    pub resources: Vec<ResourceTable>,
    /// Traffic control. Without it, robots do not avoid each other. A site with a map and several real robots must have
    /// this table, if only to say `enabled = false`.
    pub traffic: Option<TrafficTable>,
}

/// How a program is connected.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct LinkTable {
    /// The program's role in Zenoh's network. A `peer` talks to all linked programs, and a `client` to one at a time. A
    /// `router` also forwards. Under `distributed` and `hybrid`, the default of orchestrators without certificates
    /// changes to `router`. The default is `peer`.
    pub mode: Option<Mode>,
    /// Where others connect, as `quic/ADDRESS:PORT`. The port is one of UDP. For a link over *TCP* (see
    /// `fleet-zenoh/README.md#links-over-quic`), write `tcp/`, or with certificates `tls/`. The default is `[]`.
    pub listen: Vec<String>,
    /// The addresses of the orchestrators or routers to connect to. On an orchestrator, list all orchestrators in the
    /// order of `orchestrators`. A program skips its own address. The default is `[]`.
    pub connect: Vec<String>,
    /// Whether every machine on the network may give orders. Without *certificates* (see
    /// `docs/src/security.md#set-up-certificates`), a program listens, discovers and serves HTTP beyond loopback only if this
    /// is set. The default is `false`.
    pub trusted_network: bool,
    /// The seconds between two attempts to connect. The default is 0.25.
    pub retry: Option<f64>,
    /// How many seconds this program may be silent until the **other end** drops the link. If round trips take more
    /// than 0.5 s, set 3 or more at both ends. The default is 1.
    pub lease: Option<f64>,
    /// Whether the program *finds the other programs* (see `docs/src/alone.md#let-robots-find-each-other`) by
    /// multicast, and keeps QUIC links with them. The default is `false`.
    pub discover: bool,
    /// The hosts that the program asks to find the other programs, which helps where multicast is blocked. Give each as
    /// `HOST` or `HOST:PORT`. The default is `[]`.
    pub seeds: Vec<String>,
    /// The UDP port for multicast and seeds. A program also takes the next port, so the ports of two fleets on one
    /// machine must be equal or differ by two. The default is 7440.
    pub discovery_port: Option<u16>,
    /// Whether Zenoh's own scouting looks for peers, and links them over TCP. Prefer `link.discover`, because scouting
    /// misses an interface that comes late or changes its address. The default is `false`.
    pub multicast: bool,
    /// Whether programs pass on the addresses of further programs. Prefer `link.seeds`, because links made by gossip
    /// are not restored after a break. Certificates must *name addresses* (see
    /// `docs/src/security.md#set-up-certificates`). The default is `false`.
    pub gossip: bool,
    /// The size of each TCP socket's send buffer, in bytes. Lower it on *slow links* (see
    /// `fleet-zenoh/README.md#slow-links`). The default is the system's.
    pub send_buffer: Option<u32>,
    /// The size of each TCP socket's receive buffer, in bytes. Lower it on slow links too. The default is the system's.
    pub receive_buffer: Option<u32>,
    /// How many bytes are sent together. The default is 65,535.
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
    /// The folder of this program's *certificate* (see `docs/src/security.md`). By default, links are not encrypted.
    ///
    /// `fleetctl certs issue` fills it with `node.pem`, `node.key`, `authority.pem` and `access.json`.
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
    /// Reads the file at `path`. The data folder, the map and the tasks of rounds are looked for beside it.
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
        // Nothing can lie beside a pipe, or beside the standard input.
        let is_in_folder = path.is_file() && !path.starts_with("/dev/fd") && path != Path::new("/dev/stdin");
        if let Some(folder) = path.parent().filter(|_| is_in_folder) {
            file.read_from = Some((folder.to_owned(), file.data.take()));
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
