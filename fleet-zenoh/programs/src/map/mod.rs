//! The map of a fleet: orchestrators read it and hand it out, and robots follow them.

mod follower;
mod planner;
mod robot;
mod transfer;

use fleet_core::Config;
pub use fleet_maps::SiteMap;
use tracing::{info, warn};

use crate::Wrong;
use crate::settings::Settings;
pub(crate) use follower::{Follower, is_about_map};
pub(crate) use planner::Planner;
pub use robot::RobotMap;
pub(crate) use transfer::serve;

/// Reads the map that the settings name, if they name one.
pub(crate) fn open(settings: &Settings) -> Result<Option<SiteMap>, Wrong> {
    let map = settings.map.as_ref().map(SiteMap::open);
    map.transpose().map_err(|error| Wrong::new("map", error))
}

/// Checks that robots can be at the chargers and refuges.
pub(crate) fn check_config(map: &SiteMap, config: &Config) -> Result<(), Wrong> {
    for (key, places) in [("chargers", &config.chargers), ("refuges", &config.refuges)] {
        for (k, point) in places.iter().filter_map(|place| place.point()).enumerate() {
            let field = format!("{key}[{k}]");
            map.point(None, point)
                .map_err(|error| Wrong::new(&field, error))?;
            map.check(point.into())
                .map_err(|error| Wrong::new(&field, error))?;
        }
    }
    Ok(())
}

/// The hash that nodes compare.
pub(crate) fn hash(map: Option<&SiteMap>) -> u64 {
    map.map_or(0, SiteMap::hash)
}

/// Says which map the program plans by.
pub(crate) fn announce(map: &SiteMap) {
    info!("map: plans by the {} {:016x}", map.format(), map.hash());
    map.remarks().iter().for_each(|remark| warn!("map: {remark}"));
}
