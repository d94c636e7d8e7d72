//! OR-Library's formats of assignment problems: how many rows and columns there are, and then all costs, row by row; or row,
//! column and cost of each pair that is allowed.

use std::path::Path;

use super::text::{MOST_ASSIGNED, ReadError, Wrong, name, number, read};

/// The most rows of a file that lists pairs: its table needs room for all of them.
const MOST_WITH_PAIRS: usize = 5_000;

/// A square table of costs.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    /// The name of the file.
    pub name: String,
    /// How many rows, and how many columns.
    pub size: usize,
    /// What each row costs in each column.
    pub costs: Vec<f64>,
}

impl Table {
    /// Reads a table of costs from the file at `path`.
    ///
    /// # Errors
    /// What is wrong in which line.
    pub fn read(path: &Path) -> Result<Self, ReadError> {
        let text = read(path)?;
        let mut table = Table::parse(&text).map_err(|error| error.of(path))?;
        table.name = name(path);
        Ok(table)
    }

    /// Reads a table of costs from `text`. The table has no name.
    ///
    /// # Errors
    /// What is wrong in which line.
    pub fn parse(text: &str) -> Result<Self, Wrong> {
        let (size, costs) = parse(text)?;
        let name = String::new();
        Ok(Table { name, size, costs })
    }
}

fn parse(text: &str) -> Result<(usize, Vec<f64>), Wrong> {
    let mut numbers = Vec::new();
    let mut last = 1;
    for (k, line) in text.lines().enumerate() {
        if line.trim().eq_ignore_ascii_case("EOF") {
            break;
        }
        last = k + 1;
        for word in line.split_whitespace() {
            numbers.push(number(last, word, "a cost")?);
        }
    }
    let size = numbers.first().copied().unwrap_or(0.0);
    if size.fract() != 0.0 || !(1.0..=f64::from(MOST_ASSIGNED)).contains(&size) {
        return Err(Wrong::new(
            1,
            format!("{size} is no number of rows: it must be from 1 to {MOST_ASSIGNED}"),
        ));
    }
    let size = size as usize;
    let costs = numbers.split_off(1);
    if costs.len() != size * size
        && size <= MOST_WITH_PAIRS
        && let Some(costs) = pairs(size, &costs)
    {
        return Ok((size, costs?));
    }
    if costs.len() != size * size {
        let found = costs.len();
        return Err(Wrong::new(
            last,
            format!("there are {found} costs; {size} rows have {}", size * size),
        ));
    }
    Ok((size, costs))
}

/// The table in which only these pairs are allowed, if each three numbers are row, column and cost.
fn pairs(size: usize, numbers: &[f64]) -> Option<Result<Vec<f64>, Wrong>> {
    let (triples, rest) = numbers.as_chunks::<3>();
    let place = |number: f64| {
        let fits = number.fract() == 0.0 && (1.0..=size as f64).contains(&number);
        fits.then(|| number as usize - 1)
    };
    let pair = |[row, column, cost]: &[f64; 3]| Some((place(*row)? * size + place(*column)?, *cost));
    let pairs: Vec<(usize, f64)> = triples.iter().map(pair).collect::<Option<_>>()?;
    // With fewer, some row would have none.
    if !rest.is_empty() || pairs.len() < size {
        return None;
    }
    let mut costs = vec![f64::INFINITY; size * size];
    for (at, cost) in pairs {
        if costs[at].is_finite() && costs[at] != cost {
            let (row, column) = (at / size + 1, at % size + 1);
            return Some(Err(Wrong::new(
                1,
                format!("row {row} has two costs in column {column}"),
            )));
        }
        costs[at] = cost;
    }
    Some(Ok(costs))
}
