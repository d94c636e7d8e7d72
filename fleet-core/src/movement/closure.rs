//! Which paths a closure bars.

use super::roadmap::{Floor, Line, Roadmap, distance_to, reaches};
use crate::orders::floor::Closure;
use crate::place::Point;
use crate::resource::Region;

/// A robot comes nearer to a closure only by more than this many metres. Rounding errors must not bar a way along its edge.
const NEARER: f64 = 1e-6;

impl Closure {
    /// Whether `lane` would bring a disc of `radius` into the area.
    pub(super) fn bars(&self, roadmap: &Roadmap, lane: u32, radius: f64) -> bool {
        self.bars_way(roadmap.lines(Floor::Lane(lane)), radius)
    }

    /// The same for a straight `line`.
    pub(super) fn bars_line(&self, line: Line, radius: f64) -> bool {
        self.bars_way([line], radius)
    }

    /// The same for `lines` that follow each other. A disc that touches the area from the start may only not come nearer.
    pub(super) fn bars_way(&self, lines: impl IntoIterator<Item = Line>, radius: f64) -> bool {
        let mut start = None;
        lines.into_iter().any(|line| {
            let start = *start.get_or_insert([line[0]; 2]);
            let comes_nearer = || self.is_nearer(line, distance_to(start, self.region()));
            self.is_touched(line, radius) && (!self.is_touched(start, radius) || comes_nearer())
        })
    }

    /// Whether `line` comes nearer to the area than these `metres`.
    pub(super) fn is_nearer(&self, line: Line, metres: f64) -> bool {
        distance_to(line, self.region()) < metres - NEARER
    }

    /// The metres from `point` to the nearest edge, if it is inside the area.
    pub(super) fn depth(&self, point: Point) -> Option<f64> {
        let [one, other] = self.corners;
        let within = |value: f64, a: f64, b: f64| (value - a.min(b)).min(a.max(b) - value);
        let depth = within(point.x(), one.x(), other.x()).min(within(point.y(), one.y(), other.y()));
        (depth >= 0.0).then_some(depth)
    }

    pub(super) fn region(&self) -> Region {
        Region::between(self.corners[0], self.corners[1])
    }

    /// Whether a disc of `radius` on `line` can reach into the area.
    pub(super) fn is_touched(&self, line: Line, radius: f64) -> bool {
        reaches(line, self.region(), radius)
    }
}
