//! Shortest ways. Lanes, lifts and the corners of obstacles make one graph, to which each place is linked.

mod cache;
mod corners;
mod estimates;
mod graph;
mod hubs;
mod landmarks;
mod lanes;
mod network;
mod quick;
mod shifted;
mod stops;
mod travel;

pub(crate) use network::{Foot, Network};
pub use quick::QuickWays;
pub use travel::{Leg, MapTravel};

/// A length in nanometres. Sums of integers are the same from both ends, and on every machine.
type Length = u64;

/// There is no way.
const NONE: Length = Length::MAX;

/// A vertex of the graph, and how far it is.
type Link = (u32, Length);

fn length(metres: f64) -> Length {
    (metres * 1e9).round() as Length
}

fn metres(length: Length) -> f64 {
    length as f64 / 1e9
}
