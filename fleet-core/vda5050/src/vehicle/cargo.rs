//! What a vehicle's `loads` say, beside the work that it has got.

use fleet_core::{Load, Task};

use super::Vehicle;
use crate::actions::ActionRequest;

#[derive(Default, Debug)]
pub(super) struct Cargo {
    /// Whether a task has changed its load by another action than a pick or a drop, or has picked without stating a load.
    is_unstated: bool,
    /// Whether this process has ordered a stated pick or drop. Before that, the load of a begun task may be of the other kind.
    has_handled: bool,
    /// Whether the task of the latest work has a load on board after that stop.
    is_booked: Option<bool>,
}

impl Cargo {
    pub(super) fn note_work(&mut self, task: &Task, stop: usize, request: Option<&ActionRequest>) {
        let (handles, stops) = (request.is_some_and(ActionRequest::handles_a_load), task.stops());
        self.is_unstated |= handles != (stops[stop].load != Load::ZERO);
        self.has_handled |= handles;
        let aboard = stops[..=stop]
            .iter()
            .fold(Load::ZERO, |sum, stop| sum + stop.load);
        self.is_booked = Some(!aboard.fits(&Load::ZERO));
    }

    /// A task is done, and the vehicle reports this many `loads`.
    pub(super) fn note_end(&mut self, loads: Option<usize>) {
        self.is_unstated &= loads != Some(0);
    }

    /// The robot has left its task, and a person may take the load off.
    pub(super) const fn forget_task(&mut self) {
        self.is_booked = None;
    }

    /// The number of `loads`, if the robot can compare it with its tasks.
    pub(super) fn comparable(&self, loads: Option<usize>) -> Option<usize> {
        loads.filter(|count| !self.is_unstated && (*count > 0 || self.has_handled))
    }

    /// The best guess for a vehicle that reports this many `loads`, or none.
    pub(super) fn is_loaded(&self, loads: Option<usize>) -> Option<bool> {
        loads.map(|count| count > 0).or(self.is_booked)
    }
}

impl Vehicle {
    /// The number of the vehicle's loads, if it reports that and is believed.
    pub(super) fn loads(&self) -> Option<usize> {
        self.link.state()?.loads
    }
}
