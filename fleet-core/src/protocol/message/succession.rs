//! What nodes tell each other about the succession of witnesses.

use serde::{Deserialize, Serialize};

use crate::edition::Edition;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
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
    pub(crate) stamp: (u32, u32),
    pub(crate) edition: u32,
    pub(crate) wish: Wish,
    /// Of a witness: whether the second step may follow, as far as it is concerned.
    pub(crate) can_complete: bool,
    /// A hash of what witnesses must have in common.
    pub(crate) setup: [u8; 4],
    /// How many witnesses it hears, and how many neighbours.
    pub(crate) reach: (u8, u16),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Wish {
    Nothing,
    Seat,
    Leave,
}
