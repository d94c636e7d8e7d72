//! Which discs overlap when they move along lines.

use alloc::vec;
use alloc::vec::Vec;

use super::lists::Lists;
use crate::computation::Slicer;
use crate::invalid::{Invalid, Problem};
use crate::place::Point;
use crate::resource::Region;
use crate::sorted::SortedMap;

/// Discs that overlap by fewer metres only touch. Rounding errors must not decide.
const TOUCH: f64 = 1e-6;
/// The most pairs of lines that are compared, and the most overlaps that are kept.
const COMPARED: usize = 500_000_000;
pub(super) const OVERLAPS: usize = 30_000_000;
const CROWDED: &str = "is too large for lanes that lie so close: they have too many conflicts. Use a smaller radius, or fewer lanes";

/// A straight line. Its ends may be equal.
pub(in crate::movement) type Line = [Point; 2];

/// The point at this share of `line`.
pub(crate) fn along([from, to]: Line, share: f64) -> Point {
    Point::new(
        from.x() + (to.x() - from.x()) * share,
        from.y() + (to.y() - from.y()) * share,
    )
}

/// The square of the distance from `point` to a line.
fn square_to(point: Point, [from, to]: Line) -> f64 {
    let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
    let (x, y) = (point.x() - from.x(), point.y() - from.y());
    let share = ((x * dx + y * dy) / (dx * dx + dy * dy).max(1e-24)).clamp(0.0, 1.0);
    let (x, y) = (x - share * dx, y - share * dy);
    x * x + y * y
}

/// The point of `line` that is nearest to `point`.
pub(crate) fn nearest_on(line: Line, point: Point) -> Point {
    along(line, share_of(line, point).clamp(0.0, 1.0))
}

/// How far along `line` a point lies: 0 beside its start, and 1 beside its end.
pub(in crate::movement) fn share_of([from, to]: Line, point: Point) -> f64 {
    let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
    ((point.x() - from.x()) * dx + (point.y() - from.y()) * dy) / (dx * dx + dy * dy).max(1e-24)
}

/// The least distance between two lines.
pub(in crate::movement) fn distance(a: Line, b: Line) -> f64 {
    let ends = |a: Line, b: Line| square_to(a[0], b).min(square_to(a[1], b));
    match parts(a, b) && parts(b, a) {
        true => 0.0,
        false => libm::sqrt(ends(a, b).min(ends(b, a))),
    }
}

/// The least distance from `line` to `region`.
pub(in crate::movement) fn distance_to(line: Line, region: Region) -> f64 {
    let outside = if region.contains(line[0]) {
        0.0
    } else {
        f64::INFINITY
    };
    sides(region)
        .map(|side| distance(line, side))
        .into_iter()
        .fold(outside, f64::min)
}

fn sides(region: Region) -> [Line; 4] {
    let (a, c) = (region.min, region.max);
    let (b, d) = (Point::new(a.x(), c.y()), Point::new(c.x(), a.y()));
    [[a, b], [b, c], [c, d], [d, a]]
}

/// Whether `point` is at most this many `metres` from `line`.
pub(crate) fn is_on(point: Point, line: Line, metres: f64) -> bool {
    square_to(point, line) <= metres * metres
}

/// What is left of `lines` for a robot that stands `here`, within `tolerance` of one of them. All of them if it is on none.
pub(in crate::movement) fn rest_of(
    lines: impl Iterator<Item = Line>,
    here: Point,
    tolerance: f64,
) -> Vec<Line> {
    let mut rest = Vec::from_iter(lines);
    if let Some(passed) = rest.iter().position(|line| is_on(here, *line, tolerance)) {
        rest.drain(..passed);
        // The noise of the pose must not turn the line.
        rest[0][0] = nearest_on(rest[0], here);
    }
    rest
}

/// Whether discs of `radius` on two lines can overlap.
pub(crate) fn discs_overlap(a: Line, b: Line, radius: f64) -> bool {
    are_near(a, b, 2.0 * radius - TOUCH)
}

/// Whether `line` comes within this many `metres` of `region`.
pub(crate) fn reaches(line: Line, region: Region, metres: f64) -> bool {
    region.contains(line[0]) || sides(region).into_iter().any(|side| are_near(line, side, metres))
}

/// Whether the ends of the second line are on different sides of the first.
fn parts([from, to]: Line, [a, b]: Line) -> bool {
    let side = |p: Point| (to.x() - from.x()) * (p.y() - from.y()) - (to.y() - from.y()) * (p.x() - from.x());
    side(a) * side(b) < 0.0
}

/// Whether two lines come nearer than `reach`. The order of the two does not matter.
fn are_near(a: Line, b: Line, reach: f64) -> bool {
    let is_beyond = |a: Line, b: Line| {
        a[0].x().min(a[1].x()) - b[0].x().max(b[1].x()) >= reach
            || a[0].y().min(a[1].y()) - b[0].y().max(b[1].y()) >= reach
    };
    let ends_near = |a: Line, b: Line| square_to(a[0], b).min(square_to(a[1], b)) < reach * reach;
    !is_beyond(a, b) && !is_beyond(b, a) && (ends_near(a, b) || ends_near(b, a) || parts(a, b) && parts(b, a))
}

/// Lines with the numbers of their shapes, sorted into squares. Lines whose discs overlap are in neighbouring squares.
struct Squares {
    /// The length of the pieces of a line that count for one square each, and the side of a square.
    longest: f64,
    side: f64,
    /// By the column of the square, in the order of the rows.
    columns: SortedMap<i64, Vec<(i64, u32, Line)>>,
}

impl Squares {
    async fn new(shapes: &Lists<Line>, radius: f64, slicer: &mut Slicer) -> Self {
        let lines = (0..shapes.count()).flat_map(|shape| shapes.get(shape));
        let metres: f64 = lines.map(|[from, to]| from.distance(*to)).sum();
        // With pieces of the mean length, there are at most twice as many pieces as lines.
        let longest = (2.0 * radius).max(1.5 * metres / shapes.total().max(1) as f64);
        let mut squares = Squares {
            longest,
            side: longest + 2.0 * radius,
            columns: SortedMap::new(),
        };
        for shape in 0..shapes.count() {
            for &line in shapes.get(shape) {
                for [x, y] in squares.of(line) {
                    squares
                        .columns
                        .entry(x)
                        .or_default()
                        .push((y, shape as u32, line));
                }
            }
            slicer.count(shapes.get(shape).len(), 100).await;
        }
        for column in squares.columns.values_mut() {
            column.sort_unstable_by_key(|entry| entry.0);
            slicer.count(column.len(), 30).await;
        }
        squares
    }

    fn of(&self, line: Line) -> impl Iterator<Item = [i64; 2]> + use<> {
        let (pieces, side) = ((line[0].distance(line[1]) / self.longest) as u32 + 1, self.side);
        (0..pieces).map(move |k| {
            let middle = along(line, (f64::from(k) + 0.5) / f64::from(pieces));
            [middle.x(), middle.y()].map(|metres| libm::floor(metres / side) as i64)
        })
    }

    /// The lines of the nine squares around one.
    fn around(&self, [x, y]: [i64; 2]) -> impl Iterator<Item = &[(i64, u32, Line)]> {
        self.columns.range(x - 1..=x + 1).map(move |(_, column)| {
            let rest = &column[column.partition_point(|entry| entry.0 < y - 1)..];
            &rest[..rest.partition_point(|entry| entry.0 <= y + 1)]
        })
    }

    /// How many pairs of lines are in neighbouring squares.
    async fn pairs(&self, slicer: &mut Slicer) -> usize {
        let mut pairs = 0_usize;
        for (x, column) in &self.columns {
            for square in column.chunk_by(|a, b| a.0 == b.0) {
                let others: usize = self.around([*x, square[0].0]).map(<[_]>::len).sum();
                pairs = pairs.saturating_add(others.saturating_mul(square.len()));
            }
            slicer.count(column.len(), 10).await;
        }
        pairs
    }
}

/// For each shape, the others that a disc of `radius` on it overlaps with, in order. `name` turns their numbers into
/// items.
pub(super) async fn overlaps<T>(
    shapes: &Lists<Line>,
    radius: f64,
    name: impl Fn(u32) -> T,
    slicer: &mut Slicer,
) -> Result<Lists<T>, Invalid> {
    let squares = Squares::new(shapes, radius, slicer).await;
    let crowded = || Invalid::new("radius", Problem::Other(CROWDED));
    if squares.pairs(slicer).await > COMPARED {
        return Err(crowded());
    }
    let (mut all, mut found) = (Lists::new(), Vec::new());
    let mut found_by = vec![usize::MAX; shapes.count()];
    for shape in 0..shapes.count() {
        found_by[shape] = shape;
        let mut compared = 0;
        for &line in shapes.get(shape) {
            for column in squares.of(line).flat_map(|square| squares.around(square)) {
                compared += column.len();
                for &(_, other, its) in column {
                    if found_by[other as usize] != shape && discs_overlap(line, its, radius) {
                        found_by[other as usize] = shape;
                        found.push(other);
                    }
                }
            }
        }
        found.sort_unstable();
        all.push(found.drain(..).map(&name));
        if all.total() > OVERLAPS {
            return Err(crowded());
        }
        slicer.count(compared, 10).await;
    }
    Ok(all)
}
