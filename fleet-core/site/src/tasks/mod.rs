//! Tasks as people write them: JSON objects, and lines of files.
//!
//! [`task_with`] is the one reader of a task. The rows of tables and the tasks of scenarios are short forms of its JSON.

mod action;
mod context;
mod csv;
mod entry;
mod fields;
mod ids;
pub(crate) mod json;
mod left_out;
mod lines;
mod listed;
mod nothing;
mod on_loss;
mod own_words;
pub mod places;
mod read;
mod stops;
mod units;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use fleet_core::{PrecedenceError, Task, TaskId, precedence};
use fleet_files::moment::{Calendar, TimeZone};
use fleet_files::{table, text};
use fleet_maps::SiteMap;
use serde_json::Value;

use crate::{Wrong, names};
use csv::Source;
use entry::{Entries, Entry};
use nothing::{Has, Nothing};

pub use context::Context;
pub use fields::Fields;
pub use ids::NewIds;
pub use json::json;
pub use listed::submittable;
pub use on_loss::default_on_loss;
pub use own_words::ListsTable;
pub use read::{FIELDS, task, task_in, task_with};

/// What a line of a file says of a task.
#[derive(Clone, PartialEq, Debug)]
pub struct Row {
    /// The number of the line on which the task begins, from 1.
    pub line: usize,
    /// The task, as a JSON object.
    pub value: Value,
}

/// A line that is no task.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BadLine {
    /// The number of the line, from 1.
    pub line: usize,
    /// Why the line is no valid task.
    pub wrong: Wrong,
}

impl fmt::Display for BadLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A cell may have several lines.
        write!(
            f,
            "line {}: {}",
            self.line,
            self.wrong.to_string().replace('\n', " ")
        )
    }
}

/// The format of a task file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
pub enum Format {
    /// One object, a list of objects, or objects one after the other.
    Json,
    /// A first line with the names of the columns, and one task a line.
    Csv,
}

/// The tasks and the bad lines of a task file.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Found {
    /// The tasks, each with its line, in an order in which predecessors come first.
    pub good: Vec<(usize, Task)>,
    /// Lines that are no tasks.
    pub bad: Vec<BadLine>,
    /// What a person should know of how the file was read.
    pub remarks: Vec<String>,
}

/// All tasks of `text`, each with its line: those that are good, in an order in which predecessors come first, and what is
/// wrong with the others. Tasks without an id get a new one.
pub fn parse(text: &str, format: Format) -> (Vec<(usize, Task)>, Vec<BadLine>) {
    let today = Calendar::today(TimeZone::system());
    let found = read(text.as_bytes(), Some(format), &mut NewIds::random(), &today);
    (found.good, found.bad)
}

/// All tasks of a file, however it was saved: JSON, text with separators, or a spreadsheet. Without a `format`, the content
/// tells. Moments without a zone or a day are those of `calendar`.
pub fn read(bytes: &[u8], format: Option<Format>, ids: &mut NewIds, calendar: &Calendar) -> Found {
    let place = &mut |task: &mut Value| places::resolve(task, None);
    Reader::new(&ListsTable::NONE, None).read(bytes, format, ids, calendar, place)
}

/// Changes the names and levels in a task to what a [`Task`] can hold.
type Placer<'a> = &'a mut dyn FnMut(&mut Value) -> Result<(), Wrong>;

/// Reads the task lists of one site.
///
/// ```
/// use fleet_files::moment::{Calendar, TimeZone};
/// use fleet_site::settings::SettingsFile;
/// use fleet_site::tasks::{NewIds, Reader};
///
/// let site = SettingsFile::parse("[lists]\ncolumns = { Order = 'id', East = 'x', North = 'y' }\nrows = 'stops'")?;
/// let (list, today) = (b"Order,East,North\n#1003,1,2\n#1003,5,2\n", Calendar::today(TimeZone::UTC));
/// let found = Reader::new(&site.lists, None).read(list, None, &mut NewIds::random(), &today, &mut |_| Ok(()));
/// assert_eq!(found.good[0].1.stops().len(), 2);
/// # Ok::<(), fleet_site::Wrong>(())
/// ```
#[derive(Clone, Copy)]
pub struct Reader<'a> {
    lists: &'a ListsTable,
    map: Option<&'a SiteMap>,
    has_robot: Has<'a>,
    has_task: Has<'a>,
}

impl fmt::Debug for Reader<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reader")
            .field("lists", self.lists)
            .finish_non_exhaustive()
    }
}

impl<'a> Reader<'a> {
    /// Reads tables as `lists` says. With a `map`, it refuses a table if a column with places of it would be left out.
    pub fn new(lists: &'a ListsTable, map: Option<&'a SiteMap>) -> Self {
        Reader {
            lists,
            map,
            has_robot: &|_| false,
            has_task: &|_| false,
        }
    }

    /// Asks whether the fleet has a robot or a task that is called by a [word for "nothing"](names::means_nothing).
    /// Otherwise such a word is no name.
    #[must_use]
    pub fn asking(self, has_robot: &'a dyn Fn(&str) -> bool, has_task: &'a dyn Fn(&str) -> bool) -> Self {
        Reader {
            has_robot,
            has_task,
            ..self
        }
    }

    /// Returns all tasks of a file. `place` rewrites the places of each task, as [`places::resolve`] does, and the other
    /// arguments are those of [`read`].
    pub fn read(
        &self,
        bytes: &[u8],
        format: Option<Format>,
        ids: &mut NewIds,
        calendar: &Calendar,
        place: Placer<'_>,
    ) -> Found {
        let mut found = Found::default();
        let Entries { entries, mut remarks } = match self.entries(bytes, format) {
            Ok(entries) => entries,
            Err(bad) => {
                found.bad.push(bad);
                return found;
            }
        };
        let mut nothing = Nothing::new(self.has_robot, self.has_task);
        // Where each id is.
        let mut lines = BTreeMap::new();
        for (k, entry) in entries.into_iter().enumerate() {
            let good = entry.and_then(|mut entry| {
                let mut value = entry.value.take();
                let task = nothing
                    .take_out(&mut value)
                    .and_then(|()| checked(value, || ids.of(k), calendar, place));
                let task = task.and_then(|task| match lines.insert(task.id(), entry.line) {
                    Some(other) => Err(twice(task.id(), other, &entry)),
                    None => Ok((entry.line, task)),
                });
                task.map_err(|wrong| entry.locate(wrong))
            });
            match good {
                Ok(good) => found.good.push(good),
                Err(bad) => found.bad.push(bad),
            }
        }
        if let Err(wrong) = predecessors_first(&mut found.good, |(_, task)| task)
            && found.bad.is_empty()
        {
            let line = found.good.first().map_or(1, |(line, _)| *line);
            found.good.clear();
            found.bad.push(BadLine { line, wrong });
        }
        remarks.extend(nothing.remarks());
        found.remarks = remarks.iter().map(|remark| remark.replace('\n', " ")).collect();
        found.remarks.extend(calendar.remark());
        found
    }

    fn entries(&self, bytes: &[u8], format: Option<Format>) -> Result<Entries, BadLine> {
        let of_table = |source| csv::read(source, self.lists, self.map);
        if table::is_spreadsheet(bytes) {
            return of_table(Source::Spreadsheet(bytes));
        }
        let text = text::decode(bytes).map_err(|error| BadLine {
            line: error.line,
            wrong: Wrong::new("", error),
        })?;
        let content = text.text.trim_start();
        let is_json = content.is_empty() || content.starts_with(['{', '[']);
        if format.map_or(!is_json, |format| format == Format::Csv) {
            return of_table(Source::Text(&text));
        }
        let entry = |Row { line, value }| Entry {
            line,
            value,
            origins: Vec::new(),
        };
        let entries = lines::rows(&text.text)
            .into_iter()
            .map(|row| row.map(entry))
            .collect();
        Ok(Entries {
            entries,
            remarks: Vec::new(),
        })
    }
}

/// The error for an `entry` whose id is in the line `other` too.
fn twice(id: TaskId, other: usize, entry: &Entry) -> Wrong {
    let name = names::shown(id.uuid().as_u128());
    let or = match entry.origins.is_empty() {
        true => "",
        false => {
            ". If these rows are the stops of one task, write in the settings file: [lists] rows = \"stops\""
        }
    };
    Wrong::new(
        "id",
        format_args!("'{name}' is in line {other} too: give each task its own{or}"),
    )
}

/// Brings `list` into an order in which each task comes behind those of the list that it names in `after`. Otherwise the order
/// stays. Those that are not in the list were submitted earlier: orchestrators know whether that is so.
///
/// # Errors
/// If two have one id, or some wait for each other; the order stays then.
pub fn predecessors_first<T>(list: &mut [T], task: impl Fn(&T) -> &Task) -> Result<(), Wrong> {
    let here: BTreeSet<TaskId> = list.iter().map(|item| task(item).id()).collect();
    let within = |item: &T| {
        let after = task(item).after().iter().copied();
        (task(item).id(), after.filter(|id| here.contains(id)).collect())
    };
    let links: Vec<(TaskId, Vec<TaskId>)> = list.iter().map(within).collect();
    let order = precedence::order(links.iter().map(|(id, after)| (*id, &after[..]))).map_err(circle)?;
    if links.iter().any(|(_, after)| !after.is_empty()) {
        let places: BTreeMap<TaskId, usize> = order.into_iter().zip(0..).collect();
        list.sort_by_key(|item| places.get(&task(item).id()).copied());
    }
    Ok(())
}

/// What is wrong, with the names that people gave.
fn circle(error: PrecedenceError) -> Wrong {
    match error {
        PrecedenceError::Cycle(tasks) => {
            let names: Vec<String> = tasks
                .iter()
                .chain(tasks.first())
                .map(|task| names::shown(task.uuid().as_u128()))
                .collect();
            let message = format!("tasks wait for each other for ever: {}", names.join(" after "));
            Wrong::new("after", message)
        }
        PrecedenceError::Duplicate(task) => Wrong::new(
            "id",
            format_args!("'{}' is given twice: give each task its own", names::task(task)),
        ),
        other => Wrong::new("after", other),
    }
}

/// The task that `value` describes, with a new id if it has none.
fn checked(
    mut value: Value,
    id: impl FnOnce() -> TaskId,
    calendar: &Calendar,
    place: Placer<'_>,
) -> Result<Task, Wrong> {
    if let Value::Object(map) = &mut value {
        submittable(map);
        if map.get("id").is_none_or(Value::is_null) {
            map.insert("id".to_owned(), names::task(id()).into());
        }
    }
    place(&mut value)?;
    task_in(&value, calendar)
}
