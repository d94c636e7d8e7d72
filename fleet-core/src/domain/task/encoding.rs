//! How a task is written and read. A task without name and actions is written as its [`TaskSpec`].
//!
//! In JSON and other text, name and actions are two more keys. A binary format has no room for more fields. There the
//! task names itself at the end of `after`, which no plain task may, and `note` holds the details and the note. So an
//! earlier build refuses such a task, and never takes it for a plain one. The revision of a changed task follows the
//! note there, and text does not have it. A task with headings names itself twice, and has them before the revision. One
//! that may be interrupted names itself three times, and has the number of such stops after its headings, if any.

use alloc::string::String;
use alloc::vec::Vec;
use core::convert::Infallible;
use core::num::NonZeroUsize;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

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
    #[serde(flatten)]
    details: &'a Details,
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

fn pack(
    Task(spec, details, revision): &Task,
) -> Result<TaskSpec, postcard::SerializerError<Infallible, Infallible>> {
    let (mut packed, none) = (spec.clone(), Details::default());
    packed.after.push(spec.id);
    let details = details.as_deref().unwrap_or(&none);
    packed.note = postcard::to_vec(&(details, &spec.note))?;
    if !details.headings.is_empty() || details.interruptible > 0 {
        packed.after.push(spec.id);
        postcard::to_extend(&details.headings, &mut packed.note)?;
    }
    if details.interruptible > 0 {
        packed.after.push(spec.id);
        postcard::to_extend(&details.interruptible, &mut packed.note)?;
    }
    if let Some(revision) = revision {
        postcard::to_extend(revision, &mut packed.note)?;
    }
    Ok(packed)
}

fn unpack(mut spec: TaskSpec) -> Result<Task, Invalid> {
    let marks = spec.after.iter().rev().take_while(|id| **id == spec.id).count();
    if marks > 0
        && let Ok(((details, note), rest)) = postcard::take_from_bytes::<(Details, Vec<u8>)>(&spec.note)
        && let Some((details, rest)) = read_more(details, rest, marks)
        && let Some(revision) = read_revision(rest)
        && (revision.is_some() || !details.is_empty())
    {
        spec.after.truncate(spec.after.len() - marks);
        spec.note = note;
        return Ok(Task::detailed(spec, details)?.with_revision(revision));
    }
    Task::new(spec)
}

/// Adds the details at the start of `bytes`, for a task that names itself this many times. Returns the other bytes too.
fn read_more(mut details: Details, bytes: &[u8], marks: usize) -> Option<(Details, &[u8])> {
    let rest;
    match marks {
        1 => Some((details, bytes)),
        2 => {
            (details.headings, rest) = postcard::take_from_bytes(bytes).ok()?;
            (!details.headings.is_empty()).then_some((details, rest))
        }
        3 => {
            ((details.headings, details.interruptible), rest) = postcard::take_from_bytes(bytes).ok()?;
            (details.interruptible > 0).then_some((details, rest))
        }
        _ => None,
    }
}

/// `None` if the bytes are neither empty nor a revision.
fn read_revision(bytes: &[u8]) -> Option<Option<Epoch>> {
    match postcard::take_from_bytes(bytes) {
        Ok((revision, [])) => Some(Some(revision)),
        _ => bytes.is_empty().then_some(None),
    }
}

impl Serialize for Task {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let spec = &self.0;
        match self.1.as_deref() {
            None if self.2.is_none() || to.is_human_readable() => spec.serialize(to),
            Some(details) if to.is_human_readable() => Written {
                spec,
                details,
                headings: &details.headings,
                interruptible: NonZeroUsize::new(details.interruptible),
            }
            .serialize(to),
            _ => pack(self).map_err(ser::Error::custom)?.serialize(to),
        }
    }
}

impl<'de> Deserialize<'de> for Task {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let task = match from.is_human_readable() {
            true => Read::deserialize(from)?.check(),
            false => unpack(TaskSpec::deserialize(from)?),
        };
        task.map_err(de::Error::custom)
    }
}
