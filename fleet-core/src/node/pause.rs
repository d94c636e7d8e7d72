//! When a node wants to be called next, and what it concludes if the call comes much later.
//!
//! A node that has not run for a while has heard nobody meanwhile. That is its own pause, and not the silence of others.

use core::time::Duration;

use super::Node;
use crate::strategy::{Coordinator, Distributed};
use crate::time::Time;

#[derive(Clone, Default, Debug)]
pub(super) struct Pauses {
    /// The time of the latest call.
    called: Option<Time>,
    /// When the time ends that the others have got after the latest pause. It stays set until a later call is on time,
    /// so that a node which is always late still finds out who is gone.
    grace: Option<Time>,
}

/// When a node was called last is no part of what it knows, and a call that is too early changes nothing.
impl PartialEq for Pauses {
    fn eq(&self, other: &Self) -> bool {
        self.grace == other.grace
    }
}

impl Eq for Pauses {}

impl core::hash::Hash for Pauses {
    fn hash<H: core::hash::Hasher>(&self, state: &mut H) {
        self.grace.hash(state);
    }
}

impl Node {
    /// Returns when to call [`handle_timeout`](Self::handle_timeout) next. `None` if the node waits only for frames.
    ///
    /// Every call except [`poll_output`](Self::poll_output) may change this time.
    pub fn poll_timeout(&self) -> Option<Time> {
        let gate = self.gate.next_timeout();
        if !self.takes_part() {
            return gate.into_iter().chain(self.extensions.lineage.next).min();
        }
        let robot = self.robot.as_ref().map(|robot| robot.next_timeout(&self.config));
        if self.gate.is_unsure() {
            let leases = self.extensions.resources.next_of_requests();
            return robot.into_iter().chain(gate).chain(leases).min();
        }
        let coordinator = self.coordinator.as_ref().and_then(Coordinator::next_timeout);
        let distributed = self.distributed.as_ref().map(Distributed::next_timeout);
        let regime = Some(self.next_regime).filter(|_| self.regime.number > 0);
        let rotation = &self.extensions.rotation;
        let rotation = rotation.rules.as_ref().map(|_| rotation.next_look);
        [robot, coordinator, distributed, regime, gate, rotation]
            .into_iter()
            .flatten()
            .chain(self.extensions.next_timeout())
            .min()
    }

    /// If this call comes much later than the node has asked for, all that were there before get two heartbeats to
    /// be heard, since one may just have been missed. Leases get none, because they count on the clock alone.
    pub(super) fn see_pause(&mut self, now: Time) {
        let Some(before) = self.pauses.called.replace(now).filter(|before| *before < now) else {
            return;
        };
        let (heartbeat, suspicion) = (self.config.heartbeat, self.config.suspicion);
        let late = |due: Time| now.since(due.max(before));
        // The first test only spares most calls the look at all timers.
        if late(before) <= heartbeat || self.poll_timeout().map_or(Duration::ZERO, late) <= heartbeat {
            self.pauses.grace.take_if(|end| *end <= before);
        } else if self.pauses.grace.is_none() {
            let end = now + suspicion.min(heartbeat * 2);
            self.pauses.grace = Some(end);
            let excuse = |heard: &mut Time| {
                if before < *heard + suspicion {
                    *heard = (*heard).max(Time::ZERO + end.since(Time::ZERO + suspicion));
                }
            };
            self.hearing.excuse(&excuse);
            self.ladder.excuse(&excuse);
            if let Some(coordinator) = &mut self.coordinator {
                coordinator.excuse(&excuse, end);
            }
        }
    }
}
