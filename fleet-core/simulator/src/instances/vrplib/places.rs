//! The places of a file, the ways between them, and which of them are depots.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::super::lengths::{Lengths, MOST_IN_TABLE, Metric};
use super::super::text::Wrong;
use super::file::{ByPlace, COORDINATES, DEMANDS, DEPOTS, File, PAIRS, SERVICE, WEIGHTS, WINDOWS};

pub(super) const METRIC: &str = "EDGE_WEIGHT_TYPE";
const LAYOUT: &str = "EDGE_WEIGHT_FORMAT";

/// The types of ways that have a formula, with the number of coordinates of a place.
const METRICS: [(&str, Metric, usize); 11] = [
    ("EUC_2D", Metric::Euclidean, 2),
    ("EUC_3D", Metric::Euclidean, 3),
    ("EXACT_2D", Metric::Euclidean, 2),
    ("MAN_2D", Metric::Manhattan, 2),
    ("MAN_3D", Metric::Manhattan, 3),
    ("MAX_2D", Metric::Maximum, 2),
    ("MAX_3D", Metric::Maximum, 3),
    ("CEIL_2D", Metric::Ceiling, 2),
    ("FLOOR_2D", Metric::Floor, 2),
    ("ATT", Metric::Att, 2),
    ("GEO", Metric::Geographic, 2),
];

/// The columns that a row of a table lists, by the row and the number of places.
type Columns = fn(usize, usize) -> Range<usize>;

/// A triangle is of a symmetric table, so its columns are the rows of the other triangle.
const LAYOUTS: [(&str, Columns); 9] = [
    ("FULL_MATRIX", |_, places| 0..places),
    ("UPPER_ROW", |row, places| row + 1..places),
    ("LOWER_ROW", |row, _| 0..row),
    ("UPPER_DIAG_ROW", |row, places| row..places),
    ("LOWER_DIAG_ROW", |row, _| 0..row + 1),
    ("UPPER_COL", |row, _| 0..row),
    ("LOWER_COL", |row, places| row + 1..places),
    ("UPPER_DIAG_COL", |row, _| 0..row + 1),
    ("LOWER_DIAG_COL", |row, places| row..places),
];

pub(super) struct Places {
    /// The index of each place, by its number in the file.
    pub(super) order: BTreeMap<u32, u32>,
    pub(super) depots: BTreeSet<u32>,
    pub(super) points: Vec<(f64, f64)>,
    pub(super) lengths: Lengths,
}

impl Places {
    /// Takes the table of lengths out of `file`.
    pub(super) fn of(file: &mut File<'_>) -> Result<Self, Wrong> {
        let usual = if file.has(WEIGHTS) { "EXPLICIT" } else { "EUC_2D" };
        let mut places = match file.word(METRIC).as_deref().unwrap_or(usual) {
            "EXPLICIT" => Places::with_table(file)?,
            kind => Places::with_formula(file, kind)?,
        };
        places.depots = depots(file, &places.order)?;
        Ok(places)
    }

    fn new(numbers: impl Iterator<Item = u32>, points: Vec<(f64, f64)>, metric: Metric) -> Self {
        Places {
            order: numbers.zip(0..).collect(),
            depots: BTreeSet::new(),
            points,
            lengths: Lengths {
                metric,
                ..Lengths::default()
            },
        }
    }

    fn with_formula(file: &File<'_>, kind: &str) -> Result<Self, Wrong> {
        let Some((_, metric, axes)) = METRICS.into_iter().find(|(name, ..)| *name == kind) else {
            let known = METRICS.map(|(name, ..)| name).join(", ");
            let what = format!("ways of the type {kind} are not read: there are {known}, EXPLICIT");
            return Err(file.wrong(METRIC, what));
        };
        if file.has(WEIGHTS) {
            let what = format!("{WEIGHTS} needs {METRIC} : EXPLICIT, but that is {kind}");
            return Err(file.wrong(WEIGHTS, what));
        }
        let rows = coordinates(file, axes)?;
        let points = rows.values().map(|row| (row.at(1), row.at(2))).collect();
        let mut places = Places::new(rows.keys().copied(), points, metric);
        if axes == 3 {
            places.lengths.heights = rows.values().map(|row| row.at(3)).collect();
        }
        Ok(places)
    }

    fn with_table(file: &mut File<'_>) -> Result<Self, Wrong> {
        if !file.has(WEIGHTS) {
            return Err(file.wrong(METRIC, format!("ways of the type EXPLICIT need an {WEIGHTS}")));
        }
        let count = file.number("DIMENSION")?;
        let count = count.ok_or_else(|| file.wrong(WEIGHTS, format!("{WEIGHTS} needs a DIMENSION")))?;
        if count.fract() != 0.0 || !(1.0..=MOST_IN_TABLE as f64).contains(&count) {
            let what = format!("DIMENSION is {count}, but a table has from 1 to {MOST_IN_TABLE} places");
            return Err(file.wrong("DIMENSION", what));
        }
        let metric = Metric::Table(table(file, count as usize)?);
        if let Some(row) = file.rows(COORDINATES).first() {
            let rows = coordinates(file, if row.len() == 4 { 3 } else { 2 })?;
            let points = rows.values().map(|row| (row.at(1), row.at(2))).collect();
            return Ok(Places::new(rows.keys().copied(), points, metric));
        }
        // A table has no numbers of places: the other sections tell whether those begin with 0.
        let sections = [DEMANDS, WINDOWS, SERVICE, PAIRS, DEPOTS];
        let mut rows = sections.iter().flat_map(|section| file.rows(section));
        let first = u32::from(rows.all(|row| row.at(0) != 0.0));
        let points = vec![(0.0, 0.0); count as usize];
        Ok(Places::new(first..first + count as u32, points, metric))
    }

    /// The lines of a section that has `count` numbers for each place. If the file has the section, no place is missing.
    pub(super) fn section<'a>(
        &self,
        file: &'a File<'_>,
        section: &str,
        count: usize,
    ) -> Result<ByPlace<'a>, Wrong> {
        let rows = file.by_place(section, count)?;
        if let Some((place, row)) = rows.iter().find(|(place, _)| !self.order.contains_key(place)) {
            let what = format!("{section} has place {place}, which is none of the file's places");
            return Err(row.wrong(what));
        }
        // A depot has no demand and no service time, so its line can say nothing.
        let idle = |place: &u32| [DEMANDS, SERVICE].contains(&section) && self.depots.contains(place);
        let missing = self
            .order
            .keys()
            .find(|place| !rows.contains_key(place) && !idle(place));
        match missing {
            Some(place) if file.has(section) => {
                Err(file.wrong(section, format!("place {place} is not in {section}")))
            }
            _ => Ok(rows),
        }
    }
}

fn coordinates<'a>(file: &'a File<'_>, axes: usize) -> Result<ByPlace<'a>, Wrong> {
    let rows = file.by_place(COORDINATES, 1 + axes)?;
    match file.number("DIMENSION")? {
        Some(count) if count != rows.len() as f64 => {
            let what = format!("names {count} places, but {COORDINATES} has {}", rows.len());
            Err(file.wrong("DIMENSION", what))
        }
        _ => Ok(rows),
    }
}

/// The full table of lengths.
fn table(file: &mut File<'_>, places: usize) -> Result<Vec<f64>, Wrong> {
    let layout = file.word(LAYOUT).unwrap_or_else(|| "FULL_MATRIX".to_owned());
    let Some((_, columns)) = LAYOUTS.into_iter().find(|(name, _)| *name == layout) else {
        let known = LAYOUTS.map(|(name, _)| name).join(", ");
        let what = format!("tables of the format {layout} are not read: there are {known}");
        return Err(file.wrong(LAYOUT, what));
    };
    let weights = std::mem::take(&mut file.weights);
    let (found, needed) = (
        weights.len(),
        (0..places).map(|row| columns(row, places).len()).sum::<usize>(),
    );
    if found != needed {
        let what = format!(
            "{WEIGHTS} has {found} numbers, but {places} places have {needed} in the {LAYOUT} {layout}"
        );
        return Err(file.wrong(WEIGHTS, what));
    }
    if needed == places * places {
        return Ok(weights);
    }
    let mut table = vec![0.0; places * places];
    let cells = (0..places).flat_map(|row| columns(row, places).map(move |column| (row, column)));
    for ((row, column), length) in cells.zip(weights) {
        table[row * places + column] = length;
        table[column * places + row] = length;
    }
    Ok(table)
}

/// The numbers of the depots: what the section says, else the first place.
fn depots(file: &File<'_>, order: &BTreeMap<u32, u32>) -> Result<BTreeSet<u32>, Wrong> {
    if file.has(DEPOTS) && file.rows(DEPOTS).is_empty() {
        return Err(file.wrong(DEPOTS, format!("{DEPOTS} is empty")));
    }
    let (mut depots, mut ended) = (BTreeSet::new(), false);
    for row in file.rows(DEPOTS) {
        if ended {
            return Err(row.wrong(format!("follows the -1 that ends {DEPOTS}")));
        }
        ended = row.at(row.len() - 1) < 0.0;
        match row.len() - usize::from(ended) {
            0 => continue,
            1 => {}
            // Some files have the coordinates of the depot here.
            _ => {
                return Err(row.wrong(format!("a line of {DEPOTS} has the number of one place")));
            }
        }
        let depot = row.count(0, "number of a depot", u32::MAX - 1)?;
        if !order.contains_key(&depot) {
            return Err(row.wrong(format!("depot {depot} is none of the file's places")));
        }
        if !depots.insert(depot) {
            return Err(row.wrong(format!("place {depot} is in {DEPOTS} twice")));
        }
    }
    if depots.is_empty() {
        let first = order.keys().next();
        depots
            .insert(*first.ok_or_else(|| Wrong::new(1, format!("has no places: {COORDINATES} is missing")))?);
    }
    Ok(depots)
}
