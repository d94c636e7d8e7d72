//! What closures and queues add to the ways of robots.

use alloc::sync::Arc;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::place::Place;
use crate::sorted::SortedMap;

/// What the floor adds to one robot's trip for a task, under [traffic control](crate::movement). The robot's bid includes it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Holdup {
    /// The metres by which the ways around closures, queues and robots that will not move are longer.
    pub detour: u32,
    /// The seconds of waiting in the queues at the task's stops, and at the bottlenecks on the way.
    pub queue: u32,
}

/// What the floor adds to any way, in metres. A wait counts as the metres that the fleet's robots drive in that time.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Holdups {
    /// On the way to a stop. This changes within minutes.
    pub(crate) ways: Arc<WayTable>,
    /// At the stop itself. This changes within seconds.
    pub(crate) queues: SortedMap<Place, u16>,
}

/// The metres that are added from some places to some stops. Any other place counts as the nearest of these.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct WayTable {
    /// In order.
    pub(crate) stops: Vec<Place>,
    /// The places in order, each with the metres to each stop. Missing ones are 0.
    pub(crate) rows: Vec<(Place, Vec<u16>)>,
}

impl Holdups {
    /// The most stops with a queue, and the most in a table.
    pub(crate) const MOST: usize = 48;

    /// `None` if they add nothing to any way.
    pub(crate) fn new(ways: Arc<WayTable>, queues: SortedMap<Place, u16>) -> Option<Arc<Self>> {
        (!(ways.stops.is_empty() && queues.is_empty())).then(|| Arc::new(Holdups { ways, queues }))
    }
}

impl WayTable {
    /// Whether a leader can have sent it to a robot, which gets the rows of the stops and its own.
    pub(crate) fn is_valid(&self) -> bool {
        self.stops.len() <= Holdups::MOST
            && self.rows.len() <= Holdups::MOST + 1
            && self.rows.iter().all(|(_, row)| row.len() <= Holdups::MOST)
    }

    /// The same table with the rows of its stops, and that of `here`.
    pub(crate) fn seen_from(&self, here: Place) -> WayTable {
        let is_needed = |(from, _): &&(Place, _)| *from == here || self.stops.binary_search(from).is_ok();
        WayTable {
            stops: self.stops.clone(),
            rows: self.rows.iter().filter(is_needed).cloned().collect(),
        }
    }
}
