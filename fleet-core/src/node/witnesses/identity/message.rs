//! The frames about the identity of a fleet.

use alloc::boxed::Box;
use alloc::sync::Arc;

use serde::{Deserialize, Serialize};

use super::card::Card;
use crate::edition::Edition;
use crate::identity::{Identity, Tag};
use crate::output::Outbox;
use crate::transport::{Class, Destination};
use crate::wire;

/// The kind of the frames.
pub(crate) const KIND: u8 = wire::TAGGED;

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum IdentityMessage {
    /// The sender has this identity. A whole frame follows the message: see [`wire::untagged`].
    Tag(Tag),
    /// The sender's card, and whether it asks for the receiver's.
    Card(Box<Card>, bool),
    /// A person has founded or recovered the fleet.
    Decree(Box<Identity>, Edition),
}

impl IdentityMessage {
    pub(crate) fn send(&self, to: Destination, out: &mut Outbox) {
        out.send_extension(to, Class::Control, KIND, self);
    }
}

/// Returns `frame` with the `tag` before it.
pub(crate) fn tagged(tag: Tag, frame: &[u8]) -> Arc<[u8]> {
    let head = wire::encode_extension(KIND, &IdentityMessage::Tag(tag));
    [&head, frame].concat().into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::NodeId;
    use crate::ledger::Entry;
    use crate::time::UtcTime;

    #[test]
    fn a_tag_comes_off_its_frame() {
        let frame = tagged([4, 3, 2, 1], &[1, 9]);
        assert_eq!(wire::untagged(&frame), (Some([4, 3, 2, 1]), &[1, 9][..]));
    }

    #[test]
    fn an_identity_is_stored_in_the_first_format() {
        let identity = Identity {
            is_founded: true,
            recoveries: 2,
            keepers: alloc::vec![NodeId::from_u128(3)],
            newcomers: alloc::vec![(NodeId::from_u128(4), 9)],
            edition: 6,
            ..Identity::new(5, UtcTime::from_micros(7))
        };
        let node = |k| [&[1, 16][..], &[0; 15], &[k]].concat();
        let bytes = [&[1, 18, 5, 14, 1, 2, 5][..], &node(3), &node(4), &[9, 6]].concat();
        assert_eq!(Entry::Fleet(identity.into()).encode(), bytes);
    }
}
