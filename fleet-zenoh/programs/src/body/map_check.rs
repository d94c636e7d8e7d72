//! Makes a pose outside the map an error of the check `pose`.

use std::time::{Duration, Instant};

use fleet_core::health::{Level, Status};

use super::Body;
use crate::map::RobotMap;
use crate::setup::POSE;

/// The time between two looks at the map.
const LOOK: Duration = Duration::from_millis(500);

pub(crate) struct MapCheck {
    map: RobotMap,
    looked: Option<Instant>,
    fault: Option<String>,
    /// Whether the check has ever failed. A body that has no readings of its pose gets none before that.
    has_failed: bool,
}

impl MapCheck {
    pub(crate) const fn new(map: RobotMap) -> Self {
        MapCheck {
            map,
            looked: None,
            fault: None,
            has_failed: false,
        }
    }

    /// Returns the readings of `body`, with this check in that of its pose.
    pub(super) fn readings(&mut self, body: &mut impl Body) -> Vec<Status> {
        let mut readings = body.health();
        if self.looked.is_none_or(|looked| looked.elapsed() >= LOOK) {
            (self.looked, self.fault) = (Some(Instant::now()), self.why_outside(body));
            self.has_failed |= self.fault.is_some();
        }
        match (
            readings.iter_mut().find(|status| status.name == POSE),
            &self.fault,
        ) {
            (Some(own), Some(why)) if own.level < Level::Error => *own = Status::new(POSE, Level::Error, why),
            (None, Some(why)) => readings.push(Status::new(POSE, Level::Error, why)),
            (None, None) if self.has_failed => readings.push(Status::new(POSE, Level::Ok, "")),
            _ => {}
        }
        readings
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
