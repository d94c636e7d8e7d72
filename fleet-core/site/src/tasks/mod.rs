//! Tasks as people write them: JSON objects, and lines of files.
//!
//! [`task_with`] is the one reader of a task. The rows of tables and the tasks of scenarios are short forms of its JSON.

mod action;
mod context;
mod csv;
mod fields;
mod ids;
pub(crate) mod json;
mod lines;
mod listed;
mod on_loss;
pub mod places;
mod read;
mod units;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use fleet_core::{PrecedenceError, Task, TaskId, precedence};
use fleet_files::moment::{Calendar, TimeZone};
use fleet_files::{table, text};
use serde_json::Value;

use crate::{Wrong, names};

pub use context::Context;
pub use fields::Fields;
pub use ids::NewIds;
pub use json::json;
pub use listed::submittable;
pub use on_loss::default_on_loss;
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
    parse_with(text, format, &mut NewIds::random())
}

/// Like [`parse`], but tasks without an id get one from `ids`. The same text gets the same ids.
pub fn parse_with(text: &str, format: Format, ids: &mut NewIds) -> (Vec<(usize, Task)>, Vec<BadLine>) {
    let found = read(
        text.as_bytes(),
        Some(format),
        ids,
        &Calendar::today(TimeZone::system()),
    );
    (found.good, found.bad)
}

/// All tasks of a file, however it was saved: JSON, text with separators, or a spreadsheet. Without a `format`, the content
/// tells. Moments without a zone or a day are those of `calendar`.
pub fn read(bytes: &[u8], format: Option<Format>, ids: &mut NewIds, calendar: &Calendar) -> Found {
    read_placed(bytes, format, ids, calendar, &mut |task| {
        places::resolve(task, None)
    })
}

/// Changes the names and levels in a task to what a [`Task`] can hold.
type Placer<'a> = &'a mut dyn FnMut(&mut Value) -> Result<(), Wrong>;

/// Like [`read`], for tasks whose places need a map. `place` rewrites the places of each task, as [`places::resolve`] does.
pub fn read_placed(
    bytes: &[u8],
    format: Option<Format>,
    ids: &mut NewIds,
    calendar: &Calendar,
    place: Placer<'_>,
) -> Found {
    let mut found = Found::default();
    let Rows {
        rows,
        is_table,
        remarks,
    } = match Rows::of(bytes, format) {
        Ok(rows) => rows,
        Err(bad) => {
            found.bad.push(bad);
            return found;
        }
    };
    // Where each id is.
    let mut lines = BTreeMap::new();
    for (k, row) in rows.into_iter().enumerate() {
        let good = row.and_then(|row| {
            let (line, written) = (row.line, row.value["id"].as_str().map(str::to_owned));
            let task = checked(row.value, || ids.of(k), calendar, place).and_then(|task| {
                let Some(other) = lines.insert(task.id(), line) else {
                    return Ok(task);
                };
                let name = written.unwrap_or_else(|| names::task(task.id()));
                let message = format_args!("'{name}' is in line {other} too: give each task its own");
                Err(Wrong::new("id", message))
            });
            let by_column = |wrong| if is_table { csv::by_column(wrong) } else { wrong };
            task.map(|task| (line, task)).map_err(|wrong| BadLine {
                line,
                wrong: by_column(wrong),
            })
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
    found.remarks = remarks.iter().map(|remark| remark.replace('\n', " ")).collect();
    found.remarks.extend(calendar.remark());
    found
}

/// The rows of a file.
struct Rows {
    rows: Vec<Result<Row, BadLine>>,
    /// Whether people know the fields by columns.
    is_table: bool,
    remarks: Vec<String>,
}

impl Rows {
    fn of(bytes: &[u8], format: Option<Format>) -> Result<Self, BadLine> {
        if table::is_spreadsheet(bytes) {
            return csv::of_spreadsheet(bytes);
        }
        let text = text::decode(bytes).map_err(|error| BadLine {
            line: error.line,
            wrong: Wrong::new("", error),
        })?;
        let content = text.text.trim_start();
        let is_json = content.is_empty() || content.starts_with(['{', '[']);
        match format {
            Some(Format::Csv) => csv::of_text(&text),
            None if !is_json => csv::of_text(&text),
            _ => Ok(Rows {
                rows: lines::rows(&text.text),
                is_table: false,
                remarks: Vec::new(),
            }),
        }
    }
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
                .map(|task| names::task(*task))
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
