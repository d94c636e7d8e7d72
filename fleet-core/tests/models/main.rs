//! The model checks, which try every order of events in small worlds.
//!
//! They are a program of their own because they need optimisation, which the other tests of the core do without.

mod consensus;
mod crossing;
#[path = "../shared/effort.rs"]
mod effort;
#[path = "../consensus/greedy.rs"]
mod greedy;
#[path = "../shared/left_out.rs"]
mod left_out;
mod nodes;
mod ownership;
mod shared;

/// The checks copy states all the time, and with the system's allocator that is a third of their work.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
