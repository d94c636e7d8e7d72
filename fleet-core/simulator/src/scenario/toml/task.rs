//! Tasks that are written one by one. Their short forms are spelt out here, for the reader that a site uses.

use fleet_core::{Load, RobotId, TaskId};
use fleet_site::tasks::{self, Context, Fields};
use serde_json::{Value, json};

use super::floor::{Zones, place};
use super::keys::TaskKeys;
use super::names::Names;
use super::values;
use crate::scenario::{TimedTask, Wrong};

/// The keys that only a scenario has. `name` stands for `id`.
const SHORT_FORMS: [&str; 4] = ["name", "at", "service", "load"];

struct TaskContext<'a> {
    id: TaskId,
    robots: &'a Names<'a>,
}

impl Context for TaskContext<'_> {
    /// The task names only itself so far.
    fn task(&self, _: &str) -> Result<TaskId, String> {
        Ok(self.id)
    }

    fn robot(&self, name: &str) -> Result<RobotId, String> {
        self.robots.robot("", name).map_err(|wrong| wrong.message)
    }
}

/// The task, without its predecessors and its team: those may be tasks that are not drawn yet.
pub(super) fn read(
    keys: &TaskKeys,
    zones: &Zones<'_>,
    robots: &Names<'_>,
    id: TaskId,
    number: usize,
) -> Result<TimedTask, Wrong> {
    let mut value = Value::Object(keys.others.clone());
    let usual = tasks::FIELDS.iter().copied().filter(|field| *field != "id");
    Fields::of(&value)?.only(&Vec::from_iter(SHORT_FORMS.into_iter().chain(usual)))?;
    let known_at = keys.at.unwrap_or(0.0);
    let at = values::seconds("at", known_at)?;
    let name = match &keys.name {
        Some(name) => values::task_name("name", name)?,
        None => format!("task-{number}"),
    };
    value["id"] = name.as_str().into();
    value["stops"] = stops(keys, zones)?.into();
    values::abilities("needs", &keys.needs)?;
    value["needs"] = keys.needs.clone().into();
    let release = keys.release.or(Some(known_at));
    for (key, seconds) in [
        ("release", release),
        ("due", keys.due),
        ("deadline", keys.deadline),
    ] {
        let Some(seconds) = seconds else { continue };
        // JSON would turn what is not finite into null.
        if values::seconds(key, seconds)?.as_micros() < at.as_micros() && key != "release" {
            return Err(Wrong::new(
                key,
                "must not be before `at`, when the task becomes known",
            ));
        }
        value[key] = seconds.into();
    }
    let task = tasks::task_with(&value, &TaskContext { id, robots })?;
    Ok(TimedTask { at, task, name })
}

fn stops(keys: &TaskKeys, zones: &Zones<'_>) -> Result<Vec<Value>, Wrong> {
    let mut stops = Vec::new();
    for (k, stop) in keys.stops.iter().enumerate() {
        let key = format!("stops[{k}]");
        let point = place(zones.regions, &key, &stop.spot)?;
        let (key, service) = match stop.service {
            Some(service) => (format!("{key}.service"), service),
            None => ("service".to_owned(), keys.service),
        };
        values::seconds(&key, service)?;
        let (action, parameters) = (&stop.action, &stop.parameters);
        // JSON would turn what is not finite into null.
        let given = parameters.iter().filter_map(toml::Value::as_table).flatten();
        let numbers = given.map(|(name, value)| (format!("parameters.{name}"), value.as_float()));
        let mut numbers = numbers.chain([("heading".into(), stop.heading)]);
        if let Some((name, _)) = numbers.find(|(_, number)| number.is_some_and(|it| !it.is_finite())) {
            let key = format!("stops[{k}].{name}");
            return Err(Wrong::new(key, "must be a finite number"));
        }
        let (x, y) = (point.x(), point.y());
        stops.push(json!({
            "x": x, "y": y, "heading": stop.heading, "service": service, "action": action, "parameters": parameters,
        }));
    }
    let load = values::load("load", &keys.load)?;
    match &mut stops[..] {
        [first, .., last] => {
            (first["load"], last["load"]) = (load.amounts().into(), (Load::ZERO - load).amounts().into())
        }
        _ if keys.load.is_empty() => {}
        _ => {
            return Err(Wrong::new(
                "load",
                "is taken from the first stop to the last: give two stops",
            ));
        }
    }
    Ok(stops)
}
