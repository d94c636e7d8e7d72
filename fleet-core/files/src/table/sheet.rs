//! Spreadsheets, as they are shown: which sheet has the table, and which of its cells count.

mod archive;
mod binary;
mod format;
mod grid;
mod ods;
mod xlsx;

use super::cells::ABOVE;
use super::head::{self, Head};
use super::{BadRow, Columns, Decimal, Row, Table};
use archive::Archive;
use grid::{Book, Kind, Sheet, cell_name};

/// Rows of a table at most.
const ROWS: usize = 100_000;

pub(super) fn table(bytes: &[u8], of: Columns<'_>) -> Result<Table, BadRow> {
    let book = open(bytes).map_err(|message| BadRow::new(1, "", message))?;
    let heads: Vec<_> = book.sheets.iter().map(|sheet| head_of(sheet, of)).collect();
    let with_tables = || {
        let sheets = book.sheets.iter().zip(&heads);
        sheets.filter_map(|(sheet, head)| Some((sheet, head.as_ref()?)))
    };
    // The first of those that name most columns.
    let shown = with_tables().filter(|(sheet, _)| !sheet.is_hidden);
    let Some((sheet, row)) = shown.rev().max_by_key(|(_, row)| head::known(&row.cells, of)) else {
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
fn head_of(sheet: &Sheet, of: Columns<'_>) -> Option<Row> {
    let rows = |hidden| {
        sheet
            .rows()
            .filter(move |row| sheet.hidden_rows.has(*row) == hidden)
    };
    let known = |row: u32| {
        sheet
            .row(row)
            .filter(|(_, cell)| head::find(&cell.text, of).is_some())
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
fn read(sheet: &Sheet, names: &Row, of: Columns<'_>, mut remarks: Vec<String>) -> Result<Table, BadRow> {
    let top = (names.line - 1) as u32;
    let named: Vec<u32> = sheet.row(top).map(|(column, _)| column).collect();
    let mut names = names.clone();
    for (name, column) in names.cells.iter_mut().zip(&named) {
        if sheet.hidden_columns.has(*column) {
            remarks.push(format!(
                "the column '{}' is hidden: left out",
                std::mem::take(name)
            ));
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
        let is_stray =
            |column: u32| named.binary_search(&column).is_err() && !sheet.hidden_columns.has(column);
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
