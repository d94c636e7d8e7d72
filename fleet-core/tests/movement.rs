//! Traffic control in whole fleets.

mod bodies;
mod floor;
mod nodes;
mod storms;
