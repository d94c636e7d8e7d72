//! A task in one expression.

use std::time::Duration;

use fleet_core::{Action, Invalid, Load, Parameter, Place, Priority, Stop, Task, TaskSpec};
use fleet_site::names;

use super::{Error, ErrorKind, new_task_id};

/// Describes a task, one stop after the other. [`build`](Self::build) checks it.
///
/// ```
/// use fleet_zenoh::prelude::*;
///
/// let reading = NewTask::at(3.0, 4.0).action("read", [("gauge", "boiler-2")]).priority(Priority::High).build()?;
/// let delivery = NewTask::at(0.0, 0.0).loading(&[1.0]).then_at(9.0, 2.0).loading(&[-1.0]).named("order-17").build()?;
/// # Ok::<(), Error>(())
/// ```
///
/// For deadlines, teams and all else, fill in a [`TaskSpec`].
#[derive(Clone, Debug)]
#[must_use = "call `build` to get the task"]
pub struct NewTask {
    earlier: Vec<Draft>,
    last: Draft,
    name: Option<String>,
    priority: Priority,
}

/// A stop whose mistakes wait for `build`.
#[derive(Clone, Debug)]
struct Draft {
    stop: Stop,
    load: Vec<f64>,
    action: Option<Result<Action, Invalid>>,
}

impl Draft {
    const fn at(x: f64, y: f64) -> Self {
        Draft {
            stop: Stop::at(Place::at(x, y)),
            load: Vec::new(),
            action: None,
        }
    }
}

impl NewTask {
    /// Begins a task whose first stop has these coordinates, in metres.
    pub fn at(x: f64, y: f64) -> Self {
        NewTask {
            earlier: Vec::new(),
            last: Draft::at(x, y),
            name: None,
            priority: Priority::default(),
        }
    }

    /// Adds another stop.
    pub fn then_at(mut self, x: f64, y: f64) -> Self {
        self.earlier
            .push(std::mem::replace(&mut self.last, Draft::at(x, y)));
        self
    }

    /// Says what the robot does at the latest stop. Only robots that have this action in their settings bid for the task.
    pub fn action<'a, V: Into<Parameter>>(
        mut self,
        name: &str,
        parameters: impl IntoIterator<Item = (&'a str, V)>,
    ) -> Self {
        let add = |action: Action, (key, value)| action.with(key, value);
        self.last.action =
            Some(Action::new(name).and_then(|action| parameters.into_iter().try_fold(action, add)));
        self
    }

    /// Says how long the work at the latest stop is expected to take.
    pub const fn lasting(mut self, time: Duration) -> Self {
        self.last.stop.service = time;
        self
    }

    /// Says what the robot picks up at the latest stop, in the units of its capacity. A negative amount is put down.
    pub fn loading(mut self, amounts: &[f64]) -> Self {
        self.last.load = amounts.to_vec();
        self
    }

    /// Sets the priority, which is `Normal` by default.
    pub const fn priority(mut self, priority: Priority) -> Self {
        self.priority = priority;
        self
    }

    /// Derives the id of the task from `name`, so that all robots and `fleetctl` mean the same task by it. Without a name the id
    /// is random. A name has up to 64 ASCII letters, digits, `-`, `_`, `.`, `/`, `#` and `:`.
    pub fn named(mut self, name: impl Into<String>) -> Self {
        self.name = Some(name.into());
        self
    }

    /// Returns the task.
    ///
    /// # Errors
    /// Names the first value that is not valid.
    pub fn build(self) -> Result<Task, Error> {
        let id = self
            .name
            .as_deref()
            .map_or_else(|| Ok(new_task_id()), names::task_id);
        let mut spec = TaskSpec::new(id.map_err(refused)?, Vec::new());
        spec.priority = self.priority;
        let mut actions = Vec::new();
        for (k, draft) in self.earlier.into_iter().chain([self.last]).enumerate() {
            let of_stop = |invalid| refused(format_args!("stops[{k}]: {invalid}"));
            spec.stops
                .push(draft.stop.loading(Load::new(&draft.load).map_err(of_stop)?));
            actions.extend(
                draft
                    .action
                    .transpose()
                    .map_err(of_stop)?
                    .map(|action| (k, action)),
            );
        }
        let add = |task: Task, (k, action)| task.with_action(k, action);
        let task = Task::new(spec).and_then(|task| actions.into_iter().try_fold(task, add));
        match self.name {
            Some(name) => task.and_then(|task| names::give(task, &name)),
            None => task,
        }
        .map_err(refused)
    }
}

fn refused(why: impl std::fmt::Display) -> Error {
    Error::new(ErrorKind::Refused, why)
}
