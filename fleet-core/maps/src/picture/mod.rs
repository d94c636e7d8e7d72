//! Pictures of a map.

mod sketch;
mod svg;
