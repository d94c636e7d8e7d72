//! The lines of the body protocol. Their comments are the descriptions in its schema.

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::time::Duration;

use fleet_core::Invalid;
use fleet_core::drive::Mode;
use fleet_core::drive::velocity::Limits;
use fleet_core::movement::Footprint;
use fleet_site::protocol::from_json;
use schemars::{JsonSchema, SchemaGenerator};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::prices::Prices;

pub(super) const VERSION: u64 = 1;
/// The most bytes of a line from a body.
pub(super) const LONGEST: usize = 64 << 10;
/// The most health checks in a state line.
const CHECKS: usize = 64;
/// The most characters of a body's text that go into a log or to the fleet.
const TEXT: usize = 256;

/// A line from the body.
#[derive(Debug, JsonSchema)]
#[serde(untagged)]
pub(super) enum FromBody {
    Hello(Hello),
    State(State),
    Answer(Answer),
}

/// The first line of each connection. The body stands still, and has forgotten all earlier commands.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
pub(super) struct Hello {
    /// The version of the protocol.
    #[schemars(range(min = 1, max = 1))]
    #[expect(
        dead_code,
        reason = "it is checked before the other fields, which another version may lack"
    )]
    hello: u64,
    /// Whether the body stops when a command expires or the socket closes.
    pub(super) stops_itself: bool,
    /// Whether the body can change levels. Its coordinates are then those of the fleet's plane.
    #[serde(default)]
    pub(super) rides_lifts: bool,
    /// Whether the body takes `extend`, so that its drives can grow.
    #[serde(default)]
    pub(super) extends: bool,
    /// With this the body gets velocities, and no drives.
    pub(super) velocity: Option<Speeds>,
    /// The radius of the disc in which the body can turn, in metres.
    #[schemars(range(min = 0.01, max = 50))]
    radius: Option<f64>,
    /// How far the body can be from the pose that it reports, in metres.
    #[schemars(range(min = 0, max = 5))]
    pose_error: Option<f64>,
    /// How far the body wants to steer from its lines, in metres. By default 1.
    #[schemars(range(min = 0, max = 5))]
    leeway: Option<f64>,
    /// How hard the body brakes after a halt, in m/s².
    #[schemars(range(min = 0.05, max = 50))]
    braking: Option<f64>,
}

/// How a body that only takes velocities can move.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
pub(super) struct Speeds {
    /// The top speed ahead, in metres a second.
    #[schemars(range(min = 0.05, max = 10))]
    ahead: f64,
    /// The top speed to each side, in metres a second.
    #[serde(default)]
    #[schemars(range(min = 0, max = 10))]
    sideways: f64,
    /// The top speed of a turn on the spot, in radians a second.
    #[schemars(range(min = 0.1, max = 10))]
    turn: f64,
    /// The seconds in which the body makes two thirds of a change of its velocity. By default 0.3.
    #[schemars(range(min = 0, max = 2))]
    lag: Option<f64>,
    /// By how many metres the poses of the standing body differ. By default 0.05.
    #[schemars(range(min = 0.005, max = 0.2))]
    sway: Option<f64>,
    /// Whether the body gets velocities that hold its place between drives. By default it does.
    pub(super) holds: Option<bool>,
}

/// The whole state of the body, ten times a second and before each answer.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(super) struct State {
    /// Grows with each state line of a connection.
    pub(super) seq: u64,
    /// x and y in metres, and the heading in radians. Null if the body does not know where it is.
    pub(super) pose: Option<[f64; 3]>,
    /// How many seconds before this line the pose was measured.
    #[schemars(range(min = 0))]
    pose_age: Option<f64>,
    /// True in the first line with the pose of a new localisation. A reset of the odometry is none.
    pub(super) localised: Option<bool>,
    /// Whether the body lies on the floor.
    fallen: Option<bool>,
    /// Whether a person steers the body.
    manual: Option<bool>,
    /// Whether the body stands after a halt, and still brings its work to a safe end, as by stowing its arm.
    pub(super) winding_down: Option<bool>,
    /// The level of the battery.
    #[schemars(range(min = 0, max = 1))]
    pub(super) battery: Option<f64>,
    /// How much the body carries, in any unit. It changes exactly when the body picks up or puts down.
    pub(super) load: Option<f64>,
    /// The radius from now on, in metres, as with a load.
    #[schemars(range(min = 0.01, max = 50))]
    radius: Option<f64>,
    /// Why the body can take no task now.
    pub(super) unavailable: Option<String>,
    /// The readings of the body's own checks.
    #[schemars(length(max = 64))]
    pub(super) health: Option<Vec<Reading>>,
    /// What the robot adds to its bids from now on.
    pub(super) prices: Option<Box<Prices>>,
}

/// The result of one check of the body.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(super) struct Reading {
    /// The name of the check in the settings.
    pub(super) name: String,
    pub(super) level: Level,
    /// A few words for people.
    pub(super) message: Option<String>,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(super) enum Level {
    Ok,
    Warn,
    Error,
}

/// The end of a command. The body stands still.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(super) struct Answer {
    /// That of the command.
    pub(super) id: u64,
    pub(super) is: End,
    /// Why the command has failed.
    pub(super) why: Option<String>,
    /// Whether a drive has failed because something is in its way.
    pub(super) blocked: Option<bool>,
    /// Whether none of the work that has failed was done, so that it may be tried again.
    pub(super) not_done: Option<bool>,
    /// What the work has found, such as a reading.
    pub(super) result: Option<String>,
    /// As in a state line, at this moment.
    pub(super) load: Option<f64>,
}

/// How a command has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(super) enum End {
    Done,
    Failed,
    Stopped,
    Expired,
}

/// A line to the body.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
#[serde(untagged)]
pub(super) enum ToBody {
    Welcome(Welcome),
    Command(Command),
    Control(Control),
    Error(BadLine),
}

/// The answer to `hello`.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub(super) struct Welcome {
    /// The version of the protocol.
    pub(super) welcome: u64,
    /// The name of the robot.
    pub(super) robot: String,
    /// The seconds in which the body must come to a stand.
    pub(super) stopping: f64,
    /// The speed in the settings, in metres a second.
    pub(super) speed: f64,
    /// Where the settings let the robot start: x, y and heading.
    pub(super) at: [f64; 3],
}

/// A command. The body has one at a time, and answers each once.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub(super) struct Command {
    #[serde(flatten)]
    pub(super) act: Act,
    #[serde(flatten)]
    pub(super) term: Term,
}

/// Until when a command is valid.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct Term {
    /// The number of the command.
    pub(super) id: u64,
    /// A state line of the body.
    pub(super) seq: u64,
    /// The seconds for which the command is valid, from the moment at which the body sent the line `seq`.
    #[serde(rename = "for")]
    pub(super) seconds: f64,
}

#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
#[serde(tag = "do", rename_all = "lowercase")]
pub(super) enum Act {
    /// Drive to this place.
    Drive(Goal),
    /// Do the work at a stop.
    Work(Work),
    /// Get this door or lift ready for the next drive.
    Enter { resource: String, slot: u32, epoch: u64 },
    /// Connect to the charger.
    Dock,
    /// Charge to this level.
    Charge { to: f64 },
    /// Leave the charger, if the body is docked.
    Undock,
}

/// A point of a drive.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct Goal {
    pub(super) x: f64,
    pub(super) y: f64,
    /// How to stand there, if the stop or the map tells.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) heading: Option<f64>,
    /// The name of the place, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) site: Option<String>,
    /// Under traffic control: how far the pose may be from the straight line to this point, in metres.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) leeway: Option<f64>,
}

#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub(super) struct Work {
    /// The name of the task.
    pub(super) name: String,
    /// The number of the stop, from 0.
    pub(super) stop: usize,
    /// Each new owner of the task has a higher one.
    pub(super) epoch: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) action: Option<String>,
    /// The parameters of the action.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<BTreeMap<String, Value>>")]
    pub(super) parameters: Option<Value>,
    /// How long the work is planned to take, in seconds.
    pub(super) service: f64,
    /// What the body picks up, in each dimension. Negative to put down.
    pub(super) load: Vec<f64>,
    /// The whole task, as clients see it.
    pub(super) task: Value,
}

/// These lines get no answer of their own.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
#[serde(tag = "do", rename_all = "lowercase")]
pub(super) enum Control {
    /// The command is valid until this later time, unless it has expired.
    Continue(Term),
    /// Drive on to this point, in a straight line from the last one of this drive.
    Extend {
        id: u64,
        #[serde(flatten)]
        to: Goal,
    },
    /// Move at this velocity, in metres and radians a second. It expires as a command does.
    Velocity {
        ahead: f64,
        left: f64,
        turn: f64,
        seq: u64,
        #[serde(rename = "for")]
        seconds: f64,
    },
    /// End this command.
    Halt { id: u64 },
    /// Use these settings of the fleet from now on.
    Configure {
        /// In metres a second.
        speed_limit: Option<f64>,
        parameters: Value,
    },
}

/// `robot` has dropped a line of the body.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
pub(super) struct BadLine {
    /// What is wrong.
    error: String,
    /// The field that is wrong. Empty if the whole line is.
    field: String,
    /// Whether the line was meant as an answer.
    #[serde(skip)]
    pub(super) is_answer: bool,
    /// The command that it names.
    #[serde(skip)]
    pub(super) id: Option<u64>,
}

impl BadLine {
    pub(super) fn new(field: &str, problem: impl Display) -> Self {
        let error = match field {
            "" => problem.to_string(),
            _ => format!("{field}: {problem}"),
        };
        BadLine {
            error: shortened(&error),
            field: shortened(field),
            is_answer: false,
            id: None,
        }
    }

    /// Notes what can be made out of `line`, which may be no JSON, or only its beginning.
    pub(super) fn of(self, line: &[u8]) -> Self {
        let value: Option<Value> = serde_json::from_slice(line).ok();
        let id = value.as_ref().and_then(|value| value.get("id")?.as_u64());
        let is_answer = id.is_some() || line.windows(4).any(|bytes| bytes == br#""is""#);
        BadLine {
            is_answer,
            id,
            ..self
        }
    }
}

impl Display for BadLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.error)
    }
}

impl Display for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("{self:?}").to_lowercase())
    }
}

impl FromBody {
    pub(super) fn parse(line: &[u8]) -> Result<Self, BadLine> {
        let value: Value = serde_json::from_slice(line).map_err(|error| no_json(line, &error))?;
        let has = |key| value.get(key).is_some();
        if has("hello") {
            if value["hello"] != VERSION {
                let problem = format_args!(
                    "this `robot` speaks version {VERSION}, and not {}",
                    value["hello"]
                );
                return Err(BadLine::new("hello", problem));
            }
            typed(&value).and_then(Hello::checked).map(FromBody::Hello)
        } else if has("id") || has("is") {
            typed(&value).map(FromBody::Answer)
        } else if value.is_object() {
            typed(&value).and_then(State::checked).map(FromBody::State)
        } else {
            Err(BadLine::new("", "the line is no JSON object"))
        }
    }
}

/// Returns `footprint` with a `value` of a line, if the line has it.
fn stated(
    footprint: Footprint,
    value: Option<f64>,
    with: fn(Footprint, f64) -> Result<Footprint, Invalid>,
) -> Result<Footprint, BadLine> {
    let changed = value.map_or(Ok(footprint), |value| with(footprint, value));
    changed.map_err(|invalid| BadLine::new(&invalid.field, &invalid.problem))
}

impl Speeds {
    fn limits(self, braking: Option<f64>) -> Result<Limits, Invalid> {
        let limits = Limits::new(self.ahead, self.sideways, self.turn)?;
        let limits = braking.map_or(Ok(limits), |it| limits.with_braking(it))?;
        let limits = self.lag.map_or(Ok(limits), |it| limits.with_lag(it))?;
        self.sway.map_or(Ok(limits), |it| limits.with_sway(it))
    }
}

impl Hello {
    /// Those of a body that only takes velocities.
    pub(super) fn limits(&self) -> Result<Option<Limits>, BadLine> {
        let limits = self
            .velocity
            .map(|speeds| speeds.limits(self.braking))
            .transpose();
        limits.map_err(|invalid| BadLine::new(&format!("velocity.{}", invalid.field), &invalid.problem))
    }

    fn checked(mut self) -> Result<Self, BadLine> {
        self.footprint(Footprint::new())?;
        if self.limits()?.is_some() {
            if self.rides_lifts {
                return Err(BadLine::new(
                    "rides_lifts",
                    "a ride is a drive, so leave out `velocity`",
                ));
            }
            // The follower takes growing drives, and keeps to their lines.
            (self.extends, self.leeway) = (true, self.leeway.or(Some(0.0)));
        }
        Ok(self)
    }

    /// Returns `before` with what this line states.
    pub(super) fn footprint(&self, before: Footprint) -> Result<Footprint, BadLine> {
        let footprint = stated(before, self.radius, Footprint::with_radius)?;
        let footprint = stated(footprint, self.pose_error, Footprint::with_pose_error)?;
        let footprint = stated(footprint, self.leeway, Footprint::with_leeway)?;
        stated(footprint, self.braking, Footprint::with_braking)
    }
}

impl State {
    /// Returns `before` with what this line states.
    pub(super) fn footprint(&self, before: Footprint) -> Result<Footprint, BadLine> {
        stated(before, self.radius, Footprint::with_radius)
    }

    pub(super) const fn mode(&self) -> Mode {
        match (self.fallen, self.manual, &self.unavailable) {
            (Some(true), ..) => Mode::Fallen,
            (_, Some(true), _) => Mode::Manual,
            (.., Some(_)) => Mode::Unavailable,
            _ => Mode::Automatic,
        }
    }

    pub(super) fn pose_age(&self) -> Option<Duration> {
        let seconds = self.pose_age?.min(u32::MAX.into());
        Duration::try_from_secs_f64(seconds).ok()
    }

    fn checked(self) -> Result<Self, BadLine> {
        self.footprint(Footprint::new())?;
        if let Some(age) = self.pose_age.filter(|age| *age < 0.0) {
            return Err(BadLine::new(
                "pose_age",
                format_args!("must not be negative, but is {age}"),
            ));
        }
        if let Some(level) = self.battery.filter(|level| !(0.0..=1.0).contains(level)) {
            return Err(BadLine::new(
                "battery",
                format_args!("must be from 0 to 1, but is {level}"),
            ));
        }
        if self.health.as_ref().is_some_and(|health| health.len() > CHECKS) {
            return Err(BadLine::new(
                "health",
                format_args!("has more than {CHECKS} checks"),
            ));
        }
        Ok(self)
    }
}

/// Names the last key before the mistake: Python writes `NaN` and C `nan`, which are no JSON.
fn no_json(line: &[u8], error: &serde_json::Error) -> BadLine {
    let before = String::from_utf8_lossy(&line[..error.column().min(line.len())]);
    let key = before
        .rsplit_once("\":")
        .and_then(|(key, _)| key.rsplit_once('"'));
    BadLine::new(
        key.map_or("", |(_, key)| key),
        format_args!("is no JSON: {error}"),
    )
}

fn typed<T: DeserializeOwned>(value: &Value) -> Result<T, BadLine> {
    from_json(value).map_err(|wrong| BadLine::new(&wrong.field, wrong.message))
}

/// The beginning of a text that a body has sent.
pub(super) fn shortened(text: &str) -> String {
    text.chars().take(TEXT).collect()
}

/// The JSON Schema of all lines.
pub(super) fn schema() -> Value {
    let mut generator = SchemaGenerator::default();
    let lines = [
        generator.subschema_for::<FromBody>(),
        generator.subschema_for::<ToBody>(),
    ];
    json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": format!("The body protocol, version {VERSION}"),
        "anyOf": lines,
        "$defs": generator.take_definitions(true),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_line_names_its_field() {
        for (line, field) in [
            (r#"{"hello":2,"stops_itself":true}"#, "hello"),
            (r#"{"hello":1}"#, "stops_itself"),
            (r#"{"hello":1,"stops_itself":true,"radius":0}"#, "radius"),
            (r#"{"hello":1,"stops_itself":true,"pose_error":-1}"#, "pose_error"),
            (r#"{"hello":1,"stops_itself":true,"leeway":100}"#, "leeway"),
            (r#"{"hello":1,"stops_itself":true,"braking":0}"#, "braking"),
            (r#"{"seq":1,"radius":-0.5}"#, "radius"),
            (r#"{"pose":[1,2,0]}"#, "seq"),
            (
                r#"{"hello":1,"stops_itself":true,"velocity":{"ahead":1,"turn":0}}"#,
                "velocity.turn",
            ),
            (r#"{"seq":-1}"#, "seq"),
            (r#"{"seq":1,"pose_age":-1}"#, "pose_age"),
            (r#"{"seq":1,"fallen":"yes"}"#, "fallen"),
            (r#"{"seq":1,"pose":[1,2]}"#, "pose"),
            (r#"{"seq":1,"pose":[1,"2",0]}"#, "pose[1]"),
            (r#"{"seq": 1, "pose": [NaN, 2, 0]}"#, "pose"),
            (r#"{"seq":1,"battery":80}"#, "battery"),
            (r#"{"seq":1,"health":[{"name":"arm"}]}"#, "health[0].level"),
            (r#"{"id":1,"is":"finished"}"#, "is"),
            (r#"{"is":"done"}"#, "id"),
            ("[1]", ""),
            ("ok", ""),
        ] {
            assert_eq!(
                FromBody::parse(line.as_bytes()).unwrap_err().field,
                field,
                "{line}"
            );
        }
    }

    #[test]
    fn unknown_fields_are_ignored() {
        let line = FromBody::parse(br#"{"seq":3,"pose":null,"mood":{"id":1}}"#);
        assert!(matches!(
            line,
            Ok(FromBody::State(State {
                seq: 3,
                pose: None,
                ..
            }))
        ));
    }
}
