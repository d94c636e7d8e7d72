//! Values, and the declarations that they must fit.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

/// The value of a parameter.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Value {
    /// True or false.
    Bool(bool),
    /// A whole number.
    Integer(i64),
    /// A finite number.
    Number(OrderedFloat<f64>),
    /// Any text.
    Text(String),
}

/// The type, range and default of a parameter.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Parameter {
    default: Value,
    min: Option<OrderedFloat<f64>>,
    max: Option<OrderedFloat<f64>>,
    choices: Vec<String>,
}

impl Value {
    /// Returns the value if it is a number, whole or not.
    pub const fn as_f64(&self) -> Option<f64> {
        match self {
            Value::Integer(number) => Some(*number as f64),
            Value::Number(number) => Some(number.0),
            _ => None,
        }
    }

    const fn kind(&self) -> &'static str {
        match self {
            Value::Bool(_) => "true or false",
            Value::Integer(_) => "a whole number",
            Value::Number(_) => "a number",
            Value::Text(_) => "a text",
        }
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Value::Number(number.into())
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Bool(flag) => write!(f, "{flag}"),
            Value::Integer(number) => write!(f, "{number}"),
            Value::Number(number) => write!(f, "{:?}", number.0),
            Value::Text(text) => write!(f, "{text:?}"),
        }
    }
}

impl Parameter {
    /// Declares a parameter that has the type of `default`.
    pub const fn new(default: Value) -> Self {
        Parameter {
            default,
            min: None,
            max: None,
            choices: Vec::new(),
        }
    }

    /// Limits a number. Both ends are allowed.
    #[must_use]
    pub fn with_range(self, min: Option<f64>, max: Option<f64>) -> Self {
        Parameter {
            min: min.map(OrderedFloat),
            max: max.map(OrderedFloat),
            ..self
        }
    }

    /// Limits a text to these choices.
    #[must_use]
    pub fn with_choices(self, choices: Vec<String>) -> Self {
        Parameter { choices, ..self }
    }

    /// Returns the value that holds where no layer sets one.
    pub const fn default_value(&self) -> &Value {
        &self.default
    }

    /// Returns the least and the greatest number that is allowed.
    pub fn range(&self) -> (Option<f64>, Option<f64>) {
        (self.min.map(|min| min.0), self.max.map(|max| max.0))
    }

    /// Returns the texts that are allowed. Empty if all are.
    pub fn choices(&self) -> &[String] {
        &self.choices
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let is_number = self.default.as_f64().is_some();
        if self
            .min
            .iter()
            .chain(&self.max)
            .any(|end| !is_number || !end.0.is_finite())
        {
            return Err("min and max must be finite, and are only for numbers".into());
        }
        if !self.choices.is_empty() && !matches!(self.default, Value::Text(_)) {
            return Err("choices are only for texts".into());
        }
        self.check_value(&self.default)
            .map_err(|problem| format!("the default {problem}"))
    }

    /// Returns `value` in the type of this parameter: people write 2 for 2.0.
    pub(super) fn convert(&self, value: &Value) -> Value {
        match (&self.default, value.as_f64()) {
            (Value::Number(_), Some(number)) => number.into(),
            _ => value.clone(),
        }
    }

    pub(super) fn check_value(&self, value: &Value) -> Result<(), String> {
        let wanted = match (value, value.as_f64(), self.min, self.max) {
            _ if self.convert(value).kind() != self.default.kind() => self.default.kind().into(),
            (_, Some(number), ..) if !number.is_finite() => "finite".into(),
            (_, Some(number), Some(min), _) if number < min.0 => format!("at least {min}"),
            (_, Some(number), _, Some(max)) if number > max.0 => format!("at most {max}"),
            (Value::Text(text), ..) if !self.choices.is_empty() && !self.choices.contains(text) => {
                format!("one of {:?}", self.choices)
            }
            _ => return Ok(()),
        };
        Err(format!("must be {wanted}, but is {value}"))
    }
}
