//! How a task is written and read. A task without name and actions is written as its [`TaskSpec`].
//!
//! In JSON and other text, name and actions are two more keys. A binary format has no room for more fields. There the
//! task names itself at the end of `after`, which no plain task may, and `note` holds the details and the note. So an
//! earlier build refuses such a task, and never takes it for a plain one. The revision of a changed task follows the
//! note there, and text does not have it. A task with headings names itself twice, and has them before the revision.

use alloc::string::String;
use alloc::vec::Vec;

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
            },
        )
    }
}

fn pack(Task(spec, details, revision): &Task) -> Result<TaskSpec, postcard::Error> {
    let (mut packed, none) = (spec.clone(), Details::default());
    packed.after.push(spec.id);
    packed.note = postcard::to_extend(&(details.as_deref().unwrap_or(&none), &spec.note), Vec::new())?;
    if let Some(details) = details.as_ref().filter(|details| !details.headings.is_empty()) {
        packed.after.push(spec.id);
        packed.note = postcard::to_extend(&details.headings, packed.note)?;
    }
    if let Some(revision) = revision {
        packed.note = postcard::to_extend(revision, packed.note)?;
    }
    Ok(packed)
}

fn unpack(mut spec: TaskSpec) -> Result<Task, Invalid> {
    let has_headings = spec.after.ends_with(&[spec.id; 2]);
    if spec.after.last() == Some(&spec.id)
        && let Ok(((details, note), rest)) = postcard::take_from_bytes::<(Details, Vec<u8>)>(&spec.note)
        && let Some((details, rest)) = read_headings(details, rest, has_headings)
        && let Some(revision) = read_revision(rest)
        && (revision.is_some() || !details.is_empty())
    {
        spec.after
            .truncate(spec.after.len() - 1 - usize::from(has_headings));
        spec.note = note;
        return Ok(Task::detailed(spec, details)?.with_revision(revision));
    }
    Task::new(spec)
}

/// Adds the headings at the start of `bytes`, if they `are_there`. Returns the other bytes too.
fn read_headings(details: Details, bytes: &[u8], are_there: bool) -> Option<(Details, &[u8])> {
    if !are_there {
        return Some((details, bytes));
    }
    let (headings, rest): (Headings, _) = postcard::take_from_bytes(bytes).ok()?;
    (!headings.is_empty()).then_some((Details { headings, ..details }, rest))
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
