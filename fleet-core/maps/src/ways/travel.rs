//! The [`Travel`] of a map.

use std::fmt;
use std::time::Duration;

use fleet_core::travel::{Costs, DEFAULT_CACHE_BYTES, PlaceError};
use fleet_core::{Place, Point, Travel};

use super::cache::{self, DistanceCache};
use super::estimates::Estimates;
use super::network::Access;
use super::{Length, Link, NONE, graph, metres};
use crate::SiteMap;

/// Finds the shortest ways on a [`SiteMap`].
///
/// The first distance from or to a place takes one search over the lanes and the corners of obstacles. A distance that was
/// asked for before takes nanoseconds. Memory: up to 128 MiB for the distances between 4,096 places, and a budget for searches.
///
/// On a large map without one-way lanes, an [estimate](Travel::estimate) searches only the surroundings of a place.
/// The results of those searches take up to a quarter of that budget besides.
pub struct MapTravel {
    map: SiteMap,
    cache: DistanceCache,
    /// By the numbers of `cache`.
    ends: Vec<End>,
    /// Bytes for the fields of all ends.
    budget: usize,
    /// How many fields all ends have.
    fields: usize,
    /// Counts the distances that were measured.
    clock: u64,
    /// Made for the first estimate on a large map.
    estimates: Option<Estimates>,
}

/// A place as an end of ways. Each pair is for leaving it and for arriving at it.
struct End {
    access: Access,
    links: [Vec<Link>; 2],
    /// The lengths between the place and all vertices. Without one-way lanes, the first serves both directions.
    fields: [Option<Vec<Length>>; 2],
    /// How often a field of this place would have saved a search.
    missed: u32,
    /// The clock when a field was last used.
    used: u64,
}

impl End {
    fn fields(&self) -> usize {
        self.fields.iter().flatten().count()
    }
}

/// One straight piece of a way, or one ride in a lift.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Leg {
    /// Where the leg ends, in the fleet's plane.
    pub to: Point,
    /// The length of the leg. For a ride in a lift, the length that takes as long to drive.
    pub metres: f64,
    /// Whether the leg ends on another level.
    pub by_lift: bool,
}

impl MapTravel {
    fn new(map: SiteMap) -> Self {
        MapTravel {
            map,
            cache: DistanceCache::new(),
            ends: Vec::new(),
            budget: DEFAULT_CACHE_BYTES,
            fields: 0,
            clock: 0,
            estimates: None,
        }
    }

    /// Changes the budget for the results of searches from [`DEFAULT_CACHE_BYTES`] to `bytes`. Answers do not depend on it.
    #[must_use]
    pub fn with_cache_bytes(self, bytes: usize) -> Self {
        MapTravel {
            budget: bytes,
            ..MapTravel::new(self.map)
        }
    }

    fn number(&mut self, place: Place) -> Option<usize> {
        self.cache.number(place).or_else(|| {
            let network = self.map.network();
            let access = network.access(self.map.point_of(place)?).ok()?;
            let links = network.links(&access);
            let end = End {
                access,
                links,
                fields: [None, None],
                missed: 0,
                used: 0,
            };
            let number = self.cache.add(place);
            self.fields -= self.ends.get(number).map_or(0, End::fields);
            cache::put(&mut self.ends, number, end);
            Some(number)
        })
    }

    #[cold]
    fn measure(&mut self, from: Place, to: Place) -> Option<f64> {
        self.cache.thin();
        let (a, b) = (self.number(from)?, self.number(to)?);
        let length = if a == b {
            0
        } else if self.ends[b].access.usable.is_err() {
            NONE
        } else {
            let over = self.over_graph([a, b]);
            self.map
                .network()
                .whole(&self.ends[a].access, &self.ends[b].access, over)
        };
        let metres = if length == NONE {
            f64::INFINITY
        } else {
            metres(length)
        };
        self.cache.set(a, b, metres);
        Some(metres)
    }

    /// The length of the shortest way between two feet that passes a vertex.
    fn over_graph(&mut self, pair: [usize; 2]) -> Length {
        let has_one_ways = self.map.network().backwards.is_some();
        let slot = |side: usize| if has_one_ways { side } else { 0 };
        let held = (0..2).find(|side| self.ends[pair[*side]].fields[slot(*side)].is_some());
        let side = held.unwrap_or_else(|| {
            self.make_room();
            self.fields += 1;
            // Planners ask for one place against many. That one is soon missed more often than the others.
            let missed = pair.map(|end| {
                self.ends[end].missed = self.ends[end].missed.saturating_add(1);
                self.ends[end].missed
            });
            usize::from(missed[1] >= missed[0])
        });
        let network = self.map.network();
        let graph = network
            .backwards
            .as_ref()
            .filter(|_| side == 1)
            .unwrap_or(&network.forwards);
        let [near, far] = self
            .ends
            .get_disjoint_mut([pair[side], pair[1 - side]])
            .expect("the places differ");
        self.clock += 1;
        near.used = self.clock;
        let field = near.fields[slot(side)].get_or_insert_with(|| graph.search(&near.links[side], |_, _| {}));
        graph::best(field, &far.links[1 - side]).1
    }

    /// Drops the fields of the least recently used place, if one more would exceed the budget.
    fn make_room(&mut self) {
        let bytes = self.map.network().forwards.vertices() * size_of::<Length>();
        if (self.fields + 1) * bytes > self.budget
            && let Some(oldest) = self
                .ends
                .iter_mut()
                .filter(|end| end.fields() > 0)
                .min_by_key(|end| end.used)
        {
            self.fields -= oldest.fields();
            (oldest.fields, oldest.missed) = ([None, None], 0);
        }
    }
}

impl SiteMap {
    /// Returns the legs of a shortest way, or `None` if there is no way. Each call takes one search.
    pub fn route(&self, from: Place, to: Place) -> Option<Vec<Leg>> {
        self.network().route(self.point_of(from)?, self.point_of(to)?)
    }

    /// Returns a new [`Travel`] that plans by this map.
    pub fn travel(&self) -> MapTravel {
        MapTravel::new(self.clone())
    }
}

impl Travel for MapTravel {
    #[inline]
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        let metres = self.cache.get(from, to).or_else(|| self.measure(from, to))?;
        (metres < f64::INFINITY).then_some(metres)
    }

    #[inline]
    fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
        let network = self.map.network();
        let Some(hubs) = network.hubs.as_ref().filter(|_| from != to) else {
            return self.distance(from, to);
        };
        let (from, to) = (self.map.point_of(from)?, self.map.point_of(to)?);
        let estimates = self
            .estimates
            .get_or_insert_with(|| Estimates::new(network, self.budget / 4));
        let length = estimates.length(network, hubs, from, to);
        (length != NONE).then(|| metres(length))
    }

    fn costs(&self) -> Costs {
        let [place, pair, path] = self
            .map
            .network()
            .work()
            .map(|nanos| Duration::from_nanos(nanos as u64));
        Costs::new(place, pair, path)
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.map.check(place)
    }

    /// Returns `None` for a way with a lift, which is no line in the plane. [`SiteMap::route`] has those too.
    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        let (start, legs) = (self.map.point_of(from)?, self.map.route(from, to)?);
        let mut points = vec![start; if legs.is_empty() { 2 } else { 1 }];
        points.extend(legs.iter().map(|leg| leg.to));
        legs.iter().all(|leg| !leg.by_lift).then_some(points)
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        let mut paths = vec![vec![self.map.point_of(from)?]];
        for leg in self.map.route(from, to)? {
            match leg.by_lift {
                true => paths.push(vec![leg.to]),
                false => paths.last_mut()?.push(leg.to),
            }
        }
        Some(paths)
    }
}

impl fmt::Debug for MapTravel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("MapTravel").field(&self.map).finish()
    }
}
