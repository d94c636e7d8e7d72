//! Tables: a row with the names of the columns, and one task in each row below.

use fleet_files::table::{self, BadRow, Columns, Decimal, Table};
use fleet_files::text::Text;
use serde_json::{Map, Value, json};

use super::fields::keyword;
use super::{BadLine, Row, Rows, units};
use crate::Wrong;

/// Columns of the first stop. The second one has them with `to_` before their names.
const STOP: [&str; 7] = ["x", "y", "site", "level", "service", "action", "parameters"];
/// Columns with several values, which spaces, commas or semicolons separate.
const LISTS: [&str; 3] = ["needs", "after", "team"];
/// What is taken up at the first stop, and put down at the second.
const LOAD: &str = "load";
const COLUMNS: Columns<'_> = Columns {
    known: &[
        "id",
        "x",
        "y",
        "site",
        "level",
        "service",
        "action",
        "parameters",
        "to_x",
        "to_y",
        "to_site",
        "to_level",
        "to_service",
        "to_action",
        "to_parameters",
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
        "note",
    ],
    is_number,
};

fn is_number(column: &str) -> bool {
    [LOAD, "x", "y", "service"].contains(&column.strip_prefix("to_").unwrap_or(column))
}

#[cfg(feature = "spreadsheets")]
pub(super) fn of_spreadsheet(bytes: &[u8]) -> Result<Rows, BadLine> {
    Ok(rows(table::of_spreadsheet(bytes, COLUMNS)?))
}

#[cfg(not(feature = "spreadsheets"))]
pub(super) fn of_spreadsheet(_: &[u8]) -> Result<Rows, BadLine> {
    let message = "is a spreadsheet: save it as CSV, or build this program with `--features spreadsheets`";
    Err(BadLine {
        line: 1,
        wrong: Wrong::new("", message),
    })
}

pub(super) fn of_text(text: &Text) -> Result<Rows, BadLine> {
    Ok(rows(table::of_text(text, COLUMNS)?))
}

/// The tasks of a table.
fn rows(mut table: Table) -> Rows {
    drop_unit_of_loads(&mut table);
    let row = |row: Result<table::Row, BadRow>| {
        let row = row?;
        let cells = table
            .columns
            .iter()
            .map(|(k, name)| (*name, row.cells[*k].as_str()));
        let value = value(cells.filter(|(_, cell)| !cell.is_empty()), table.decimal);
        let line = row.line;
        value
            .map(|value| Row { line, value })
            .map_err(|wrong| BadLine { line, wrong })
    };
    Rows {
        rows: table.rows.into_iter().map(row).collect(),
        is_table: true,
        remarks: table.remarks,
    }
}

/// Loads are in whatever unit the robots' capacities have. So the loads of a table may name one, but not two.
fn drop_unit_of_loads(table: &mut Table) {
    let Some((k, _)) = table.columns.iter().find(|(_, name)| *name == LOAD) else {
        return;
    };
    let mut first = None;
    for row in table.rows.iter_mut().flatten() {
        let (number, unit) = units::split(&row.cells[*k]);
        if !unit.is_empty()
            && table.decimal.number(number).is_ok()
            && first.get_or_insert_with(|| unit.to_owned()) == unit
        {
            row.cells[*k] = number.to_owned();
        }
    }
    let remark = |unit| format!("loads are in '{unit:.64}': the robots' capacities must be too");
    table.remarks.extend(first.map(remark));
}

impl From<BadRow> for BadLine {
    fn from(bad: BadRow) -> Self {
        BadLine {
            line: bad.line,
            wrong: Wrong::new(bad.column, bad.message),
        }
    }
}

/// What is wrong, by its column.
pub(super) fn by_column(mut wrong: Wrong) -> Wrong {
    if let Some(field) = wrong.field.strip_prefix("stops[0].") {
        wrong.field = field.to_owned();
    } else if let Some(field) = wrong.field.strip_prefix("stops[1].") {
        wrong.field = format!("to_{field}");
    }
    wrong
}

/// The task of a row as JSON.
fn value<'a>(cells: impl Iterator<Item = (&'static str, &'a str)>, decimal: Decimal) -> Result<Value, Wrong> {
    let (mut task, mut from, mut to) = (Map::new(), Map::new(), Map::new());
    let mut load = None;
    for (name, cell) in cells {
        let number = || {
            let number = match name {
                LOAD => decimal.number(cell),
                "service" | "to_service" => units::seconds(cell, decimal),
                _ => units::metres(cell, decimal),
            };
            number.map_err(|message| Wrong::new(name, message))
        };
        let of_stop = || match cell.parse::<u32>() {
            _ if is_number(name) => number().map(Value::from),
            _ if name.ends_with("action") => Ok(keyword(cell).into()),
            _ if name.ends_with("parameters") => Ok(cell.into()),
            // `007` is a name.
            Ok(whole) if whole.to_string() == cell => Ok(whole.into()),
            _ => Ok(cell.into()),
        };
        if let Some(field) = name.strip_prefix("to_") {
            to.insert(field.to_owned(), of_stop()?);
        } else if STOP.contains(&name) {
            from.insert(name.to_owned(), of_stop()?);
        } else if name == LOAD {
            load = Some(number()?);
        } else if LISTS.contains(&name) {
            let items = cell.split([' ', ',', ';', '\n']).filter(|item| !item.is_empty());
            let item = |item: &str| match name {
                "needs" => keyword(item),
                _ => item.to_owned(),
            };
            task.insert(name.to_owned(), items.map(item).collect());
        } else {
            task.insert(name.to_owned(), cell.into());
        }
    }
    if let Some(load) = load {
        from.insert(LOAD.into(), json!([load]));
        if !to.is_empty() {
            to.insert(LOAD.into(), json!([-load]));
        }
    }
    let stops = [from, to]
        .into_iter()
        .enumerate()
        .filter(|(k, stop)| *k == 0 || !stop.is_empty());
    task.insert(
        "stops".into(),
        stops.map(|(_, stop)| Value::Object(stop)).collect(),
    );
    Ok(Value::Object(task))
}

#[cfg(test)]
mod tests {
    use super::super::{Format, parse};
    use crate::names;

    fn refused(text: &str) -> Vec<String> {
        parse(text, Format::Csv)
            .1
            .iter()
            .map(ToString::to_string)
            .collect()
    }

    #[test]
    fn a_table_is_read() {
        let text = "id,x,y,service,to_x,to_y,load,needs,note\n\na,1,2,3,4,5,2,lift;door,\"with, \"\"care\"\"\"\nb,0,0,,,,,,\n";
        let (tasks, bad) = parse(text, Format::Csv);
        assert_eq!(bad, []);
        let task = &tasks[0].1;
        assert_eq!((tasks[0].0, names::task(task.id())), (3, "a".to_owned()));
        assert_eq!((task.stops().len(), task.needs().len()), (2, 2));
        assert_eq!(task.note(), br#"with, "care""#);
        assert_eq!(tasks[1].1.stops().len(), 1);
    }

    #[test]
    fn what_is_wrong_is_named_by_line_and_column() {
        assert!(refused("id,x,z\na,1,2\n")[0].starts_with("line 2: y: is missing"));
        assert!(refused("id,x,x\n")[0].starts_with("line 1: x: is there twice"));
        let lines = "id,x,y,to_x,to_y,priority\na,1,1,,,\nb,one,1,,,\nc,1,1,3,,\nd,1,1\ne,1,1,,,soon\n";
        let refused = refused(lines);
        let starts = [
            "line 3: x: must be a number, but is 'one'",
            "line 4: to_y: is missing",
            "line 5: has 3 values",
            "line 6: priority: ",
        ];
        assert_eq!(refused.len(), starts.len(), "{refused:?}");
        for (refusal, start) in refused.iter().zip(starts) {
            assert!(refusal.starts_with(start), "{refusal}");
        }
    }

    #[test]
    fn predecessors_come_first_and_circles_are_refused() {
        let (tasks, _) = parse("id,x,y,after\na,0,0,b\nb,0,0,\n", Format::Csv);
        let order: Vec<String> = tasks.iter().map(|(_, task)| names::task(task.id())).collect();
        assert_eq!(order, ["b", "a"]);
        assert!(refused("id,x,y,after\na,0,0,b\nb,0,0,a\n")[0].contains("after: "));
    }

    #[test]
    fn an_id_that_is_there_twice_is_named_with_both_lines() {
        let refused = refused("id,x,y\na,1,1\nb,1,1\nc,1,2\nc,5,6\n");
        assert_eq!(refused.len(), 1);
        assert!(
            refused[0].starts_with("line 5: id: 'c' is in line 4 too"),
            "{refused:?}"
        );
    }
}
