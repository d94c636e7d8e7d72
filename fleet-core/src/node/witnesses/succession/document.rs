//! The document in which the store keeps the set of witnesses.

use alloc::vec::Vec;

use crate::bytes::{decode, encode};
use crate::edition::Edition;

/// The version of the document.
const FORMAT: u8 = 1;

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
        let stored = [&[1, 15][..], &bytes].concat();
        assert_eq!(Entry::decode(&stored), Ok(Entry::Witnesses(edition)));
    }
}
