//! The keys and sections of a file. One that is not listed here is refused, for it may limit what a solution is.

use std::collections::BTreeMap;

use super::super::lengths::MOST_IN_TABLE;
use super::super::text::{Lines, MOST, Numbers, Wrong, number};

pub(super) const COORDINATES: &str = "NODE_COORD_SECTION";
pub(super) const DEMANDS: &str = "DEMAND_SECTION";
pub(super) const DEPOTS: &str = "DEPOT_SECTION";
pub(super) const WINDOWS: &str = "TIME_WINDOW_SECTION";
pub(super) const SERVICE: &str = "SERVICE_TIME_SECTION";
/// Number, load, earliest and latest beginning, service time, number of the pickup, number of the delivery.
pub(super) const PAIRS: &str = "PICKUP_AND_DELIVERY_SECTION";
/// Number of a robot, number of its depot.
pub(super) const DEPOT_OF: &str = "VEHICLES_DEPOT_SECTION";
/// Numbers, in lines of any length.
pub(super) const WEIGHTS: &str = "EDGE_WEIGHT_SECTION";
/// Where to draw the places, which changes no way.
const DISPLAY: &str = "DISPLAY_DATA_SECTION";
const SECTIONS: [&str; 9] = [
    COORDINATES,
    DEMANDS,
    DEPOTS,
    WINDOWS,
    SERVICE,
    PAIRS,
    DEPOT_OF,
    WEIGHTS,
    DISPLAY,
];

const KEYS: [&str; 11] = [
    "TYPE",
    "DIMENSION",
    "CAPACITY",
    "VEHICLES",
    "DISTANCE",
    "VEHICLES_MAX_DISTANCE",
    "VEHICLES_MAX_DURATION",
    "SERVICE_TIME",
    "EDGE_WEIGHT_TYPE",
    "EDGE_WEIGHT_FORMAT",
    "NODE_COORD_TYPE",
];

/// Keys that say nothing about what a solution may be.
const HARMLESS: [&str; 6] = [
    "NAME",
    "COMMENT",
    "DISPLAY_DATA_TYPE",
    "BEST_KNOWN",
    "OPTIMUM",
    "OPTIMAL_VALUE",
];

/// The most places that are read: each task may have two.
pub(super) const MOST_PLACES: usize = 2 * MOST as usize;

/// The lines of a section, by the number of the place that each is for.
pub(super) type ByPlace<'a> = BTreeMap<u32, &'a Numbers>;

/// What stands in a file: the values of keys, and the lines of sections, each with the line where it begins.
#[derive(Default)]
pub(super) struct File<'a> {
    values: BTreeMap<&'static str, (usize, &'a str)>,
    sections: BTreeMap<&'static str, (usize, Vec<Numbers>)>,
    /// The numbers of [`WEIGHTS`].
    pub(super) weights: Vec<f64>,
    /// The first key or section that is not known. The type of the problem is a better reason to refuse it.
    pub(super) unknown: Option<Wrong>,
}

impl<'a> File<'a> {
    pub(super) fn read(text: &'a str) -> Result<Self, Wrong> {
        let mut file = File::default();
        let mut lines = Lines::of(text);
        while let Some((line, text)) = lines.next_text() {
            let (name, value) = text
                .split_once(':')
                .or_else(|| text.split_once(char::is_whitespace))
                .map_or((text, ""), |(name, value)| (name.trim(), value.trim()));
            let among = |names: &[&'static str]| {
                let mut names = names.iter().copied();
                names.find(|known| known.eq_ignore_ascii_case(name))
            };
            if let Some(section) = among(&SECTIONS) {
                if !value.is_empty() {
                    let what = format!("{section} must have a line of its own");
                    return Err(Wrong::new(line, what));
                }
                file.read_section(section, line, &mut lines)?;
            } else if let Some(key) = among(&KEYS) {
                let before = file.values.insert(key, (line, value));
                if let Some((first, _)) = before.filter(|(_, other)| *other != value) {
                    let what = format!("{key} has another value in line {first}: keep one of them");
                    return Err(Wrong::new(line, what));
                }
            } else if among(&HARMLESS).is_none() && file.unknown.is_none() {
                file.unknown = Some(unknown(line, text, name));
            }
        }
        Ok(file)
    }

    fn read_section(
        &mut self,
        section: &'static str,
        line: usize,
        lines: &mut Lines<'_>,
    ) -> Result<(), Wrong> {
        if let Some((first, _)) = self.sections.get(section) {
            let what = format!("{section} is in line {first} too: keep one of them");
            return Err(Wrong::new(line, what));
        }
        let mut rows = Vec::new();
        while lines.is_number() {
            if section == WEIGHTS {
                self.read_weights(lines.text(section)?)?;
            } else if rows.len() < MOST_PLACES {
                rows.push(lines.numbers(1, section)?);
            } else {
                let what = format!("{section} has more than the {MOST_PLACES} lines that are read");
                return Err(Wrong::new(line, what));
            }
        }
        self.sections.insert(section, (line, rows));
        Ok(())
    }

    fn read_weights(&mut self, (line, text): (usize, &str)) -> Result<(), Wrong> {
        for word in text.split_whitespace() {
            let length = number(line, word, "the length of a way")?;
            if length < 0.0 {
                return Err(Wrong::new(
                    line,
                    format!("{word} in {WEIGHTS} must not be negative"),
                ));
            }
            if self.weights.len() == MOST_IN_TABLE * MOST_IN_TABLE {
                let what = format!("{WEIGHTS} is beyond the {MOST_IN_TABLE} places that a table may have");
                return Err(Wrong::new(line, what));
            }
            self.weights.push(length);
        }
        Ok(())
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.values.contains_key(name) || self.sections.contains_key(name)
    }

    /// An error in the line of this key or section.
    pub(super) fn wrong(&self, name: &str, what: impl Into<String>) -> Wrong {
        let key = self.values.get(name).map(|(line, _)| *line);
        let section = self.sections.get(name).map(|(line, _)| *line);
        Wrong::new(key.or(section).unwrap_or(1), what)
    }

    /// The first word of a value, in capitals. Some published files have a remark after it.
    pub(super) fn word(&self, key: &str) -> Option<String> {
        let (_, value) = self.values.get(key)?;
        let word = value.split_whitespace().next()?;
        Some(word.chars().take(40).collect::<String>().to_ascii_uppercase())
    }

    /// The value of a key, which must be a number that is not negative.
    pub(super) fn number(&self, key: &str) -> Result<Option<f64>, Wrong> {
        let Some((line, value)) = self.values.get(key) else {
            return Ok(None);
        };
        match number(*line, value, key)? {
            number if number < 0.0 => Err(Wrong::new(*line, format!("{key} must not be negative"))),
            number => Ok(Some(number)),
        }
    }

    pub(super) fn rows(&self, section: &str) -> &[Numbers] {
        self.sections.get(section).map_or(&[], |(_, rows)| rows)
    }

    /// The lines of a section that has `count` numbers for a place.
    pub(super) fn by_place(&self, section: &str, count: usize) -> Result<ByPlace<'_>, Wrong> {
        let mut places = BTreeMap::new();
        for row in self.rows(section) {
            row.has(count, section)?;
            let place = row.count(0, "number of a place", u32::MAX - 1)?;
            if places.insert(place, row).is_some() {
                return Err(row.wrong(format!("place {place} is in {section} twice")));
            }
        }
        Ok(places)
    }
}

fn unknown(line: usize, text: &str, name: &str) -> Wrong {
    if name.parse::<f64>().is_ok() {
        let text: String = text.chars().take(40).collect();
        return Wrong::new(line, format!("'{text}' is in no section"));
    }
    let name: String = name.chars().take(40).collect();
    let known = match name.to_ascii_uppercase().ends_with("SECTION") {
        true => SECTIONS.join(", "),
        false => KEYS.join(", "),
    };
    let what = format!(
        "'{name}' is not read, and may limit the solution: remove it if it does not. There are {known}"
    );
    Wrong::new(line, what)
}
