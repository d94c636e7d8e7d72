//! What closures and queues add to the price of a task.

use serde::{Deserialize, Serialize};

use crate::place::Place;
use crate::sorted::SortedMap;

/// What the floor adds to one robot's trip for a task, under [traffic control](crate::movement). The robot's bid includes it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Holdup {
    /// The metres by which the ways around closures, and around robots that will not move, are longer.
    pub detour: u32,
    /// The seconds of waiting in the queues at the task's stops.
    pub queue: u32,
}

/// The same for the stops of the open tasks. What it leaves out adds nothing.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Holdups {
    /// Metres on the way to a first stop, from where the robot is free next.
    pub(crate) approaches: SortedMap<Place, u16>,
    /// Metres on the way from one stop to the next.
    pub(crate) legs: SortedMap<(Place, Place), u16>,
    /// Seconds.
    pub(crate) queues: SortedMap<Place, u16>,
}

impl Holdups {
    /// The most entries of each kind.
    pub(crate) const MOST: usize = 64;

    /// The most entries that any kind has.
    pub(crate) fn len(&self) -> usize {
        self.approaches.len().max(self.legs.len()).max(self.queues.len())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The holdup of a task with these `stops`.
    pub(crate) fn of(&self, stops: impl Iterator<Item = Place>) -> Holdup {
        let (mut sum, mut before) = (Holdup::default(), None);
        for stop in stops {
            let detour = match before {
                Some(before) => self.legs.get(&(before, stop)),
                None => self.approaches.get(&stop),
            };
            // A robot that stays at a station does not queue there again.
            let queue = self.queues.get(&stop).filter(|_| before != Some(stop));
            sum.detour += detour.copied().map_or(0, u32::from);
            sum.queue += queue.copied().map_or(0, u32::from);
            before = Some(stop);
        }
        sum
    }
}
