//! Finds a pose outside the map.

use std::time::{Duration, Instant};

use super::Body;
use crate::map::RobotMap;

/// The time between two looks at the map.
const LOOK: Duration = Duration::from_millis(500);

pub(crate) struct MapCheck {
    map: RobotMap,
    looked: Option<Instant>,
    fault: Option<String>,
}

impl MapCheck {
    pub(crate) const fn new(map: RobotMap) -> Self {
        MapCheck {
            map,
            looked: None,
            fault: None,
        }
    }

    /// Says why the pose of `body` is not on the map.
    pub(super) fn fault(&mut self, body: &impl Body) -> Option<&str> {
        if self.looked.is_none_or(|looked| looked.elapsed() >= LOOK) {
            (self.looked, self.fault) = (Some(Instant::now()), self.why_outside(body));
        }
        self.fault.as_deref()
    }

    fn why_outside(&self, body: &impl Body) -> Option<String> {
        let (map, start) = self.map.0.with_start()?;
        let told = body.pose().place.point().filter(|point| point.x().is_finite())?;
        let point = match body.rides_lifts() {
            true => Some(told),
            false => map.point(map.locate(start).level, told).ok(),
        };
        let is_inside = point.is_some_and(|point| map.route(point.into(), point.into()).is_some());
        let (x, y) = (told.x(), told.y());
        (!is_inside)
            .then(|| format!("the map has no free floor at ({x:.1}, {y:.1}): check the robot's position"))
    }
}
