//! Spreadsheets.

use std::io::Cursor;

use calamine::{Data, ExcelDateTime, Reader, open_workbook_auto_from_rs};

use super::cells::ABOVE;
use super::{BadRow, Row};

/// The rows of the sheet in which one row makes most names of columns known, and what a person should know of how it was
/// read.
pub(super) fn rows(
    bytes: &[u8],
    known: impl Fn(&[String]) -> usize,
) -> Result<(Vec<Row>, Option<String>), BadRow> {
    let bad = |error| BadRow::new(1, "", format_args!("is no spreadsheet that can be read: {error}"));
    let mut book = open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(bad)?;
    let names = book.sheet_names();
    let mut best = (0, Vec::new(), None);
    for name in &names {
        let range = book.worksheet_range(name).map_err(bad)?;
        let first = range.start().map_or(0, |(row, _)| row as usize);
        let row = |(k, cells): (usize, &[Data])| Row {
            line: first + k + 1,
            cells: cells.iter().map(text).collect(),
        };
        let rows: Vec<Row> = range.rows().enumerate().map(row).collect();
        let most = rows.iter().take(ABOVE).map(|row| known(&row.cells)).max();
        if best.1.is_empty() || most > Some(best.0) {
            best = (
                most.unwrap_or(0),
                rows,
                Some(format!("read from the sheet '{name}'")),
            );
        }
    }
    Ok((best.1, best.2.filter(|_| names.len() > 1)))
}

/// A cell as a person would type it.
fn text(cell: &Data) -> String {
    match cell {
        Data::DateTime(moment) if moment.is_datetime() => typed(moment),
        Data::DateTimeIso(text) => text.clone(),
        Data::String(text) => text.trim().replace("\r\n", "\n").replace('\u{a0}', " "),
        Data::Empty => String::new(),
        other => other.to_string(),
    }
}

/// A cell with less than one day is a time, and one with whole days a date.
fn typed(moment: &ExcelDateTime) -> String {
    let (year, month, day, hour, minute, second, milli) = moment.to_ymd_hms_milli();
    let (date, time) = (
        format!("{year:04}-{month:02}-{day:02}"),
        format!("{hour:02}:{minute:02}:{second:02}.{milli:03}"),
    );
    match moment.as_f64() {
        days if days < 1.0 => time,
        days if days.fract() == 0.0 => date,
        _ => format!("{date}T{time}"),
    }
}
