//! The corners of the obstacles on a grid.
//!
//! A shortest way needs to bend only at corners. So a graph of the corners gives exact lengths, and is far smaller than the
//! grid: the simple subgoal graph of Uras, Koenig and Hernández.

use super::stops::Stops;
use super::{Length, Link, length};
use crate::grid::{Cell, Grid, Ground};

const DIAGONALS: [Cell; 4] = [(1, 1), (1, -1), (-1, 1), (-1, -1)];
/// About how many nanoseconds it takes to look for corners from one cell of a diagonal.
const STEP_WORK: usize = 15;

pub(super) struct Corners {
    /// Sorted.
    pub(super) cells: Vec<Cell>,
    /// The vertex of the first corner in the graph.
    pub(super) first: u32,
    rows: Stops,
    columns: Stops,
    /// The diagonal steps that are blocked or touch a corner, by their lower cells. [`slant`] finds the line of a step.
    slants: [Stops; 2],
    straight: Length,
    diagonal: Length,
}

impl Corners {
    /// The corners of `grid`. The free cells in `extra` count as corners too.
    pub(super) fn new(grid: &Grid, extra: impl Iterator<Item = Cell>, first: u32) -> Self {
        let is_corner = |&(x, y): &Cell| {
            let juts = |&(dx, dy): &Cell| {
                !grid.is_free((x + dx, y + dy)) && grid.is_free((x + dx, y)) && grid.is_free((x, y + dy))
            };
            grid.is_free((x, y)) && DIAGONALS.iter().any(juts)
        };
        let mut cells: Vec<Cell> = extra.collect();
        let mut rows = Stops::new(grid.height, grid.width);
        let mut columns = Stops::new(grid.width, grid.height);
        let mut slants = [(); 2].map(|()| Stops::new(grid.width, grid.height));
        let mut stop_step = |cell: Cell, step: Cell| {
            let (side, line) = slant(grid, cell, step);
            slants[side].set(line, cell.1.min(cell.1 + step.1));
        };
        along_edges(grid, |(x, y)| {
            if !grid.is_free((x, y)) {
                rows.set(y, x);
                columns.set(x, y);
                return;
            }
            cells.extend(Some((x, y)).filter(is_corner));
            for step in DIAGONALS {
                if !may_step(grid, (x, y), (x + step.0, y + step.1)) {
                    stop_step((x, y), step);
                }
            }
        });
        cells.sort_unstable();
        cells.dedup();
        for &(x, y) in &cells {
            rows.set(y, x);
            columns.set(x, y);
            DIAGONALS.into_iter().for_each(|step| stop_step((x, y), step));
        }
        let straight = length(grid.size);
        let diagonal = if grid.diagonal {
            length(grid.size * std::f64::consts::SQRT_2)
        } else {
            2 * straight
        };
        Corners {
            cells,
            first,
            rows,
            columns,
            slants,
            straight,
            diagonal,
        }
    }

    pub(super) fn vertex(&self, cell: Cell) -> Option<u32> {
        self.cells
            .binary_search(&cell)
            .ok()
            .map(|k| self.first + k as u32)
    }

    /// The length of the way between two cells if nothing is between them.
    pub(super) fn span(&self, from: Cell, to: Cell) -> Length {
        let (dx, dy) = (from.0.abs_diff(to.0), from.1.abs_diff(to.1));
        u64::from(dx.min(dy)) * self.diagonal + u64::from(dx.abs_diff(dy)) * self.straight
    }

    /// The corners that a robot reaches from the free cell `start` with no detour, and with no other corner between.
    pub(super) fn around(&self, grid: &Grid, start: Cell) -> Vec<Link> {
        let mut links = Vec::new();
        let mut reach = |cell: Cell| {
            if grid.is_free(cell) {
                links.extend(self.vertex(cell).map(|vertex| (vertex, self.span(start, cell))));
            }
        };
        for (dx, dy) in DIAGONALS {
            let ((x, y), steps) = (start, self.glide(grid, start, (dx, dy), i32::MAX - 1));
            let end = (x + dx * steps, y + dy * steps);
            // What lies beyond a corner is reached over that corner.
            let at_corner = steps > 0 && self.rows.has(end.1, end.0);
            if at_corner {
                reach(end);
            }
            let count = steps - i32::from(at_corner);
            self.rows.sweep((y, x), (dy, dx), count, |y, x| reach((x, y)));
            self.columns.sweep((x, y), (dx, dy), count, |x, y| reach((x, y)));
        }
        links.sort_unstable();
        links.dedup();
        links
    }

    /// How many diagonal steps lead from a free cell onto the next corner or up to an obstacle, but no more than `most`.
    fn glide(&self, grid: &Grid, (x, y): Cell, (dx, dy): Cell, most: i32) -> i32 {
        let (side, line) = slant(grid, (x, y), (dx, dy));
        let after = |steps: i32| (x + dx * steps, y + dy * steps);
        let mut steps = 0;
        loop {
            let behind = after(steps).1.min(after(steps - 1).1);
            steps += self.slants[side].steps(line, behind, dy, most - steps + 1) - 1;
            if steps == most || !may_step(grid, after(steps), after(steps + 1)) {
                return steps;
            }
            steps += 1;
            if self.rows.has(after(steps).1, after(steps).0) {
                return steps;
            }
        }
    }

    /// About how many nanoseconds [`around`](Self::around) takes, judged by the room around some of the cells.
    pub(super) fn work(&self, grid: &Grid) -> usize {
        // These factors spread the cells evenly, and fall in step with no row of racks.
        let cell = |k: i64| {
            (
                (k * 755 % 1000 * i64::from(grid.width) / 1000) as i32,
                (k * 570 % 1000 * i64::from(grid.height) / 1000) as i32,
            )
        };
        let free = (0..100).map(cell).filter(|cell| grid.is_free(*cell));
        let steps = free
            .clone()
            .flat_map(|cell| DIAGONALS.map(|step| self.glide(grid, cell, step, i32::MAX - 1) as usize));
        1_000 + STEP_WORK * steps.sum::<usize>() / free.count().max(1)
    }

    /// Whether the way between two free cells is free, with the diagonal steps first.
    pub(super) fn is_open(&self, grid: &Grid, from: Cell, to: Cell) -> bool {
        let (dx, dy) = ((to.0 - from.0).signum(), (to.1 - from.1).signum());
        let mut at = from;
        // Runs also stop at corners, which a robot can pass.
        while at.0 != to.0 && at.1 != to.1 {
            let steps = self.glide(grid, at, (dx, dy), (to.0 - at.0).abs().min((to.1 - at.1).abs()));
            at = (at.0 + dx * steps, at.1 + dy * steps);
            if steps == 0 {
                return false;
            }
        }
        while at != to && grid.is_free(at) {
            match at.1 == to.1 {
                true => at.0 += dx * self.rows.steps(at.1, at.0, dx, (to.0 - at.0).abs()),
                false => at.1 += dy * self.columns.steps(at.0, at.1, dy, (to.1 - at.1).abs()),
            }
        }
        at == to
    }

    /// The cells at which a robot turns between two cells that are open from one side.
    pub(super) fn bends(&self, grid: &Grid, from: Cell, to: Cell) -> Vec<Cell> {
        let forwards = self.is_open(grid, from, to);
        let steps = if forwards {
            steps(from, to)
        } else {
            steps(to, from)
        };
        let diagonal = steps.take_while(|(a, b)| a.0 != b.0 && a.1 != b.1);
        let mut bends: Vec<Cell> = match grid.diagonal {
            true => diagonal.last().map(|(_, end)| end).into_iter().collect(),
            false => diagonal.flat_map(|(a, b)| [(b.0, a.1), b]).collect(),
        };
        if !forwards {
            bends.reverse();
        }
        bends
    }
}

/// Visits the cells that have both free and other cells among themselves and their neighbours. Only there can a run end.
fn along_edges(grid: &Grid, mut visit: impl FnMut(Cell)) {
    let width = grid.width as usize;
    // For each column, how many of the three cells around the row are free. The border has none.
    let mut free = vec![0_u8; width + 2];
    for y in 0..grid.height {
        free.fill(0);
        for row in grid
            .ground
            .chunks(width)
            .take(y as usize + 2)
            .skip((y as usize).saturating_sub(1))
        {
            for (count, ground) in free[1..].iter_mut().zip(row) {
                *count += u8::from(*ground == Ground::Free);
            }
        }
        for (around, x) in free.windows(3).zip(0..) {
            if !matches!(around[0] + around[1] + around[2], 0 | 9) {
                visit((x, y));
            }
        }
    }
}

/// Which way a diagonal step leans, and its line. Lines wrap around, so that there are only as many as columns.
fn slant(grid: &Grid, (x, y): Cell, (dx, dy): Cell) -> (usize, i32) {
    (usize::from(dx == dy), (x - dx * dy * y).rem_euclid(grid.width))
}

/// A step to a neighbour must not cut the corner of an obstacle.
#[inline]
fn may_step(grid: &Grid, from: Cell, to: Cell) -> bool {
    grid.is_free(to) && grid.is_free((from.0, to.1)) && grid.is_free((to.0, from.1))
}

/// The steps from one cell to another, the diagonal ones first.
fn steps(mut at: Cell, to: Cell) -> impl Iterator<Item = (Cell, Cell)> {
    std::iter::from_fn(move || {
        let from = at;
        at = (at.0 + (to.0 - at.0).signum(), at.1 + (to.1 - at.1).signum());
        (from != to).then_some((from, at))
    })
}
