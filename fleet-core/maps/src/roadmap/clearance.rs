//! Where a disc has room on a level of cells.
//!
//! Positions here count half cells from the lower left corner. So the middle of each straight passage has whole
//! numbers, and so has the nearest point of a wall to it.

use std::cmp::Reverse;

use fleet_core::Point;
use ordered_float::OrderedFloat;

use crate::grid::{Grid, Ground};

/// Rounding errors must not close a passage that is exactly as wide as the robot.
const TOUCH: f64 = 1e-7;

pub(super) struct Clearance<'a> {
    grid: &'a Grid,
    /// The number of points in a row.
    pub(super) width: usize,
    /// Whether the disc fits at each point, row by row.
    pub(super) fits: Vec<bool>,
    /// The radius of the disc.
    pub(super) radius: f64,
}

impl<'a> Clearance<'a> {
    /// Also returns the room at each point: the distance to a wall or to the edge of the map, or 0 where no robot may be.
    /// O(cells).
    pub(super) fn new(grid: &'a Grid, metres: f64) -> (Self, Vec<f32>) {
        let (width, height) = (2 * grid.width as usize + 1, 2 * grid.height as usize + 1);
        let radius = 2.0 * metres / grid.size - TOUCH;
        let mut room = vec![f32::MAX; width * height];
        let mut fits = vec![true; width * height];
        room[..width].fill(0.0);
        room[width * (height - 1)..].fill(0.0);
        for ((x, y), run) in grid.runs() {
            for row in 0..3 {
                let first = (2 * y as usize + row) * width + 2 * x as usize;
                let points = first..=first + 2 * run.len();
                match run[0] {
                    Ground::Wall => room[points].fill(0.0),
                    Ground::Unknown | Ground::KeepOut => fits[points].fill(false),
                    Ground::Free | Ground::Margin => {}
                }
            }
        }
        spread(room.chunks_mut(width));
        spread(room.chunks_mut(width).rev());
        for (row, fits) in room.chunks_mut(width).zip(fits.chunks_mut(width)) {
            (row[0], row[width - 1]) = (0.0, 0.0);
            for (x, distance) in distances(row).into_iter().enumerate() {
                row[x] = if fits[x] { distance as f32 } else { 0.0 };
                fits[x] &= distance >= radius;
            }
        }
        (
            Clearance {
                grid,
                width,
                fits,
                radius,
            },
            room,
        )
    }

    /// The position of the point with this number.
    pub(super) fn point(&self, k: usize) -> Point {
        Point::new((k % self.width) as f64, (k / self.width) as f64)
    }

    /// The number of the point that is nearest to a position, unless that lies outside the map.
    pub(super) fn nearest(&self, point: Point) -> Option<usize> {
        let [x, y] = [point.x(), point.y()].map(|it| (it + 0.5) as usize);
        let k = y.saturating_mul(self.width).saturating_add(x);
        (point.x().min(point.y()) >= 0.0 && x < self.width && k < self.fits.len()).then_some(k)
    }

    pub(super) fn fits_near(&self, point: Point) -> bool {
        self.nearest(point).is_some_and(|k| self.fits[k])
    }

    pub(super) fn of_metres(&self, point: Point) -> Point {
        let (origin, half) = (self.grid.origin, self.grid.size / 2.0);
        Point::new((point.x() - origin.x()) / half, (point.y() - origin.y()) / half)
    }

    pub(super) fn in_metres(&self, point: Point) -> Point {
        let (origin, half) = (self.grid.origin, self.grid.size / 2.0);
        Point::new(origin.x() + point.x() * half, origin.y() + point.y() * half)
    }

    /// The number of the nearest of the four points around `point` to which the disc can move from there.
    pub(super) fn anchor(&self, point: Point) -> Option<usize> {
        if !self.is_inside(point) {
            return None;
        }
        let first = point.y() as usize * self.width + point.x() as usize;
        let mut around = [0, 1, self.width, self.width + 1].map(|step| first + step);
        around.sort_by(|a, b| {
            self.point(*a)
                .distance(point)
                .total_cmp(&self.point(*b).distance(point))
        });
        around
            .into_iter()
            .find(|k| self.fits.get(*k) == Some(&true) && self.is_open(point, self.point(*k)))
    }

    fn is_inside(&self, point: Point) -> bool {
        let within = |at: f64, cells: i32| (self.radius..=2.0 * f64::from(cells) - self.radius).contains(&at);
        within(point.x(), self.grid.width) && within(point.y(), self.grid.height)
    }

    /// Whether the disc can move straight between two points inside the map. It keeps its radius from walls, and its
    /// centre stays off unknown and closed cells.
    pub(super) fn is_open(&self, from: Point, to: Point) -> bool {
        let cells = |a: f64, b: f64| {
            ((a.min(b) - self.radius) / 2.0) as i32..=((a.max(b) + self.radius) / 2.0) as i32
        };
        cells(from.y(), to.y()).all(|y| {
            cells(from.x(), to.x()).all(|x| {
                let least = match self.grid.get((x, y)) {
                    Some(Ground::Wall) => self.radius,
                    Some(Ground::Unknown | Ground::KeepOut) => TOUCH,
                    Some(Ground::Free | Ground::Margin) | None => return true,
                };
                to_cell([from, to], f64::from(2 * x + 1), f64::from(2 * y + 1)) >= least
            })
        })
    }

    /// The points in the middle between two obstacles at which the disc fits, those with the most `room` first.
    pub(super) fn middles(&self, room: &[f32]) -> Vec<usize> {
        let (fits, width) = (&self.fits[..], self.width);
        let is_middle = |&k: &usize| {
            let is_peak = |step: usize| {
                let (here, before, behind) = (room[k], room[k - step], room[k + step]);
                // The bumps of one ragged wall make only flat peaks.
                2.0 * here - before - behind >= 0.7 && here >= before.max(behind)
            };
            fits[k] && (is_peak(1) || is_peak(width - 1) || is_peak(width) || is_peak(width + 1))
        };
        let mut middles: Vec<_> = (0..fits.len()).filter(is_middle).collect();
        middles.sort_by_cached_key(|k| Reverse(OrderedFloat(room[*k])));
        middles
    }
}

/// Carries the distances to walls along the columns, from each row to the next.
fn spread<'a>(mut rows: impl Iterator<Item = &'a mut [f32]>) {
    let mut last = rows.next().unwrap_or_default();
    for row in rows {
        for (here, before) in row.iter_mut().zip(&*last) {
            *here = here.min(before + 1.0);
        }
        last = row;
    }
}

/// The distances to the nearest wall along a row, from the distances within each column (Felzenszwalb and
/// Huttenlocher).
fn distances(row: &[f32]) -> Vec<f64> {
    let square = |column: usize, x: usize| {
        let (along, across) = (x as f64 - column as f64, f64::from(row[column]));
        along * along + across * across
    };
    // The columns whose walls are the nearest somewhere, each with the position where that begins.
    let mut nearest: Vec<(usize, f64)> = Vec::new();
    for column in 0..row.len() {
        let mut begins = f64::NEG_INFINITY;
        while let Some(&(last, its)) = nearest.last() {
            begins = (square(column, 0) - square(last, 0)) / (2 * (column - last)) as f64;
            if begins > its {
                break;
            }
            nearest.pop();
        }
        nearest.push((column, begins));
    }
    let mut k = 0;
    let all = (0..row.len()).map(|x| {
        while nearest.get(k + 1).is_some_and(|(_, begins)| *begins < x as f64) {
            k += 1;
        }
        square(nearest[k].0, x).sqrt()
    });
    all.collect()
}

/// The distance from `point` to a line.
pub(super) fn to_line(point: Point, [from, to]: [Point; 2]) -> f64 {
    let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
    let share = ((point.x() - from.x()) * dx + (point.y() - from.y()) * dy) / (dx * dx + dy * dy).max(1e-18);
    point.distance(crate::plane::along(from, to, share.clamp(0.0, 1.0)))
}

/// The distance from a line to the cell with its centre at `x`, `y`.
fn to_cell(line: [Point; 2], x: f64, y: f64) -> f64 {
    let [a, b] = line.map(|end| Point::new(end.x() - x, end.y() - y));
    let spans = |a: f64, b: f64| a.min(b) <= 1.0 && a.max(b) >= -1.0;
    let meets = (a.x() * b.y() - a.y() * b.x()).abs() <= (b.x() - a.x()).abs() + (b.y() - a.y()).abs();
    if meets && spans(a.x(), b.x()) && spans(a.y(), b.y()) {
        return 0.0;
    }
    let ends = [a, b].map(|end| end.distance(Point::new(end.x().clamp(-1.0, 1.0), end.y().clamp(-1.0, 1.0))));
    let corners =
        [(-1.0, -1.0), (-1.0, 1.0), (1.0, -1.0), (1.0, 1.0)].map(|(x, y)| to_line(Point::new(x, y), [a, b]));
    ends.into_iter().chain(corners).fold(f64::INFINITY, f64::min)
}
