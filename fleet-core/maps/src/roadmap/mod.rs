//! Roadmaps for maps of all formats.

mod cells;
mod clearance;
mod facts;
mod graph;
mod groups;
mod limits;
mod nearest_wall;
mod roads;
mod shares;
mod site;
mod walls;

pub use facts::RoadmapFacts;
pub use limits::LaneLimits;
pub use site::SiteRoadmap;
