//! How a vehicle is addressed, and how it speaks.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;

/// The manufacturer and the serial number of a vehicle, as its topics have them.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Address {
    pub(crate) manufacturer: String,
    pub(crate) serial: String,
}

impl Address {
    /// Creates an address.
    ///
    /// # Errors
    /// If a part is empty, longer than 100 bytes, or cannot be a level of an MQTT topic.
    pub fn new(manufacturer: &str, serial: &str) -> Result<Self, String> {
        check_level(manufacturer).and(check_level(serial))?;
        Ok(Address {
            manufacturer: manufacturer.to_owned(),
            serial: serial.to_owned(),
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.manufacturer, self.serial)
    }
}

fn check_level(level: &str) -> Result<(), String> {
    let is_special = |letter: char| "/+#$".contains(letter) || letter.is_control();
    match (1..=100).contains(&level.len()) && !level.contains(is_special) {
        true => Ok(()),
        false => Err(format!(
            "{level:?} cannot be part of a topic: use 1 to 100 characters, and none of / + # $"
        )),
    }
}

/// A version of VDA 5050.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize)]
#[serde(try_from = "Value")]
#[non_exhaustive]
pub enum Version {
    /// 2.0.0.
    #[default]
    V2_0,
    /// 2.1.0.
    V2_1,
    /// 3.0.0.
    V3_0,
}

impl Version {
    /// Reads a version such as `2.1` or `2.1.0`.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.trim().trim_start_matches(['v', 'V']).split('.');
        match (parts.next()?, parts.next().unwrap_or("0")) {
            ("2", "0") => Some(Version::V2_0),
            ("2", "1") => Some(Version::V2_1),
            ("3", "0") => Some(Version::V3_0),
            _ => None,
        }
    }

    /// Returns the first two levels that the topics of this version usually have.
    pub const fn prefix(self) -> &'static str {
        self.word("uagv/v2", "vda5050/v3")
    }

    /// Chooses between the word of 2.x and that of 3.0.
    pub(crate) const fn word(self, second: &'static str, third: &'static str) -> &'static str {
        match self {
            Version::V3_0 => third,
            _ => second,
        }
    }
}

impl TryFrom<Value> for Version {
    type Error = String;

    fn try_from(value: Value) -> Result<Self, String> {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        Version::parse(&text).ok_or_else(|| format!("must be 2.0, 2.1 or 3.0, but is {value}"))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Version::V2_0 => "2.0.0",
            Version::V2_1 => "2.1.0",
            Version::V3_0 => "3.0.0",
        })
    }
}

/// How one type of vehicle speaks. Times are in seconds, and lengths in metres.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Dialect {
    /// The version in which messages are written. All versions are read.
    pub version: Version,
    /// The levels of the topics before the manufacturer. By default [those of the version](Version::prefix).
    pub prefix: Option<String>,
    /// Whether messages also have the keys `instantActions`, `actionName` and `allowedDeviationXy`. By default only those of 2.0 do.
    pub aliases: Option<bool>,
    /// Whether the vehicle obeys `startPause`. Without it, a halt cancels the order.
    pub pause: bool,
    /// Whether edges have the curves of the layout.
    pub trajectories: bool,
    /// The time without a state after which the vehicle gets a `stateRequest`. With 0 it gets none.
    pub poll: f64,
    /// The time without a state after which the vehicle counts as silent.
    pub silence: f64,
    /// The least time between two orders. The factsheet can only raise it.
    pub order_interval: f64,
    /// The `allowedDeviationXY` of nodes.
    pub deviation: f64,
    /// Without traffic control, the base grows when it ends within this time of driving.
    pub ahead: f64,
    /// The `vehicleTypeId` in the LIF layout. By default each node and edge has the rules of its first type.
    pub layout_type: Option<String>,
    /// How the vehicle calls the actions of tasks, by their names in the fleet.
    pub actions: BTreeMap<String, ActionSettings>,
}

/// How a vehicle wants an action.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct ActionSettings {
    /// The `actionType`.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// The parameters that it has unless the layout or the task gives another value.
    pub parameters: BTreeMap<String, Value>,
}

impl Default for Dialect {
    fn default() -> Self {
        Dialect {
            version: Version::default(),
            prefix: None,
            aliases: None,
            pause: true,
            trajectories: true,
            poll: 1.0,
            silence: 5.0,
            order_interval: 0.0,
            deviation: 0.1,
            ahead: 3.0,
            layout_type: None,
            actions: BTreeMap::new(),
        }
    }
}

impl Dialect {
    /// Checks all values.
    ///
    /// # Errors
    /// Names the key that is wrong.
    pub fn check(&self) -> Result<(), String> {
        for (key, value, least, most) in [
            ("poll", self.poll, 0.0, 600.0),
            ("silence", self.silence, (2.0 * self.poll).max(0.5), 3600.0),
            ("order_interval", self.order_interval, 0.0, 60.0),
            ("deviation", self.deviation, 0.0, 100.0),
            ("ahead", self.ahead, 0.0, 3600.0),
        ] {
            if !(least..=most).contains(&value) {
                return Err(format!("{key}: must be from {least} to {most}, but is {value}"));
            }
        }
        for name in self.actions.keys() {
            fleet_core::Action::new(name)
                .map_err(|invalid| format!("actions.{name}: {}", invalid.problem))?;
        }
        let mut levels = self.prefix.iter().flat_map(|prefix| prefix.split('/'));
        levels.try_for_each(|level| check_level(level).map_err(|error| format!("prefix: {error}")))
    }

    /// Returns the topic with this `name`, such as `state`, of the vehicle at `address`.
    pub fn topic(&self, address: &Address, name: &str) -> String {
        let prefix = self.prefix.as_deref().unwrap_or(self.version.prefix());
        format!("{prefix}/{address}/{name}")
    }

    pub(crate) fn has_aliases(&self) -> bool {
        self.aliases.unwrap_or(self.version == Version::V2_0)
    }
}

/// A checked number of seconds as a span.
pub(crate) fn span(seconds: f64) -> Duration {
    Duration::from_secs_f64(seconds)
}
