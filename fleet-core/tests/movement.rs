//! Traffic control in whole fleets.

mod floor;
mod nodes;
mod storms;
