//! Counts what a transport receives.

use std::task::Waker;

use fleet_core::NodeId;
use fleet_core::transport::{Incoming, Outgoing, SendError, Transport};

use super::drive::Shared;
use crate::arrivals::Arrivals;

/// Counts received bytes for [`Links`](super::Links). Clones are cheap, and count for the same links.
#[derive(Clone, Debug)]
pub struct Meter(pub(super) std::sync::Arc<Shared>);

impl Meter {
    /// Counts a number of `bytes` that arrived from `from`.
    pub fn saw(&self, from: NodeId, bytes: usize) {
        let now = self.0.now();
        self.0.lock().saw(now, from, bytes);
    }
}

/// A transport that counts the bytes of each received frame when the frame is read.
#[derive(Debug)]
pub struct Metered<T> {
    transport: T,
    meter: Meter,
}

impl<T> Metered<T> {
    /// Wraps `transport`, and counts its received frames with `meter`.
    pub const fn new(transport: T, meter: Meter) -> Self {
        Metered { transport, meter }
    }

    /// Returns the wrapped transport.
    pub const fn inner(&self) -> &T {
        &self.transport
    }
}

impl<T: Transport> Transport for Metered<T> {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        self.transport.send(outgoing)
    }

    fn recv(&mut self) -> Option<Incoming> {
        let incoming = self.transport.recv()?;
        self.meter.saw(incoming.from, incoming.frame.len());
        Some(incoming)
    }

    fn claim(&mut self, is_robot: bool) -> bool {
        self.transport.claim(is_robot)
    }
}

impl<T: Arrivals> Arrivals for Metered<T> {
    fn has_arrived(&self) -> bool {
        self.transport.has_arrived()
    }

    fn wake(&mut self, waker: Waker) {
        self.transport.wake(waker);
    }
}
