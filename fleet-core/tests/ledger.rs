//! Ownership by its public face: witnesses among themselves, and a robot's claims.

mod amnesia;
mod before_a_restart;
mod catching_up;
mod claims;
mod clocks;
mod fleet;
mod forgetting;
mod laws;
mod lessees;
mod network;
mod robots;
mod rulings;
mod storms;
mod submitting;
mod waking;
