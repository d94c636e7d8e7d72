//! No call of a node computes for long, and a fleet gets on however slow its cores and its map are.

mod fleets;
mod jobs;
mod pauses;
mod threads;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use fleet_core::travel::{Costs, PlaceError};
use fleet_core::{Euclidean, Place, Point, Stop, Task, TaskId, TaskSpec, Travel};

/// A map of straight lines that says that each new place takes a search of this long.
pub(crate) struct Costly {
    search: Duration,
    known: BTreeSet<Place>,
    /// The time of all searches so far, by the map's own count.
    pub(crate) spent: Rc<Cell<Duration>>,
}

impl Costly {
    pub(crate) fn new(search: Duration) -> Self {
        Costly {
            search,
            known: BTreeSet::new(),
            spent: Rc::default(),
        }
    }
}

impl Travel for Costly {
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        let new = u32::from(self.known.insert(from)) + u32::from(self.known.insert(to));
        self.spent.set(self.spent.get() + self.search * new);
        Euclidean.distance(from, to)
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        Euclidean.check(place)
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        Euclidean.path(from, to)
    }

    fn costs(&self) -> Costs {
        Costs::new(self.search, Duration::ZERO, Duration::ZERO)
    }
}

/// The place with this number. The first 10,000 all differ, and are spread over 100 x 100 m.
pub(crate) fn place(number: u128) -> Place {
    Place::at(
        (number * 7_919 % 100) as f64,
        (number * 104_729 % 10_007 / 100) as f64,
    )
}

/// A task with two stops of its own, and ten seconds of work.
pub(crate) fn order(number: u128) -> TaskSpec {
    let stop = |k| Stop::at(place(1_000 + 2 * number + k)).lasting(Duration::from_secs(5));
    TaskSpec::new(TaskId::from_u128(number), vec![stop(0), stop(1)])
}

pub(crate) fn orders(count: u128) -> impl Iterator<Item = Task> {
    (1..=count).map(|number| Task::new(order(number)).unwrap())
}
