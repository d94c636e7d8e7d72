//! `solve`: published problems, solved and checked.

mod answer;
mod args;
mod search;

use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use clap::Parser;
use fleet_core::Invalid;
use fleet_core::allocate::assignment;

use crate::instances::{Format, Problem, Table};
use crate::program::{errln, outln, stop_on_signal};
use crate::study::{self, Failure};
use answer::Answer;
use args::Args;
pub use search::Options;

/// The command line, for man pages and completions.
pub fn command() -> clap::Command {
    <Args as clap::CommandFactory>::command()
}

/// Runs the program with the arguments of this process.
pub fn main() -> ExitCode {
    study::exit_code(solve_all(&Args::parse()))
}

fn solve_all(args: &Args) -> Result<ExitCode, Failure> {
    let stop = stop_on_signal()?;
    let mut answers = Vec::new();
    let mut wrong = false;
    for file in &args.files {
        if stop.load(Ordering::Relaxed) {
            break;
        }
        match solve(file, args, &stop) {
            Ok(answer) => {
                wrong |= !answer.is_right();
                answers.push(answer);
            }
            Err(error) => {
                errln!("error: {error}");
                wrong = true;
            }
        }
    }
    if !args.json && !answers.is_empty() {
        outln!("{}", answer::table(&answers));
    }
    if stop.load(Ordering::Relaxed) {
        errln!("interrupted: what is printed is the best that was found until then");
        return Ok(ExitCode::from(130));
    }
    Ok(ExitCode::from(u8::from(wrong)))
}

fn solve(file: &Path, args: &Args, stop: &AtomicBool) -> Result<Answer, Failure> {
    let format = args.format.map_or_else(|| Format::of(file), Ok)?;
    let answer = match format {
        Format::Assign => assign(&Table::read(file)?)?,
        format => {
            let problem = Problem::read(file, format, args.rounding)?;
            for note in problem.notes() {
                errln!("note: {}", within(file, note));
            }
            route(&problem, args, stop).map_err(|error| within(file, &error))?
        }
    };
    for what in answer.wrong() {
        errln!("error: {}", within(file, &what));
    }
    if args.json {
        outln!("{}", serde_json::to_string(&answer)?);
    } else {
        for what in answer.left_out() {
            errln!("warning: {}", within(file, &what));
        }
    }
    if let Some(folder) = &args.out {
        let path = folder.join(format!("{}.json", answer.name()));
        let text = serde_json::to_string_pretty(&answer)?;
        fs::create_dir_all(folder).map_err(|error| within(folder, &error))?;
        study::write(&path, &text)?;
    }
    Ok(answer)
}

fn within(file: &Path, what: &dyn std::fmt::Display) -> String {
    format!("{}: {what}", file.display())
}

fn assign(table: &Table) -> Result<Answer, Failure> {
    let began = Instant::now();
    let found = assignment(table.size, table.size, &table.costs)?;
    Ok(Answer::assigned(table, &found, began.elapsed().as_secs_f64()))
}

fn route(problem: &Problem, args: &Args, stop: &AtomicBool) -> Result<Answer, Invalid> {
    let instance = problem.instance();
    let goal = args.goal.unwrap_or(instance.goal);
    if !args.json {
        let (robots, tasks) = (instance.robots.len(), instance.tasks.len());
        errln!("{}: {robots} robots, {tasks} tasks", instance.name);
    }
    let began = Instant::now();
    let options = Options {
        goal,
        method: args.allocator,
        seconds: args.seconds,
        rounds: args.rounds,
        seed: args.seed,
        threads: args.runs,
    };
    let (solution, rounds) = options.search(problem, stop)?;
    let seconds = began.elapsed().as_secs_f64();
    let checked = problem.check(&solution);
    Answer::routed(problem, goal, &solution, checked, (seconds, rounds))
}
