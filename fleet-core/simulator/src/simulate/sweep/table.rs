//! A sweep as text.

use comfy_table::presets::NOTHING;

use super::criterion::Demand;
use super::plan::Plan;
use super::row::{Row, Spread};
use super::verdict::Verdict;
use crate::study::Table;

/// A heading, and the cell of a row. A column without any cell is left out.
type Column<'a> = (&'a str, &'a dyn Fn(&Row) -> Option<String>);

pub(super) fn text(plan: &Plan, rows: &[Row], verdict: &Verdict) -> String {
    let offered = rows.iter().find_map(|row| row.offered(plan));
    let offered = offered.map(|rate| format!(" {rate:.0} orders arrive in an hour."));
    let mut lines = vec![
        format!(
            "{}: mean (least-most).{}\n",
            plan.heading(),
            offered.unwrap_or_default()
        ),
        table(plan, rows).in_style(NOTHING).trim_fmt() + "\n",
    ];
    lines.extend(
        rows.iter()
            .filter_map(|row| Some(format!("{} cannot run: {}", row.size, row.error.as_ref()?))),
    );
    lines.extend(
        plan.criterion
            .sets_a_pace()
            .then(|| plan.criterion.words() + "\n"),
    );
    lines.push(verdict.text.clone());
    lines.extend(verdict.why.iter().map(|line| format!("  {line}")));
    lines.extend(verdict.cautions.iter().map(|line| format!("Caution: {line}")));
    lines.join("\n")
}

fn table(plan: &Plan, rows: &[Row]) -> Table {
    let share = |row: &Row, part| {
        row.error
            .is_none()
            .then(|| format!("{:.0} %", row.share(part) * 100.0))
    };
    let is_batch = plan.criterion.demand == Demand::Batch;
    let end = |row: &Row| {
        Spread::over(&row.runs, |run| {
            (is_batch && run.tasks.unserved == 0).then_some(run.makespan)
        })
    };
    let columns: [Column<'_>; 9] = [
        ("robots", &|row| Some(row.size.robots.to_string())),
        ("chargers", &|row| Some(row.size.chargers?.to_string())),
        ("orders an hour", &|row| Some(spread(row.orders_per_hour?, 1.0))),
        ("late, %", &|row| Some(spread(row.late_share?, 100.0))),
        ("an order", &|row| {
            Some(format!("{:.0} s", row.mean_flowtime?.mean))
        }),
        ("all done", &|row| Some(format!("{:.0} s", end(row)?.mean))),
        ("waiting", &|row| share(row, "waiting")),
        ("idle", &|row| share(row, "idle")),
        ("keeps up", &|row| judgement(row, plan.seeds.len())),
    ];
    let shown: Vec<_> = columns
        .iter()
        .filter(|(_, cell)| rows.iter().any(|row| cell(row).is_some()))
        .collect();
    let cells = |row| {
        shown
            .iter()
            .map(|(_, cell)| cell(row).unwrap_or_default())
            .collect()
    };
    Table::new(
        shown.len(),
        shown.iter().map(|(heading, _)| *heading),
        rows.iter().map(cells),
    )
}

fn spread(spread: Spread, factor: f64) -> String {
    let [mean, min, max] =
        [spread.mean, spread.min, spread.max].map(|value| format!("{:.0}", value * factor));
    if min == max {
        mean
    } else {
        format!("{mean} ({min}-{max})")
    }
}

fn judgement(row: &Row, seeds: usize) -> Option<String> {
    let kinds = row
        .misses
        .iter()
        .map(|miss| miss.kind)
        .collect::<Vec<_>>()
        .join(", ");
    match row.keeps_up {
        _ if row.error.is_some() => Some("cannot run".into()),
        Some(true) => Some("yes".into()),
        Some(false) if row.seeds_missed == seeds => Some(format!("no: {kinds}")),
        Some(false) => Some(format!(
            "no: {kinds} ({} of {} seeds)",
            row.seeds_missed,
            row.runs.len()
        )),
        None => (row.runs.len() < seeds).then(|| format!("only {} of {seeds} seeds ran", row.runs.len())),
    }
}
