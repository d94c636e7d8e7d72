//! The walls of a site, and the open floor between them.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::roadmap::{Line, reaches};
use crate::invalid::{Invalid, at_most, in_range};
use crate::place::{Place, Point};
use crate::resource::Region;
use crate::travel::{Cell, GridMap};

/// A disc that reaches into a wall by fewer metres only touches it.
const TOUCH: f64 = 1e-6;
/// The most cells of a level.
const CELLS: usize = 1 << 28;

/// What covers a cell of [`Walls`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Ground {
    /// Open floor. Robots may cross it in any direction, and stop anywhere.
    Open,
    /// A robot may reach over it, but drives there only on a lane.
    LanesOnly,
    /// Robots keep their radius from it, and from the edge of the level.
    Wall,
}

/// Where robots have room. With [these](super::Rules::with_walls), they drive straight across open floor and stop exactly
/// at their stops, and a large robot gets only the lanes that it fits.
///
/// Outside all levels, robots keep to the lanes and fit everywhere. Clones share their memory.
///
/// # Example
/// ```
/// use fleet_core::Point;
/// use fleet_core::movement::{Ground, Walls};
///
/// // A hall of 10 x 10 m with a pillar.
/// let ground = |x, y| if (x, y) == (5, 5) { Ground::Wall } else { Ground::Open };
/// let walls = Walls::new().with_level(Point::new(0.0, 0.0), 1.0, [10, 10], ground)?;
/// assert!(walls.is_open([Point::new(1.0, 1.0), Point::new(9.0, 4.0)], 0.5));
/// assert!(!walls.is_open([Point::new(1.0, 1.0), Point::new(9.0, 9.0)], 0.5));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Default, Debug)]
pub struct Walls(Vec<Level>);

#[derive(Clone, Debug)]
struct Level {
    /// The lower left corner, and the side of a cell.
    origin: Point,
    cell: f64,
    /// Columns and rows.
    size: [u32; 2],
    walls: Runs,
    lanes_only: Runs,
    has_open_floor: bool,
}

/// For each row from the bottom: the first column of each run of such cells, and the one after its last.
type Runs = Arc<[Vec<[u32; 2]>]>;

impl Walls {
    /// Creates walls without any level.
    pub const fn new() -> Self {
        Walls(Vec::new())
    }

    /// Creates the walls of a grid on which robots keep to the [lanes between its cells](super::Roadmap::of_grid).
    pub fn of_grid(grid: &GridMap) -> Self {
        let ground = |column, y| match grid.is_free(Cell {
            column,
            row: grid.height() - 1 - y,
        }) {
            true => Ground::LanesOnly,
            false => Ground::Wall,
        };
        let size = [grid.width(), grid.height()];
        Walls(alloc::vec![Level::new(
            Point::default(),
            grid.cell_size(),
            size,
            ground
        )])
    }

    /// Adds a level of square cells with a side of `cell` metres. `origin` is its lower left corner, and `size` has its
    /// columns and rows. `ground` gets column and row, both counted from that corner.
    ///
    /// # Errors
    /// If the origin is out of range, the side is not from 0.001 to 1,000, or there are over 2²⁸ cells.
    pub fn with_level(
        mut self,
        origin: Point,
        cell: f64,
        size: [u32; 2],
        ground: impl FnMut(u32, u32) -> Ground,
    ) -> Result<Self, Invalid> {
        Place::Point(origin)
            .check()
            .map_err(|invalid| invalid.within("origin"))?;
        in_range("cell", cell, 1e-3, 1e3)?;
        at_most(
            "cells",
            (size[0].max(1) as usize).saturating_mul(size[1] as usize),
            CELLS,
        )?;
        self.0.push(Level::new(origin, cell, size, ground));
        Ok(self)
    }

    /// Returns the same walls for points that count from `origin`.
    #[must_use]
    pub fn counting_from(mut self, origin: Point) -> Self {
        for level in &mut self.0 {
            level.origin = Point::new(level.origin.x() - origin.x(), level.origin.y() - origin.y());
        }
        self
    }

    /// Returns whether a disc of `radius` metres touches no wall on a straight `line`.
    pub fn has_room(&self, line: [Point; 2], radius: f64) -> bool {
        self.level(line[0])
            .is_none_or(|level| level.has_room(line, radius))
    }

    /// Returns whether such a disc has room, and its centre stays on [open floor](Ground::Open).
    pub fn is_open(&self, line: [Point; 2], radius: f64) -> bool {
        self.level(line[0]).is_some_and(|level| {
            level.has_open_floor
                && level.has_room(line, radius)
                && level.avoids(&level.lanes_only, line, TOUCH)
        })
    }

    fn level(&self, point: Point) -> Option<&Level> {
        self.0.iter().find(|level| level.bounds().contains(point))
    }
}

impl Level {
    fn new(origin: Point, cell: f64, size: [u32; 2], mut ground: impl FnMut(u32, u32) -> Ground) -> Self {
        let (mut walls, mut lanes_only, mut has_open_floor) = (Vec::new(), Vec::new(), false);
        for y in 0..size[1] {
            let mut rows: [Vec<[u32; 2]>; 2] = Default::default();
            for x in 0..size[0] {
                let row = match ground(x, y) {
                    Ground::Wall => &mut rows[0],
                    Ground::LanesOnly => &mut rows[1],
                    Ground::Open => {
                        has_open_floor = true;
                        continue;
                    }
                };
                match row.last_mut() {
                    Some([_, end]) if *end == x => *end += 1,
                    _ => row.push([x, x + 1]),
                }
            }
            let [of_walls, of_lanes] = rows;
            walls.push(of_walls);
            lanes_only.push(of_lanes);
        }
        Level {
            origin,
            cell,
            size,
            walls: walls.into(),
            lanes_only: lanes_only.into(),
            has_open_floor,
        }
    }

    fn corner(&self, x: u32, y: u32) -> Point {
        let (x, y) = (f64::from(x) * self.cell, f64::from(y) * self.cell);
        Point::new(self.origin.x() + x, self.origin.y() + y)
    }

    fn bounds(&self) -> Region {
        Region::between(self.origin, self.corner(self.size[0], self.size[1]))
    }

    fn has_room(&self, line: Line, radius: f64) -> bool {
        let (reach, inner) = (radius - TOUCH, self.bounds().grown(TOUCH - radius));
        line.iter().all(|end| inner.contains(*end)) && self.avoids(&self.walls, line, reach)
    }

    /// Whether `line` keeps this many `metres` from all `runs`. It looks only at those near the line in each row.
    fn avoids(&self, runs: &Runs, line: Line, metres: f64) -> bool {
        let in_cells =
            |end: Point| [end.x() - self.origin.x(), end.y() - self.origin.y()].map(|it| it / self.cell);
        let ([ax, ay], [bx, by], reach) = (in_cells(line[0]), in_cells(line[1]), metres / self.cell);
        let x_at = |y: f64| ax + (bx - ax) * ((y - ay) / (by - ay)).clamp(0.0, 1.0);
        let (bottom, top) = ((ay.min(by) - reach) as u32, (ay.max(by) + reach) as u32);
        let rows = (bottom..=top).map_while(|y| Some((y, runs.get(y as usize)?)));
        rows.filter(|(_, row)| !row.is_empty()).all(|(y, row)| {
            let [one, other] = match ay == by {
                true => [ax, bx],
                false => [f64::from(y) - reach, f64::from(y + 1) + reach].map(x_at),
            };
            let (left, right) = (one.min(other) - reach, one.max(other) + reach);
            let rest = &row[row.partition_point(|[_, end]| f64::from(*end) < left)..];
            let mut near = rest.iter().take_while(|[first, _]| f64::from(*first) <= right);
            !near.any(|&[first, end]| {
                reaches(
                    line,
                    Region::between(self.corner(first, y), self.corner(end, y + 1)),
                    metres,
                )
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;

    #[test]
    fn the_rows_near_a_line_give_the_same_answer_as_all_cells() {
        let mut random = Random::new(1);
        let cells: Vec<bool> = (0..400).map(|_| random.below(40) == 0).collect();
        let is_wall = |x: u32, y: u32| cells[(20 * y + x) as usize];
        let ground = |x, y| if is_wall(x, y) { Ground::Wall } else { Ground::Open };
        let walls = Walls::new()
            .with_level(Point::new(-3.0, 2.0), 0.5, [20, 20], ground)
            .unwrap();
        let (level, mut open) = (&walls.0[0], 0);
        for k in 0..2000 {
            let mut end = || Point::new(8.0 * random.unit() - 2.0, 8.0 * random.unit() + 3.0);
            let (from, to) = (end(), end());
            let line = [
                from,
                if k % 4 == 0 {
                    Point::new(to.x(), from.y())
                } else {
                    to
                },
            ];
            let radius = 0.05 + 0.9 * random.unit();
            let touches = |k: u32| {
                let (x, y) = (k % 20, k / 20);
                is_wall(x, y)
                    && reaches(
                        line,
                        Region::between(level.corner(x, y), level.corner(x + 1, y + 1)),
                        radius,
                    )
            };
            assert_eq!(
                walls.is_open(line, radius),
                !(0..400).any(touches),
                "{line:?} {radius}"
            );
            open += u32::from(walls.is_open(line, radius));
        }
        assert!((200..1800).contains(&open), "{open}");
    }
}
