//! A level that consists of square cells.

use std::collections::{BTreeSet, VecDeque};

use fleet_core::Point;
use serde::{Deserialize, Serialize};

/// How far a place may be from a free cell, in metres beyond the robot's radius.
const SLACK: f64 = 0.5;
/// Cells that the search for a free one visits at most.
const SEARCHED: usize = 40_000;

/// Column and row, from the lower left corner.
pub(crate) type Cell = (i32, i32);

/// What covers a cell. The variants are in the order in which they hide each other in a small picture.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(crate) enum Ground {
    Unknown,
    /// Within the robot's radius of a wall.
    Margin,
    Free,
    KeepOut,
    Wall,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Grid {
    pub(crate) width: i32,
    pub(crate) height: i32,
    /// The side of a cell, in metres.
    pub(crate) size: f64,
    /// The lower left corner.
    pub(crate) origin: Point,
    /// The robot's radius, in metres.
    pub(crate) radius: f64,
    /// Whether robots move to 8 neighbours, and not to 4.
    pub(crate) diagonal: bool,
    /// Row by row, from the bottom.
    pub(crate) ground: Vec<Ground>,
}

impl Grid {
    pub(crate) fn cells(&self) -> impl Iterator<Item = Cell> + use<> {
        let width = self.width;
        (0..self.height).flat_map(move |y| (0..width).map(move |x| (x, y)))
    }

    /// The runs of equal cells in each row, each with its first cell.
    pub(crate) fn runs(&self) -> impl Iterator<Item = (Cell, &[Ground])> {
        let rows = self.ground.chunks(self.width as usize).zip(0..);
        rows.flat_map(|(row, y)| {
            row.chunk_by(|a, b| a == b).scan(0, move |x, run| {
                let first = std::mem::replace(x, *x + run.len() as i32);
                Some(((first, y), run))
            })
        })
    }

    #[inline]
    pub(crate) fn get(&self, (x, y): Cell) -> Option<Ground> {
        let inside = (0..self.width).contains(&x) && (0..self.height).contains(&y);
        inside.then(|| self.ground[(y * self.width + x) as usize])
    }

    #[inline]
    pub(crate) fn is_free(&self, cell: Cell) -> bool {
        self.get(cell) == Some(Ground::Free)
    }

    /// The cell of `point`, which may be outside the grid.
    pub(crate) fn cell(&self, point: Point) -> Cell {
        // Round numbers lie on the borders of cells: rounding errors must not choose the side.
        let count = |metres: f64| (metres / self.size + 1e-7).floor() as i32;
        (
            count(point.x() - self.origin.x()),
            count(point.y() - self.origin.y()),
        )
    }

    pub(crate) fn centre(&self, (x, y): Cell) -> Point {
        let metres = |count: i32| (f64::from(count) + 0.5) * self.size;
        Point::new(self.origin.x() + metres(x), self.origin.y() + metres(y))
    }

    /// The upper right corner.
    pub(crate) fn end(&self) -> Point {
        let metres = |count: i32| f64::from(count) * self.size;
        Point::new(
            self.origin.x() + metres(self.width),
            self.origin.y() + metres(self.height),
        )
    }

    /// The free cell that is the fewest steps from `start`, if one is near. The search may leave an obstacle, but enters none.
    pub(crate) fn free_near(&self, start: Cell) -> Option<Cell> {
        if self.get(start)? == Ground::Free {
            return Some(start);
        }
        let most = ((2.0 * self.radius + SLACK) / self.size) as u32;
        let (mut seen, mut open) = (BTreeSet::from([start]), VecDeque::from([(start, 0)]));
        while let Some(((x, y), steps)) = open
            .pop_front()
            .filter(|(_, steps)| *steps < most && seen.len() < SEARCHED)
        {
            let in_obstacle = self.get((x, y)) != Some(Ground::Margin);
            for next in [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)] {
                match self.get(next) {
                    Some(Ground::Free) => return Some(next),
                    Some(ground) if (in_obstacle || ground == Ground::Margin) && seen.insert(next) => {
                        open.push_back((next, steps + 1));
                    }
                    _ => {}
                }
            }
        }
        None
    }

    /// Marks the free cells whose centres are within `radius` of the centre of a wall's cell. O(cells).
    pub(crate) fn keep_from_walls(&mut self, radius: f64) {
        self.radius = radius;
        let reach = radius / self.size + 1e-9;
        let (width, height) = (self.width as usize, self.height as usize);
        // For a wall that is this many rows away: the cells that it covers to one side, with its own column.
        let chord = |rows: usize| (reach * reach - (rows * rows) as f64).sqrt() as u32 + 1;
        let chords: Vec<u32> = (0..=(reach as usize).min(height)).map(chord).collect();
        for upwards in [true, false] {
            let mut rows_to_wall = vec![usize::MAX; width];
            for y in 0..height {
                let y = if upwards { y } else { height - 1 - y };
                let row = &mut self.ground[y * width..][..width];
                for (rows, ground) in rows_to_wall.iter_mut().zip(&*row) {
                    *rows = if *ground == Ground::Wall {
                        0
                    } else {
                        rows.saturating_add(1)
                    };
                }
                cover(row.iter_mut().zip(&rows_to_wall), &chords);
                cover(row.iter_mut().zip(&rows_to_wall).rev(), &chords);
            }
        }
    }

    /// Closes the cells whose centres lie on a wall of `mask`. Returns how many they are.
    pub(crate) fn keep_out(&mut self, mask: &Grid) -> usize {
        let mut closed = 0;
        for (k, cell) in self.cells().enumerate() {
            if self.ground[k] != Ground::Wall && mask.get(mask.cell(self.centre(cell))) == Some(Ground::Wall)
            {
                self.ground[k] = Ground::KeepOut;
                closed += 1;
            }
        }
        closed
    }
}

/// Spreads the margin along a row, in one direction.
fn cover<'a>(row: impl Iterator<Item = (&'a mut Ground, &'a usize)>, chords: &[u32]) {
    let mut left = 0_u32;
    for (ground, rows) in row {
        left = left
            .saturating_sub(1)
            .max(chords.get(*rows).copied().unwrap_or(0));
        if left > 0 && *ground == Ground::Free {
            *ground = Ground::Margin;
        }
    }
}
