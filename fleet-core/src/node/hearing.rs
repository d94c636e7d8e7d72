//! Which witnesses a node hears, and which of them leads.

use super::{Node, Parts};
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId};
use crate::message::Message;
use crate::output::Event;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// What a node heard of the other witnesses.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Hearing {
    /// The first moment of this node.
    began: Option<Time>,
    heard: SortedMap<NodeId, Time>,
    /// When a witness last told the robot on this node that it leads.
    led: SortedMap<NodeId, Time>,
    /// Witnesses whose link has ended, until they are heard again.
    links_down: SortedSet<NodeId>,
    silent: SortedSet<NodeId>,
    leader: Option<NodeId>,
    pub(super) lacks_majority: bool,
}

impl Hearing {
    pub(super) const fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    pub(super) const fn has_majority(&self) -> bool {
        !self.lacks_majority
    }

    /// `node` has become a witness, and has its time to be heard.
    pub(super) fn expect(&mut self, node: NodeId, now: Time) {
        self.heard.insert(node, now);
        self.links_down.remove(&node);
    }

    pub(super) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
        self.heard
            .values_mut()
            .chain(self.led.values_mut())
            .for_each(excuse);
    }

    fn is_silent(&self, witness: NodeId, now: Time, config: &Config) -> bool {
        let last = self.heard.get(&witness).copied().or(self.began).unwrap_or(now);
        self.links_down.contains(&witness) || last + config.suspicion <= now
    }

    /// Of the witnesses that said so and are still heard, the first in the settings.
    fn first_leader(&self, now: Time, config: &Config) -> Option<NodeId> {
        let leads = |witness: &NodeId| {
            let said = self.led.get(witness);
            !self.silent.contains(witness) && said.is_some_and(|at| *at + config.suspicion > now)
        };
        witnesses(config).find(leads)
    }
}

fn witnesses(config: &Config) -> impl Iterator<Item = NodeId> + '_ {
    let new = config
        .successors
        .iter()
        .filter(|node| !config.witnesses.contains(node));
    config.witnesses.iter().chain(new).copied()
}

impl Node {
    /// Returns the witness that leads, as far as this node knows. It can be the node itself. `None` if the node hears
    /// no leader.
    ///
    /// Without a leader, robots keep the tasks that they own, and continue [by themselves](crate::Mode) after a while.
    /// [`Event::Leader`] tells of each change.
    pub const fn leader(&self) -> Option<NodeId> {
        self.hearing.leader
    }

    /// Returns the other witnesses that are silent. This node has not heard them for [`Config::suspicion`], or its link
    /// to them has ended.
    pub fn silent_witnesses(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.hearing.silent.iter().copied()
    }

    /// Returns whether a majority of the witnesses hears `robot`, although this witness does not. Such a robot keeps its
    /// leases, and does not count as lost.
    pub fn is_heard_elsewhere(&self, robot: RobotId) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|coordinator| coordinator.is_heard_elsewhere(robot))
    }

    /// Returns whether this node hears a majority of the witnesses. If it is a witness, it counts itself.
    ///
    /// Without a majority, the witnesses accept no task and grant no lease. [`Event::Majority`] tells of each change.
    pub const fn hears_majority(&self) -> bool {
        self.hearing.has_majority()
    }
}

impl Parts<'_> {
    /// A message has arrived.
    pub(super) fn receive_from_witness(&mut self, from: NodeId, message: &Message, cx: &Context<'_>) {
        if from == self.id || !cx.config.is_witness(from) {
            return;
        }
        let now = cx.now.time;
        self.hearing.heard.insert(from, now);
        self.hearing.links_down.remove(&from);
        match message {
            Message::Heard(heard) if heard.leads => drop(self.hearing.led.insert(from, now)),
            Message::Heard(_) => drop(self.hearing.led.remove(&from)),
            _ => {}
        }
    }

    /// The link to `node` has ended.
    pub(super) fn witness_link_down(&mut self, node: NodeId, cx: &Context<'_>) {
        if node != self.id && cx.config.is_witness(node) {
            self.hearing.links_down.insert(node);
        }
    }

    /// Tells the application who is silent, who is heard again, and who leads, if that has changed.
    pub(super) fn look_at_witnesses(&mut self, cx: &mut Context<'_>) {
        let (now, me, config) = (cx.now.time, self.id, cx.config);
        let hearing = &mut *self.hearing;
        hearing.began.get_or_insert(now);
        for witness in witnesses(config).filter(|witness| *witness != me) {
            let is_silent = hearing.is_silent(witness, now, config);
            if is_silent && hearing.silent.insert(witness) {
                cx.out.event(Event::WitnessSilent(witness));
            } else if !is_silent && hearing.silent.remove(&witness) {
                cx.out.event(Event::WitnessHeard(witness));
            }
        }
        // The set of witnesses may have changed.
        hearing.silent.retain(|node| config.is_witness(*node));
        hearing.heard.retain(|node, _| config.is_witness(*node));
        hearing.led.retain(|node, _| config.is_witness(*node));
        let leader = match self.coordinator {
            Some(coordinator) => {
                let leader = coordinator.leader(now);
                // One that was never heard may not have begun.
                leader.filter(|node| *node == me || hearing.heard.contains_key(node))
            }
            None => hearing.first_leader(now, config),
        };
        let lacks_majority = !hearing.silent.is_empty()
            && !config
                .quorum()
                .is_majority(|node| !hearing.silent.contains(&node));
        if core::mem::replace(&mut hearing.lacks_majority, lacks_majority) != lacks_majority {
            cx.out.event(Event::Majority(!lacks_majority));
        }
        if core::mem::replace(&mut hearing.leader, leader) != leader {
            cx.out.event(Event::Leader(leader));
        }
    }
}
