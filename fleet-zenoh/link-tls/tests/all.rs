//! All tests of this crate, as one program: each further program would have to be linked, and would run after the others.

mod ends;
mod handshakes;
mod traffic;
