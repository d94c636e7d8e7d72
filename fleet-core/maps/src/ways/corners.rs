//! The corners of the obstacles on a grid.
//!
//! A shortest way needs to bend only at corners. So a graph of the corners gives exact lengths, and is far smaller than the
//! grid: the simple subgoal graph of Uras, Koenig and Hernández.

use super::{Length, Link, length};
use crate::grid::{Cell, Grid, Ground};

const DIAGONALS: [Cell; 4] = [(1, 1), (1, -1), (-1, 1), (-1, -1)];

pub(super) struct Corners {
    /// Sorted.
    pub(super) cells: Vec<Cell>,
    /// The vertex of the first corner in the graph.
    pub(super) first: u32,
    rows: Stops,
    columns: Stops,
    /// The cells from which no step leads up to the left, and up to the right. [`slant`] numbers their lines.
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
        along_edges(grid, |(x, y)| {
            if !grid.is_free((x, y)) {
                rows.set(y, x);
                columns.set(x, y);
                return;
            }
            cells.extend(Some((x, y)).filter(is_corner));
            for (stops, dx) in slants.iter_mut().zip([-1, 1]) {
                if !may_step(grid, (x, y), (x + dx, y + 1)) {
                    stops.set(slant(grid, (x, y), dx), y);
                }
            }
        });
        cells.sort_unstable();
        cells.dedup();
        for &(x, y) in &cells {
            rows.set(y, x);
            columns.set(x, y);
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
            let ((mut x, mut y), mut wide, mut high) = (start, i32::MAX, i32::MAX);
            loop {
                let along = self.rows.steps(y, x, dx, wide);
                let up = self.columns.steps(x, y, dy, high);
                if along < wide {
                    wide = along;
                    reach((x + dx * along, y));
                }
                if up < high {
                    high = up;
                    reach((x, y + dy * up));
                }
                if !may_step(grid, (x, y), (x + dx, y + dy)) {
                    break;
                }
                (x, y) = (x + dx, y + dy);
                if self.rows.has(y, x) {
                    reach((x, y));
                    break;
                }
            }
        }
        links.sort_unstable();
        links.dedup();
        links
    }

    /// Whether the way between two free cells is free, with the diagonal steps first.
    pub(super) fn is_open(&self, grid: &Grid, from: Cell, to: Cell) -> bool {
        let (dx, dy) = ((to.0 - from.0).signum(), (to.1 - from.1).signum());
        let diagonal = (to.0 - from.0).abs().min((to.1 - from.1).abs());
        let mut at = (from.0 + dx * diagonal, from.1 + dy * diagonal);
        if diagonal > 0 {
            // A step is allowed in both directions or in none, so we look upwards from the lower end.
            let low = if dy > 0 { from } else { at };
            let (stops, line) = (&self.slants[usize::from(dx == dy)], slant(grid, low, dx * dy));
            if stops.steps(line, low.1 - 1, 1, diagonal + 1) <= diagonal || !grid.is_free(low) {
                return false;
            }
        }
        // A straight run also stops at corners, which a robot can pass.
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

/// The line through a cell that rises by steps of `dx`. Lines wrap around, so that there are only as many as columns.
fn slant(grid: &Grid, (x, y): Cell, dx: i32) -> i32 {
    (x - dx * y).rem_euclid(grid.width)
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

/// One bit for each cell that ends a run: the edge of an obstacle, a corner, or the border between two lines.
struct Stops {
    words: Vec<u64>,
    stride: usize,
}

impl Stops {
    fn new(lines: i32, cells: i32) -> Self {
        let stride = cells as usize + 1;
        let words = vec![0; lines as usize * stride / 64 + 1];
        let mut stops = Stops { words, stride };
        (0..=lines).for_each(|line| stops.set(line, -1));
        stops
    }

    fn bit(&self, line: i32, cell: i32) -> usize {
        line as usize * self.stride + (cell + 1) as usize
    }

    fn set(&mut self, line: i32, cell: i32) {
        let bit = self.bit(line, cell);
        self.words[bit / 64] |= 1 << (bit % 64);
    }

    fn has(&self, line: i32, cell: i32) -> bool {
        let bit = self.bit(line, cell);
        self.words[bit / 64] >> (bit % 64) & 1 == 1
    }

    /// Steps from a cell to the next stop in `direction`, which is 1 or -1, but no more than `most`.
    #[inline]
    fn steps(&self, line: i32, cell: i32, direction: i32, most: i32) -> i32 {
        let mut steps = 1;
        while steps < most {
            let bit = self.bit(line, cell + direction * steps);
            let (word, offset) = (self.words[bit / 64], (bit % 64) as u32);
            let (zeros, left) = match direction > 0 {
                true => ((word >> offset).trailing_zeros(), 64 - offset),
                false => ((word << (63 - offset)).leading_zeros(), offset + 1),
            };
            steps += zeros.min(left) as i32;
            if zeros < left {
                break;
            }
        }
        steps.min(most)
    }
}
