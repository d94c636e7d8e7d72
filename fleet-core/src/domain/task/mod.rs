//! Tasks: what has to be done, where, when and by whom.

mod change;
mod encoding;
mod progress;

use alloc::boxed::Box;
use alloc::format;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use serde::{Deserialize, Serialize};

pub use change::TaskChange;

use crate::ability::{Abilities, Ability};
use crate::action::Action;
use crate::details::Details;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::invalid::{Invalid, Problem, at_most, refuse};
use crate::limits;
use crate::load::Load;
use crate::place::Place;
use crate::sorted::SortedSet;
use crate::time::UtcTime;

/// The importance of a task to people, as one of four classes. How it changes the order of work depends on the
/// [`PriorityScheme`](crate::urgency::PriorityScheme).
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Priority {
    /// Work for when there is nothing better to do.
    Low,
    /// Daily work. This is the default.
    #[default]
    Normal,
    /// Work that comes before daily work.
    High,
    /// Work that comes before everything else.
    Critical,
}

impl Priority {
    /// All classes, least urgent first.
    pub const ALL: [Priority; 4] = [
        Priority::Low,
        Priority::Normal,
        Priority::High,
        Priority::Critical,
    ];

    /// Returns the name of the class in files and tables.
    pub const fn name(self) -> &'static str {
        match self {
            Priority::Low => "low",
            Priority::Normal => "normal",
            Priority::High => "high",
            Priority::Critical => "critical",
        }
    }
}

impl fmt::Display for Priority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// What the fleet guarantees for a task when the network splits.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Assurance {
    /// Never two robots at a time: a robot that is cut off stops before its lease ends. This is the default.
    #[default]
    Exclusive,
    /// Rather twice than not at all: a robot that is cut off goes on with the task. Not possible in a team.
    BestEffort,
}

/// What happens to a task when its robot is lost, or leaves the task after it has begun.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum OnLoss {
    /// Another robot gets the task, and starts at the first stop. A load stays on the former robot, and is
    /// [named](crate::Node::stranded_loads).
    Retry,
    /// The task waits until its robot goes on with it, or until a person [reopens](crate::Turn::reopen) it for another
    /// robot, which starts at the first stop.
    Ask,
    /// The task goes on at its first unfinished stop, with the same robot or another. This is the default.
    ///
    /// An exclusive task waits for its robot or for a person if a load is on board, or if nobody knows whether a pick, a
    /// drop or an action has happened. An action may have picked something up, so a task that states no load also waits
    /// once an action is finished. Where an exclusive task would wait, a best-effort task goes back to an earlier stop.
    #[default]
    Resume,
    /// Like [`Resume`](Self::Resume), for a task whose actions leave nothing on the robot, such as a round of inspections.
    /// Another robot may go on after a finished action.
    Independent,
}

/// What a robot does after it lost a task because it was cut off for too long.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Alone {
    /// The robot stays where it stopped. This is the default.
    #[default]
    Hold,
    /// The robot goes to the nearest of the [`refuges`](crate::Config::refuges), or stays if it can reach none.
    Retreat,
}

/// One place that a task visits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    /// The place to visit.
    pub place: Place,
    /// Time for the work at this place, at most [`limits::SERVICE`].
    #[serde(default)]
    pub service: Duration,
    /// The change of the robot's load here: positive for what it picks up, negative for what it puts down.
    #[serde(default)]
    pub load: Load,
}

impl Stop {
    /// Creates a stop without service time and without a change of load.
    pub const fn at(place: Place) -> Self {
        Stop {
            place,
            service: Duration::ZERO,
            load: Load::ZERO,
        }
    }

    /// Returns the same stop with this service time.
    #[must_use]
    pub const fn lasting(mut self, service: Duration) -> Self {
        self.service = service;
        self
    }

    /// Returns the same stop with this change of load.
    #[must_use]
    pub const fn loading(mut self, load: Load) -> Self {
        self.load = load;
        self
    }

    fn check(&self) -> Result<(), Invalid> {
        self.place.check().map_err(|invalid| invalid.within("place"))?;
        if self.service > limits::SERVICE {
            let (value, max) = (self.service.as_secs_f64(), limits::SERVICE.as_secs_f64());
            return Err(Invalid::new(
                "service",
                Problem::OutOfRange { value, min: 0.0, max },
            ));
        }
        Ok(())
    }
}

/// The plain fields of a [`Task`], before they are checked.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskSpec {
    /// The id of the task, chosen by the program that submits it.
    pub id: TaskId,
    /// The places to visit, 1 to 64. One robot visits them in this order, without other work in between. One stop is a
    /// visit. A stop that loads and one that unloads are a pickup and delivery. More stops are a sequence of errands.
    pub stops: Vec<Stop>,
    /// The earliest time at which the work at the first stop may begin. `None` means at once.
    #[serde(default)]
    pub release: Option<UtcTime>,
    /// The time by which the task should be finished. A later end is allowed, and counts as tardiness.
    #[serde(default)]
    pub due: Option<UtcTime>,
    /// The time by which the task must be finished. A later end is worthless.
    #[serde(default)]
    pub deadline: Option<UtcTime>,
    /// The importance of the task.
    #[serde(default)]
    pub priority: Priority,
    /// The abilities that the robot must have, at most 64.
    #[serde(default)]
    pub needs: Abilities,
    /// Tasks that must be done before this one begins, at most 64.
    #[serde(default)]
    pub after: Vec<TaskId>,
    /// The other tasks of the team, at most 7; empty if the task has no team. The tasks of a team begin together, each
    /// with another robot, or none of them begins. Each task must name all others of its team.
    #[serde(default)]
    pub team: Vec<TaskId>,
    /// What the fleet guarantees for the task when the network splits.
    #[serde(default)]
    pub assurance: Assurance,
    /// What happens to the task when its robot is lost.
    #[serde(default)]
    pub on_loss: OnLoss,
    /// What the robot does after it lost the task because it was cut off for too long.
    #[serde(default)]
    pub alone: Alone,
    /// Bytes for the application, at most 1,024. The library carries them and never reads them.
    #[serde(default)]
    pub note: Vec<u8>,
}

impl TaskSpec {
    /// Creates a task with these stops, of normal priority, at any time, for any robot.
    pub fn new(id: TaskId, stops: Vec<Stop>) -> Self {
        TaskSpec {
            id,
            stops,
            release: None,
            due: None,
            deadline: None,
            priority: Priority::default(),
            needs: Abilities::new(),
            after: Vec::new(),
            team: Vec::new(),
            assurance: Assurance::default(),
            on_loss: OnLoss::default(),
            alone: Alone::default(),
            note: Vec::new(),
        }
    }

    /// Returns the same task, restricted to `robot`.
    #[must_use]
    pub fn only_for(mut self, robot: RobotId) -> Self {
        self.needs.insert(Ability::of_robot(robot));
        self
    }
}

/// A task that passed every check that can be made without knowing the fleet.
///
/// # Example
/// ```
/// use fleet_core::{Place, Priority, Stop, Task, TaskId, TaskSpec};
/// use std::time::Duration;
///
/// let shelf = Stop::at(Place::at(3.0, 4.0)).lasting(Duration::from_secs(10));
/// let mut spec = TaskSpec::new(TaskId::from_u128(1), vec![shelf, Stop::at(Place::at(0.0, 0.0))]);
/// spec.priority = Priority::High;
/// let task = Task::new(spec)?;
/// assert_eq!(task.stops().len(), 2);
///
/// let nowhere = TaskSpec::new(TaskId::from_u128(2), vec![]);
/// assert_eq!(Task::new(nowhere).unwrap_err().to_string(), "stops: must not be empty");
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Task(TaskSpec, Option<Arc<Details>>, Option<Box<Epoch>>);

/// Only the plain fields and a revision count. Witnesses compare hashes, also with builds that know no names and actions.
impl Hash for Task {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
        self.2.iter().for_each(|revision| revision.hash(state));
    }
}

impl Task {
    /// Creates the task that `spec` describes, and checks its fields.
    ///
    /// # Errors
    /// Names the first field that is empty, not finite, out of range, too large, contradictory or repeated.
    pub fn new(mut spec: TaskSpec) -> Result<Self, Invalid> {
        spec.stops.shrink_to_fit();
        check_stops(&spec.stops)?;
        check_window(&spec)?;
        at_most("needs", spec.needs.len(), limits::ABILITIES)?;
        at_most("note", spec.note.len(), limits::NOTE_BYTES)?;
        check_others("after", &spec.after, limits::AFTER, spec.id)?;
        check_team(&spec)?;
        Ok(Task(spec, None, None))
    }

    /// Returns the id of the task.
    pub const fn id(&self) -> TaskId {
        self.0.id
    }

    /// Returns the places to visit, in order; never empty.
    pub fn stops(&self) -> &[Stop] {
        &self.0.stops
    }

    /// Returns whether the robot picks up or puts down a load at any stop.
    pub fn has_load(&self) -> bool {
        self.stops().iter().any(|stop| stop.load != Load::ZERO)
    }

    /// The least that the stops leave on an empty robot. It is below zero if they put down what they have not picked up.
    pub(crate) fn lowest_load(&self) -> Load {
        let (mut load, mut lowest) = (Load::ZERO, Load::ZERO);
        for stop in self.stops() {
            load = load + stop.load;
            lowest = lowest.min(&load);
        }
        lowest
    }

    /// Returns whether a robot with this `capacity`, if it begins empty, has room for what it carries after each stop.
    pub fn fits(&self, capacity: &Load) -> bool {
        let mut aboard = Load::ZERO;
        self.stops().iter().all(|stop| {
            aboard = aboard + stop.load;
            aboard.fits(capacity)
        })
    }

    /// Returns the earliest time at which the work at the first stop may begin. `None` means at once.
    pub const fn release(&self) -> Option<UtcTime> {
        self.0.release
    }

    /// Whether the work at the first stop must not begin yet.
    pub(crate) fn is_for_later(&self, now: UtcTime) -> bool {
        self.release().is_some_and(|release| release > now)
    }

    /// Returns the time by which the task should be finished, if it has one.
    pub const fn due(&self) -> Option<UtcTime> {
        self.0.due
    }

    /// Returns the time by which the task must be finished, if it has one.
    pub const fn deadline(&self) -> Option<UtcTime> {
        self.0.deadline
    }

    /// Returns the importance of the task.
    pub const fn priority(&self) -> Priority {
        self.0.priority
    }

    /// Returns the abilities that the robot must have.
    pub const fn needs(&self) -> &Abilities {
        &self.0.needs
    }

    /// Returns the only robot that may do the task, if the task [is restricted to one](TaskSpec::only_for).
    pub fn robot(&self) -> Option<RobotId> {
        self.0.needs.iter().find_map(Ability::robot)
    }

    /// Returns the tasks that must be done before this one begins.
    pub fn after(&self) -> &[TaskId] {
        &self.0.after
    }

    /// Returns the other tasks of the team; empty if the task has no team.
    pub fn team(&self) -> &[TaskId] {
        &self.0.team
    }

    /// Returns the task with the lowest id in the team, which stands for the team. `None` means that the task has no
    /// team.
    pub fn lead(&self) -> Option<TaskId> {
        let lowest = self.team().iter().min()?;
        Some((*lowest).min(self.id()))
    }

    /// Returns whether this task and `other` are in the same team: both name the same tasks, themselves included.
    pub fn is_fellow_of(&self, other: &Task) -> bool {
        let all =
            |task: &Task| -> SortedSet<TaskId> { task.team().iter().copied().chain([task.id()]).collect() };
        self.team().contains(&other.id()) && all(self) == all(other)
    }

    /// Returns what the fleet guarantees for the task when the network splits.
    pub const fn assurance(&self) -> Assurance {
        self.0.assurance
    }

    /// Returns what happens to the task when its robot is lost.
    pub const fn on_loss(&self) -> OnLoss {
        self.0.on_loss
    }

    /// Returns what the robot does after it lost the task because it was cut off for too long.
    pub const fn alone(&self) -> Alone {
        self.0.alone
    }

    /// Returns the bytes for the application.
    pub fn note(&self) -> &[u8] {
        &self.0.note
    }

    /// Returns the total service time of all stops, without the travel between them.
    pub fn service(&self) -> Duration {
        self.stops().iter().map(|stop| stop.service).sum()
    }

    /// Bytes that it takes in a message at most, with what goes along with it there.
    pub(crate) fn size_bound(&self) -> usize {
        let needs: usize = self.needs().iter().map(|need| need.as_str().len() + 1).sum();
        128 + self.stops().len() * 72
            + needs
            + (self.after().len() + self.team().len()) * 17
            + self.note().len()
            + self.1.as_deref().map_or(0, Details::size_bound)
            + self.2.as_ref().map_or(0, |_| 64)
    }

    /// Returns the plain fields, so that you can change some and check them again. They lack the name and the actions:
    /// [`with_spec`](Self::with_spec) keeps those.
    pub fn into_spec(self) -> TaskSpec {
        self.0
    }
}

/// Name and actions.
impl Task {
    /// Returns the name that people gave to the task: it was [`named`](Self::named), or its id [contains](TaskId::name) a name.
    pub fn name(&self) -> Option<&str> {
        let given = self.1.as_ref().and_then(|details| details.name.as_deref());
        given.or_else(|| self.0.id.name())
    }

    /// Returns the same task with this name. The name is only for people: the id tells tasks apart.
    ///
    /// # Errors
    /// If the name is empty, has a control character, or has more than [`limits::NAME_BYTES`] bytes.
    pub fn named(self, name: &str) -> Result<Task, Invalid> {
        let (spec, mut details) = self.into_parts();
        details.name = Some(name.into());
        Task::detailed(spec, details)
    }

    /// Returns what the robot does at `stops()[stop]`, if that stop names an action.
    pub fn action(&self, stop: usize) -> Option<&Action> {
        let found = self.actions().find(|(at, _)| *at == stop);
        found.map(|(_, action)| action)
    }

    /// Returns all actions, each with the number of its stop, in order.
    pub fn actions(&self) -> impl Iterator<Item = (usize, &Action)> {
        let actions = self.1.iter().flat_map(|details| &details.actions);
        actions.map(|(stop, action)| (*stop, action))
    }

    /// Returns the same task with `action` at `stops()[stop]`, in place of any other there. From now on the task
    /// [`needs`](Self::needs) the [ability of the action](Ability::of_action).
    ///
    /// # Errors
    /// If the task has no such stop, would have too many needs, or would exceed [`limits::TASK_ACTION_BYTES`].
    pub fn with_action(self, stop: usize, action: Action) -> Result<Task, Invalid> {
        let (spec, mut details) = self.into_parts();
        details.actions.retain(|(at, _)| *at != stop);
        details.actions.push((stop, action));
        Task::detailed(spec, details)
    }

    /// Returns the direction that the robot faces at `stops()[stop]`, in radians from the x axis, if the task has one.
    pub fn heading(&self, stop: usize) -> Option<f64> {
        let found = self.details()?.headings.iter().find(|(at, _)| *at == stop);
        found.map(|(_, heading)| heading.0)
    }

    /// Gives a stop its [`heading`](Self::heading). A fleet takes such a task only if all of its nodes know headings.
    ///
    /// # Errors
    /// If the task has no such stop, or the angle is more than a full turn.
    pub fn with_heading(self, stop: usize, radians: f64) -> Result<Task, Invalid> {
        let (spec, mut details) = self.into_parts();
        details.headings.retain(|(at, _)| *at != stop);
        details.headings.push((stop, radians.into()));
        Task::detailed(spec, details)
    }

    /// Returns how many of the first stops are [`interruptible`](Self::interruptible). By default, none is.
    pub fn interruptible_stops(&self) -> usize {
        self.details().map_or(0, |details| details.interruptible)
    }

    /// Returns the same task, but its robot leaves it for a task of a higher priority until it has finished this many
    /// `stops`. Pass the number of all stops, unless one of them cannot be undone.
    ///
    /// The robot keeps the task. Afterwards it returns to the first stop that it has not finished, and begins the work
    /// there anew. It never leaves while it carries a load, or once the next stop picks one up or puts one down. A fleet
    /// takes such a task only if all of its nodes know interruptions.
    ///
    /// # Errors
    /// If the task has fewer stops, or has a team, whose other robots would have to wait.
    pub fn interruptible(self, stops: usize) -> Result<Task, Invalid> {
        let (spec, mut details) = self.into_parts();
        details.interruptible = stops;
        Task::detailed(spec, details)
    }

    /// Returns the task that `spec` describes, with the name and the actions of this one.
    ///
    /// # Errors
    /// As [`new`](Self::new), and if `spec` lacks a stop that has an action.
    pub fn with_spec(&self, spec: TaskSpec) -> Result<Task, Invalid> {
        Task::detailed(spec, self.1.as_deref().cloned().unwrap_or_default())
    }

    /// Returns whether the task needs the ability of an action that none of its stops has. An earlier build or
    /// [`into_spec`](Self::into_spec) has dropped the action then. No robot takes such a task.
    pub fn lacks_actions(&self) -> bool {
        self.lost_action().is_some()
    }

    /// The need of an action that none of the stops has.
    pub(crate) fn lost_action(&self) -> Option<&Ability> {
        let is_lost = |name| self.actions().all(|(_, action)| action.name() != name);
        self.needs()
            .iter()
            .find(|need| need.action().is_some_and(is_lost))
    }

    pub(crate) const fn has_details(&self) -> bool {
        self.1.is_some()
    }

    pub(crate) fn details(&self) -> Option<&Details> {
        self.1.as_deref()
    }

    /// Leaves what an earlier build knows of the task.
    pub(crate) fn drop_details(&mut self) {
        self.1 = None;
    }

    /// The task as an earlier build knows it.
    pub(crate) fn without_details(task: &Arc<Task>) -> Arc<Task> {
        match task.has_details() {
            true => Arc::new(Task(task.0.clone(), None, task.2.clone())),
            false => task.clone(),
        }
    }

    /// Gives `task` what `other`, the same task, has besides: details, or a later revision. Returns whether it did.
    pub(crate) fn complete(task: &mut Arc<Task>, other: &Arc<Task>) -> bool {
        let is_more = other.2 > task.2 || (other.has_details() && !task.has_details());
        if is_more {
            let later = if other.2 > task.2 { other } else { &*task };
            let details = task.1.clone().or_else(|| other.1.clone());
            *task = Arc::new(Task(later.0.clone(), details, later.2.clone()));
        }
        is_more
    }

    fn detailed(mut spec: TaskSpec, details: Details) -> Result<Task, Invalid> {
        let details = details.checked(spec.stops.len())?;
        if details.interruptible > 0 && !spec.team.is_empty() {
            return refuse("interruptible", "is not possible for a task of a team");
        }
        spec.needs
            .extend(details.actions.iter().map(|(_, action)| action.need()));
        let details = (!details.is_empty()).then(|| Arc::new(details));
        Ok(Task(Task::new(spec)?.0, details, None))
    }

    /// The plain fields without the needs of the actions, and the details.
    fn into_parts(self) -> (TaskSpec, Details) {
        let (mut spec, details) = (self.0, self.1.map(Arc::unwrap_or_clone).unwrap_or_default());
        for (_, action) in &details.actions {
            spec.needs.remove(&action.need());
        }
        (spec, details)
    }
}

impl TryFrom<TaskSpec> for Task {
    type Error = Invalid;

    fn try_from(spec: TaskSpec) -> Result<Self, Invalid> {
        Task::new(spec)
    }
}

impl From<Task> for TaskSpec {
    fn from(task: Task) -> TaskSpec {
        task.0
    }
}

fn check_stops(stops: &[Stop]) -> Result<(), Invalid> {
    if stops.is_empty() {
        return Err(Invalid::new("stops", Problem::Empty));
    }
    at_most("stops", stops.len(), limits::STOPS)?;
    for (k, stop) in stops.iter().enumerate() {
        stop.check()
            .map_err(|invalid| invalid.within(format_args!("stops[{k}]")))?;
    }
    Ok(())
}

fn check_window(spec: &TaskSpec) -> Result<(), Invalid> {
    for (field, time) in [
        ("release", spec.release),
        ("due", spec.due),
        ("deadline", spec.deadline),
    ] {
        let micros = time.map_or(0, UtcTime::as_micros);
        if micros.unsigned_abs() > limits::UTC_MICROS.unsigned_abs() {
            let max = limits::UTC_MICROS as f64 / 1e6;
            let problem = Problem::OutOfRange {
                value: micros as f64 / 1e6,
                min: -max,
                max,
            };
            return Err(Invalid::new(field, problem));
        }
    }
    if let (Some(release), Some(due)) = (spec.release, spec.due)
        && due < release
    {
        return Err(Invalid::new("due", Problem::Before("release time")));
    }
    let service: Duration = spec.stops.iter().map(|stop| stop.service).sum();
    match (spec.release, spec.deadline) {
        (Some(release), Some(deadline)) if deadline < release => {
            Err(Invalid::new("deadline", Problem::Before("release time")))
        }
        (Some(release), Some(deadline)) if deadline < release + service => Err(Invalid::new(
            "deadline",
            Problem::Before("release time plus the service times"),
        )),
        _ => Ok(()),
    }
}

/// Of other tasks that `task` names in a list: not too many, none twice, and not itself.
fn check_others(field: &str, others: &[TaskId], limit: usize, task: TaskId) -> Result<(), Invalid> {
    at_most(field, others.len(), limit)?;
    let mut seen = SortedSet::new();
    for (k, id) in others.iter().enumerate() {
        let wrong = if *id == task {
            Problem::Other("names the task itself")
        } else if !seen.insert(id) {
            Problem::Duplicate(id.to_string())
        } else {
            continue;
        };
        return Err(Invalid::new(format!("{field}[{k}]"), wrong));
    }
    Ok(())
}

fn check_team(spec: &TaskSpec) -> Result<(), Invalid> {
    check_others("team", &spec.team, limits::TEAM - 1, spec.id)?;
    if let Some(k) = spec.team.iter().position(|fellow| spec.after.contains(fellow)) {
        return refuse(format!("team[{k}]"), "names a task that must be done before");
    }
    if !spec.team.is_empty() && spec.assurance == Assurance::BestEffort {
        return refuse("assurance", "must be exclusive for a task of a team");
    }
    Ok(())
}
