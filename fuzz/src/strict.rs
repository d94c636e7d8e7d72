//! Drives the nodes of a testbed, and asserts that they come to rest and understand each other.

use std::time::Duration;

use fleet_core::Euclidean;

use crate::testbed::{Script, Testbed};

/// Calls that a node may want at one moment.
const CALLS: usize = 100;

impl<S: Script<Key = usize>> Testbed<S> {
    /// Lets `span` pass, and calls each node as a driver does: again, until the next moment is to come.
    pub fn wait(&mut self, span: Duration) {
        self.now = self.now + span;
        for node in self.nodes.values_mut() {
            let is_done = (0..CALLS).any(|_| {
                node.handle_timeout(self.now, &mut Euclidean);
                node.poll_timeout().is_none_or(|next| next > self.now)
            });
            assert!(is_done, "{:?} is never done with {:?}", node.id(), self.now);
        }
    }

    /// Delivers what the nodes say to each other. That must be fewer than `answers` frames, and all must be readable.
    pub fn settle_within(&mut self, answers: usize) {
        let mut delivered = 0;
        self.settle_with(|bed, frame| {
            let (from, to) = (frame.from, frame.to);
            assert!(
                bed.receive(from, to, &frame.bytes),
                "{from} sent what {to} cannot read"
            );
            delivered += 1;
            assert!(delivered < answers, "the nodes talk without end");
        });
    }
}
