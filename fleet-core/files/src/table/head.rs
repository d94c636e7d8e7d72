//! Which row names the columns, and what is in them.

use super::cells::ABOVE;
use super::{BadRow, Columns, Decimal, Row, Table};

/// How many of the known names are in `row`.
pub(super) fn known(row: &[String], known: &[&'static str]) -> usize {
    row.iter().filter(|cell| find(cell, known).is_some()).count()
}

/// The known name that a cell stands for: people write `To X` for `to_x`.
fn find(cell: &str, known: &[&'static str]) -> Option<&'static str> {
    let plain = plain(cell);
    known.iter().copied().find(|name| *name == plain)
}

fn plain(cell: &str) -> String {
    cell.trim().to_lowercase().replace([' ', '-', '\n'], "_")
}

pub(super) fn table(
    mut rows: Vec<Row>,
    of: Columns<'_>,
    decimal: impl Fn(&mut dyn Iterator<Item = &str>) -> Decimal,
    remark: Option<String>,
) -> Result<Table, BadRow> {
    let is_empty = |row: &Row| row.cells.iter().all(String::is_empty);
    rows.retain(|row| !is_empty(row));
    let Some(first) = rows.first() else {
        return Err(BadRow::new(1, "", "the file is empty: no row names the columns"));
    };
    let counts = rows.iter().take(ABOVE).map(|row| known(&row.cells, of.known));
    // The first of those that name most.
    let head = counts.enumerate().rev().max_by_key(|(_, count)| *count);
    let Some((at, _)) = head.filter(|(_, count)| *count > 0) else {
        let message = format_args!("no row names the columns: there are {}", of.known.join(", "));
        return Err(BadRow::new(first.line, "", message));
    };
    let mut remarks = Vec::from_iter(remark);
    if at > 0 {
        remarks.push(format!(
            "line {} names the columns; what is above was left out",
            rows[at].line
        ));
    }
    let below = rows.split_off(at + 1);
    let head = &rows[at];
    let columns = columns(head, of.known, &mut remarks)?;
    let is_number = |k: &usize| columns.iter().any(|(at, name)| at == k && (of.is_number)(name));
    let numbers = below.iter().flat_map(|row| row.cells.iter().enumerate());
    let mut numbers = numbers
        .filter(|(k, _)| is_number(k))
        .map(|(_, cell)| cell.as_str());
    let decimal = decimal(&mut numbers);
    let rows = below.into_iter().map(|row| fit(row, head)).collect();
    Ok(Table {
        columns,
        rows,
        decimal,
        remarks,
    })
}

fn columns(
    head: &Row,
    known: &[&'static str],
    remarks: &mut Vec<String>,
) -> Result<Vec<(usize, &'static str)>, BadRow> {
    let mut columns = Vec::<(usize, &'static str)>::new();
    for (k, cell) in head.cells.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
        match find(cell, known) {
            Some(name) if columns.iter().any(|(_, other)| *other == name) => {
                return Err(BadRow::new(head.line, cell, "is there twice"));
            }
            Some(name) => columns.push((k, name)),
            None => match known.iter().find(|name| is_near(&plain(cell), name)) {
                Some(meant) => {
                    let message =
                        format_args!("is no column: if '{meant}' is meant, write it so, else rename it");
                    return Err(BadRow::new(head.line, cell, message));
                }
                None => remarks.push(format!("the column '{cell}' is not known: left out")),
            },
        }
    }
    Ok(columns)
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

/// The row with as many cells as there are columns. More are fine if they are empty.
fn fit(mut row: Row, head: &Row) -> Result<Row, BadRow> {
    let (count, columns) = (row.cells.len(), head.cells.len());
    let unnamed =
        |(k, cell): (usize, &String)| !cell.is_empty() && head.cells.get(k).is_some_and(String::is_empty);
    if count < columns || row.cells[columns..].iter().any(|cell| !cell.is_empty()) {
        let values = if count == 1 { "value" } else { "values" };
        let message = format!(
            "has {count} {values}, but line {} names {columns} columns",
            head.line
        );
        return Err(BadRow::new(row.line, "", message));
    }
    if let Some(k) = row.cells.iter().enumerate().position(unnamed) {
        let message = format!("has '{}' in column {}, which has no name", row.cells[k], k + 1);
        return Err(BadRow::new(row.line, "", message));
    }
    row.cells.truncate(columns);
    Ok(row)
}
