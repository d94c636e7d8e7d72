//! Orders and questions about tasks and robots.

use fleet_core::Ability;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::checks::{TASKS, check_count, check_name, check_names, check_required};
use super::json::Received;
use super::moment::Moment;
use super::outcomes::{Cancelled, Drained, Paused, Reopened, Submitted};
use super::question::{Question, Verb};
use super::status::TaskCounts;
use super::task::{Explanation, TaskPage, TaskState};
use crate::Wrong;

/// Submits tasks. The answer comes when a majority of the orchestrators has them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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
}

impl Question for Submit {
    type Answer = Submitted;

    fn verb(&self) -> Verb {
        Verb::Submit
    }

    fn check(&self) -> Result<(), Wrong> {
        check_count("tasks", self.tasks.len(), "tasks")
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Cancels tasks. The answer comes when each has ended.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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
}

impl Question for Cancel {
    type Answer = Cancelled;

    fn verb(&self) -> Verb {
        Verb::Cancel
    }

    fn check(&self) -> Result<(), Wrong> {
        check_names("tasks", &self.tasks)
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Lets other robots have the tasks that wait for their lost robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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
}

impl Question for Reopen {
    type Answer = Reopened;

    fn verb(&self) -> Verb {
        Verb::Reopen
    }

    fn check(&self) -> Result<(), Wrong> {
        check_names("tasks", &self.tasks)
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.refused.is_empty()
    }
}

/// Takes robots out of service, or back into it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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

    fn check(&self) -> Result<(), Wrong> {
        match self.all {
            true => Ok(()),
            false => check_names("robots", &self.robots),
        }
    }
}

/// Makes robots stand still: those that it names, and those of a group. An orchestrator reads it as a [`Pause`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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
#[serde(default, deny_unknown_fields)]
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

    fn check(&self) -> Result<(), Wrong> {
        for (key, names) in [("tasks", &self.tasks), ("robots", &self.robots)] {
            names.iter().try_for_each(|names| check_names(key, names))?;
        }
        for name in &self.abilities {
            Ability::new(name).map_err(|invalid| Wrong::new("abilities", invalid.problem))?;
        }
        if self.tasks.is_none() && self.robots.is_none() && !self.has_group() && self.halts.is_empty() {
            let message = "names nobody: give tasks, robots, abilities, region or all";
            return Err(Wrong::new("", message));
        }
        Ok(())
    }
}

/// Asks for a page of tasks, in the order of their ids.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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

impl Question for List {
    type Answer = TaskPage<Received<TaskState>>;

    fn verb(&self) -> Verb {
        Verb::List
    }

    fn check(&self) -> Result<(), Wrong> {
        let is_unknown = |phase: &&String| !TaskCounts::PHASES.contains(&phase.as_str());
        if let Some(phase) = self.phases.iter().find(is_unknown) {
            let message = format!("'{phase}' is none: there are {}", TaskCounts::PHASES.join(", "));
            return Err(Wrong::new("phases", message));
        }
        if let Some(limit) = self.limit.filter(|limit| !(1..=TASKS).contains(limit)) {
            let message = format_args!("must be from 1 to {TASKS}, but is {limit}");
            return Err(Wrong::new("limit", message));
        }
        self.after.iter().try_for_each(|task| check_name("after", task))?;
        self.robot.iter().try_for_each(|robot| check_name("robot", robot))
    }

    fn is_best(answer: &Self::Answer) -> bool {
        // Why a task waits is known best where it is sold.
        answer.leads
    }
}

/// Asks why a task went to its robot, or why it waits.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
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
}

impl Question for Explain {
    type Answer = Explanation;

    fn verb(&self) -> Verb {
        Verb::Explain
    }

    fn check(&self) -> Result<(), Wrong> {
        check_required("id", &self.id)
    }

    fn is_best(answer: &Self::Answer) -> bool {
        // Only the one that led knows of the auction, and the one that leads why nobody has the task.
        match &answer.state.robot {
            None => answer.leads,
            Some(robot) => answer.award.as_ref().is_some_and(|award| award.robot == *robot),
        }
    }
}
