//! Sends the messages about resources, as extension frames.

use crate::context::Context;
use crate::ids::NodeId;
use crate::resource::{self, Message, PresenceMessage};
use crate::transport::{Class, Destination};

pub(super) fn send(to: NodeId, message: &Message, cx: &mut Context<'_>) {
    let content = (cx.config.edition, message);
    cx.out
        .send_extension(Destination::Node(to), Class::Control, resource::KIND, &content);
}

/// Where a body stands is true under every edition of the witnesses.
pub(super) fn send_presence(to: NodeId, message: &PresenceMessage, cx: &mut Context<'_>) {
    cx.out.send_extension(
        Destination::Node(to),
        Class::Control,
        resource::PRESENCE_KIND,
        message,
    );
}
