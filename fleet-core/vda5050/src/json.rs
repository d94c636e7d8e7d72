//! Reads JSON leniently: keys in any letter case, numbers in quotes, and ids as numbers.

use serde_json::Value;

/// The most characters that are kept of a vehicle's text.
const TEXT: usize = 200;

/// A value that may be missing.
#[derive(Clone, Copy)]
pub(crate) struct Json<'a>(pub(crate) &'a Value);

/// Parses a message, which must be an object.
pub(crate) fn parse(payload: &[u8]) -> Result<Value, String> {
    let payload = payload.strip_prefix(b"\xef\xbb\xbf").unwrap_or(payload);
    // Programs in C send the end of their string too.
    let payload = payload.strip_suffix(b"\0").unwrap_or(payload);
    match serde_json::from_str(&String::from_utf8_lossy(payload)) {
        Ok(object @ Value::Object(_)) => Ok(object),
        Ok(_) => Err("it is no JSON object".to_owned()),
        Err(error) => Err(format!("it is no JSON: {error}")),
    }
}

impl<'a> Json<'a> {
    pub(crate) fn get(self, key: &str) -> Self {
        let similar = || {
            let mut entries = self.0.as_object()?.iter();
            Some(entries.find(|(other, _)| other.eq_ignore_ascii_case(key))?.1)
        };
        Json(self.0.get(key).or_else(similar).unwrap_or(&Value::Null))
    }

    /// The value of a key that has another name in 3.0.
    pub(crate) fn either(self, key: &str, other: &str) -> Self {
        Some(self.get(key))
            .filter(|value| value.is_there())
            .unwrap_or_else(|| self.get(other))
    }

    /// Whether an object has this key, also if its value is `null`.
    pub(crate) fn has(self, key: &str) -> bool {
        let mut keys = self.0.as_object().into_iter().flat_map(|object| object.keys());
        keys.any(|other| other.eq_ignore_ascii_case(key))
    }

    pub(crate) fn is_there(self) -> bool {
        !self.0.is_null()
    }

    /// A text or a number. Anything else is empty.
    pub(crate) fn id(self) -> String {
        match self.0 {
            Value::String(text) => text.chars().take(TEXT).collect(),
            Value::Number(number) => number.to_string(),
            _ => String::new(),
        }
    }

    /// The result of an action, unchanged. Of one that is too long, enough is kept for the fleet to refuse it.
    pub(crate) fn result(self) -> String {
        match self.0 {
            Value::String(text) => text.chars().take(fleet_core::limits::RESULT_BYTES + 1).collect(),
            _ => self.id(),
        }
    }

    /// A text for people, on one line.
    pub(crate) fn words(self) -> String {
        self.id().replace(char::is_control, " ")
    }

    /// A constant such as `TEACH_IN`, in capitals and without separators.
    pub(crate) fn constant(self) -> String {
        let letters = self.id();
        let letters = letters.chars().filter(char::is_ascii_alphanumeric);
        letters.map(|letter| letter.to_ascii_uppercase()).collect()
    }

    pub(crate) fn number(self) -> Option<f64> {
        let number = self.0.as_f64().or_else(|| self.0.as_str()?.trim().parse().ok());
        number.filter(|number| number.is_finite())
    }

    /// A missing or negative count is 0.
    pub(crate) fn count(self) -> u32 {
        self.number().unwrap_or(0.0) as u32
    }

    pub(crate) fn flag(self) -> Option<bool> {
        self.0.as_bool().or_else(|| match self.constant().as_str() {
            "TRUE" | "1" => Some(true),
            "FALSE" | "0" => Some(false),
            _ => None,
        })
    }

    /// The items of a list. Anything else has none.
    pub(crate) fn items(self) -> impl Iterator<Item = Json<'a>> {
        self.0.as_array().into_iter().flatten().map(Json)
    }
}
