//! Ways between points that count from another origin than that of the map.

use fleet_core::travel::{Costs, PlaceError};
use fleet_core::{Place, Point, Travel};

use super::travel::MapTravel;

impl MapTravel {
    /// Returns the same ways for points that count from `corner` of the map.
    pub fn counting_from(self, corner: Point) -> impl Travel {
        Shifted { travel: self, corner }
    }
}

struct Shifted {
    travel: MapTravel,
    corner: Point,
}

impl Travel for Shifted {
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel
            .distance(on_map(self.corner, from), on_map(self.corner, to))
    }

    fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel
            .estimate(on_map(self.corner, from), on_map(self.corner, to))
    }

    fn costs(&self) -> Costs {
        self.travel.costs()
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.travel.check(on_map(self.corner, place))
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        let path = self
            .travel
            .path(on_map(self.corner, from), on_map(self.corner, to))?;
        Some(
            path.into_iter()
                .map(|point| on_floor(self.corner, point))
                .collect(),
        )
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        let mut paths = self
            .travel
            .paths(on_map(self.corner, from), on_map(self.corner, to))?;
        paths
            .iter_mut()
            .flatten()
            .for_each(|point| *point = on_floor(self.corner, *point));
        Some(paths)
    }
}

fn on_floor(corner: Point, point: Point) -> Point {
    Point::new(point.x() - corner.x(), point.y() - corner.y())
}

fn on_map(corner: Point, place: Place) -> Place {
    place.point().map_or(place, |point| {
        Place::at(point.x() + corner.x(), point.y() + corner.y())
    })
}
