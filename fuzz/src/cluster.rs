//! Three witnesses and two robots, for the targets of the parts that have frames of their own.
//!
//! The input is a sequence of steps: a byte that says what happens and at which node, and what that needs. Messages of
//! the fuzzer's making come in the name of any other node. What the nodes say to each other arrives as well.

use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::wire::VERSION;
use fleet_core::{BatterySpec, Config, Node, NodeId, Output, Place, Point};
use fleet_core::{Robot, RobotSpec, Time};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::Input;
use crate::testbed::{Frame, Script, Testbed};

/// The witnesses, the robots, and two strangers.
const IDS: [u128; 7] = [1, 2, 3, 4, 5, 0, 6];
const WITNESSES: usize = 3;
const NODES: usize = 5;
/// Frames that may follow from one step at most.
const ANSWERS: usize = 10_000;

/// A part of a node with its own kind of frame.
pub trait Part {
    /// The second byte of its frames.
    const KIND: u8;
    /// Whether a node may refuse a well-formed message for its content.
    const MAY_REFUSE: bool = false;
    /// The content of a frame. The library keeps its type private, so the target has a copy. Every frame that a node
    /// sends must make a round trip through the copy.
    type Message: Serialize + DeserializeOwned;

    /// Makes a message.
    fn message(input: &mut Input<'_>) -> Option<Self::Message> {
        input.value()
    }

    /// Gives a command of the application to a node.
    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()>;

    /// Asserts what must hold at a node after each step.
    fn check(node: &Node, now: Time);
}

/// Runs the steps in `bytes`.
pub fn run<P: Part>(bytes: &[u8]) {
    let (mut cluster, mut input) = (Cluster::<P>::new(), Input::new(bytes, &IDS));
    cluster.wait(Duration::ZERO);
    cluster.settle_and_check();
    while let Some(step) = input.byte() {
        cluster.step(step, &mut input);
        cluster.settle_and_check();
    }
}

type Cluster<P> = Testbed<Rig<P>>;

struct Rig<P> {
    boot: u32,
    /// The nodes whose own frames are lost, in both directions.
    is_cut_off: [bool; NODES],
    part: PhantomData<P>,
}

impl<P: Part> Script for Rig<P> {
    type Key = usize;

    fn observe(_: &mut Cluster<P>, _: usize, output: &Output) {
        if let Output::Send(outgoing) = output
            && let Some(bytes) = outgoing.frame.strip_prefix(&[VERSION, P::KIND])
        {
            let message: P::Message = postcard::from_bytes(bytes).expect("the target's type");
            assert_eq!(postcard::to_vec(&message).as_deref(), Ok(bytes));
        }
    }

    fn carry(&mut self, Frame { from, to, bytes }: Frame<usize>) -> Option<Arc<[u8]>> {
        (!self.is_cut_off[from] && !self.is_cut_off[to]).then_some(bytes)
    }
}

fn id(k: usize) -> NodeId {
    NodeId::from_u128(IDS[k])
}

/// The names of the resources are texts that [`Input`] often makes.
fn config() -> Config {
    let mut config = Config::new(id(0));
    config.witnesses = (0..WITNESSES).map(id).collect();
    config.limits.robots = NODES;
    config.limits.search = 10; // an input is to take milliseconds
    let [mut door, mut bay, mut near, mut far] = [
        ("a", Kind::Door),
        ("b", Kind::Bay),
        ("c", Kind::Charger),
        ("d", Kind::Charger),
    ]
    .map(|(name, kind)| Resource::new(name, kind));
    door.regions = vec![Region::between(Point::new(10.0, -5.0), Point::new(12.0, 5.0))];
    bay.regions = vec![Region::between(Point::new(12.0, -5.0), Point::new(20.0, 5.0))];
    bay.capacity = 2;
    (near.stops, far.stops) = (vec![Place::at(5.0, 0.0)], vec![Place::at(30.0, 0.0)]);
    config.resources = vec![door, bay, near, far];
    config
}

fn start(k: usize, boot: u32, journal: &[Vec<u8>]) -> Node {
    let node = if k < WITNESSES {
        Node::coordinator(config(), id(k), boot)
    } else {
        let mut spec = RobotSpec::new(id(k).robot(), Place::at(k as f64, 0.0));
        spec.battery = Some(BatterySpec {
            capacity: 100.0,
            level: 1.0,
            reserve: 0.1,
            per_metre: 0.1,
            per_second: 0.01,
        });
        Node::robot(config(), Robot::new(spec).expect("a valid robot"), boot)
    };
    let node = node.expect("valid settings").with_memory(journal);
    node.expect("a node can read its own journal")
}

impl<P: Part> Cluster<P> {
    fn new() -> Self {
        let rig = Rig {
            boot: 1,
            is_cut_off: [false; NODES],
            part: PhantomData,
        };
        let mut cluster = Testbed::empty(Time::ZERO, rig);
        cluster.nodes.extend((0..NODES).map(|k| (k, start(k, 1, &[]))));
        cluster
    }

    fn step(&mut self, step: u8, input: &mut Input<'_>) -> Option<()> {
        let (now, which) = (self.now, usize::from(step / 8));
        let at = which % NODES;
        let from = (at + 1 + which / NODES % (NODES - 1)) % NODES;
        match step % 8 {
            0 | 1 => {
                let frame =
                    postcard::serialize_with_flavor(&P::message(input)?, vec![VERSION, P::KIND]).ok()?;
                let is_read = self.receive(from, at, &frame);
                assert!(
                    is_read || P::MAY_REFUSE,
                    "the target's type differs from the library's"
                );
            }
            2 => drop(self.receive(from, at, &[&[VERSION, P::KIND], input.frame(1)?].concat())),
            3 | 4 => P::command(self.node(at), now, input)?,
            5 | 6 => self.wait(Duration::from_millis(50 * u64::from(input.byte()?))),
            _ => match input.byte()? % 4 {
                0 => self.is_cut_off[at] ^= true,
                1 => self.restart(at, self.journals.get(&at).cloned().unwrap_or_default()),
                2 => self.restart(at, self.nodes[&at].memory().collect()),
                _ => self.restart(at, Vec::new()),
            },
        }
        Some(())
    }

    fn restart(&mut self, k: usize, journal: Vec<Vec<u8>>) {
        self.boot += 1;
        self.nodes.insert(k, start(k, self.script.boot, &journal));
        self.journals.insert(k, journal);
    }

    fn settle_and_check(&mut self) {
        self.settle_within(ANSWERS);
        self.nodes.values().for_each(|node| P::check(node, self.now));
    }
}
