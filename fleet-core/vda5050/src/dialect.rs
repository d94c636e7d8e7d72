//! How a vehicle is addressed, and how it speaks.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use fleet_maps::SiteMap;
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
    /// The version in which messages are written, which is `"2.0"`, `"2.1"` or `"3.0"`. All versions are read. The
    /// default is `"2.0"`.
    pub version: Version,
    /// The start of the topics, before the manufacturer. By default, this is `uagv/v2`, and in 3.0 `vda5050/v3`.
    ///
    /// [`Version::prefix`] returns these defaults.
    pub prefix: Option<String>,
    /// Whether messages also have the fields `instantActions`, `actionName` and `allowedDeviationXy`. By default, this
    /// is `true` only in 2.0.
    pub aliases: Option<bool>,
    /// Whether the vehicle obeys `startPause`. With `false`, a halt cancels the VDA order, even during work. The
    /// default is `true`.
    pub pause: bool,
    /// Whether the base of a VDA order may grow by updates. With `false`, each base is a new VDA order, and the vehicle
    /// stops at its end. The gateway falls back to this if the vehicle refuses an update. The default is `true`.
    pub updates: bool,
    /// Whether an update may begin at a node with actions, which vehicles of 2.0 may then run again. With `false`, a
    /// new VDA order follows there, so the vehicle cannot repeat them. By default, this is `true` from 2.1 on.
    pub stitch_actions: Option<bool>,
    /// Whether all parameters of actions are written as texts. The default is `false`.
    pub text_parameters: bool,
    /// Whether the loads that the vehicle reports are compared with what its robot has picked up. With `false`, they
    /// are ignored. The default is `true`.
    pub loads: bool,
    /// The *required keys* (see `docs/src/robot-interfaces.md#vda-5050-states`) that the vehicle's states may lack
    /// while they have their harmless value. The default is `[]`.
    ///
    /// [`Self::REQUIRED`] lists these keys.
    pub omits: Vec<String>,
    /// Whether edges have the curves of the layout. Set it to `false` if the vehicle knows the curves itself. The
    /// default is `true`.
    pub trajectories: bool,
    /// The time without a state until the vehicle gets a `stateRequest`. With 0, it never gets one. The default is 1.
    pub poll: f64,
    /// The time without a state until the vehicle counts as silent. The default is 5.
    pub silence: f64,
    /// The shortest time between two VDA orders. The factsheet can only raise it. The default is 0.
    pub order_interval: f64,
    /// The `allowedDeviationXY` of nodes. Keep it below `traffic.tolerance`. The default is 0.1.
    pub deviation: f64,
    /// Without traffic control, the base covers at least this many seconds of driving. The factsheet can only raise it.
    /// The default is 3.
    pub ahead: f64,
    /// The `vehicleTypeId` in a LIF layout, or the routing group of openTCS. By default, the vehicle takes all edges,
    /// with the rules of their first type.
    pub layout_type: Option<String>,
    /// The `type` and `parameters` that the vehicle wants for each action, by the action's name in the fleet.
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
            updates: true,
            stitch_actions: None,
            text_parameters: false,
            loads: true,
            omits: Vec::new(),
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
    /// The keys of a state without which nobody knows whether the vehicle stands, works, charges or may move. They have the names of 2.x.
    pub const REQUIRED: &[&str] = &[
        "nodeStates",
        "actionStates",
        "errors",
        "charging",
        "fieldViolation",
        "driving",
        "eStop",
        "positionInitialized",
    ];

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
        if let Some(key) = self
            .omits
            .iter()
            .find(|key| !Self::REQUIRED.contains(&key.as_str()))
        {
            return Err(format!("omits: {key:?} is none of {}", Self::REQUIRED.join(", ")));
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

    /// Checks that `map` knows the `layout_type`, if its layout has types.
    ///
    /// # Errors
    /// Names the types that it has.
    pub fn check_type(&self, map: &SiteMap) -> Result<(), String> {
        let rules = map.track().edges.iter().flat_map(|edge| &edge.types);
        let types = BTreeSet::from_iter(
            rules
                .map(|it| it.vehicle_type.as_str())
                .filter(|it| !it.is_empty()),
        );
        match &self.layout_type {
            Some(chosen) if !types.is_empty() && !types.contains(chosen.as_str()) => Err(format!(
                "layout_type: the layout has no edge for {chosen:?}, but for {:?}",
                Vec::from_iter(types.into_iter().take(10))
            )),
            _ => Ok(()),
        }
    }

    pub(crate) fn stitches_actions(&self) -> bool {
        self.stitch_actions.unwrap_or(self.version != Version::V2_0)
    }

    pub(crate) fn has_aliases(&self) -> bool {
        self.aliases.unwrap_or(self.version == Version::V2_0)
    }
}

/// A checked number of seconds as a span.
pub(crate) fn span(seconds: f64) -> Duration {
    Duration::from_secs_f64(seconds)
}
