//! The formats of maps, and which one a file has.

mod building;
mod frames;
mod geojson;
mod image;
mod lif;
mod nav_graph;
mod nurbs;
mod occupancy;
mod plain;
mod site;
mod tree;
mod yaml;

use std::fmt;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::{Path, PathBuf};

use fleet_files::text;
use serde_json::Value;

use crate::error::some_of;
use crate::layout::{Draft, Layout};
use tree::Node;

/// The most bytes of a picture or a MovingAI map.
const BYTES: u64 = 256 << 20;
/// The most bytes of JSON, YAML or TOML.
const TREE_BYTES: usize = 64 << 20;

const READABLE: &str = "These maps can be read: a Nav2 occupancy map (the YAML file with `image` and `resolution`), \
    a Nav2 route graph (GeoJSON), LIF, an Open-RMF building or navigation graph, a MovingAI map, \
    a road map (`vertices` and `edges`), and a site file (TOML with `file` or `levels`)";

/// Returns the content of a file, or why it cannot be read.
pub type Files<'a> = &'a dyn Fn(&Path) -> Result<Vec<u8>, String>;

/// The format of a map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Format {
    /// The YAML file of Nav2's map server, with a PGM or PNG picture.
    Occupancy,
    /// The GeoJSON file of Nav2's route server.
    RouteGraph,
    /// The Layout Interchange Format of the VDMA.
    Lif,
    /// A `.building.yaml` of Open-RMF's traffic editor.
    Building,
    /// A navigation graph of Open-RMF.
    NavGraph,
    /// Cells, as in the MovingAI benchmarks.
    MovingAi,
    /// A road map, written as a [`RoadMapSpec`](fleet_core::travel::RoadMapSpec).
    Roads,
    /// A file that names maps, and adds options, places and lifts to them.
    Site,
    /// What [`SiteMap::pack`](crate::SiteMap::pack) makes.
    Packed,
}

impl Format {
    /// Returns the format of a file with this content, or `None` if it is no map or too broken to tell.
    pub fn of(bytes: &[u8]) -> Option<Format> {
        parse(bytes).ok().map(|(format, _)| format)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Format::Occupancy => "Nav2 occupancy map",
            Format::RouteGraph => "Nav2 route graph",
            Format::Lif => "LIF layout",
            Format::Building => "Open-RMF building",
            Format::NavGraph => "Open-RMF navigation graph",
            Format::MovingAi => "MovingAI map",
            Format::Roads => "road map",
            Format::Site => "site file",
            Format::Packed => "packed map",
        })
    }
}

/// What a site file can say about how a map is read.
#[derive(Default)]
struct Options {
    radius: Option<f64>,
    cell_size: Option<f64>,
    graph: Option<String>,
    vehicle: Option<String>,
    lift_length: Option<f64>,
}

impl Options {
    /// The metres of driving that a ride in a lift counts as.
    fn ride(&self) -> f64 {
        self.lift_length.unwrap_or(20.0)
    }
}

/// A file that was parsed.
struct Source<'a> {
    path: PathBuf,
    files: Files<'a>,
    format: Format,
    /// For a MovingAI map, its text.
    content: Value,
}

impl<'a> Source<'a> {
    fn open(path: PathBuf, files: Files<'a>) -> Result<Self, String> {
        let (format, content) = parse(&files(&path)?)?;
        Ok(Source {
            path,
            files,
            format,
            content,
        })
    }

    fn root(&self) -> Node<'_> {
        Node::root(&self.content)
    }

    /// The path of a file that this one names.
    fn beside(&self, name: &str) -> PathBuf {
        self.path
            .parent()
            .unwrap_or(Path::new(""))
            .join(name.replace('\\', "/"))
    }

    fn map(&self, options: &Options) -> Result<Draft, String> {
        let (root, mut draft) = (self.root(), Draft::default());
        match self.format {
            Format::Occupancy => occupancy::read(self, options, &mut draft),
            Format::RouteGraph => geojson::read(&root, &mut draft),
            Format::Lif => lif::read(&root, options, &mut draft),
            Format::Building => building::read(&root, options, &mut draft),
            Format::NavGraph => nav_graph::read(&root, options, &mut draft),
            Format::MovingAi => plain::cells(&root.text()?, options, &mut draft),
            Format::Roads => plain::roads(&root, &mut draft),
            Format::Site | Format::Packed => Err("is a site file: name the map itself".to_owned()),
        }?;
        draft.settle_names();
        Ok(draft)
    }
}

pub(crate) fn read(path: &Path, files: Files<'_>) -> Result<(Format, Draft), String> {
    let source = Source::open(path.to_owned(), files)?;
    let draft = match source.format {
        Format::Site => site::read(&source)?,
        _ => source.map(&Options::default())?,
    };
    Ok((source.format, draft))
}

fn parse(bytes: &[u8]) -> Result<(Format, Value), String> {
    if image::is_picture(bytes) {
        return Err(
            "is a picture, which has no scale: name the YAML file that has its `resolution` and `origin`"
                .to_owned(),
        );
    }
    let other = |found: String| format!("{}. {READABLE}", found.trim_end());
    let text = text::decode(bytes)
        .map_err(|error| other(error.to_string()))?
        .text;
    // DOS programs end a file with Ctrl-Z, and text from web pages has no-break spaces.
    let text = text.trim_end().trim_end_matches('\u{1a}').replace('\u{a0}', " ");
    let first = text
        .lines()
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('#'));
    let first = first.ok_or_else(|| other("is empty".to_owned()))?;
    let separator = first.chars().find(|letter| matches!(letter, '=' | ':'));
    if separator.is_none()
        && first
            .get(..4)
            .is_some_and(|word| word.eq_ignore_ascii_case("type"))
    {
        return Ok((Format::MovingAi, Value::String(text)));
    }
    if text.len() > TREE_BYTES {
        return Err(format!(
            "is larger than the {} MiB that can be read",
            TREE_BYTES >> 20
        ));
    }
    let is_table = first.starts_with('[')
        && first
            .trim_start_matches(['[', ' '])
            .starts_with(char::is_alphabetic);
    let content = if first.starts_with('<') {
        Err(other("is XML or HTML".to_owned()))
    } else if is_table || (separator == Some('=') && !first.starts_with('{')) {
        toml::from_str(&text).map_err(|error| error.to_string().trim_end().to_owned())
    } else if first.starts_with(['{', '[']) {
        // Python writes small YAML files in braces.
        serde_json::from_str(&text).or_else(|error| {
            let map = yaml::parse(&text).ok().filter(|map| map.get("image").is_some());
            map.ok_or_else(|| format!("is broken JSON: {error}"))
        })
    } else {
        yaml::parse(&text).map_err(|error| other(format!("is broken YAML, or other text: {error}")))
    }?;
    match (recognise(&Node::root(&content)), content.as_object()) {
        (Some(format), _) => Ok((format, content)),
        (None, Some(keys)) => Err(other(format!("is no map: its keys are {}", some_of(keys.keys())))),
        (None, None) => Err(other(format!(
            "is no map: it begins with {:?}",
            format!("{first:.40}")
        ))),
    }
}

fn recognise(root: &Node<'_>) -> Option<Format> {
    let has = |key| root.get(key).is_there();
    Some(if has("image") || has("resolution") {
        Format::Occupancy
    } else if has("features") {
        Format::RouteGraph
    } else if has("layouts") {
        Format::Lif
    } else if has("file") || root.get("levels").is_list() {
        Format::Site
    } else if has("levels") {
        if nav_graph::is_one(root) {
            Format::NavGraph
        } else {
            Format::Building
        }
    } else if has("vertices") {
        Format::Roads
    } else {
        return None;
    })
}

/// The number of the level with this name, in any letter case.
pub(crate) fn level_named(layout: &Layout, name: &str) -> Result<usize, String> {
    let names = || layout.levels.iter().map(|level| level.name.as_str());
    let found = names().position(|other| other == name);
    found
        .or_else(|| names().position(|other| other.eq_ignore_ascii_case(name)))
        .ok_or_else(|| {
            format!(
                "the map has no level '{name}'; it has {}",
                some_of(names().filter(|name| !name.is_empty()))
            )
        })
}

pub(crate) fn from_disk(path: &Path) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    match File::open(path).and_then(|file| file.take(BYTES + 1).read_to_end(&mut bytes)) {
        Ok(read) if read as u64 > BYTES => {
            Err(format!("is larger than the {} MiB that can be read", BYTES >> 20))
        }
        Ok(_) => Ok(bytes),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Err("there is no such file: check the path".to_owned())
        }
        Err(error) => Err(format!("cannot be read: {error}")),
    }
}
