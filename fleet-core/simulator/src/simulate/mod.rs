//! `simulate`: a fleet in a file, run in virtual time, told in tables and a report.

mod args;
mod bundled;
mod chargers;
mod counts;
mod figures;
mod input;
mod live;
mod lockstep;
mod output;
mod pause;
mod rollout;
mod run;
mod simulation;
mod sweep;
mod traffic;
mod watch;
mod witness;

use std::io::{IsTerminal, stderr};
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use crate::program::{check_writable, errln, stop_on_signal};
use crate::study::{Failure, exit_code};
use args::Args;
use input::Input;
use run::Run;
pub use simulation::{Outcome, Simulation};

/// The command line, for man pages and completions.
pub fn command() -> clap::Command {
    <Args as clap::CommandFactory>::command()
}

/// Runs the program with the arguments of this process.
pub fn main() -> ExitCode {
    exit_code(simulate(Args::of_process()))
}

fn simulate(args: Args) -> Result<ExitCode, Failure> {
    let stop = stop_on_signal()?;
    // Only a person who watches is told, so that scripts and logs get the same lines from every build.
    if cfg!(debug_assertions) && !args.quiet && (args.page.live || stderr().is_terminal()) {
        errln!("note: this is a slow build, with debug assertions: for a fast one, give cargo --release");
    }
    if args.is_sweep() {
        return sweep::run(args, &stop);
    }
    let args = &args;
    if args.lockstep
        && let Some(file) = &args.file
    {
        return lockstep::run(args, file, &stop);
    }
    let (input, operations) = Input::read(args)?;
    let scenario = &input.scenario;
    let choices = args.choices().or_scenario(scenario)?;
    if !args.quiet {
        scenario.notes.iter().for_each(|note| errln!("note: {note}"));
    }
    if args.page.live {
        live::run(args, &input, operations, &choices, &stop)?;
        return Ok(ExitCode::SUCCESS);
    }
    if !args.no_report {
        check_writable("--report", &args.report)?;
    }
    if let Some(trace) = &args.trace {
        check_writable("--trace", trace)?;
    }
    let run = Run::new(args, &input, operations, input.setup(&choices), None)?;
    let run = run.go(&mut || stop.load(Ordering::Relaxed))?;
    run.write_results(args, &input, &choices)
}
