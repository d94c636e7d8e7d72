//! `compare --loads`: the fleet beside two plain dispatchers, under the loads of real sites.

mod baseline;
mod bound;
mod draw;
mod figures;
mod load;
mod matching;
mod options;
mod output;
mod problem;
mod results;
mod rows;
mod simulated;
mod study;
mod surprises;
mod teams;
mod toml;
mod work;

use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use fleet_simulator::program::stop_on_signal;
use fleet_simulator::study::{Failure, print, write, write_json};

pub(crate) use options::Options;
pub(crate) use rows::legend;

use crate::args::Args;
use results::Results;
use rows::Extra;
use study::Study;
use surprises::Surprises;

/// Runs the loads, and prints and writes what came of them.
pub(crate) fn compare(options: &Options, args: &Args) -> Result<ExitCode, Failure> {
    let stop = stop_on_signal()?;
    let study = options.study(args);
    study.check()?;
    if let Some(folder) = &options.write_scenarios {
        write_scenarios(&study, folder)?;
        return Ok(ExitCode::SUCCESS);
    }
    let found = work::run(&study, args.threads(), &stop)?;
    let results = Results::new(&study, &found, stop.load(Ordering::Relaxed));
    if !args.quiet {
        print(&output::text(&results, options.details))?;
    }
    write_results(&results, options, args)?;
    if results.interrupted {
        eprintln!("interrupted: only rows are there whose runs had ended");
        return Ok(ExitCode::from(130));
    }
    let losses = results.centralized_losses();
    if options.check && !losses.is_empty() {
        return Err(format!("worse than the nearest robot: {}", losses.join("; ")).into());
    }
    Ok(ExitCode::SUCCESS)
}

fn write_results(results: &Results, options: &Options, args: &Args) -> Result<(), Failure> {
    if let Some(path) = &args.json {
        write_json(path, results)?;
    }
    if let Some(path) = &options.markdown {
        write(path, &output::markdown(results))?;
    }
    if let Some(folder) = &args.svg {
        for (load, picture) in output::sweeps(results) {
            write(&folder.join(format!("compare-{load}.svg")), &picture)?;
        }
    }
    Ok(())
}

fn write_scenarios(study: &Study, folder: &Path) -> Result<(), Failure> {
    for load in &study.loads {
        for seed in &study.seeds {
            let scenario = load.scenario(*seed)?;
            let (robots, tasks) = (scenario.robots.len(), scenario.tasks.len());
            let path = folder.join(format!("{}-{robots}-{tasks}-{seed}.toml", load.name()));
            let dead_charger = Surprises::draw(load, &scenario).dead_charger;
            write(&path, &toml::text(&scenario, dead_charger))?;
            if scenario.floor.map().is_some() {
                write(&folder.join(toml::MAP_FILE), toml::MAP)?;
            }
            eprintln!("wrote {}", fleet_files::text::printable(&path.to_string_lossy()));
            if load.has(Extra::Overruns) {
                eprintln!("warning: in that file all work ends on time, and all robots can move");
            }
        }
    }
    Ok(())
}
