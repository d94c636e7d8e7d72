//! A value of a JSON, YAML or TOML file that knows its path, for messages.

use std::fmt::Display;

use fleet_core::Point;
use serde_json::Value;

use crate::layout;

#[derive(Clone)]
pub(super) struct Node<'a> {
    /// `Null` if it is missing.
    pub(super) value: &'a Value,
    pub(super) path: String,
}

impl<'a> Node<'a> {
    pub(super) fn root(value: &'a Value) -> Self {
        Node {
            value,
            path: String::new(),
        }
    }

    /// The value of `key`, in any letter case.
    pub(super) fn get(&self, key: &str) -> Node<'a> {
        let similar = || {
            self.value
                .as_object()?
                .iter()
                .find(|(other, _)| other.eq_ignore_ascii_case(key))
        };
        let value = self.value.get(key).or_else(|| Some(similar()?.1));
        let dot = if self.path.is_empty() { "" } else { "." };
        Node {
            value: value.unwrap_or(&Value::Null),
            path: format!("{}{dot}{key:.60}", self.path),
        }
    }

    pub(super) fn at(&self, index: usize) -> Node<'a> {
        Node {
            value: &self.value[index],
            path: format!("{}[{index}]", self.path),
        }
    }

    pub(super) fn is_there(&self) -> bool {
        !self.value.is_null()
    }

    pub(super) fn is_list(&self) -> bool {
        self.value.is_array()
    }

    pub(super) fn wrong(&self, message: impl Display) -> String {
        format!("{}: {message}", self.path)
    }

    pub(super) fn must_be(&self, what: impl Display) -> String {
        match self.value {
            Value::Null => self.wrong(format_args!("is missing: it must be {what}")),
            value => self.wrong(format_args!("must be {what}, but is {:.60}", value.to_string())),
        }
    }

    /// What `read` makes of the value, if there is one.
    pub(super) fn optional<T>(
        &self,
        read: impl FnOnce(&Self) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        self.is_there().then(|| read(self)).transpose()
    }

    /// The items of a list; none if it is missing.
    pub(super) fn items(&self) -> Result<Vec<Node<'a>>, String> {
        match self.value {
            Value::Array(items) => Ok((0..items.len()).map(|k| self.at(k)).collect()),
            Value::Object(keys) if keys.is_empty() => Ok(Vec::new()),
            Value::Null => Ok(Vec::new()),
            _ => Err(self.must_be("a list")),
        }
    }

    /// The keys and values of a table, sorted by key; none if it is missing.
    pub(super) fn entries(&self) -> Result<Vec<(&'a str, Node<'a>)>, String> {
        let mut entries: Vec<_> = match self.value {
            Value::Object(keys) => keys.keys().map(|key| (key.as_str(), self.get(key))).collect(),
            Value::Array(items) if items.is_empty() => Vec::new(),
            Value::Null => Vec::new(),
            _ => return Err(self.must_be("a table of keys and values")),
        };
        // A feature of serde_json changes its order, and the hash of a map must not depend on that.
        entries.sort_by_key(|(key, _)| *key);
        Ok(entries)
    }

    /// Refuses keys other than `known`.
    pub(super) fn only(&self, known: &[&str]) -> Result<(), String> {
        match self
            .entries()?
            .iter()
            .find(|(key, _)| !known.iter().any(|known| known.eq_ignore_ascii_case(key)))
        {
            Some((_, value)) => {
                Err(value.wrong(format_args!("is unknown here: the keys are {}", known.join(", "))))
            }
            None => Ok(()),
        }
    }

    /// Whether it says something: it is not missing, empty, zero or false.
    pub(super) fn is_set(&self) -> bool {
        is_set(self.value)
    }

    /// The keys of a table that are not `known`, and whose values may limit a robot.
    pub(super) fn other_keys(&self, known: &[&str]) -> Vec<&'a str> {
        let limits = |key: &str, value: &Value| {
            let key = key.to_lowercase();
            let permits = ["allow", "enable", "active", "open"]
                .iter()
                .any(|word| key.contains(word));
            is_set(value) || (permits && !value.is_null())
        };
        let entries = self.value.as_object().into_iter().flatten();
        entries
            .filter(|(key, value)| {
                !known.iter().any(|known| known.eq_ignore_ascii_case(key)) && limits(key, value)
            })
            .map(|(key, _)| key.as_str())
            .collect()
    }

    /// Text, or a number as text.
    pub(super) fn text(&self) -> Result<String, String> {
        match self.value {
            Value::String(text) => Ok(text.trim().to_owned()),
            Value::Number(number) => Ok(number.to_string().trim_end_matches(".0").to_owned()),
            _ => Err(self.must_be("text or a number")),
        }
    }

    /// Text that may be missing, and is empty then.
    pub(super) fn label(&self) -> String {
        self.text().unwrap_or_default()
    }

    pub(super) fn number(&self) -> Result<f64, String> {
        let number = self
            .value
            .as_f64()
            .or_else(|| self.value.as_str()?.trim().parse().ok());
        // Adding zero turns -0 into 0, which have different hashes.
        number
            .filter(|number| number.is_finite())
            .map(|number| number + 0.0)
            .ok_or_else(|| self.must_be("a number such as 1.5"))
    }

    pub(super) fn within(&self, least: f64, most: f64) -> Result<f64, String> {
        layout::within(&self.path, self.number()?, least, most)
    }

    /// The number of one of `count` vertices.
    pub(super) fn vertex(&self, count: usize) -> Result<usize, String> {
        let index = self.label().parse().ok().filter(|index| *index < count);
        index.ok_or_else(|| self.must_be(format_args!("one of the {count} vertices, counted from 0")))
    }

    /// A truth value; false if it is missing.
    pub(super) fn flag(&self) -> Result<bool, String> {
        match (self.value, self.label().to_lowercase().as_str()) {
            (Value::Bool(true), _) | (_, "1" | "true" | "yes" | "on") => Ok(true),
            (Value::Bool(false) | Value::Null, _) | (_, "0" | "false" | "no" | "off") => Ok(false),
            _ => Err(self.must_be("true or false, 1 or 0")),
        }
    }

    /// A list that begins with x and y, or a table with these keys.
    pub(super) fn point(&self) -> Result<Point, String> {
        let (x, y) = match self.value {
            Value::Array(_) => (self.at(0), self.at(1)),
            Value::Object(_) => (self.get("x"), self.get("y")),
            _ => return Err(self.must_be("a position with x and y")),
        };
        Ok(Point::new(x.number()?, y.number()?))
    }
}

fn is_set(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(flag) => *flag,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::String(text) => !matches!(text.as_str(), "" | "false" | "None") && text.parse() != Ok(0.0),
        Value::Array(items) => match &items[..] {
            // A parameter of Open-RMF: the number of its type, and its value.
            [kind, value]
                if kind
                    .as_str()
                    .is_some_and(|kind| matches!(kind, "1" | "2" | "3" | "4")) =>
            {
                is_set(value)
            }
            items => !items.is_empty(),
        },
        Value::Object(keys) => !keys.is_empty(),
    }
}
