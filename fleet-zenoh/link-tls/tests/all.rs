//! All tests of this crate, as one program: each further program would have to be linked, and would run after the others.

mod ends;
mod handshakes;
#[path = "../../../fleet-core/tests/shared/left_out.rs"]
mod left_out;
#[path = "../../tests/shared/ports.rs"]
mod ports;
mod traffic;
