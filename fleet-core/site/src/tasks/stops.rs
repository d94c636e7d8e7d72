//! Tables in which the rows of one order are the stops of one task.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::BadLine;
use super::entry::{Entry, Origin};
use super::fields::{keyword, kind};
use super::own_words::ORDER;
use crate::Wrong;

/// A row, with its id if that could be read.
pub(super) type Part = (Option<String>, Result<Entry, BadLine>);

/// Joins the rows that have one id. A task with a bad row is left out whole: it would lack a stop.
pub(super) fn join(parts: Vec<Part>, remarks: &mut Vec<String>) -> Vec<Result<Entry, BadLine>> {
    let (count, mut places, mut orders, mut strays) = (parts.len(), BTreeMap::new(), Vec::new(), Vec::new());
    for (id, row) in parts {
        let Some(id) = id else {
            let missing = |row: Entry| {
                bad(
                    row.line,
                    "id",
                    "is missing: where rows are stops, each names its task",
                )
            };
            strays.push(row.and_then(|row| Err(missing(row))));
            continue;
        };
        let place = *places.entry(id).or_insert_with(|| {
            orders.push(Vec::new());
            orders.len() - 1
        });
        orders[place].push(row);
    }
    if !strays.is_empty() {
        remarks.push("no task was read: a row without a readable id may be a stop of any of them".to_owned());
        return strays;
    }
    if orders.len() < count {
        let tasks = if orders.len() == 1 { "task" } else { "tasks" };
        remarks.push(format!(
            "{count} rows were read as the stops of {} {tasks}",
            orders.len()
        ));
    }
    let task = |rows: Vec<Result<Entry, BadLine>>| task(rows.into_iter().collect::<Result<_, _>>()?);
    orders.into_iter().map(task).collect()
}

fn bad(line: usize, column: &str, message: impl std::fmt::Display) -> BadLine {
    BadLine {
        line,
        wrong: Wrong::new(column, message),
    }
}

fn task(mut rows: Vec<Entry>) -> Result<Entry, BadLine> {
    let line = rows[0].line;
    if rows.iter().any(|row| !row.value[ORDER].is_null()) {
        let number = |row: &Entry| row.value[ORDER].as_str()?.parse::<u64>().ok();
        if let Some(row) = rows.iter().find(|row| number(row).is_none()) {
            return Err(bad(
                row.line,
                ORDER,
                "must be a whole number in each row of a task, or in none",
            ));
        }
        rows.sort_by_key(number);
    }
    let mut value = fields(&rows)?;
    let (stops, origins): (Vec<Value>, Vec<Origin>) = stops(&rows)?.into_iter().unzip();
    value.insert("stops".to_owned(), stops.into());
    Ok(Entry {
        line,
        value: value.into(),
        origins,
    })
}

/// What holds for the whole task may be in one row, or the same in several. Only notes add up.
fn fields(rows: &[Entry]) -> Result<Map<String, Value>, BadLine> {
    let (mut fields, mut notes) = (BTreeMap::<&str, (usize, &Value)>::new(), Vec::new());
    for row in rows {
        for (field, value) in row.value.as_object().into_iter().flatten() {
            match field.as_str() {
                "stops" | ORDER => {}
                "note" => notes.extend(value.as_str()),
                field => {
                    let (line, first) = *fields.entry(field).or_insert((row.line, value));
                    let is_same_word = field != "robot"
                        && first
                            .as_str()
                            .zip(value.as_str())
                            .is_some_and(|(a, b)| keyword(a) == keyword(b));
                    if first != value && !is_same_word {
                        let message = format_args!(
                            "is {} in line {line}, which is of the same task: give all its rows the same",
                            kind(first)
                        );
                        return Err(bad(row.line, field, message));
                    }
                }
            }
        }
    }
    let mut task = Map::from_iter(
        fields
            .into_iter()
            .map(|(field, (_, value))| (field.to_owned(), value.clone())),
    );
    notes.dedup();
    if !notes.is_empty() {
        task.insert("note".to_owned(), notes.join("; ").into());
    }
    Ok(task)
}

/// The stops of all rows. Rows that follow each other and have the same second stop share it, after their first ones.
fn stops(rows: &[Entry]) -> Result<Vec<(Value, Origin)>, BadLine> {
    let end = |row: &Entry| {
        let mut end = row.value["stops"][1].as_object()?.clone();
        end.remove("load");
        Some(end)
    };
    let load = |row: &Entry, stop: usize| row.value["stops"][stop]["load"][0].as_f64();
    if let Some(delivered) = rows.iter().find(|row| end(row).is_some())
        && let Some(kept) = rows
            .iter()
            .find(|row| end(row).is_none() && load(row, 0).is_some())
    {
        let message = format_args!(
            "is put down nowhere, unlike that of line {}: give this row its second stop too",
            delivered.line
        );
        return Err(bad(kept.line, "load", message));
    }
    let mut stops = Vec::new();
    for run in rows.chunk_by(|one, next| end(one) == end(next)) {
        stops.extend(
            run.iter()
                .map(|row| (row.value["stops"][0].clone(), row.origins[0])),
        );
        if let Some(mut end) = end(&run[0]) {
            // A load counts in millionths. Its parts are rounded alike, so that nothing stays on the robot.
            let parts = run
                .iter()
                .filter_map(|row| load(row, 1))
                .map(|load| (load * 1e6).round());
            end.extend(
                parts
                    .reduce(|sum, part| sum + part)
                    .map(|sum| ("load".to_owned(), json!([sum / 1e6]))),
            );
            stops.push((end.into(), run[0].origins[1]));
        }
    }
    Ok(stops)
}
