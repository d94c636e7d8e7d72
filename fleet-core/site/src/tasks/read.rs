//! From a JSON object to a task, with the path of what is wrong.

use std::borrow::Cow;
use std::time::Duration;

use fleet_core::{Ability, Load, Place, RobotId, Stop, Task, TaskId, TaskSpec, UtcTime};
use fleet_files::moment::{self, Calendar, TimeZone};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::{Wrong, names};

const TASK: [&str; 14] = [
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
    "note",
];
const STOP: [&str; 5] = ["x", "y", "site", "service", "load"];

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
    let fields = Fields::of(value)?;
    fields.only(&TASK)?;
    let id = fields.name("id")?.ok_or_else(|| Wrong::new("id", "is missing"))?;
    let mut stops = Vec::new();
    for (k, value) in fields.list("stops")?.iter().enumerate() {
        stops.push(stop(value).map_err(|wrong| wrong.within(format_args!("stops[{k}]")))?);
    }
    let mut spec = TaskSpec::new(task_id("id", &id)?, stops);
    spec.release = fields.moment("release", calendar)?;
    spec.due = fields.moment("due", calendar)?;
    spec.deadline = fields.moment("deadline", calendar)?;
    spec.priority = fields.choice("priority")?.unwrap_or_default();
    for need in fields.texts("needs")? {
        spec.needs
            .insert(Ability::new(need).map_err(|invalid| Wrong::new("needs", invalid.problem))?);
    }
    if let Some(robot) = fields.name("robot")? {
        let id = names::id(&robot).map_err(|error| Wrong::new("robot", error))?;
        spec = spec.only_for(RobotId::from_u128(id));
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
    Ok(Task::new(spec)?)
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
        _ => return Err(Wrong::new("site", "goes without x and y")),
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

fn task_id(field: &str, text: &str) -> Result<TaskId, Wrong> {
    let id = names::id(text).map_err(|error| Wrong::new(field, error))?;
    Ok(TaskId::from_u128(id))
}

/// The fields of a JSON object.
#[derive(Debug)]
pub struct Fields<'a>(&'a Map<String, Value>);

impl<'a> Fields<'a> {
    /// Returns the fields of `value`, which must be a JSON object.
    ///
    /// # Errors
    /// If it is no object.
    pub fn of(value: &'a Value) -> Result<Self, Wrong> {
        value
            .as_object()
            .map(Fields)
            .ok_or_else(|| Wrong::new("", format_args!("must be an object, but is {}", kind(value))))
    }

    /// Checks that the object has no fields but the `known` ones.
    ///
    /// # Errors
    /// Names the first that is none of `known`.
    pub fn only(&self, known: &[&str]) -> Result<(), Wrong> {
        match self.0.keys().find(|key| !known.contains(&key.as_str())) {
            Some(key) => Err(Wrong::new(
                key.chars().take(64).collect::<String>(),
                format_args!("is unknown: there are {}", known.join(", ")),
            )),
            None => Ok(()),
        }
    }

    /// Returns a field, or `None` if it is missing or null.
    pub fn get(&self, field: &str) -> Option<&'a Value> {
        self.0.get(field).filter(|value| !value.is_null())
    }

    /// Returns a field that must be a string, or `None` if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn text(&self, field: &str) -> Result<Option<&'a str>, Wrong> {
        let wrong = |value| Wrong::new(field, format_args!("must be a text, but is {}", kind(value)));
        self.get(field)
            .map(|value| value.as_str().ok_or_else(|| wrong(value)))
            .transpose()
    }

    /// Returns a field that must be a number, or `None` if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn number(&self, field: &str) -> Result<Option<f64>, Wrong> {
        let wrong = |value| Wrong::new(field, format_args!("must be a number, but is {}", kind(value)));
        self.get(field)
            .map(|value| value.as_f64().ok_or_else(|| wrong(value)))
            .transpose()
    }

    /// Returns a field that must be a boolean, or `false` if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn flag(&self, field: &str) -> Result<bool, Wrong> {
        let wrong = |value| {
            Wrong::new(
                field,
                format_args!("must be true or false, but is {}", kind(value)),
            )
        };
        self.get(field)
            .map_or(Ok(false), |value| value.as_bool().ok_or_else(|| wrong(value)))
    }

    /// Returns a field that must be a list, or an empty list if it is missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn list(&self, field: &str) -> Result<&'a [Value], Wrong> {
        let wrong = |value| Wrong::new(field, format_args!("must be a list, but is {}", kind(value)));
        match self.get(field) {
            None => Ok(&[]),
            Some(value) => value.as_array().map(Vec::as_slice).ok_or_else(|| wrong(value)),
        }
    }

    /// Returns a field that must be a list of strings.
    ///
    /// # Errors
    /// If it is something else.
    pub fn texts(&self, field: &str) -> Result<Vec<&'a str>, Wrong> {
        self.items(field, Value::as_str)
    }

    /// The name of a task or robot. Some programs write one of digits as a number.
    pub(super) fn name(&self, field: &str) -> Result<Option<Cow<'a, str>>, Wrong> {
        match self.get(field).and_then(digits) {
            Some(name) => Ok(Some(name)),
            None => self
                .text(field)
                .map(|text| text.map(|text| Cow::Borrowed(text.trim()))),
        }
    }

    fn names(&self, field: &str) -> Result<Vec<Cow<'a, str>>, Wrong> {
        self.items(field, |value| {
            digits(value).or_else(|| value.as_str().map(|text| Cow::Borrowed(text.trim())))
        })
    }

    fn items<T>(&self, field: &str, text: impl Fn(&'a Value) -> Option<T>) -> Result<Vec<T>, Wrong> {
        let item = |(k, value): (usize, &'a Value)| {
            let wrong = || {
                Wrong::new(
                    format!("{field}[{k}]"),
                    format_args!("must be a text, but is {}", kind(value)),
                )
            };
            text(value).ok_or_else(wrong)
        };
        self.list(field)?.iter().enumerate().map(item).collect()
    }

    /// One of several names, in small or capital letters.
    ///
    /// # Errors
    /// If it is none of them; they are listed.
    pub fn choice<T: DeserializeOwned>(&self, field: &str) -> Result<Option<T>, Wrong> {
        let small = |value: &Value| match value {
            Value::String(text) => text.trim().to_lowercase().into(),
            other => other.clone(),
        };
        self.get(field)
            .map(|value| serde_json::from_value(small(value)).map_err(|error| Wrong::new(field, error)))
            .transpose()
    }

    /// Seconds since 1970, or a text as [`Calendar::read`] takes it.
    fn moment(&self, field: &str, calendar: &Calendar) -> Result<Option<UtcTime>, Wrong> {
        let Some(value) = self.get(field) else {
            return Ok(None);
        };
        let text = value.as_str().map(str::trim);
        let number = value.as_f64().or_else(|| text?.parse().ok());
        let moment = match (number, text) {
            // Many programs write it for a task that may begin at once.
            (Some(0.0), _) if field == "release" => Ok(UtcTime::from_micros(0)),
            (Some(seconds), _) => moment::check(seconds).and_then(|()| {
                UtcTime::from_secs_f64(seconds).ok_or_else(|| "must be seconds since 1970".to_owned())
            }),
            (None, Some(text)) => calendar.read(text).map(UtcTime::from_micros),
            (None, None) => Err(format!(
                "must be a moment, as \"2026-12-18T14:00\", but is {}",
                kind(value)
            )),
        };
        moment.map(Some).map_err(|message| Wrong::new(field, message))
    }
}

/// A whole number as the name that it is.
fn digits<'a>(value: &Value) -> Option<Cow<'a, str>> {
    value.as_u64().map(|number| Cow::Owned(number.to_string()))
}

fn kind(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "an object".into(),
        other => other.to_string().chars().take(64).collect(),
    }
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
            (r#"{"id":"a/b","stops":[{"x":0,"y":0}]}"#, "id: "),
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
