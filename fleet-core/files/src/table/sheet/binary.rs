//! Excel's `.xls` and `.xlsb`, as far as `calamine` tells.

use std::io::Cursor;

use calamine::{Data, Dimensions, Reader, SheetType, SheetVisible, Xls, XlsError, XlsOptions, Xlsb};

use super::format::Format;
use super::grid::{Book, CELLS, Cell, Sheet, unreadable};

/// Cells of an `.xls` file at most, with the empty ones between them, for which `calamine` takes memory too.
const SPANNED: usize = 4 * CELLS;

pub(super) fn xls(bytes: &[u8]) -> Result<Book, String> {
    let mut options = XlsOptions::default();
    options.max_cells = SPANNED;
    let mut file = Xls::new_with_options(Cursor::new(bytes), options).map_err(|error| match error {
        XlsError::CellLimitExceeded { .. } => format!("spans more than {SPANNED} cells: save it as .xlsx"),
        other => unreadable(other),
    })?;
    let (mut book, is_1904) = (book(), file.has_1904_epoch());
    for (name, mut sheet) in sheets(file.sheets_metadata()) {
        let range = file.worksheet_range(&name).map_err(unreadable)?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, data) in range.used_cells() {
            book.fill(
                &mut sheet,
                (top + row as u32, left + column as u32),
                cell(data, is_1904),
            )?;
        }
        merge(
            &mut sheet,
            &file.merge_cells_by_sheet_name(&name).map_err(unreadable)?,
        );
        book.add(sheet)?;
    }
    Ok(book)
}

pub(super) fn xlsb(bytes: &[u8]) -> Result<Book, String> {
    let mut file = Xlsb::new(Cursor::new(bytes)).map_err(unreadable)?;
    let (mut book, is_1904) = (book(), file.has_1904_epoch());
    for (name, mut sheet) in sheets(file.sheets_metadata()) {
        merge(
            &mut sheet,
            &file.merge_cells_by_sheet_name(&name).map_err(unreadable)?,
        );
        let mut cells = file.worksheet_cells_reader(&name).map_err(unreadable)?;
        while let Some(next) = cells.next_cell().map_err(unreadable)? {
            let data = next.get_value().clone().into();
            book.fill(&mut sheet, next.get_position(), cell(&data, is_1904))?;
        }
        book.add(sheet)?;
    }
    Ok(book)
}

fn book() -> Book {
    let mut book = Book::default();
    book.remark = Some(
        "in this format hidden rows and columns are read too, numbers lose their % and units, \
         struck-through text is not noticed, and formulas without a result are empty: \
         save the file as .xlsx to have it read as it is shown",
    );
    book
}

fn sheets(all: &[calamine::Sheet]) -> Vec<(String, Sheet)> {
    let with_cells = all.iter().filter(|sheet| sheet.typ == SheetType::WorkSheet);
    with_cells
        .map(|sheet| {
            (
                sheet.name.clone(),
                Sheet::new(&sheet.name, sheet.visible != SheetVisible::Visible),
            )
        })
        .collect()
}

fn merge(sheet: &mut Sheet, areas: &[Dimensions]) {
    sheet
        .merged
        .extend(areas.iter().map(|area| (area.start, area.end)));
}

fn cell(data: &Data, is_1904: bool) -> Cell {
    match data {
        Data::DateTime(days) if days.is_duration() => Format::Duration.cell(days.as_f64(), is_1904),
        Data::DateTime(days) => Format::Date.cell(days.as_f64(), is_1904),
        Data::Float(number) => Format::PLAIN.cell(*number, is_1904),
        Data::Error(error) => Cell::error(error.to_string()),
        other => Cell::text(&other.to_string()),
    }
}
