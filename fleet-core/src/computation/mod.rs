//! Work that is too long for one call of a node.
//!
//! A [`Computation`] is a value that owns its inputs and advances in slices. The part of the node that needs the result
//! keeps it in a [`Running`]. There the node advances it in its timeouts, unless the caller takes it to another thread as a
//! [`Job`](crate::node::Job). The part cannot tell the difference: it gets the same result in both cases.

mod running;
mod stepwise;

use alloc::boxed::Box;
use core::any::Any;
use core::fmt::Debug;

pub(crate) use running::{Lendable, Running};
pub(crate) use stepwise::{Slicer, Stepwise, at_once};

use crate::travel::{HeldUp, Meter, Travel};

/// A computation that can pause. Its result must not depend on where it has paused.
pub(crate) trait Computation: Any + Debug + Send + Sync + Duplicate {
    /// Goes on until the slice of `travel` is spent, but for one step at least. Returns whether all is done.
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool;

    /// Does all that is left, on a map that no node has lent.
    fn finish(&mut self, map: &mut dyn Travel) {
        let mut meter = Meter::default();
        while !self.advance(&mut HeldUp::new(map, &mut meter, None)) {}
    }
}

/// `Clone` for a trait object.
pub(crate) trait Duplicate {
    fn duplicate(&self) -> Box<dyn Computation>;
}

impl<T: Computation + Clone> Duplicate for T {
    fn duplicate(&self) -> Box<dyn Computation> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Computation> {
    fn clone(&self) -> Self {
        (**self).duplicate()
    }
}
