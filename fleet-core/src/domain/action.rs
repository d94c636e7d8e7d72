//! Actions: what a robot does at a stop.

use alloc::format;
use alloc::string::String;
use core::fmt;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::ability::Ability;
use crate::invalid::{Invalid, Problem, at_most, refuse};
use crate::limits;
use crate::sorted::SortedMap;

/// What a robot does at a stop: a name such as `pick` or `open-valve`, and parameters.
///
/// The library gives the action to the robot's [`Body`](crate::Body), and never reads the parameters. Only a robot with
/// the [ability of the action](Ability::of_action) gets the task.
///
/// # Example
/// ```
/// use fleet_core::Action;
///
/// let pick = Action::new("pick")?.with("item", "box-7")?.with("force", 2.5)?;
/// assert_eq!(pick.parameter("force").and_then(|force| force.as_f64()), Some(2.5));
/// assert_eq!(pick.to_string(), "pick force=2.5; item=box-7");
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(try_from = "Unchecked")]
pub struct Action {
    name: String,
    parameters: SortedMap<String, Parameter>,
}

#[derive(Deserialize)]
#[serde(rename = "Action", deny_unknown_fields)]
struct Unchecked {
    name: String,
    #[serde(default)]
    parameters: SortedMap<String, Parameter>,
}

impl TryFrom<Unchecked> for Action {
    type Error = Invalid;

    fn try_from(unchecked: Unchecked) -> Result<Self, Invalid> {
        let mut parameters = unchecked.parameters.into_iter();
        parameters.try_fold(Action::new(&unchecked.name)?, |action, (key, value)| {
            action.with(&key, value)
        })
    }
}

impl Action {
    /// Creates an action without parameters.
    ///
    /// # Errors
    /// Unless `name` has 1 to 32 lower-case letters, digits, `-`, `_` and `.`.
    pub fn new(name: &str) -> Result<Self, Invalid> {
        Ability::of_action(name)?;
        Ok(Action {
            name: name.into(),
            parameters: SortedMap::new(),
        })
    }

    /// Returns the same action with this parameter: a text, a number or a `bool`. It replaces one with the same key.
    ///
    /// # Errors
    /// If `key` is not 1 to 32 letters, digits, `-`, `_` and `.`, the number is not finite, or the action would exceed
    /// [`limits::ACTION_BYTES`].
    pub fn with(mut self, key: &str, value: impl Into<Parameter>) -> Result<Self, Invalid> {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        if !(1..=limits::ACTION_NAME_BYTES).contains(&key.len()) || !key.chars().all(is_allowed) {
            return refuse(
                "parameters",
                "each key must have 1 to 32 letters, digits, '-', '_' and '.'",
            );
        }
        let value = value.into();
        if let Some(number) = value.as_f64().filter(|number| !number.is_finite()) {
            return Err(Invalid::new(
                format!("parameters.{key}"),
                Problem::NotFinite(number),
            ));
        }
        self.parameters.insert(key.into(), value);
        at_most("parameters", self.size_bound(), limits::ACTION_BYTES)?;
        Ok(self)
    }

    /// Returns the name of the action.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the parameter with this key, if the action has it.
    pub fn parameter(&self, key: &str) -> Option<&Parameter> {
        self.parameters.get(key)
    }

    /// Returns all parameters, in the order of their keys.
    pub fn parameters(&self) -> impl Iterator<Item = (&str, &Parameter)> {
        self.parameters.iter().map(|(key, value)| (key.as_str(), value))
    }

    /// Returns the ability that a robot needs for this action.
    pub fn need(&self) -> Ability {
        Ability::of_action(&self.name).expect("the name was checked")
    }

    /// The most bytes of the action in a frame, with the number of its stop.
    pub(crate) fn size_bound(&self) -> usize {
        let size = |(key, value): (&str, &Parameter)| 4 + key.len() + value.as_str().map_or(8, str::len);
        4 + self.name.len() + self.parameters().map(size).sum::<usize>()
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        for (k, (key, value)) in self.parameters().enumerate() {
            write!(f, "{} {key}={value}", if k == 0 { "" } else { ";" })?;
        }
        Ok(())
    }
}

/// The value of a parameter of an [`Action`]: a text, a number, or true or false. JSON has it as such.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Parameter(Scalar);

/// Frames and journals store this enum: add variants at the end only.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
enum Scalar {
    Flag(bool),
    Integer(i64),
    Number(OrderedFloat<f64>),
    Text(String),
}

/// The same, for formats that tell the type of a value themselves.
#[derive(Serialize, Deserialize)]
#[serde(
    remote = "Scalar",
    untagged,
    expecting = "must be a text, a number, true or false"
)]
enum Untagged {
    Flag(bool),
    Integer(i64),
    Number(OrderedFloat<f64>),
    Text(String),
}

impl Parameter {
    /// Returns the text, if the value is one.
    pub fn as_str(&self) -> Option<&str> {
        match &self.0 {
            Scalar::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the number, whole or not, if the value is one.
    pub const fn as_f64(&self) -> Option<f64> {
        match self.0 {
            Scalar::Integer(number) => Some(number as f64),
            Scalar::Number(number) => Some(number.0),
            _ => None,
        }
    }

    /// Returns the whole number, if the value was given as one.
    pub const fn as_i64(&self) -> Option<i64> {
        match self.0 {
            Scalar::Integer(number) => Some(number),
            _ => None,
        }
    }

    /// Returns true or false, if the value is one of them.
    pub const fn as_bool(&self) -> Option<bool> {
        match self.0 {
            Scalar::Flag(flag) => Some(flag),
            _ => None,
        }
    }
}

impl From<bool> for Parameter {
    fn from(flag: bool) -> Self {
        Parameter(Scalar::Flag(flag))
    }
}

impl From<i64> for Parameter {
    fn from(number: i64) -> Self {
        Parameter(Scalar::Integer(number))
    }
}

impl From<f64> for Parameter {
    fn from(number: f64) -> Self {
        Parameter(Scalar::Number(number.into()))
    }
}

impl From<&str> for Parameter {
    fn from(text: &str) -> Self {
        Parameter(Scalar::Text(text.into()))
    }
}

impl From<String> for Parameter {
    fn from(text: String) -> Self {
        Parameter(Scalar::Text(text))
    }
}

impl fmt::Display for Parameter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Scalar::Flag(flag) => flag.fmt(f),
            Scalar::Integer(number) => number.fmt(f),
            Scalar::Number(number) => number.fmt(f),
            Scalar::Text(text) => text.fmt(f),
        }
    }
}

impl Serialize for Parameter {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match to.is_human_readable() {
            true => Untagged::serialize(&self.0, to),
            false => self.0.serialize(to),
        }
    }
}

impl<'de> Deserialize<'de> for Parameter {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        match from.is_human_readable() {
            true => Untagged::deserialize(from).map(Parameter),
            false => Scalar::deserialize(from).map(Parameter),
        }
    }
}
