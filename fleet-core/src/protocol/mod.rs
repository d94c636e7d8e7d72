//! What nodes send to each other and what they store, with the rules by which a majority of the witnesses agrees on it.

pub mod bandwidth;
pub mod halt;
pub mod journal;
pub mod ledger;
pub mod message;
pub mod orders;
pub mod resource;
pub mod transport;
pub mod wire;
