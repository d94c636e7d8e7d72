//! Nodes with journals and clocks on a faulty network, without bodies: the stage for storms of single protocols.

use std::sync::Arc;

use super::agenda::Agenda;
use super::{Clock, Faults, Network};
use crate::ids::NodeId;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::output::{Event, Output};
use crate::time::Time;
use crate::transport::{Destination, Outgoing};
use crate::travel::Euclidean;

#[derive(Default)]
pub(super) struct Machine {
    pub(super) id: NodeId,
    pub(super) clock: Clock,
    /// `None` while the machine is down.
    pub(super) node: Option<Node>,
    pub(super) journal: Vec<Vec<u8>>,
    pub(super) boot: u32,
    /// The machine crashes after this many more outputs, in the middle of a call.
    pub(super) fuse: Option<u32>,
    wake: Time,
}

pub(super) struct Cluster {
    pub(super) now: Time,
    pub(super) machines: Vec<Machine>,
    pub(super) network: Network,
    /// The events that nobody has taken yet, with the numbers of their machines.
    pub(super) events: Vec<(usize, Event)>,
    frames: Agenda<(NodeId, usize, Arc<[u8]>)>,
}

impl Cluster {
    /// Creates a machine for each clock. All are down.
    pub(super) fn new(mut network: Network, clocks: Vec<Clock>) -> Self {
        let machine = |(id, clock)| Machine {
            id: NodeId::from_u128(id),
            clock,
            wake: Time::NEVER,
            ..Machine::default()
        };
        let machines: Vec<Machine> = (1..).zip(clocks).map(machine).collect();
        machines.iter().for_each(|machine| network.join(machine.id));
        network.look(Time::ZERO, &vec![None; machines.len()]);
        Cluster {
            now: Time::ZERO,
            machines,
            network,
            events: Vec::new(),
            frames: Agenda::new(),
        }
    }

    /// From now on the network is good, and no machine is about to crash.
    pub(super) fn begin_calm(&mut self) {
        self.network.set_faults(Faults::default());
        self.machines.iter_mut().for_each(|machine| machine.fuse = None);
    }

    pub(super) fn node(&self, at: usize) -> Option<&Node> {
        self.machines[at].node.as_ref()
    }

    /// Calls the node of a machine and performs its outputs. `None` if the machine is down.
    pub(super) fn call<R>(&mut self, at: usize, call: impl FnOnce(&mut Turn<'_>) -> R) -> Option<R> {
        let machine = &mut self.machines[at];
        machine.wake = Time::NEVER;
        let now = machine.clock.show(self.now);
        let result = call(&mut machine.node.as_mut()?.turn(now, &mut Euclidean));
        while let Some(output) = self.machines[at].next_output() {
            match output {
                Output::Store(entry) => self.machines[at].journal.push(entry.encode()),
                Output::Send(outgoing) => self.send(at, &outgoing),
                Output::Event(event) => self.events.push((at, event)),
            }
        }
        let machine = &mut self.machines[at];
        let timeout = machine.node.as_ref().and_then(Node::poll_timeout);
        machine.wake = machine.clock.when(timeout.unwrap_or(Time::NEVER));
        Some(result)
    }

    fn send(&mut self, from: usize, outgoing: &Outgoing) {
        for (to, machine) in self.machines.iter().enumerate().filter(|(to, _)| *to != from) {
            let is_meant = match outgoing.to {
                Destination::Node(id) => id == machine.id,
                Destination::Robots => machine.node.as_ref().and_then(Node::body).is_some(),
                Destination::Near => true,
            };
            if is_meant {
                for at in self
                    .network
                    .arrivals(self.now, from, to, outgoing.to)
                    .into_iter()
                    .flatten()
                {
                    self.frames
                        .enter(at, (self.machines[from].id, to, outgoing.frame.clone()));
                }
            }
        }
    }

    /// Handles the next frame or timeout. Returns `false`, and goes to `until`, if there is none before then.
    pub(super) fn step(&mut self, until: Time) -> bool {
        let wakes = self.machines.iter().map(|machine| machine.wake).zip(0..);
        let (wake, sleeper) = wakes.min().unwrap_or((Time::NEVER, 0));
        let next = self.frames.next_at().map_or(wake, |arrival| arrival.min(wake));
        self.now = self.now.max(next.min(until));
        if next >= until {
            return false;
        }
        if next == wake {
            self.call(sleeper, |turn| turn.node.handle_timeout(turn.now, turn.travel));
        } else if let Some((_, (from, to, frame))) = self.frames.pop() {
            self.call(to, |turn| {
                turn.node.handle_frame(turn.now, from, &frame, turn.travel)
            });
        }
        true
    }
}

impl Machine {
    fn next_output(&mut self) -> Option<Output> {
        if self.fuse.take_if(|left| *left == 0).is_some() {
            self.node = None;
        }
        let output = self.node.as_mut()?.poll_output()?;
        self.fuse = self.fuse.map(|left| left - 1);
        Some(output)
    }
}
