//! Between the types and their JSON.

use std::ops::Deref;

use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::Wrong;
use crate::tasks::Fields;

/// Returns `message` as the programs write it, with the keys of each object in alphabetical order.
///
/// # Panics
/// If `message` has no JSON form. All types of this module have one.
pub fn to_json(message: &impl Serialize) -> Value {
    serde_json::to_value(message).expect("the keys of its maps are strings")
}

/// Reads a message from a JSON object.
///
/// # Errors
/// Names the first field that does not fit the type.
pub fn from_json<T: DeserializeOwned>(json: &Value) -> Result<T, Wrong> {
    // Serde would also fill the fields from a list, by their order.
    Fields::of(json)?;
    serde_path_to_error::deserialize(json).map_err(|error| {
        let (path, message) = (error.path().to_string(), error.inner().to_string());
        let wrong = match message.strip_prefix("missing field `") {
            Some(field) => Wrong::new(field.trim_end_matches('`'), "is missing"),
            // Serde quotes a key or value whole, however long it is, and the message goes into the audit.
            None => match message.rsplit_once(", expected ") {
                Some((found, expected)) => {
                    Wrong::new("", format_args!("{found:.100}, expected {expected:.300}"))
                }
                None => Wrong::new("", format_args!("{message:.300}")),
            },
        };
        match error.path().iter().next() {
            Some(_) => wrong.within(format_args!("{path:.100}")),
            None => wrong,
        }
    })
}

/// The name of a variant, as JSON has it.
pub(super) fn word(variant: &impl Serialize) -> String {
    to_json(variant).as_str().unwrap_or_default().to_owned()
}

/// For `deserialize_with`: tells a key that is `null`, as `Some(None)`, from one that is missing.
///
/// # Errors
/// If the value is no `T`.
pub fn present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}

/// A message, and the JSON that it was read from.
///
/// It is written as that JSON again. So a program passes on the keys of a later build, and invents none for an earlier one.
#[derive(Clone, PartialEq, Debug)]
pub struct Received<T> {
    message: T,
    json: Value,
}

impl<T: DeserializeOwned> Received<T> {
    /// Reads the message from `json`.
    ///
    /// # Errors
    /// If a known key has a value of the wrong kind.
    pub fn read(json: Value) -> Result<Self, serde_json::Error> {
        T::deserialize(&json).map(|message| Received { message, json })
    }
}

impl<T> Received<T> {
    /// Returns the JSON as it came.
    pub fn json(&self) -> &Value {
        &self.json
    }

    /// Returns the JSON as it came, without a copy.
    pub fn into_json(self) -> Value {
        self.json
    }

    /// Returns the message.
    pub fn into_inner(self) -> T {
        self.message
    }
}

impl<T> Deref for Received<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.message
    }
}

impl<T> Serialize for Received<T> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.json.serialize(to)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Received<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Received::read(Value::deserialize(from)?).map_err(D::Error::custom)
    }
}
