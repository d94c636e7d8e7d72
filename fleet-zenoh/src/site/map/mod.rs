//! The map of a fleet: orchestrators read it and hand it out, and robots follow them.

mod follower;
mod on_map;
mod planner;
mod robot;
mod transfer;

use fleet_maps::SiteMap;
use tracing::{info, warn};

pub(super) use follower::Follower;
pub use follower::is_about_map;
pub(super) use on_map::OnMap;
pub use planner::Planner;
pub use robot::RobotMap;
pub use transfer::serve;

/// The hash that nodes compare.
pub fn hash(map: Option<&SiteMap>) -> u64 {
    map.map_or(0, SiteMap::hash)
}

/// Says which map the program plans by.
pub fn announce(map: &SiteMap) {
    info!("map: plans by the {} {:016x}", map.format(), map.hash());
    map.remarks().iter().for_each(|remark| warn!("map: {remark}"));
}
