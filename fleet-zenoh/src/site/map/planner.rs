//! The ways that a node plans by.

use fleet_core::travel::{Costs, PlaceError};
use fleet_core::{Euclidean, Place, Point, Travel};
use fleet_maps::{MapTravel, SiteMap};

use super::RobotMap;

/// Ways on the map, or straight lines without one.
pub struct Planner {
    travel: Option<MapTravel>,
    /// A robot's map can change. With it: the hash that `travel` is for, and whether it has lifts.
    robot: Option<(RobotMap, (u64, bool))>,
}

impl Planner {
    /// Plans by a map that never changes.
    pub fn new(map: Option<&SiteMap>) -> Self {
        Planner {
            travel: map.map(SiteMap::travel),
            robot: None,
        }
    }

    pub(crate) fn of_robot(map: RobotMap) -> Self {
        let made_for @ (_, lifts) = (map.hash(), map.rides_lifts());
        let travel = map
            .placed()
            .map(|placed| if lifts { placed.map } else { placed.without_lifts }.travel());
        Planner {
            travel,
            robot: Some((map, made_for)),
        }
    }

    #[inline]
    fn travel(&mut self) -> Option<&mut MapTravel> {
        if let Some((map, made_for)) = &self.robot
            && *made_for != (map.hash(), map.rides_lifts())
        {
            *self = Planner::of_robot(map.clone());
        }
        self.travel.as_mut()
    }
}

impl Travel for Planner {
    fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel().map_or_else(
            || Euclidean.distance(from, to),
            |travel| travel.distance(from, to),
        )
    }

    fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
        self.travel().map_or_else(
            || Euclidean.distance(from, to),
            |travel| travel.estimate(from, to),
        )
    }

    fn costs(&self) -> Costs {
        self.travel.as_ref().map(Travel::costs).unwrap_or_default()
    }

    fn check(&self, place: Place) -> Result<(), PlaceError> {
        self.travel
            .as_ref()
            .map_or_else(|| Euclidean.check(place), |travel| travel.check(place))
    }

    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
        self.travel()
            .map_or_else(|| Euclidean.path(from, to), |travel| travel.path(from, to))
    }

    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.travel()
            .map_or_else(|| Euclidean.paths(from, to), |travel| travel.paths(from, to))
    }
}
