//! A site's own files as a scenario: its settings, its task list, and the settings of its robots.

mod file;
mod plane;
mod robots;
mod work;

use std::path::{Path, PathBuf};
use std::time::Duration;

use fleet_core::{Config, Place};
use fleet_files::recurrence::Timestamp;
use fleet_maps::SiteMap;
use fleet_site::traffic::{SiteRules, TrafficTable, sizes};

use self::file::File;
use self::plane::Plane;
use self::robots::Fleet;
use self::work::Work;
use super::source::Source;
use super::{Options, Origin, ReadError, movingai};
use crate::scenario::{
    Area, Deployment, Network, Operations, Regions, Scenario, Setting, Settings, Site, Traffic,
};

/// Keys that only the settings of a site have.
const OF_SITES: [&str; 6] = ["fleet", "size", "orchestrators", "orchestrator", "link", "tls"];
/// Keys of which every scenario has one.
const OF_SCENARIOS: [&str; 4] = ["robots", "task", "tasks", "open_floor"];

/// What the command line adds to the settings of a site.
pub(crate) struct Additions {
    pub(crate) task_list: Option<PathBuf>,
    pub(crate) robot_files: Vec<PathBuf>,
    pub(crate) map: Option<PathBuf>,
    pub(crate) start: Option<String>,
    /// The time in which rounds come due.
    pub(crate) duration: Option<Duration>,
    /// Gives the day to times without one, and tells which round is next.
    pub(crate) now: Timestamp,
}

/// A site, ready to be simulated.
pub(crate) struct Simulated {
    pub(crate) scenario: Scenario,
    pub(crate) site: Option<Site>,
    /// The position of the floor's origin at the site.
    pub(crate) corner: fleet_core::Point,
    pub(crate) operations: Operations,
}

impl Additions {
    /// Whether there is one that no other kind of file takes.
    pub(crate) fn need_a_site(&self) -> bool {
        self.task_list.is_some() || !self.robot_files.is_empty() || self.map.is_some() || self.start.is_some()
    }
}

/// Whether the file at `path` has the settings of a site. Scenarios and some maps are TOML too.
pub(crate) fn is_settings(path: &Path, additions: &Additions, options: &Options) -> bool {
    let is_toml = path
        .extension()
        .is_some_and(|end| end.eq_ignore_ascii_case("toml"));
    // A pipe cannot be read twice.
    let source = (is_toml && path.is_file()).then(|| Source::open(path).ok());
    let Some(source) = source.flatten() else {
        return is_toml && additions.need_a_site();
    };
    let Some(table) = keys(&source) else {
        return additions.need_a_site();
    };
    let has = |keys: &[&str]| keys.iter().any(|key| table.contains_key(*key));
    let is_map = fleet_maps::Format::of(source.text.as_bytes()).is_some();
    let is_asked_for = additions.need_a_site() || options.robots.is_some() || options.tasks.is_some();
    has(&OF_SITES) || (is_asked_for && !is_map && !has(&OF_SCENARIOS))
}

/// Reads the settings at `path`, and the files that they and `additions` name.
///
/// # Errors
/// What a site would refuse, and tasks that none of the robots can do.
pub(crate) fn read(path: &Path, additions: &Additions, options: &Options) -> Result<Simulated, ReadError> {
    let file = File::read(path)?;
    let (settings, seed) = (&file.settings, options.seed.unwrap_or(0));
    let map = open_map(&file, additions.map.as_deref())?;
    let config = settings
        .witness_config(map.as_ref())
        .map_err(|wrong| file.wrong(wrong))?;
    let rules = settings
        .traffic_rules(map.as_ref())
        .map_err(|wrong| file.wrong(wrong))?;
    let fleet = Fleet::read(&file, &additions.robot_files, map.as_ref())?;
    let work = Work::read(&file, additions, map.as_ref(), &|name| fleet.has(name))?;

    let plane = match map {
        Some(map) => Plane::of_map(map),
        None => Plane::around(places(&config).chain(work.places()).chain(fleet.places())),
    };
    let regions = Regions::on(&plane.floor, plane.site.as_ref());
    let area = Area::region(&regions, regions.largest());
    if area.is_empty() {
        return Err(file.origin("map").wrong("has no free floor"));
    }
    let mut notes = plane.notes();
    let robots = fleet.robots(options.robots, &plane, &regions, area.clone(), seed)?;
    let (robots, footprints, bodies): (Vec<_>, Vec<_>, Vec<_>) = robots.into_iter().collect();
    let mut tasks = work.tasks(&plane, &regions, &robots)?;
    if let Some(count) = options.tasks.or(work.is_none().then_some(movingai::TASKS)) {
        notes.push(format!(
            "{count} tasks are drawn at random: give your own with --tasks FILE"
        ));
        tasks.extend(movingai::tasks(&file.source, area, seed, count, options.kind)?);
    }
    tasks.sort_by_key(|timed| timed.at);
    notes.extend(rules.as_ref().and_then(|rules| work.off_roadmap(rules)));
    notes.extend(work.notes);

    let traffic = match (&settings.traffic, rules, &plane.site) {
        (Some(table), Some(rules), Some(site)) => traffic(table, rules, site),
        _ => Traffic::default(),
    };
    let traffic = Traffic {
        footprints,
        ..traffic
    };
    let config = plane.config(config);
    let scenario = Scenario {
        chargers: config.chargers.iter().filter_map(|place| place.point()).collect(),
        network: network(&file),
        deployment: Deployment {
            pattern: None,
            servers: config.witnesses.clone(),
            config,
        },
        settings: choices(&file),
        seed,
        notes,
        ..Scenario::calm(&settings.fleet, plane.floor, robots, tasks)
    };
    Ok(Simulated {
        scenario,
        site: plane.site,
        corner: plane.corner,
        operations: Operations::of_site(traffic, bodies),
    })
}

/// The site's table, in the points of the scenario. `rules` have its defaults, and have checked its places.
fn traffic(table: &TrafficTable, rules: SiteRules, site: &Site) -> Traffic {
    let point = |name: &str| site.place(name).ok();
    Traffic {
        control: true,
        radius: Some(table.radius_on(site.map())),
        tolerance: table.tolerance.or(Some(sizes(rules.rules()).1)),
        ahead: table.ahead,
        reach: table.reach,
        parking: table.parking.iter().filter_map(|name| point(name)).collect(),
        stations: site
            .map()
            .stations()
            .filter_map(|(name, _)| point(name))
            .collect(),
        remove_after: None,
        of_site: Some(rules),
        footprints: Vec::new(),
    }
}

fn open_map(file: &File, instead: Option<&Path>) -> Result<Option<SiteMap>, ReadError> {
    let map = match instead {
        Some(path) => Some(SiteMap::open(path).map_err(|error| Origin::file("--map").wrong(error))?),
        None => file.settings.open_map().map_err(|wrong| file.wrong(wrong))?,
    };
    if let Some(map) = &map {
        file.settings
            .check_places(map)
            .map_err(|wrong| file.wrong(wrong))?;
    }
    Ok(map)
}

/// All places that `config` names.
fn places(config: &Config) -> impl Iterator<Item = Place> {
    let corners = config
        .resources
        .iter()
        .flat_map(|resource| &resource.regions)
        .flat_map(|region| [region.min, region.max]);
    let stops = config.resources.iter().flat_map(|resource| &resource.stops);
    config
        .chargers
        .iter()
        .chain(&config.refuges)
        .chain(stops)
        .copied()
        .chain(corners.map(Place::Point))
}

/// The network is as bad as the site assumes, in the way of a scenario with a pattern.
fn network(file: &File) -> Network {
    let Some(assumed) = &file.settings.link.assumed else {
        return Network::default();
    };
    let round_trip = Duration::try_from_secs_f64(assumed.round_trip).unwrap_or_default();
    Network {
        min_delay: round_trip / 10,
        max_delay: round_trip / 2,
        loss: assumed.loss,
        ..Network::default()
    }
}

/// The command line may replace these, so they stay words.
fn choices(file: &File) -> Settings {
    let keys = keys(&file.source).unwrap_or_default();
    let setting = |key: &str| {
        Some(Setting {
            value: keys.get(key)?.as_str()?.to_owned(),
            origin: file.origin(key),
        })
    };
    Settings {
        strategy: setting("strategy"),
        allocator: setting("algorithm"),
        urgency: setting("priority"),
        objective: Vec::new(),
    }
}

/// The keys of a TOML file. A site takes no-break spaces for spaces.
fn keys(source: &Source) -> Option<toml::Table> {
    source.text.replace('\u{a0}', " ").parse().ok()
}
