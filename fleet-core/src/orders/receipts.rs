//! The latest orders that had an id, in the order in which they began. The witnesses keep them as a document.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::order::Order;
use super::outcome::Outcome;
use super::refusal::Refusal;
use crate::agreement::{decode, encode};
use crate::halt::HaltId;
use crate::ids::scramble;
use crate::sorted::SortedMap;
use crate::store::MAX_VALUE;

/// The version of the document. The programs kept format 1 themselves, under another name.
const FORMAT: u8 = 2;
/// The most receipts, and the most ids of older releasing orders. Smaller frames hold fewer of both.
pub(crate) const KEPT: usize = 256;
const OLDER: usize = 10_240;
/// The most bytes of one outcome that is kept, and of all together.
const MAX_OUTCOME: usize = 4_000;
const MAX_OUTCOMES: usize = 16_000;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Receipts {
    latest: Vec<Receipt>,
    /// Short hashes of the releasing orders that have lost their receipts, by the hour in which they began.
    older: SortedMap<u64, Vec<[u8; 4]>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Receipt {
    pub(crate) key: u64,
    pub(crate) digest: u32,
    pub(crate) attempt: u32,
    kind: u16,
    about: Option<u32>,
    pub(crate) releases: bool,
    /// When the order began, in seconds since 1970.
    at: u64,
    pub(crate) state: State,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum State {
    /// This process may carry the order out. It may end only these halts.
    Begun { by: u64, halts: Vec<HaltId> },
    /// A majority has the effect. The bytes are the outcome, if there is room for it.
    Ended(Vec<u8>),
}

impl Receipt {
    pub(crate) fn of(order: &Order, state: State) -> Self {
        Receipt {
            key: order.key(),
            digest: order.content(),
            attempt: order.attempt,
            kind: order.kind(),
            about: order.about(),
            releases: order.releases(),
            at: 0,
            state,
        }
    }

    /// The same receipt when its order has had this outcome.
    pub(crate) fn ended(&self, outcome: &Outcome) -> Self {
        let bytes = Some(encode(outcome)).filter(|bytes| bytes.len() <= MAX_OUTCOME);
        Receipt {
            state: State::Ended(bytes.unwrap_or_default()),
            ..self.clone()
        }
    }

    pub(crate) fn outcome(&self) -> Option<Outcome> {
        match &self.state {
            State::Begun { .. } => None,
            State::Ended(bytes) => Some(decode(bytes).unwrap_or_else(|| Refusal::Forgotten.into())),
        }
    }
}

impl Receipts {
    /// `None` if a later release has written them.
    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        decode(bytes.strip_prefix(&[FORMAT])?)
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        encode(&(FORMAT, self))
    }

    /// The most receipts in a document of this `room`.
    pub(crate) fn capacity(room: usize) -> usize {
        (KEPT * room / MAX_VALUE).max(2)
    }

    pub(crate) fn get(&self, key: u64) -> Option<&Receipt> {
        self.latest.iter().find(|receipt| receipt.key == key)
    }

    /// Whether a releasing order of this key has had a receipt.
    pub(crate) fn had(&self, key: u64) -> bool {
        let hash = short(key);
        self.older.values().any(|hashes| hashes.contains(&hash))
    }

    /// Whether an order about the same thing has begun after this one.
    pub(crate) fn is_replaced(&self, key: u64) -> bool {
        let mut from = self.latest.iter().skip_while(|receipt| receipt.key != key);
        let about = from.next().and_then(|receipt| receipt.about);
        about.is_some() && from.any(|later| later.about == about)
    }

    /// Adds `receipt` at `now`. An order that has one keeps its place, and stays ended if it is.
    pub(crate) fn put(&mut self, receipt: Receipt, now: u64) {
        match self.latest.iter_mut().find(|known| known.key == receipt.key) {
            Some(Receipt {
                state: State::Ended(_),
                ..
            }) => {}
            Some(known) => {
                *known = Receipt {
                    at: known.at,
                    ..receipt
                }
            }
            None => self.latest.push(Receipt { at: now, ..receipt }),
        }
    }

    /// Drops what began before `oldest`, and then what does not fit into `room`.
    pub(crate) fn trim(&mut self, oldest: u64, room: usize) {
        self.latest.retain(|receipt| receipt.at >= oldest);
        while self.latest.len() > Self::capacity(room) {
            self.evict();
        }
        let mut left = OLDER * room / MAX_VALUE;
        for hashes in self.older.values_mut().rev() {
            hashes.drain(..hashes.len().saturating_sub(left));
            left -= hashes.len();
        }
        self.older
            .retain(|hour, hashes| *hour >= oldest / 3_600 && !hashes.is_empty());

        let excess = self.encode().len().saturating_sub(room);
        let outcomes = self
            .latest
            .iter_mut()
            .filter_map(|receipt| match &mut receipt.state {
                State::Ended(bytes) => Some(bytes),
                State::Begun { .. } => None,
            });
        // To drop an outcome that only says "done" would save next to nothing.
        let shortest = encode(&Outcome::default()).len();
        let outcomes = Vec::from_iter(outcomes.filter(|bytes| bytes.len() > shortest));
        let total: usize = outcomes.iter().map(|bytes| bytes.len()).sum();
        let mut excess = excess.max(total.saturating_sub(MAX_OUTCOMES));
        for bytes in outcomes {
            if excess > 0 {
                excess = excess.saturating_sub(core::mem::take(bytes).len());
            }
        }
        while !self.latest.is_empty() && self.encode().len() > room {
            self.evict();
        }
    }

    /// Drops the earliest receipt of the most frequent kind.
    fn evict(&mut self) {
        let mut counts = SortedMap::<u16, usize>::new();
        self.latest
            .iter()
            .for_each(|receipt| *counts.entry(receipt.kind).or_default() += 1);
        let most = counts.values().max();
        let first = self
            .latest
            .iter()
            .position(|receipt| counts.get(&receipt.kind) == most);
        if let Some(gone) = first
            .map(|index| self.latest.remove(index))
            .filter(|gone| gone.releases)
        {
            self.older
                .entry(gone.at / 3_600)
                .or_default()
                .push(short(gone.key));
        }
    }
}

const fn short(key: u64) -> [u8; 4] {
    (scramble(key) as u32).to_le_bytes()
}
