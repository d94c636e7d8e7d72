//! The results as tables and plots.

use fleet_simulator::study::{Curves, Table, decimals, mean};

use super::bound::Bound;
use super::figures::Figures;
use super::results::{Cell, Results, Row};
use crate::plot::panels;

/// A column of `--details`: its head, its decimals, and its value in one run.
type Detail = (&'static str, usize, fn(&Figures) -> Option<f64>);

const DETAILS: [Detail; 12] = [
    ("done", 1, |run| Some(run.done as f64)),
    ("metres", 0, |run| Some(run.metres)),
    ("empty", 0, |run| Some(run.empty_metres)),
    ("flowtime s", 1, |run| Some(run.flowtime)),
    ("last end s", 0, |run| Some(run.last_end)),
    ("high wait s", 1, |run| run.high_wait),
    ("critical wait s", 1, |run| run.critical_wait),
    ("critical late", 2, |run| run.critical_late),
    ("ran empty", 1, |run| Some(run.ran_empty as f64)),
    ("kB", 0, |run| run.kilobytes),
    ("CPU s", 2, |run| run.cpu_seconds),
    ("wall s", 2, |run| run.wall_seconds),
];

/// One table for each objective.
pub(super) fn text(results: &Results, with_details: bool) -> String {
    let mut parts = Vec::new();
    for objective in &results.objectives {
        let rows = Vec::from_iter(results.rows.iter().filter(|row| row.objective == *objective));
        let Some(first) = rows.first() else { continue };
        parts.push(format!("{objective}: cost / the nearest robot's"));
        let mut heads = vec!["load", "robots", "tasks", "nearest"];
        heads.extend(first.rivals().map(|cell| cell.name.as_str()));
        heads.push("bound");
        let lines = rows.iter().map(|row| line(row, results.seeds.len() > 1));
        parts.push(Table::new(1, heads, lines).text());
        if with_details {
            let heads = ["load", "dispatcher", "tasks"]
                .into_iter()
                .chain(DETAILS.map(|detail| detail.0));
            let lines = rows.iter().flat_map(|row| details(row));
            parts.push(Table::new(2, heads, lines).text());
        }
    }
    parts.extend(results.award_delay.map(|delay| {
        format!(
            "Seeds: {}. ± is the standard error of paired seeds. In brackets: tasks done, less the nearest robot's.\n\
             ! marks fewer tasks done (by two standard errors), or as many at a higher cost (by 2 % and two standard errors).\n\
             The baselines get a task {:.0} ms after its submission. The assignment is made every {} s.\n",
            results.seeds.len(),
            delay * 1e3,
            results.assignment_period
        )
    }));
    parts.join("\n\n")
}

fn line(row: &Row, with_errors: bool) -> Vec<String> {
    let shown = |cell: &Cell| {
        let error = match cell.ratio {
            Some(ratio) if with_errors => format!(" ±{:.3}", ratio.error),
            _ => String::new(),
        };
        let mark = if cell.worse { "! " } else { "" };
        format!("{mark}{}{error}{}", ratio(cell, 3), more_done(cell))
    };
    let mut line = vec![row.load.clone(), row.robots.to_string(), row.tasks.to_string()];
    line.push(format!("{:.0}", row.nearest.cost));
    line.extend(row.rivals().map(shown));
    line.push(decimals(row.bound_ratio, 3, ""));
    line
}

fn details(row: &Row) -> Vec<Vec<String>> {
    let begin = |name: &str| vec![row.load.clone(), name.to_owned(), row.tasks.to_string()];
    let mut lines = Vec::new();
    for cell in [&row.nearest].into_iter().chain(row.rivals()) {
        let mut line = begin(&cell.name);
        let means = DETAILS.map(|(_, digits, value)| (mean(cell.runs.iter().filter_map(value)), digits));
        line.extend(means.map(|(mean, digits)| decimals(mean, digits, "")));
        lines.push(line);
    }
    if !row.bounds.is_empty() {
        let least = |value: fn(&Bound) -> f64| decimals(mean(row.bounds.iter().map(value)), 0, "");
        let mut line = begin("bound");
        line.extend([
            String::new(),
            least(|bound| bound.metres),
            least(|bound| bound.empty_metres),
            String::new(),
            least(|bound| bound.last_end),
        ]);
        lines.push(line);
    }
    lines
}

fn ratio(cell: &Cell, digits: usize) -> String {
    decimals(cell.ratio.map(|ratio| ratio.mean), digits, "-")
}

fn more_done(cell: &Cell) -> String {
    match cell.more_done.mean {
        0.0 => String::new(),
        more => format!(" ({more:+.1})"),
    }
}

/// One table: a line for each load, a column for each objective.
pub(super) fn markdown(results: &Results) -> String {
    let Some(first) = results.rows.first() else {
        return String::new();
    };
    let names: Vec<&str> = first.rivals().map(|cell| cell.name.as_str()).collect();
    let mut text = format!(
        "Cost divided by the nearest robot's: {}. Bold is worse than the nearest robot. In brackets: tasks done, less \
         the nearest robot's.\n\n| load | robots | tasks | `{}` |\n|---|--:|--:|{}\n",
        names.join(" / "),
        results.objectives.join("` | `"),
        "--:|".repeat(results.objectives.len())
    );
    let shown = |cell: &Cell| {
        let bold = if cell.worse { "**" } else { "" };
        format!("{bold}{}{bold}{}", ratio(cell, 2), more_done(cell))
    };
    for rows in results
        .rows
        .chunk_by(|a, b| (&a.load, a.robots, a.tasks) == (&b.load, b.robots, b.tasks))
    {
        // The name of a file stays text.
        let name = fleet_files::text::printable(&rows[0].load).replace(['`', '|', '\n'], " ");
        text += &format!("| `{name}` | {} | {} |", rows[0].robots, rows[0].tasks);
        for objective in &results.objectives {
            let row = rows.iter().find(|row| row.objective == *objective);
            let cells: Vec<String> = row.into_iter().flat_map(Row::rivals).map(shown).collect();
            text += &format!(" {} |", cells.join(" / "));
        }
        text.push('\n');
    }
    text
}

/// A picture for each load and size of the fleet, and a name for it: the ratios over the tasks for each robot.
pub(super) fn sweeps(results: &Results) -> Vec<(String, String)> {
    let sweeps = results
        .rows
        .chunk_by(|a, b| (&a.load, a.robots) == (&b.load, b.robots));
    let picture = |rows: &[Row]| {
        let mut sizes: Vec<usize> = rows.iter().map(|row| row.tasks / row.robots).collect();
        sizes.dedup();
        let panel = |objective: &String| {
            let rows: Vec<&Row> = rows.iter().filter(|row| row.objective == *objective).collect();
            let name = format!("{objective}: cost / nearest robot's, by tasks a robot");
            (name, curves(&rows, &sizes))
        };
        let values: Vec<String> = sizes.iter().map(usize::to_string).collect();
        let picture = panels(&values, &results.objectives.iter().map(panel).collect::<Vec<_>>())?;
        Some((format!("{}-{}", rows[0].load, rows[0].robots), picture))
    };
    sweeps.filter_map(picture).collect()
}

fn curves(rows: &[&Row], sizes: &[usize]) -> Curves {
    let mut curves = Curves::default();
    for row in rows {
        let x = sizes.iter().position(|size| *size == row.tasks / row.robots);
        for cell in row.strategies.iter().chain([&row.assignment, &row.nearest]) {
            curves.add(
                &cell.name,
                x.zip(cell.ratio).map(|(x, ratio)| (x as f64, ratio.mean)),
            );
        }
    }
    curves
}
