//! What the columns and words in the tables of a site mean.

use std::collections::BTreeMap;

use fleet_files::table::{Columns, Headings};
use serde::Deserialize;

use super::fields::keyword;
use crate::Wrong;

/// The column that orders the rows of a task.
pub(super) const ORDER: &str = "stop";
/// All columns. The last one is only known where rows are stops.
const COLUMNS: [&str; 32] = [
    "id",
    "x",
    "y",
    "site",
    "level",
    "service",
    "action",
    "parameters",
    "heading",
    "to_x",
    "to_y",
    "to_site",
    "to_level",
    "to_service",
    "to_action",
    "to_parameters",
    "to_heading",
    "load",
    "priority",
    "release",
    "due",
    "deadline",
    "needs",
    "after",
    "team",
    "robot",
    "assurance",
    "on_loss",
    "alone",
    "interruptible",
    "note",
    ORDER,
];

/// Ends the error for a table whose columns are not known.
pub(super) const HOW: &str = ". Say once what your headings mean, in the settings file that --config names: \
    [lists] columns = { \"Your heading\" = \"id\", ... }, with the columns id, site, to_site, load, priority and so on. \
    For words of your own, add words.priority = { \"Your word\" = \"high\" }. If the rows of an order are its stops, add rows = \"stops\"";

pub(super) fn is_number(column: &str) -> bool {
    ["load", "x", "y", "service", "heading"].contains(&column.strip_prefix("to_").unwrap_or(column))
}

/// The table `[lists]` of the settings: how a site writes its tables of tasks. It has no effect on JSON.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ListsTable {
    /// The column that each heading stands for, such as `{ From = "site" }`.
    columns: BTreeMap<String, String>,
    /// The headings of columns to leave out silently. The default is `[]`.
    ignore: Vec<String>,
    /// For each column, what its words stand for, such as `site = { Ramp = "dock-1" }`. The words for the first stop
    /// also apply to the second.
    words: BTreeMap<String, BTreeMap<String, String>>,
    /// The words that stand for an empty cell in any column, such as `NULL`. The default is `[]`.
    empty: Vec<String>,
    /// Whether the rows are `tasks` or *`stops`* (see `docs/src/interfaces.md#rows-as-stops`). The default is `tasks`.
    rows: Rows,
}

/// What a row is.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Rows {
    #[default]
    Tasks,
    Stops,
}

impl ListsTable {
    /// The table of a site that says nothing.
    pub(crate) const NONE: ListsTable = ListsTable {
        columns: BTreeMap::new(),
        ignore: Vec::new(),
        words: BTreeMap::new(),
        empty: Vec::new(),
        rows: Rows::Tasks,
    };

    /// Checks that all columns exist, and that nothing has two meanings.
    pub(crate) fn check(&self) -> Result<(), Wrong> {
        self.headings()?;
        self.words().map(drop)
    }

    pub(super) fn has_rows_of_stops(&self) -> bool {
        self.rows == Rows::Stops
    }

    fn known(&self) -> &'static [&'static str] {
        &COLUMNS[..COLUMNS.len() - usize::from(!self.has_rows_of_stops())]
    }

    pub(super) fn headings(&self) -> Result<Headings<'static>, Wrong> {
        let known = self.known();
        let mut headings = Headings::new(Columns { known, is_number }, HOW);
        for (heading, column) in &self.columns {
            let wrong = |error| Wrong::new(format!("lists.columns.{heading:?}"), error);
            headings.add(heading, column).map_err(wrong)?;
        }
        for (k, heading) in self.ignore.iter().enumerate() {
            let wrong = |error| Wrong::new(format!("lists.ignore[{k}]"), error);
            headings.ignore(heading).map_err(wrong)?;
        }
        Ok(headings)
    }

    pub(super) fn words(&self) -> Result<Words<'_>, Wrong> {
        let mut meanings = BTreeMap::<&str, BTreeMap<String, &str>>::new();
        for (column, words) in &self.words {
            if !self.known().contains(&column.as_str()) {
                let message = format!("is no column: there are {}", self.known().join(", "));
                return Err(Wrong::new(format!("lists.words.{column}"), message));
            }
            for (word, meaning) in words {
                let other = meanings.entry(column).or_default().insert(keyword(word), meaning);
                if other.is_some_and(|other| other != meaning) {
                    let message = "has two meanings, since capitals make no difference: keep one";
                    return Err(Wrong::new(format!("lists.words.{column}.{word:?}"), message));
                }
            }
        }
        let empty = self.empty.iter().map(|word| keyword(word)).collect();
        Ok(Words { meanings, empty })
    }
}

/// The words of a site, ready to be looked up.
pub(super) struct Words<'a> {
    meanings: BTreeMap<&'a str, BTreeMap<String, &'a str>>,
    empty: Vec<String>,
}

impl Words<'_> {
    /// What `cell` stands for in `column`, if it is a word of the site. The words of the first stop hold for the second too.
    pub(super) fn meaning(&self, column: &str, cell: &str) -> Option<&str> {
        if self.meanings.is_empty() && self.empty.is_empty() {
            return None;
        }
        let word = keyword(cell);
        let of = |column: &str| self.meanings.get(column)?.get(&word).copied();
        let meaning = of(column).or_else(|| of(column.strip_prefix("to_")?));
        meaning.or_else(|| self.empty.contains(&word).then_some(""))
    }
}
