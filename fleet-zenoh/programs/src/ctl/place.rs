//! `fleetctl place`: where each component runs, why, and what a fault changes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use fleet_core::placement::{Assignment, Decision, Fallback, Loss, Placement};
use serde::Serialize;

use super::Failure;
use super::manifests::write;
use super::show::{as_json, table};
use crate::out::outln;
use crate::placement::{PlacedSite, source};

/// Which site, and what to show of it.
#[derive(clap::Args, Clone)]
#[command(next_help_heading = "Placement")]
pub(crate) struct Place {
    /// A placement file, or a pattern: single-robot, robot-edge, robot-cloud, fleet
    site: PathBuf,
    /// Show the fallback for the loss of this machine, or of the link between two machines
    #[arg(long, value_name = "MACHINE[,MACHINE]")]
    lose: Option<String>,
    /// Copy the files of the pattern into this folder, to change them there
    #[arg(long, value_name = "FOLDER", conflicts_with = "lose")]
    copy: Option<PathBuf>,
}

/// The placement file that `--copy` wrote.
#[derive(Serialize)]
struct Copied {
    site: String,
}

pub(super) fn run(args: &Place, json: bool) -> Result<(), Failure> {
    if let Some(folder) = &args.copy {
        return copy(&args.site, folder, json);
    }
    let placement = PlacedSite::open(&args.site)?.placement;
    match (
        args.lose
            .as_deref()
            .map(|names| fallback(&placement, names))
            .transpose()?,
        json,
    ) {
        (Some(fallback), true) => as_json(fallback),
        (Some(fallback), false) => show_fallback(fallback),
        (None, true) => as_json(&placement),
        (None, false) => show(&placement),
    }
    match stopped(placement.decisions.iter().map(|decision| &decision.assignment)) {
        names if names.is_empty() => Ok(()),
        names => Err(Failure::Refused(format!(
            "no machine was found for {names}: add machines or links, or lower the needs"
        ))),
    }
}

fn copy(pattern: &Path, folder: &Path, json: bool) -> Result<(), Failure> {
    if pattern.is_file() {
        return Err(Failure::Input(
            "--copy takes the name of a pattern, not a file".to_owned(),
        ));
    }
    let files = [("site.toml", source::pattern(pattern)?)]
        .into_iter()
        .chain(source::INCLUDED);
    let files: Vec<_> = files.map(|(name, text)| (folder.join(name), text)).collect();
    if let Some((path, _)) = files.iter().find(|(path, _)| path.exists()) {
        return Err(Failure::Input(format!(
            "{} exists: choose another folder",
            path.display()
        )));
    }
    files.iter().try_for_each(|(path, text)| write(path, text))?;
    let site = files[0].0.display().to_string();
    match json {
        true => as_json(&Copied { site }),
        false => outln!("Wrote {site} and the files that it includes."),
    }
    Ok(())
}

fn fallback<'a>(placement: &'a Placement, names: &str) -> Result<&'a Fallback, Failure> {
    let loss = match names.split_once(',') {
        Some((a, b)) => Loss::Link([a, b].map(|name| name.trim().to_owned())),
        None => Loss::Machine(names.to_owned()),
    };
    let unknown = || format!("--lose: {loss} is not in the site; machines have names like edge-1");
    placement.fallback(&loss).ok_or_else(|| Failure::Input(unknown()))
}

fn show(placement: &Placement) {
    let decisions = placement
        .decisions
        .iter()
        .map(|decision| (&decision.assignment, vec![why(decision)]));
    table(&["component", "instances", "runs on", "why"], rows(decisions));
    let robots: BTreeSet<_> = placement
        .decisions
        .iter()
        .filter_map(|decision| decision.assignment.robot.as_ref())
        .collect();
    let servers = placement
        .fallbacks
        .iter()
        .filter(|fallback| matches!(&fallback.loss, Loss::Machine(name) if !robots.contains(name)));
    let mut losses = servers
        .map(|Fallback { loss, moves, .. }| {
            let moved = moves
                .iter()
                .filter(|assignment| assignment.machine.is_some())
                .count();
            vec![loss.to_string(), moved.to_string(), stopped(moves.iter())]
        })
        .peekable();
    if losses.peek().is_some() {
        outln!();
        table(&["loss of", "moves", "stops instances of"], losses);
    }
    let quality = if placement.optimal {
        "optimal"
    } else {
        "the best that was found"
    };
    outln!(
        "\nThis placement is {quality}. {} fallbacks are prepared: see --lose.",
        placement.fallbacks.len()
    );
}

fn show_fallback(Fallback { loss, moves, .. }: &Fallback) {
    match moves.is_empty() {
        true => outln!("Nothing moves without {loss}."),
        false => table(
            &["component", "instances", "falls back to"],
            rows(moves.iter().map(|assignment| (assignment, Vec::new()))),
        ),
    }
}

/// One row for all instances with the same component, machine and further cells.
fn rows<'a>(
    instances: impl Iterator<Item = (&'a Assignment, Vec<String>)>,
) -> impl Iterator<Item = Vec<String>> {
    let mut counts = BTreeMap::<_, usize>::new();
    for (assignment, more) in instances {
        let machine = match (assignment.server(), &assignment.machine, assignment.reduced) {
            (Some(server), ..) => server,
            (None, None, _) => "nothing: stopped",
            (None, _, false) => "the robot",
            (None, _, true) => "the robot, reduced",
        };
        *counts.entry((&assignment.component, machine, more)).or_default() += 1;
    }
    counts.into_iter().map(|((component, machine, more), count)| {
        [
            vec![component.clone(), count.to_string(), machine.to_owned()],
            more,
        ]
        .concat()
    })
}

fn why(decision: &Decision) -> String {
    let assignment = &decision.assignment;
    let rejected = decision.rejected.iter().map(|(machine, obstacle)| {
        match assignment.robot.as_ref() == Some(machine) {
            true => format!("the robot: {obstacle}"),
            false => format!("{machine}: {obstacle}"),
        }
    });
    match decision.round_trip {
        _ if decision.critical => "safety-critical".to_owned(),
        _ if rejected.len() > 0 => rejected.collect::<Vec<_>>().join("; "),
        Some(seconds) if seconds > 0.0 => format!("best of its tiers, {:.1} ms away", seconds * 1e3),
        Some(_) if !assignment.reduced => "best of its tiers".to_owned(),
        _ => "the site has no machine of its tiers".to_owned(),
    }
}

/// The names of the components with a stopped instance.
fn stopped<'a>(assignments: impl Iterator<Item = &'a Assignment>) -> String {
    let mut names: Vec<&str> = assignments
        .filter(|one| one.machine.is_none())
        .map(|one| one.component.as_str())
        .collect();
    names.dedup();
    names.join(", ")
}
