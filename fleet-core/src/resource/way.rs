//! Which resources a way leads through, and where a robot can stand between them.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::{Kind, Region, Resource};
use crate::place::{Place, Point};
use crate::robot::Robot;
use crate::sorted::{Sort, SortedSet};
use crate::travel::Travel;

/// Metres of way between a resource and the places where a robot waits for it and releases it.
const MARGIN: f64 = 1.0;
/// A robot may stop this many metres from where it was sent.
pub(super) const TOLERANCE: f64 = 0.5;
/// This many corners of a way are tried as places to stand.
const TRIES: usize = 4;

/// Resources, by their position in the settings.
pub(super) type Needs = SortedSet<usize>;

/// Whether the way from where `robot` stands through `stops` leads through a resource that the robot may not use.
pub(crate) fn is_barred(
    resources: &[Resource],
    robot: &Robot,
    stops: impl Iterator<Item = Place>,
    travel: &mut dyn Travel,
) -> bool {
    let is_closed = |resource: &Resource| !resource.admits(robot);
    if !resources.iter().any(is_closed) {
        return false;
    }
    let places: Vec<Place> = core::iter::once(robot.pose().place).chain(stops).collect();
    let mut ways = Ways::new(resources, &places[1..], None, travel);
    let mut needs = places.windows(2).filter_map(|leg| ways.between(leg[0], leg[1]));
    needs.any(|needs| needs.iter().any(|k| is_closed(&resources[*k])))
}

/// Whether the way between two places is known, and leads only through resources that the robot `holds`.
pub(crate) fn is_open(
    resources: &[Resource],
    [from, to]: [Place; 2],
    holds: impl Fn(&str) -> bool,
    travel: &mut dyn Travel,
) -> bool {
    let needs = Ways::new(resources, &[to], None, travel).between(from, to);
    needs.is_some_and(|needs| needs.iter().all(|k| holds(&resources[*k].name)))
}

/// A map, and the parts of its floor that a robot needs a resource for.
pub(crate) struct Ways<'a> {
    resources: &'a [Resource],
    areas: Vec<(usize, Region)>,
    /// The charger that the robot holds by a request of its own.
    charger: Option<usize>,
    travel: &'a mut dyn Travel,
}

/// A way as straight pieces. A ride in a lift has no length here.
struct Line(Vec<Piece>);

struct Piece {
    from: Point,
    to: Point,
    /// Metres of way before this piece.
    start: f64,
    length: f64,
}

/// A part of a way that is in a resource, in metres from the start of the way.
struct Crossing {
    resource: usize,
    enter: f64,
    leave: f64,
}

impl<'a> Ways<'a> {
    /// The stops of bays, docks and chargers count only if the robot stops there, at one of `stops`. The `charger` that
    /// it holds already does not count.
    pub(crate) fn new(
        resources: &'a [Resource],
        stops: &[Place],
        charger: Option<usize>,
        travel: &'a mut dyn Travel,
    ) -> Self {
        let mut areas = Vec::new();
        for (k, resource) in resources.iter().enumerate() {
            let counts = |square: &Region| {
                let mut points = stops.iter().filter_map(|stop| stop.point());
                is_passed(resource) || (Some(k) != charger && points.any(|at| square.contains(at)))
            };
            let all = resource
                .regions
                .iter()
                .copied()
                .chain(resource.squares().filter(counts));
            areas.extend(all.map(|area| (k, area)));
        }
        Ways {
            resources,
            areas,
            charger,
            travel,
        }
    }

    /// What a robot needs to stand at `place`.
    pub(super) fn at(&self, place: Place) -> Needs {
        match place.point() {
            Some(point) => self
                .areas
                .iter()
                .filter(|(_, area)| area.contains(point))
                .map(|(k, _)| *k)
                .collect(),
            None => (0..self.resources.len())
                .filter(|k| Some(*k) != self.charger && self.resources[*k].covers(place))
                .collect(),
        }
    }

    /// What a robot needs to drive from one place to another without a halt. `None` if the map has no path.
    pub(crate) fn between(&mut self, from: Place, to: Place) -> Option<Needs> {
        let crossings = self.line(from, to)?.crossings(&self.areas);
        let crossed = crossings.iter().map(|crossing| crossing.resource);
        Some(crossed.chain(self.at(to)).collect())
    }

    /// Whether the robot can drive from one place to another with no more than these resources.
    pub(super) fn is_within(&mut self, from: Place, to: Place, resources: &Needs) -> bool {
        self.between(from, to)
            .is_some_and(|needs| needs.is_subset(resources))
    }

    /// Where a robot halts next on its way to `goal`: before the next resource, or from there on the free floor behind it.
    pub(super) fn next_halt(&mut self, from: Place, goal: Place) -> Place {
        let Some(line) = self.line(from, goal) else {
            return goal;
        };
        let Some((enter, leave)) = passage(&line.crossings(&self.areas)) else {
            return goal;
        };
        if enter > MARGIN + TOLERANCE {
            // A robot that waits on the stop of a dock would keep that dock.
            let is_before = |at: &Place| {
                !self.is_covered(*at)
                    && self.is_on_way(from, *at, goal)
                    && self.is_within(from, *at, &Needs::new())
            };
            if let Some(entry) = line
                .back_from(enter - MARGIN)
                .take(TRIES)
                .filter(|at| !is_near(from, *at))
                .find(is_before)
            {
                return entry;
            }
        }
        let is_behind = |at: &Place| self.at(*at).is_empty() && self.is_on_way(from, *at, goal);
        line.on_from(leave + MARGIN)
            .take(TRIES)
            .find(is_behind)
            .unwrap_or(goal)
    }

    /// Whether a halt at `via` is progress, and no detour. Some maps reach a place on a road only from its ends.
    fn is_on_way(&mut self, from: Place, via: Place, goal: Place) -> bool {
        match [(from, via), (via, goal), (from, goal)].map(|(a, b)| self.travel.distance(a, b)) {
            [Some(first), Some(rest), Some(whole)] => rest < whole && first + rest <= whole + 2.0 * MARGIN,
            _ => false,
        }
    }

    /// Free floor close to `from`, where a robot blocks no resource: towards `hint` if possible, or else the nearest.
    pub(crate) fn way_out(&mut self, from: Place, hint: Option<Place>) -> Option<Place> {
        self.find_way_out(from, hint, TRIES, |_, _| true)
    }

    /// A [way out](Self::way_out) that needs no resource but those that the robot stands in.
    pub(super) fn step_aside(&mut self, from: Place, hint: Option<Place>) -> Option<Place> {
        let around = (0..self.resources.len()).filter(|k| self.resources[*k].covers(from));
        let around: Needs = around.collect();
        self.find_way_out(from, hint, 4 * TRIES, |ways, exit| {
            ways.is_within(from, exit, &around)
        })
    }

    fn find_way_out(
        &mut self,
        from: Place,
        hint: Option<Place>,
        tries: usize,
        fits: impl Fn(&mut Self, Place) -> bool,
    ) -> Option<Place> {
        let all = self.resources.iter().enumerate();
        let all: Vec<_> = all
            .flat_map(|(k, resource)| resource.areas().map(move |area| (k, area)))
            .collect();
        let towards = |ways: &mut Self, place| {
            ways.first_free(from, place, &all)
                .filter(|exit| fits(ways, *exit))
        };
        if let Some(place) = hint.and_then(|hint| towards(self, hint)) {
            return Some(place);
        }
        let point = from.point()?;
        let sides = all.iter().flat_map(|(_, area)| {
            let Region { min, max } = area.grown(MARGIN);
            let (x, y) = (
                point.x().clamp(min.x(), max.x()),
                point.y().clamp(min.y(), max.y()),
            );
            [(min.x(), y), (max.x(), y), (x, min.y()), (x, max.y())].map(|(x, y)| Point::new(x, y))
        });
        let mut sides: Vec<Point> = sides.filter(|side| self.is_free((*side).into())).collect();
        sides.order_by_key(|side| OrderedFloat(point.distance(*side)));
        sides
            .into_iter()
            .take(tries)
            .find_map(|side| towards(self, side.into()))
    }

    fn first_free(&mut self, from: Place, towards: Place, areas: &[(usize, Region)]) -> Option<Place> {
        let line = self.line(from, towards)?;
        let (_, leave) = passage(&line.crossings(areas))?;
        line.on_from(leave + MARGIN)
            .chain([towards])
            .find(|at| self.is_free(*at))
    }

    fn is_free(&self, place: Place) -> bool {
        !self.is_covered(place) && self.travel.check(place).is_ok()
    }

    fn is_covered(&self, place: Place) -> bool {
        self.resources.iter().any(|resource| resource.covers(place))
    }

    /// `None` if the map has no path, and the robot could cross a resource unawares.
    fn line(&mut self, from: Place, to: Place) -> Option<Line> {
        let (mut pieces, mut start) = (Vec::new(), 0.0);
        for points in self.travel.paths(from, to).unwrap_or_default() {
            // The first point is a piece too, because a level may have no other.
            for (from, to) in points.first().into_iter().chain(&points).zip(&points) {
                let length = from.distance(*to);
                pieces.push(Piece {
                    from: *from,
                    to: *to,
                    start,
                    length,
                });
                start += length;
            }
        }
        let can_cross = |resource: &Resource| is_passed(resource) || !resource.regions.is_empty();
        (!pieces.is_empty() || from == to || !self.resources.iter().any(can_cross)).then_some(Line(pieces))
    }
}

/// Whether a robot needs the resource also to pass one of its stops.
const fn is_passed(resource: &Resource) -> bool {
    matches!(resource.kind, Kind::Door | Kind::Lift | Kind::Zone)
}

pub(crate) fn is_near(a: Place, b: Place) -> bool {
    a == b
        || a.point()
            .zip(b.point())
            .is_some_and(|(a, b)| a.distance(b) <= TOLERANCE)
}

/// Where the first run of resources begins and ends that has no room to wait in between.
fn passage(crossings: &[Crossing]) -> Option<(f64, f64)> {
    let first = crossings.first()?;
    let join = |leave: f64, next: &Crossing| match next.enter < leave + 2.0 * MARGIN {
        true => leave.max(next.leave),
        false => leave,
    };
    Some((first.enter, crossings.iter().fold(first.leave, join)))
}

impl Line {
    /// In the order of the way.
    fn crossings(&self, areas: &[(usize, Region)]) -> Vec<Crossing> {
        let pairs = self
            .0
            .iter()
            .flat_map(|piece| areas.iter().map(move |area| (piece, area)));
        let mut crossings: Vec<_> = pairs
            .filter_map(|(piece, (k, area))| piece.cross(*k, area))
            .collect();
        crossings.order_by_key(|crossing| OrderedFloat(crossing.enter));
        crossings
    }

    fn at(&self, metres: f64) -> Option<Point> {
        let piece = self.0.iter().find(|piece| metres < piece.start + piece.length)?;
        let mix = |from: f64, to: f64| from + (to - from) * (metres - piece.start) / piece.length;
        Some(Point::new(
            mix(piece.from.x(), piece.to.x()),
            mix(piece.from.y(), piece.to.y()),
        ))
    }

    /// The place after this many metres, then the corners before it.
    fn back_from(&self, metres: f64) -> impl Iterator<Item = Place> + '_ {
        let corners = self.0.iter().rev().filter(move |piece| piece.start < metres);
        self.at(metres)
            .into_iter()
            .chain(corners.map(|piece| piece.from))
            .map(Place::Point)
    }

    /// The place after this many metres, then the corners behind it.
    fn on_from(&self, metres: f64) -> impl Iterator<Item = Place> + '_ {
        let corners = self.0.iter().filter(move |piece| piece.start > metres);
        self.at(metres)
            .into_iter()
            .chain(corners.map(|piece| piece.from))
            .map(Place::Point)
    }
}

impl Piece {
    /// Clips this piece to `area`, one axis at a time.
    fn cross(&self, resource: usize, area: &Region) -> Option<Crossing> {
        let (mut enter, mut leave) = (0.0f64, 1.0f64);
        for axis in [Point::x, Point::y] {
            let (from, step) = (axis(self.from), axis(self.to) - axis(self.from));
            let (low, high) = (axis(area.min) - from, axis(area.max) - from);
            if step != 0.0 {
                enter = enter.max((low / step).min(high / step));
                leave = leave.min((low / step).max(high / step));
            } else if low > 0.0 || high < 0.0 {
                return None;
            }
        }
        let [enter, leave] = (enter <= leave)
            .then_some([enter, leave])?
            .map(|share| self.start + share * self.length);
        Some(Crossing {
            resource,
            enter,
            leave,
        })
    }
}
