//! What `fleetctl settings` prints.

use std::collections::BTreeMap;

use fleet_core::UtcTime;
use fleet_core::settings::{FleetSettings, Parameters, Revision, Values, differences};
use serde::Serialize;

use crate::ctl::show;
use crate::fleet_settings::Exported;
use crate::fleet_settings::text::{self, from_item, from_value, named_key, show_key};
use crate::names;
use crate::out::outln;

/// The settings at one version.
#[derive(Serialize)]
struct Version<'a> {
    version: u64,
    stage: Option<&'a String>,
    values: BTreeMap<String, toml::Value>,
}

/// A key whose value differs between two versions.
#[derive(Serialize)]
pub(super) struct Difference {
    key: String,
    before: Option<toml::Value>,
    after: Option<toml::Value>,
}

/// Who made a version, and why.
#[derive(Serialize)]
struct HistoryRow {
    version: u64,
    at: String,
    who: String,
    stage: Option<String>,
    why: String,
}

/// The version that a robot runs, and the one that it should.
#[derive(Serialize)]
struct RobotRow<'a> {
    robot: &'a str,
    runs: Option<u64>,
    wanted: Option<u64>,
}

pub(super) fn title(settings: &FleetSettings) -> String {
    match settings.stage() {
        Some(group) => format!("version {}, staged to {group}", settings.version()),
        None => format!("version {}", settings.version()),
    }
}

pub(super) fn values(settings: &FleetSettings, version: u64, values: &Values, json: bool) {
    let stage = settings
        .revision(version)
        .and_then(|revision| revision.stage.as_ref());
    let items = values
        .iter()
        .map(|(key, item)| (show_key(key), from_item(key, item)));
    if json {
        return show::as_json(&Version {
            version,
            stage,
            values: items.collect(),
        });
    }
    outln!("# version {version}");
    stage.iter().for_each(|group| outln!("stage = {group:?}"));
    for (key, item) in values {
        outln!("{} = {}", named_key(key), from_item(key, item));
    }
}

pub(super) fn parameters(parameters: &Parameters, json: bool) {
    show::answer(&Exported::of(parameters), json, |_| {
        outln!("version {}", parameters.version());
        let rows = parameters.iter().map(|(name, value)| {
            let layer = parameters
                .layer(name)
                .map_or("default".into(), ToString::to_string);
            vec![
                name.into(),
                from_value(value).to_string(),
                names::readable(&layer),
            ]
        });
        show::table(&["name", "value", "layer"], rows);
    });
}

pub(super) fn diff(before: &Values, after: &Values) {
    for (key, old, new) in differences(before, after) {
        old.iter()
            .for_each(|item| outln!("- {} = {}", named_key(key), from_item(key, item)));
        new.iter()
            .for_each(|item| outln!("+ {} = {}", named_key(key), from_item(key, item)));
    }
}

pub(super) fn difference_list(before: &Values, after: &Values) -> Vec<Difference> {
    differences(before, after)
        .map(|(key, old, new)| Difference {
            key: show_key(key),
            before: old.map(|item| from_item(key, item)),
            after: new.map(|item| from_item(key, item)),
        })
        .collect()
}

pub(super) fn change(before: &FleetSettings, after: &FleetSettings) {
    if before.stage() != after.stage() {
        before
            .stage()
            .iter()
            .for_each(|group| outln!("- stage = {group:?}"));
        after
            .stage()
            .iter()
            .for_each(|group| outln!("+ stage = {group:?}"));
    }
    diff(before.values(), after.values());
}

pub(super) fn history(settings: &FleetSettings, json: bool) {
    let row = |revision: &Revision| HistoryRow {
        version: revision.version,
        at: UtcTime::from_secs(revision.at.as_micros() / 1_000_000).to_string(),
        who: revision.who.clone(),
        stage: revision.stage.clone(),
        why: names::readable(&revision.why),
    };
    let cells = |row: HistoryRow| {
        vec![
            row.version.to_string(),
            row.at,
            row.who,
            show::plain(&row.stage),
            row.why,
        ]
    };
    list(
        &["version", "at", "who", "stage", "why"],
        settings.history().iter().map(row),
        cells,
        json,
    );
}

pub(super) fn status(settings: &FleetSettings, robots: &BTreeMap<String, Option<u64>>, json: bool) {
    let rows = robots.iter().map(|(name, runs)| {
        let wanted = text::robot(name)
            .ok()
            .map(|robot| settings.version_for(robot, settings.version()));
        RobotRow {
            robot: name,
            runs: *runs,
            wanted,
        }
    });
    let cells = |row: RobotRow<'_>| {
        vec![
            row.robot.to_owned(),
            show::plain(&row.runs),
            show::plain(&row.wanted),
        ]
    };
    list(&["robot", "runs", "wanted"], rows, cells, json);
}

fn list<T: Serialize>(
    head: &[&str],
    rows: impl Iterator<Item = T>,
    cells: impl Fn(T) -> Vec<String>,
    json: bool,
) {
    match json {
        true => show::as_json(&rows.collect::<Vec<_>>()),
        false => show::table(head, rows.map(cells)),
    }
}
