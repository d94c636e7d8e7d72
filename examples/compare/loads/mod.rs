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

use std::fs;
use std::io::IsTerminal;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use fleet_examples::program::stop_on_signal;

pub(crate) use options::{Options, Shared};
pub(crate) use rows::legend;

use crate::progress::StatusBar;
use results::Results;
use rows::Extra;
use study::Study;
use surprises::Surprises;

type Error = Box<dyn std::error::Error>;

/// Runs the loads, and prints and writes what came of them.
pub(crate) fn compare(options: &Options, shared: &Shared) -> Result<ExitCode, Error> {
    let stop = stop_on_signal()?;
    let study = options.study(shared);
    study.check()?;
    if let Some(folder) = &options.write_scenarios {
        write_scenarios(&study, folder)?;
        return Ok(ExitCode::SUCCESS);
    }
    let pieces = work::pieces(&study);
    let threads = shared.threads.min(pieces.len());
    eprintln!("{} runs on {threads} threads", pieces.len());
    let progress = StatusBar::new(std::io::stderr().is_terminal(), pieces.len());
    let found = work::run(&study, &pieces, threads, &stop, |done| progress.done(done));
    progress.finish();
    let results = Results::new(&study, &found?, stop.load(Ordering::Relaxed));
    if !shared.quiet {
        crate::output::print_text(&output::text(&results, options.details))?;
    }
    write_results(&results, options, shared)?;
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

fn write_results(results: &Results, options: &Options, shared: &Shared) -> Result<(), Error> {
    if let Some(path) = &shared.json {
        write(path, &(serde_json::to_string_pretty(results)? + "\n"))?;
    }
    if let Some(path) = &options.markdown {
        write(path, &output::markdown(results))?;
    }
    if let Some(folder) = &shared.svg {
        for (load, picture) in output::sweeps(results) {
            write(&folder.join(format!("compare-{load}.svg")), &picture)?;
        }
    }
    Ok(())
}

fn write_scenarios(study: &Study, folder: &Path) -> Result<(), Error> {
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

fn write(path: &Path, text: &str) -> Result<(), String> {
    fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}
