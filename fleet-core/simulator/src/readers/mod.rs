//! Readers of problem files: from a path to a [`Scenario`].
//!
//! | file | what it is |
//! |---|---|
//! | `.toml` | a scenario of our own, see `docs/src/scenario-file.md` |
//! | `.json` | a problem of the League of Robot Runners, with the map, agents and tasks that it names |
//! | `.map` | a MovingAI grid map; robots and tasks are drawn |
//! | by content | any other map that [`fleet_maps`] reads; robots and tasks are drawn |
//! | else | a routing problem that `solve` reads, told from its content |

mod error;
mod lorr;
pub(crate) mod movingai;
mod routes;
pub(crate) mod site;
mod size;
mod source;

use std::path::Path;

use fleet_maps::{Format as MapFormat, SiteMap};

pub use error::{Origin, ReadError};

pub(crate) use size::{MOST_ROBOTS, fleet_size};
pub(crate) use source::{Source, position, stem};

use crate::instances::Format;
use crate::scenario::{Operations, Scenario, Site, TaskKind, read_toml};

/// For what has no places.
const TABLE: &str = "is a table of costs: `solve` reads it";

/// For a command line that asks for none.
const NO_ROBOTS: &str = "the fleet is empty: ask for at least one robot";

/// What the command line says about the scenario. The default leaves everything to the file.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The seed for all random values. Without it, the seed of the file counts, or else 0.
    pub seed: Option<u64>,
    /// Robots to draw on a `.map` (20 without it), or the most that are taken from a problem. The groups of a scenario file
    /// grow or shrink in proportion, and so does its pool.
    pub robots: Option<usize>,
    /// Tasks to draw on a `.map` (100 without it), or the most that are taken from a problem.
    pub tasks: Option<usize>,
    /// What tasks are drawn on a `.map`.
    pub kind: TaskKind,
}

/// The scenario in the file at `path`. The kind of file is told by its extension, else by how it begins.
///
/// # Errors
/// The first thing that is wrong: which file, where, and what. A scenario on the map of a site needs [`open_site`].
pub fn open(path: impl AsRef<Path>, options: &Options) -> Result<Scenario, ReadError> {
    match open_site(&path, options)? {
        (scenario, None) => Ok(scenario),
        (_, Some(_)) => {
            Err(Origin::file(path.as_ref().display()).wrong("has the map of a site: use `open_site`"))
        }
    }
}

/// Like [`open()`], but takes all kinds of maps. If there is a [`Site`], the simulation must use its [`travel`](Site::travel).
///
/// # Errors
/// The first thing that is wrong: which file, where, and what.
pub fn open_site(path: impl AsRef<Path>, options: &Options) -> Result<(Scenario, Option<Site>), ReadError> {
    let path = path.as_ref();
    if matches!(extension(path).as_str(), "pgm" | "png") {
        // The reader of maps tells which file is needed.
        site_map(path)?;
    }
    let source = Source::open(path)?;
    let scenario = match kind(path, &source.text) {
        Some(Kind::Toml) => return toml(path, &source, options),
        Some(Kind::Site) => {
            let (floor, site) = Site::new(site_map(path)?);
            return Ok((
                movingai::populate(&source, floor, Some(&site), options)?,
                Some(site),
            ));
        }
        Some(Kind::Lorr) => lorr::read(path, &source, options),
        Some(Kind::Map) => movingai::read(&source, options),
        Some(Kind::Routes(Format::Assign)) => Err(source.origin().wrong(TABLE)),
        Some(Kind::Routes(format)) => routes::read(path, &source, format, options),
        None => Err(source.origin().wrong(unknown(path))),
    };
    Ok((scenario?, None))
}

fn site_map(path: &Path) -> Result<SiteMap, ReadError> {
    SiteMap::open(path).map_err(|error| Origin::file(path.display()).wrong(error.message))
}

#[derive(Clone, Copy)]
enum Kind {
    Toml,
    Lorr,
    Map,
    Site,
    Routes(Format),
}

fn extension(path: &Path) -> String {
    let extension = path.extension().unwrap_or_default();
    extension.to_string_lossy().to_lowercase()
}

fn kind(path: &Path, text: &str) -> Option<Kind> {
    match extension(path).as_str() {
        "yaml" | "yml" | "geojson" | "lif" => Some(Kind::Site),
        _ if MapFormat::of(text.as_bytes()).is_some_and(|format| format != MapFormat::MovingAi) => {
            Some(Kind::Site)
        }
        "toml" => Some(Kind::Toml),
        "json" => Some(Kind::Lorr),
        "map" => Some(Kind::Map),
        "agents" | "tasks" => None,
        _ if text.trim_start().starts_with('{') => Some(Kind::Lorr),
        _ if text.starts_with("type ") => Some(Kind::Map),
        _ => Format::guess(text).map(Kind::Routes),
    }
}

fn unknown(path: &Path) -> &'static str {
    match extension(path).as_str() {
        "agents" | "tasks" => "is a part of a LoRR problem: open the .json file that names it",
        _ => {
            "is none of the files that can be read: a scenario (.toml), a LoRR problem (.json), a map (MovingAI, Nav2, LIF, Open-RMF, openTCS) or a routing problem"
        }
    }
}

fn toml(path: &Path, source: &Source, options: &Options) -> Result<(Scenario, Option<Site>), ReadError> {
    if options.tasks.is_some() {
        let message = "a scenario file says itself how many tasks there are: change its `count` keys";
        return Err(source.origin().wrong(message));
    }
    let fetch = |name: &str| {
        let path = source::beside(path, name);
        Ok((path.display().to_string(), source::bytes(&path)?))
    };
    read_toml(&source.name, &source.text, options, &fetch)
}

/// What an operator does by the file at `path`, from which `scenario` was read.
pub(crate) fn open_operations(
    path: &Path,
    scenario: &Scenario,
    site: Option<&Site>,
) -> Result<Operations, ReadError> {
    // A pipe cannot be read twice.
    if !path.is_file() {
        return Ok(Operations::default());
    }
    let source = Source::open(path)?;
    match kind(path, &source.text) {
        Some(Kind::Toml) => Operations::read(&source.name, &source.text, scenario, site),
        _ => Ok(Operations::default()),
    }
}
