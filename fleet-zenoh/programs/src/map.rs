//! The map of a fleet: orchestrators read it and hand it out, and robots follow them.

use fleet_core::Place;
pub use fleet_maps::SiteMap;
use fleet_zenoh::site;
pub(crate) use fleet_zenoh::site::shared::map::{Planner, announce, hash, is_about_map, serve};

use crate::Wrong;
use crate::body::Target;
use crate::setup::Settings;

/// The map of the settings as earlier builds read it, if they can.
pub(crate) fn earlier(settings: &Settings) -> Option<SiteMap> {
    SiteMap::open_earlier(settings.map.as_ref()?).ok()
}

/// The map of a robot. It changes when the orchestrators have another one. Clones see the same map.
#[derive(Clone, Debug)]
pub struct RobotMap(pub(crate) site::RobotMap);

impl RobotMap {
    /// Reads the map that the settings name, or else the one that the robot got from the orchestrators before.
    ///
    /// # Errors
    /// If the map of the settings cannot be read, or lacks the robot's `site` or `level`.
    pub fn of(settings: &Settings) -> Result<Self, Wrong> {
        site::RobotMap::open(settings).map(RobotMap)
    }

    /// Returns the map, if the robot has one now.
    pub fn get(&self) -> Option<SiteMap> {
        self.0.get()
    }

    /// Returns the position and the heading for a place that [`Body::drive`](fleet_core::Body::drive) has named to a body
    /// that stays on its level. `None` without a map.
    pub fn target(&self, place: Place) -> Option<Target> {
        let (point, heading) = self.0.target(place)?;
        Some(Target { point, heading })
    }
}
