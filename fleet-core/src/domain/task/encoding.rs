//! How a task is written and read.
//!
//! In JSON and other text, the name, actions and headings are keys beside those of the [`TaskSpec`], and are left out if the task has
//! none. Only frames and journals have the revision of a changed task.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;
use core::num::NonZeroUsize;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::{Alone, Assurance, OnLoss, Priority, Stop, Task, TaskSpec};
use crate::ability::Abilities;
use crate::action::Action;
use crate::details::{Details, Headings};
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::invalid::Invalid;
use crate::time::UtcTime;

/// A task in a text format, as it is written.
#[derive(Serialize)]
struct Written<'a> {
    #[serde(flatten)]
    spec: &'a TaskSpec,
    name: &'a Option<String>,
    actions: &'a [(usize, Action)],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    headings: &'a Headings,
    #[serde(skip_serializing_if = "Option::is_none")]
    interruptible: Option<NonZeroUsize>,
}

/// A task in a text format, as it is read. `flatten` would let unknown keys pass.
#[derive(Deserialize)]
#[serde(rename = "TaskSpec", expecting = "struct TaskSpec", deny_unknown_fields)]
struct Read {
    id: TaskId,
    stops: Vec<Stop>,
    #[serde(default)]
    release: Option<UtcTime>,
    #[serde(default)]
    due: Option<UtcTime>,
    #[serde(default)]
    deadline: Option<UtcTime>,
    #[serde(default)]
    priority: Priority,
    #[serde(default)]
    needs: Abilities,
    #[serde(default)]
    after: Vec<TaskId>,
    #[serde(default)]
    team: Vec<TaskId>,
    #[serde(default)]
    assurance: Assurance,
    #[serde(default)]
    on_loss: OnLoss,
    #[serde(default)]
    alone: Alone,
    #[serde(default)]
    note: Vec<u8>,
    #[serde(default)]
    name: Option<String>,
    #[serde(default)]
    actions: Vec<(usize, Action)>,
    #[serde(default)]
    headings: Headings,
    #[serde(default)]
    interruptible: usize,
}

/// A task in a binary format.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Task")]
struct Binary<'a> {
    spec: Cow<'a, TaskSpec>,
    details: Option<Cow<'a, Details>>,
    revision: Option<Epoch>,
}

impl Binary<'_> {
    fn check(self) -> Result<Task, Invalid> {
        let details = self.details.map(Cow::into_owned).unwrap_or_default();
        Ok(Task::detailed(self.spec.into_owned(), details)?.with_revision(self.revision))
    }
}

impl Read {
    fn check(self) -> Result<Task, Invalid> {
        let spec = TaskSpec {
            id: self.id,
            stops: self.stops,
            release: self.release,
            due: self.due,
            deadline: self.deadline,
            priority: self.priority,
            needs: self.needs,
            after: self.after,
            team: self.team,
            assurance: self.assurance,
            on_loss: self.on_loss,
            alone: self.alone,
            note: self.note,
        };
        let (name, actions, headings) = (self.name, self.actions, self.headings);
        Task::detailed(
            spec,
            Details {
                name,
                actions,
                headings,
                interruptible: self.interruptible,
            },
        )
    }
}

impl Serialize for Task {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let spec = &self.0;
        match self.details() {
            details if !to.is_human_readable() => Binary {
                spec: Cow::Borrowed(spec),
                details: details.map(Cow::Borrowed),
                revision: self.revision(),
            }
            .serialize(to),
            Some(details) => Written {
                spec,
                name: &details.name,
                actions: &details.actions,
                headings: &details.headings,
                interruptible: NonZeroUsize::new(details.interruptible),
            }
            .serialize(to),
            None => spec.serialize(to),
        }
    }
}

impl<'de> Deserialize<'de> for Task {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let task = if from.is_human_readable() {
            Read::deserialize(from)?.check()
        } else {
            Binary::deserialize(from)?.check()
        };
        task.map_err(de::Error::custom)
    }
}
