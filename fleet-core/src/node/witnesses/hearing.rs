//! Which witnesses a node hears, and which of them leads.

use crate::config::Config;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::NodeId;
use crate::message::Message;
use crate::node::part::Part;
use crate::output::Event;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// What a node heard of the other witnesses.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Hearing {
    /// The first moment of this node.
    began: Option<Time>,
    heard: SortedMap<NodeId, Time>,
    /// When a witness last told the robot on this node that it leads.
    led: SortedMap<NodeId, Time>,
    /// Witnesses whose link has ended, until they are heard again.
    links_down: SortedSet<NodeId>,
    silent: SortedSet<NodeId>,
    leader: Option<NodeId>,
    lacks_majority: bool,
}

impl Hearing {
    pub(crate) const fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    pub(crate) const fn has_majority(&self) -> bool {
        !self.lacks_majority
    }

    /// `node` has become a witness, and has its time to be heard.
    pub(crate) fn expect(&mut self, node: NodeId, now: Time) {
        self.heard.insert(node, now);
        self.links_down.remove(&node);
    }

    pub(crate) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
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

    pub(crate) fn silent(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.silent.iter().copied()
    }

    /// A message has arrived.
    pub(crate) fn receive(&mut self, from: NodeId, message: &Message, me: NodeId, cx: &Context<'_>) {
        if from == me || !cx.config.is_witness(from) {
            return;
        }
        let now = cx.now.time;
        self.heard.insert(from, now);
        self.links_down.remove(&from);
        match message {
            Message::Heard(heard) if heard.leads => drop(self.led.insert(from, now)),
            Message::Heard(_) => drop(self.led.remove(&from)),
            _ => {}
        }
    }

    /// The link to `node` has ended.
    pub(crate) fn link_down(&mut self, node: NodeId, me: NodeId, cx: &Context<'_>) {
        if node != me && cx.config.is_witness(node) {
            self.links_down.insert(node);
        }
    }

    /// Tells the application who is silent, who is heard again, and who leads, if that has changed.
    pub(crate) fn step(&mut self, me: NodeId, coordinator: Option<&Coordinator>, cx: &mut Context<'_>) {
        let (now, config) = (cx.now.time, cx.config);
        self.began.get_or_insert(now);
        for witness in witnesses(config).filter(|witness| *witness != me) {
            let is_silent = self.is_silent(witness, now, config);
            if is_silent && self.silent.insert(witness) {
                cx.out.event(Event::WitnessSilent(witness));
            } else if !is_silent && self.silent.remove(&witness) {
                cx.out.event(Event::WitnessHeard(witness));
            }
        }
        // The set of witnesses may have changed.
        self.silent.retain(|node| config.is_witness(*node));
        self.heard.retain(|node, _| config.is_witness(*node));
        self.led.retain(|node, _| config.is_witness(*node));
        let leader = match coordinator {
            Some(coordinator) => {
                let leader = coordinator.leader(now);
                // One that was never heard may not have begun.
                leader.filter(|node| *node == me || self.heard.contains_key(node))
            }
            None => self.first_leader(now, config),
        };
        let lacks_majority =
            !self.silent.is_empty() && !config.quorum().is_majority(|node| !self.silent.contains(&node));
        if core::mem::replace(&mut self.lacks_majority, lacks_majority) != lacks_majority {
            cx.out.event(Event::Majority(!lacks_majority));
        }
        if core::mem::replace(&mut self.leader, leader) != leader {
            cx.out.event(Event::Leader(leader));
        }
    }
}

fn witnesses(config: &Config) -> impl Iterator<Item = NodeId> + '_ {
    let new = config
        .successors
        .iter()
        .filter(|node| !config.witnesses.contains(node));
    config.witnesses.iter().chain(new).copied()
}

impl Part for Hearing {}
