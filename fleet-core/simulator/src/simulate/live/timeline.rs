//! The history of a simulation: what happened to its tasks, what the visitor did, and its incidents.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::{Event, Phase, UtcTime};
use fleet_live::Names;
use fleet_site::protocol::{TaskEvent, reopening};

/// The oldest events give way beyond this many.
const EVENTS: usize = 50_000;

/// The simulation writes this, and the server reads it without waiting for the simulation.
#[derive(Clone, Default)]
pub(super) struct Timeline(Arc<Mutex<Events>>);

#[derive(Default)]
struct Events {
    kept: VecDeque<TaskEvent>,
    /// How many there have been. It gives each event its id.
    count: u64,
}

impl Timeline {
    pub(super) fn add(&self, mut event: TaskEvent) {
        let mut events = self.lock();
        events.count += 1;
        event.id = events.count.to_string();
        if events.kept.len() >= EVENTS {
            events.kept.pop_front();
        }
        // The beginning of an incident is told a little later than it happened.
        let place = events.kept.partition_point(|other| other.at <= event.at);
        events.kept.insert(place, event);
    }

    /// Returns whether [`note`](Self::note) needs such events.
    pub(super) const fn needs(event: &Event) -> bool {
        matches!(event, Event::Accepted(_) | Event::Task { .. })
    }

    /// Notes an event of the witness that the page shows.
    pub(super) fn note(&self, at: UtcTime, event: &Event, names: &dyn Names) {
        let (task, robot, (what, reason)) = match event {
            Event::Accepted(task) => (task, None, ("submitted", None)),
            Event::Task {
                task,
                phase,
                robot,
                reopened,
                ..
            } => {
                let step = match (phase, reopened) {
                    (Phase::Open, Some(why)) => ("reopened", Some(reopening(why))),
                    (Phase::Held, _) => ("awarded", None),
                    (Phase::Running(0), _) => ("started", None),
                    (Phase::Failed(why), _) => ("failed", Some(why.clone())),
                    (Phase::Done | Phase::Cancelled, _) => (phase.name(), None),
                    _ => return,
                };
                (task, *robot, step)
            }
            _ => return,
        };
        let mut event = TaskEvent::default();
        (event.what, event.at, event.reason) = (what.to_owned(), at.as_secs_f64(), reason);
        (event.task, event.robot) = (names.task(*task), robot.map(|robot| names.robot(robot)));
        self.add(event);
    }

    pub(super) fn find(&self, wanted: &dyn Fn(&TaskEvent) -> bool) -> Vec<TaskEvent> {
        self.lock()
            .kept
            .iter()
            .filter(|event| wanted(event))
            .cloned()
            .collect()
    }

    fn lock(&self) -> MutexGuard<'_, Events> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
