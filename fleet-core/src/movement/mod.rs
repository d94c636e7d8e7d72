//! Where robots can stand and drive without touching each other.
//!
//! A [`Roadmap`] divides the floor into vertices and lanes, and knows which of them two robots cannot use at once.
//! A [`Planner`] moves robots on it in lockstep, so that no two moves conflict.
//!
//! Nodes do not use this module: the robots of a running fleet do not avoid each other.

mod planner;
mod roadmap;

pub use planner::{Aim, Heading, Move, Mover, Planner, PlannerSettings, Spacing};
pub use roadmap::{Capacity, Flaw, Floor, Lane, Roadmap, RoadmapBuilder};
