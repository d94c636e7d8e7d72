//! From the positions of a site to those of a scenario, whose floor begins at the origin.

use fleet_core::{Config, Place, Point};
use fleet_maps::SiteMap;

use crate::scenario::{Floor, Site};

/// The least width and height of a floor without a map, in metres.
const SIDE: f64 = 20.0;

pub(super) struct Plane {
    pub(super) floor: Floor,
    pub(super) site: Option<Site>,
    /// The position of the floor's origin at the site.
    pub(super) corner: Point,
}

impl Plane {
    pub(super) fn of_map(map: SiteMap) -> Self {
        let (floor, site) = Site::new(map);
        Plane {
            floor,
            corner: site.corner(),
            site: Some(site),
        }
    }

    /// An open floor that holds all `places`. It keeps the site's origin if that is near.
    pub(super) fn around(places: impl Iterator<Item = Place>) -> Self {
        let points: Vec<Point> = places.filter_map(|place| place.point()).collect();
        let [(left, width), (bottom, height)] = [Point::x, Point::y].map(|axis| {
            let values = || points.iter().map(|point| axis(*point));
            let least = values()
                .reduce(f64::min)
                .filter(|least| !(0.0..=SIDE).contains(least));
            let edge = least.unwrap_or(0.0).floor();
            (
                edge,
                values().fold(SIDE, |side, value| side.max(value - edge)).ceil(),
            )
        });
        Plane {
            floor: Floor::Open { width, height },
            site: None,
            corner: Point::new(left, bottom),
        }
    }

    pub(super) fn notes(&self) -> Vec<String> {
        if let Some(site) = &self.site {
            return site.notes();
        }
        let mut notes = vec!["there is no map: robots drive in straight lines".to_owned()];
        if self.corner != Point::default() {
            notes.push(format!(
                "positions in the trace, the event log and the live page count from {:?}",
                self.corner
            ));
        }
        notes
    }

    pub(super) fn point(&self, point: Point) -> Point {
        Point::new(point.x() - self.corner.x(), point.y() - self.corner.y())
    }

    pub(super) fn place(&self, place: Place) -> Place {
        place.point().map_or(place, |point| self.point(point).into())
    }

    pub(super) fn config(&self, mut config: Config) -> Config {
        for region in config
            .resources
            .iter_mut()
            .flat_map(|resource| &mut resource.regions)
        {
            (region.min, region.max) = (self.point(region.min), self.point(region.max));
        }
        let stops = config
            .resources
            .iter_mut()
            .flat_map(|resource| &mut resource.stops);
        for place in config.chargers.iter_mut().chain(&mut config.refuges).chain(stops) {
            *place = self.place(*place);
        }
        config
    }
}
