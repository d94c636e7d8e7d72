//! Sends the messages about resources.

use crate::context::Context;
use crate::ids::NodeId;
use crate::message::Message;
use crate::resource::{PresenceMessage, ResourceMessage};
use crate::transport::Class;

pub(super) fn send(to: NodeId, message: ResourceMessage, cx: &mut Context<'_>) {
    cx.out
        .send(to, Class::Control, Message::Resource(cx.config.edition, message));
}

/// Where a body stands is true under every edition of the witnesses.
pub(super) fn send_presence(to: NodeId, message: PresenceMessage, cx: &mut Context<'_>) {
    cx.out.send(to, Class::Control, message);
}
