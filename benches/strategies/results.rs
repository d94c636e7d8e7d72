//! The rows of all tables.

use std::collections::BTreeMap;

use fleet_simulator::study::{self, decimals};
use serde::Serialize;

use crate::axes::{Axes, Axis};
use crate::case::{Case, shown};
use crate::column::{Column, EFFORT, Judged, RESULTS, TIMES};
use crate::fleet::Fleet;
use crate::plan::Plans;
use crate::work::Found;

/// Numbers by the keys of their columns.
type Numbers = BTreeMap<&'static str, Option<f64>>;

/// Everything that is told in the end.
#[derive(Serialize)]
pub(crate) struct Results {
    pub(crate) settings: Fleet,
    pub(crate) plans: Vec<PlanRow>,
    pub(crate) tables: Vec<Table>,
    pub(crate) interrupted: bool,
}

/// What rows are compared with: means over the seeds.
#[derive(Serialize)]
pub(crate) struct PlanRow {
    pub(crate) robots: usize,
    pub(crate) metres: f64,
    pub(crate) flowtime: f64,
    /// The same of one auction over all tasks.
    pub(crate) auction_metres: f64,
    pub(crate) auction_flowtime: f64,
}

/// What came of one axis.
#[derive(Serialize)]
pub(crate) struct Table {
    #[serde(serialize_with = "shown")]
    pub(crate) axis: Axis,
    /// What all its rows have in common.
    pub(crate) common: String,
    pub(crate) rows: Vec<Row>,
}

/// What came of one case.
#[derive(Serialize)]
pub(crate) struct Row {
    pub(crate) case: Case,
    /// Means over the seeds.
    pub(crate) mean: Numbers,
    /// The same of what is another number each time.
    pub(crate) times: Numbers,
    runs: Vec<Run>,
}

/// One seed of a case.
#[derive(Serialize)]
struct Run {
    seed: u64,
    numbers: Numbers,
    times: Numbers,
}

impl Results {
    pub(crate) fn new(fleet: Fleet, axes: &Axes, found: &Found, interrupted: bool) -> Self {
        // Rows whose runs have not all ended are left out.
        let table = |axis| {
            let cases = axes.cases(axis);
            let common = cases.first().map_or(String::new(), |case| case.common(axis));
            let rows = Vec::from_iter(cases.into_iter().filter_map(|case| row(case, &fleet, found)));
            Table { axis, common, rows }
        };
        let sizes = found.plans.cases.iter();
        Results {
            plans: sizes.filter_map(|(robots, _)| plan_row(*robots, found)).collect(),
            tables: axes.tables().into_iter().map(table).collect(),
            settings: fleet,
            interrupted,
        }
    }

    /// The plans as they are printed.
    pub(crate) fn plan_cells(&self) -> study::Table {
        let heads = [
            "robots",
            "plan: metres",
            "flowtime s",
            "auction: metres",
            "flowtime s",
        ];
        let cells = |row: &PlanRow| {
            vec![
                row.robots.to_string(),
                format!("{:.0}", row.metres),
                format!("{:.1}", row.flowtime),
                format!("{:.0}", row.auction_metres),
                format!("{:.1}", row.auction_flowtime),
            ]
        };
        study::Table::new(1, heads, self.plans.iter().map(cells))
    }
}

fn plan_row(robots: usize, found: &Found) -> Option<PlanRow> {
    let all = found.plans.of(&robots)?;
    let mean = |of: fn(&Plans) -> f64| study::mean(all.iter().copied().map(of));
    Some(PlanRow {
        robots,
        metres: mean(|plans| plans.best.metres)?,
        flowtime: mean(|plans| plans.best.flowtime)?,
        auction_metres: mean(|plans| plans.auction.metres)?,
        auction_flowtime: mean(|plans| plans.auction.flowtime)?,
    })
}

fn row(case: Case, fleet: &Fleet, found: &Found) -> Option<Row> {
    let (own, plans) = (found.runs.of(&case.same_as())?, found.plans.of(&case.robots)?);
    let lossless = found.runs.of(&Case::lossless(case.robots))?;
    let runs = fleet.seeds.iter().enumerate().map(|(k, seed)| {
        let judged = Judged {
            run: own[k],
            lossless: lossless[k],
            plan: &plans[k].best,
            objective: fleet.objective.weights(),
        };
        let numbers = |columns: &[&[Column]]| {
            let all = columns.iter().copied().flatten();
            all.map(|column| (column.key, (column.of)(judged))).collect()
        };
        Run {
            seed: *seed,
            numbers: numbers(&[RESULTS, EFFORT]),
            times: numbers(&[TIMES]),
        }
    });
    let runs: Vec<Run> = runs.collect();
    Some(Row {
        mean: mean(runs.iter().map(|run| &run.numbers)),
        times: mean(runs.iter().map(|run| &run.times)),
        case,
        runs,
    })
}

/// None where one of them is none.
fn mean<'a>(all: impl Iterator<Item = &'a Numbers> + Clone) -> Numbers {
    let of = |key| {
        all.clone()
            .map(|numbers| numbers[key])
            .collect::<Option<Vec<f64>>>()
    };
    let keys = all.clone().take(1).flat_map(Numbers::keys);
    keys.map(|key| (*key, of(key).and_then(study::mean))).collect()
}

impl Row {
    /// What a column says of it.
    pub(crate) fn number(&self, column: &Column) -> Option<f64> {
        let of = |numbers: &Numbers| numbers.get(column.key).copied();
        of(&self.mean).or_else(|| of(&self.times)).flatten()
    }

    /// The same as it is printed.
    pub(crate) fn cell(&self, column: &Column) -> String {
        let number = self.number(column);
        // Whole counts have no point.
        let is_count = column.digits == 1 && number.is_some_and(|number| number.fract() == 0.0);
        decimals(number, if is_count { 0 } else { column.digits }, "-")
    }
}

impl Table {
    /// Heads and rows: what is varied, the strategy, and these columns.
    pub(crate) fn cells(&self, columns: &[&[Column]]) -> study::Table {
        let columns = || columns.iter().copied().flatten();
        let mut heads = Vec::from_iter(Case::lossless(1).varied(self.axis).iter().map(|it| it.0));
        heads.push("strategy");
        let words = heads.len();
        heads.extend(columns().map(|column| column.head));
        let cells = |row: &Row| {
            let mut cells = Vec::from_iter(row.case.varied(self.axis).into_iter().map(|it| it.1));
            cells.push(row.case.strategy.to_string());
            cells.extend(columns().map(|column| row.cell(column)));
            cells
        };
        study::Table::new(words, heads, self.rows.iter().map(cells))
    }
}
