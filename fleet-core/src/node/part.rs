//! The shape that all parts of a node share.
//!
//! A part owns its state, and its fields are private to its own files. It has a method `receive` for its frames and a method `step` that runs
//! after every input. Their arguments differ from part to part, because each part gets only what it reads. A part that needs
//! many things has a *handler*, a struct that borrows them for one call. If something must happen that is beyond the part, the
//! method returns it, and the [routing](super::routing) carries it out.
//!
//! A part that the fleet does not use sends nothing, stores nothing and sets no timer. That is why earlier builds can still
//! join such a fleet and open its journals.

use alloc::vec::Vec;

use crate::ids::RobotId;
use crate::ledger::Entry;
use crate::orders::Rights;
use crate::store::Store;
use crate::time::Time;

/// What the node asks of every part. A part leaves out the methods that do not concern it.
pub(crate) trait Part {
    /// Returns when the part must take its next step at the latest.
    fn next_timeout(&self) -> Option<Time> {
        None
    }

    /// Takes the part's own entries out of those of the journal. What was stored before the node last took or gave up a
    /// seat is gone by then, unless `outlasts_seat` in `routing/seat.rs` names it.
    fn recover(&mut self, _entries: &mut Vec<Entry>) {}

    /// Adds what the part must remember to the entries of a journal that begins again. The parts do so in the order of their
    /// list.
    fn memory(&self, _entries: &mut Vec<Entry>) {}

    /// Tells the part the random number of this process.
    fn set_process(&mut self, _process: u64) {}

    /// The node has become a witness.
    fn take_seat(&mut self) {}

    /// The node of this robot is no witness any more. The store has already dropped what only witnesses keep.
    fn give_up_seat(&mut self, _robot: RobotId, _store: &Store) {}
}

impl Part for Rights {}
