//! The program `soak`: what it prints, what it refuses, and that a seed that fails is found, made smaller and replayed.

mod plant;
mod refusals;
mod runs;
#[cfg(unix)]
mod signals;
mod traffic;
