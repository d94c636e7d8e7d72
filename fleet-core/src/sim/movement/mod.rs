//! [Traffic control](crate::movement) in a simulation, and storms that check its promises T1 to T4.

mod bodies;
mod calls;
mod checks;
mod clutter;
mod halls;
mod maps;
pub(super) mod overlaps;
mod storm;
mod strays;

pub(super) use bodies::Bodies;
pub use storm::{COVERED, COVERED_IN_HALLS, FloorStorm};
