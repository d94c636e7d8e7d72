//! How far a line is from the nearest of many walls that are lines too.

use fleet_core::Point;

use super::clearance::to_line;
use crate::plane::bounds;

/// The tree does not divide a box with up to this many walls.
const FEW: usize = 8;

type Line = [Point; 2];

/// Walls in nested boxes, so that a search passes over most of them.
pub(super) struct WallTree {
    bounds: [Point; 2],
    walls: Vec<Line>,
    halves: Vec<WallTree>,
}

impl WallTree {
    pub(super) fn new(mut walls: Vec<Line>) -> Self {
        let [low, high] = bounds(walls.iter().flatten().copied());
        let mut halves = Vec::new();
        if walls.len() > FEW {
            let is_wide = high.x() - low.x() > high.y() - low.y();
            let middle = |[a, b]: &Line| if is_wide { a.x() + b.x() } else { a.y() + b.y() };
            walls.sort_by(|a, b| middle(a).total_cmp(&middle(b)));
            let upper = walls.split_off(walls.len() / 2);
            halves = vec![WallTree::new(std::mem::take(&mut walls)), WallTree::new(upper)];
        }
        WallTree {
            bounds: [low, high],
            walls,
            halves,
        }
    }

    /// The metres from `line` to the nearest wall, or `most` if that is less.
    pub(super) fn distance(&self, line: Line, most: f64) -> f64 {
        let ([low, high], [from, to]) = (self.bounds, bounds(line.into_iter()));
        let gaps = [
            low.x() - to.x(),
            from.x() - high.x(),
            low.y() - to.y(),
            from.y() - high.y(),
        ];
        if gaps.iter().any(|gap| *gap >= most) {
            return most;
        }
        let most = self
            .walls
            .iter()
            .fold(most, |most, wall| most.min(between(line, *wall)));
        self.halves
            .iter()
            .fold(most, |most, half| half.distance(line, most))
    }
}

fn between(one: Line, other: Line) -> f64 {
    let parts = |[a, b]: Line, ends: Line| {
        let [p, q] =
            ends.map(|end| (b.x() - a.x()) * (end.y() - a.y()) - (b.y() - a.y()) * (end.x() - a.x()));
        p * q < 0.0
    };
    if parts(one, other) && parts(other, one) {
        return 0.0;
    }
    let ends = [
        one.map(|end| to_line(end, other)),
        other.map(|end| to_line(end, one)),
    ];
    ends.into_iter().flatten().fold(f64::INFINITY, f64::min)
}
