//! Spreadsheets, as they are shown: which sheet has the table, and which of its cells count.

mod archive;
mod binary;
mod format;
mod grid;
mod ods;
mod xlsx;

use std::collections::BTreeMap;

use super::cells::ABOVE;
use super::head::{self, Head};
use super::{BadRow, Decimal, Headings, Reading, Row};
use archive::Archive;
use grid::{Book, Kind, Sheet, cell_name};

/// Rows of a table at most.
const ROWS: usize = 100_000;

pub(super) fn table(bytes: &[u8], of: &Headings<'_>) -> Result<Reading, BadRow> {
    let book = open(bytes).map_err(|message| BadRow::new(1, "", message))?;
    let heads: Vec<_> = book.sheets.iter().map(|sheet| head_of(sheet, of)).collect();
    let with_tables = || {
        let sheets = book.sheets.iter().zip(&heads);
        sheets.filter_map(|(sheet, head)| Some((sheet, head.as_ref()?)))
    };
    // The first of those that name most columns.
    let shown = with_tables().filter(|(sheet, _)| !sheet.is_hidden);
    let Some((sheet, row)) = shown.rev().max_by_key(|(_, row)| of.count(&row.cells)) else {
        let Some((sheet, _)) = with_tables().next() else {
            return Err(head::missing(1, of));
        };
        let message = format_args!("only the hidden sheet '{}' has a table: unhide it", sheet.name);
        return Err(BadRow::new(1, "", message));
    };
    let mut remarks = Vec::from_iter(book.remark.map(String::from));
    if book.sheets.len() > 1 {
        remarks.push(format!("read from the sheet '{}'", sheet.name));
    }
    for (other, _) in with_tables().filter(|(other, _)| !std::ptr::eq(*other, sheet)) {
        let hidden = if other.is_hidden { "hidden " } else { "" };
        remarks.push(format!(
            "the {hidden}sheet '{}' has a table too: left out",
            other.name
        ));
    }
    read(sheet, row, of, remarks)
}

fn open(bytes: &[u8]) -> Result<Book, String> {
    if !bytes.starts_with(b"PK") {
        return binary::xls(bytes);
    }
    let mut archive = Archive::open(bytes)?;
    if archive.has("xl/workbook.bin") {
        archive.check_size()?;
        binary::xlsb(bytes)
    } else if archive.has("content.xml") {
        ods::read(&mut archive)
    } else {
        xlsx::read(&mut archive)
    }
}

/// The row that names most columns. It may be hidden, if no shown row names as many.
fn head_of(sheet: &Sheet, of: &Headings<'_>) -> Option<Row> {
    let rows = |hidden| {
        sheet
            .rows()
            .filter(move |row| sheet.hidden_rows.has(*row) == hidden)
    };
    let known = |row: u32| {
        sheet
            .row(row)
            .filter(|(_, cell)| of.find(&cell.text).is_some())
            .count()
    };
    let rows = rows(false).take(ABOVE).chain(rows(true).take(ABOVE));
    let (_, row) = rows
        .map(|row| (known(row), row))
        .filter(|(known, _)| *known > 0)
        .reduce(|best, next| if next.0 > best.0 { next } else { best })?;
    let cells = sheet.row(row).map(|(_, cell)| cell.text.clone()).collect();
    let line = row as usize + 1;
    Some(Row { line, cells })
}

/// The table below the row `names`, which has only the filled cells of its line.
fn read(sheet: &Sheet, names: &Row, of: &Headings<'_>, mut remarks: Vec<String>) -> Result<Reading, BadRow> {
    let top = (names.line - 1) as u32;
    let named: Vec<u32> = sheet.row(top).map(|(column, _)| column).collect();
    let mut names = names.clone();
    let mut left_out = Vec::new();
    for (name, column) in names.cells.iter_mut().zip(&named) {
        if sheet.hidden_columns.has(*column) && !of.is_ignored(name) {
            remarks.push(format!("the column '{name}' is hidden: left out"));
            left_out.push((std::mem::take(name), *column));
        }
    }
    let is_first = sheet.rows().next() == Some(top);
    let mut head = Head::of(&names, is_first, of, remarks)?;
    // Rows hold only the known columns: a wide sheet must not cost memory in each row.
    let mut columns = Vec::new();
    for (k, (at, name)) in head.columns.iter_mut().enumerate() {
        columns.push((named[std::mem::replace(at, k)], *name));
    }

    let below = sheet.rows().filter(|row| *row > top);
    let (hidden, mut shown): (Vec<u32>, Vec<u32>) = below.partition(|row| sheet.hidden_rows.has(*row));
    shown.retain(|row| {
        sheet
            .row(*row)
            .any(|(column, _)| !sheet.hidden_columns.has(column))
    });
    if shown.len() > ROWS {
        return Err(BadRow::new(
            1,
            "",
            format_args!("has more than {ROWS} rows: split it"),
        ));
    }
    match hidden[..] {
        [] => {}
        [row] => head
            .remarks
            .push(format!("1 hidden row was left out: line {}", row + 1)),
        [row, ..] => {
            let remark = format!(
                "{} hidden rows were left out, from line {} on",
                hidden.len(),
                row + 1
            );
            head.remarks.push(remark);
        }
    }
    head.remarks.extend(struck(sheet, &shown));
    left_out.extend(head.unknown.iter().map(|k| (names.cells[*k].clone(), named[*k])));
    let numbering = note_others(sheet, &shown, &left_out, named[0], &mut head);
    let cells = || {
        let of_row = |row: u32| columns.iter().map(move |(column, name)| ((row, *column), *name));
        let places = shown.iter().copied().flat_map(of_row);
        places.filter_map(|(at, name)| Some((at, name, sheet.cells.get(&at)?)))
    };
    if let Some((at, ..)) = cells().find(|(.., cell)| cell.is_stale) {
        head.remarks.push(format!(
            "results of formulas, as in {}, may be out of date: recalculate the file and save it",
            cell_name(at)
        ));
    }
    // Only text tells how its writer marks decimals.
    let texts = cells().filter(|(_, name, cell)| (of.is_number)(name) && cell.kind == Kind::Text);
    let decimal = Decimal::of(',', &mut texts.map(|(.., cell)| cell.text.as_str()));

    let row = |row: u32| {
        let line = row as usize + 1;
        let is_stray = |column: u32| {
            column >= numbering && named.binary_search(&column).is_err() && !sheet.hidden_columns.has(column)
        };
        let mut cells = Vec::with_capacity(columns.len());
        for (column, name) in &columns {
            let bad =
                |at, what: &str| BadRow::new(line, name, format_args!("the cell {} {what}", cell_name(at)));
            if let Some(at) = sheet.covering((row, *column)) {
                return Err(bad(at, "is merged over several columns: unmerge it"));
            }
            cells.push(match sheet.cells.get(&(row, *column)) {
                None => String::new(),
                Some(cell) => match cell.kind {
                    Kind::Bad => return Err(bad((row, *column), &cell.text)),
                    Kind::Number if decimal == Decimal::Comma && (of.is_number)(name) => {
                        cell.text.replace('.', ",")
                    }
                    Kind::Number | Kind::Text => cell.text.clone(),
                },
            });
        }
        match sheet.row(row).find(|(column, _)| is_stray(*column)) {
            Some((column, cell)) => Err(head::unnamed(line, &cell.text, column as usize)),
            None => Ok(Row { line, cells }),
        }
    };
    let rows = shown.iter().copied().map(row).collect();
    Ok(head.table(rows, decimal, of))
}

/// Tells `head` of the columns that are not read. Returns how many of those before the `first` named one need no name.
fn note_others(sheet: &Sheet, rows: &[u32], left_out: &[(String, u32)], first: u32, head: &mut Head) -> u32 {
    // In one pass: a sheet may have many columns and many rows, and few cells.
    let mut columns = BTreeMap::<u32, Vec<&str>>::new();
    for (column, cell) in rows.iter().flat_map(|row| sheet.row(*row)) {
        columns.entry(column).or_default().push(&cell.text);
    }
    for (heading, column) in left_out {
        head.leave_out(heading, columns.get(column).into_iter().flatten().copied());
    }
    let mut before = columns
        .range(..first)
        .filter(|(column, _)| !sheet.hidden_columns.has(**column));
    let other =
        before.find(|(column, cells)| !head.takes_as_numbering(**column as usize, cells.iter().copied()));
    other.map_or(first, |(column, _)| *column)
}

/// People strike through what is called off, but also what they have checked. So such rows count, with a remark.
fn struck(sheet: &Sheet, rows: &[u32]) -> Option<String> {
    let is_struck = |row: &&u32| {
        sheet
            .row(**row)
            .any(|(column, cell)| cell.is_struck && !sheet.hidden_columns.has(column))
    };
    let mut lines = rows.iter().filter(is_struck).map(|row| (row + 1).to_string());
    let first = Vec::from_iter(lines.by_ref().take(10));
    let lines = match (first.len(), lines.count()) {
        (0, _) => return None,
        (1, _) => format!("line {}", first[0]),
        (_, 0) => format!("lines {}", first.join(", ")),
        (_, more) => format!("lines {} and {more} more", first.join(", ")),
    };
    Some(format!(
        "struck-through text in {lines} was read like any other: delete or hide what is not to be done"
    ))
}
