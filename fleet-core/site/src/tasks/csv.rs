//! Tables: a row with the names of the columns, and a task or a stop in each row below.

use fleet_files::table::{self, BadRow, Decimal, Table};
use fleet_files::text::Text;
use fleet_maps::SiteMap;
use serde_json::{Map, Value, json};

use super::entry::{Entries, Entry, Origin};
use super::fields::keyword;
use super::own_words::{HOW, ListsTable, Words, is_number};
use super::{BadLine, left_out, stops, units};
use crate::{Wrong, names};

/// Columns of the first stop. The second one has them with `to_` before their names.
const STOP: [&str; 8] = [
    "x",
    "y",
    "site",
    "level",
    "heading",
    "service",
    "action",
    "parameters",
];
/// Columns with several values, which spaces, commas or semicolons separate.
const LISTS: [&str; 3] = ["needs", "after", "team"];
/// What is taken up at the first stop, and put down at the second.
const LOAD: &str = "load";
/// Columns with a date and a time.
const MOMENTS: [&str; 3] = ["release", "due", "deadline"];

/// A file with a table.
#[derive(Clone, Copy)]
pub(super) enum Source<'a> {
    Spreadsheet(&'a [u8]),
    Text(&'a Text),
}

#[cfg(feature = "spreadsheets")]
use table::read_spreadsheet;

#[cfg(not(feature = "spreadsheets"))]
fn read_spreadsheet(_: &[u8], _: &table::Headings<'_>) -> Result<table::Reading, BadRow> {
    Err(BadRow {
        line: 1,
        column: String::new(),
        message: "is a spreadsheet: save it as CSV, or build this program with `--features spreadsheets`"
            .to_owned(),
    })
}

/// The tasks of a table.
pub(super) fn read(
    source: Source<'_>,
    lists: &ListsTable,
    map: Option<&SiteMap>,
) -> Result<Entries, BadLine> {
    let at = |line| move |wrong| BadLine { line, wrong };
    let (headings, words) = (lists.headings().map_err(at(1))?, lists.words().map_err(at(1))?);
    let reading = match source {
        Source::Spreadsheet(bytes) => read_spreadsheet(bytes, &headings)?,
        Source::Text(text) => table::read_text(text, &headings)?,
    };
    left_out::check(&reading, &words, map).map_err(at(reading.line))?;
    let mut table = reading.table;
    translate(&mut table, &words);
    drop_unit_of_loads(&mut table);
    settle_dates(&mut table);
    let id = table
        .columns
        .iter()
        .find(|(_, name)| *name == "id")
        .map(|(k, _)| *k);
    if id.is_none() && lists.has_rows_of_stops() {
        let message = format_args!("no column has it, so rows cannot be joined as the stops of tasks{HOW}");
        return Err(at(reading.line)(Wrong::new("id", message)));
    }
    let part = |row: Result<table::Row, BadRow>| match row {
        Ok(row) => {
            let id = id.map(|k| row.cells[k].clone()).filter(|id| !id.is_empty());
            (id, entry(&row, &table.columns, table.decimal))
        }
        Err(bad) => (None, Err(bad.into())),
    };
    let (parts, mut remarks) = (table.rows.into_iter().map(part), table.remarks);
    let entries = match lists.has_rows_of_stops() {
        true => stops::join(parts.collect(), &mut remarks),
        false => parts.map(|(_, entry)| entry).collect(),
    };
    Ok(Entries { entries, remarks })
}

fn entry(row: &table::Row, columns: &[(usize, &'static str)], decimal: Decimal) -> Result<Entry, BadLine> {
    let (line, cells) = (
        row.line,
        columns.iter().map(|(k, name)| (*name, row.cells[*k].as_str())),
    );
    let value = value(cells.filter(|(_, cell)| !cell.is_empty()), decimal)
        .map_err(|wrong| BadLine { line, wrong })?;
    let origins = ["", "to_"].map(|prefix| Origin { line, prefix }).into();
    Ok(Entry { line, value, origins })
}

/// Writes what the site's words stand for in their place.
fn translate(table: &mut Table, words: &Words<'_>) {
    for (k, column) in &table.columns {
        let mut suspect = None;
        for row in table.rows.iter_mut().flatten() {
            let cell = &mut row.cells[*k];
            match words.meaning(column, cell) {
                Some(meaning) => meaning.clone_into(cell),
                None if suspect.is_none() && names::means_nothing(cell) => suspect = Some(cell.clone()),
                None => {}
            }
        }
        // Robots may have an ability or an action of any name.
        if let Some(word) = suspect.filter(|_| ["needs", "action", "to_action"].contains(column)) {
            table.remarks.push(format!(
                "{column}: '{word}' was read as a name. If it stands for nothing, write in the settings file: [lists] empty = [{word:?}]"
            ));
        }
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

/// Rewrites ambiguous dates such as `02/04/2030`, if others such as `14/03/2030` show whether the day comes first.
///
/// A table that shows both orders, or neither, stays as it is, so its ambiguous dates are refused.
fn settle_dates(table: &mut Table) {
    let columns = table.columns.iter().filter(|(_, name)| MOMENTS.contains(name));
    let columns: Vec<usize> = columns.map(|(k, _)| *k).collect();
    let shows = |order: fn(u8, u8) -> bool| {
        let rows = table.rows.iter().flatten();
        rows.flat_map(|row| columns.iter().filter_map(|k| split_date(&row.cells[*k])))
            .any(|(first, second, ..)| order(first, second))
    };
    let is_day_first = shows(|day, month| day > 12 && month <= 12);
    if is_day_first == shows(|month, day| day > 12 && month <= 12) {
        return;
    }
    let mut example = None;
    for row in table.rows.iter_mut().flatten() {
        for k in &columns {
            let cell = &mut row.cells[*k];
            if let Some((first @ ..=12, second @ ..=12, year, time)) = split_date(cell) {
                let (day, month) = if is_day_first {
                    (first, second)
                } else {
                    (second, first)
                };
                let settled = format!("{year}-{month:02}-{day:02}{time}");
                let written = std::mem::replace(cell, settled);
                example.get_or_insert(written);
            }
        }
    }
    let first = if is_day_first { "day" } else { "month" };
    let remark = |date| {
        format!(
            "dates such as '{date:.64}' were read with the {first} first, as other dates in the table have it"
        )
    };
    table.remarks.extend(example.map(remark));
}

/// Splits `14/03/2030 08:00` into its first two numbers, its year, and the rest. A year of two digits could be a day too,
/// so it does not count.
fn split_date(cell: &str) -> Option<(u8, u8, &str, &str)> {
    let mut parts = cell.splitn(3, ['/', '-']);
    let mut number = || {
        parts
            .next()?
            .parse()
            .ok()
            .filter(|number| (1..=31).contains(number))
    };
    let (first, second) = (number()?, number()?);
    let rest = parts.next()?;
    let (year, time) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
    (year.len() == 4).then_some((first, second, year, time))
}

impl From<BadRow> for BadLine {
    fn from(bad: BadRow) -> Self {
        BadLine {
            line: bad.line,
            wrong: Wrong::new(bad.column, bad.message),
        }
    }
}

/// The task of a row as JSON.
fn value<'a>(cells: impl Iterator<Item = (&'static str, &'a str)>, decimal: Decimal) -> Result<Value, Wrong> {
    let (mut task, mut from, mut to) = (Map::new(), Map::new(), Map::new());
    let mut load = None;
    for (name, cell) in cells {
        let number = || {
            let number = match name {
                LOAD | "heading" | "to_heading" => decimal.number(cell),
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
