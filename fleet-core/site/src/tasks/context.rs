//! What the names and moments in a task stand for.

use std::time::Duration;

use fleet_core::{RobotId, TaskId, UtcTime};
use fleet_files::moment::{self, Calendar};
use serde_json::Value;

use super::fields::kind;
use crate::names;

/// Knows what the names and moments in a task stand for. Each error says what to write.
///
/// At a site that is a [`Calendar`]: every [name](names) is its own id. A simulation looks its names up instead, and
/// counts seconds from its start.
#[allow(clippy::missing_errors_doc)]
pub trait Context {
    /// Returns the task that is called `name`.
    fn task(&self, name: &str) -> Result<TaskId, String>;

    /// Returns the robot that is called `name`.
    fn robot(&self, name: &str) -> Result<RobotId, String>;

    /// Returns the moment that is written in `field`. By default that is a number of seconds since the start of a run.
    fn moment(&self, _field: &str, value: &Value) -> Result<UtcTime, String> {
        let since = value
            .as_f64()
            .and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
        let wrong = || format!("must be seconds since the start, but is {}", kind(value));
        Ok(UtcTime::default() + since.ok_or_else(wrong)?)
    }
}

impl Context for Calendar {
    fn task(&self, name: &str) -> Result<TaskId, String> {
        names::task_id(name).map_err(|error| error.to_string())
    }

    fn robot(&self, name: &str) -> Result<RobotId, String> {
        names::id(name)
            .map(RobotId::from_u128)
            .map_err(|error| error.to_string())
    }

    /// Takes seconds since 1970, or a text as [`Calendar::read`] does.
    fn moment(&self, field: &str, value: &Value) -> Result<UtcTime, String> {
        let text = value.as_str().map(str::trim);
        let number = value.as_f64().or_else(|| text?.parse().ok());
        match (number, text) {
            // Many programs write it for a task that may begin at once.
            (Some(0.0), _) if field == "release" => Ok(UtcTime::from_micros(0)),
            (Some(seconds), _) => moment::check(seconds).and_then(|()| {
                UtcTime::from_secs_f64(seconds).ok_or_else(|| "must be seconds since 1970".to_owned())
            }),
            (None, Some(text)) => self.read(text).map(UtcTime::from_micros),
            (None, None) => Err(format!(
                "must be a moment, as \"2026-12-18T14:00\", but is {}",
                kind(value)
            )),
        }
    }
}
