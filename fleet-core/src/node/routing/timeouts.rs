//! When a node wants to be called next, and what it does when the call comes.

use super::Routing;
use crate::computation::Lendable;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::node::Node;
use crate::node::part::Part;
use crate::strategy::Distributed;
use crate::time::Time;

impl Node {
    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let gate = self.me.gate.next_timeout();
        if !self.takes_part() {
            return gate.into_iter().chain(self.parts.lineage.next_timeout()).min();
        }
        let robot = self.robot.as_ref().map(|robot| robot.next_timeout(&self.config));
        if self.me.gate.is_unsure() {
            return [robot, gate, self.parts.resources.next_of_requests()]
                .into_iter()
                .flatten()
                .min();
        }
        let coordinator = self.coordinator.as_ref().and_then(Coordinator::next_timeout);
        let distributed = self.distributed.as_ref().map(Distributed::next_timeout);
        let (store, parts) = (self.store.next_timeout(), self.parts.next_timeout());
        [robot, gate, coordinator, distributed, store, parts]
            .into_iter()
            .flatten()
            .min()
    }

    /// If this call comes much later than the node has asked for, the other nodes get time to be heard. Leases get none, because
    /// they count on the clock alone.
    pub(crate) fn see_pause(&mut self, now: Time) {
        let Some(before) = self.pauses.note_call(now) else {
            return;
        };
        let is_past = |due: Time| now.since(due.max(before)) > self.config.heartbeat;
        // The first test only spares most calls the look at all timers.
        let is_late = is_past(before) && self.next_timeout().is_some_and(is_past);
        let Some(end) = self.pauses.grant_grace(is_late, [before, now], &self.config) else {
            return;
        };
        let suspicion = self.config.suspicion;
        let excuse = |heard: &mut Time| {
            if before < *heard + suspicion {
                *heard = (*heard).max(Time::ZERO + end.since(Time::ZERO + suspicion));
            }
        };
        self.parts.hearing.excuse(&excuse);
        self.parts.ladder.excuse(&excuse);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.excuse(&excuse, end);
        }
    }

    /// Notes whether a job that the node still needs has not come back in time.
    pub(crate) fn see_overdue_jobs(&mut self, now: Time) {
        while let Some(ticket) = self.loans.overdue(now) {
            let is_needed = self.computations().any(|running| running.awaits(ticket));
            self.loans.end(ticket, is_needed);
            if is_needed {
                self.out.event(crate::output::Event::JobOverdue);
            }
        }
    }

    pub(crate) fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        let plans = self.coordinator.iter_mut().flat_map(|it| it.computations());
        let bids = self.robot.iter_mut().map(|it| it.computation());
        let choice = self.distributed.iter_mut().map(|it| it.computation());
        let traffic = self.parts.movement.computations();
        plans.chain(bids).chain(choice).chain(traffic)
    }
}

impl Routing<'_> {
    pub(crate) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        // What a robot may not do any longer ends, also while the process is unsure of its place in the fleet.
        if let Some(robot) = self.robot {
            robot.handle_timeout(cx);
        }
        if self.me.gate.is_unsure() {
            return;
        }
        if let Some(coordinator) = self.coordinator {
            coordinator.handle_timeout(self.parts.disk.is_slow(), cx);
        }
        self.parts.movement.handle_timeout(cx);
    }
}
