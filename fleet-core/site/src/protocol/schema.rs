//! JSON Schemas of what the other types do not describe: a task as people write it, and the words of `fleet-core`.
//!
//! JSON fits one of these schemas if it deserializes as its type.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use super::json::word;
use super::moment::Moment;
use crate::tasks::json::Label;

/// A full turn in radians, rounded up.
const TURN: f64 = 6.3;

/// Any JSON object.
#[derive(Deserialize, JsonSchema)]
#[schemars(rename = "JsonObject")]
#[expect(dead_code, reason = "only its schema is used")]
pub(crate) struct Object(Map<String, Value>);

/// Declares the schema of an enum of `fleet-core`, with the words that its variants have in JSON.
macro_rules! words {
    ($($name:ident = $of:path: $($variant:ident),+;)+) => {$(
        #[derive(Deserialize)]
        #[expect(dead_code, reason = "only its schema is used")]
        pub(crate) struct $name($of);

        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                use $of as Real;
                let words = [$(word(&Real::$variant)),+];
                json_schema!({ "type": "string", "enum": words })
            }
        }
    )+};
}

words! {
    Priority = fleet_core::Priority: Low, Normal, High, Critical;
    Assurance = fleet_core::Assurance: Exclusive, BestEffort;
    OnLoss = fleet_core::OnLoss: Resume, Independent, Retry, Ask;
    Alone = fleet_core::Alone: Hold, Retreat;
    DrainMode = fleet_core::Drain: Finish, Reassign, Cancel;
    Strategy = fleet_core::Strategy: Centralized, Distributed, Hybrid;
    Level = fleet_core::health::Level: Ok, Warn, Error, Stale;
}

/// An object of texts, numbers and booleans, or a text such as `item=box-7; force=2.5`.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "must be an object or a text")]
#[schemars(inline)]
#[expect(dead_code, reason = "only its schema is used")]
enum Parameters {
    Object(Object),
    Text(String),
}

/// `true` for all stops, `false` for none, or the number of the first stops.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "must be true, false, or a number of stops")]
#[schemars(inline)]
#[expect(dead_code, reason = "only its schema is used")]
enum Interruptible {
    All(bool),
    First(u8),
}

/// A task to submit.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, expecting = "an object")]
#[expect(dead_code, reason = "only its schema is used")]
#[expect(missing_debug_implementations, reason = "it has no values")]
pub struct NewTask {
    /// The name of the task: 1 to 64 ASCII letters, digits, `-`, `_`, `.`, `/`, `#` and `:`. A path that has it makes it optional.
    id: Option<Label>,
    /// One robot visits them in this order.
    #[serde(deserialize_with = "stops")]
    #[schemars(length(min = 1))]
    stops: Vec<NewStop>,
    /// Work must not begin before this moment.
    release: Option<Moment>,
    /// Work should end by this moment.
    due: Option<Moment>,
    /// After this moment the task is worthless.
    deadline: Option<Moment>,
    /// How important the task is.
    priority: Option<Priority>,
    /// The abilities that the robot must have.
    needs: Option<Vec<String>>,
    /// The only robot that may do the task.
    robot: Option<String>,
    /// The tasks that must be done first.
    after: Option<Vec<String>>,
    /// The tasks that begin together with this one.
    team: Option<Vec<String>>,
    /// Whether two robots may ever work at it.
    assurance: Option<Assurance>,
    /// What happens if its robot is lost.
    on_loss: Option<OnLoss>,
    /// What a robot does that lost the task because it was cut off.
    alone: Option<Alone>,
    /// Whether a task of a higher priority may interrupt this one, or how many of its first stops.
    interruptible: Option<Interruptible>,
    /// Text for the application.
    note: Option<String>,
}

/// A stop of a task to submit. It has either `site`, or `x` and `y`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, expecting = "an object")]
#[expect(dead_code, reason = "only its schema is used")]
struct NewStop {
    /// The name of a place.
    site: Option<Label>,
    /// Metres, on its level.
    x: Option<f64>,
    /// Metres.
    y: Option<f64>,
    /// The level, if the map has levels.
    level: Option<Label>,
    /// The direction that the robot faces there, in radians, counter-clockwise from the x axis.
    #[serde(default, deserialize_with = "heading")]
    #[schemars(range(min = -TURN, max = TURN))]
    heading: Option<f64>,
    /// Seconds of work there.
    #[serde(default, deserialize_with = "service")]
    #[schemars(range(min = 0))]
    service: Option<f64>,
    /// What the robot picks up (above 0) or puts down (below 0).
    load: Option<Vec<f64>>,
    /// What the robot does there.
    action: Option<String>,
    /// The parameters of the action.
    parameters: Option<Parameters>,
}

fn stops<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<NewStop>, D::Error> {
    let stops = Some(Vec::deserialize(from)?).filter(|stops| !stops.is_empty());
    stops.ok_or_else(|| D::Error::custom("must have at least one stop"))
}

fn heading<'de, D: Deserializer<'de>>(from: D) -> Result<Option<f64>, D::Error> {
    match Option::<f64>::deserialize(from)? {
        Some(radians) if radians.abs() > TURN => Err(D::Error::custom(format_args!(
            "must be radians from -{TURN} to {TURN}, but is {radians}"
        ))),
        heading => Ok(heading),
    }
}

fn service<'de, D: Deserializer<'de>>(from: D) -> Result<Option<f64>, D::Error> {
    match Option::<f64>::deserialize(from)? {
        Some(..0.0) => Err(D::Error::custom("must be seconds, 0 or more")),
        service => Ok(service),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::tasks::FIELDS;

    #[test]
    fn the_schema_has_the_fields_that_the_reader_takes() {
        let schema = schemars::schema_for!(NewTask).to_value();
        let described = schema["properties"]
            .as_object()
            .unwrap()
            .keys()
            .map(String::as_str);
        assert_eq!(BTreeSet::from_iter(described), FIELDS.iter().copied().collect());
    }
}
