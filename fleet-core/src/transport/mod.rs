//! Transports: how frames get from node to node.
//!
//! # Narrow links
//! If your transport carries only short frames, set `limits.frame` of the [`Config`](crate::Config) to their size,
//! which must be 32 bytes or more, or return [`SendError::TooLong`]. The node then sends longer messages in pieces.
//!
//! If its rate is low, call `Config::check_bit_rate`, which refuses a shared link that cannot even carry the
//! heartbeats. A working fleet needs two to three times that rate. Return [`SendError::Full`] when your queue is full.
//! The node then repeats its messages up to eight times more slowly, and reports `Event::LinkTooNarrow` if a minute of
//! that does not help.
//!
//! `Sim::set_bit_rate` simulates such a link.

mod memory;

use alloc::boxed::Box;
use alloc::sync::Arc;

use serde::{Deserialize, Serialize};

pub use memory::{MemoryNetwork, MemoryTransport};

use crate::ids::NodeId;

/// The receivers of a frame.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Destination {
    /// One node.
    Node(NodeId),
    /// All robots of the fleet.
    Robots,
    /// All neighbours: the nodes in direct reach of the sender. No node forwards the frame.
    Near,
}

/// The traffic class of a frame: how urgent it is for the network. The most urgent class comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Class {
    /// Orders that stop robots or cancel tasks.
    Safety,
    /// Auctions, awards and leases.
    Control,
    /// Signs of life and progress.
    State,
    /// Logs, maps and software.
    Bulk,
}

/// A frame to be sent. To clone it is cheap: one frame to many nodes is encoded once.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Outgoing {
    /// The receivers of the frame.
    pub to: Destination,
    /// How urgent the frame is.
    pub class: Class,
    /// The bytes of the frame.
    pub frame: Arc<[u8]>,
}

/// A frame that arrived.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Incoming {
    /// The node that sent the frame, as the transport knows it: never taken from the frame.
    pub from: NodeId,
    /// The bytes of the frame.
    pub frame: Arc<[u8]>,
}

/// Moves opaque bytes between nodes.
///
/// A transport may lose, repeat, delay and reorder frames. It must not invent or alter them, nor name a wrong sender.
/// Neither call blocks. A node sends nothing to itself.
///
/// Nodes do not forward frames for [`Destination::Node`] and [`Destination::Robots`]. If the receiver is several hops
/// away, the transport must route them there.
///
/// For [`Destination::Near`], a transport promises only that a frame does not return to its sender. The network decides
/// which nodes are in direct reach, and this changes without notice. One receiver can lose a frame that others get. A
/// link can work in one direction only.
///
/// # Example
/// ```
/// use fleet_core::transport::{Class, Destination, MemoryNetwork, Outgoing, Transport};
/// use fleet_core::NodeId;
///
/// let network = MemoryNetwork::new();
/// let (a, b) = (NodeId::from_u128(1), NodeId::from_u128(2));
/// let (mut left, mut right) = (network.join(a), network.join(b));
/// left.send(Outgoing { to: Destination::Node(b), class: Class::State, frame: [1, 2, 3].into() })?;
/// assert_eq!(right.recv().map(|incoming| incoming.from), Some(a));
/// # Ok::<(), fleet_core::transport::SendError>(())
/// ```
pub trait Transport {
    /// Takes a frame for sending.
    ///
    /// # Errors
    /// If the transport will certainly not send the frame. The node repeats important messages, and
    /// [adapts](crate::Node::handle_refusal) to a link that is full or has short frames.
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError>;

    /// Returns the next frame that has arrived, or `None` if there is none.
    fn recv(&mut self) -> Option<Incoming>;

    /// Claims the transport's node id for a robot, or for a coordinator without one. A [`Driver`](crate::Driver) calls
    /// this once.
    ///
    /// Returns `false` if a running node of the other kind has the id. The two could never hear each other, because a
    /// node sends nothing to itself. By default a transport does not know.
    fn claim(&mut self, _is_robot: bool) -> bool {
        true
    }
}

// One for all boxes would clash with those that programs have written for their own types.
macro_rules! boxed {
    ($($inner:ty),*) => {$(
        impl Transport for Box<$inner> {
            fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
                (**self).send(outgoing)
            }

            fn recv(&mut self) -> Option<Incoming> {
                (**self).recv()
            }

            fn claim(&mut self, is_robot: bool) -> bool {
                (**self).claim(is_robot)
            }
        }
    )*};
}

boxed!(dyn Transport + '_, dyn Transport + Send + '_);

/// The reason why a transport did not take a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum SendError {
    /// The queue of this traffic class is full.
    #[error("the queue is full")]
    Full,
    /// The transport was closed.
    #[error("the transport is closed")]
    Closed,
    /// The frame has more bytes than the transport takes.
    #[error("the frame is longer than {limit} bytes")]
    TooLong {
        /// The most bytes that the transport takes.
        limit: usize,
    },
    /// The transport knows no such destination.
    #[error("the transport knows no such destination")]
    Unknown,
}
