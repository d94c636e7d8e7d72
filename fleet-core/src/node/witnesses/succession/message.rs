//! What nodes tell each other about the succession of witnesses.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::agreement::{decode, encode};
use crate::edition::Edition;
use crate::output::Outbox;
use crate::transport::{Class, Destination};

/// The kind of the frames.
pub(crate) const KIND: u8 = 81;
/// The version of the document.
const FORMAT: u8 = 1;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum SuccessionMessage {
    /// To the witnesses, from each node that follows changes.
    State(State),
    /// The sender has this edition, and asks for a later one.
    Ask(u32),
    Edition(Edition),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct State {
    /// The sender's restart count, and how often its edition or its wish has changed.
    pub(super) stamp: (u32, u32),
    pub(super) edition: u32,
    pub(super) wish: Wish,
    /// Of a witness: whether the second step may follow, as far as it is concerned.
    pub(super) can_complete: bool,
    /// A hash of what witnesses must have in common.
    pub(super) setup: [u8; 4],
    /// How many witnesses it hears, and how many neighbours.
    pub(super) reach: (u8, u16),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Wish {
    Nothing,
    Seat,
    Leave,
}

impl SuccessionMessage {
    pub(super) fn send(&self, to: Destination, out: &mut Outbox) {
        out.send_extension(to, Class::Control, KIND, self);
    }
}

pub(crate) fn to_document(edition: &Edition) -> Vec<u8> {
    encode(&(FORMAT, edition))
}

pub(super) fn from_document(value: &[u8]) -> Option<Edition> {
    let (format, edition) = decode::<(u8, Edition)>(value)?;
    (format == FORMAT).then_some(edition)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::NodeId;
    use crate::ledger::Entry;

    #[test]
    fn an_edition_is_stored_in_the_first_format() {
        let edition = Edition {
            number: 2,
            witnesses: alloc::vec![NodeId::from_u128(1)],
            successors: alloc::vec![NodeId::from_u128(4)],
            offered_boot: Some(3),
        };
        let bytes = [&[2, 1, 16][..], &[0; 15], &[1, 1, 16], &[0; 15], &[4, 1, 3]].concat();
        assert_eq!(to_document(&edition), [&[1][..], &bytes].concat());
        assert_eq!(
            Entry::Witnesses(edition).encode(),
            [&[1, 15][..], &bytes].concat()
        );
    }
}
