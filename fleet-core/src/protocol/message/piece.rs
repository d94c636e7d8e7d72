//! One part of a frame that is too long for its link.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Piece {
    /// A hash of the whole frame.
    pub(crate) hash: [u8; 4],
    /// The number of this piece, from 0, and how many there are.
    pub(crate) number: u16,
    pub(crate) count: u16,
    pub(crate) bytes: Vec<u8>,
}
