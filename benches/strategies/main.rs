//! `compare`: the strategies side by side, on the same robots and tasks and on worse and worse networks.
//! With `--loads`: beside two plain dispatchers, under the loads of real sites.
//! With `--sites`: on whole drawn sites, under traffic control.

mod args;
mod axes;
mod case;
mod column;
mod contender;
mod cpu;
mod fleet;
mod html;
mod loads;
mod nearest;
mod output;
mod plan;
mod plot;
mod results;
mod run;
mod sites;
mod values;
mod work;

use std::process::ExitCode;
use std::sync::atomic::Ordering;

use fleet_simulator::program::{check_writable, stop_on_signal};
use fleet_simulator::study::{self, Failure};

use args::Args;
use axes::Axes;
use fleet::Fleet;
use results::Results;
use work::Found;

/// The most tasks for each robot, unless with `--loads`.
const TASKS: usize = 100;

// As in `simulate`, so that a site takes the same time in both.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    study::exit_code(compare(&Args::get(check)))
}

/// Says what makes no sense in the command line.
fn check(args: &Args) -> Result<(), String> {
    let (least, witnesses) = (Axes::new(args).least_robots(), Fleet::new(args).witnesses);
    if args.sites.are_given() {
        args.sites.check(args)?;
    } else if args.loads.are_given() {
        args.loads.check(args)?;
    } else if args.among_robots && witnesses > least {
        return Err(format!(
            "--witnesses {witnesses}: there are only {least} robots to choose from; give --among-robots false"
        ));
    } else if let Some(tasks) = args.tasks_per_robot.filter(|tasks| *tasks > TASKS) {
        return Err(format!(
            "--tasks-per-robot {tasks}: must be in 1..={TASKS}, unless with --loads"
        ));
    }
    for (option, file) in [("--json", &args.json), ("--html", &args.html)] {
        file.iter().try_for_each(|file| check_writable(option, file))?;
    }
    match args.svg.as_ref().filter(|folder| !folder.is_dir()) {
        Some(folder) => Err(format!("--svg {}: there is no such folder", folder.display())),
        None => Ok(()),
    }
}

fn compare(args: &Args) -> Result<ExitCode, Failure> {
    if args.sites.are_given() {
        return sites::compare(&args.sites, args);
    }
    if args.loads.are_given() {
        return loads::compare(&args.loads, args);
    }
    let stop = stop_on_signal()?;
    let (axes, fleet) = (Axes::new(args), Fleet::new(args));
    let found = Found::new(&fleet, &axes, args.threads(), &stop)?;
    let results = Results::new(fleet, &axes, &found, stop.load(Ordering::Relaxed));
    if !args.quiet {
        study::print(&output::text(&results))?;
    }
    write(args, &results)?;
    if results.interrupted {
        eprintln!("interrupted: only rows are there whose runs had ended");
        return Ok(ExitCode::from(130));
    }
    Ok(ExitCode::SUCCESS)
}

/// The files that are asked for.
fn write(args: &Args, results: &Results) -> Result<(), Failure> {
    if let Some(path) = &args.json {
        study::write_json(path, results)?;
    }
    if let Some(path) = &args.html {
        study::write(path, &html::page(results))?;
    }
    if let Some(folder) = &args.svg {
        for table in &results.tables {
            let path = folder.join(format!("compare-{}.svg", table.axis));
            if let Some(picture) = plot::plot(table) {
                study::write(&path, &picture)?;
            }
        }
    }
    Ok(())
}
