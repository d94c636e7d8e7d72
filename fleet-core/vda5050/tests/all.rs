//! The tests of the crate, in one program.

mod layouts;
mod reading;
mod rig;
mod schemas;
mod storms;
mod work;
