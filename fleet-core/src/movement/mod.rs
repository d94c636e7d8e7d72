//! Where robots can stand and drive without touching each other.
//!
//! A [`Roadmap`] divides the floor into vertices and lanes, and knows which of them two robots cannot use at once.
//!
//! Nodes do not use this module: the robots of a running fleet do not avoid each other.

mod roadmap;

pub use roadmap::{Capacity, Flaw, Floor, Lane, Roadmap, RoadmapBuilder};
