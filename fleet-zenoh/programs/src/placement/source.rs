//! Reads a site from files, or from the built-in patterns.

use std::fmt::Display;
use std::path::Path;

use toml::{Table, Value};

use crate::Wrong;

/// The deployment patterns.
pub(crate) const PATTERNS: [(&str, &str); 4] = [
    ("single-robot", include_str!("../../sites/single-robot.toml")),
    ("robot-edge", include_str!("../../sites/robot-edge.toml")),
    ("robot-cloud", include_str!("../../sites/robot-cloud.toml")),
    ("fleet", include_str!("../../sites/fleet.toml")),
];

/// The files that each pattern includes.
pub(crate) const INCLUDED: [(&str, &str); 3] = [
    ("hardware.toml", include_str!("../../sites/hardware.toml")),
    ("components.toml", include_str!("../../sites/components.toml")),
    ("services.toml", include_str!("../../sites/services.toml")),
];

/// Most bytes of a file.
const LARGEST: u64 = 1 << 20;

/// The text of the pattern `name`.
pub(crate) fn pattern(name: &Path) -> Result<&'static str, Wrong> {
    built_in(&PATTERNS, name).ok_or_else(|| {
        let known = PATTERNS.map(|(name, _)| name).join(", ");
        wrong(name, format_args!("is no file, and none of the patterns {known}"))
    })
}

/// The site at `path`, merged over the files that it includes.
pub(super) fn read(path: &Path) -> Result<Table, Wrong> {
    let is_file = path.is_file();
    let mut site = if is_file {
        read_file(path)?
    } else {
        parse(path, pattern(path)?)?
    };
    let includes = site
        .remove("include")
        .map(Value::try_into::<Vec<String>>)
        .transpose();
    let mut merged = Table::new();
    for name in includes
        .map_err(|_| wrong(path, "include: must be a list of files"))?
        .unwrap_or_default()
    {
        let included = match built_in(&INCLUDED, name.as_ref()).filter(|_| !is_file) {
            Some(text) => parse(name.as_ref(), text)?,
            None => read_file(&path.with_file_name(&name))?,
        };
        if included.contains_key("include") {
            return Err(Wrong::new(name, "an included file cannot include others"));
        }
        merge(&mut merged, included);
    }
    merge(&mut merged, site);
    Ok(merged)
}

fn built_in(files: &[(&str, &'static str)], name: &Path) -> Option<&'static str> {
    files
        .iter()
        .find(|(known, _)| name.as_os_str() == *known)
        .map(|(_, text)| *text)
}

fn read_file(path: &Path) -> Result<Table, Wrong> {
    let bytes = crate::read_at_most(path, LARGEST).map_err(|error| wrong(path, error))?;
    let bytes = bytes.ok_or_else(|| wrong(path, "has more than 1 MiB"))?;
    let text = fleet_files::text::decode(&bytes).map_err(|error| wrong(path, error))?;
    parse(path, &text.text)
}

fn parse(path: &Path, text: &str) -> Result<Table, Wrong> {
    // Text from a web page can have no-break spaces.
    text.parse()
        .or_else(|_| text.replace('\u{a0}', " ").parse::<Table>())
        .map_err(|error| wrong(path, error))
}

fn merge(base: &mut Table, over: Table) {
    for (key, value) in over {
        match (base.get_mut(&key), value) {
            (Some(Value::Table(base)), Value::Table(over)) => merge(base, over),
            (_, value) => drop(base.insert(key, value)),
        }
    }
}

fn wrong(path: &Path, message: impl Display) -> Wrong {
    Wrong::new(path.display().to_string(), message)
}
