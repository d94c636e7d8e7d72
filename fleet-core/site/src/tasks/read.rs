//! From a JSON object to a task, with the path of what is wrong.

use std::time::Duration;

use fleet_core::{Ability, Load, Place, Stop, Task, TaskSpec};
use fleet_files::moment::{Calendar, TimeZone};
use serde_json::Value;

use super::action;
use super::context::Context;
use super::fields::{Fields, keyword};
use crate::{Wrong, names};

/// The fields of a task.
pub const FIELDS: &[&str] = &[
    "id",
    "stops",
    "release",
    "due",
    "deadline",
    "priority",
    "needs",
    "robot",
    "after",
    "team",
    "assurance",
    "on_loss",
    "alone",
    "interruptible",
    "note",
];
const STOP: [&str; 8] = [
    "x",
    "y",
    "site",
    "service",
    "load",
    "action",
    "parameters",
    "heading",
];

/// The task that `value` describes. Moments without a zone are of this machine's.
///
/// # Errors
/// Names the first field that is unknown, missing or wrong.
pub fn task(value: &Value) -> Result<Task, Wrong> {
    task_in(value, &Calendar::today(TimeZone::system()))
}

/// Reads a task from JSON. Moments without a zone or a day take them from `calendar`.
///
/// # Errors
/// Names the first field that is unknown, missing or wrong.
pub fn task_in(value: &Value, calendar: &Calendar) -> Result<Task, Wrong> {
    task_with(value, calendar)
}

/// Reads a task from JSON. `context` says what its names and moments stand for.
///
/// # Errors
/// Names the first field that is unknown, missing or wrong.
pub fn task_with(value: &Value, context: &dyn Context) -> Result<Task, Wrong> {
    let fields = Fields::of(value)?;
    let task_id = |field: &str, name: &str| context.task(name).map_err(|error| Wrong::new(field, error));
    let moment = |field: &str| {
        let moment = fields.get(field).map(|value| context.moment(field, value));
        moment.transpose().map_err(|error| Wrong::new(field, error))
    };
    fields.only(FIELDS)?;
    let id = fields.name("id")?.ok_or_else(|| Wrong::new("id", "is missing"))?;
    let (mut stops, mut actions, mut headings) = (Vec::new(), Vec::new(), Vec::new());
    for (k, value) in fields.list("stops")?.iter().enumerate() {
        let within = |wrong: Wrong| wrong.within(format_args!("stops[{k}]"));
        stops.push(stop(value).map_err(within)?);
        actions.extend(action::of_stop(value).map_err(within)?.map(|action| (k, action)));
        let heading = Fields::of(value)?.number("heading").map_err(within)?;
        headings.extend(heading.map(|radians| (k, radians)));
    }
    let mut spec = TaskSpec::new(task_id("id", &id)?, stops);
    spec.release = moment("release")?;
    spec.due = moment("due")?;
    spec.deadline = moment("deadline")?;
    spec.priority = fields.choice("priority")?.unwrap_or_default();
    for need in fields.texts("needs")? {
        spec.needs
            .insert(Ability::new(need).map_err(|invalid| Wrong::new("needs", invalid.problem))?);
    }
    if let Some(robot) = fields.name("robot")? {
        spec = spec.only_for(
            context
                .robot(&robot)
                .map_err(|error| Wrong::new("robot", error))?,
        );
    }
    for (field, place) in [("after", &mut spec.after), ("team", &mut spec.team)] {
        for name in fields.names(field)? {
            place.push(task_id(field, &name)?);
        }
    }
    spec.assurance = fields.choice("assurance")?.unwrap_or_default();
    spec.on_loss = fields.choice("on_loss")?.unwrap_or_default();
    spec.alone = fields.choice("alone")?.unwrap_or_default();
    spec.note = fields.text("note")?.unwrap_or_default().into();
    if let Some(action) = spec.needs.iter().find_map(Ability::action) {
        let message = format_args!("cannot name the action {action}: give it as `action` of its stop");
        return Err(Wrong::new("needs", message));
    }
    let mut task = Task::new(spec)?;
    for (stop, action) in actions {
        task = task.with_action(stop, action)?;
    }
    for (stop, radians) in headings {
        task = task.with_heading(stop, radians)?;
    }
    let interruptible = interruptible_stops(&fields, task.stops().len())?;
    Ok(names::give(task.interruptible(interruptible)?, &id)?)
}

/// Reads how many of the first of a task's `stops` may be interrupted. Tables have the value as text.
fn interruptible_stops(fields: &Fields<'_>, stops: usize) -> Result<usize, Wrong> {
    let Some(value) = fields.get("interruptible") else {
        return Ok(0);
    };
    let word = value.as_str().map_or_else(|| value.to_string(), keyword);
    match word.as_str() {
        "true" | "yes" => Ok(stops),
        "false" | "no" => Ok(0),
        number => number.parse().ok().filter(|number| *number <= stops).ok_or_else(|| {
            let message = format_args!(
                "must be true, false, or how many of the first stops may be interrupted (at most {stops}), but is {word:.64}"
            );
            Wrong::new("interruptible", message)
        }),
    }
}

fn stop(value: &Value) -> Result<Stop, Wrong> {
    let fields = Fields::of(value)?;
    fields.only(&STOP)?;
    let place = match (fields.number("x")?, fields.number("y")?, fields.number("site")?) {
        (Some(x), Some(y), None) => Place::at(x, y),
        (None, None, Some(site)) if site >= 0.0 && site <= f64::from(u32::MAX) && site.fract() == 0.0 => {
            Place::Site(site as u32)
        }
        (None, None, Some(_)) => return Err(Wrong::new("site", "must be the number of a place, 0 or more")),
        (None, Some(_), None) => return Err(Wrong::new("x", "is missing")),
        (Some(_), None, None) => return Err(Wrong::new("y", "is missing")),
        (None, None, None) => return Err(Wrong::new("x", "is missing: give x and y, or site")),
        _ => return Err(Wrong::new("site", "cannot be combined with x and y")),
    };
    let service = fields.number("service")?.unwrap_or(0.0);
    let service = Duration::try_from_secs_f64(service).map_err(|_| {
        Wrong::new(
            "service",
            format_args!("must be seconds, 0 or more, but is {service}"),
        )
    })?;
    let mut amounts = Vec::new();
    for value in fields.list("load")? {
        amounts.push(
            value
                .as_f64()
                .ok_or_else(|| Wrong::new("load", "must be a list of numbers"))?,
        );
    }
    let load = Load::new(&amounts).map_err(|invalid| Wrong::new("load", invalid.problem))?;
    Ok(Stop::at(place).lasting(service).loading(load))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tasks::json;

    fn read(text: &str) -> Result<Task, String> {
        task(&serde_json::from_str(text).unwrap()).map_err(|wrong| wrong.to_string())
    }

    #[test]
    fn what_is_written_is_read_again() {
        let text = r#"{"id":"a","stops":[{"x":1.5,"y":2,"service":3.25,"load":[2]},{"site":7,"load":[-2]}],
            "release":1790000000.5,"due":1790000020,"deadline":1790000030,"priority":"high","needs":["lift"],"robot":"robot-3","after":["b"],
            "assurance":"best-effort","on_loss":"ask","alone":"retreat","note":"with care"}"#;
        let first = read(text).unwrap();
        assert_eq!(task(&json(&first)), Ok(first));
    }

    #[test]
    fn what_programs_write_in_other_ways_means_the_same() {
        let clean = r#"{"id":"7","stops":[{"x":1,"y":2}],"due":1797602400,"priority":"high","after":["6"]}"#;
        let other =
            r#"{"id":7,"stops":[{"x":1,"y":2}],"due":"2026-12-18T14:00:00Z","priority":"High","after":[6]}"#;
        assert_eq!(read(other), read(clean));
    }

    #[test]
    fn what_is_wrong_is_named_by_its_path() {
        for (text, field) in [
            ("[]", "must be an object"),
            (r#"{"stops":[]}"#, "id: is missing"),
            (r#"{"id":"a"}"#, "stops: must not be empty"),
            (r#"{"id":"a*b","stops":[{"x":0,"y":0}]}"#, "id: "),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0},{"x":1}]}"#,
                "stops[1].y: is missing",
            ),
            (
                r#"{"id":"a","stops":[{"x":"1","y":0}]}"#,
                "stops[0].x: must be a number",
            ),
            (
                r#"{"id":"a","stops":[{"x":1e30,"y":0}]}"#,
                "stops[0].x: must be from",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0,"service":-3}]}"#,
                "stops[0].service: ",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0}],"priority":"mad"}"#,
                "priority: unknown variant `mad`",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0}],"urgent":1}"#,
                "urgent: is unknown",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0}],"needs":[1]}"#,
                "needs[0]: must be a text",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0}],"due":900}"#,
                "due: 900 seconds since 1970 would be in the year 1970",
            ),
            (
                r#"{"id":"a","stops":[{"x":0,"y":0}],"due":1790000001,"release":1790000002}"#,
                "due: ",
            ),
        ] {
            let error = read(text).unwrap_err();
            assert!(error.starts_with(field), "{text}: {error}");
        }
    }
}
