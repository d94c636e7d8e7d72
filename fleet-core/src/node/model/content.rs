//! The content of a frame, as far as a world must know it to decide whether the frame arrives.

use crate::message::{Between, Message};
use crate::node::witnesses::succession::{self, SuccessionMessage};
use crate::resource::{self, Answer, PresenceMessage, Stage};
use crate::store::{self, StoreMessage};
use crate::wire;

pub enum Content {
    Store(Round),
    Resource(Claim),
    Presence,
    /// A witness asks for its memory, or gets it.
    Recovery,
    /// Any other message between witnesses. Only worlds with a task carry it.
    Ledger(Box<Between>),
    /// The two kinds that only worlds with a succession carry. A leader chooses among the robots that it hears.
    Succession,
    Robot,
}

/// The part that a message of the store plays.
pub enum Round {
    /// A writer asks for a promise, or for the acceptance of its document.
    Proposal,
    /// A witness answers a proposal.
    Vote,
    Copy,
    Summary,
    /// A witness and a robot compare their shared documents.
    Sharing,
}

/// The part that a message about a resource plays.
pub enum Claim {
    /// A robot joins the queue.
    Waiting,
    /// An answer that neither offers, grants nor refuses.
    Undecided,
    Other,
}

impl Content {
    /// Reads a frame, and also returns its message as a counterexample prints it.
    ///
    /// Returns `None` for the frames that no world carries. Without heartbeats, each witness leads after `suspicion`.
    pub fn of(frame: &[u8]) -> Option<(Content, String)> {
        Some(match wire::extension(frame) {
            Some(store::KIND) => {
                let message = decode(frame);
                (Content::Store(Round::of(&message)), format!("{message:?}"))
            }
            Some(resource::KIND) => {
                let (_, message): (u32, _) = decode(frame);
                (Content::Resource(Claim::of(&message)), format!("{message:?}"))
            }
            Some(resource::PRESENCE_KIND) => {
                let message: PresenceMessage = decode(frame);
                (Content::Presence, format!("{message:?}"))
            }
            Some(succession::KIND) => {
                let message: SuccessionMessage = decode(frame);
                (Content::Succession, format!("{message:?}"))
            }
            Some(_) => return None,
            None => {
                let message = wire::decode(frame, usize::MAX).unwrap();
                let text = format!("{message:?}");
                let content = match message {
                    Message::Witness(_, Between::Recover { .. } | Between::Memory { .. }) => {
                        Content::Recovery
                    }
                    Message::Witness(_, between) => Content::Ledger(between.into()),
                    Message::Hello { .. } | Message::Heartbeat(_) => Content::Robot,
                    _ => return None,
                };
                (content, text)
            }
        })
    }
}

impl Round {
    const fn of(message: &StoreMessage) -> Self {
        match message {
            StoreMessage::Prepare { .. } | StoreMessage::Accept { .. } => Round::Proposal,
            StoreMessage::Promise { .. } | StoreMessage::Accepted { .. } => Round::Vote,
            StoreMessage::Copy { .. } => Round::Copy,
            StoreMessage::Summary { .. } => Round::Summary,
            StoreMessage::Offer(_) | StoreMessage::Holds(_) => Round::Sharing,
        }
    }
}

impl Claim {
    const fn of(message: &resource::Message) -> Self {
        match message {
            resource::Message::Request(request) if matches!(request.stage, Stage::Waiting(_)) => {
                Claim::Waiting
            }
            resource::Message::Answer(_, Answer::Heard | Answer::Forecast(_) | Answer::Released) => {
                Claim::Undecided
            }
            _ => Claim::Other,
        }
    }
}

fn decode<T: serde::de::DeserializeOwned>(frame: &[u8]) -> T {
    wire::decode_extension(frame, usize::MAX).unwrap()
}
