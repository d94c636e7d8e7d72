//! Sends the messages about resources, as extension frames.

use crate::context::Context;
use crate::ids::NodeId;
use crate::resource::{self, Message};
use crate::transport::{Class, Destination};

pub(super) fn send(to: NodeId, message: &Message, cx: &mut Context<'_>) {
    let content = (cx.config.edition, message);
    cx.out
        .send_extension(Destination::Node(to), Class::Control, resource::KIND, &content);
}
