//! Sends the store's messages, as extension frames.

use super::{KIND, StoreMessage};
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::DocumentChange;
use crate::transport::{Class, Destination};

pub(super) fn send(to: NodeId, message: &StoreMessage, cx: &mut Context<'_>) {
    // Values can be large, and must not delay leases.
    cx.out
        .send_extension(Destination::Node(to), Class::State, KIND, message);
}

pub(super) fn send_copy(to: NodeId, name: &str, change: DocumentChange, cx: &mut Context<'_>) {
    send(
        to,
        &StoreMessage::Copy {
            name: name.into(),
            change,
        },
        cx,
    );
}

/// Sends to all witnesses, including this node if it is one.
pub(super) fn send_to_witnesses(message: &StoreMessage, cx: &mut Context<'_>) {
    for witness in cx.config.quorum().all() {
        send(*witness, message, cx);
    }
}
