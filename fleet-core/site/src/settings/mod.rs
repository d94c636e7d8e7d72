//! The settings file of a site. The programs, embedded robots and the simulator all read it with this module.
//!
//! ```
//! use fleet_site::settings::{Settings, SettingsFile};
//!
//! let file = SettingsFile::parse("orchestrators = ['north', 'south', 'west']\ntiming.heartbeat = 0.25")?;
//! let settings = Settings::of(file)?;
//! assert_eq!(settings.config.witnesses.len(), 3);
//! assert_eq!(settings.config.heartbeat.as_millis(), 250);
//! # Ok::<(), fleet_site::Wrong>(())
//! ```

mod choices;
mod data;
mod file;
mod prices;
mod robot;
mod succession;
mod timing;

use std::path::{Path, PathBuf};
use std::time::Duration;

pub use choices::{Algorithm, BodyKind, Mode, Scheme, Strategy};
pub use file::{LinkTable, SettingsFile, TlsTable};
use fleet_core::ledger::LeaseTerms;
use fleet_core::movement::Footprint;
use fleet_core::orders::{Right, Rights};
use fleet_core::{Config, CutOff, NodeId, Place, Robot, RobotId, Succession};
use fleet_files::moment::{self, TimeZone};
use fleet_maps::SiteMap;
pub use prices::PricesTable;
pub use robot::RobotTable;
pub use succession::SuccessionTable;
pub use timing::{Assumed, Timing, span};

use crate::resources::{self, ResourceTable};
use crate::round_table::RoundTable;
use crate::tasks::ListsTable;
use crate::traffic::{SiteRules, TrafficTable};
use crate::{Wrong, names};

/// The checked content of a settings file, with the defaults filled in.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Settings {
    /// The fleet's name.
    pub fleet: String,
    /// The number of robots in the fleet, if it is known.
    pub size: Option<usize>,
    /// The settings for a node: witnesses, strategy, timings and chargers. [`witness_config`](Self::witness_config) adds
    /// the resources.
    pub config: Config,
    /// Whether the orchestrators are named. A robot that does not know them asks who they are.
    pub names_orchestrators: bool,
    /// Whether the file names robots as `witnesses`, or leaves their choice to the founding, so that the fleet has no servers.
    pub is_among_robots: bool,
    /// Whether this orchestrator only follows the fleet, and has no vote.
    pub is_observer: bool,
    /// How the fleet replaces its witnesses, if these are robots. [`succession_rules`](Self::succession_rules) makes the rules.
    pub succession: SuccessionTable,
    /// With certificates: what robots may ask of their fleet. [`rights`](Self::rights) makes the rights.
    pub robots_may: Vec<Right>,
    /// What a robot does while it hears no majority of the witnesses.
    pub cut_off: CutOff,
    /// The rounds: tasks that are submitted by a calendar.
    pub rounds: Vec<RoundTable>,
    /// What the columns and words in the site's tables of tasks mean.
    pub lists: ListsTable,
    /// The `on_loss` of tasks that have a load and name none.
    pub on_loss_with_load: fleet_core::OnLoss,
    /// The resources, before they are placed on the map.
    pub resources: Vec<ResourceTable>,
    /// Traffic control, if the site has it. [`traffic_rules`](Self::traffic_rules) makes the rules.
    pub traffic: Option<TrafficTable>,
    /// How this program connects to the others.
    pub link: LinkTable,
    /// Certificates, if there are any.
    pub tls: Option<TlsTable>,
    /// The folder for journals, the audit and waiting reports.
    pub data: PathBuf,
    /// The keys that encrypt the journals, spools and event logs in the data folder.
    pub key_file: Option<PathBuf>,
    /// The site's time zone, for moments that are written without one.
    pub zone: TimeZone,
    /// Whether the zone is named. Otherwise it is that of the machine.
    pub names_zone: bool,
    /// The file of the site's map, if there is one.
    pub map: Option<PathBuf>,
    /// Which orchestrator this is, if it is one.
    pub orchestrator: Option<String>,
    /// The robot, if this is one.
    pub robot: RobotTable,
    /// The lease that follows from `link.assumed`, without and with the time to connect again.
    derived_leases: Option<[LeaseTerms; 2]>,
    /// Whether the file says that traffic control is on, or that it is off.
    states_traffic: bool,
    data_origin: data::Origin,
    is_data_elsewhere: bool,
}

impl Settings {
    /// Reads and checks the settings file at `path`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn read(path: impl AsRef<Path>) -> Result<Self, Wrong> {
        Settings::of(SettingsFile::read(path)?)
    }

    /// Reads and checks the TOML text of a settings file.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        Settings::of(SettingsFile::parse(text)?)
    }

    /// Checks the content of a settings file, and fills in the defaults.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn of(mut file: SettingsFile) -> Result<Self, Wrong> {
        let config = config(&file)?;
        let is_among_robots = !file.witnesses.is_empty() || config.witnesses == fleet_core::Edition::VACANT;
        if !file.round.is_empty() && file.zone.is_none() {
            // Machines in different zones would run each round once for each zone.
            return Err(Wrong::new(
                "zone",
                "is missing: rounds need the site's time zone, as Europe/Berlin",
            ));
        }
        if file.fleet.is_none() && (file.link.discover || file.link.multicast) {
            let why = "is missing: programs that find each other by multicast need a name that no other site on the network \
                       has. Give all of them a line such as `fleet = \"plant-7\"`. A site that has run without a name keeps \
                       its old one with `fleet = \"fleet\"`";
            return Err(Wrong::new("fleet", why));
        }
        file.lists.check()?;
        file.succession.rules(&config.witnesses, file.tls.is_some())?;
        if file.cut_off.works && file.tls.is_some() && !file.robots_may.contains(&Right::Submit) {
            let why = "needs `submit` in robots_may: a group submits what it has done when it is back";
            return Err(Wrong::new("cut_off.works", why));
        }
        if file.size == Some(0) {
            return Err(Wrong::new("size", "a fleet has one robot at least"));
        }
        let states_traffic = file.traffic.is_some();
        file.traffic.take_if(|traffic| traffic.enabled == Some(false));
        if let Some(traffic) = &mut file.traffic {
            traffic.check()?;
            traffic.whole_edges = traffic.whole_edges.or(file.vda5050.map(|_| true));
            // A wrong value must be refused under the key that has it.
            file.robot.footprint(Footprint::new())?;
            // One large robot that is a witness must not close the narrow aisles to all others.
            if file.robot.id.is_none() {
                traffic.roadmap_radius = traffic.roadmap_radius.or(file.robot.radius);
                traffic.roadmap_pose_error = traffic.roadmap_pose_error.or(file.robot.pose_error);
            }
        }
        let zone = moment::zone(file.zone.as_deref()).map_err(|error| Wrong::new("zone", error))?;
        let assumed = file.link.assumed.filter(|_| file.timing.lease.is_none());
        let longer = assumed.and_then(|assumed| assumed.lease_over_tcp(&config));
        let derived_leases = longer.map(|longer| [config.lease, longer]);
        let default = Settings::new(config, zone);
        let (beside, in_file) = file.read_from.unzip();
        let data_origin = data::Origin {
            beside,
            is_given: file.data.is_some(),
            written: file.data.or(in_file.flatten()),
        };
        Ok(Settings {
            derived_leases,
            states_traffic,
            fleet: file.fleet.unwrap_or(default.fleet),
            size: file.size,
            names_orchestrators: !file.orchestrators.is_empty() || is_among_robots,
            is_among_robots,
            is_observer: file.observer,
            succession: file.succession,
            robots_may: file.robots_may,
            cut_off: file.cut_off,
            names_zone: file.zone.is_some(),
            rounds: file.round,
            lists: file.lists,
            on_loss_with_load: file.on_loss_with_load.unwrap_or_default(),
            resources: file.resources,
            traffic: file.traffic,
            link: file.link,
            tls: file.tls,
            data: data_origin.folder(),
            data_origin,
            key_file: file.key_file,
            map: file.map,
            orchestrator: file.orchestrator,
            robot: file.robot,
            ..default
        })
    }

    /// Creates the settings of an empty file, but with this `config` and `zone`.
    fn new(config: Config, zone: TimeZone) -> Self {
        Settings {
            derived_leases: None,
            states_traffic: false,
            data_origin: data::Origin::default(),
            is_data_elsewhere: false,
            fleet: "fleet".into(),
            size: None,
            config,
            names_orchestrators: false,
            is_among_robots: false,
            is_observer: false,
            succession: SuccessionTable::default(),
            robots_may: Vec::new(),
            cut_off: CutOff::default(),
            rounds: Vec::new(),
            lists: ListsTable::NONE,
            on_loss_with_load: fleet_core::OnLoss::default(),
            resources: Vec::new(),
            traffic: None,
            link: LinkTable::default(),
            tls: None,
            data: data::DEFAULT.into(),
            key_file: None,
            zone,
            names_zone: false,
            map: None,
            orchestrator: None,
            robot: RobotTable::default(),
        }
    }

    /// Looks for a program's `own` file, such as its journal, before the program begins a new one. If that is in the folder
    /// that these settings meant to version 0.1, `data` becomes that folder. Only the programs of a site may use this.
    ///
    /// # Errors
    /// If the file is in two folders, or only in one that the settings do not name.
    #[doc(hidden)]
    pub fn find_data(&mut self, own: &str) -> Result<(), Wrong> {
        // A program that has put another folder there knows where its data is.
        if self.data == self.data_origin.folder()
            && let Some(folder) = self.data_origin.find(own)?
        {
            (self.data, self.is_data_elsewhere) = (folder, true);
        }
        Ok(())
    }

    /// Writes down where the data folder with the program's `own` file is, for a later start that forgets to name it. Only
    /// the programs of a site may use this.
    #[doc(hidden)]
    pub fn note_data(&self, own: &str) {
        self.data_origin.note_place(&self.data, own);
    }

    /// Returns the warning for people if [`find_data`](Self::find_data) has chosen another folder.
    #[doc(hidden)]
    pub fn data_warning(&self) -> Option<String> {
        self.is_data_elsewhere.then(|| {
            format!(
                "data: goes on with {}, although a relative folder lies beside the settings file: {}",
                self.data.display(),
                self.data_origin.advice(&self.data)
            )
        })
    }

    /// Returns the data folder for a tool that reads the files of all programs: `data`, unless only the folder that these
    /// settings meant to version 0.1 has a journal.
    #[doc(hidden)]
    pub fn data_to_read(&self) -> PathBuf {
        let has_journal = |folder: &Path| {
            let mut files = std::fs::read_dir(folder).into_iter().flatten().flatten();
            files.any(|file| file.path().extension().is_some_and(|end| end == "journal"))
        };
        let former = self.data_origin.former();
        former
            .filter(|former| has_journal(former) && !has_journal(&self.data))
            .unwrap_or_else(|| self.data.clone())
    }

    /// Returns whether the settings name a map, and say neither that traffic control is on nor that it is off.
    pub const fn lacks_traffic_choice(&self) -> bool {
        self.map.is_some() && self.traffic.is_none() && !self.states_traffic
    }

    /// Reads the map that the settings name, if they name one.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn open_map(&self) -> Result<Option<SiteMap>, Wrong> {
        let map = self.map.as_ref().map(SiteMap::open);
        map.transpose().map_err(|error| Wrong::new("map", error))
    }

    /// Returns `config` with the resources placed on `map`, and with the map's chargers if the settings have none. Only
    /// witnesses need this: robots learn the result.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn witness_config(&self, map: Option<&SiteMap>) -> Result<Config, Wrong> {
        let mut config = self.config.clone();
        config.resources.extend(resources::place(&self.resources, &map)?);
        if let Some(map) = map {
            let marked = resources::chargers_of_map(map, &config.chargers, &config.resources);
            config.chargers.extend(marked.into_iter().map(Place::Point));
        }
        config.check()?;
        Ok(config)
    }

    /// Returns the rules of traffic on `map`, if the settings have the table. Only witnesses need them.
    ///
    /// # Errors
    /// Names the field that is wrong. Also without a map, or if robots cannot stop at a charger or a refuge.
    pub fn traffic_rules(&self, map: Option<&SiteMap>) -> Result<Option<SiteRules>, Wrong> {
        let Some(table) = &self.traffic else {
            return Ok(None);
        };
        let no_map = || Wrong::new("traffic", "needs a map: set `map`, or give --map");
        let map = map.ok_or_else(no_map)?;
        let rules = self.checked_rules(table, map).or_else(|wrong| {
            // The place may be meant for smaller robots. The remarks name those that the stated size cuts off.
            let mut plain = table.clone();
            match plain.roadmap_radius.take().or(plain.roadmap_pose_error.take()) {
                Some(_) => self.checked_rules(&plain, map),
                None => Err(wrong),
            }
        })?;
        Ok(Some(
            rules.with_footprints(&[self.robot.footprint(Footprint::new())?]),
        ))
    }

    fn checked_rules(&self, table: &TrafficTable, map: &SiteMap) -> Result<SiteRules, Wrong> {
        let (rules, config) = (table.rules(map)?, &self.config);
        for (key, places) in [("chargers", &config.chargers), ("refuges", &config.refuges)] {
            for (k, place) in places.iter().enumerate() {
                let wrong = |error| Wrong::new(format!("{key}[{k}]"), error);
                rules.check_stop(*place).map_err(wrong)?;
            }
        }
        Ok(rules)
    }

    /// Checks that robots can be at the chargers and refuges.
    ///
    /// # Errors
    /// Names the first one that is not on the free floor of `map`.
    pub fn check_places(&self, map: &SiteMap) -> Result<(), Wrong> {
        let config = &self.config;
        for (key, places) in [("chargers", &config.chargers), ("refuges", &config.refuges)] {
            for (k, point) in places.iter().filter_map(|place| place.point()).enumerate() {
                let field = format!("{key}[{k}]");
                map.point(None, point)
                    .map_err(|error| Wrong::new(&field, error))?;
                map.check(point.into())
                    .map_err(|error| Wrong::new(&field, error))?;
            }
        }
        Ok(())
    }

    /// Returns how a robot takes part in replacing witnesses. `None` if it does not.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn succession_rules(&self) -> Result<Option<Succession>, Wrong> {
        let rules = self
            .succession
            .rules(&self.config.witnesses, self.tls.is_some())?;
        let is_open = self.config.witnesses == fleet_core::Edition::VACANT;
        if is_open
            && self
                .robot
                .id
                .as_deref()
                .is_some_and(|name| name.starts_with("vacant-seat-"))
        {
            return Err(Wrong::new(
                "robot.id",
                "is the name of a seat without a witness: take another one",
            ));
        }
        if is_open && self.tls.is_some() && self.succession.among.is_none() {
            let why = "is missing: with certificates, name the robots that you trust to become witnesses";
            return Err(Wrong::new("succession.among", why));
        }
        Ok(match (self.is_among_robots, self.names_orchestrators) {
            (true, _) => rules,
            (false, true) => None,
            // It learns its fleet from others, and may find one without servers. It lacks the settings of a witness.
            (false, false) => rules.map(Succession::never_this_robot),
        })
    }

    /// Returns what a witness lets other nodes ask. With certificates, only the `orchestrators` of the access list may give
    /// all orders. Without them nobody's name is proven, so every node may.
    pub fn rights(&self, orchestrators: impl IntoIterator<Item = NodeId>) -> Rights {
        if self.tls.is_none() {
            return Rights::all();
        }
        let trusting = Rights::default().trusting(orchestrators);
        self.robots_may.iter().copied().fold(trusting, Rights::with)
    }

    /// Returns this orchestrator's position in `orchestrators`, from 0, and its id. An observer comes after all of them.
    ///
    /// # Errors
    /// If it is not named, or not among them. For an observer: if it is among them.
    pub fn as_orchestrator(&self) -> Result<(usize, NodeId), Wrong> {
        let name = self.orchestrator.as_deref();
        let name =
            name.ok_or_else(|| Wrong::new("orchestrator", "is missing: give --id, or ORCHESTRATOR_ID"))?;
        let id = NodeId::from_u128(names::id(name).map_err(|error| Wrong::new("orchestrator", error))?);
        let at = self.config.witnesses.iter().position(|witness| *witness == id);
        if self.is_observer {
            let taken = || {
                Wrong::new(
                    "orchestrator",
                    format_args!("'{name}' is a witness: give the observer another name"),
                )
            };
            return at.map_or(Ok((self.config.witnesses.len(), id)), |_| Err(taken()));
        }
        if self.is_among_robots {
            let why = "this fleet has robots as its witnesses: give --observer to follow it without a vote";
            return Err(Wrong::new("orchestrator", why));
        }
        let known: Vec<String> = self.config.witnesses.iter().map(|id| names::node(*id)).collect();
        let unknown = || {
            format!(
                "'{name}' is not among the orchestrators, which are {}. To follow them without a vote, give --observer",
                known.join(", ")
            )
        };
        Ok((at.ok_or_else(|| Wrong::new("orchestrator", unknown()))?, id))
    }

    /// Returns the lease that covers the outage of `link.assumed` and the time to connect again, if that is longer than the
    /// one in [`config`](Self::config). Only witnesses may begin with it: robots take over their lease. `None` too if the
    /// lease was set by hand.
    pub fn lease_over_tcp(&self) -> Option<LeaseTerms> {
        let [derived, longer] = self.derived_leases?;
        (derived == self.config.lease && longer.length() > derived.length()).then_some(longer)
    }

    /// Returns the robot as it starts.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn as_robot(&self) -> Result<Robot, Wrong> {
        let missing = || Wrong::new("robot.id", "is missing: give --id, or ROBOT_ID");
        let id = names::id(self.robot.id.as_deref().ok_or_else(missing)?);
        let id = id.map_err(|error| Wrong::new("robot.id", error))?;
        self.robot.with_id(RobotId::from_u128(id))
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
}

fn config(file: &SettingsFile) -> Result<Config, Wrong> {
    let witnesses = match (&file.orchestrators[..], &file.witnesses[..]) {
        ([], []) if file.succession.require_founding => fleet_core::Edition::VACANT.into(),
        ([], []) => succession::nodes("orchestrators", &["orchestrator-1".to_owned()])?,
        (servers, []) => succession::nodes("orchestrators", servers)?,
        ([], robots) => succession::nodes("witnesses", robots)?,
        _ => {
            let why = "cannot be combined with `orchestrators`: a fleet's witnesses are servers or robots";
            return Err(Wrong::new("witnesses", why));
        }
    };
    let mut config = Config::new(witnesses[0]);
    config.witnesses = witnesses;
    file.timing.apply(file.link.assumed.as_ref(), &mut config)?;
    file.strategy.unwrap_or_default().apply(&mut config);
    file.algorithm.unwrap_or_default().apply(&mut config);
    file.priority.unwrap_or_default().apply(&mut config);
    config.chargers = places(&file.chargers);
    config.charge_below = file.charge_below.map_or(config.charge_below, Into::into);
    config.charge_to = file.charge_to.map_or(config.charge_to, Into::into);
    config.refuges = places(&file.refuges);
    config.bandwidth = file.bandwidth;
    if file.max_tasks == Some(0) {
        return Err(Wrong::new("max_tasks", "must be 1 or more"));
    }
    config.limits.tasks = file.max_tasks.unwrap_or(config.limits.tasks);
    config.check()?;
    Ok(config)
}

fn places(points: &[[f64; 2]]) -> Vec<Place> {
    points.iter().map(|[x, y]| Place::at(*x, *y)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Settings, Wrong> {
        Settings::parse(text)
    }

    #[test]
    fn certificates_take_all_rights_from_robots_but_those_that_are_named() {
        let (open, secure) = ("witnesses = ['a']\n", "witnesses = ['a']\ntls.folder = 'certs'\n");
        let may = |text: &str| {
            let rights = read(text).unwrap().rights([]);
            [Right::Submit, Right::Resume].map(|right| rights.robots_may(right))
        };
        assert_eq!((may(open), may(secure)), ([true; 2], [false; 2]));
        assert_eq!(may(&format!("{secure}robots_may = ['submit']")), [true, false]);
        let rules = |text: &str| read(text).unwrap().succession_rules().unwrap();
        let first = read(open).unwrap().config.witnesses;
        assert_eq!(rules(open), Some(Succession::default()));
        assert_eq!(rules(secure), Some(Succession::default().among(first)));
        assert_eq!(rules(&format!("{open}succession.enabled = false")), None);
        assert_eq!(rules("orchestrators = ['a']"), None);
        assert_eq!(rules(""), Some(Succession::default().never_this_robot()));
    }

    #[test]
    fn mistakes_about_a_fleet_without_servers_are_named() {
        for (text, field) in [
            ("witnesses = ['a']\norchestrators = ['b']", "witnesses"),
            ("witnesses = ['a', '']", "witnesses[1]"),
            ("succession.after = -1.0", "succession.after"),
            ("succession.among = ['']", "succession.among[0]"),
            ("tls.folder = 'certs'\ncut_off.works = true", "cut_off.works"),
        ] {
            assert_eq!(read(text).unwrap_err().field, field);
        }
        let orchestrator = |more: &str| {
            read(&format!("witnesses = ['a']\n{more}"))
                .unwrap()
                .as_orchestrator()
        };
        assert!(
            orchestrator("orchestrator = 'b'")
                .unwrap_err()
                .message
                .contains("--observer")
        );
        assert!(orchestrator("orchestrator = 'a'\nobserver = true").is_err());
        assert_eq!(orchestrator("orchestrator = 'b'\nobserver = true").unwrap().0, 1);
    }

    #[test]
    fn a_misspelt_key_is_refused_by_its_name() {
        for text in [
            "helth = {}",
            "link.helth = 1",
            "robot.helth = 1",
            "timing.helth = 1",
            "traffic.helth = 1",
        ] {
            let wrong = read(text).unwrap_err().to_string();
            assert!(wrong.contains("unknown field `helth`"), "{wrong}");
        }
    }

    #[test]
    fn the_tables_of_programs_are_noted_and_left_to_them() {
        let file = SettingsFile::parse("health.cell = 'north'\nupdate.source = 'usb'\nsize = 3").unwrap();
        assert_eq!(file.keys_of_programs(), ["health", "update"]);
        assert_eq!(Settings::of(file).unwrap().size, Some(3));
    }

    #[test]
    fn only_the_config_of_a_witness_has_the_resources() {
        let door = "[[resources]]\nname = 'door'\nkind = 'door'\nregions = [[1, 2, 3, 4]]\n";
        let settings = read(door).unwrap();
        assert!(settings.config.resources.is_empty());
        assert_eq!(settings.witness_config(None).unwrap().resources[0].name, "door");
        let wrong = read(&format!("{door}level = 'upper'"))
            .unwrap()
            .witness_config(None);
        assert_eq!(wrong.unwrap_err().field, "resources[0].regions[0]");
    }
}
