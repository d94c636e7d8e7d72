//! `fleetctl vda check`: tries one VDA 5050 vehicle, without a fleet.

mod departures;
mod motion;
mod probe;

use std::time::Duration;

use fleet_vda5050::{Address, Dialect, Factsheet, Version};
use serde::Serialize;

use super::{Failure, show};
use crate::out::outln;
use crate::setup::{Common, Settings};
use probe::Probe;

/// How long the vehicle is heard before it is asked anything, and while it is asked in one way.
const LISTEN: Duration = Duration::from_secs(2);
/// Seconds between two requests for the state, meanwhile.
const ASK: f64 = 0.25;
/// The standard wants a state at least so often, in seconds.
const LONGEST_SILENCE: f64 = 30.0;

/// The commands for VDA 5050 vehicles.
#[derive(clap::Subcommand)]
pub(crate) enum Vda {
    /// Try one vehicle: what it supports, where it departs from the standard, and the settings that suit it
    ///
    /// The vehicle is only asked for its state and its factsheet, unless you give --move. Exit codes: 0 it can work in a
    /// fleet; 1 it cannot; 2 wrong input; 3 no answer.
    Check(Check),
}

#[derive(clap::Args)]
pub(crate) struct Check {
    /// The vehicle, as its topics name it
    #[arg(value_name = "MANUFACTURER/SERIAL")]
    vehicle: String,
    /// The broker, as mqtt://HOST:PORT; by default vda5050.broker of --config, which also has the login
    #[arg(long, value_name = "URL")]
    broker: Option<String>,
    /// THIS MOVES THE VEHICLE: to a place of --map, or to X,Y, with a halt on the way, and back. Stop its gateway first
    #[arg(long = "move", value_name = "PLACE", allow_hyphen_values = true)]
    goal: Option<String>,
}

/// What was found.
#[derive(Default, Serialize)]
struct Report {
    vehicle: String,
    supports: Vec<String>,
    departures: Vec<String>,
    /// What keeps the vehicle from work.
    problems: Vec<String>,
    /// The text for the settings file.
    settings: String,
}

pub(super) fn run(
    Vda::Check(check): &Vda,
    common: &Common,
    json: bool,
    timeout: Option<Duration>,
) -> Result<(), Failure> {
    let mut settings = Settings::read(common)?;
    settings.vda5050.broker = check.broker.clone().or(settings.vda5050.broker.take());
    let simulated =
        || Failure::Input("vda5050.broker: is `simulated`, so there is no vehicle to try".to_owned());
    let broker = settings.vda5050.broker()?.ok_or_else(simulated)?;
    let parts = check.vehicle.split_once('/');
    let (manufacturer, serial) =
        parts.ok_or_else(|| Failure::Input("name the vehicle as MANUFACTURER/SERIAL".to_owned()))?;
    let address = Address::new(manufacturer, serial).map_err(Failure::Input)?;
    let map = settings.open_map()?;
    let goal = check.goal.as_deref().map(|goal| motion::goal(goal, map.as_ref()));
    let goal = goal
        .transpose()
        .map_err(|error| Failure::Input(format!("--move: {error}")))?;
    let listed = settings
        .vda5050
        .vehicles()?
        .into_iter()
        .find(|it| it.address == address);
    let dialect = listed.map(|it| it.dialect).unwrap_or_default();

    let mut probe = Probe::open(&broker, address, dialect, map, timeout)?;
    let mut report = Report {
        vehicle: check.vehicle.clone(),
        ..Report::default()
    };
    let dialect = find_dialect(&mut probe, &mut report)?;
    report
        .departures
        .extend(departures::find(&probe.heard, dialect.version));
    report
        .problems
        .extend(probe.vehicle.trouble().map(|it| it.to_string()));
    describe(probe.factsheet().unwrap_or_default(), &mut report);
    match goal {
        Some(goal) if report.problems.is_empty() => {
            let problem = motion::try_out(&mut probe, goal, &mut report.supports, &mut report.departures);
            report.problems.extend(problem.err());
        }
        _ => {}
    }
    report.settings = settings_for(manufacturer, serial, &probe);
    probe.close();
    show::answer(&report, json, print);
    match report.problems.is_empty() {
        true => Ok(()),
        false => Err(Failure::Refused(
            "the vehicle cannot work in a fleet as it is".to_owned(),
        )),
    }
}

/// Finds the topics, the version and the spelling to which the vehicle answers, and leaves the probe with them.
fn find_dialect(probe: &mut Probe, report: &mut Report) -> Result<Dialect, Failure> {
    let mut dialect = probe.dialect.clone();
    let unasked = probe.count_states(&dialect, 0.0, LISTEN)?;
    let told = probe.heard.told();
    if let Some((prefix, version)) = told.clone() {
        dialect.version = version.unwrap_or(dialect.version);
        dialect.prefix = Some(prefix).filter(|prefix| prefix != dialect.version.prefix());
    }
    let mut ways = vec![
        (dialect.version, dialect.aliases),
        (dialect.version, Some(dialect.version != Version::V2_0)),
    ];
    ways.extend(told.is_none().then_some((Version::V3_0, None)));
    for (version, aliases) in ways {
        let mut tried = dialect.clone();
        (tried.version, tried.aliases) = (version, aliases);
        if probe.count_states(&tried, ASK, LISTEN)? >= unasked + 3 {
            report
                .supports
                .push(format!("VDA 5050 {version}, and stateRequest"));
            return probe.use_dialect(tried);
        }
    }
    report
        .departures
        .push("it does not answer stateRequest".to_owned());
    dialect.poll = 0.0;
    if unasked < 2 {
        dialect.silence = dialect.silence.max(LONGEST_SILENCE + 5.0);
    }
    if !probe.heard.has_state() {
        let seconds = dialect.silence;
        eprintln!(
            "{} has sent no state yet: waits for up to {seconds} s",
            report.vehicle
        );
    }
    probe.use_dialect(dialect)
}

fn describe(factsheet: Factsheet, report: &mut Report) {
    if factsheet == Factsheet::default() {
        report
            .departures
            .push("it has no factsheet, or an empty one: set `speed`, `capacity` and its actions".to_owned());
    }
    let list = |kinds: &[String]| Some(kinds.join(", ")).filter(|list| !list.is_empty());
    let told = [
        factsheet.speed.map(|speed| format!("a speed of {speed} m/s")),
        factsheet.load_mass.map(|mass| format!("loads of {mass} kg")),
        list(&factsheet.node_actions).map(|list| format!("at nodes: {list}")),
        list(&factsheet.instant_actions).map(|list| format!("at once: {list}")),
    ];
    report.supports.extend(told.into_iter().flatten());
}

fn settings_for(manufacturer: &str, serial: &str, probe: &Probe) -> String {
    let (quoted, dialect, usual) = (toml::Value::from, &probe.dialect, Dialect::default());
    let lines = [
        Some(format!(
            "[[vda5050.vehicles]]\nmanufacturer = {}\nserials = [{}]",
            quoted(manufacturer),
            quoted(serial)
        )),
        Some(format!("dialect.version = \"{}\"", dialect.version)),
        dialect
            .prefix
            .as_deref()
            .map(|prefix| format!("dialect.prefix = {}", quoted(prefix))),
        dialect
            .aliases
            .map(|aliases| format!("dialect.aliases = {aliases}")),
        (!dialect.pause).then(|| "dialect.pause = false".to_owned()),
        (dialect.poll != usual.poll).then(|| format!("dialect.poll = {:?}", dialect.poll)),
        (dialect.silence != usual.silence).then(|| format!("dialect.silence = {:?}", dialect.silence)),
        Some(
            "# Many vehicles refuse an action without parameters. Give those that the layout lacks:"
                .to_owned(),
        ),
        Some(
            "# dialect.actions.pick.parameters = { stationType = \"floor\", loadType = \"EPAL\" }".to_owned(),
        ),
        Some(
            "# dialect.actions.drop.parameters = { stationType = \"floor\", loadType = \"EPAL\" }".to_owned(),
        ),
    ];
    Vec::from_iter(lines.into_iter().flatten()).join("\n")
}

fn print(report: &Report) {
    for (title, lines) in [
        ("supports", &report.supports),
        ("departs from the standard", &report.departures),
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
