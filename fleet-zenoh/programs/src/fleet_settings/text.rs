//! The settings as people write them: TOML files, and `KEY=VALUE` on the command line.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::RobotId;
use fleet_core::settings::{Item, Key, Layer, Section, Value, Values};
use fleet_site::fleet_settings::{Tables, item};
use toml::Value as Toml;

use crate::{Wrong, names};

/// Longest file, in bytes.
const FILE: u64 = 1 << 20;

/// What a folder of files says.
#[derive(Default)]
pub(crate) struct Source {
    pub(crate) values: Values,
    pub(crate) stage: Option<String>,
}

impl Source {
    /// Reads one file, or all TOML files in a folder and below it.
    pub(crate) fn read(path: &Path) -> Result<Self, Wrong> {
        let wrong = |path: &Path, message: String| Wrong::new(path.display().to_string(), message);
        let files = files(path).map_err(|error| wrong(path, error.to_string()))?;
        if files.is_empty() {
            return Err(wrong(path, "has no .toml file".into()));
        }
        let mut source = Source::default();
        for file in files {
            read_file(&file)
                .and_then(|content| source.add(content))
                .map_err(|message| wrong(&file, message))?;
        }
        Ok(source)
    }

    fn add(&mut self, mut file: Tables) -> Result<(), String> {
        if file
            .stage
            .take()
            .is_some_and(|stage| self.stage.replace(stage).is_some())
        {
            return Err("stage: another file sets it too".into());
        }
        for (key, item) in file.values(&robot)? {
            let shown = show_key(&key);
            if self.values.insert(key, item).is_some() {
                return Err(format!("{shown}: another file sets it too"));
            }
        }
        Ok(())
    }
}

fn files(path: &Path) -> std::io::Result<Vec<PathBuf>> {
    if !fs::metadata(path)?.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let mut found = Vec::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        // Git and Kubernetes keep their own copies in hidden folders.
        if !name.starts_with('.') && (name.ends_with(".toml") || entry.file_type()?.is_dir()) {
            found.extend(files(&entry.path())?);
        }
    }
    found.sort();
    Ok(found)
}

fn read_file(path: &Path) -> Result<Tables, String> {
    let bytes = crate::read_at_most(path, FILE).map_err(|error| error.to_string())?;
    let bytes = bytes.ok_or_else(|| format!("has more than {FILE} bytes"))?;
    let text = fleet_files::text::decode(&bytes).map_err(|error| error.to_string())?;
    toml::from_str(&text.text).map_err(|error| error.to_string())
}

pub(crate) fn robot(name: &str) -> Result<RobotId, String> {
    names::id(name)
        .map(RobotId::from_u128)
        .map_err(|error| error.to_string())
}

/// Reads a key of the command line. A name alone is in the fleet's layer.
pub(crate) fn key(text: &str) -> Result<Key, String> {
    let (section, name) = text.trim().rsplit_once('.').unwrap_or(("fleet", text.trim()));
    let name = name.to_owned();
    if let Some(section) = Section::named(section) {
        return Ok(Key::Site(section, name));
    }
    Ok(match (section, section.split_once('.')) {
        ("parameter", _) => Key::Parameter(name),
        ("members", _) => Key::Members(name),
        ("fleet", _) => Key::Value(Layer::Fleet, name),
        (_, Some(("group", group))) => Key::Value(Layer::Group(group.into()), name),
        (_, Some(("robot", id))) => Key::Value(Layer::Robot(robot(id.trim_matches('"'))?), name),
        _ => {
            return Err(
                "write NAME, group.GROUP.NAME, robot.ROBOT.NAME, members.GROUP, parameter.NAME, place.NAME, resource.NAME or round.NAME".into(),
            );
        }
    })
}

/// Reads `KEY=VALUE`. Shells remove quotes, so a value that is no TOML is a text, or a list of robots.
pub(crate) fn assignment(text: &str) -> Result<(Key, Item), String> {
    let (left, right) = text.split_once('=').ok_or("write KEY=VALUE")?;
    let (key, right) = (key(left)?, right.trim());
    let toml = match key {
        Key::Members(_) if !right.starts_with('[') => right
            .split_terminator(',')
            .map(str::trim)
            .collect::<Vec<_>>()
            .into(),
        _ => right.parse().unwrap_or_else(|_| right.into()),
    };
    item(&key, toml, &robot).map(|item| (key, item))
}

pub(crate) fn from_value(value: &Value) -> Toml {
    match value {
        Value::Bool(flag) => (*flag).into(),
        Value::Integer(number) => (*number).into(),
        Value::Number(number) => number.0.into(),
        Value::Text(text) => text.as_str().into(),
        other => other.to_string().into(),
    }
}

pub(crate) fn from_item(key: &Key, item: &Item) -> Toml {
    match item {
        Item::Value(value) if matches!(key, Key::Site(..)) => {
            fleet_site::parts::table(item).unwrap_or_else(|_| from_value(value))
        }
        Item::Value(value) => from_value(value),
        Item::Members(robots) => robots
            .iter()
            .copied()
            .map(names::robot)
            .collect::<Vec<_>>()
            .into(),
        Item::Parameter(parameter) => {
            let ((min, max), choices) = (parameter.range(), parameter.choices());
            let fields = [
                ("default", Some(from_value(parameter.default_value()))),
                ("min", min.map(Toml::from)),
                ("max", max.map(Toml::from)),
                ("choices", (!choices.is_empty()).then(|| choices.to_vec().into())),
            ];
            Toml::Table(
                fields
                    .into_iter()
                    .filter_map(|(name, value)| Some((name.into(), value?)))
                    .collect(),
            )
        }
        other => format!("{other:?}").into(),
    }
}

/// Returns a key as a TOML file has it.
pub(crate) fn show_key(key: &Key) -> String {
    key_with(key, names::name)
}

/// The same, with the name of a robot also if that is long.
pub(crate) fn named_key(key: &Key) -> String {
    key_with(key, names::shown)
}

fn key_with(key: &Key, name_of: fn(u128) -> String) -> String {
    match key {
        Key::Value(Layer::Robot(robot), name) => match name_of(robot.uuid().as_u128()) {
            robot if robot.contains('.') => format!("robot.\"{robot}\".{name}"),
            robot => format!("robot.{robot}.{name}"),
        },
        other => other.to_string(),
    }
}
