//! Where the parts of a node put what they want done.

use alloc::collections::VecDeque;
use alloc::sync::Arc;

use super::{Event, Output};
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::message::Message;
use crate::transport::{Class, Destination, Outgoing};
use crate::wire;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Outbox {
    me: NodeId,
    outputs: VecDeque<Output>,
    /// The messages that this node has sent to itself.
    own: VecDeque<Message>,
}

impl Outbox {
    pub(crate) const fn new(me: NodeId) -> Self {
        Outbox {
            me,
            outputs: VecDeque::new(),
            own: VecDeque::new(),
        }
    }

    /// Sends a message to one node, which may be this one.
    pub(crate) fn send(&mut self, to: NodeId, class: Class, message: impl Into<Message>) {
        self.send_to(Destination::Node(to), class, message);
    }

    /// Sends a message. Only [`Destination::Node`] can reach this node itself.
    pub(crate) fn send_to(&mut self, to: Destination, class: Class, message: impl Into<Message>) {
        let message = message.into();
        if to == Destination::Node(self.me) {
            self.own.push_back(message);
        } else {
            self.push(to, class, &message);
        }
    }

    /// Sends a message to each of `nodes`, and encodes it only once.
    pub(crate) fn send_each(&mut self, nodes: &[NodeId], class: Class, message: impl Into<Message>) {
        let (me, message, mut encoded) = (self.me, message.into(), None::<Arc<[u8]>>);
        for node in nodes.iter().filter(|node| **node != me) {
            let frame = encoded.get_or_insert_with(|| wire::encode(&message).into());
            self.send_frame(Destination::Node(*node), class, frame.clone());
        }
        if nodes.contains(&me) {
            self.own.push_back(message);
        }
    }

    /// Sends a message to all robots, also to this one.
    pub(crate) fn broadcast(&mut self, class: Class, message: Message) {
        self.robots(class, &message);
        self.own.push_back(message);
    }

    /// Sends a message to all other robots.
    pub(crate) fn robots(&mut self, class: Class, message: &Message) {
        self.push(Destination::Robots, class, message);
    }

    /// Sends a message to all neighbours.
    pub(crate) fn neighbours(&mut self, class: Class, message: &Message) {
        self.push(Destination::Near, class, message);
    }

    fn push(&mut self, to: Destination, class: Class, message: &Message) {
        self.send_frame(to, class, wire::encode(message).into());
    }

    fn send_frame(&mut self, to: Destination, class: Class, frame: Arc<[u8]>) {
        self.outputs
            .push_back(Output::Send(Outgoing { to, class, frame }));
    }

    pub(crate) fn store(&mut self, entry: Entry) {
        self.outputs.push_back(Output::Store(entry));
    }

    pub(crate) fn event(&mut self, event: Event) {
        self.outputs.push_back(Output::Event(event));
    }

    pub(crate) fn next(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    pub(crate) fn is_event_next(&self) -> bool {
        matches!(self.outputs.front(), Some(Output::Event(_)))
    }

    pub(crate) fn has_no_own(&self) -> bool {
        self.own.is_empty()
    }

    pub(crate) fn next_own(&mut self) -> Option<Message> {
        self.own.pop_front()
    }
}
