//! One version of the settings: declarations, groups, and values in layers.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use core::fmt;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use super::{Parameter, Section, SettingsError, Value, built_in, invalid};
use crate::config::Config;
use crate::ids::RobotId;
use crate::sorted::{SortedMap, SortedSet};

/// Longest name of a parameter or a group, in bytes.
const NAME: usize = 64;

/// Everything that one version of the settings says.
pub type Values = BTreeMap<Key, Item>;

/// The robots that a value is for. Later variants override earlier ones.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Layer {
    /// The layer for all robots.
    Fleet,
    /// The members of this group.
    Group(String),
    /// The layer for one robot.
    Robot(RobotId),
}

/// Names an [`Item`] of the same variant, or a part of the site.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Key {
    /// The declaration of this parameter.
    Parameter(String),
    /// The members of this group.
    Members(String),
    /// The value of this parameter in one layer.
    Value(Layer, String),
    /// A part of the site, by its name. The item is a [text](Value::Text) that the application reads.
    Site(Section, String),
}

/// What the settings have under a [`Key`].
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Item {
    /// The declaration of a parameter.
    Parameter(Parameter),
    /// The members of a group.
    Members(BTreeSet<RobotId>),
    /// A value for a parameter.
    Value(Value),
}

/// The values for one robot, all from the same version of the settings.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    version: u64,
    values: SortedMap<String, (Value, Option<Layer>)>,
    /// The built-in names that the site uses for parameters of its own.
    own: SortedSet<String>,
    /// What the lanes of its way allow at present. Only a body is told that.
    pub(crate) lane_limit: Option<OrderedFloat<f64>>,
}

impl fmt::Display for Layer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Layer::Fleet => f.write_str("fleet"),
            Layer::Group(group) => write!(f, "group.{group}"),
            Layer::Robot(robot) => write!(f, "robot.{robot}"),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Key::Parameter(name) => write!(f, "parameter.{name}"),
            Key::Members(group) => write!(f, "members.{group}"),
            Key::Value(layer, name) => write!(f, "{layer}.{name}"),
            Key::Site(section, name) => write!(f, "{}.{name}", section.name()),
        }
    }
}

impl Parameters {
    /// Merges the layers of `robot`, or without one only the defaults and the fleet's layer.
    pub(super) fn resolve(version: u64, all: &Values, robot: Option<RobotId>) -> Self {
        let applies = |layer: &Layer| match layer {
            Layer::Fleet => true,
            Layer::Group(group) => robot.is_some_and(|robot| is_member(all, group, robot)),
            Layer::Robot(other) => robot == Some(*other),
        };
        let (mut values, mut own) = (SortedMap::new(), SortedSet::new());
        // Keys are in the order of their layers, so later ones override.
        for entry in all {
            match entry {
                (Key::Parameter(name), Item::Parameter(parameter)) => {
                    values.insert(name.clone(), (parameter.default_value().clone(), None));
                    own.extend(built_in::yields_to_declaration(name).then(|| name.clone()));
                }
                (Key::Value(layer, name), Item::Value(value)) if applies(layer) => {
                    let value = declaration(all, name).map(|parameter| parameter.convert(value));
                    values.extend(value.map(|value| (name.clone(), (value, Some(layer.clone())))));
                }
                _ => {}
            }
        }
        Parameters {
            version,
            values,
            own,
            lane_limit: None,
        }
    }

    /// Returns the version of the settings that the values are from. 0 if the fleet has none.
    pub const fn version(&self) -> u64 {
        self.version
    }

    /// Returns the value of a parameter. It has the declared type, and is in the declared range.
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.values.get(name).map(|(value, _)| value)
    }

    /// Returns the highest speed that is allowed now, in metres a second. A [`Body`](crate::Body) must keep to it.
    ///
    /// It is the [fleet's limit](Self::fleet_speed_limit). In the values that a body [gets](crate::Body::configure), it is lower
    /// on a slow lane and just before one.
    pub fn speed_limit(&self) -> Option<f64> {
        let of_lane = self.lane_limit.map(|limit| limit.0);
        self.fleet_speed_limit()
            .into_iter()
            .chain(of_lane)
            .reduce(f64::min)
    }

    /// Returns the highest speed that the parameter `speed` allows, in metres a second, and at least 0.01. `None` if no
    /// number is set.
    ///
    /// The node plans with the lower of this limit and the robot's own speed. It is enough for a body that keeps
    /// the [limit of each line](crate::drive::Target::speed_limit) by itself.
    pub fn fleet_speed_limit(&self) -> Option<f64> {
        Some(self.get(built_in::SPEED)?.as_f64()?.max(built_in::SLOWEST))
    }

    /// For how long a charge may fail to rise, if the settings say so.
    pub(crate) fn charge_patience(&self) -> Option<core::time::Duration> {
        let (_, seconds) = self
            .not_own()
            .find(|(name, _)| *name == built_in::CHARGE_PATIENCE)?;
        core::time::Duration::try_from_secs_f64(seconds.as_f64()?).ok()
    }

    /// Overrides the fields of `config` for which there are built-in values.
    pub(crate) fn apply_to(&self, config: &mut Config) {
        for (name, value) in self.not_own() {
            built_in::apply(config, name, value);
        }
    }

    fn not_own(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.iter().filter(|(name, _)| !self.own.contains(*name))
    }

    /// Returns the layer that sets the value of a parameter. `None` for a default.
    pub fn layer(&self, name: &str) -> Option<&Layer> {
        self.values.get(name)?.1.as_ref()
    }

    /// Returns all names with their values, in the order of the names.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.values
            .iter()
            .map(|(name, (value, _))| (name.as_str(), value))
    }
}

/// Returns each key whose item differs, with the item `before` and the item `after`.
pub fn differences<'a>(
    before: &'a Values,
    after: &'a Values,
) -> impl Iterator<Item = (&'a Key, Option<&'a Item>, Option<&'a Item>)> {
    let keys: SortedSet<&Key> = before.keys().chain(after.keys()).collect();
    let pairs = keys.into_iter().map(|key| (key, before.get(key), after.get(key)));
    pairs.filter(|(_, before, after)| before != after)
}

pub(super) fn members<'a>(all: &'a Values, group: &str) -> Result<&'a BTreeSet<RobotId>, String> {
    match all.get(&Key::Members(group.into())) {
        Some(Item::Members(members)) => Ok(members),
        _ => Err(format!(
            "there is no such group: list its robots in members.{group}"
        )),
    }
}

pub(super) fn is_member(all: &Values, group: &str, robot: RobotId) -> bool {
    members(all, group).is_ok_and(|members| members.contains(&robot))
}

fn declaration(all: &Values, name: &str) -> Option<Parameter> {
    match all.get(&Key::Parameter(name.into())) {
        Some(Item::Parameter(parameter)) => Some(parameter.clone()),
        _ => built_in::parameter(name),
    }
}

pub(super) fn check(all: &Values) -> Result<(), SettingsError> {
    for (key, item) in all {
        check_item(all, key, item).map_err(|problem| invalid(key, problem))?;
    }
    check_groups(all)
}

fn check_item(all: &Values, key: &Key, item: &Item) -> Result<(), String> {
    let (Key::Parameter(name) | Key::Members(name) | Key::Value(_, name) | Key::Site(_, name)) = key;
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if !(1..=NAME).contains(&name.len()) || !name.chars().all(is_allowed) {
        return Err(format!(
            "a name has 1 to {NAME} ASCII letters, digits, '-' and '_'"
        ));
    }
    let may_be_declared = name == built_in::SPEED || built_in::yields_to_declaration(name);
    match (key, item) {
        (Key::Parameter(_), _) if built_in::parameter(name).is_some() && !may_be_declared => {
            Err("is built in: set it without a declaration".into())
        }
        (Key::Parameter(_), Item::Parameter(parameter)) => parameter.check(),
        (Key::Members(_), Item::Members(_)) | (Key::Site(..), Item::Value(Value::Text(_))) => Ok(()),
        (Key::Value(layer, _), _) if *layer != Layer::Fleet && built_in::is_fleet_wide(name) => {
            Err(format!("is the same for all robots: set fleet.{name}"))
        }
        (Key::Value(..), Item::Value(value)) => match declaration(all, name) {
            Some(parameter) => parameter.check_value(value),
            None => Err(format!(
                "is unknown: correct the name, or declare parameter.{name}"
            )),
        },
        _ => Err("the item is of another kind than its key".into()),
    }
}

/// Groups have no order, so two groups of one robot must agree.
fn check_groups(all: &Values) -> Result<(), SettingsError> {
    let mut seen = SortedMap::new();
    for (key, item) in all {
        let Key::Value(Layer::Group(group), name) = key else {
            continue;
        };
        for robot in members(all, group).map_err(|problem| invalid(key, problem))? {
            let (other, first) = *seen.entry((robot, name)).or_insert((group, item));
            let own = || Key::Value(Layer::Robot(*robot), name.clone());
            if first != item && !all.contains_key(&own()) {
                let problem = format!("the group {other} gives {robot} another value: set {}", own());
                return Err(invalid(key, problem));
            }
        }
    }
    Ok(())
}
