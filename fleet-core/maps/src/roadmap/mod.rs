//! Roadmaps for maps of all formats.

mod axis;
mod cells;
mod clearance;
mod corridors;
mod facts;
mod graph;
mod groups;
mod limits;
mod nearest_wall;
mod pattern;
mod roads;
mod shares;
mod site;
mod vertices;
mod walls;

pub use facts::RoadmapFacts;
pub use limits::LaneLimits;
pub use site::SiteRoadmap;
