//! The tests of the crate, in one program.

mod cases;
mod layouts;
#[path = "../../tests/shared/left_out.rs"]
mod left_out;
mod modes;
#[cfg(debug_assertions)]
#[path = "../../tests/shared/planted_search.rs"]
mod planted_search;
mod poses;
mod reading;
mod rig;
mod schemas;
mod site;
mod storms;
mod work;

const PLANTED_SEEDS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/planted-seeds.txt");
