//! The [settings of a fleet](fleet_core::settings) in TOML, as a site and a scenario file write them.

use std::collections::BTreeMap;

use fleet_core::RobotId;
use fleet_core::settings::{Item, Key, Layer, Parameter, Section, Value, Values};
use serde::Deserialize;
use toml::{Table, Value as Toml};

/// Returns the robot of a name, or why there is none.
pub type FindRobot<'a> = &'a dyn Fn(&str) -> Result<RobotId, String>;

/// Returns the robots that `values` name, in their keys and as members of groups.
pub fn robots_in(values: &Values) -> impl Iterator<Item = RobotId> {
    values.iter().flat_map(|entry| match entry {
        (Key::Value(Layer::Robot(robot), _), _) => vec![*robot],
        (_, Item::Members(robots)) => robots.iter().copied().collect(),
        _ => Vec::new(),
    })
}

/// The tables of one file of settings.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Tables {
    /// The only group that is to run these settings.
    pub stage: Option<String>,
    parameter: Table,
    members: Table,
    fleet: Table,
    group: BTreeMap<String, Table>,
    robot: BTreeMap<String, Table>,
    place: Table,
    round: Table,
    resource: Table,
}

#[derive(Deserialize)]
#[serde(
    deny_unknown_fields,
    expecting = "a table such as { default = 1.5, min = 0, max = 2 }"
)]
struct Declaration {
    default: Toml,
    min: Option<f64>,
    max: Option<f64>,
    #[serde(default)]
    choices: Vec<String>,
}

impl Tables {
    /// Returns all items under their keys.
    ///
    /// # Errors
    /// Names the first wrong key, and says what is wrong.
    pub fn values(self, robot: FindRobot<'_>) -> Result<Values, String> {
        let mut values = Values::new();
        let mut add = |section: &str, table: Table, key: &dyn Fn(String) -> Key| {
            for (name, toml) in table {
                let key = key(name.clone());
                let item =
                    item(&key, toml, robot).map_err(|problem| format!("{section}.{name}: {problem}"))?;
                if values.insert(key, item).is_some() {
                    return Err(format!("{section}.{name}: is set twice"));
                }
            }
            Ok(())
        };
        add("parameter", self.parameter, &Key::Parameter)?;
        add("members", self.members, &Key::Members)?;
        add("fleet", self.fleet, &|name| Key::Value(Layer::Fleet, name))?;
        for (section, table) in [
            (Section::Place, self.place),
            (Section::Round, self.round),
            (Section::Resource, self.resource),
        ] {
            add(section.name(), table, &|name| Key::Site(section, name))?;
        }
        for (group, table) in self.group {
            add(&format!("group.{group}"), table, &|name| {
                Key::Value(Layer::Group(group.clone()), name)
            })?;
        }
        for (name, table) in self.robot {
            let id = robot(&name)?;
            add(&format!("robot.{name}"), table, &|name| {
                Key::Value(Layer::Robot(id), name)
            })?;
        }
        Ok(values)
    }
}

/// Reads the item that is written under `key`.
///
/// # Errors
/// Says what to write.
pub fn item(key: &Key, toml: Toml, robot: FindRobot<'_>) -> Result<Item, String> {
    let message = |error: toml::de::Error| error.message().to_owned();
    match key {
        Key::Parameter(_) => {
            let Declaration {
                default,
                min,
                max,
                choices,
            } = toml.try_into().map_err(message)?;
            Ok(Item::Parameter(
                Parameter::new(value(default)?)
                    .with_range(min, max)
                    .with_choices(choices),
            ))
        }
        Key::Members(_) => {
            let names: Vec<String> = toml.try_into().map_err(message)?;
            names
                .iter()
                .map(|name| robot(name))
                .collect::<Result<_, _>>()
                .map(Item::Members)
        }
        Key::Site(section, name) => crate::parts::item(*section, name, toml),
        _ => value(toml).map(Item::Value),
    }
}

fn value(toml: Toml) -> Result<Value, String> {
    match toml {
        Toml::Boolean(flag) => Ok(Value::Bool(flag)),
        Toml::Integer(number) => Ok(Value::Integer(number)),
        Toml::Float(number) => Ok(number.into()),
        Toml::String(text) => Ok(Value::Text(text)),
        Toml::Datetime(moment) => Ok(Value::Text(moment.to_string())),
        other => Err(format!("must be a number, a text, true or false, but is {other}")),
    }
}

/// Returns the text of a date or a moment, which TOML has with and without quotes.
pub fn date_text(value: &Toml) -> String {
    match value {
        Toml::String(text) => text.clone(),
        Toml::Datetime(date) => date.to_string(),
        other => other.to_string(),
    }
}
