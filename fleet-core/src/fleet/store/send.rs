//! Sends the store's messages.

use super::StoreMessage;
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::DocumentChange;
use crate::transport::Class;

pub(super) fn send(to: NodeId, message: StoreMessage, cx: &mut Context<'_>) {
    // Values can be large, and must not delay leases.
    cx.out.send(to, Class::State, message);
}

pub(super) fn send_copy(to: NodeId, name: &str, change: DocumentChange, cx: &mut Context<'_>) {
    send(
        to,
        StoreMessage::Copy {
            name: name.into(),
            change,
        },
        cx,
    );
}

/// Sends to all witnesses, including this node if it is one.
pub(super) fn send_to_witnesses(message: StoreMessage, cx: &mut Context<'_>) {
    cx.out.send_each(cx.config.quorum().all(), Class::State, message);
}
