//! `fleetctl health`.

use fleet_core::health::Restriction;
use serde_json::{Value, json};

use super::{Asker, Failure, show};
use crate::answers::{self, items};
use crate::ask::Verb;
use crate::names;
use crate::out::outln;

/// The arguments of `fleetctl health`.
#[derive(clap::Args, Clone)]
pub struct Health {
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
        // The fleet knows a long name only as a UUID.
        let known = names::id(name).map_or(name.clone(), names::name);
        let unknown = || {
            Failure::Refused(format!(
                "{name} reports no health: `fleetctl health` lists all that do"
            ))
        };
        let node = items(&health["nodes"])
            .find(|node| node["node"] == known)
            .ok_or_else(unknown)?;
        show::answer(node, json, show_node);
        text(&node["level"])
    } else {
        show::answer(&health, json, show_fleet);
        text(&health["fleet"]["level"])
    };
    match args.check && !matches!(level.as_str(), "OK" | "WARN") {
        true => Err(Failure::Refused(format!("the health is {level}"))),
        false => Ok(()),
    }
}

/// The leader's view. During an upgrade another orchestrator may be the only one that has a view.
fn ask(asker: &Asker) -> Result<Value, Failure> {
    let mut all = asker.all(Verb::Status, &json!({ "health": true }))?;
    all.retain(|status| status["health"].is_object());
    let too_old =
        || Failure::Refused("the orchestrators are of a build without health checks: upgrade them".into());
    let status = answers::best(&all).ok_or_else(too_old)?;
    let mut health = status["health"].clone();
    let is_unreported = |robot: &&Value| !items(&health["nodes"]).any(|node| node["node"] == **robot);
    health["unreported"] = items(&status["robots"])
        .map(|robot| &robot["robot"])
        .filter(is_unreported)
        .cloned()
        .collect();
    Ok(health)
}

fn show_fleet(health: &Value) {
    show_summary("fleet", &health["fleet"]);
    for (name, cell) in health["cells"].as_object().into_iter().flatten() {
        show_summary(&format!("cell {}", text(&name.as_str().into())), cell);
    }
    outln!("");
    let row = |node: &Value| {
        let problems = items(&node["checks"]).filter(|check| check["level"] != "OK");
        let problems = problems.map(|check| format!("{}: {}", text(&check["name"]), text(&check["message"])));
        let mut row = ["node", "tier", "cell", "level"]
            .map(|field| text(&node[field]))
            .to_vec();
        row.push(problems.chain(restriction(node)).collect::<Vec<_>>().join("; "));
        row
    };
    show::table(
        &["node", "tier", "cell", "level", "problems"],
        items(&health["nodes"]).map(row),
    );
    let unreported: Vec<String> = items(&health["unreported"]).map(text).collect();
    if !unreported.is_empty() {
        outln!(
            "\nno reports (switched off, or an earlier build): {}",
            unreported.join(", ")
        );
    }
}

fn show_summary(name: &str, summary: &Value) {
    let counts = ["ok", "warn", "error", "stale"].map(|level| format!("{} {level}", summary[level]));
    outln!("{name}: {} ({})", text(&summary["level"]), counts.join(", "));
}

fn show_node(node: &Value) {
    let restriction = restriction(node)
        .map(|text| format!(", {text}"))
        .unwrap_or_default();
    outln!("{}: {}{restriction}\n", text(&node["node"]), text(&node["level"]));
    let row = |check: &Value| {
        let details = check["values"].as_object().into_iter().flatten();
        let details: Vec<String> = details
            .map(|(key, value)| format!("{key} = {}", show::plain(value)))
            .collect();
        [
            &check["name"],
            &check["level"],
            &check["message"],
            &details.join(", ").into(),
        ]
        .map(text)
        .to_vec()
    };
    show::table(
        &["check", "level", "reading", "details"],
        items(&node["checks"]).map(row),
    );
}

fn restriction(node: &Value) -> Option<String> {
    let restriction: Restriction = serde_json::from_value(node["restriction"].clone()).ok()?;
    (!restriction.is_none()).then(|| restriction.to_string())
}

/// Text from another machine must not control the terminal.
fn text(value: &Value) -> String {
    show::plain(value).replace(char::is_control, " ")
}
