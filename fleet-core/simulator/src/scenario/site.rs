//! The map of a site as the floor of a simulation.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use fleet_core::resource::Resource;
use fleet_core::travel::PlaceError;
use fleet_core::{Place, Point, Travel};
use fleet_maps::{LevelFacts, Location, SiteMap, Survey};
use fleet_site::resources::chargers_of_map;

use super::Floor;

/// Robots and tasks are drawn from at most this many points.
const POINTS: usize = 200_000;
/// A zone with fewer of them gets points of its own.
const FEW: usize = 256;

/// The map that a [`Scenario`](super::Scenario) plays on. The scenario's [`Floor`] is then only a picture of it.
///
/// Floors begin at the origin. So the points of the scenario count from the lower left corner of that picture.
pub struct Site {
    map: SiteMap,
    survey: Survey,
    /// For each part, its points on the map. To find them takes a look at all cells.
    spread: Vec<OnceLock<Vec<Point>>>,
    corner: Point,
}

impl Site {
    pub(crate) fn new(map: SiteMap) -> (Floor, Self) {
        let ((picture, corner), survey) = (map.sketch(), map.survey());
        let spread = vec![OnceLock::new(); survey.parts().len()];
        (
            Floor::Map(picture),
            Site {
                map,
                survey,
                spread,
                corner,
            },
        )
    }

    pub(crate) const fn map(&self) -> &SiteMap {
        &self.map
    }

    /// The levels on which robots can drive.
    pub(crate) fn levels(&self) -> Vec<LevelFacts> {
        let mut levels = self.survey.levels();
        levels.retain(|level| level.cells.is_some() || level.lanes > 0);
        levels
    }

    /// The position of the floor's origin on the map.
    pub(crate) const fn corner(&self) -> Point {
        self.corner
    }

    /// The ways between the points of the scenario, with a cache of this many bytes or of the usual size.
    pub fn travel(&self, cache_bytes: Option<usize>) -> Box<dyn Travel> {
        self.ways(cache_bytes)
    }

    pub(crate) fn ways(&self, cache_bytes: Option<usize>) -> Box<dyn Travel + Send> {
        let bytes = cache_bytes.unwrap_or(fleet_core::travel::DEFAULT_CACHE_BYTES);
        Box::new(
            self.map
                .travel()
                .with_cache_bytes(bytes)
                .counting_from(self.corner),
        )
    }

    /// What people should know of how the map was read.
    pub(crate) fn notes(&self) -> Vec<String> {
        let shift = format!(
            "positions in the trace, the event log and the live page count from {:?} on the map",
            self.corner
        );
        self.map.remarks().iter().cloned().chain([shift]).collect()
    }

    /// The point of the scenario for a position on `level`, by default the first.
    pub(crate) fn point(&self, level: Option<&str>, point: Point) -> Result<Point, String> {
        Ok(on_floor(self.corner, self.map.point(level, point)?))
    }

    /// The point of the scenario for a named place.
    pub(crate) fn place(&self, name: &str) -> Result<Point, String> {
        Ok(on_floor(self.corner, self.map.place(name)?))
    }

    /// The chargers that the map marks, unless the scenario's `chargers` or `resources` have some.
    pub(crate) fn own_chargers(&self, chargers: &[Point], resources: &[Resource]) -> Vec<Point> {
        let marked = chargers_of_map(&self.map, chargers, resources).into_iter();
        marked.map(|point| on_floor(self.corner, point)).collect()
    }

    /// The level and the position on the map of a point of the scenario.
    pub(crate) fn locate(&self, point: Point) -> Location<'_> {
        self.map.locate(on_map(self.corner, point))
    }

    /// Words for a point of the scenario, as the map has it: `dock (3.0, 1.5) on level L2`.
    pub(crate) fn describe(&self, point: Point) -> String {
        let Location { level, point: at, .. } = self.locate(point);
        // The shift to the scenario and back can change the last bits.
        let is_here = |(_, place): &(&str, Point)| on_floor(self.corner, *place) == point;
        let name = self
            .map
            .places()
            .find(is_here)
            .map(|(name, _)| format!("{name} "))
            .unwrap_or_default();
        let level = level
            .map(|level| format!(" on level {level}"))
            .unwrap_or_default();
        format!("{name}({:.1}, {:.1}){level}", at.x(), at.y())
    }

    /// Why two points are in different [parts](Self::part).
    pub(crate) fn gap(&self, [from, to]: [Point; 2]) -> String {
        let leads_there = self.travel(None).distance(from.into(), to.into()).is_some();
        let [from, to] = [from, to].map(|point| self.describe(point));
        match leads_there {
            true => format!("no way leads back from {to} to {from}"),
            false => format!("no way leads from {from} to {to}"),
        }
    }

    pub(crate) fn part(&self, place: Place) -> Result<usize, PlaceError> {
        let place = place.point().map_or(place, |at| on_map(self.corner, at).into());
        let point = self.map.point_of(place);
        self.survey.part(point.ok_or(PlaceError::Outside)?)
    }

    /// Points that are spread over a connected part.
    pub(crate) fn points(&self, part: usize) -> Vec<Point> {
        let points = self.spread(part).iter();
        points.map(|point| on_floor(self.corner, *point)).collect()
    }

    /// The same within `rectangles` on their levels: left, bottom, right and top.
    pub(crate) fn points_within(&self, part: usize, rectangles: &[[f64; 4]]) -> Vec<Point> {
        let is_inside = |point: &Point| {
            let at = self.map.locate(*point).point;
            rectangles.iter().any(|&[left, bottom, right, top]| {
                (left..=right).contains(&at.x()) && (bottom..=top).contains(&at.y())
            })
        };
        let mut points: Vec<Point> = self.spread(part).iter().copied().filter(is_inside).collect();
        // On a large map those points are metres apart, and can miss a small zone.
        if points.len() < FEW {
            let own = rectangles.iter().flat_map(|&[left, bottom, right, top]| {
                let corners = [Point::new(left, bottom), Point::new(right, top)];
                self.survey.points_within(part, POINTS, corners)
            });
            let own: BTreeSet<Point> = own.collect();
            if own.len() > points.len() {
                points = Vec::from_iter(own);
            }
        }
        points
            .into_iter()
            .map(|point| on_floor(self.corner, point))
            .collect()
    }

    fn spread(&self, part: usize) -> &[Point] {
        let known = self.spread.get(part);
        known.map_or(&[], |it| it.get_or_init(|| self.survey.points(part, POINTS)))
    }
}

fn on_floor(corner: Point, point: Point) -> Point {
    Point::new(point.x() - corner.x(), point.y() - corner.y())
}

fn on_map(corner: Point, point: Point) -> Point {
    Point::new(point.x() + corner.x(), point.y() + corner.y())
}
