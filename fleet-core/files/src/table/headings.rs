//! What the headings of a table stand for.

use std::collections::BTreeMap;

use super::Columns;

/// Units that can follow the name of a column, as in `x (mm)`.
pub(super) const UNITS: [&str; 9] = ["m", "cm", "mm", "km", "s", "sec", "min", "h", "kg"];

/// A known column and its unit.
type Meaning = (&'static str, Option<&'static str>);

/// The known columns, and the headings that the writer of a table has for them.
///
/// Capitals make no difference in a heading, and neither do spaces, `-` and `_` among each other.
#[derive(Clone, Debug)]
pub struct Headings<'a> {
    pub(super) known: &'a [&'static str],
    pub(super) is_number: fn(&str) -> bool,
    /// A heading without a meaning is left out on purpose.
    own: BTreeMap<String, Option<Meaning>>,
    pub(super) advice: &'a str,
}

impl<'a> Headings<'a> {
    /// Knows `columns` by their own names. `advice` ends the error for a table without any of them.
    pub const fn new(columns: Columns<'a>, advice: &'a str) -> Self {
        Headings {
            known: columns.known,
            is_number: columns.is_number,
            own: BTreeMap::new(),
            advice,
        }
    }

    /// Lets `heading` stand for `column`. Either of them may name a unit, as `x (mm)` does.
    ///
    /// # Errors
    /// If there is no such column, or the heading has another meaning already.
    pub fn add(&mut self, heading: &str, column: &str) -> Result<(), String> {
        let unknown = || format!("'{column:.64}' is no column: there are {}", self.known.join(", "));
        let (name, unit) = self.built_in(&plain(column)).ok_or_else(unknown)?;
        let heading = plain(heading);
        let written = with_unit(&heading).filter(|_| (self.is_number)(name));
        self.insert(&heading, Some((name, unit.or(written.map(|(_, unit)| unit)))))
    }

    /// Leaves out the column with `heading`, without a remark.
    ///
    /// # Errors
    /// If the heading has a meaning already.
    pub fn ignore(&mut self, heading: &str) -> Result<(), String> {
        self.insert(&plain(heading), None)
    }

    fn insert(&mut self, heading: &str, meaning: Option<Meaning>) -> Result<(), String> {
        if heading.is_empty() {
            return Err("is empty: write the heading of a column".to_owned());
        }
        match self.own.insert(heading.to_owned(), meaning) {
            Some(other) if other != meaning => Err("has two meanings: keep one".to_owned()),
            _ => Ok(()),
        }
    }

    /// The known column that a cell stands for: people write `To X (mm)` for `to_x`.
    pub(super) fn find(&self, cell: &str) -> Option<Meaning> {
        let plain = plain(cell);
        if let Some(meaning) = self.own.get(&plain) {
            return *meaning;
        }
        match with_unit(&plain).and_then(|(heading, unit)| Some((self.own.get(heading)?, unit))) {
            Some((meaning, unit)) => meaning
                .filter(|(name, _)| (self.is_number)(name))
                .map(|(name, _)| (name, Some(unit))),
            None => self.built_in(&plain),
        }
    }

    fn built_in(&self, plain: &str) -> Option<Meaning> {
        let known = |plain: &str| self.known.iter().copied().find(|name| *name == plain);
        known(plain).map(|name| (name, None)).or_else(|| {
            let (name, unit) = with_unit(plain)?;
            Some((known(name).filter(|name| (self.is_number)(name))?, Some(unit)))
        })
    }

    /// How many of the known columns are in `row`.
    pub(super) fn count(&self, row: &[String]) -> usize {
        row.iter().filter(|cell| self.find(cell).is_some()).count()
    }

    pub(super) fn is_ignored(&self, cell: &str) -> bool {
        self.own.get(&plain(cell)) == Some(&None)
    }

    /// The heading of which `cell` is probably a misspelling.
    pub(super) fn near(&self, cell: &str) -> Option<&str> {
        let (plain, own) = (
            plain(cell),
            self.own.iter().filter(|(_, meaning)| meaning.is_some()),
        );
        let mut headings = self
            .known
            .iter()
            .copied()
            .chain(own.map(|(heading, _)| &**heading));
        headings.find(|heading| is_near(&plain, heading))
    }
}

fn with_unit(plain: &str) -> Option<(&str, &'static str)> {
    let (name, unit) = plain.strip_suffix([')', ']'])?.split_once(['(', '['])?;
    Some((
        name.trim_end_matches('_'),
        UNITS.into_iter().find(|known| *known == unit)?,
    ))
}

pub(super) fn plain(cell: &str) -> String {
    let cell = crate::text::narrow(cell).to_lowercase();
    Vec::from_iter(cell.split_whitespace())
        .join("_")
        .replace('-', "_")
}

/// Whether one of the two is probably a misspelt other: one letter is missing, added, wrong, or has changed places.
fn is_near(one: &str, other: &str) -> bool {
    let (one, other): (Vec<char>, Vec<char>) = (one.chars().collect(), other.chars().collect());
    if one.len().min(other.len()) < 5 || one.len().abs_diff(other.len()) > 1 {
        return false;
    }
    let same = one.iter().zip(&other).take_while(|(a, b)| a == b).count();
    let (one, other) = (&one[same..], &other[same..]);
    let behind = |list: &[char], skipped: usize| list.get(skipped..).unwrap_or_default().to_vec();
    let swapped = one.len() > 1 && other.len() > 1 && one[0] == other[1] && one[1] == other[0];
    behind(one, 1) == behind(other, 1)
        || behind(one, 1) == *other
        || *one == behind(other, 1)
        || (swapped && behind(one, 2) == behind(other, 2))
}
