//! The order of a file's `levels`. Tables do not keep theirs, so the parsers add it to the root as a list.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use toml::Spanned;

use super::Reading;
use super::tree::Node;

const KEY: &str = "order of levels";

/// The names and contents of the `levels` of `root`.
pub(super) fn levels<'a>(root: &Node<'a>, reading: Reading) -> Result<Vec<(&'a str, Node<'a>)>, String> {
    let mut levels = root.get("levels").entries()?;
    if reading == Reading::Corrected {
        let names = root.get(KEY).items()?;
        let places: BTreeMap<String, usize> = names.iter().map(Node::label).zip(0..).collect();
        levels.sort_by_key(|(name, _)| places.get(name.trim()).copied());
    }
    Ok(levels)
}

/// Returns `root` with the order that `names` finds, if it has a table of levels.
pub(super) fn add(mut root: Value, names: impl FnOnce() -> Option<Vec<String>>) -> Value {
    let has_table = |(key, value): (&String, &Value)| key.eq_ignore_ascii_case("levels") && value.is_object();
    if let Some(table) = root.as_object_mut().filter(|table| table.iter().any(has_table)) {
        table.insert(KEY.to_owned(), names().into());
    }
    root
}

#[derive(Deserialize)]
struct File<T> {
    #[serde(alias = "Levels", alias = "LEVELS")]
    levels: T,
}

pub(super) fn of_json(text: &str) -> Option<Vec<String>> {
    Some(serde_json::from_str::<File<Keys>>(text).ok()?.levels.0)
}

pub(super) fn of_toml(text: &str) -> Option<Vec<String>> {
    let file: File<BTreeMap<Spanned<String>, IgnoredAny>> = toml::from_str(text).ok()?;
    let mut names: Vec<_> = file.levels.into_keys().collect();
    names.sort_by_key(|name| name.span().start);
    Some(names.into_iter().map(Spanned::into_inner).collect())
}

/// The keys of a table, as they come.
struct Keys(Vec<String>);

impl<'de> Deserialize<'de> for Keys {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Keys(Vec::new()))
    }
}

impl<'de> Visitor<'de> for Keys {
    type Value = Keys;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a table")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut table: A) -> Result<Keys, A::Error> {
        while let Some((key, IgnoredAny)) = table.next_entry()? {
            self.0.push(key);
        }
        Ok(self)
    }
}
