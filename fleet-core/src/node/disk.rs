//! What a node is told of the disk with its journal.

use super::Node;
use super::recording::Input;

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Disk {
    pub(super) is_slow: bool,
    fails: bool,
}

impl Node {
    /// Tells the node whether its journal is slow to sync. Such a witness leaves the lead to one whose disk is not.
    ///
    /// A [`Driver`](crate::Driver) asks its [storage](crate::journal::Storage::is_slow), and calls this.
    pub fn set_slow_disk(&mut self, is_slow: bool) {
        self.set_disk(is_slow, self.journal_fails());
    }

    /// Returns what [`set_slow_disk`](Self::set_slow_disk) was last told.
    pub const fn has_slow_disk(&self) -> bool {
        self.extensions.disk.is_slow
    }

    /// Returns whether the [`Driver`](crate::Driver) of this node cannot write the journal. The node is silent then, and
    /// does not lead.
    pub const fn journal_fails(&self) -> bool {
        self.extensions.disk.fails
    }

    pub(crate) fn set_disk(&mut self, is_slow: bool, fails: bool) {
        let disk = Disk { is_slow, fails };
        if disk != self.extensions.disk {
            self.note(|| Input::Disk { is_slow, fails });
            self.extensions.disk = disk;
        }
    }
}
