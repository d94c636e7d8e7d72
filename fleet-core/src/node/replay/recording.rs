//! Records every input of a coordinator, so that a [`Replay`](crate::node::Replay) can repeat its decisions.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::convert::Infallible;
use core::time::Duration;

use postcard::ser_flavors::Flavor;
use serde::{Deserialize, Serialize};

use crate::allocate::PlanReply;
use crate::config::Config;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::Drain;
use crate::output::Output;
use crate::pattern::LinkBudget;
use crate::regime::Strategy;
use crate::task::Task;
use crate::time::{Time, UtcTime};
use crate::wire;

/// A node stops recording when the application has left this many bytes untaken. The largest journal fits.
const MAX_UNTAKEN: usize = 1 << 28;

/// One call of a coordinator's method, with its arguments. Recordings store this enum: add variants at the end only.
#[derive(Serialize, Deserialize)]
pub(crate) enum Input<'a> {
    Create(NodeId, u32),
    Memory(Vec<Vec<u8>>),
    Joining(u64),
    Copied,
    Map(u64),
    Frame(Time, NodeId, &'a [u8]),
    Timeout(Time),
    LinkDown(Time, NodeId),
    Utc(Time, UtcTime),
    Submit(Time, Box<Task>),
    Cancel(Time, TaskId),
    Pause(Time, TaskId, bool),
    Reopen(Time, TaskId),
    Drain(Time, RobotId, Option<Drain>),
    Halt(Time, RobotId, bool),
    Strategy(Time, Strategy),
    Witnesses(Time, u32, Vec<NodeId>, Vec<NodeId>),
    Link(LinkBudget),
    Scheduler(Option<Duration>),
    Plan(Box<PlanReply>),
    Document(Time, &'a str, u64, Vec<u8>),
    Hold(Time, &'a str, &'a str, Duration),
    Agree(&'a str, &'a str),
    Free(Time, RobotId, #[serde(borrow)] Option<&'a str>),
    ClearLoad(Time, RobotId, Option<TaskId>),
    Movement,
    Floor(Time, crate::movement::FloorOrder),
    Charge(Time, RobotId),
    Change(Time, TaskId, crate::task::TaskChange),
    Confirm(Time, Vec<crate::node::Subject>),
    Places([Vec<crate::place::Point>; 2]),
    DeliverLoad(Time, RobotId, TaskId),
    Order(Time, crate::orders::Order),
    Finish(Time, crate::orders::Order, Vec<u8>, Vec<crate::node::Subject>),
    Marker(u64),
    Estimate(Time, Box<Task>),
    Refusal(crate::transport::SendError),
    Rights(crate::orders::Rights),
    Succession(crate::node::Succession),
    HandOver,
    CutOff(crate::node::CutOff),
    SendOrder(Time, crate::orders::Order),
    AskEnd(Time, TaskId),
    AskRobots(Time),
    Message(Option<NodeId>, Vec<u8>),
    Disk { is_slow: bool, fails: bool },
    JobTaken,
    JobDone(Time, u64),
    RequireFounding,
    AskStatus(Time, TaskId),
    AskHalts(Time),
    Trusted,
    ExpectRealBodies,
    RequireTrafficChoice,
}

/// The inputs of a coordinator between two calls of [`Node::take_recording`](crate::Node::take_recording), with a checksum of its decisions.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Recording {
    /// The settings of the node, in its first recording only. Releases add settings, so store these in a format with
    /// named fields, such as JSON. The rest of a recording may be stored in any format.
    pub config: Option<Box<Config>>,
    pub(super) inputs: Vec<u8>,
    pub(super) decisions: Decisions,
    #[serde(skip)]
    traffic: Vec<FrameCounts>,
}

/// How many frames of one kind a node has handled.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FrameCounts {
    /// Frames from the node.
    pub sent: u32,
    /// Frames to the node.
    pub received: u32,
    /// The bytes of all these frames.
    pub bytes: u64,
}

impl Recording {
    /// Returns the frames of this period, indexed like [`KINDS`](crate::message::KINDS). Serialisation drops the counts.
    pub fn traffic(&self) -> &[FrameCounts] {
        &self.traffic
    }

    fn count(&mut self, frame: &[u8], is_sent: bool) {
        let Some(kind) = wire::kind(frame) else { return };
        if self.traffic.len() <= kind {
            self.traffic.resize(kind + 1, FrameCounts::default());
        }
        let traffic = &mut self.traffic[kind];
        traffic.sent += u32::from(is_sent);
        traffic.received += u32::from(!is_sent);
        traffic.bytes += frame.len() as u64;
    }

    fn push(&mut self, input: &Input<'_>) {
        if let Input::Frame(_, _, frame) = input {
            self.count(frame, false);
        }
        postcard::to_extend(input, &mut self.inputs).expect("inputs are serialisable");
    }
}

/// Count and FNV-1a hash of the frames that a node has sent and the entries that it has stored.
///
/// Events are left out: they have no stable encoding, and every award or change of a task is also sent or stored.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Decisions {
    pub(super) count: u64,
    hash: u64,
}

impl Decisions {
    pub(crate) fn add(&mut self, output: &Output) {
        let hashed = match output {
            Output::Store(entry) => postcard::serialize_with_flavor(entry, &mut *self),
            Output::Send(sent) => postcard::serialize_with_flavor(&(sent.to, &*sent.frame), &mut *self),
            Output::Event(_) => return,
        };
        hashed.expect("outputs are serialisable");
        self.count += 1;
    }
}

impl Flavor for Decisions {
    type Output = ();
    type PushError = Infallible;
    type FinalizeError = Infallible;

    fn try_push(&mut self, byte: u8) -> Result<(), Infallible> {
        self.hash = (self.hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
        Ok(())
    }

    fn finalize(self) -> Result<(), Infallible> {
        Ok(())
    }
}

/// The state of a node that records.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Recorder {
    untaken: Recording,
    /// It keeps no inputs.
    only_counts: bool,
    /// [`Node::set_map`](crate::Node::set_map) is `const` and cannot allocate, so its argument waits here for the next input.
    map: Option<u64>,
}

impl Recorder {
    /// Of a node that begins with these settings.
    pub(crate) fn new(config: Config) -> Self {
        let mut recorder = Recorder::default();
        recorder.untaken.config = Some(Box::new(config));
        recorder
    }

    pub(crate) fn only_counting() -> Self {
        Recorder {
            only_counts: true,
            ..Recorder::default()
        }
    }

    pub(crate) fn take(&mut self) -> Recording {
        let taken = core::mem::take(&mut self.untaken);
        self.untaken.decisions = taken.decisions;
        taken
    }

    pub(crate) const fn note_map(&mut self, hash: u64) {
        self.map = Some(hash);
    }

    /// Returns whether there is room to go on recording.
    pub(crate) fn note(&mut self, input: &Input<'_>) -> bool {
        if let Some(hash) = self.map.take() {
            self.untaken.push(&Input::Map(hash));
        }
        self.untaken.push(input);
        if self.only_counts {
            self.untaken.inputs.clear();
        }
        self.untaken.inputs.len() <= MAX_UNTAKEN
    }

    pub(crate) fn note_output(&mut self, output: &Output) {
        self.untaken.decisions.add(output);
        if let Output::Send(sent) = output {
            self.untaken.count(&sent.frame, true);
        }
    }
}
