//! The events that the leading orchestrator publishes.

use fleet_core::output::Reopened;
use fleet_core::{Event, NodeId, RobotId, UtcTime, Waiting};
use serde::{Deserialize, Deserializer, Serialize};

use super::json::present;
use super::robot::RobotState;
use super::task::{StopResult, epoch, failure, waiting};
use crate::names;

/// One piece of news. It is about a task if it names one, and otherwise about a robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct News {
    /// Of a task: `accepted`, `conflict`, `lost`, `stranded`, `duplicated`, `awarded`, `unsold`, or its new phase. Of a robot:
    /// `joined`, `gone`, `drained` or `state`.
    pub what: String,
    /// When it happened, in seconds since 1970.
    pub at: f64,
    /// The orchestrator that tells it. A `state` does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The name of the task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task: Option<String>,
    // A new phase has these two keys also where they are null.
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    robot: Option<Option<String>>,
    #[serde(deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    reason: Option<Option<String>>,
    /// The price of an award.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<f64>,
    /// The ownership of an award or a new phase, as in [`TaskState`](super::TaskState).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<(u32, u32, String)>,
    /// The results of the task so far, with a new phase.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<StopResult>,
    /// How the robot is, if `what` is `state`.
    #[serde(flatten, deserialize_with = "state")]
    pub state: Option<RobotState>,
}

impl News {
    /// Returns the news that the orchestrator `from` makes of an event, if the event is news.
    pub fn of(event: &Event, from: NodeId, at: UtcTime) -> Option<Self> {
        let news = |what: &str, task: Option<_>, robot: Option<RobotId>| News {
            what: what.to_owned(),
            at: at.as_secs_f64(),
            from: Some(names::node(from)),
            task: task.map(names::task),
            robot: robot.map(|robot| Some(names::robot(robot))),
            ..News::default()
        };
        Some(match event {
            Event::Accepted(task) => news("accepted", Some(*task), None),
            Event::Conflict(task) => news("conflict", Some(*task), None),
            Event::Lost { task, robot } => news("lost", Some(*task), Some(*robot)),
            Event::Duplicated { task, robot, .. } => news("duplicated", Some(*task), Some(*robot)),
            Event::Awarded(award) => News {
                cost: Some(award.cost.value()),
                epoch: Some(epoch(award.epoch)),
                ..news("awarded", Some(award.task), Some(award.robot))
            },
            Event::Unsold { task, .. } => news("unsold", Some(*task), None),
            Event::Task {
                task,
                epoch: ownership,
                phase,
                robot,
                reopened,
            } => News {
                robot: Some(robot.map(names::robot)),
                reason: Some(reopened.as_ref().map(reopening).or_else(|| failure(phase))),
                epoch: Some(epoch(*ownership)),
                ..news(phase.name(), Some(*task), None)
            },
            Event::Stranded(load) => news("stranded", load.task(), Some(load.robot())),
            Event::Drained(robot) => news("drained", None, Some(*robot)),
            Event::RobotJoined(robot) => news("joined", None, Some(*robot)),
            Event::RobotLost(robot) => news("gone", None, Some(*robot)),
            _ => return None,
        })
    }

    /// Returns the news that `robot` has a new state.
    pub fn of_state(robot: RobotId, state: RobotState, at: UtcTime) -> Self {
        News {
            what: "state".to_owned(),
            at: at.as_secs_f64(),
            robot: Some(Some(names::robot(robot))),
            state: Some(state),
            ..News::default()
        }
    }

    /// Gives as the reason why the task waits.
    pub fn set_waiting(&mut self, why: &Waiting) {
        self.reason = Some(Some(waiting(why)));
    }

    /// Returns the name of the robot.
    pub fn robot(&self) -> Option<&str> {
        self.robot.as_ref()?.as_deref()
    }

    /// Returns why the task has failed, is open again, or waits.
    pub fn reason(&self) -> Option<&str> {
        self.reason.as_ref()?.as_deref()
    }
}

fn state<'de, D: Deserializer<'de>>(from: D) -> Result<Option<RobotState>, D::Error> {
    Ok(Some(RobotState::deserialize(from)?).filter(|state| *state != RobotState::default()))
}

/// Says why a task is open again.
pub fn reopening(why: &Reopened) -> String {
    match why {
        Reopened::Forfeited(why) => why.to_string(),
        Reopened::Failed(reason) => format!("its robot failed: {reason}"),
        Reopened::Replanned => "another robot is to do it".into(),
        Reopened::RobotLost => "its robot is lost".into(),
        Reopened::Unanswered => "its robot did not answer".into(),
        _ => "opened again".into(),
    }
}
