//! Nodes with journals on a network without delay, for the tests of the core and for the fuzz targets.
//!
//! Nothing happens by chance here. Frames arrive in the order in which they were sent, and a [`Script`] says which are
//! lost or changed. Nodes come and go at any time. For random faults and wrong clocks, use the simulator.

#![allow(
    unreachable_pub,
    reason = "the library of the fuzz targets exports this module"
)]

use std::collections::{BTreeMap, VecDeque};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;
use std::time::Duration;

use fleet_core::transport::{Destination, Outgoing};
use fleet_core::{Euclidean, Event, Node, NodeId, Output, Time};

/// What a test adds to the network: its faults, the applications on its nodes, and what it records.
pub trait Script: Sized {
    /// How the test names a process. This need not be the id of its node, which two processes may share.
    type Key: Copy + Ord;

    /// Sees each output of the node `at`, before the output is performed.
    fn observe(_bed: &mut Testbed<Self>, _at: Self::Key, _output: &Output) {}

    /// Asserts what must hold whenever a node has acted.
    fn check(_bed: &Testbed<Self>) {}

    /// Returns the id under which a process sends. Override this if frames also come from processes that are not up.
    fn id(bed: &Testbed<Self>, of: Self::Key) -> NodeId {
        bed.nodes[&of].id()
    }

    /// Puts a frame on its way to one receiver. Override this to decide its fate at the moment when it is sent.
    fn post(bed: &mut Testbed<Self>, from: Self::Key, to: Self::Key, outgoing: &Outgoing) {
        let bytes = outgoing.frame.clone();
        bed.frames.push_back(Frame { from, to, bytes });
    }

    /// Returns the bytes that arrive of a frame, or `None` if the frame is lost.
    fn carry(&mut self, frame: Frame<Self::Key>) -> Option<Arc<[u8]>> {
        Some(frame.bytes)
    }
}

/// The script of a network that loses nothing, and keeps each event with the number of its node.
#[derive(Default)]
pub struct Lossless {
    pub events: Vec<(usize, Event)>,
}

impl Script for Lossless {
    type Key = usize;

    fn observe(bed: &mut Testbed<Self>, at: usize, output: &Output) {
        if let Output::Event(event) = output {
            bed.events.push((at, event.clone()));
        }
    }
}

/// A frame on its way to one receiver.
pub struct Frame<K> {
    pub from: K,
    pub to: K,
    pub bytes: Arc<[u8]>,
}

/// The network. It dereferences to its script, so that a test finds the fields of both in one place.
pub struct Testbed<S: Script> {
    pub now: Time,
    /// The nodes that are up. They take their turns in the order of their keys.
    pub nodes: BTreeMap<S::Key, Node>,
    /// What each node has stored. A journal outlasts its node.
    pub journals: BTreeMap<S::Key, Vec<Vec<u8>>>,
    pub script: S,
    /// The frames that are on their way. The first one arrives next.
    pub frames: VecDeque<Frame<S::Key>>,
}

impl Testbed<Lossless> {
    /// Creates a network of these nodes, numbered from 0, and calls each of them at time zero.
    pub fn lossless(nodes: impl IntoIterator<Item = Node>) -> Self {
        let mut bed = Testbed::empty(Time::ZERO, Lossless::default());
        bed.nodes.extend(nodes.into_iter().enumerate());
        bed.advance(Duration::ZERO);
        bed
    }
}

impl<S: Script> Testbed<S> {
    /// Creates a network without nodes.
    pub fn empty(now: Time, script: S) -> Self {
        Testbed {
            now,
            nodes: BTreeMap::new(),
            journals: BTreeMap::new(),
            script,
            frames: VecDeque::new(),
        }
    }

    /// Returns a node that is up.
    #[track_caller]
    pub fn node(&mut self, at: S::Key) -> &mut Node {
        self.nodes.get_mut(&at).expect("the node is up")
    }

    /// Lets `span` pass, calls all nodes whether or not they have asked for it, and delivers what follows.
    pub fn advance(&mut self, span: Duration) {
        self.now = self.now + span;
        for node in self.nodes.values_mut() {
            node.handle_timeout(self.now, &mut Euclidean);
        }
        self.settle();
    }

    /// Calls each node whose timeout has come, and delivers what follows.
    pub fn wake(&mut self) {
        self.call_due();
        self.settle();
    }

    /// Calls each node whose timeout has come, and leaves its outputs with it.
    pub fn call_due(&mut self) {
        for at in Vec::from_iter(self.nodes.keys().copied()) {
            let (now, node) = (self.now, self.node(at));
            if node.poll_timeout().is_some_and(|due| due <= now) {
                node.handle_timeout(now, &mut Euclidean);
                S::check(self);
            }
        }
    }

    /// Performs the outputs of all nodes, and all that follows from them at this moment.
    pub fn settle(&mut self) {
        self.settle_with(|bed, frame| _ = bed.receive(frame.from, frame.to, &frame.bytes));
    }

    /// Like [`settle`](Self::settle), but `deliver` hands over each frame that arrives, and can check what it causes.
    pub fn settle_with(&mut self, mut deliver: impl FnMut(&mut Self, &Frame<S::Key>)) {
        self.perform_all();
        while self.deliver_next(&mut deliver) {}
    }

    /// Lets the next frame arrive, unless it is lost or its receiver is gone. Returns `false` if none is on its way.
    pub fn deliver_next(&mut self, deliver: impl FnOnce(&mut Self, &Frame<S::Key>)) -> bool {
        let Some(frame @ Frame { from, to, .. }) = self.frames.pop_front() else {
            return false;
        };
        if self.nodes.contains_key(&to)
            && let Some(bytes) = self.script.carry(frame)
        {
            deliver(self, &Frame { from, to, bytes });
            self.perform(to);
        }
        true
    }

    /// Hands bytes to the node `to`, whatever they may be. Returns whether it could read them.
    pub fn receive(&mut self, from: S::Key, to: S::Key, bytes: &[u8]) -> bool {
        let (now, from) = (self.now, S::id(self, from));
        let node = self.node(to);
        let dropped = node.dropped();
        node.handle_frame(now, from, bytes, &mut Euclidean);
        node.dropped() == dropped
    }

    /// Performs the outputs of all nodes, but delivers nothing.
    pub fn perform_all(&mut self) {
        for at in Vec::from_iter(self.nodes.keys().copied()) {
            self.perform(at);
        }
    }

    /// Performs the outputs of one node, so that its entries are in its journal and its frames are on their way.
    pub fn perform(&mut self, at: S::Key) {
        while let Some(output) = self.node(at).poll_output() {
            S::observe(self, at, &output);
            match output {
                Output::Store(entry) => self.journals.entry(at).or_default().push(entry.encode()),
                Output::Send(outgoing) => self.send(at, &outgoing),
                _ => {}
            }
        }
        S::check(self);
    }

    fn send(&mut self, from: S::Key, outgoing: &Outgoing) {
        let sender = self.nodes[&from].id();
        for to in Vec::from_iter(self.nodes.keys().copied()) {
            let node = &self.nodes[&to];
            let is_meant = match outgoing.to {
                Destination::Node(id) => id == node.id(),
                Destination::Robots => node.body().is_some(),
                _ => true,
            };
            // A transport does not give a node what is from its own name.
            if is_meant && node.id() != sender {
                S::post(self, from, to, outgoing);
            }
        }
    }
}

impl<S: Script> Deref for Testbed<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.script
    }
}

impl<S: Script> DerefMut for Testbed<S> {
    fn deref_mut(&mut self) -> &mut S {
        &mut self.script
    }
}
