//! Where the messages of a vehicle depart from the standard.

use fleet_vda5050::{State, Version};
use serde_json::Value;

use super::probe::Messages;

/// Whether a value has the right type.
type Fits = fn(&Value) -> bool;

/// The keys that each state must have, and their types.
const KEYS: [(&str, Fits); 16] = [
    ("headerId", Value::is_u64),
    ("timestamp", Value::is_string),
    ("version", Value::is_string),
    ("manufacturer", Value::is_string),
    ("serialNumber", Value::is_string),
    ("orderId", Value::is_string),
    ("orderUpdateId", Value::is_u64),
    ("lastNodeId", Value::is_string),
    ("lastNodeSequenceId", Value::is_u64),
    ("nodeStates", Value::is_array),
    ("edgeStates", Value::is_array),
    ("actionStates", Value::is_array),
    ("errors", Value::is_array),
    ("driving", Value::is_boolean),
    ("operatingMode", Value::is_string),
    ("safetyState", Value::is_object),
];

pub(super) fn find(heard: &Messages, version: Version) -> Vec<String> {
    let is_retained = |name: &str| heard.latest.get(name).is_some_and(|it| it.was_retained);
    let mut found = Vec::new();
    for (departs, what) in [
        (
            !is_retained("connection"),
            "the broker has kept no `connection` of it",
        ),
        (
            is_retained("state"),
            "it has its state retained, which the fleet ignores",
        ),
        (
            is_retained("order"),
            "the broker retains an order for it, which it would run at each start: delete that",
        ),
    ] {
        found.extend(departs.then(|| what.to_owned()));
    }
    let Some(message) = heard.latest.get("state") else {
        return found;
    };
    if let Err(error) = State::read(&message.payload) {
        found.push(format!("its state cannot be read: {error}"));
    } else if let Ok(state) = serde_json::from_slice::<Value>(&message.payload) {
        let power = if version == Version::V3_0 {
            "powerSupply"
        } else {
            "batteryState"
        };
        if ["agvPosition", "mobileRobotPosition"]
            .iter()
            .all(|key| state[key].is_null())
        {
            found.push("it reports no position, only its last node: a halt then pauses it, and it drives its base to the end afterwards".to_owned());
        }
        for (key, fits) in KEYS.into_iter().chain([(power, Value::is_object as Fits)]) {
            match state.get(key) {
                None => found.push(format!("its state lacks `{key}`")),
                Some(value) if !fits(value) => found.push(format!("`{key}` of its state has the wrong type")),
                Some(_) => {}
            }
        }
    } else {
        found.push("its state is no clean JSON in UTF-8".to_owned());
    }
    found
}
