//! The fields of a JSON object, with the path of what is wrong.

use std::borrow::Cow;

use fleet_files::text::narrow;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::Wrong;

/// The fields of a JSON object.
#[derive(Debug)]
pub struct Fields<'a>(&'a Map<String, Value>);

impl<'a> Fields<'a> {
    /// Returns the fields of `value`, which must be a JSON object.
    ///
    /// # Errors
    /// If it is no object.
    pub fn of(value: &'a Value) -> Result<Self, Wrong> {
        let fields = value.as_object().map(Fields);
        fields.ok_or_else(|| mismatch("", "an object", value))
    }

    /// Checks that the object has no fields but the `known` ones.
    ///
    /// # Errors
    /// Names the first that is none of `known`.
    pub fn only(&self, known: &[&str]) -> Result<(), Wrong> {
        match self.0.keys().find(|key| !known.contains(&key.as_str())) {
            Some(key) => Err(Wrong::new(
                key.chars().take(64).collect::<String>(),
                format_args!("is unknown: there are {}", known.join(", ")),
            )),
            None => Ok(()),
        }
    }

    /// Returns a field, or `None` if it is missing or null.
    pub fn get(&self, field: &str) -> Option<&'a Value> {
        self.0.get(field).filter(|value| !value.is_null())
    }

    /// Returns a field that must be a string, or `None` if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn text(&self, field: &str) -> Result<Option<&'a str>, Wrong> {
        self.typed(field, "a text", Value::as_str)
    }

    /// Returns a field that must be a number, or `None` if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn number(&self, field: &str) -> Result<Option<f64>, Wrong> {
        self.typed(field, "a number", Value::as_f64)
    }

    /// Returns a field that must be a list, or an empty list if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn list(&self, field: &str) -> Result<&'a [Value], Wrong> {
        Ok(self
            .typed(field, "a list", Value::as_array)?
            .map_or(&[], Vec::as_slice))
    }

    /// Returns a field that must be a list of strings.
    ///
    /// # Errors
    /// If it is something else.
    pub fn texts(&self, field: &str) -> Result<Vec<&'a str>, Wrong> {
        self.items(field, Value::as_str)
    }

    /// The name of a task or robot. Some programs write one of digits as a number.
    pub(crate) fn name(&self, field: &str) -> Result<Option<Cow<'a, str>>, Wrong> {
        match self.get(field).and_then(digits) {
            Some(name) => Ok(Some(name)),
            None => self
                .text(field)
                .map(|text| text.map(|text| Cow::Borrowed(text.trim()))),
        }
    }

    pub(super) fn names(&self, field: &str) -> Result<Vec<Cow<'a, str>>, Wrong> {
        self.items(field, |value| {
            digits(value).or_else(|| value.as_str().map(|text| Cow::Borrowed(text.trim())))
        })
    }

    /// Returns a field, or `None` if it is missing. It must be `what`, and `read` takes only that.
    fn typed<T>(
        &self,
        field: &str,
        what: &str,
        read: fn(&'a Value) -> Option<T>,
    ) -> Result<Option<T>, Wrong> {
        let read = |value| read(value).ok_or_else(|| mismatch(field, what, value));
        self.get(field).map(read).transpose()
    }

    fn items<T>(&self, field: &str, text: impl Fn(&'a Value) -> Option<T>) -> Result<Vec<T>, Wrong> {
        let item = |(k, value): (usize, &'a Value)| {
            text(value).ok_or_else(|| mismatch(&format!("{field}[{k}]"), "a text", value))
        };
        self.list(field)?.iter().enumerate().map(item).collect()
    }

    /// One of several names, in small or capital letters.
    ///
    /// # Errors
    /// If it is none of them; they are listed.
    pub fn choice<T: DeserializeOwned>(&self, field: &str) -> Result<Option<T>, Wrong> {
        let small = |value: &Value| match value {
            Value::String(text) => keyword(text).into(),
            other => other.clone(),
        };
        self.get(field)
            .map(|value| serde_json::from_value(small(value)).map_err(|error| Wrong::new(field, error)))
            .transpose()
    }
}

/// A word in lower case, without the capitals and the full stop that editors add.
pub(super) fn keyword(text: &str) -> String {
    narrow(text).trim().trim_end_matches('.').to_lowercase()
}

/// A whole number as the name that it is.
fn digits<'a>(value: &Value) -> Option<Cow<'a, str>> {
    value.as_u64().map(|number| Cow::Owned(number.to_string()))
}

/// The error for a `field` that must be `what`, and has this other `value`.
pub(super) fn mismatch(field: &str, what: &str, value: &Value) -> Wrong {
    Wrong::new(field, format_args!("must be {what}, but is {}", kind(value)))
}

pub(super) fn kind(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "an object".into(),
        other => other.to_string().chars().take(64).collect(),
    }
}
