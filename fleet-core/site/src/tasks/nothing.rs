//! Words such as `NULL` in the place of a name.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{Wrong, names};

/// Returns whether the fleet has a robot, or a task, of this name.
pub(super) type Has<'a> = &'a dyn Fn(&str) -> bool;

/// Takes the words for "nothing" out of the tasks of a list.
pub(super) struct Nothing<'a> {
    has_robot: Has<'a>,
    has_task: Has<'a>,
    /// For each field and word, whether it is a name. To ask the fleet takes time.
    met: BTreeMap<(&'static str, String), bool>,
}

impl<'a> Nothing<'a> {
    pub(super) const fn new(has_robot: Has<'a>, has_task: Has<'a>) -> Self {
        Nothing {
            has_robot,
            has_task,
            met: BTreeMap::new(),
        }
    }

    pub(super) fn take_out(&mut self, task: &mut Value) -> Result<(), Wrong> {
        // Without its id, the task would be a new one each time that the list is submitted.
        if let Some(id) = task["id"].as_str().filter(|_| self.is_in("id", &task["id"])) {
            return Err(Wrong::new(
                "id",
                format_args!("'{id}' stands for nothing, and is no name: give the task one"),
            ));
        }
        if self.is_in("robot", &task["robot"]) {
            task["robot"] = Value::Null;
        }
        for field in ["after", "team"] {
            if let Some(names) = task.get_mut(field).and_then(Value::as_array_mut) {
                names.retain(|name| !self.is_in(field, name));
            }
        }
        Ok(())
    }

    fn is_in(&mut self, field: &'static str, value: &Value) -> bool {
        let Some(word) = value
            .as_str()
            .map(str::trim)
            .filter(|word| names::means_nothing(word))
        else {
            return false;
        };
        let has = if field == "robot" {
            self.has_robot
        } else {
            self.has_task
        };
        !*self
            .met
            .entry((field, word.to_owned()))
            .or_insert_with(|| has(word))
    }

    pub(super) fn remarks(self) -> impl Iterator<Item = String> {
        let dropped = self
            .met
            .into_iter()
            .filter(|((field, _), is_name)| !is_name && *field != "id");
        dropped.map(|((field, word), _)| {
            let kind = if field == "robot" { "robot" } else { "task" };
            format!("{field}: '{word}' was read as empty: no {kind} of that name is known")
        })
    }
}
