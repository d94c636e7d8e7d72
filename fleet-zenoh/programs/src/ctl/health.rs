//! `fleetctl health`.

use fleet_core::health::{Level, Status as Check};
use fleet_site::protocol::{self, GetStatus, HealthSummary, NodeHealth, Status};
use serde::Serialize;

use super::{Asker, Failure, show};
use crate::names;
use crate::out::outln;

/// The arguments of `fleetctl health`.
#[derive(clap::Args, Clone)]
pub(crate) struct Health {
    /// Show all checks of this robot or other program
    #[arg(value_name = "NODE")]
    node: Option<String>,
    /// Exit with 1 if the level is ERROR or STALE
    #[arg(long)]
    check: bool,
}

pub(super) fn run(asker: &Asker, args: &Health, json: bool) -> Result<(), Failure> {
    let health = ask(asker)?;
    let level = if let Some(name) = &args.node {
        // The answer has the id of a long name.
        let known = names::id(name).map_or(name.clone(), names::name);
        let unknown = || {
            Failure::Refused(format!(
                "{name} reports no health: `fleetctl health` lists all that do"
            ))
        };
        let node = health
            .nodes
            .iter()
            .find(|node| node.node == known)
            .ok_or_else(unknown)?;
        show::answer(node, json, show_node);
        node.level
    } else {
        show::answer(&health, json, show_fleet);
        health.fleet.level
    };
    match args.check && !matches!(level, Some(Level::Ok | Level::Warn)) {
        true => Err(Failure::Refused(format!("the health is {}", text(&level)))),
        false => Ok(()),
    }
}

/// The leader's view. During an upgrade another orchestrator may be the only one that has a view.
fn ask(asker: &Asker) -> Result<protocol::Health, Failure> {
    let mut question = GetStatus::default();
    question.health = true;
    let all = asker.all(&question)?;
    let best = Status::best(
        all.iter()
            .map(|status| &**status)
            .filter(|status| status.health.is_some()),
    );
    let Some(Status {
        health: Some(health),
        robots,
        ..
    }) = best
    else {
        let message = "the orchestrators are of a build without health checks: upgrade them";
        return Err(Failure::Refused(message.into()));
    };
    let is_unreported = |robot: &String| health.nodes.iter().all(|node| node.node != *robot);
    let mut answer = health.clone();
    answer.unreported = Some(
        robots
            .iter()
            .map(|robot| robot.robot.clone())
            .filter(is_unreported)
            .collect(),
    );
    Ok(answer)
}

fn show_fleet(health: &protocol::Health) {
    show_summary("fleet", &health.fleet);
    for (name, cell) in &health.cells {
        show_summary(&format!("cell {}", text(name)), cell);
    }
    outln!("");
    let row = |node: &NodeHealth| {
        let problems = node.checks.iter().filter(|check| check.level != Level::Ok);
        let problems = problems.map(|check| format!("{}: {}", text(&check.name), text(&check.message)));
        let problems = problems.chain(restriction(node)).collect::<Vec<_>>().join("; ");
        vec![
            text(&node.node),
            text(&node.tier),
            text(&node.cell),
            text(&node.level),
            problems,
        ]
    };
    show::table(
        &["node", "tier", "cell", "level", "problems"],
        health.nodes.iter().map(row),
    );
    let unreported: Vec<String> = health.unreported.iter().flatten().map(text).collect();
    if !unreported.is_empty() {
        outln!("\nno reports (switched off): {}", unreported.join(", "));
    }
}

fn show_summary(name: &str, summary: &HealthSummary) {
    let HealthSummary {
        level,
        ok,
        warn,
        error,
        stale,
        ..
    } = summary;
    outln!(
        "{name}: {} ({ok} ok, {warn} warn, {error} error, {stale} stale)",
        text(level)
    );
}

fn show_node(node: &NodeHealth) {
    let restriction = restriction(node)
        .map(|text| format!(", {text}"))
        .unwrap_or_default();
    outln!("{}: {}{restriction}\n", text(&node.node), text(&node.level));
    let row = |check: &Check| {
        let details: Vec<String> = check
            .values
            .iter()
            .map(|(key, value)| format!("{key} = {value}"))
            .collect();
        vec![
            text(&check.name),
            text(&check.level),
            text(&check.message),
            text(&details.join(", ")),
        ]
    };
    show::table(
        &["check", "level", "reading", "details"],
        node.checks.iter().map(row),
    );
}

fn restriction(node: &NodeHealth) -> Option<String> {
    let restriction = node.restriction.as_ref()?;
    (!restriction.is_none()).then(|| restriction.to_string())
}

/// Text from another machine must not control the terminal.
fn text(value: &impl Serialize) -> String {
    show::plain(value).replace(char::is_control, " ")
}
