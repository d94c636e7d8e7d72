//! Model checks of the store, of the leases of resources, of tasks with one id, and of the succession of witnesses:
//! whole nodes, in every order of events in small worlds.
//!
//! A frame that a world carries may arrive at any later moment, any number of times, or never. Between any two frames,
//! a world may take the next step of one of its scripts: a command, a restart, the loss of a disk, or time that passes.
//! With `FLEET_MODEL=full` there are larger worlds too.

mod contents;
mod documents;
mod leases;
mod search;
mod sets;
mod succession;
mod transitions;

/// Whether the larger worlds are searched too.
fn is_full() -> bool {
    std::env::var("FLEET_MODEL").is_ok_and(|value| value == "full")
}
