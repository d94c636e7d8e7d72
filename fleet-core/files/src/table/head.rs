//! Which row names the columns, and what is in them.

use super::cells::ABOVE;
use super::headings::{Headings, UNITS, plain};
use super::{BadRow, Decimal, LeftOut, Reading, Row, Table, number};

/// Cells that are kept of a column that is left out.
const SAMPLE: usize = 200;
/// What people write before sums.
const TOTALS: [&str; 7] = [
    "total",
    "totals",
    "grand_total",
    "subtotal",
    "sum",
    "summe",
    "gesamt",
];

pub(super) fn missing(line: usize, of: &Headings<'_>) -> BadRow {
    let message = format!(
        "no row names the columns: there are {}{}",
        of.known.join(", "),
        of.advice
    );
    BadRow::new(line, "", message)
}

pub(super) fn unnamed(line: usize, cell: &str, column: usize) -> BadRow {
    let message = format_args!("has '{cell:.64}' in column {}, which has no name", column + 1);
    BadRow::new(line, "", message)
}

/// The table in the rows of a text, between whose cells `separator` stood.
pub(super) fn table(
    mut rows: Vec<Row>,
    of: &Headings<'_>,
    separator: char,
    remark: Option<String>,
) -> Result<Reading, BadRow> {
    let is_empty = |row: &Row| row.cells.iter().all(String::is_empty);
    // A table that was copied from a chat or a wiki stands between fences.
    let is_fence = |row: &Row| matches!(&row.cells[..], [only] if only.starts_with("```"));
    rows.retain(|row| !is_empty(row) && !is_fence(row));
    let Some(first) = rows.first() else {
        return Err(BadRow::new(1, "", "the file is empty: no row names the columns"));
    };
    let counts = rows.iter().take(ABOVE).map(|row| of.count(&row.cells));
    // The first of those that name most.
    let best = counts.enumerate().rev().max_by_key(|(_, count)| *count);
    let Some((at, _)) = best.filter(|(_, count)| *count > 0) else {
        return Err(missing(first.line, of));
    };
    let below = rows.split_off(at + 1);
    let mut head = Head::of(&rows[at], at == 0, of, Vec::from_iter(remark))?;
    let column = |k: usize| {
        below
            .iter()
            .filter_map(move |row| Some(row.cells.get(k)?.as_str()))
    };
    for k in std::mem::take(&mut head.unknown) {
        head.leave_out(&rows[at].cells[k], column(k));
    }
    let unnamed = rows[at].cells.iter().take_while(|cell| cell.is_empty()).count();
    let numbering = (0..unnamed)
        .take_while(|k| head.takes_as_numbering(*k, column(*k)))
        .count();
    let rows: Vec<_> = below
        .into_iter()
        .map(|row| fit(row, &rows[at], numbering))
        .collect();
    let decimal = Decimal::of(separator, &mut cells(&rows, &head.numbers(of)));
    Ok(head.table(rows, decimal, of))
}

fn cells<'a>(rows: &'a [Result<Row, BadRow>], columns: &'a [usize]) -> impl Iterator<Item = &'a str> + Clone {
    let rows = rows.iter().flatten();
    rows.flat_map(|row| columns.iter().map(|k| row.cells[*k].as_str()))
}

/// What the row with the names of the columns says.
pub(super) struct Head {
    /// The known columns, by their places in the rows.
    pub(super) columns: Vec<(usize, &'static str)>,
    /// The unit of each of them.
    units: Vec<Option<&'static str>>,
    /// The places of the headings that mean nothing.
    pub(super) unknown: Vec<usize>,
    pub(super) remarks: Vec<String>,
    line: usize,
    left_out: Vec<LeftOut>,
}

impl Head {
    pub(super) fn of(
        row: &Row,
        is_first: bool,
        of: &Headings<'_>,
        mut remarks: Vec<String>,
    ) -> Result<Self, BadRow> {
        if !is_first {
            remarks.push(format!(
                "line {} names the columns; what is above was left out",
                row.line
            ));
        }
        let (mut columns, mut units) = (Vec::<(usize, &'static str)>::new(), Vec::new());
        let mut unknown = Vec::new();
        let headings = row.cells.iter().enumerate();
        for (k, cell) in headings.filter(|(_, cell)| !cell.is_empty() && !of.is_ignored(cell)) {
            let Some((name, unit)) = of.find(cell) else {
                if let Some(meant) = of.near(cell) {
                    let message =
                        format_args!("is no column: if '{meant}' is meant, write it so, else rename it");
                    return Err(BadRow::new(row.line, cell, message));
                }
                remarks.push(format!("the column '{cell}' is not known: left out"));
                unknown.push(k);
                continue;
            };
            if let Some((first, _)) = columns.iter().find(|(_, other)| *other == name) {
                let first = &row.cells[*first];
                let message = format_args!("is there twice: '{first:.64}' is the column {name} too");
                return Err(BadRow::new(row.line, cell, message));
            }
            columns.push((k, name));
            units.push(unit);
        }
        Ok(Head {
            columns,
            units,
            unknown,
            remarks,
            line: row.line,
            left_out: Vec::new(),
        })
    }

    /// Notes a column that is not read.
    pub(super) fn leave_out<'a>(&mut self, heading: &str, cells: impl Iterator<Item = &'a str>) {
        let filled = cells.filter(|cell| !cell.is_empty()).take(SAMPLE);
        self.left_out.push(LeftOut {
            heading: heading.to_owned(),
            cells: filled.map(|cell| cell.chars().take(128).collect()).collect(),
        });
    }

    /// Whether the column `k`, which is before all named ones, only numbers the rows. Programs for data write such a one.
    pub(super) fn takes_as_numbering<'a>(&mut self, k: usize, cells: impl Iterator<Item = &'a str>) -> bool {
        let mut filled = cells.filter(|cell| !cell.is_empty()).peekable();
        let has_any = filled.peek().is_some();
        let is_numbering = filled.all(|cell| cell.parse::<u64>().is_ok());
        if has_any && is_numbering {
            self.remarks.push(format!(
                "column {} has no name, and numbers the rows: left out",
                k + 1
            ));
        }
        is_numbering
    }

    /// The places of the columns with numbers.
    fn numbers(&self, of: &Headings<'_>) -> Vec<usize> {
        let numbers = self.columns.iter().filter(|(_, name)| (of.is_number)(name));
        numbers.map(|(k, _)| *k).collect()
    }

    /// The unit of each column, if `row` has nothing but units and dashes.
    fn units_in(&self, row: &Row, of: &Headings<'_>) -> Option<Vec<Option<&'static str>>> {
        let unit = |((k, name), in_name): (&(usize, &str), &Option<&'static str>)| match row.cells[*k]
            .trim_matches(['(', ')', '[', ']'])
        {
            "" | "-" => Some(*in_name),
            cell => UNITS
                .into_iter()
                .find(|unit| *unit == cell && (of.is_number)(name))
                .map(Some),
        };
        let units: Vec<_> = self
            .columns
            .iter()
            .zip(&self.units)
            .map(unit)
            .collect::<Option<_>>()?;
        let says_any = self.columns.iter().any(|(k, _)| !row.cells[*k].is_empty());
        says_any.then_some(units)
    }

    /// Refuses a coordinate without a unit, if another column is not in metres: people name a unit once, and mean all.
    fn with_one_scale(&self, row: Row, of: &Headings<'_>) -> Result<Row, BadRow> {
        let is_scaled = |unit: &&str| ["cm", "mm", "km"].contains(unit);
        let Some(unit) = self.units.iter().flatten().copied().find(is_scaled) else {
            return Ok(row);
        };
        let mut coordinates = self
            .columns
            .iter()
            .filter(|(_, name)| (of.is_number)(name) && name.ends_with(['x', 'y']));
        match coordinates.find(|(k, _)| row.cells[*k].ends_with(|c: char| c.is_ascii_digit())) {
            Some((_, name)) => {
                let message = format_args!(
                    "can be in m or in {unit}: name the column '{name} ({unit})' or '{name} (m)'"
                );
                Err(BadRow::new(row.line, name, message))
            }
            None => Ok(row),
        }
    }

    /// The table of `rows`, in which each cell can be understood by itself.
    pub(super) fn table(
        mut self,
        mut rows: Vec<Result<Row, BadRow>>,
        decimal: Decimal,
        of: &Headings<'_>,
    ) -> Reading {
        let numbers = self.numbers(of);
        if let Some(Ok(first)) = rows.first()
            && let Some(units) = self.units_in(first, of)
        {
            self.remarks
                .push(format!("line {} has the units of the columns", first.line));
            self.units = units;
            drop(rows.remove(0));
        }
        if let Some(mark) = decimal.thousands(cells(&rows, &numbers)) {
            for row in rows.iter_mut().flatten() {
                numbers
                    .iter()
                    .for_each(|k| number::ungroup(&mut row.cells[*k], mark));
            }
        }
        if let Some(line) = totals(&rows, &numbers, decimal) {
            rows.pop();
            self.remarks.push(format!("line {line} has the totals: left out"));
        }
        for row in rows.iter_mut().flatten() {
            for ((k, _), unit) in self.columns.iter().zip(&self.units) {
                let cell = &mut row.cells[*k];
                if let Some(unit) = unit.filter(|_| {
                    !cell.is_empty() && !cell.contains(':') && !cell.ends_with(char::is_alphabetic)
                }) {
                    *cell = format!("{cell} {unit}");
                }
            }
        }
        let rows = rows
            .into_iter()
            .map(|row| self.with_one_scale(row?, of))
            .collect();
        let table = Table {
            columns: self.columns,
            rows,
            decimal,
            remarks: self.remarks,
        };
        Reading {
            table,
            line: self.line,
            left_out: self.left_out,
        }
    }
}

/// The line of the last row, if it says that it has the totals, and has one.
fn totals(rows: &[Result<Row, BadRow>], numbers: &[usize], decimal: Decimal) -> Option<usize> {
    let (last, above) = rows.split_last().filter(|(_, above)| !above.is_empty())?;
    let last = last.as_ref().ok()?;
    let is_label = |cell: &String| TOTALS.contains(&plain(cell).trim_end_matches(':'));
    let is_sum = |k: &usize| {
        let sum = || {
            cells(above, &[*k])
                .filter_map(|cell| decimal.number(cell).ok())
                .sum::<f64>()
        };
        decimal
            .number(&last.cells[*k])
            .is_ok_and(|total| total != 0.0 && (total - sum()).abs() <= 1e-6 * total.abs())
    };
    (last.cells.iter().any(is_label) && numbers.iter().any(is_sum)).then_some(last.line)
}

/// The row with as many cells as there are columns. More are fine if they are empty. The first `numbering` need no name.
fn fit(mut row: Row, head: &Row, numbering: usize) -> Result<Row, BadRow> {
    let (count, columns) = (row.cells.len(), head.cells.len());
    let is_unnamed = |(k, cell): (usize, &String)| {
        k >= numbering && !cell.is_empty() && head.cells.get(k).is_some_and(String::is_empty)
    };
    if count < columns || row.cells[columns..].iter().any(|cell| !cell.is_empty()) {
        let values = if count == 1 { "value" } else { "values" };
        let message = format!(
            "has {count} {values}, but line {} names {columns} columns",
            head.line
        );
        return Err(BadRow::new(row.line, "", message));
    }
    if let Some(k) = row.cells.iter().enumerate().position(is_unnamed) {
        return Err(unnamed(row.line, &row.cells[k], k));
    }
    row.cells.truncate(columns);
    Ok(row)
}
