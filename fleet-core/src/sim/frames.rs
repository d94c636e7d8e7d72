//! Frames as text, for traces.

use std::fmt::Debug;

use serde::de::DeserializeOwned;

use crate::ledger::change::{self, ChangeMessage};
use crate::ledger::commitment::{self, CommitmentMessage};
use crate::message::{Message, progress};
use crate::node::link::pieces;
use crate::node::short_introduction;
use crate::node::{charge, halts, handover, identity, observer, requests, succession};
use crate::wire::{self, FrameError};
use crate::{movement, resource, rollout, store};

/// Returns what `frame` holds, or why it cannot be read. The text is for people, and may change with any version.
pub fn describe_frame(frame: &[u8]) -> String {
    let (_, frame) = wire::untagged(frame);
    let text = match wire::extension(frame) {
        Some(identity::KIND) => extension::<identity::IdentityMessage>(frame),
        Some(handover::KIND) => extension::<handover::HandoverMessage>(frame),
        Some(store::KIND) => extension::<store::StoreMessage>(frame),
        Some(resource::KIND) => extension::<(u32, resource::Message)>(frame),
        Some(resource::PRESENCE_KIND) => extension::<resource::PresenceMessage>(frame),
        Some(commitment::KIND) => extension::<CommitmentMessage>(frame),
        Some(movement::KIND) => extension::<movement::Message>(frame),
        Some(rollout::KIND) => extension::<rollout::Message>(frame),
        Some(change::KIND) => extension::<ChangeMessage>(frame),
        Some(charge::KIND) => extension::<charge::ChargeMessage>(frame),
        Some(halts::KIND) => extension::<halts::HaltMessage>(frame),
        Some(succession::KIND) => extension::<succession::SuccessionMessage>(frame),
        Some(requests::KIND) => extension::<requests::RequestMessage>(frame),
        Some(observer::KIND) => extension::<observer::ObserverMessage>(frame),
        Some(progress::KIND) => extension::<progress::ProgressMessage>(frame),
        Some(short_introduction::KIND) => extension::<short_introduction::Short>(frame),
        Some(pieces::KIND) => Ok("a piece of a longer message".into()),
        Some(kind) => Ok(format!("a frame of kind {kind}")),
        None => wire::decode(frame, usize::MAX).map(message),
    };
    text.unwrap_or_else(|error| error.to_string())
}

fn extension<T: DeserializeOwned + Debug>(frame: &[u8]) -> Result<String, FrameError> {
    wire::decode_extension::<T>(frame, usize::MAX).map(|message| format!("{message:?}"))
}

fn message(message: Message) -> String {
    match message {
        Message::Introduction(mut introduction) => {
            introduction.settings.clear(); // they would hide the rest
            format!("{introduction:?}")
        }
        message => format!("{message:?}"),
    }
}
