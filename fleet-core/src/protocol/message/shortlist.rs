//! How the leader of a large fleet tells each robot the tasks that it needs to know.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::Posting;
use crate::ids::NodeId;

/// A message about the shortlist of one robot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Shortlist {
    /// The leader sends the whole list.
    Tasks(Vec<Posting>),
    /// The leader confirms the list that it has sent last.
    Confirmed {
        /// A sum over the postings of that list.
        digest: u64,
        /// The robots to which the receiver sends its bids.
        rivals: Vec<NodeId>,
    },
    /// A robot has missed its list, and asks for it.
    Ask,
}
