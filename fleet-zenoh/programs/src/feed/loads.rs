//! From the commitments of robots to `load` events, whose sum for a robot is what it carries.
//!
//! Several orchestrators derive these events, and each may skip states of a commitment. So an event stands for one stop of one
//! commitment, or for its clearing, and never for the difference between two states.

use std::sync::Arc;

use fleet_core::ledger::Commitment;
use fleet_core::{Event, Load, Node, Task, UtcTime};
use fleet_site::protocol::{StrandedLoad, TaskEvent};

use super::log::Log;
use super::progress::{event_id, named_stops};
use crate::names;
use crate::site::Site;

/// How a person has taken a load off.
#[derive(Clone)]
pub(crate) struct Clearing {
    pub(crate) by: String,
    /// Whether the person has brought it to the last stop of its task.
    pub(crate) is_delivered: bool,
}

/// A commitment, and what else the node knows of it. The node's thread only copies this.
pub(super) struct Carried {
    commitment: Commitment,
    /// `None` if the node has forgotten the task.
    task: Option<Arc<Task>>,
    /// How the last finished stop has changed the load, if the node knows that without the task.
    change: Option<Load>,
    /// Only the orchestrator that has carried out the order knows this.
    pub(super) clearing: Option<Clearing>,
}

impl Carried {
    pub(super) fn new(commitment: &Commitment, node: &Node) -> Self {
        // A load can be stranded for so long that another task has the id.
        let latest = commitment.began() + node.config().remember / 2;
        let record = commitment.task().and_then(|task| node.record(task));
        let record = record.filter(|record| record.submitted <= latest);
        Carried {
            commitment: commitment.clone(),
            task: record.map(|record| record.task.clone()),
            change: None,
            clearing: None,
        }
    }

    pub(super) fn of(event: &Event, node: &Node) -> Option<Self> {
        let Event::Carried {
            commitment, change, ..
        } = event
        else {
            return None;
        };
        Some(Carried {
            change: *change,
            ..Carried::new(commitment, node)
        })
    }

    /// `None` if the node no longer knows enough for an event.
    pub(super) fn known(commitment: &Commitment, node: &Node) -> Option<Self> {
        let one = Carried::new(commitment, node);
        (one.task.is_some() || one.stops_done() == 1 || one.is_cleared()).then_some(one)
    }

    pub(super) fn since(&self) -> UtcTime {
        self.commitment.began()
    }

    pub(super) const fn is_cleared(&self) -> bool {
        self.commitment.is_cleared() || self.clearing.is_some()
    }

    /// The events of the finished stops.
    pub(super) fn events(&self, site: &Site, at: UtcTime) -> Vec<TaskEvent> {
        let stops = self.task.as_ref().map(|task| named_stops(task, site));
        let event = |(k, change): (usize, Load)| {
            let mut event = self.event("stop", Some(k), change, at);
            if let Some(stop) = stops.as_ref().and_then(|stops| stops.get(k)) {
                (event.location, event.action) = (stop.location.clone(), stop.action.clone());
            }
            event
        };
        self.changes().into_iter().map(event).collect()
    }

    /// The events of a cleared commitment. The first clearing in `log` holds: it says how many stops it covers.
    pub(super) fn events_after_clearing(&self, log: &Log, site: &Site, at: UtcTime) -> Vec<TaskEvent> {
        let own = self.clearing_event(site, at);
        let first = log.latest(&own.id).map_or(own, |first| first.event.clone());
        let covered = first.stop.unwrap_or_default();
        let mut events = self.events(site, at);
        events.retain(|event| event.stop < Some(covered));

        // The robot may tell later that it had come further. What it has handed on by then to its other commitments was not
        // taken off, and another orchestrator may have booked such a stop already.
        let is_booked = |k: usize| k < covered || log.latest(&self.id("stop", k)).is_some();
        let unbooked = self.changes().into_iter().filter(|(k, _)| !is_booked(*k));
        let unbooked = unbooked.fold(Load::ZERO, |sum, (_, change)| sum + change);
        let taken_off = Load::new(&first.load).unwrap_or_default();
        let error = unbooked - self.commitment.reported_load() - taken_off;
        let knows_stops =
            self.task.is_some() || self.stops_done() <= covered + usize::from(self.change.is_some());
        events.push(first);
        if error != Load::ZERO && knows_stops && self.stops_done() >= covered {
            events.push(self.event("corrected", None, error, at));
        }
        events
    }

    fn clearing_event(&self, site: &Site, at: UtcTime) -> TaskEvent {
        let change = Load::ZERO - self.commitment.reported_load();
        let mut event = self.event("cleared", None, change, at);
        event.stop = Some(self.stops_done());
        event.location = StrandedLoad::of(&self.commitment, site.map().as_ref()).location;
        if let Some(Clearing { by, is_delivered }) = &self.clearing {
            event.by = Some(by.clone());
            if *is_delivered {
                let last = self.task.as_ref().and_then(|task| named_stops(task, site).pop());
                event.location = last.map(|stop| stop.location).unwrap_or_default();
                event.reason = Some("delivered".to_owned());
            }
        }
        event
    }

    /// The finished stops that are known to have changed the load, and how.
    fn changes(&self) -> Vec<(usize, Load)> {
        let mut changes: Vec<(usize, Load)> = match &self.task {
            Some(task) => task.stops().iter().map(|stop| stop.load).enumerate().collect(),
            // After one stop, the load itself says what that stop has changed.
            None if self.stops_done() == 1 => {
                vec![(0, self.change.unwrap_or(self.commitment.reported_load()))]
            }
            None => Vec::from_iter(self.stops_done().checked_sub(1).zip(self.change)),
        };
        // The stops before its first one are booked for the robots that did them.
        let own = self.commitment.first_stop() as usize..self.stops_done();
        changes.retain(|(k, change)| own.contains(k) && *change != Load::ZERO);
        changes
    }

    const fn stops_done(&self) -> usize {
        self.commitment.stops_done() as usize
    }

    fn event(&self, reason: &str, stop: Option<usize>, change: Load, at: UtcTime) -> TaskEvent {
        let mut event = TaskEvent::default();
        (event.id, event.what) = (self.id(reason, stop.unwrap_or_default()), "load".to_owned());
        (event.at, event.stop, event.load) = (at.as_secs_f64(), stop, change.amounts());
        // Readers add this key up, so it is there also if nothing was taken off.
        if event.load.is_empty() {
            event.load.push(0.0);
        }
        event.task = self
            .commitment
            .task()
            .map(|task| names::shown(task.uuid().as_u128()))
            .unwrap_or_default();
        event.robot = Some(names::shown(self.commitment.robot().uuid().as_u128()));
        event.reason = Some(reason.to_owned());
        event
    }

    /// A robot that begins a task anew makes a new commitment, and so new events.
    fn id(&self, reason: &str, stop: usize) -> String {
        let task = self.commitment.task().map_or(0, |task| task.uuid().as_u128());
        let (robot, began) = (
            self.commitment.robot().uuid().as_u128(),
            self.commitment.began().as_micros(),
        );
        event_id(&format!("load {reason} {task:x} {robot:x} {began} {stop}"))
    }
}
