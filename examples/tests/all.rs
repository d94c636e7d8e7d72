//! All tests of this crate, as one program: each further program would have to be linked, and would run after the others.

mod compare;
#[path = "../../fleet-core/tests/shared/effort.rs"]
mod effort;
mod embedding;
mod grants;
#[path = "../../fleet-core/tests/shared/left_out.rs"]
mod left_out;
mod program;
mod random;
mod readers;
mod report;
mod rooms;
mod run;
#[cfg(unix)]
#[path = "program/signal.rs"]
mod signal;
mod simulate;
mod soak;
mod solve;
mod tidy;
mod tls_patch;
