//! The tests of the crate, in one program.

mod layouts;
#[path = "../../tests/shared/left_out.rs"]
mod left_out;
mod reading;
mod rig;
mod schemas;
mod storms;
mod work;
