//! `fleetctl vda check`: tries one vehicle, and reports what it has found.

use std::time::Duration;

use fleet_core::Action;
use fleet_vda5050::{Factsheet, State};
use serde::Serialize;

use super::target::{Target, place};
use super::{departures, dialects, motion};
use crate::ctl::{Failure, show};
use crate::out::outln;
use crate::setup::Settings;

#[derive(clap::Args)]
pub(crate) struct Check {
    #[command(flatten)]
    target: Target,
    /// THIS MOVES THE VEHICLE: to a place of --map, or to X,Y, with a halt on the way, and back. Stop its gateway first
    #[arg(long = "move", value_name = "PLACE", allow_hyphen_values = true)]
    goal: Option<String>,
    /// THE VEHICLE DOES THESE ACTIONS at the place of --move, one after the other, such as pick,drop
    #[arg(long, value_name = "NAMES", value_delimiter = ',', requires = "goal")]
    actions: Vec<String>,
}

/// What was found.
#[derive(Default, Serialize)]
struct Report {
    vehicle: String,
    #[serde(flatten)]
    found: motion::Findings,
    /// What keeps the vehicle from work.
    problems: Vec<String>,
    /// The text for the settings file.
    settings: String,
}

pub(super) fn run(
    check: &Check,
    settings: Settings,
    json: bool,
    timeout: Option<Duration>,
) -> Result<(), Failure> {
    let map = settings.open_map()?;
    let goal = check.goal.as_deref().map(|goal| place(goal, map.as_ref()));
    let goal = goal
        .transpose()
        .map_err(|error| Failure::Input(format!("--move: {error}")))?;
    let actions: Result<Vec<Action>, _> = check.actions.iter().map(|name| Action::new(name)).collect();
    let actions = actions.map_err(|invalid| Failure::Input(format!("--actions: {}", invalid.problem)))?;
    let has_nodes = map.as_ref().is_some_and(|map| !map.track().nodes.is_empty());
    let cuts_edges = settings
        .traffic
        .as_ref()
        .is_some_and(|it| it.whole_edges == Some(false));

    let mut probe = check.target.open(settings, map, timeout)?;
    probe.level = goal.as_ref().and_then(|goal| goal.level.clone());
    let mut report = Report {
        vehicle: check.target.vehicle.clone(),
        ..Report::default()
    };
    let found = &mut report.found;
    match dialects::find(&mut probe)? {
        true => found
            .supports
            .push(format!("VDA 5050 {}, and stateRequest", probe.dialect.version)),
        false => found
            .departures
            .push("it does not answer stateRequest".to_owned()),
    }
    found
        .departures
        .extend(departures::find(&probe.heard, probe.dialect.version));
    report
        .problems
        .extend(probe.vehicle.trouble().map(|it| it.to_string()));
    if has_nodes && cuts_edges {
        let problem = "traffic.whole_edges is false, so it would get nodes that its layout lacks, which this check does not try";
        report.problems.push(problem.to_owned());
    }
    if probe.map.as_ref().is_some_and(|map| map.abilities().len() > 1) && probe.dialect.layout_type.is_none()
    {
        let problem = "the layout has edges for several types: name its own as dialect.layout_type, in the file of --config";
        report.problems.push(problem.to_owned());
    }
    describe(probe.factsheet().unwrap_or_default(), found);
    match goal {
        Some(goal) if report.problems.is_empty() => {
            report
                .problems
                .extend(motion::try_out(&mut probe, goal.point, &actions, found).err());
        }
        _ => found.untried.push("orders: give --move".to_owned()),
    }
    report.settings = dialects::as_settings(check.target.parts()?, &probe.dialect);
    let state = probe
        .heard
        .latest
        .get("state")
        .and_then(|it| State::read(&it.payload).ok());
    if let Some(state) = state.filter(|it| probe.vehicle.state().is_none() && !it.lacks().is_empty()) {
        report.settings += &format!(
            "\n# Only if its maker says that these keys are harmless when missing:\n# dialect.omits = {:?}",
            state.lacks()
        );
    }
    if has_nodes {
        report.settings += "\n# Orchestrators whose file lacks [vda5050] need traffic.whole_edges = true.";
    }
    probe.close();
    show::answer(&report, json, print);
    match report.problems.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(
            "the vehicle cannot work in a fleet as it is".to_owned(),
        )),
    }
}

fn describe(factsheet: Factsheet, found: &mut motion::Findings) {
    if factsheet == Factsheet::default() {
        let what = "it has no factsheet, or an empty one: set `speed`, `capacity`, `radius` and its actions";
        found.departures.push(what.to_owned());
    }
    let list = |kinds: &[String]| Some(kinds.join(", ")).filter(|list| !list.is_empty());
    let told = [
        factsheet.speed.map(|speed| format!("a speed of {speed} m/s")),
        factsheet
            .braking
            .map(|braking| format!("braking at {braking} m/s²")),
        factsheet
            .radius
            .map(|radius| format!("turning within a radius of {radius:.2} m")),
        factsheet.load_mass.map(|mass| format!("loads of {mass} kg")),
        list(&factsheet.node_actions).map(|list| format!("at nodes: {list}")),
        list(&factsheet.instant_actions).map(|list| format!("at once: {list}")),
    ];
    found.supports.extend(told.into_iter().flatten());
}

fn print(report: &Report) {
    for (title, lines) in [
        ("supports", &report.found.supports),
        ("departs from the standard", &report.found.departures),
        ("was not tried with", &report.found.untried),
        ("cannot work", &report.problems),
    ] {
        if !lines.is_empty() {
            outln!("{} {title}:", report.vehicle);
            lines.iter().for_each(|line| outln!("  {line}"));
        }
    }
    outln!("settings that suit it:");
    report.settings.lines().for_each(|line| outln!("  {line}"));
}
