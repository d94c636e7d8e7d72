//! Values that may be written in more than one way.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use fleet_core::{Abilities, Ability, Invalid, Load, Priority, limits};
use serde::Deserialize;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Error, MapAccess, SeqAccess, Visitor};

use super::SECONDS;
use crate::scenario::Wrong;

/// Declares the visitor that reads a value in whichever way it is written.
macro_rules! read_by {
    ($visitor:ident, $value:ty) => {
        struct $visitor;

        impl<'de> serde::Deserialize<'de> for $value {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                deserializer.deserialize_any($visitor)
            }
        }
    };
}
pub(super) use read_by;

/// Least and most: `5` or `[5, 10]`.
#[derive(Clone, Copy, Default)]
pub(super) struct Span(pub(super) f64, pub(super) f64);

read_by!(SpanVisitor, Span);

impl<'de> Visitor<'de> for SpanVisitor {
    type Value = Span;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number or [least, most]")
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<Span, E> {
        self.visit_f64(value as f64)
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<Span, E> {
        Ok(Span(value, value))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<Span, A::Error> {
        let (least, most) = Deserialize::deserialize(SeqAccessDeserializer::new(items))?;
        Ok(Span(least, most))
    }
}

/// A place: `[column, row]`, `{ x = 1.5, y = 2.0 }` or its name on the map.
#[derive(Clone)]
pub(super) enum Spot {
    Cell([u32; 2]),
    Named(String),
    Point { x: f64, y: f64 },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PointKeys {
    x: f64,
    y: f64,
}

read_by!(SpotVisitor, Spot);

impl<'de> Visitor<'de> for SpotVisitor {
    type Value = Spot;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[column, row] or { x, y }, or the name of a place")
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<Spot, E> {
        Ok(Spot::Named(name.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<Spot, A::Error> {
        Deserialize::deserialize(SeqAccessDeserializer::new(items)).map(Spot::Cell)
    }

    fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<Spot, A::Error> {
        let PointKeys { x, y } = Deserialize::deserialize(MapAccessDeserializer::new(keys))?;
        Ok(Spot::Point { x, y })
    }
}

/// A stop: a place, or a table of a place and what is done there.
#[derive(Clone)]
pub(super) struct StopKeys {
    pub(super) spot: Spot,
    pub(super) service: Option<f64>,
    pub(super) heading: Option<f64>,
    pub(super) action: Option<String>,
    pub(super) parameters: Option<toml::Value>,
}

impl StopKeys {
    const fn at(spot: Spot) -> Self {
        StopKeys {
            spot,
            service: None,
            heading: None,
            action: None,
            parameters: None,
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StopTable {
    x: Option<f64>,
    y: Option<f64>,
    cell: Option<[u32; 2]>,
    site: Option<String>,
    service: Option<f64>,
    heading: Option<f64>,
    action: Option<String>,
    parameters: Option<toml::Value>,
}

read_by!(StopVisitor, StopKeys);

impl<'de> Visitor<'de> for StopVisitor {
    type Value = StopKeys;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[column, row], { x, y, service } or { cell = [column, row], service }")
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<StopKeys, E> {
        SpotVisitor.visit_str(name).map(StopKeys::at)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<StopKeys, A::Error> {
        SpotVisitor.visit_seq(items).map(StopKeys::at)
    }

    fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<StopKeys, A::Error> {
        let table: StopTable = Deserialize::deserialize(MapAccessDeserializer::new(keys))?;
        let spot = match (table.cell, table.site, table.x, table.y) {
            (Some(cell), None, None, None) => Spot::Cell(cell),
            (None, None, Some(x), Some(y)) => Spot::Point { x, y },
            (None, Some(name), None, None) => Spot::Named(name),
            _ => return Err(A::Error::custom("a stop needs either x and y, or cell, or site")),
        };
        Ok(StopKeys {
            spot,
            service: table.service,
            heading: table.heading,
            action: table.action,
            parameters: table.parameters,
        })
    }
}

/// Where robots start: `"random-free"`, the name of a zone, or a list of places.
#[derive(Default)]
pub(super) enum At {
    #[default]
    RandomFree,
    Zone(String),
    Spots(Vec<Spot>),
}

read_by!(AtVisitor, At);

impl<'de> Visitor<'de> for AtVisitor {
    type Value = At;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("\"random-free\", the name of a zone, or a list of places [column, row] or { x, y }")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<At, E> {
        Ok(match text {
            "random-free" => At::RandomFree,
            zone => At::Zone(zone.to_owned()),
        })
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<At, A::Error> {
        Deserialize::deserialize(SeqAccessDeserializer::new(items)).map(At::Spots)
    }
}

/// Who is cut off: `"all"`, or the names of robots.
pub(super) enum Cut {
    All,
    Names(Vec<String>),
}

read_by!(CutVisitor, Cut);

impl<'de> Visitor<'de> for CutVisitor {
    type Value = Cut;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("\"all\", or a list of names of robots")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Cut, E> {
        match text {
            "all" => Ok(Cut::All),
            _ => Err(E::unknown_variant(text, &["all"])),
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<Cut, A::Error> {
        Deserialize::deserialize(SeqAccessDeserializer::new(items)).map(Cut::Names)
    }
}

/// A priority for all, or weights of the classes.
#[derive(Clone, Copy)]
pub(super) struct Mix(pub(super) [f64; 4]);

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct MixTable {
    low: f64,
    normal: f64,
    high: f64,
    critical: f64,
}

impl Default for Mix {
    fn default() -> Self {
        Mix([0.0, 1.0, 0.0, 0.0])
    }
}

read_by!(MixVisitor, Mix);

impl<'de> Visitor<'de> for MixVisitor {
    type Value = Mix;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("low, normal, high, critical, or a table of their weights")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Mix, E> {
        let class = Priority::ALL.iter().position(|class| class.name() == text);
        let class = class.ok_or_else(|| E::unknown_variant(text, &["low", "normal", "high", "critical"]))?;
        Ok(Mix(std::array::from_fn(|k| if k == class { 1.0 } else { 0.0 })))
    }

    fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<Mix, A::Error> {
        let table: MixTable = Deserialize::deserialize(MapAccessDeserializer::new(keys))?;
        Ok(Mix([table.low, table.normal, table.high, table.critical]))
    }
}

/// `value`, if it is finite and from `min` to `max`.
pub(super) fn number(key: &str, value: f64, min: f64, max: f64) -> Result<f64, Wrong> {
    let rule = if !value.is_finite() {
        "must be a finite number".into()
    } else if value < 0.0 && min == 0.0 {
        "must not be negative".into()
    } else if value < min || value > max {
        format!("must be from {min} to {max}")
    } else {
        return Ok(value);
    };
    Err(Wrong::new(key, format_args!("{rule}, but is {value}")))
}

/// A time or a span in seconds, from 0.
pub(super) fn seconds(key: &str, value: f64) -> Result<Duration, Wrong> {
    number(key, value, 0.0, SECONDS).map(Duration::from_secs_f64)
}

/// The same for a key that may be left out.
pub(super) fn seconds_if_given(key: &str, value: Option<f64>) -> Result<Option<Duration>, Wrong> {
    value.map(|value| seconds(key, value)).transpose()
}

/// Reads each table of the list `key`. An error names the table by its index.
pub(super) fn each<K, T>(
    key: &str,
    tables: &[K],
    read: impl Fn(&K) -> Result<T, Wrong>,
) -> Result<Vec<T>, Wrong> {
    let one = |(k, keys)| read(keys).map_err(|wrong| wrong.within(format_args!("{key}[{k}]")));
    tables.iter().enumerate().map(one).collect()
}

/// What the `names` of the list `key` stand for. `find` looks one up, and the list must name none twice.
pub(super) fn named<T: Copy + Ord>(
    key: &str,
    names: &[String],
    find: impl Fn(&str, &str) -> Result<T, Wrong>,
) -> Result<Vec<T>, Wrong> {
    let mut seen = BTreeSet::new();
    let one = |(k, name): (usize, &String)| {
        let key = format!("{key}[{k}]");
        let found = find(&key, name)?;
        match seen.insert(found) {
            true => Ok(found),
            false => Err(Wrong::new(key, format_args!("names {name:?} twice"))),
        }
    };
    names.iter().enumerate().map(one).collect()
}

/// `count`, if it is at most `max`.
pub(super) fn count(key: &str, count: usize, max: usize) -> Result<usize, Wrong> {
    if count > max {
        return Err(Wrong::new(
            key,
            format_args!("must be at most {max}, but is {count}"),
        ));
    }
    Ok(count)
}

/// Both ends, if they are from `min` to `max` and in order.
pub(super) fn span(key: &str, span: Span, min: f64, max: f64) -> Result<(f64, f64), Wrong> {
    let least = number(key, span.0, min, max)?;
    let most = number(key, span.1, min, max)?;
    if most < least {
        return Err(Wrong::new(
            key,
            format_args!("the least comes first, but {least} is more than {most}"),
        ));
    }
    Ok((least, most))
}

pub(super) fn abilities(key: &str, names: &[String]) -> Result<Abilities, Wrong> {
    if names.len() > limits::ABILITIES {
        return Err(Wrong::new(
            key,
            format_args!("must be at most {}", limits::ABILITIES),
        ));
    }
    let one = |(k, name): (usize, &String)| {
        Ability::new(name).map_err(|Invalid { problem, .. }| Wrong::new(format!("{key}[{k}]"), problem))
    };
    names.iter().enumerate().map(one).collect()
}

/// What is carried; no amount may be negative.
pub(super) fn load(key: &str, amounts: &[f64]) -> Result<Load, Wrong> {
    Load::capacity(amounts).map_err(|Invalid { problem, .. }| Wrong::new(key, problem))
}

/// The name of a task, which may be an order number.
pub(super) fn task_name(key: &str, name: &str) -> Result<String, Wrong> {
    match fleet_site::names::task_id(name) {
        Ok(_) => Ok(name.to_owned()),
        Err(_) => self::name(key, name),
    }
}

/// The name given, or that of the number `k`; only letters, digits and a few signs.
pub(super) fn name(key: &str, name: &str) -> Result<String, Wrong> {
    let good = |c: char| c.is_alphanumeric() || "-_.".contains(c);
    if name.is_empty() || name.len() > 64 || !name.chars().all(good) {
        return Err(Wrong::new(
            key,
            format_args!("must be of 1 to 64 letters, digits, '-', '_' and '.', but is {name:?}"),
        ));
    }
    Ok(name.to_owned())
}
