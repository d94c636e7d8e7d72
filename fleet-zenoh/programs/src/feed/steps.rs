//! The steps of a task besides its stops and its end: submitted, awarded, started, reopened, and impossible.

use fleet_core::ledger::TaskRecord;
use fleet_core::membership::Member;
use fleet_core::{Decline, Epoch, Event, Node, Phase, RobotId, TaskId, Turn, UtcTime};
use fleet_site::protocol::{TaskEvent, reopening, to_json};

use super::progress::{event_id, new_event};
use crate::names;

pub(super) struct Step {
    what: &'static str,
    task: TaskId,
    robot: Option<RobotId>,
    /// Tells the steps apart that a task can take more than once.
    epoch: Option<Epoch>,
    /// When it happened, if the ledger knows that.
    at: Option<UtcTime>,
    reason: Option<String>,
    /// When the task was submitted.
    pub(super) since: Option<UtcTime>,
}

impl Step {
    const fn new(what: &'static str, task: TaskId, robot: Option<RobotId>) -> Self {
        Step {
            what,
            task,
            robot,
            epoch: None,
            at: None,
            reason: None,
            since: None,
        }
    }

    pub(super) fn of(event: &Event, turn: &Turn<'_>) -> Vec<Self> {
        let node = &*turn.node;
        let steps = match event {
            // Where robots choose their tasks, none is ever unsold.
            Event::Accepted(task) => [submitted(node, *task), impossible(turn, *task, &[])],
            Event::Unsold { task, declined } => [impossible(turn, *task, declined), None],
            Event::Task {
                task,
                epoch,
                phase: Phase::Open,
                reopened: Some(why),
                ..
            } => {
                let step = Step {
                    epoch: Some(*epoch),
                    reason: Some(reopening(why)),
                    ..Step::new("reopened", *task, None)
                };
                [Some(step), None]
            }
            Event::Task {
                task,
                epoch,
                phase,
                robot,
                ..
            } => of_owner(*task, *epoch, phase, *robot),
            _ => [None, None],
        };
        steps.into_iter().flatten().map(|step| step.dated(node)).collect()
    }

    /// The steps that a `record` of `node` still shows.
    pub(super) fn all(node: &Node, record: &TaskRecord) -> Vec<Self> {
        let (task, state) = (record.task.id(), &record.state);
        let owner = of_owner(task, state.epoch, &state.phase, state.robot);
        let steps = [submitted(node, task)].into_iter().chain(owner).flatten();
        steps
            .filter(|_| state.is_accepted())
            .map(|step| step.dated(node))
            .collect()
    }

    fn dated(self, node: &Node) -> Self {
        let since = node.record(self.task).map(|record| record.submitted);
        Step { since, ..self }
    }

    pub(super) fn event(self, at: UtcTime) -> TaskEvent {
        let mut event = new_event(self.what, self.task, self.robot, None, self.at.unwrap_or(at));
        if let Some(epoch) = self.epoch {
            event.id = event_id(&format!("{} {}", event.id, to_json(&epoch)));
        }
        event.reason = self.reason.as_deref().map(names::readable);
        event
    }
}

fn submitted(node: &Node, task: TaskId) -> Option<Step> {
    Some(Step {
        at: Some(node.record(task)?.submitted),
        ..Step::new("submitted", task, None)
    })
}

fn of_owner(task: TaskId, epoch: Epoch, phase: &Phase, robot: Option<RobotId>) -> [Option<Step>; 2] {
    let awarded = Step {
        epoch: Some(epoch),
        ..Step::new("awarded", task, robot)
    };
    // A robot that goes on after an outage has a new epoch, and has not started anew.
    let started = Step::new("started", task, robot);
    match phase {
        Phase::Held => [Some(awarded), None],
        // A robot that stands at the first stop begins before a witness has seen it hold the task.
        Phase::Running(_) => [Some(awarded), Some(started)],
        Phase::Done => [None, Some(started)],
        _ => [None, None],
    }
}

/// Only what waiting does not mend counts: a robot that is busy, halted or silent may do the task later.
fn impossible(turn: &Turn<'_>, task: TaskId, declined: &[(RobotId, Decline)]) -> Option<Step> {
    let content = &turn.node.record(task).filter(|_| turn.leads())?.task;
    let is_meant = |member: &&Member| content.robot().is_none_or(|robot| robot == member.robot().id());
    let mut robots = turn.node.members().filter(is_meant).map(Member::robot).peekable();
    robots.peek()?;
    let mut able = robots
        .filter(|robot| robot.lacks(content.needs()).is_none())
        .peekable();
    let reason = if able.peek().is_none() {
        "no robot has the abilities that it needs"
    } else if !able.any(|robot| content.fits(&robot.capacity())) {
        "no robot can carry that much"
    } else if declined.iter().any(|(_, why)| *why == Decline::OutOfRange) {
        "no robot's battery lasts for it and the way to a charger"
    } else {
        return None;
    };
    Some(Step {
        reason: Some(reason.to_owned()),
        ..Step::new("impossible", task, content.robot())
    })
}
