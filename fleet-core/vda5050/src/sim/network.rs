//! The network between the gateways and the witnesses: it loses frames, and cuts nodes off.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use fleet_core::transport::{Destination, Incoming, Outgoing, SendError};
use fleet_core::{NodeId, Time, Transport};
use rand::RngExt;

use super::site::Random;

#[derive(Debug)]
pub(super) struct Network {
    pub(super) now: Time,
    pub(super) loss: f64,
    /// Until when each node is cut off.
    pub(super) cut: BTreeMap<NodeId, Time>,
    queues: BTreeMap<NodeId, VecDeque<Incoming>>,
    random: Random,
}

#[derive(Debug)]
pub(super) struct Port(NodeId, Rc<RefCell<Network>>);

impl Network {
    pub(super) fn new(loss: f64, random: Random) -> Rc<RefCell<Self>> {
        Rc::new(RefCell::new(Network {
            now: Time::ZERO,
            loss,
            cut: BTreeMap::new(),
            queues: BTreeMap::new(),
            random,
        }))
    }
}

impl Port {
    pub(super) fn join(network: &Rc<RefCell<Network>>, node: NodeId) -> Self {
        network.borrow_mut().queues.insert(node, VecDeque::new());
        Port(node, network.clone())
    }
}

impl Drop for Port {
    fn drop(&mut self) {
        self.1.borrow_mut().queues.remove(&self.0);
    }
}

impl Transport for Port {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        let Network {
            now,
            loss,
            cut,
            queues,
            random,
        } = &mut *self.1.borrow_mut();
        let is_cut = |node: NodeId| cut.get(&node).is_some_and(|until| *now < *until);
        for (&node, queue) in queues {
            let is_meant = match outgoing.to {
                Destination::Node(to) => node == to,
                _ => node != self.0,
            };
            if is_meant && !is_cut(node) && !is_cut(self.0) && !random.random_bool(*loss) {
                let (from, frame) = (self.0, outgoing.frame.clone());
                queue.push_back(Incoming { from, frame });
            }
        }
        Ok(())
    }

    fn recv(&mut self) -> Option<Incoming> {
        self.1.borrow_mut().queues.get_mut(&self.0)?.pop_front()
    }
}
