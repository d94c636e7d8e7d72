//! What `fleetctl settings` prints.

use std::collections::BTreeMap;

use fleet_core::UtcTime;
use fleet_core::settings::{FleetSettings, Parameters, Revision, Values, differences};
use serde_json::{Value, json};

use crate::ctl::show;
use crate::fleet_settings::parameters_json;
use crate::fleet_settings::text::{self, from_item, from_value, show_key};
use crate::names;
use crate::out::outln;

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
    let items = values.iter().map(|(key, item)| (show_key(key), from_item(item)));
    if json {
        let values: BTreeMap<_, _> = items.collect();
        return outln!(
            "{}",
            json!({ "version": version, "stage": stage, "values": values })
        );
    }
    outln!("# version {version}");
    stage.iter().for_each(|group| outln!("stage = {group:?}"));
    items.for_each(|(key, item)| outln!("{key} = {item}"));
}

pub(super) fn parameters(parameters: &Parameters, json: bool) {
    show::answer(&parameters_json(parameters), json, |_| {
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
            .for_each(|item| outln!("- {} = {}", show_key(key), from_item(item)));
        new.iter()
            .for_each(|item| outln!("+ {} = {}", show_key(key), from_item(item)));
    }
}

pub(super) fn diff_json(before: &Values, after: &Values) -> Value {
    differences(before, after)
        .map(|(key, old, new)| json!({ "key": show_key(key), "before": old.map(from_item), "after": new.map(from_item) }))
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
    let row = |Revision {
                   version,
                   at,
                   who,
                   why,
                   stage,
                   ..
               }: &Revision| {
        let at = UtcTime::from_secs(at.as_micros() / 1_000_000).to_string();
        json!({ "version": version, "at": at, "who": who, "stage": stage, "why": names::readable(why) })
    };
    list(
        &["version", "at", "who", "stage", "why"],
        settings.history().iter().map(row),
        json,
    );
}

pub(super) fn status(settings: &FleetSettings, robots: &BTreeMap<String, Option<u64>>, json: bool) {
    let rows = robots.iter().map(|(name, runs)| {
        let wanted = text::robot(name)
            .ok()
            .map(|robot| settings.version_for(robot, settings.version()));
        json!({ "robot": name, "runs": runs, "wanted": wanted })
    });
    list(&["robot", "runs", "wanted"], rows, json);
}

fn list(head: &[&str], rows: impl Iterator<Item = Value>, json: bool) {
    match json {
        true => outln!("{}", rows.collect::<Value>()),
        false => show::table(
            head,
            rows.map(|row| head.iter().map(|field| show::plain(&row[field])).collect()),
        ),
    }
}
