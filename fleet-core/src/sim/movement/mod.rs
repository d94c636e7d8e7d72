//! [Traffic control](crate::movement) in a simulation, and storms that check its promises T1 to T5.

mod accidents;
mod bodies;
mod calls;
mod checks;
mod closures;
mod clutter;
mod contacts;
mod halls;
mod maps;
pub(super) mod overlaps;
mod storm;
mod strays;
mod walker;
mod walkers;

pub(super) use bodies::Bodies;
pub use storm::{COVERED, COVERED_IN_HALLS, FloorStorm};
pub use walkers::COVERED_WITH_WALKERS;
