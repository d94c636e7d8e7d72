//! From what a node knows of a task to the events of the feed.

use std::sync::Arc;

use fleet_core::ledger::TaskRecord;
use fleet_core::{Event, Node, OnLoss, Phase, RobotId, Task, TaskId, UtcTime};
use fleet_site::protocol::{self, StopResult, StrandedLoad, TaskEvent};
use ring::digest::{SHA256, digest};

use super::log::Log;
use super::stored::Stored;
use crate::names;
use crate::site::Site;

/// Bytes of the id of an event.
const ID: usize = 16;

/// How far a task has come. The node's thread only copies this.
pub(super) enum TaskUpdate {
    Task {
        id: TaskId,
        /// With the time of its submission. `None` if the node has only the end of the task.
        task: Option<(Arc<Task>, UtcTime)>,
        phase: Phase,
        robot: Option<RobotId>,
        results: Vec<StopResult>,
        /// The stop at which the robot has begun, while the node has its commitment.
        first_stop: Option<usize>,
    },
    Stranded(Box<fleet_core::ledger::Commitment>),
}

impl TaskUpdate {
    pub(super) fn of(event: &Event, node: &Node) -> Option<Self> {
        match event {
            Event::Task {
                task, phase, robot, ..
            } => TaskUpdate::of_task(node, *task, phase, *robot),
            Event::Stranded(load) => Some(TaskUpdate::Stranded(load.clone())),
            _ => None,
        }
    }

    pub(super) fn of_record(node: &Node, record: &TaskRecord) -> Option<Self> {
        let state = &record.state;
        // An end can still change until it is settled.
        let is_sure = state.settled || !state.phase.is_terminal();
        TaskUpdate::of_task(node, record.task.id(), &state.phase, state.robot).filter(|_| is_sure)
    }

    pub(super) fn since(&self) -> Option<UtcTime> {
        match self {
            TaskUpdate::Task { task, .. } => task.as_ref().map(|(_, submitted)| *submitted),
            TaskUpdate::Stranded(load) => Some(load.began()),
        }
    }

    fn of_task(node: &Node, id: TaskId, phase: &Phase, robot: Option<RobotId>) -> Option<Self> {
        (phase.is_terminal() || matches!(phase, Phase::Running(1..))).then(|| TaskUpdate::Task {
            id,
            task: node
                .record(id)
                .map(|record| (record.task.clone(), record.submitted)),
            phase: phase.clone(),
            robot,
            results: StopResult::all(node, id),
            first_stop: first_stop(node, id, robot),
        })
    }

    /// Returns all events that have led here, in their order. A node may skip phases, so those before the latest count too.
    pub(super) fn events(self, log: &Log, site: &Site, at: UtcTime) -> Vec<TaskEvent> {
        let (map, since) = (site.map(), self.since());
        let (id, task, phase, robot, results, first_stop) = match self {
            TaskUpdate::Task {
                id,
                task,
                phase,
                robot,
                results,
                first_stop,
            } => (id, task, phase, robot, results, first_stop),
            TaskUpdate::Stranded(load) => {
                let stranded = |task| {
                    let mut event = new_event("stranded", task, Some(load.robot()), None, at);
                    let described = StrandedLoad::of(&load, map.as_ref());
                    (event.location, event.load) = (described.location, described.load);
                    event
                };
                return Vec::from_iter(load.task().map(stranded));
            }
        };
        let done = match phase {
            Phase::Running(stops) => stops as usize,
            Phase::Done => usize::MAX,
            _ => 0,
        };
        let starts_over = |(task, _): &(Arc<Task>, _)| matches!(task.on_loss(), OnLoss::Retry | OnLoss::Ask);
        let is_handed_over = !task.as_ref().is_some_and(starts_over);
        let stops = task.map(|(task, _)| named_stops(&task, site)).unwrap_or_default();
        let stop = |(k, stop): (usize, protocol::Stop)| {
            let mut event = new_event("stop", id, robot, Some(k), at);
            if is_handed_over {
                // The robot may have taken the task over after this stop, which then has its event already. But once a load
                // is cleared, it repeats the pick of another robot.
                let shared = new_event("stop", id, None, Some(k), at);
                let is_repeated = first_stop.is_some_and(|first| first <= k)
                    && log
                        .latest(&shared.id)
                        .is_some_and(|earlier| earlier.event.robot != event.robot)
                    && log.has(&Stored::new(shared.clone(), since));
                if !is_repeated {
                    event.id = shared.id;
                }
            }
            (event.location, event.action, event.load) = (stop.location, stop.action, stop.load);
            event.result = results
                .iter()
                .find(|result| result.stop == k)
                .map(|result| result.text.clone());
            event
        };
        let mut events = Vec::from_iter(stops.into_iter().enumerate().take(done).map(stop));
        if phase.is_terminal() {
            let mut end = new_event(phase.name(), id, robot, None, at);
            // A stop can be known before its result.
            end.results = results;
            if let Phase::Failed(reason) = phase {
                end.reason = Some(names::readable(&reason));
            }
            events.push(end);
        }
        events
    }
}

fn first_stop(node: &Node, task: TaskId, robot: Option<RobotId>) -> Option<usize> {
    let mut all = node.commitments().into_iter();
    let own = all.rfind(|one| one.task() == Some(task) && Some(one.robot()) == robot)?;
    Some(own.first_stop() as usize)
}

/// A stop keeps the name of a place that has been moved or removed, unless another place is there now.
pub(super) fn named_stops(task: &Task, site: &Site) -> Vec<protocol::Stop> {
    let [present, former] =
        [site.map(), site.map_of(task)].map(|map| protocol::Task::of(task, map.as_ref()).stops);
    let named = |(present, former): (protocol::Stop, _)| match present.location.site {
        Some(_) => present,
        None => former,
    };
    present.into_iter().zip(former).map(named).collect()
}

/// The id depends only on what all orchestrators agree on. A second robot that repeats a stop makes a second event.
pub(super) fn new_event(
    what: &str,
    task: TaskId,
    robot: Option<RobotId>,
    stop: Option<usize>,
    at: UtcTime,
) -> TaskEvent {
    let mut event = TaskEvent::default();
    let by = robot.map_or(0, |robot| robot.uuid().as_u128());
    event.id = event_id(&format!(
        "{what} {:x} {by:x} {}",
        task.uuid().as_u128(),
        stop.unwrap_or(0)
    ));
    (event.what, event.at, event.stop) = (what.to_owned(), at.as_secs_f64(), stop);
    event.task = names::shown(task.uuid().as_u128());
    event.robot = robot.map(|_| names::shown(by));
    event
}

pub(crate) fn event_id(text: &str) -> String {
    hex::encode(&digest(&SHA256, text.as_bytes()).as_ref()[..ID])
}
