//! The nearest stops and places of each stop.

use alloc::collections::BinaryHeap;
use alloc::vec::Vec;

use super::model::Flat;
use super::ways::Ways;
use crate::place::Point;
use crate::travel::Nearest;

/// Among fewer stops it is quicker to look at all.
const MANY: usize = 2_000;

/// Of each stop the nearest of something, by number, the nearest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Near {
    width: usize,
    numbers: Vec<u32>,
}

impl Near {
    pub(super) const fn is_empty(&self) -> bool {
        self.numbers.is_empty()
    }

    #[inline]
    pub(super) fn of(&self, stop: u32) -> &[u32] {
        &self.numbers[stop as usize * self.width..][..self.width]
    }
}

/// How far it is, and to which.
type Found = (Far, u32);

/// Metres, by their bits: of numbers that are not negative these compare like the numbers, and faster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Far(u64);

impl Far {
    fn new(metres: f64) -> Self {
        Far((metres + 0.0).to_bits()) // for there is a negative zero
    }
}

/// The `count` points nearest to `to`; of those that are as near, the first by number.
///
/// O(sqrt(n count)) where they are spread evenly, and O(n) at worst.
fn nearest(points: &Nearest, to: Point, count: usize, nearest: &mut BinaryHeap<Found>) {
    nearest.clear();
    for (far, point, number) in points.outwards(to.x()) {
        let found = (Far::new(point.distance(to)), number);
        if nearest.len() < count {
            nearest.push(found);
            continue;
        }
        let Some(mut last) = nearest.peek_mut().filter(|last| Far::new(far) <= last.0) else {
            return;
        };
        if found < *last {
            *last = found;
        }
    }
}

/// The `most` nearest other stops; of those that are as near, the first by number.
///
/// O(stops squared) where ways are in a table.
pub(super) fn nearest_stops(ways: &Ways, stops: &[Flat], most: usize) -> Near {
    let width = most.min(stops.len().saturating_sub(1));
    let mut numbers = Vec::with_capacity(stops.len() * width);
    if width == 0 {
        return Near::default();
    }
    let lines = (ways.are_straight() && stops.len() > MANY).then(|| {
        let line = |place: fn(&Flat) -> u32| Nearest::new(stops.iter().map(|stop| ways.point(place(stop))));
        (line(|stop| stop.at), line(|stop| stop.leave))
    });
    let moves = stops.iter().any(|stop| stop.at != stop.leave);
    let (mut heap, mut others) = (BinaryHeap::new(), Vec::<Found>::new());
    for (k, stop) in stops.iter().enumerate() {
        others.clear();
        if let Some((at, leave)) = &lines {
            // One more, for the stop itself is among them.
            nearest(at, ways.point(stop.leave), width + 1, &mut heap);
            others.extend(heap.drain());
            if moves {
                nearest(leave, ways.point(stop.at), width + 1, &mut heap);
                others.extend(heap.drain());
                // Of each the shorter way.
                others.sort_unstable_by_key(|(far, other)| (*other, *far));
                others.dedup_by_key(|(_, other)| *other);
            }
        } else {
            let between = |(other, number): (&Flat, u32)| {
                let there = ways.length(stop.leave, other.at);
                (Far::new(there.min(ways.length(other.leave, stop.at))), number)
            };
            others.extend(stops.iter().zip(0..).map(between));
        }
        others.retain(|(_, other)| *other != k as u32);
        if others.len() > width {
            others.select_nth_unstable(width);
            others.truncate(width);
        }
        others.sort_unstable();
        numbers.extend(others.iter().map(|(_, other)| *other));
    }
    Near { width, numbers }
}

/// The `most` nearest of these places, by their index.
pub(super) fn nearest_places(ways: &Ways, stops: &[Flat], places: &[u32], most: usize) -> Near {
    let width = most.min(places.len());
    let mut numbers = Vec::with_capacity(stops.len() * width);
    let line = ways
        .are_straight()
        .then(|| Nearest::new(places.iter().map(|place| ways.point(*place))));
    let (mut heap, mut found) = (BinaryHeap::new(), Vec::<Found>::new());
    for stop in stops {
        found.clear();
        if let Some(line) = &line {
            nearest(line, ways.point(stop.at), width, &mut heap);
            found.extend(heap.drain());
        } else {
            let far = |(place, index): (&u32, u32)| (Far::new(ways.length(*place, stop.at)), index);
            found.extend(places.iter().zip(0..).map(far));
        }
        found.sort_unstable();
        numbers.extend(found.iter().take(width).map(|(_, index)| *index));
    }
    Near { width, numbers }
}
