//! Straight lines across an occupancy map.
//!
//! Lazy Theta* over the corners of the obstacles chooses the side on which to pass each. Its way hugs them, in several
//! bends each. So bends are then dropped or joined, as long as that saves time.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;

use fleet_core::Point;

use super::drive::{Drive, Inertia};
use super::links::Links;
use super::trip::Trip;
use crate::grid::{Cell, Grid, Ground};
use crate::plane::along;
use crate::ways::length;

/// The most bends that one replaces in a step.
const JOINED: usize = 4;

/// Returns the quickest way that it finds. `origin` is that of `grid`, in the fleet's plane.
pub(super) fn cross(trip: &Trip, links: &Links<'_>, grid: &Grid, origin: Point) -> Option<Vec<Point>> {
    let floor = OpenFloor { trip, grid, origin };
    if floor.is_clear(trip.ends()) {
        return Some(trip.ends().into());
    }
    // A search counts bends that are joined later. So the way of an ideal body may turn out quicker.
    let mut bodies = vec![Inertia::NONE, trip.inertia];
    bodies.dedup();
    let found = bodies
        .into_iter()
        .filter_map(|inertia| floor.search(links, inertia));
    let ways = found
        .chain([trip.shortest.clone()])
        .map(|way| floor.straightened(way));
    ways.reduce(|best, way| if trip.prefers(&way, &best) { way } else { best })
}

struct OpenFloor<'a> {
    trip: &'a Trip,
    grid: &'a Grid,
    origin: Point,
}

impl OpenFloor<'_> {
    fn search(&self, links: &Links<'_>, inertia: Inertia) -> Option<Vec<Point>> {
        let ([start, goal], [from, to]) = (links.ends(), self.trip.ends());
        // For each vertex: the bend before it with the drive from there, and the last bend that could not see it.
        let mut reached: Vec<Option<(usize, Drive)>> = vec![None; goal + 1];
        let mut hidden = vec![usize::MAX; goal + 1];
        let mut open = BinaryHeap::from([Reverse((0, start, start))]);
        let (first, last) = (
            Drive::standing(links.point(start), self.trip.heading),
            links.point(goal),
        );
        while reached[goal].is_none() {
            let Reverse((_, vertex, bend)) = open.pop()?;
            if reached[vertex].is_some() || hidden[vertex] == bend {
                continue;
            }
            let (before, point) = (reached[bend].map_or(first, |it| it.1), links.point(vertex));
            if !self.is_clear([point, before.at]) {
                hidden[vertex] = bend;
                continue;
            }
            let here = inertia.go(before, point, None);
            reached[vertex] = Some((bend, here));
            let after = (vertex != goal)
                .then(|| links.after(vertex))
                .into_iter()
                .flatten();
            for (next, _) in after.filter(|(next, _)| reached[*next].is_none()) {
                let point = links.point(next);
                for (bend, drive) in [(bend, before), (vertex, here)] {
                    let cost = inertia.cost(&inertia.go(drive, point, None), point.distance(last));
                    open.push(Reverse((length(cost), next, bend)));
                }
            }
        }
        let back = successors(Some(goal), |vertex| {
            Some(reached[*vertex].filter(|_| *vertex != start)?.0)
        });
        let mut way = vec![to];
        way.extend(back.map(|vertex| links.point(vertex)).chain([from]));
        way.reverse();
        Some(way)
    }

    fn straightened(&self, mut way: Vec<Point>) -> Vec<Point> {
        loop {
            let count = way.len();
            self.drop_bends(&mut way);
            let mut k = 0;
            while k < way.len() {
                match (2..=JOINED).find_map(|bends| self.joined(&way, k, bends)) {
                    Some(quicker) => way = quicker,
                    None => k += 1,
                }
            }
            if way.len() == count {
                return way;
            }
        }
    }

    /// Drops the bends whose neighbours see each other, unless two gentle bends would become a stop.
    fn drop_bends(&self, way: &mut Vec<Point>) {
        for k in (1..way.len() - 1).rev() {
            let without = [&way[..k], &way[k + 1..]].concat();
            if !self.trip.prefers(way, &without) && self.is_clear([way[k - 1], way[k + 1]]) {
                *way = without;
            }
        }
    }

    /// Replaces this many `bends` after point `k` by the point where the lines before and behind them meet.
    fn joined(&self, way: &[Point], k: usize, bends: usize) -> Option<Vec<Point>> {
        let &[a, b, .., c, d] = way.get(k..k + bends + 2)? else {
            return None;
        };
        let side =
            |point: Point| (d.x() - c.x()) * (point.y() - c.y()) - (d.y() - c.y()) * (point.x() - c.x());
        let share = Some(side(a) / (side(a) - side(b))).filter(|share| share.is_finite())?;
        let bend = along(a, b, share);
        let other = [&way[..=k], &[bend], &way[k + bends + 1..]].concat();
        (self.trip.prefers(&other, way) && self.is_clear([bend, a]) && self.is_clear([bend, d]))
            .then_some(other)
    }

    /// Whether a robot may be in all cells that `line` touches. It looks at the rows near the first end first.
    fn is_clear(&self, line: [Point; 2]) -> bool {
        let [[ax, ay], [bx, by]] = line.map(|end| self.in_cells(end));
        if ax.min(ay).min(bx).min(by) < 0.0 || !self.trip.allows(&line) {
            return false;
        }
        let (mut x, mut y, last) = (ax, ay as i32, by as i32);
        let (slope, step) = ((bx - ax) / (by - ay), (last - y).signum());
        loop {
            let exit = if y == last {
                bx
            } else {
                ax + slope * (f64::from(y.max(y + step)) - ay)
            };
            // A line through the corner of a cell touches it, so none slips through a diagonal wall.
            for column in (x.min(exit) - 1e-9) as i32..=(x.max(exit) + 1e-9) as i32 {
                if !self.grid.is_free((column, y)) && !self.is_approach((column, y)) {
                    return false;
                }
            }
            if y == last {
                return true;
            }
            (x, y) = (exit, y + step);
        }
    }

    /// Whether `cell` is in the margin of a wall, close to an end of the trip that is in it too.
    fn is_approach(&self, cell: Cell) -> bool {
        let grid = self.grid;
        let is_margin = |cell| grid.get(cell) == Some(Ground::Margin);
        is_margin(cell)
            && self.trip.ends().into_iter().any(|end| {
                let end: Cell = self.in_cells(end).map(|it| it as i32).into();
                is_margin(end) && grid.centre(end).distance(grid.centre(cell)) <= 2.0 * grid.radius
            })
    }

    /// A point on the border of two cells is in the one that [`Grid::cell`] says.
    fn in_cells(&self, point: Point) -> [f64; 2] {
        [point.x() - self.origin.x(), point.y() - self.origin.y()]
            .map(|metres| metres / self.grid.size + 1e-7)
    }
}
