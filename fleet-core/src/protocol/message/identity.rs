//! What nodes tell each other about the identity of their fleet.

use alloc::boxed::Box;

use serde::{Deserialize, Serialize};

use super::card::Card;
use crate::edition::Edition;
use crate::identity::Identity;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum IdentityMessage {
    /// The sender's card, and whether it asks for the receiver's.
    Card(Box<Card>, bool),
    /// A person has founded or recovered the fleet.
    Decree(Box<Identity>, Edition),
}
