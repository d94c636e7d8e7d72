//! This part remembers whether the disk that holds the journal is slow, and whether writes to it fail.
//!
//! A node does no I/O, so its driver has to tell it. A witness with a slow disk then leaves the lead to another one.

use crate::node::part::Part;

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Disk {
    is_slow: bool,
    fails: bool,
}

impl Disk {
    pub(crate) const fn new(is_slow: bool, fails: bool) -> Self {
        Disk { is_slow, fails }
    }

    pub(crate) const fn is_slow(self) -> bool {
        self.is_slow
    }

    pub(crate) const fn fails(self) -> bool {
        self.fails
    }
}

impl Part for Disk {}
