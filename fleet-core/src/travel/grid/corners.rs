//! The corners of a floor, and which of them are reached without turning back.
//!
//! A way turns back where it goes right and later left, or up and later down. A shortest way does so only around an obstacle,
//! and there it passes a corner: a free cell with the obstacle diagonally beside it, and free cells between the two. So a
//! shortest way is made of pieces between corners that do not turn back, and such a piece is as long as its ends are apart.

use alloc::vec::Vec;

use super::{Cell, GridMap};

const NONE: u32 = u32::MAX;

/// Steps between two cells if nothing is in the way.
pub(super) const fn apart(a: Cell, b: Cell) -> u32 {
    a.column.abs_diff(b.column) + a.row.abs_diff(b.row)
}

/// The rows of a floor, as seen by who goes right; columns are counted in that direction.
#[derive(Clone, Debug, Default)]
struct Rows {
    /// Free cells in a row: the first and the last column.
    runs: Vec<(u32, u32)>,
    /// Where the runs of each row begin, and where the last ones end.
    runs_at: Vec<u32>,
    corners: Vec<u32>,
    corners_at: Vec<u32>,
}

/// The free cells of a floor, and its corners, which are numbered row by row.
#[derive(Clone, Debug)]
pub(super) struct Corners {
    width: u32,
    height: u32,
    right: Rows,
    left: Rows,
    spots: Vec<Cell>,
}

/// Cells of one run that are reached from a place.
#[derive(Clone, Copy, Debug)]
struct Reach {
    first: u32,
    last: u32,
    /// From this column to the end of the run cells are reached over a corner too; `NONE` if there is no such column.
    over: u32,
    end: u32,
}

impl Rows {
    fn runs(&self, row: u32) -> &[(u32, u32)] {
        let row = row as usize;
        &self.runs[self.runs_at[row] as usize..self.runs_at[row + 1] as usize]
    }

    fn corners(&self, row: u32) -> &[u32] {
        let row = row as usize;
        &self.corners[self.corners_at[row] as usize..self.corners_at[row + 1] as usize]
    }

    fn push(&mut self, runs: impl Iterator<Item = (u32, u32)>, corners: impl Iterator<Item = u32>) {
        if self.runs_at.is_empty() {
            (self.runs_at, self.corners_at) = (alloc::vec![0], alloc::vec![0]);
        }
        self.runs.extend(runs);
        self.corners.extend(corners);
        self.runs_at.push(self.runs.len() as u32);
        self.corners_at.push(self.corners.len() as u32);
    }

    /// What is reached of a row from here on, up to the first corner, which is `found`.
    fn reach(
        &self,
        row: u32,
        (first, from): (u32, u32),
        over: u32,
        end: u32,
        found: &mut impl FnMut(usize),
    ) -> Reach {
        let corners = self.corners(row);
        let last = end.min(over.saturating_sub(1));
        let next = corners.partition_point(|corner| *corner < from);
        match corners.get(next).filter(|corner| **corner <= last) {
            Some(corner) => {
                found(next);
                Reach {
                    first,
                    last: *corner,
                    over: *corner,
                    end,
                }
            }
            None => Reach {
                first,
                last,
                over,
                end,
            },
        }
    }

    /// What is reached of the next row from these cells of one beside it, without turning back.
    fn step(&self, row: u32, before: &[Reach], next: &mut Vec<Reach>) {
        next.clear();
        let runs = self.runs(row);
        let Some(from) = before.first().map(|reach| reach.first) else {
            return;
        };
        let mut k = runs.partition_point(|run| run.1 < from);
        for reach in before {
            while runs.get(k).is_some_and(|run| run.1 < reach.first) {
                k += 1;
            }
            for (first, end) in runs[k..].iter().take_while(|run| run.0 <= reach.end) {
                let begins = if *first <= reach.last {
                    (*first).max(reach.first)
                } else {
                    NONE
                };
                let over = if reach.over <= *end {
                    reach.over.max(*first)
                } else {
                    NONE
                };
                match next.last_mut().filter(|known| known.end == *end) {
                    Some(known) => {
                        (known.first, known.over) = (known.first.min(begins), known.over.min(over))
                    }
                    None => next.push(Reach {
                        first: begins,
                        last: *end,
                        over,
                        end: *end,
                    }),
                }
            }
        }
        next.retain(|reach| reach.first < reach.over);
    }
}

impl Corners {
    /// O(cells).
    pub(super) fn new(map: &GridMap) -> Self {
        let (width, height) = (map.width(), map.height());
        let free = |column: u32, row: u32| map.is_free(Cell { column, row });
        let is_corner = |column: u32, row: u32| {
            let beside = [column.wrapping_sub(1), column + 1];
            let mut sides = beside
                .into_iter()
                .flat_map(|x| [(x, row.wrapping_sub(1)), (x, row + 1)]);
            // Outside the map the cells between are not free either.
            sides.any(|(x, y)| !free(x, y) && free(x, row) && free(column, y))
        };
        let mut all = Corners {
            width,
            height,
            right: Rows::default(),
            left: Rows::default(),
            spots: Vec::new(),
        };
        let (mut runs, mut corners) = (Vec::<(u32, u32)>::new(), Vec::new());
        for row in 0..height {
            runs.clear();
            corners.clear();
            for column in (0..width).filter(|column| free(*column, row)) {
                match runs.last_mut().filter(|run| run.1 + 1 == column) {
                    Some(run) => run.1 = column,
                    None => runs.push((column, column)),
                }
                if is_corner(column, row) {
                    corners.push(column);
                }
            }
            all.spots
                .extend(corners.iter().map(|column| Cell { column: *column, row }));
            all.right.push(runs.iter().copied(), corners.iter().copied());
            let turned = |column: u32| width - 1 - column;
            let turned_runs = runs.iter().rev().map(|run| (turned(run.1), turned(run.0)));
            all.left
                .push(turned_runs, corners.iter().rev().map(|corner| turned(*corner)));
        }
        all
    }

    /// Where the corners are.
    pub(super) fn spots(&self) -> &[Cell] {
        &self.spots
    }

    /// The corners that are reached from a cell without turning back, but for those that are reached over others.
    ///
    /// O(rows) on an open floor, less between obstacles.
    pub(super) fn around(&self, Cell { column, row }: Cell, found: &mut Vec<u32>) {
        found.clear();
        for (rows, column, turned) in [
            (&self.right, column, false),
            (&self.left, self.width - 1 - column, true),
        ] {
            let mut visit = |row: u32, k: usize| {
                let (from, to) = (
                    self.right.corners_at[row as usize],
                    self.right.corners_at[row as usize + 1],
                );
                found.push(if turned {
                    to - 1 - k as u32
                } else {
                    from + k as u32
                });
            };
            let end = rows
                .runs(row)
                .iter()
                .find(|run| column <= run.1)
                .map_or(column, |run| run.1);
            let own = rows.reach(row, (column, column + 1), NONE, end, &mut |k| visit(row, k));
            for down in [false, true] {
                let (mut before, mut next) = (alloc::vec![own], Vec::new());
                let mut row = row;
                while let Some(beside) = self.beside(row, down).filter(|_| !before.is_empty()) {
                    row = beside;
                    rows.step(row, &before, &mut next);
                    for reach in &mut next {
                        *reach =
                            rows.reach(row, (reach.first, reach.first), reach.over, reach.end, &mut |k| {
                                visit(row, k)
                            });
                    }
                    core::mem::swap(&mut before, &mut next);
                }
            }
        }
        found.sort_unstable();
        found.dedup();
    }

    fn beside(&self, row: u32, down: bool) -> Option<u32> {
        match down {
            true => Some(row + 1).filter(|row| *row < self.height),
            false => row.checked_sub(1),
        }
    }

    /// Whether there is a way from `a` to `b` that does not turn back. O(rows between them) on an open floor.
    pub(super) fn is_straight(&self, a: Cell, b: Cell) -> bool {
        self.follow(a, b, |_| ())
    }

    /// Goes from `a` to `b` without turning back, row by row, and tells which cells of each are reached.
    fn follow(&self, a: Cell, b: Cell, mut visit: impl FnMut(&[Reach])) -> bool {
        let (rows, from, to) = match b.column < a.column {
            true => (&self.left, self.width - 1 - a.column, self.width - 1 - b.column),
            false => (&self.right, a.column, b.column),
        };
        let cut = |(first, end): (u32, u32)| Reach {
            first,
            last: end.min(to),
            over: NONE,
            end: end.min(to),
        };
        let Some(own) = rows.runs(a.row).iter().find(|run| from <= run.1) else {
            return false;
        };
        let (mut before, mut next) = (alloc::vec![cut((from, own.1))], Vec::new());
        visit(&before);
        let mut row = a.row;
        while row != b.row {
            row = if row < b.row { row + 1 } else { row - 1 };
            rows.step(row, &before, &mut next);
            next.retain(|reach| reach.first <= to);
            next.iter_mut()
                .for_each(|reach| *reach = cut((reach.first, reach.end)));
            core::mem::swap(&mut before, &mut next);
            if before.is_empty() {
                return false;
            }
            visit(&before);
        }
        before.last().is_some_and(|reach| reach.last == to)
    }

    /// The cells at which a way from `a` to `b` that does not turn back changes its direction, both ends included; `None` if
    /// there is no such way.
    pub(super) fn stairs(&self, a: Cell, b: Cell) -> Option<Vec<Cell>> {
        let mut reached: Vec<Vec<Reach>> = Vec::new();
        if !self.follow(a, b, |row| reached.push(row.to_vec())) {
            return None;
        }
        let turned = b.column < a.column;
        let column = |column: u32| if turned { self.width - 1 - column } else { column };
        let cell = |at: u32, row: u32| Cell {
            column: column(at),
            row,
        };
        // Back from the end, as straight as can be.
        let (mut at, mut row) = (column(b.column), b.row);
        let mut way = alloc::vec![b];
        while let (Some(here), Some(before)) = (reached.pop(), reached.last()) {
            let first = here.iter().rev().find(|reach| reach.first <= at)?.first;
            let mut common = before.iter().rev().map(|reach| (reach.first, reach.last.min(at)));
            at = common.find(|(begin, end)| begin <= end && first <= *end)?.1;
            way.push(cell(at, row));
            row = if row < a.row { row + 1 } else { row - 1 };
            way.push(cell(at, row));
        }
        way.push(a);
        way.dedup();
        way.reverse();
        Some(way)
    }
}
