//! The program `solve`: the formats that it reads, what it finds and prints, and what it refuses.

mod detours;
mod goals;
mod keys;
pub(crate) mod problems;
mod refusals;
mod runs;
#[cfg(unix)]
mod signals;
