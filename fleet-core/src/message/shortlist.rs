//! Shortlists travel in messages that all builds can read, with values that mean nothing to builds without them.

use alloc::vec::Vec;

use super::{Compare, Scope, Sign};
use crate::ids::NodeId;

impl Scope {
    /// Stands for the shortlist of one robot in a large fleet: all tasks that this robot needs to know. Builds without
    /// shortlists ignore this scope, and take the tasks as ordinary news.
    pub const SHORTLIST: Scope = Scope {
        depth: u8::MAX,
        prefix: 0,
    };
}

impl Sign {
    /// Creates the sign that confirms a shortlist.
    pub(crate) const fn of_shortlist(boot: u32, digest: u64, rivals: Vec<NodeId>) -> Self {
        Sign {
            boot,
            number: 0,
            digests: (0, digest),
            reach: 0,
            near: Some(rivals),
            others: Vec::new(),
        }
    }

    pub(crate) const fn is_of_shortlist(&self) -> bool {
        self.number == 0
    }
}

impl Compare {
    /// Creates the question for the sender's shortlist.
    pub(crate) fn shortlist() -> Self {
        Compare::Tasks(alloc::vec![(Scope::SHORTLIST, 0)])
    }
}
