//! `simulate --sweep`: the same work with several fleets, numbers of chargers and seeds, and the least that keeps up.

mod criterion;
mod plan;
mod plot;
mod row;
mod sample;
mod table;
mod verdict;

use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::Serialize;

use self::criterion::Criterion;
use self::plan::Plan;
use self::row::Row;
use self::sample::{Sample, Size};
use self::verdict::Verdict;
use super::args::Args;
use crate::program::{check_writable, cores, errln, outln};
use crate::study::{Failure, Runner};

/// What `--json` prints.
#[derive(Serialize)]
struct Results<'a> {
    scenario: &'a str,
    seeds: &'a [u64],
    interrupted: bool,
    criterion: &'a Criterion,
    verdict: Verdict,
    rows: &'a [Row],
}

pub(super) fn run(mut args: Args, stop: &AtomicBool) -> Result<ExitCode, Failure> {
    let (quiet, plot) = (args.quiet, (!args.no_report).then(|| args.sweep.plot()));
    // The single runs show and keep nothing.
    (args.quiet, args.no_report) = (true, true);
    plot.iter().try_for_each(|path| check_writable("--plot", path))?;
    let plan = Plan::new(&args)?;
    let rows = rows(&args, &plan, quiet, stop)?;
    let interrupted = stop.load(Ordering::Relaxed);
    let errors: Option<Vec<&str>> = rows.iter().map(|row| row.error.as_deref()).collect();
    if !interrupted && let Some([.., error]) = errors.as_deref() {
        return Err((*error).into());
    }
    let results = Results {
        scenario: &plan.name,
        seeds: &plan.seeds,
        interrupted,
        criterion: &plan.criterion,
        verdict: Verdict::new(&plan, &rows, interrupted),
        rows: &rows,
    };
    let text = table::text(&plan, &rows, &results.verdict);
    match (quiet, args.json) {
        (true, _) => {}
        // Nobody should have to sweep twice to get both.
        (_, true) => errln!("{text}"),
        (_, false) => outln!("{text}"),
    }
    if args.json {
        outln!("{}", serde_json::to_string_pretty(&results)?);
    }
    if let Some(path) = plot
        && rows.iter().any(|row| !row.runs.is_empty())
    {
        let written = std::fs::write(&path, plot::svg(&plan, &rows, &results.verdict)?);
        written.map_err(|error| format!("--plot {}: {error}", path.display()))?;
        if !quiet {
            errln!("plot: {}", path.display());
        }
    }
    if interrupted {
        errln!("interrupted: the results have only the runs that had ended");
    }
    Ok(ExitCode::from(if interrupted { 130 } else { 0 }))
}

/// Runs all cases, or until `stop`.
fn rows(args: &Args, plan: &Plan, quiet: bool, stop: &AtomicBool) -> Result<Vec<Row>, String> {
    let runs = plan.sizes.len() * plan.seeds.len();
    let threads = args.sweep.threads.map_or_else(cores, usize::from).min(runs);
    let mut runner = Runner::new(&plan.seeds, threads, stop);
    if !quiet {
        plan.notes.iter().for_each(|note| errln!("note: {note}"));
        errln!("{runs} runs, {threads} at a time");
        runner.show_progress(runs);
    }
    // A size that cannot run is a result, and does not end the sweep.
    let take = |size: &Size, seed| Sample::take(args, *size, seed, stop).map_err(|error| error.to_string());
    let mut found = runner.run(plan.sizes.clone(), |size, seed| Ok(take(size, seed).transpose()))?;
    found.cases.retain(|(_, runs)| !runs.is_empty());
    let rows = found.cases.into_iter();
    Ok(rows
        .map(|(size, runs)| Row::new(plan, size, runs.into_values().collect()))
        .collect())
}
