//! A fleet has an [identity](crate::Identity), so that the memory of another fleet cannot get into it.
//!
//! - A node puts the tag of its identity on every frame, and drops the frames that have another tag or none.
//! - An empty witness takes no part until it has an identity. One of them draws it when all have answered that they have none.
//! - A node that hears another tag than its own exchanges *cards* with the sender. A card has the node's identity, and says
//!   what the node remembers and whether its fleet has a majority.
//! - A node without a past takes the identity of a fleet that has a majority. A node of another fleet is kept out.
//! - To found or recover a fleet, a node collects the cards of its neighbours, and sends some of them a new identity.
//!
//! A recovery is the first step of a change of witnesses, in which the witnesses that have their memory count as the old set.
//! The new witnesses learn from them, and the [succession](crate::node::witnesses::succession) takes the second step.

mod beginning;
mod card;
mod founding;
mod handler;
mod joining;
mod meeting;
mod message;
mod plan;
mod state;

pub(crate) use founding::{Advance, addressees};
pub(crate) use handler::{IdentityHandler, Transition};
pub(crate) use joining::Loss;
pub(crate) use message::{IdentityMessage, KIND, tagged};
pub(crate) use state::Lineage;
