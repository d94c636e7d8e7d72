//! The one estimate of how long a way takes: the map's metres, and what closures and queues add to them.
//!
//! A plan divides these metres by the speed that its robot has measured, with stops and turns. Robots, the leader and a remote
//! scheduler all get their bids, due times and energy from that number.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::meter::{Meter, Metered};
use super::{PlaceError, Travel, way};
use crate::holdup::Holdups;
use crate::place::{Place, Point};
use crate::sorted::{Sort, SortedMap};
use crate::task::Task;

/// For a place that the table lacks, the map is asked for the ways to at most this many of its places.
const TRIES: usize = 6;

/// The work of finding a place's row or column, and of each place of the table that it is compared with.
const LOOK_UP: Duration = Duration::from_nanos(30);

/// A map whose distances include holdups. Its paths are those of the map.
pub(crate) struct HeldUp<'a> {
    map: Metered<'a>,
    own: StandIns,
}

/// Holdups, with the row and the column for places that their table lacks. A search asks for the same few again and again.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct StandIns {
    holdups: Option<Arc<Holdups>>,
    rows: SortedMap<Place, Option<usize>>,
    columns: SortedMap<Place, Option<usize>>,
}

impl StandIns {
    pub(crate) fn of(holdups: Option<Arc<Holdups>>) -> Self {
        StandIns {
            holdups,
            ..StandIns::default()
        }
    }
}

impl<'a> HeldUp<'a> {
    /// Lends `map` for one slice of work, which is charged to `meter`.
    pub(crate) fn new(map: &'a mut dyn Travel, meter: &'a mut Meter, holdups: Option<Arc<Holdups>>) -> Self {
        HeldUp {
            map: Metered::new(map, meter),
            own: StandIns::of(holdups),
        }
    }

    /// The map alone, for all that asks where things are, and not how long a way takes.
    pub(crate) const fn map(&mut self) -> &mut Metered<'a> {
        &mut self.map
    }

    /// Counts work that is done beside the questions to the map.
    pub(crate) const fn charge(&mut self, work: Duration) {
        self.map.charge(work);
    }

    /// The work that the meter has counted so far.
    pub(crate) const fn work(&self) -> Duration {
        self.map.work()
    }

    /// Pays for a place now, about which this call will ask later.
    pub(crate) fn expect(&mut self, place: Place) {
        self.map.expect(place);
    }

    /// Whether this call has had its slice, so that a long computation must go on in the next one.
    pub(crate) const fn is_spent(&self) -> bool {
        self.map.is_spent()
    }

    pub(crate) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.own.holdups.as_ref()
    }

    /// Counts the holdups of `other` until the next swap. A computation that spans calls keeps its own.
    pub(crate) const fn swap(&mut self, other: &mut StandIns) {
        core::mem::swap(&mut self.own, other);
    }

    /// Sets the holdups that something was `measured` with to those of now. Returns whether they were others.
    pub(crate) fn copy_holdups_into(&self, measured: &mut Option<Arc<Holdups>>) -> bool {
        let has_changed = *measured != self.own.holdups;
        if has_changed {
            measured.clone_from(&self.own.holdups);
        }
        has_changed
    }

    /// Counts these `holdups` from now on. Returns those before.
    pub(crate) fn replace(&mut self, holdups: Option<Arc<Holdups>>) -> Option<Arc<Holdups>> {
        core::mem::replace(&mut self.own, StandIns::of(holdups)).holdups
    }

    /// The stop of the table that counts for `place`.
    pub(crate) fn stand_in_for(&mut self, place: Place) -> Option<Place> {
        let stops = &self.own.holdups.as_ref()?.ways.stops;
        position(stops, |stop| *stop, place, &mut self.own.columns, &mut self.map).map(|k| stops[k])
    }

    /// The metres that holdups add between the first stop of `task` and its last.
    pub(crate) fn added_within(&mut self, task: &Task) -> f64 {
        let legs = task.stops().windows(2);
        legs.map(|leg| self.added(leg[0].place, leg[1].place)).sum()
    }

    /// The metres that holdups add to a way.
    pub(crate) fn added(&mut self, from: Place, to: Place) -> f64 {
        // A robot that stays at a station does not queue there again.
        let Some(Holdups { ways, queues }) = self.own.holdups.as_deref().filter(|_| !from.is_at(to)) else {
            return 0.0;
        };
        let row = position(
            &ways.rows,
            |(place, _)| *place,
            from,
            &mut self.own.rows,
            &mut self.map,
        );
        let column = position(
            &ways.stops,
            |place| *place,
            to,
            &mut self.own.columns,
            &mut self.map,
        );
        let on_way = row
            .zip(column)
            .and_then(|(row, column)| ways.rows[row].1.get(column));
        on_way
            .into_iter()
            .chain(queues.get(&to))
            .copied()
            .map(f64::from)
            .sum()
    }
}

/// Where the sorted `list` has `place`, or else the place nearest to it.
fn position<E>(
    list: &[E],
    place_of: impl Fn(&E) -> Place,
    place: Place,
    known: &mut SortedMap<Place, Option<usize>>,
    map: &mut Metered<'_>,
) -> Option<usize> {
    map.charge(LOOK_UP);
    let nearest = || {
        map.charge(LOOK_UP * list.len() as u32);
        let straight = |k: usize| {
            Some((
                OrderedFloat(place_of(&list[k]).point()?.distance(place.point()?)),
                k,
            ))
        };
        let mut near: Vec<_> = (0..list.len()).filter_map(straight).collect();
        near.order();
        // The nearest in a straight line may be behind a wall. None is nearer on the map than in a straight line.
        let mut best = (OrderedFloat(f64::INFINITY), near.first()?.1);
        for (straight, k) in near.into_iter().take(TRIES) {
            if straight < best.0 {
                best = best.min((
                    way(map, place, place_of(&list[k]))
                        .unwrap_or(f64::INFINITY)
                        .into(),
                    k,
                ));
            }
        }
        Some(best.1)
    };
    match list.binary_search_by_key(&place, &place_of) {
        Ok(k) => Some(k),
        Err(_) if list.is_empty() => None,
        Err(_) => *known.entry(place).or_insert_with(nearest),
    }
}

impl Travel for HeldUp<'_> {
    #[inline]
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        let metres = self.map.distance(from, to);
        match self.own.holdups.is_some() {
            // A wrong answer of the map must stay one.
            true => metres.filter(|it| *it >= 0.0).map(|it| it + self.added(from, to)),
            false => metres,
        }
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.map.check(place)
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.map.path(from, to)
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.map.paths(from, to)
    }

    fn prepare(&mut self, place: Place) {
        self.map.prepare(place);
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::holdup::WayTable;
    use crate::travel::Euclidean;

    #[test]
    fn a_place_counts_as_the_nearest_of_the_table_but_has_only_its_own_queue() {
        let [west, east] = [0.0, 20.0].map(|x| Place::at(x, 0.0));
        let ways = WayTable {
            stops: vec![west, east],
            rows: vec![(west, vec![0, 7]), (east, vec![])],
        };
        let holdups = Holdups::new(Arc::new(ways), [(east, 30)].into_iter().collect());
        let (mut map, mut meter) = (Euclidean, Meter::default());
        let mut travel = HeldUp::new(&mut map, &mut meter, holdups);
        let mut metres = |from, to| travel.distance(Place::at(from, 0.0), Place::at(to, 0.0)).unwrap();
        assert_eq!([metres(0.0, 20.0), metres(20.0, 0.0)], [57.0, 20.0]);
        assert_eq!(
            [metres(2.0, 18.0), metres(18.0, 20.0), metres(20.0, 20.0)],
            [23.0, 32.0, 0.0]
        );
    }
}
