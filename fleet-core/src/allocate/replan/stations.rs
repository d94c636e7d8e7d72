//! How much work the routes bring to each station, where robots cannot pass through each other.
//!
//! A queue shows only when robots stand in it, and by then they hold further tasks for that station. So the plan counts ahead.

use super::Replanner;
use crate::place::Place;
use crate::sorted::SortedMap;
use crate::task::Task;

/// Empty without traffic control.
#[derive(Clone, Default)]
pub(super) struct Stations {
    /// The seconds from the end of one robot's work to the beginning of the next robot's.
    change: Option<f64>,
    /// The seconds that each station needs for all its planned visits.
    booked: SortedMap<Place, f64>,
}

impl Stations {
    pub(super) fn of(plan: &Replanner, change: Option<f64>) -> Self {
        let mut stations = Stations {
            change,
            ..Stations::default()
        };
        for task in plan.tasks().filter(|_| change.is_some()) {
            stations.book(task);
        }
        stations
    }

    pub(super) fn book(&mut self, task: &Task) {
        let Some(change) = self.change else { return };
        for stop in task.stops() {
            *self.booked.entry(stop.place).or_default() += stop.service.as_secs_f64() + change;
        }
    }

    /// The seconds for which the stations of `task` are booked beyond this many from now.
    pub(super) fn overbooked(&self, task: &Task, seconds: f64) -> f64 {
        let booked = task
            .stops()
            .iter()
            .filter_map(|stop| self.booked.get(&stop.place));
        booked.fold(0.0, |most, booked| f64::max(most, booked - seconds))
    }
}
