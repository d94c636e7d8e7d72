//! The scenario file, as `docs/src/scenario-file.md` describes it.

mod autonomy;
mod bodies;
mod dead_chargers;
mod deployment;
mod document;
mod faults;
mod floor;
mod group;
mod keys;
mod links;
mod names;
pub(super) mod operations;
mod resize;
mod resources;
mod robots;
mod rollout;
mod rounds;
mod task;
mod tasks;
mod traffic;
mod values;
mod vehicles;

use std::time::Duration;

use self::document::Document;
use self::keys::File;
use self::names::Names;
use super::{Floor, Regions, Reveal, Scenario, Setting, Settings, Site, Wrong};
use crate::readers::{Options, Origin, ReadError, Source, fleet_size};

/// Reads another file that the scenario names: its name in messages, and its bytes.
pub(crate) type Fetch<'a> = &'a dyn Fn(&str) -> Result<(String, Vec<u8>), ReadError>;

/// Times in a scenario are at most this many seconds (three years).
const SECONDS: f64 = 1e8;

/// The scenario in `text`, which is called `name` in messages. The seed and the robots of `options` go before the file's.
///
/// # Errors
/// The first thing that is wrong, with its line and key.
pub(crate) fn read(
    name: &str,
    text: &str,
    options: &Options,
    fetch: Fetch<'_>,
) -> Result<(Scenario, Option<Site>), ReadError> {
    options.robots.map(fleet_size).transpose()?;
    let document = Document::parse(name, text)?;
    let file: File = document.deserialize()?;
    let (floor, site) = floor::read(&document, &file, fetch)?;
    let scenario = build(&document, &file, floor, site.as_ref(), options);
    Ok((scenario.map_err(|wrong| document.wrong(wrong))?, site))
}

/// Where `key` is written in a TOML file.
pub(crate) fn origin_of(source: &Source, key: &str) -> Origin {
    let document = Document::parse(&source.name, &source.text);
    document.map_or_else(|_| source.origin().key(key), |document| document.origin(key))
}

fn build(
    document: &Document<'_>,
    file: &File,
    floor: Floor,
    site: Option<&Site>,
    options: &Options,
) -> Result<Scenario, Wrong> {
    let seed = options.seed.unwrap_or(file.seed);
    let regions = Regions::on(&floor, site);
    let zones = floor::zones(&regions, &file.zones)?;
    let robots = robots::read(&file.robots, &zones, seed)?;
    let tasks = tasks::read(file, &zones, &robots, seed)?;
    let robots = match options.robots {
        Some(total) => resize::fleet(file, &zones, (&robots, &tasks), total, seed)?,
        None => robots,
    };
    let written = robots::names(&file.robots)?;
    let names = Names::of(&robots).with_written(&written);
    let network = faults::network(file.network.as_ref(), file.pattern)?;
    let mut deployment = deployment::read(file, &robots, &network)?;
    deployment.config.resources = resources::read(&file.resources, &regions, &names)?;
    let mut chargers = floor::places(&regions, "chargers", &file.chargers)?;
    if let Some(site) = site {
        chargers.extend(site.own_chargers(&chargers, &deployment.config.resources));
    }
    let mut scenario = Scenario {
        name: file.name.clone().unwrap_or_else(|| document.stem().to_owned()),
        chargers,
        tasks,
        reveal: reveal(file, robots.len(), written.len())?,
        duration: duration(file)?,
        network,
        deployment,
        partitions: faults::partitions(&file.partition, &names)?,
        breakdowns: faults::breakdowns(&file.breakdown, &names)?,
        seed,
        settings: settings(document, file)?,
        notes: site.map(Site::notes).unwrap_or_default(),
        robots,
        floor,
    };
    resize::trim_faults(&mut scenario);
    Ok(scenario)
}

/// A pool has as many tasks for each of the `robots` as for each of the `written` ones.
fn reveal(file: &File, robots: usize, written: usize) -> Result<Reveal, Wrong> {
    match file.pool {
        None => Ok(Reveal::Timed),
        Some(size) if size > 0 => Ok(Reveal::Pool {
            size: size.saturating_mul(robots).div_ceil(written),
        }),
        Some(_) => Err(Wrong::new("pool", "must be at least 1")),
    }
}

fn duration(file: &File) -> Result<Option<Duration>, Wrong> {
    match file.duration {
        Some(0.0) => Err(Wrong::new("duration", "must be greater than zero")),
        Some(seconds) => values::seconds("duration", seconds).map(Some),
        None => Ok(None),
    }
}

fn settings(document: &Document<'_>, file: &File) -> Result<Settings, Wrong> {
    let setting = |key: &str, value: &str| Setting {
        value: value.to_owned(),
        origin: document.origin(key),
    };
    let optional = |key: &str, value: &Option<String>| value.as_ref().map(|value| setting(key, value));
    let renamed = |key: &str, value: &Option<String>, first: &str, old: &Option<String>| match (value, old) {
        (Some(_), Some(_)) => Err(Wrong::new(
            first,
            format!("is another name of `{key}`: write only one"),
        )),
        _ => Ok(optional(key, value).or_else(|| optional(first, old))),
    };
    let mut objective = Vec::new();
    for (name, weight) in &file.objective {
        let key = format!("objective.{name}");
        let weight = values::number(&key, *weight, 0.0, 1e9)?;
        objective.push((setting(&key, name), weight));
    }
    Ok(Settings {
        strategy: optional("strategy", &file.strategy),
        allocator: renamed("algorithm", &file.algorithm, "allocator", &file.allocator)?,
        urgency: renamed("priority", &file.priority, "urgency", &file.urgency)?,
        objective,
    })
}
