//! Roadmaps for maps of all formats.

mod cells;
mod clearance;
mod facts;
mod graph;
mod site;
mod walls;

pub use facts::RoadmapFacts;
pub use site::SiteRoadmap;
