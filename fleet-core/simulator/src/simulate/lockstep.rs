//! `--lockstep`: the planner alone, without nodes, messages or time between the steps.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde_json::json;

use super::args::Args;
use crate::lockstep::{Figures, Problem, Run};
use crate::program::{check_writable, errln, outln};
use crate::study::Failure;

/// The steps of a run without `--duration`.
const STEPS: u32 = 1000;
/// The most moves of a solution, which is kept in memory.
const MOVES: u64 = 20_000_000;

pub(super) fn run(args: &Args, file: &Path, stop: &AtomicBool) -> Result<ExitCode, Failure> {
    let steps = args.duration.map_or(Ok(STEPS), steps)?;
    if args.additions().need_a_site() {
        return Err("--tasks FILE does not go with --lockstep: give a count, or leave it out".into());
    }
    let options = args.options();
    let problem = Problem::open(file, &options)?;
    if let Some(path) = &args.solution {
        check_writable("--solution", path)?;
        if u64::from(steps) * problem.robots() as u64 > MOVES {
            return Err(format!(
                "--solution holds at most {MOVES} moves: ask for fewer robots or a shorter --duration"
            )
            .into());
        }
    }
    let choices = args.choices();
    let settings = problem
        .settings()
        .with_seed(options.seed.unwrap_or(0))
        .with_effort(args.effort)
        .with_cache_bytes(choices.cache_bytes.unwrap_or_default());
    let mut run = Run::new(&problem, &settings)?;
    if args.solution.is_some() {
        run.record();
    }
    if !args.quiet {
        errln!("note: robots move in lockstep by the league's rules of 2023; real robots do less");
    }
    while run.figures().steps < steps && !stop.load(Ordering::Relaxed) {
        run.step()?;
    }
    let figures = run.figures();
    print_figures(args, &problem, &figures);
    if figures.steps < steps {
        let unwritten = args.solution.as_ref().map_or("", |_| "; no solution was written");
        errln!("interrupted after {} of {steps} steps{unwritten}", figures.steps);
        return Ok(ExitCode::from(130));
    }
    if let (Some(path), Some(solution)) = (&args.solution, run.solution()) {
        write(path, solution).map_err(|error| format!("--solution {}: {error}", path.display()))?;
    }
    Ok(ExitCode::SUCCESS)
}

fn steps(duration: Duration) -> Result<u32, String> {
    match u32::try_from(duration.as_secs()) {
        Ok(steps) if duration.subsec_nanos() == 0 => Ok(steps),
        _ => Err(format!(
            "--duration counts steps with --lockstep: must be a whole number up to {}, but is {}",
            u32::MAX,
            duration.as_secs_f64()
        )),
    }
}

fn write(path: &Path, solution: &impl serde::Serialize) -> std::io::Result<()> {
    let mut file = BufWriter::new(File::create(path)?);
    serde_json::to_writer(&mut file, solution)?;
    writeln!(file)?;
    file.flush()
}

fn print_figures(args: &Args, problem: &Problem, figures: &Figures) {
    let (mean, slowest) = (
        figures.mean_step().as_secs_f64(),
        figures.slowest_step.as_secs_f64(),
    );
    let preparation = figures.preparation.as_secs_f64();
    if args.json {
        let summary = json!({
            "problem": problem.name,
            "robots": problem.robots(),
            "steps": figures.steps,
            "effort": args.effort,
            "errands": figures.errands,
            "ghosts": figures.ghosts,
            "longest_trip": figures.longest_trip,
            "seconds": { "preparation": preparation, "mean_step": mean, "slowest_step": slowest },
        });
        outln!("{summary:#}");
    } else if !args.quiet {
        outln!(
            "{}: {} robots, {} steps, effort {}",
            problem.name,
            problem.robots(),
            figures.steps,
            args.effort
        );
        outln!("errands done   {}", figures.errands);
        outln!("ghosts do      {}", figures.ghosts);
        outln!("longest trip   {} steps", figures.longest_trip);
        outln!(
            "time a step    {:.2} ms, at most {:.2} ms",
            1e3 * mean,
            1e3 * slowest
        );
        outln!("preparation    {preparation:.2} s");
    }
}
