//! The filled cells of a spreadsheet, and their limits.

use std::collections::BTreeMap;
use std::fmt::Display;

use unicode_normalization::UnicodeNormalization;

/// Filled cells on all sheets at most.
pub(super) const CELLS: usize = 1_000_000;
/// Bytes of text in them at most. A file stores a text once, however many cells have it.
const TEXT: usize = 64 << 20;

/// A row and a column, from 0.
pub(super) type At = (u32, u32);

/// Why a file cannot be read at all.
pub(super) fn unreadable(error: impl Display) -> String {
    format!("is no spreadsheet that can be read: {error}")
}

/// What spreadsheets call a cell, as `D2`.
pub(super) fn cell_name((row, column): At) -> String {
    let (mut letters, mut rest) = (String::new(), u64::from(column) + 1);
    while rest > 0 {
        letters.insert(0, char::from(b'A' + ((rest - 1) % 26) as u8));
        rest = (rest - 1) / 26;
    }
    format!("{letters}{}", u64::from(row) + 1)
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Text,
    /// Its text has a decimal point.
    Number,
    /// Its text says why it has no value.
    Bad,
}

#[derive(Clone)]
pub(super) struct Cell {
    pub(super) kind: Kind,
    /// As a person would type it.
    pub(super) text: String,
    /// Whether it is the result of a formula, in a file that asks to be recalculated.
    pub(super) is_stale: bool,
    /// Whether a line goes through its text, or through a part of it.
    pub(super) is_struck: bool,
}

impl Cell {
    pub(super) fn new(kind: Kind, text: String) -> Self {
        Cell {
            kind,
            text,
            is_stale: false,
            is_struck: false,
        }
    }

    pub(super) fn text(text: &str) -> Self {
        let text = text.trim().replace("\r\n", "\n").replace('\u{a0}', " ");
        Cell::new(
            Kind::Text,
            if text.is_ascii() {
                text
            } else {
                text.nfc().collect()
            },
        )
    }

    pub(super) fn error(error: impl Display) -> Self {
        Cell::new(Kind::Bad, format!("shows the error {error:.64}: correct it"))
    }

    pub(super) fn without_result() -> Self {
        let text = "has a formula without a result: open the file in a spreadsheet program, recalculate it and save it";
        Cell::new(Kind::Bad, text.to_owned())
    }
}

/// Rows or columns: the last one of each run, by its first one.
#[derive(Default)]
pub(super) struct Runs(BTreeMap<u32, u32>);

impl Runs {
    pub(super) fn add(&mut self, first: u32, last: u32) {
        match self.0.range_mut(..=first).next_back() {
            Some((_, end)) if first <= end.saturating_add(1) => *end = last.max(*end),
            _ => drop(self.0.insert(first, last)),
        }
    }

    pub(super) fn has(&self, one: u32) -> bool {
        self.0
            .range(..=one)
            .next_back()
            .is_some_and(|(_, last)| one <= *last)
    }
}

#[derive(Default)]
pub(super) struct Sheet {
    pub(super) name: String,
    pub(super) is_hidden: bool,
    pub(super) cells: BTreeMap<At, Cell>,
    pub(super) hidden_rows: Runs,
    pub(super) hidden_columns: Runs,
    /// The first and the last cell of each merged area.
    pub(super) merged: Vec<(At, At)>,
    /// The areas that are wider than a column, by their left cell in each filled row.
    wide: BTreeMap<At, (At, At)>,
}

impl Sheet {
    pub(super) fn new(name: &str, is_hidden: bool) -> Self {
        Sheet {
            name: name.chars().take(64).collect(),
            is_hidden,
            ..Sheet::default()
        }
    }

    fn row_from(&self, row: u32) -> Option<u32> {
        self.cells.range((row, 0)..).next().map(|((row, _), _)| *row)
    }

    /// The rows that have a filled cell.
    pub(super) fn rows(&self) -> impl Iterator<Item = u32> {
        std::iter::successors(self.row_from(0), |row| self.row_from(row.checked_add(1)?))
    }

    pub(super) fn row(&self, row: u32) -> impl Iterator<Item = (u32, &Cell)> {
        let cells = self.cells.range((row, 0)..=(row, u32::MAX));
        cells.map(|((_, column), cell)| (*column, cell))
    }

    /// The filled cell of another column that is merged over `at`.
    pub(super) fn covering(&self, at: At) -> Option<At> {
        let (_, (first, last)) = self.wide.range((at.0, 0)..at).next_back()?;
        (at.1 <= last.1).then_some(*first)
    }
}

/// The sheets of a file.
#[derive(Default)]
pub(super) struct Book {
    pub(super) sheets: Vec<Sheet>,
    /// What this kind of file does not tell.
    pub(super) remark: Option<&'static str>,
    cells: usize,
    text: usize,
}

impl Book {
    /// Counts something that takes about as much memory as a cell with `bytes` of text.
    pub(super) fn count(&mut self, bytes: usize) -> Result<(), String> {
        (self.cells, self.text) = (self.cells + 1, self.text + bytes);
        let limit = match (self.cells > CELLS, self.text > TEXT) {
            (true, _) => format!("{CELLS} filled cells"),
            (_, true) => format!("{} MiB of text", TEXT >> 20),
            _ => return Ok(()),
        };
        Err(format!(
            "has more than {limit}: save the table in a file of its own, or split it"
        ))
    }

    pub(super) fn fill(&mut self, sheet: &mut Sheet, at: At, cell: Cell) -> Result<(), String> {
        if !cell.text.is_empty() {
            self.count(cell.text.len())?;
            sheet.cells.insert(at, cell);
        }
        Ok(())
    }

    /// Adds a sheet. A merged cell is for each of its rows that has anything else, and hides what is beneath it.
    pub(super) fn add(&mut self, mut sheet: Sheet) -> Result<(), String> {
        self.count(sheet.name.len())?;
        let merged = std::mem::take(&mut sheet.merged);
        let areas = || merged.iter().copied().filter(|(first, last)| first.1 <= last.1);
        for (first, last) in areas() {
            self.each_row(&mut sheet, (first, last), |_, sheet, row| {
                let beneath = sheet
                    .cells
                    .range((row, first.1)..=(row, last.1))
                    .map(|(at, _)| *at);
                for at in beneath.filter(|at| *at != first).collect::<Vec<_>>() {
                    sheet.cells.remove(&at);
                }
                Ok(())
            })?;
        }
        for (first, last) in areas() {
            let Some(cell) = sheet.cells.get(&first).cloned() else {
                continue;
            };
            self.each_row(&mut sheet, (first, last), |book, sheet, row| {
                if first.1 < last.1 {
                    sheet.wide.insert((row, first.1), (first, last));
                }
                book.fill(sheet, (row, first.1), cell.clone())
            })?;
        }
        self.sheets.push(sheet);
        Ok(())
    }

    /// Visits the filled rows of an area. Each counts, because a file can lay any number of areas over the same rows.
    fn each_row(
        &mut self,
        sheet: &mut Sheet,
        (first, last): (At, At),
        mut visit: impl FnMut(&mut Self, &mut Sheet, u32) -> Result<(), String>,
    ) -> Result<(), String> {
        let mut next = sheet.row_from(first.0);
        while let Some(row) = next.filter(|row| *row <= last.0) {
            self.count(0)?;
            visit(self, sheet, row)?;
            next = row.checked_add(1).and_then(|row| sheet.row_from(row));
        }
        Ok(())
    }
}
