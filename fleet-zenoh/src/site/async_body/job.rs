//! The work at one stop of a task.

use fleet_core::{Action, Parameter, Stop, Task};

use super::Failure;

/// The work that an [`AsyncBody`](super::AsyncBody) must do at one stop of a task.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Job {
    pub(super) task: Task,
    pub(super) stop: usize,
    pub(super) number: u64,
    pub(super) is_repeated: bool,
}

impl Job {
    /// Returns the whole task.
    pub const fn task(&self) -> &Task {
        &self.task
    }

    /// Returns the stop, with its place, its planned time and its change of the load.
    pub fn stop(&self) -> &Stop {
        &self.task.stops()[self.stop]
    }

    /// Returns what the body must do here, if the task names an action for this stop.
    pub fn action(&self) -> Option<&Action> {
        self.task.action(self.stop)
    }

    /// Returns whether this robot or another may have begun this work before, so that a part of it may be done. A gripper should
    /// then check whether it holds the load already.
    ///
    /// This is also true if an earlier robot had only set out for the stop, since the fleet cannot always tell.
    pub const fn is_repeated(&self) -> bool {
        self.is_repeated
    }

    /// Returns the text that the action has under `key`.
    ///
    /// # Errors
    /// If it has no such text. The failure says so, and `?` passes it on to whoever has submitted the task.
    pub fn text(&self, key: &str) -> Result<&str, Failure> {
        self.parameter(key, "text", Parameter::as_str)
    }

    /// Returns the number that the action has under `key`.
    ///
    /// # Errors
    /// If it has no such number.
    pub fn number(&self, key: &str) -> Result<f64, Failure> {
        self.parameter(key, "number", Parameter::as_f64)
    }

    fn parameter<'a, T>(
        &'a self,
        key: &str,
        kind: &str,
        read: fn(&'a Parameter) -> Option<T>,
    ) -> Result<T, Failure> {
        let value = self.action().and_then(|action| action.parameter(key));
        let why = || {
            Failure::impossible(format_args!(
                "the action of this stop has no {kind} under '{key}'"
            ))
        };
        value.and_then(read).ok_or_else(why)
    }
}
