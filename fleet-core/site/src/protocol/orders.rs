//! Orders and questions about tasks and robots.

use std::mem::offset_of;

use fleet_core::Ability;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::checks::{TASKS, check_count, listed, name};
use super::json::Received;
use super::moment::Moment;
use super::outcomes::{Cancelled, Drained, Paused, Reopened, Submitted};
use super::question::{Question, Verb};
use super::status::TaskCounts;
use super::task::{Explanation, TaskPage, TaskState};
use crate::Wrong;
use crate::tasks::Fields;

/// Refuses all keys but these, and binds each name to its key. A name that is no field of `Self` does not compile.
macro_rules! keys {
    ($fields:ident, $($key:ident),+) => {
        $(let ($key, _) = (stringify!($key), offset_of!(Self, $key));)+
        $fields.only(&[$($key),+])?;
    };
}

/// Submits tasks. The answer comes when a majority of the orchestrators has them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Submit {
    /// The tasks, each as [`tasks::task`](crate::tasks::task) reads it.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<super::schema::NewTask>"))]
    pub tasks: Vec<Value>,
}

impl Submit {
    /// Creates the order. [`tasks::json`](crate::tasks::json) writes a task.
    pub fn new(tasks: Vec<Value>) -> Self {
        Submit { tasks }
    }

    /// Reads the order as an orchestrator does, but not yet its tasks.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, tasks);
        let list = fields.list(tasks)?;
        check_count(tasks, list.len(), "tasks")?;
        Ok(Submit::new(list.to_vec()))
    }
}

impl Question for Submit {
    type Answer = Submitted;

    fn verb(&self) -> Verb {
        Verb::Submit
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Cancels tasks. The answer comes when each has ended.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Cancel {
    /// The names of the tasks.
    pub tasks: Vec<String>,
}

impl Cancel {
    /// Creates the order for the tasks of these names.
    pub fn new(tasks: Vec<String>) -> Self {
        Cancel { tasks }
    }

    /// Reads the order as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, tasks);
        listed(&fields, tasks).map(Cancel::new)
    }
}

impl Question for Cancel {
    type Answer = Cancelled;

    fn verb(&self) -> Verb {
        Verb::Cancel
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Lets other robots have the tasks that wait for their lost robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Reopen {
    /// The names of the tasks.
    pub tasks: Vec<String>,
}

impl Reopen {
    /// Creates the order for the tasks of these names.
    pub fn new(tasks: Vec<String>) -> Self {
        Reopen { tasks }
    }

    /// Reads the order as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, tasks);
        listed(&fields, tasks).map(Reopen::new)
    }
}

impl Question for Reopen {
    type Answer = Reopened;

    fn verb(&self) -> Verb {
        Verb::Reopen
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Takes robots out of service, or back into it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Drain {
    /// The names of the robots.
    pub robots: Vec<String>,
    /// Whether the order is for all robots that have reported, in place of `robots`.
    pub all: bool,
    /// What happens to their tasks. By default others get those that have not begun.
    #[cfg_attr(feature = "schema", schemars(with = "Option<super::schema::DrainMode>"))]
    pub how: Option<fleet_core::Drain>,
    /// Whether the robots go back into service.
    pub undo: bool,
}

impl Drain {
    /// Reads the order as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, robots, all, how, undo);
        let (all, undo) = (fields.flag(all)?, fields.flag(undo)?);
        let robots = if all { Vec::new() } else { listed(&fields, robots)? };
        let how = fields.choice(how)?;
        Ok(Drain {
            robots,
            all,
            how,
            undo,
        })
    }

    /// Returns the drain that the robots are to have. `None` means that they are in service.
    pub fn wanted(&self) -> Option<fleet_core::Drain> {
        (!self.undo).then(|| self.how.unwrap_or(fleet_core::Drain::Reassign))
    }
}

impl Question for Drain {
    type Answer = Drained;

    fn verb(&self) -> Verb {
        Verb::Drain
    }
}

/// Makes robots stand still: those that it names, and those of a group. An orchestrator reads it as a [`Pause`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Halt {
    /// The names of the robots.
    pub robots: Option<Vec<String>>,
    /// The group has the robots with all of these abilities.
    pub abilities: Vec<String>,
    /// The group has the robots between two corners: x, y, x, y.
    pub region: Option<[f64; 4]>,
    /// Whether the order is for the whole site. Such a halt also covers robots that join later.
    pub all: bool,
    /// Why the robots must stand still. The status shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// Whether only the halt's name may end it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub locked: bool,
}

impl Question for Halt {
    type Answer = Paused;

    fn verb(&self) -> Verb {
        Verb::Halt
    }
}

/// Pauses tasks and halts robots, or resumes them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Pause {
    /// The names of the tasks.
    pub tasks: Option<Vec<String>>,
    /// The names of the robots.
    pub robots: Option<Vec<String>>,
    /// The group has the robots with all of these abilities.
    pub abilities: Vec<String>,
    /// The group has the robots between two corners: x, y, x, y.
    pub region: Option<[f64; 4]>,
    /// Whether the order is for the whole site. Such a halt also covers robots that join later.
    pub all: bool,
    /// Why the robots must stand still. The status shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// Whether only the halt's name may end it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub locked: bool,
    /// The names of the halts that an order to resume ends, locked or not.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub halts: Vec<String>,
    /// Whether the order resumes. The verb tells that, and no key.
    #[serde(skip)]
    pub resumes: bool,
}

impl Pause {
    /// Reads the order as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let (of_halts, mut targets) = (Fields::of(value)?, value.clone());
        // Each of these fits only some verbs, so the error for an unknown key does not list them.
        let [why, locked, halts] = ["why", "locked", "halts"];
        if let Value::Object(targets) = &mut targets {
            targets.retain(|key, _| ![why, locked, halts].contains(&key.as_str()));
        }
        let fields = Fields::of(&targets)?;
        keys!(fields, tasks, robots, abilities, region, all);
        let given = |key| fields.get(key).map(|_| listed(&fields, key)).transpose();
        let ability = |name: &str| match Ability::new(name) {
            Ok(_) => Ok(name.to_owned()),
            Err(invalid) => Err(Wrong::new(abilities, invalid.problem)),
        };
        let order = Pause {
            tasks: given(tasks)?,
            robots: given(robots)?,
            abilities: fields
                .texts(abilities)?
                .into_iter()
                .map(ability)
                .collect::<Result<_, _>>()?,
            region: corners(&fields, region)?,
            all: fields.flag(all)?,
            why: of_halts.text(why)?.map(str::to_owned),
            locked: of_halts.flag(locked)?,
            halts: of_halts.texts(halts)?.into_iter().map(str::to_owned).collect(),
            resumes: false,
        };
        match order.tasks.is_some() || order.robots.is_some() || order.has_group() || !order.halts.is_empty()
        {
            true => Ok(order),
            false => Err(Wrong::new(
                "",
                "names nobody: give tasks, robots, abilities, region or all",
            )),
        }
    }

    /// Returns whether the order is for a group of robots.
    pub fn has_group(&self) -> bool {
        self.all || !self.abilities.is_empty() || self.region.is_some()
    }
}

impl From<Halt> for Pause {
    fn from(
        Halt {
            robots,
            abilities,
            region,
            all,
            why,
            locked,
        }: Halt,
    ) -> Self {
        Pause {
            robots,
            abilities,
            region,
            all,
            why,
            locked,
            ..Pause::default()
        }
    }
}

impl Question for Pause {
    type Answer = Paused;

    fn verb(&self) -> Verb {
        if self.resumes { Verb::Resume } else { Verb::Pause }
    }
}

/// Asks for a page of tasks, in the order of their ids.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct List {
    /// The phases of the tasks. Any phase will do if this is empty.
    pub phases: Vec<String>,
    /// The last task of the page before.
    pub after: Option<String>,
    /// The most tasks in the answer, up to [`TASKS`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// Only the tasks that this robot has, or had when they ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot: Option<String>,
    /// Only the tasks that were submitted at this moment or later.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<Moment>,
    /// Only the tasks that were submitted before this moment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Moment>,
}

impl List {
    /// Reads the question as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, phases, after, limit, robot, since, until);
        let moment = |key| {
            let wrong = |_| {
                Wrong::new(
                    key,
                    "must be seconds since 1970, or a moment as \"2026-12-18T14:00\"",
                )
            };
            fields
                .get(key)
                .map(Moment::deserialize)
                .transpose()
                .map_err(wrong)
        };
        let phase = |text: &str| match TaskCounts::PHASES.contains(&text) {
            true => Ok(text.to_owned()),
            false => {
                let known = TaskCounts::PHASES.join(", ");
                Err(Wrong::new(
                    phases,
                    format_args!("'{text}' is none: there are {known}"),
                ))
            }
        };
        let size = |size: f64| match (1.0..=TASKS as f64).contains(&size) {
            true => Ok(size as usize),
            false => Err(Wrong::new(
                limit,
                format_args!("must be from 1 to {TASKS}, but is {size}"),
            )),
        };
        Ok(List {
            phases: fields
                .texts(phases)?
                .into_iter()
                .map(phase)
                .collect::<Result<_, _>>()?,
            after: fields.text(after)?.map(|text| name(after, text)).transpose()?,
            limit: fields.number(limit)?.map(size).transpose()?,
            robot: fields.text(robot)?.map(|text| name(robot, text)).transpose()?,
            since: moment(since)?,
            until: moment(until)?,
        })
    }
}

impl Question for List {
    type Answer = TaskPage<Received<TaskState>>;

    fn verb(&self) -> Verb {
        Verb::List
    }

    fn is_best(answer: &Self::Answer) -> bool {
        // Why a task waits is known best where it is sold.
        answer.leads
    }
}

/// Asks why a task went to its robot, or why it waits.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Explain {
    /// The name of the task.
    pub id: String,
}

impl Explain {
    /// Creates the question about the task of this name.
    pub fn new(id: impl Into<String>) -> Self {
        Explain { id: id.into() }
    }

    /// Reads the question as an orchestrator does.
    ///
    /// # Errors
    /// Names the first key that is unknown or wrong.
    pub fn read(value: &Value) -> Result<Self, Wrong> {
        let fields = Fields::of(value)?;
        keys!(fields, id);
        let text = fields.text(id)?.ok_or_else(|| Wrong::new(id, "is missing"))?;
        name(id, text).map(Explain::new)
    }
}

impl Question for Explain {
    type Answer = Explanation;

    fn verb(&self) -> Verb {
        Verb::Explain
    }

    fn is_best(answer: &Self::Answer) -> bool {
        // Only the one that led knows of the auction, and the one that leads why nobody has the task.
        match &answer.state.robot {
            None => answer.leads,
            Some(robot) => answer.award.as_ref().is_some_and(|award| award.robot == *robot),
        }
    }
}

fn corners(fields: &Fields<'_>, key: &str) -> Result<Option<[f64; 4]>, Wrong> {
    let numbers: Option<Vec<f64>> = fields.list(key)?.iter().map(Value::as_f64).collect();
    match numbers.as_deref() {
        Some([]) => Ok(None),
        Some(&[x1, y1, x2, y2]) => Ok(Some([x1, y1, x2, y2])),
        _ => Err(Wrong::new(key, "must be four numbers: x, y, x, y of two corners")),
    }
}
