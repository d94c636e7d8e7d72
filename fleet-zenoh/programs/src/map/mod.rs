//! The map of a fleet: orchestrators read it and hand it out, and robots follow them.

mod follower;
mod planner;
mod robot;
mod transfer;

pub use fleet_maps::SiteMap;
use tracing::{info, warn};

pub(crate) use follower::{Follower, is_about_map};
pub(crate) use planner::Planner;
pub use robot::RobotMap;
pub(crate) use transfer::serve;

/// The hash that nodes compare.
pub(crate) fn hash(map: Option<&SiteMap>) -> u64 {
    map.map_or(0, SiteMap::hash)
}

/// Says which map the program plans by.
pub(crate) fn announce(map: &SiteMap) {
    info!("map: plans by the {} {:016x}", map.format(), map.hash());
    map.remarks().iter().for_each(|remark| warn!("map: {remark}"));
}
