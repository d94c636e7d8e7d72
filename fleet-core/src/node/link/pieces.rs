//! A message that is longer than a frame travels in pieces.
//!
//! A hash of the message names its pieces. So the pieces of a repeat fill the gaps of an earlier try, and the receiver
//! never mixes those of two messages.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::config::Limits;
use crate::ids::{NodeId, scramble_bytes};
use crate::sorted::SortedMap;
use crate::transport::Outgoing;
use crate::wire::{self, FrameError};

/// The kind of the frames.
pub(crate) const KIND: u8 = 83;
/// The most bytes of a frame that are not of the message.
const HEAD: usize = 15;
/// A node keeps this many unfinished messages of one sender, and this many bytes of all. The oldest go first.
const OF_SENDER: usize = 32;
const BYTES: usize = 4 << 20;
/// What it costs to keep a piece, beside its bytes.
const KEEPING: usize = 64;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Piece {
    hash: [u8; 4],
    /// From 0.
    pub(crate) number: u16,
    count: u16,
    bytes: Vec<u8>,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Pieces {
    to_send: VecDeque<Outgoing>,
    /// The oldest first.
    unfinished: VecDeque<Unfinished>,
    bytes: usize,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Unfinished {
    /// The sender, the hash and the number of pieces.
    name: (NodeId, [u8; 4], u16),
    pieces: SortedMap<u16, Vec<u8>>,
    length: usize,
}

fn hash_of(message: &[u8]) -> [u8; 4] {
    (scramble_bytes(message) as u32).to_le_bytes()
}

impl Pieces {
    pub(super) fn next_to_send(&mut self) -> Option<Outgoing> {
        self.to_send.pop_front()
    }

    /// Cuts a message into frames of up to `longest` bytes, unless no node would take it.
    pub(super) fn split(&mut self, whole: &Outgoing, longest: usize, limits: &Limits) {
        let parts = whole.frame.chunks(longest - HEAD);
        let count = match u16::try_from(parts.len()) {
            Ok(count) if whole.frame.len() <= limits.message() => count,
            _ => return,
        };
        let hash = hash_of(&whole.frame);
        self.to_send.extend(parts.zip(0..count).map(|(bytes, number)| {
            let piece = Piece {
                hash,
                number,
                count,
                bytes: bytes.into(),
            };
            Outgoing {
                frame: wire::encode_extension(KIND, &piece).into(),
                ..whole.clone()
            }
        }));
    }

    /// Returns the message that this piece completes.
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        frame: &[u8],
        limits: &Limits,
    ) -> Result<Option<Vec<u8>>, FrameError> {
        let piece: Piece = wire::decode_extension(frame, limits.frame)?;
        if piece.number >= piece.count {
            return Err(FrameError::Damaged);
        }
        let name = (from, piece.hash, piece.count);
        let mut message = self.take(|known| known.name == name).unwrap_or(Unfinished {
            name,
            pieces: SortedMap::new(),
            length: 0,
        });
        if !message.pieces.contains_key(&piece.number) {
            message.length += piece.bytes.len();
            message.pieces.insert(piece.number, piece.bytes);
        }
        if message.length > limits.message() {
            return Err(FrameError::TooLong(message.length));
        }
        if message.pieces.len() < usize::from(piece.count) {
            self.keep(message);
            return Ok(None);
        }
        let whole = Vec::from_iter(message.pieces.values().flatten().copied());
        match hash_of(&whole) == piece.hash {
            true => Ok(Some(whole)),
            false => Err(FrameError::Damaged),
        }
    }

    fn keep(&mut self, message: Unfinished) {
        let sender = message.name.0;
        let is_of_sender = |known: &Unfinished| known.name.0 == sender;
        if self.unfinished.iter().filter(|known| is_of_sender(known)).count() >= OF_SENDER {
            self.take(is_of_sender);
        }
        self.bytes += message.cost();
        self.unfinished.push_back(message);
        while self.bytes > BYTES && self.take(|_| true).is_some() {}
    }

    fn take(&mut self, is_meant: impl Fn(&Unfinished) -> bool) -> Option<Unfinished> {
        let message = self
            .unfinished
            .remove(self.unfinished.iter().position(is_meant)?)?;
        self.bytes -= message.cost();
        Some(message)
    }
}

impl Unfinished {
    fn cost(&self) -> usize {
        self.length + KEEPING * (self.pieces.len() + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transport::{Class, Destination};

    const SENDER: NodeId = NodeId::from_u128(1);

    fn pieces_of(message: &[u8], longest: usize) -> Vec<Outgoing> {
        let (mut pieces, frame) = (Pieces::default(), message.into());
        let (to, class) = (Destination::Near, Class::State);
        pieces.split(&Outgoing { to, class, frame }, longest, &Limits::default());
        core::iter::from_fn(|| pieces.next_to_send()).collect()
    }

    #[test]
    fn pieces_fit_their_limit_and_come_together_in_any_order() {
        for (length, longest) in [(33, 32), (100_000, 32), (100_000, 65_536), (5_000, 1_200)] {
            let message = Vec::from_iter((0..length).map(|k: usize| (k % 251) as u8));
            let (frames, mut pieces) = (pieces_of(&message, longest), Pieces::default());
            assert!(frames.iter().all(|piece| piece.frame.len() <= longest));
            let mut receive = |piece: &Outgoing| pieces.receive(SENDER, &piece.frame, &Limits::default());
            for piece in frames[1..].iter().rev().chain(&frames[1..2]) {
                assert_eq!(receive(piece), Ok(None));
            }
            assert_eq!(receive(&frames[0]), Ok(Some(message)));
            assert_eq!(pieces, Pieces::default());
        }
    }

    #[test]
    fn unfinished_messages_take_bounded_room() {
        let mut pieces = Pieces::default();
        for k in 0..4_000_u32 {
            let first = &pieces_of(&k.to_le_bytes().repeat(1_000), 3_000)[0];
            let sender = NodeId::from_u128(u128::from(k % 2 * k));
            assert_eq!(pieces.receive(sender, &first.frame, &Limits::default()), Ok(None));
        }
        let of_one = pieces
            .unfinished
            .iter()
            .filter(|it| it.name.0 == NodeId::from_u128(0));
        assert_eq!(of_one.count(), OF_SENDER);
        assert!(pieces.bytes <= BYTES && pieces.bytes > BYTES / 2);
    }
}
