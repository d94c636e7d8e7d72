//! Parses a file, and tells its format by what it has.

use std::path::{Path, PathBuf};

use fleet_files::text;
use serde_json::Value;

use super::tree::Node;
use super::{Files, Format, foreign, image, nav_graph, order, rmf_geojson, rmf_site, xml, yaml};
use crate::error::some_of;
use crate::layout::at_most;

/// The most bytes of JSON, YAML or TOML.
const TREE_BYTES: usize = 64 << 20;

/// The most values in the JSON of Open-RMF. A value takes up to 700 bytes of memory.
const RMF_VALUES: usize = 1_000_000;

const READABLE: &str = "These maps can be read: a Nav2 occupancy map (the YAML file with `image` and `resolution`), \
    a Nav2 route graph (GeoJSON), LIF, an Open-RMF building, site, navigation graph or GeoJSON, \
    an openTCS plant model, a MovingAI map, a road map (`vertices` and `edges`), and a site file (TOML with `file` or `levels`)";

/// A file that was parsed.
pub(super) struct Source<'a> {
    pub(super) path: PathBuf,
    pub(super) files: Files<'a>,
    pub(super) format: Format,
    /// For a MovingAI map, its text.
    pub(super) content: Value,
}

impl<'a> Source<'a> {
    pub(super) fn open(path: PathBuf, files: Files<'a>) -> Result<Self, String> {
        let (format, content) = parse(&files(&path)?)?;
        Ok(Source {
            path,
            files,
            format,
            content,
        })
    }

    pub(super) fn root(&self) -> Node<'_> {
        Node::root(&self.content)
    }

    /// The path of a file that this one names.
    pub(super) fn beside(&self, name: &str) -> PathBuf {
        self.path
            .parent()
            .unwrap_or(Path::new(""))
            .join(name.replace('\\', "/"))
    }
}

pub(super) fn parse(bytes: &[u8]) -> Result<(Format, Value), String> {
    if image::is_picture(bytes) {
        return Err(
            "is a picture, which has no scale: name the YAML file that has its `resolution` and `origin`"
                .to_owned(),
        );
    }
    let other = |found: String| format!("{}. {READABLE}", found.trim_end());
    if let Some(what) = foreign::of_bytes(bytes) {
        return Err(other(format!("is {what}")));
    }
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
    if first.starts_with('<') {
        return match xml::root_name(&text).unwrap_or_default().as_str() {
            "model" => xml::parse(&text)
                .map(|content| (Format::PlantModel, content))
                .map_err(|error| format!("the openTCS plant model {error}")),
            root => Err(other(format!("is {}", foreign::of_xml(root)))),
        };
    }
    let is_table = first.starts_with('[')
        && first
            .trim_start_matches(['[', ' '])
            .starts_with(char::is_alphabetic);
    let content = if is_table || (separator == Some('=') && !first.starts_with('{')) {
        toml::from_str(&text)
            .map(|root| order::add(root, || order::of_toml(&text)))
            .map_err(|error| error.to_string().trim_end().to_owned())
    } else if first.starts_with(['{', '[']) {
        check_size(&text)?;
        let json = serde_json::from_str(&text).map(|root| order::add(root, || order::of_json(&text)));
        // Python writes small YAML files in braces.
        json.or_else(|error| {
            let map = yaml::parse(&text).ok().filter(|map| map.get("image").is_some());
            map.ok_or_else(|| format!("is broken JSON: {error}"))
        })
    } else {
        yaml::parse(&text).map_err(|error| other(format!("is broken YAML, or other text: {error}")))
    }?;
    match (recognise(&Node::root(&content)), content.as_object()) {
        (Some(format), _) => Ok((format, content)),
        (None, Some(keys)) => Err(other(match foreign::of_keys(&Node::root(&content)) {
            Some(what) => format!("is {what}"),
            None => format!("is no map: its keys are {}", some_of(keys.keys())),
        })),
        (None, None) => Err(other(format!(
            "is no map: it begins with {:?}",
            format!("{first:.40}")
        ))),
    }
}

/// Refuses JSON of Open-RMF that would fill the memory, before it is parsed.
fn check_size(json: &str) -> Result<(), String> {
    let has = |words: &[&str]| words.iter().any(|word| json.contains(word));
    let is_other = has(&["\"layouts\"", "\"startid\"", "\"edges\""]);
    if !has(&["\"guided\""]) && (is_other || !has(&["\"format_version\"", "\"rmf_"])) {
        return Ok(());
    }
    let values = json
        .bytes()
        .filter(|byte| matches!(byte, b',' | b'[' | b'{'))
        .count();
    at_most("values in JSON of Open-RMF", values, RMF_VALUES)
}

fn recognise(root: &Node<'_>) -> Option<Format> {
    let has = |key| root.get(key).is_there();
    Some(if has("image") || has("resolution") {
        Format::Occupancy
    } else if rmf_geojson::is_one(root) {
        Format::RmfGeoJson
    } else if has("features") {
        Format::RouteGraph
    } else if has("layouts") {
        Format::Lif
    } else if has("file") || root.get("levels").is_list() {
        Format::Site
    } else if has("levels") {
        if rmf_site::is_one(root) {
            Format::RmfSite
        } else if nav_graph::is_one(root) {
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
