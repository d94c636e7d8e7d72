//! The tests of this crate, as one program.

mod actions;
mod golden;
mod lists;
mod traffic;
