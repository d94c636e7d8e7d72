use alloc::collections::VecDeque;
use alloc::rc::{Rc, Weak};
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{Destination, Incoming, Outgoing, SendError, Transport};
use crate::ids::NodeId;
use crate::sorted::SortedMap;

/// Frames that one node has not received yet; more are refused, so that a node that never reads costs no memory.
const QUEUE: usize = 65_536;

type Claims = SortedMap<(NodeId, bool), Weak<()>>;

/// A network within one thread: every frame arrives at once, exactly once and in order. Each node is in direct reach of
/// all others.
///
/// Use it to run several nodes in one program, and as the measure for other transports. [`Destination::Robots`] reaches
/// all other nodes here, also those that are not robots. Frames to a node that has not joined are lost without an
/// error.
///
/// The simulator has a network that loses, repeats, delays and reorders frames: `sim::Network`, with the feature `sim`.
#[derive(Clone, Debug, Default)]
pub struct MemoryNetwork {
    queues: Rc<RefCell<SortedMap<NodeId, VecDeque<Incoming>>>>,
    /// The claim on each id, for a robot (`true`) or a coordinator. It ends with the transport that made it.
    claims: Rc<RefCell<Claims>>,
}

impl MemoryNetwork {
    /// Creates a network without nodes.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds `node` to the network, and returns the transport of this node.
    pub fn join(&self, node: NodeId) -> MemoryTransport {
        self.queues.borrow_mut().entry(node).or_default();
        MemoryTransport {
            node,
            network: self.clone(),
            alive: Rc::new(()),
        }
    }
}

/// The transport of one node in a [`MemoryNetwork`].
#[derive(Clone, Debug)]
pub struct MemoryTransport {
    node: NodeId,
    network: MemoryNetwork,
    alive: Rc<()>,
}

impl Transport for MemoryTransport {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        let mut queues = self.network.queues.borrow_mut();
        let to: Vec<NodeId> = match outgoing.to {
            Destination::Node(node) => alloc::vec![node],
            Destination::Robots | Destination::Near => {
                queues.keys().copied().filter(|node| *node != self.node).collect()
            }
        };
        let mut result = Ok(());
        for node in to {
            let Some(queue) = queues.get_mut(&node) else {
                continue;
            };
            if queue.len() < QUEUE {
                queue.push_back(Incoming {
                    from: self.node,
                    frame: outgoing.frame.clone(),
                });
            } else {
                result = Err(SendError::Full);
            }
        }
        result
    }

    fn recv(&mut self) -> Option<Incoming> {
        self.network.queues.borrow_mut().get_mut(&self.node)?.pop_front()
    }

    fn claim(&mut self, is_robot: bool) -> bool {
        let mut claims = self.network.claims.borrow_mut();
        let rival = claims.get(&(self.node, !is_robot)).and_then(Weak::upgrade);
        let is_free = rival.is_none_or(|rival| Rc::ptr_eq(&rival, &self.alive));
        if is_free {
            claims.insert((self.node, is_robot), Rc::downgrade(&self.alive));
        }
        is_free
    }
}
