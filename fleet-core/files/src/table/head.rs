//! Which row names the columns, and what is in them.

use super::cells::ABOVE;
use super::{BadRow, Columns, Decimal, Row, Table, number};

/// Units that can follow the name of a column, as in `x (mm)`.
const UNITS: [&str; 9] = ["m", "cm", "mm", "km", "s", "sec", "min", "h", "kg"];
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

/// How many of the known names are in `row`.
pub(super) fn known(row: &[String], of: Columns<'_>) -> usize {
    row.iter().filter(|cell| find(cell, of).is_some()).count()
}

/// The known name that a cell stands for, and its unit: people write `To X (mm)` for `to_x`.
pub(super) fn find(cell: &str, of: Columns<'_>) -> Option<(&'static str, Option<&'static str>)> {
    let plain = plain(cell);
    let known = |plain: &str| of.known.iter().copied().find(|name| *name == plain);
    known(&plain).map(|name| (name, None)).or_else(|| {
        let (name, unit) = plain.strip_suffix([')', ']'])?.split_once(['(', '['])?;
        let name = known(name.trim_end_matches('_')).filter(|name| (of.is_number)(name))?;
        Some((name, Some(UNITS.into_iter().find(|known| *known == unit)?)))
    })
}

fn plain(cell: &str) -> String {
    crate::text::narrow(cell)
        .trim()
        .to_lowercase()
        .replace([' ', '-', '\n'], "_")
}

pub(super) fn missing(line: usize, of: Columns<'_>) -> BadRow {
    let message = format_args!("no row names the columns: there are {}", of.known.join(", "));
    BadRow::new(line, "", message)
}

pub(super) fn unnamed(line: usize, cell: &str, column: usize) -> BadRow {
    let message = format_args!("has '{cell:.64}' in column {}, which has no name", column + 1);
    BadRow::new(line, "", message)
}

/// The table in the rows of a text, between whose cells `separator` stood.
pub(super) fn table(
    mut rows: Vec<Row>,
    of: Columns<'_>,
    separator: char,
    remark: Option<String>,
) -> Result<Table, BadRow> {
    let is_empty = |row: &Row| row.cells.iter().all(String::is_empty);
    // A table that was copied from a chat or a wiki stands between fences.
    let is_fence = |row: &Row| matches!(&row.cells[..], [only] if only.starts_with("```"));
    rows.retain(|row| !is_empty(row) && !is_fence(row));
    let Some(first) = rows.first() else {
        return Err(BadRow::new(1, "", "the file is empty: no row names the columns"));
    };
    let counts = rows.iter().take(ABOVE).map(|row| known(&row.cells, of));
    // The first of those that name most.
    let best = counts.enumerate().rev().max_by_key(|(_, count)| *count);
    let Some((at, _)) = best.filter(|(_, count)| *count > 0) else {
        return Err(missing(first.line, of));
    };
    let below = rows.split_off(at + 1);
    let head = Head::of(&rows[at], at == 0, of, Vec::from_iter(remark))?;
    let rows: Vec<_> = below.into_iter().map(|row| fit(row, &rows[at])).collect();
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
    pub(super) remarks: Vec<String>,
}

impl Head {
    pub(super) fn of(
        row: &Row,
        is_first: bool,
        of: Columns<'_>,
        mut remarks: Vec<String>,
    ) -> Result<Self, BadRow> {
        if !is_first {
            remarks.push(format!(
                "line {} names the columns; what is above was left out",
                row.line
            ));
        }
        let (mut columns, mut units) = (Vec::<(usize, &'static str)>::new(), Vec::new());
        for (k, cell) in row.cells.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
            let Some((name, unit)) = find(cell, of) else {
                let plain = plain(cell);
                if let Some(meant) = of.known.iter().find(|name| is_near(&plain, name)) {
                    let message =
                        format_args!("is no column: if '{meant}' is meant, write it so, else rename it");
                    return Err(BadRow::new(row.line, cell, message));
                }
                remarks.push(format!("the column '{cell}' is not known: left out"));
                continue;
            };
            if columns.iter().any(|(_, other)| *other == name) {
                return Err(BadRow::new(row.line, cell, "is there twice"));
            }
            columns.push((k, name));
            units.push(unit);
        }
        Ok(Head {
            columns,
            units,
            remarks,
        })
    }

    /// The places of the columns with numbers.
    fn numbers(&self, of: Columns<'_>) -> Vec<usize> {
        let numbers = self.columns.iter().filter(|(_, name)| (of.is_number)(name));
        numbers.map(|(k, _)| *k).collect()
    }

    /// The unit of each column, if `row` has nothing but units and dashes.
    fn units_in(&self, row: &Row, of: Columns<'_>) -> Option<Vec<Option<&'static str>>> {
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
    fn with_one_scale(&self, row: Row, of: Columns<'_>) -> Result<Row, BadRow> {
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
        of: Columns<'_>,
    ) -> Table {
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
        Table {
            columns: self.columns,
            rows,
            decimal,
            remarks: self.remarks,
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
    let is_unnamed =
        |(k, cell): (usize, &String)| !cell.is_empty() && head.cells.get(k).is_some_and(String::is_empty);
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
