//! Tasks as the programs write them.

use std::collections::BTreeMap;
use std::fmt;

use fleet_core::{Ability, Action, Alone, Assurance, OnLoss, Parameter, Place, Priority, TaskId, UtcTime};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};
use serde_json::{Number, Value};

use crate::names;

/// Returns the task as the JSON that [`task`](super::task) reads, without the fields that have their default.
pub fn json(task: &fleet_core::Task) -> Value {
    serde_json::to_value(Task::of(task, None)).expect("plain data")
}

/// What people call a place or a level.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged, expecting = "must be a text or a number")]
#[non_exhaustive]
pub enum Label {
    /// A name on the map.
    Name(String),
    /// A number.
    Number(Number),
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Label::Name(name) => name.fmt(f),
            Label::Number(number) => number.fmt(f),
        }
    }
}

/// Where a stop or a robot is.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Location {
    /// Metres, on its level.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub x: Option<f64>,
    /// Metres.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub y: Option<f64>,
    /// The level, if the map has levels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<Label>,
    /// The name or number of the place, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub site: Option<Label>,
}

impl Location {
    pub(crate) fn of(place: Place, map: Option<&SiteMap>) -> Self {
        let point = match place {
            Place::Point(point) => point,
            Place::Site(site) => {
                return Location {
                    site: Some(Label::Number(site.into())),
                    ..Location::default()
                };
            }
        };
        let located = map.map(|map| map.locate(point));
        let (located, name) = (located.as_ref(), |name: &str| Label::Name(name.to_owned()));
        Location {
            x: Some(located.map_or(point, |located| located.point).x()),
            y: Some(point.y()),
            level: located.and_then(|located| located.level).map(name),
            site: located.and_then(|located| located.name).map(name),
        }
    }
}

/// One stop of a [`Task`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Stop {
    /// Where it is.
    #[serde(flatten)]
    pub location: Location,
    /// The direction that the robot faces there, in radians, counter-clockwise from the x axis.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heading: Option<f64>,
    /// Seconds of work there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<f64>,
    /// What the robot picks up (above 0) or puts down (below 0).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub load: Vec<f64>,
    /// What the robot does there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
    /// The parameters of the action.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "crate::protocol::schema::Object"))]
    pub parameters: BTreeMap<String, Parameter>,
}

/// A task as the programs write it. Moments are seconds since 1970.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Task {
    /// The name of the task.
    pub id: String,
    /// One robot visits them in this order.
    pub stops: Vec<Stop>,
    /// Work must not begin before this moment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub release: Option<f64>,
    /// Work should end by this moment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due: Option<f64>,
    /// After this moment the task is worthless.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deadline: Option<f64>,
    /// How important the task is.
    #[cfg_attr(feature = "schema", schemars(with = "crate::protocol::schema::Priority"))]
    pub priority: Priority,
    /// The abilities that the robot must have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub needs: Vec<String>,
    /// The only robot that may do the task. A [`TaskState`](crate::protocol::TaskState) has it in `only_for` instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot: Option<String>,
    /// The tasks that must be done first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// The tasks that begin together with this one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub team: Vec<String>,
    /// Whether two robots may ever work at it.
    #[cfg_attr(feature = "schema", schemars(with = "crate::protocol::schema::Assurance"))]
    pub assurance: Assurance,
    /// What happens if its robot is lost.
    #[cfg_attr(feature = "schema", schemars(with = "crate::protocol::schema::OnLoss"))]
    pub on_loss: OnLoss,
    /// What a robot does that lost the task because it was cut off.
    #[cfg_attr(feature = "schema", schemars(with = "crate::protocol::schema::Alone"))]
    pub alone: Alone,
    /// How many of the first stops a task of a higher priority may interrupt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interruptible: Option<usize>,
    /// Text for the application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

impl Task {
    /// Describes `task`. With a `map` its stops have their levels and names.
    pub fn of(task: &fleet_core::Task, map: Option<&SiteMap>) -> Self {
        let parameter = |(key, value): (&str, &Parameter)| (key.to_owned(), value.clone());
        let stop = |(k, stop): (usize, &fleet_core::Stop)| Stop {
            location: Location::of(stop.place, map),
            heading: task.heading(k),
            service: (!stop.service.is_zero()).then_some(stop.service.as_secs_f64()),
            load: stop.load.amounts(),
            action: task.action(k).map(|action| action.name().to_owned()),
            parameters: task
                .action(k)
                .into_iter()
                .flat_map(Action::parameters)
                .map(parameter)
                .collect(),
        };
        let named = |tasks: &[TaskId]| tasks.iter().copied().map(names::task).collect();
        // The stops show the actions, unless an earlier build has dropped them.
        let is_shown =
            |need: &Ability| need.robot().is_some() || (need.action().is_some() && !task.lacks_actions());
        let needs = task.needs().iter().filter(|need| !is_shown(need));
        names::note_task(task);
        Task {
            id: names::task(task.id()),
            stops: task.stops().iter().enumerate().map(stop).collect(),
            release: task.release().map(UtcTime::as_secs_f64),
            due: task.due().map(UtcTime::as_secs_f64),
            deadline: task.deadline().map(UtcTime::as_secs_f64),
            priority: task.priority(),
            needs: needs.map(|need| need.as_str().to_owned()).collect(),
            robot: task.robot().map(names::robot),
            after: named(task.after()),
            team: named(task.team()),
            assurance: task.assurance(),
            on_loss: task.on_loss(),
            alone: task.alone(),
            interruptible: Some(task.interruptible_stops()).filter(|stops| *stops > 0),
            note: (!task.note().is_empty()).then(|| String::from_utf8_lossy(task.note()).into_owned()),
        }
    }
}
