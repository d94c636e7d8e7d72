use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use super::far::FarWays;
use super::near::NearWays;
use super::{Cell, GridMap};
use crate::place::{Place, Point};
use crate::travel::{CacheStats, Costs, DEFAULT_CACHE_BYTES, PlaceError, Travel};

/// No way.
const NONE: u32 = u32::MAX;
/// On larger floors ways are looked for from corner to corner: a few fields of all cells would fill the cache.
const SMALL: usize = 1 << 20;

/// Finds the shortest ways over a [`GridMap`] in steps up, down, left and right, as in the League of Robot Runners.
///
/// A distance is the number of steps from cell to cell, times the size of a cell. It is exact for sites. A point counts
/// as its cell. So the path between two points is longer or shorter than their distance by at most the diagonal of a
/// cell, and points in one cell are 0 apart.
///
/// **Maps of up to 2^20 cells:** a distance takes some nanoseconds if the cache holds the
/// [field](crate::travel::FieldCache) of either cell. Otherwise it takes a breadth-first search, O(free cells). Each
/// field has 4 bytes for each free cell, within the budget of the cache. With 40,000 free cells, the default 256 MiB
/// have room for about 1,600 fields. The map and its graph take another 5 bytes a cell and 28 a free cell.
///
/// **Larger maps** are searched from corner to corner of their obstacles, and a field has 4 bytes for each corner. So
/// the time for a distance grows with the number of corners, not of cells.
///
/// # Example
/// ```
/// use fleet_core::travel::{GridMap, GridTravel, Travel};
/// use fleet_core::{Place, Point};
///
/// let map = GridMap::parse("type octile\nheight 2\nwidth 3\nmap\n.@.\n...\n")?;
/// let mut travel = GridTravel::new(map);
/// assert_eq!(travel.distance(Place::Site(0), Place::Site(2)), Some(4.0));
/// let around = [(0.5, 1.5), (0.5, 0.5), (2.5, 0.5), (2.5, 1.5)];
/// let path = travel.path(Place::Site(0), Place::Site(2)).unwrap();
/// assert_eq!(path, around.map(|(x, y)| Point::new(x, y)));
/// # Ok::<(), fleet_core::travel::MapError>(())
/// ```
#[derive(Clone)]
pub struct GridTravel {
    map: GridMap,
    ways: Ways,
}

#[derive(Clone)]
enum Ways {
    Near(NearWays),
    Far(FarWays),
}

impl GridTravel {
    /// Creates a `GridTravel` for `map`, with a cache of [`DEFAULT_CACHE_BYTES`]. O(cells).
    pub fn new(map: GridMap) -> Self {
        GridTravel::of(map, SMALL)
    }

    /// With a graph of all cells, if there are no more than `small`.
    fn of(map: GridMap, small: usize) -> Self {
        let ways = if map.free.len() <= small {
            Ways::Near(NearWays::new(&map, DEFAULT_CACHE_BYTES))
        } else {
            Ways::Far(FarWays::new(&map, DEFAULT_CACHE_BYTES))
        };
        GridTravel { map, ways }
    }

    /// Changes the budget of the cache to `bytes`, and empties the cache. Answers do not depend on the budget.
    #[must_use]
    pub fn with_cache_bytes(mut self, bytes: usize) -> Self {
        match &mut self.ways {
            Ways::Near(ways) => ways.set_budget(bytes),
            Ways::Far(ways) => ways.set_budget(bytes),
        }
        self
    }

    /// Returns the grid map.
    pub const fn map(&self) -> &GridMap {
        &self.map
    }

    /// Returns what the cache has done so far, and what it holds.
    pub fn cache_stats(&self) -> CacheStats {
        match &self.ways {
            Ways::Near(ways) => ways.stats(),
            Ways::Far(ways) => ways.stats(),
        }
    }

    /// The index of the free cell that holds a place.
    #[inline]
    fn free(&self, place: Place) -> Option<usize> {
        let index = self.map.index_at(place).ok()?;
        self.map.free[index].then_some(index)
    }
}

impl Travel for GridTravel {
    #[inline]
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        let (from, to) = (self.free(from)?, self.free(to)?);
        let hops = match &mut self.ways {
            Ways::Near(ways) => ways.hops(from, to),
            Ways::Far(ways) => ways.hops(self.map.cell(from), self.map.cell(to)),
        };
        (hops != NONE).then(|| f64::from(hops) * self.map.cell_size)
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        let cell: Cell = self.map.cell_at(place)?;
        if self.map.is_free(cell) {
            Ok(())
        } else {
            Err(PlaceError::Obstacle)
        }
    }

    /// Returns the middles of the cells on the way, without those on a straight line. At either end, a point is joined
    /// directly to the middle of the neighbouring cell, not to that of its own. So a robot between two middles does not
    /// turn back.
    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        let (first, last) = (self.free(from)?, self.free(to)?);
        let way: Vec<Cell> = match &mut self.ways {
            Ways::Near(ways) => {
                let way = ways.path(first, last)?;
                way.into_iter().map(|index| self.map.cell(index)).collect()
            }
            Ways::Far(ways) => ways.path(self.map.cell(first), self.map.cell(last))?,
        };
        let (first, last) = (*way.first()?, *way.last()?);
        let mut points = vec![from.point().unwrap_or_else(|| self.map.centre(first))];
        for cell in way.iter().skip(1).take(way.len().saturating_sub(2)) {
            push_straight(&mut points, self.map.centre(*cell));
        }
        push_straight(&mut points, to.point().unwrap_or_else(|| self.map.centre(last)));
        Some(points)
    }

    fn costs(&self) -> Costs {
        Costs::of_fields(match &self.ways {
            Ways::Near(ways) => 4 * ways.vertices() as u64,
            Ways::Far(ways) => 150 * ways.vertices() as u64,
        })
    }

    fn prepare(&mut self, place: Place) {
        let Some(index) = self.free(place) else { return };
        match &mut self.ways {
            Ways::Near(ways) => ways.prepare(index),
            Ways::Far(ways) => ways.prepare(self.map.cell(index)),
        }
    }
}

impl fmt::Debug for GridTravel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut f = f.debug_struct("GridTravel");
        f.field("map", &self.map)
            .field("cache", &self.cache_stats())
            .finish_non_exhaustive()
    }
}

/// Adds a point, in place of the last one if that lies on the way to it along an axis.
fn push_straight(points: &mut Vec<Point>, next: Point) {
    if let [.., a, b] = points[..] {
        let along_x = a.y() == b.y() && b.y() == next.y();
        let along_y = a.x() == b.x() && b.x() == next.x();
        if along_x || along_y {
            points.pop();
        }
    }
    points.push(next);
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn travel(rows: &str) -> GridTravel {
        let (width, height) = (rows.find('\n').unwrap(), rows.lines().count());
        let head = alloc::format!("type octile\nheight {height}\nwidth {width}\nmap\n");
        GridTravel::new(GridMap::parse(&(head + rows)).unwrap())
    }

    #[test]
    fn there_is_no_way_through_walls_or_over_corners() {
        let mut travel = travel(".@.\n@.@\n");
        assert_eq!(travel.distance(Place::Site(0), Place::Site(4)), None);
        assert_eq!(travel.path(Place::Site(0), Place::Site(4)), None);
        assert_eq!(travel.distance(Place::Site(0), Place::Site(1)), None);
        assert_eq!(travel.check(Place::Site(1)), Err(PlaceError::Obstacle));
    }

    #[test]
    fn points_count_as_their_cell() {
        let mut travel = travel("....\n");
        let (a, b, far) = (Place::at(0.1, 0.9), Place::at(0.9, 0.1), Place::at(3.9, 0.5));
        assert_eq!(travel.distance(a, b), Some(0.0));
        assert_eq!(travel.distance(a, far), Some(3.0));
    }

    #[test]
    fn a_robot_between_two_cells_drives_straight_on() {
        let mut travel = travel("....\n");
        let way = travel.path(Place::at(0.9, 0.5), Place::Site(3)).unwrap();
        assert_eq!(way, [Point::new(0.9, 0.5), Point::new(3.5, 0.5)]);
    }

    #[test]
    fn a_path_holds_both_ends_even_if_they_are_one() {
        let mut travel = travel("..\n");
        let here = Point::new(0.5, 0.5);
        assert_eq!(
            travel.path(Place::Site(0), Place::Site(0)),
            Some(vec![here, here])
        );
    }

    #[test]
    fn one_search_answers_for_its_anchor_in_both_directions() {
        let mut travel = travel("......\n");
        travel.prepare(Place::Site(2));
        for site in 0..6 {
            travel.distance(Place::Site(site), Place::Site(2));
            travel.distance(Place::Site(2), Place::Site(site));
        }
        assert_eq!(travel.cache_stats().computed, 1);
    }

    proptest! {
        #[test]
        fn from_corner_to_corner_ways_are_as_short(
            width in 1..14_usize,
            cells in proptest::collection::vec(0..4_u8, 1..170),
            budget in prop_oneof![Just(0), Just(1 << 20)],
        ) {
            let height = cells.len().div_ceil(width);
            let free = |cell: Cell| cells.get(cell.row as usize * width + cell.column as usize) != Some(&0);
            let map = GridMap::from_fn(width as u32, height as u32, free).unwrap();
            let mut near = GridTravel::new(map.clone());
            let mut far = GridTravel::of(map.clone(), 0).with_cache_bytes(budget);
            let sites = || (0..(width * height) as u32).map(Place::Site);
            for (from, to) in sites().flat_map(|from| sites().map(move |to| (from, to))) {
                let distance = near.distance(from, to);
                prop_assert_eq!(far.distance(from, to), distance, "from {:?} to {:?} on {:?}", from, to, cells);
                let path = far.path(from, to);
                prop_assert_eq!(path.is_some(), distance.is_some());
                let path = path.unwrap_or_default();
                let length: f64 = path.windows(2).map(|leg| leg[0].distance(leg[1])).sum();
                prop_assert_eq!(length, distance.unwrap_or_default());
                for leg in path.windows(2) {
                    let steps = leg[0].distance(leg[1]) as u32;
                    let part = |k: u32| f64::from(k) / f64::from(steps.max(1));
                    let along = |k: u32| Place::at(
                        leg[0].x() + part(k) * (leg[1].x() - leg[0].x()),
                        leg[0].y() + part(k) * (leg[1].y() - leg[0].y()),
                    );
                    prop_assert!((0..=steps).all(|k| far.check(along(k)).is_ok()), "{:?}", leg);
                }
            }
        }
    }
}
