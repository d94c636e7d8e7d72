//! The report of a real run. The event log fills the same [`RunLog`](super::RunLog) that a simulation fills.

mod conditions;
mod feed;
mod roster;
mod site;
mod timeline;

use std::path::Path;
use std::time::Duration;

use feed::Feed;
use fleet_files::moment::{Calendar, TimeZone};
use fleet_site::events::History;
use roster::Roster;
use serde_json::Value;

use super::log::BodyLog;
use crate::report::{Fact, Report, write_of_site};

/// The longest period of one report.
const MAX_DAYS: f64 = 31.0;
/// Rows of the summary that need the simulator's view of all nodes.
const SIMULATED_ONLY: [&str; 3] = ["promises broken", "copies lost", "computing an award"];

/// Writes the report of `history` as an HTML page, with the names of the site's places and its clock in `zone`.
///
/// # Errors
/// As [`tell_history`], or if the file cannot be written.
pub fn write_history(path: &Path, history: &History, zone: &TimeZone) -> Result<(), String> {
    let (mut report, resources) = tell_history(history)?;
    let (start, calendar) = (history.lines[0].at, Calendar::today(zone.clone()));
    report
        .facts
        .insert(0, Fact::new("start", calendar.show((start * 1e6) as i64)));
    let clock = site::clock(start, report.duration, zone);
    if clock.is_some() {
        report.facts.insert(1, Fact::new("clock", calendar.zone()));
    }
    write_of_site(path, &report, resources, Some(site::describe(history, clock)))
        .map_err(|error| format!("{}: {error}", path.display()))
}

/// Returns the report of `history`, and the story of its resources. Its times count from the first line.
///
/// # Errors
/// If the history is empty, or longer than 31 days.
pub fn tell_history(history: &History) -> Result<(Report, Option<Value>), String> {
    let (first, last) = history
        .lines
        .first()
        .zip(history.lines.last())
        .ok_or("the log has no events in this period")?;
    let (end, days) = (last.at - first.at, (last.at - first.at) / 86_400.0);
    if days > MAX_DAYS {
        return Err(format!(
            "the log spans {days:.0} days: choose at most {MAX_DAYS} with --from and --until"
        ));
    }
    let (roster, log) =
        Roster::of(history, first.at).map_err(|invalid| format!("the log has a wrong value: {invalid}"))?;
    let mut feed = Feed::new(&roster, log);
    history.lines.iter().for_each(|line| _ = feed.line(line));
    let mut log = feed.finish(end);
    log.resources = conditions::resources(history, &roster);
    log.notes.extend(conditions::notes(history, first.at));
    log.notes.sort_by(|a, b| a.0.total_cmp(&b.0));
    let complete = log.lifecycles.iter().all(|lifecycle| lifecycle.ended.is_some());
    let metres: Vec<f64> = log.bodies.iter().map(metres).collect();
    let results = log.results(end, complete, &metres, Duration::ZERO);
    let header = history.header.as_ref();
    let map = header.and_then(|header| header.map.as_ref()?.grid());
    let fleet = header.map_or("", |header| &header.fleet);
    let mut report = log.report(fleet, map.as_ref(), &metres, &results);
    for group in &mut report.summary {
        group
            .rows
            .retain(|row| !SIMULATED_ONLY.contains(&row.label.as_str()));
    }
    // The ids were made up by the roster.
    report
        .robots
        .iter_mut()
        .for_each(|robot| robot.id.clone_from(&robot.name));
    report
        .tasks
        .iter_mut()
        .for_each(|task| task.id.clone_from(&task.name));
    site::place(&mut report, history);
    site::name(&mut report, history);
    report.facts = facts(history);
    report.summary.extend(conditions::rollouts(history));
    Ok((report, log.resources.story()))
}

fn facts(history: &History) -> Vec<Fact> {
    let mut facts = vec![
        Fact::new("source", "event log"),
        Fact::new("positions", "from heartbeats"),
        Fact::new(
            "messages",
            "from and to one orchestrator; only the latter count as delivered",
        ),
    ];
    facts.extend(history.damage.iter().map(|damage| Fact::new("damage", damage)));
    facts
}

fn metres(body: &BodyLog) -> f64 {
    let steps = body.keyframes.windows(2);
    steps.fold(0.0, |sum, pair| {
        sum + (pair[1][1] - pair[0][1]).hypot(pair[1][2] - pair[0][2])
    })
}
