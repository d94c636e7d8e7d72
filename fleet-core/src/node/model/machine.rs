//! A real node, with its disk and what its application remembers.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::world::{DOCUMENT, Index, Input, RESOURCE, World, id};

use crate::ids::TaskId;
use crate::node::admission::pause::Pauses;
use crate::node::{Node, Succession};
use crate::output::Output;
use crate::place::Place;
use crate::quorum::Quorum;
use crate::resource::Purpose;
use crate::robot::{Robot, RobotSpec};
use crate::store::{Outcome, WriteId};
use crate::task::{Stop, Task, TaskSpec};
use crate::transport::Destination;
use crate::travel::Euclidean;

const WATCHED: &str = "cart";
const TASK: TaskId = TaskId::from_u128(1);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Frame {
    pub from: Index,
    pub to: Index,
    pub bytes: Arc<[u8]>,
}

/// What the promises are about, at one node.
#[derive(Clone, Default, Hash)]
pub struct View {
    pub lost_disks: u32,
    pub version: u64,
    pub text: String,
    /// The letter of the last write, once that has ended.
    pub outcome: Option<(char, Outcome)>,
    /// The real time at which the robot asked for the resource, unless it has released it.
    pub asked: Option<u64>,
    /// The number and the epoch of the slot that the robot may use now.
    pub permit: Option<(u32, u64)>,
    /// The hash of the task that the witness has, and whether it is accepted.
    pub task: Option<(u64, bool)>,
    /// The node's witnesses. Only in a world with a succession.
    pub witnesses: Option<Quorum>,
}

#[derive(Clone)]
pub struct Machine {
    index: Index,
    node: Node,
    /// Real time, in seconds.
    seconds: u64,
    journal: Vec<Vec<u8>>,
    /// The hash of what a restart makes of the journal. Journals that differ only in their order count as one.
    memory: u64,
    write: Option<(char, WriteId)>,
    pub view: View,
}

impl Machine {
    pub fn new(index: Index, world: &World) -> Self {
        Machine {
            index,
            node: start(index, 1, &[], world),
            seconds: 0,
            journal: Vec::new(),
            memory: 0,
            write: None,
            view: View::default(),
        }
    }

    /// Machines with the same fingerprint behave the same.
    pub fn fingerprint(&self) -> u64 {
        hash(&(&self.node, self.seconds, self.memory, self.write, &self.view))
    }

    /// Returns the frames that the node sends in answer.
    pub fn receive(&mut self, frame: &Frame, world: &World) -> Vec<Frame> {
        let now = world.clock(self.index, self.seconds);
        self.node
            .handle_frame(now, id(frame.from), &frame.bytes, &mut Euclidean);
        self.finish(world)
    }

    /// Returns the frames that the node sends because of `input`.
    pub fn take(&mut self, input: Input, world: &World) -> Vec<Frame> {
        if let Input::Wait(seconds) = input {
            self.seconds += seconds;
        }
        let (now, travel) = (world.clock(self.index, self.seconds), &mut Euclidean);
        match input {
            Input::Write(letter) => {
                let text = format!("{}{letter}", self.view.text).into_bytes();
                let write = self
                    .node
                    .write_document(now, DOCUMENT, self.view.version, text, travel);
                self.write = write.ok().map(|write| (letter, write)).or(self.write);
            }
            Input::Submit(metres) => {
                let spec = TaskSpec::new(TASK, vec![Stop::at(Place::at(metres.into(), 0.0))]);
                // It is refused if another content was here first.
                let _ = self.node.turn(now, travel).submit(Task::new(spec).unwrap());
            }
            Input::Ask | Input::Release => {
                self.view.asked = (input == Input::Ask).then_some(self.seconds);
                let span = Duration::from_secs(self.view.asked.map_or(0, |_| 3_600));
                self.node.hold_for(now, WATCHED, RESOURCE, span, travel).unwrap();
            }
            Input::HandOver => self.node.hand_over(),
            Input::Restart | Input::LoseDisk => {
                if input == Input::LoseDisk {
                    (self.journal, self.memory) = (Vec::new(), 0);
                    self.view.lost_disks += 1;
                }
                (self.write, self.view.asked) = (None, None);
                self.node = start(self.index, self.node.boot() + 1, &self.journal, world);
                self.node.handle_timeout(now, travel);
            }
            Input::Wait(_) => {
                // The node has run all this time, and has heard nobody. It has not stood still.
                self.node.pauses = Pauses::default();
                self.node.handle_timeout(now, travel);
            }
        }
        self.finish(world)
    }

    /// Does what the node wants done, and looks at it.
    fn finish(&mut self, world: &World) -> Vec<Frame> {
        let (from, stored, mut frames) = (self.index, self.journal.len(), Vec::new());
        while let Some(output) = self.node.poll_output() {
            match output {
                Output::Store(entry) => self.journal.push(entry.encode()),
                Output::Send(outgoing) => {
                    let hears = |to: &Index| match outgoing.to {
                        Destination::Node(node) => node == id(*to),
                        _ => *to >= world.witnesses,
                    };
                    frames.extend((0..world.nodes()).filter(hears).map(|to| Frame {
                        from,
                        to,
                        bytes: outgoing.frame.clone(),
                    }));
                }
                _ => {}
            }
        }
        // It only counts bytes here. With its counts, every repeated answer would be a new state.
        self.node.link.forget_traffic();
        if self.journal.len() > stored {
            self.memory = hash(&start(from, 2, &self.journal, world));
        }
        self.look(world);
        frames
    }

    fn look(&mut self, world: &World) {
        let (node, view) = (&self.node, &mut self.view);
        let document = node.document(DOCUMENT).cloned().unwrap_or_default();
        view.version = document.version();
        view.text = String::from_utf8(document.value().into()).unwrap();
        view.outcome = self
            .write
            .and_then(|(letter, write)| Some((letter, node.write_outcome(write)?)));
        view.task = node
            .record(TASK)
            .map(|record| (hash(&record.task), record.state.is_accepted()));
        view.witnesses = world.has_succession().then(|| node.config().quorum());
        let purpose = Purpose::Watched {
            robot: WATCHED.into(),
            resource: RESOURCE.into(),
        };
        let grant = node.resource_permit(&purpose, world.clock(self.index, self.seconds));
        view.permit = grant.map(|grant| (grant.slots[0].number, grant.epoch));
    }
}

fn start(index: Index, boot: u32, journal: &[Vec<u8>], world: &World) -> Node {
    let node = if index < world.witnesses {
        Node::coordinator(world.config(), id(index), boot)
    } else {
        let robot = Robot::new(RobotSpec::new(id(index).robot(), Place::at(0.0, 0.0)));
        Node::robot(world.config(), robot.unwrap(), boot)
    };
    let mut node = node.unwrap().with_memory(journal).unwrap();
    if world.has_succession() {
        node.manage_witnesses(Succession::default());
    }
    node
}

pub fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
