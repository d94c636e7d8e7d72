//! What a robot may have done for a task, and what it carries: facts that no timeout changes.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId, scramble};
use crate::load::Load;
use crate::message::{Forfeit, News};
use crate::place::Place;
use crate::record::TaskRecord;
use crate::stop_result::StopResult;
use crate::task::{Assurance, OnLoss, Task};
use crate::time::UtcTime;

/// The kind of the frames that carry commitments.
pub(crate) const KIND: u8 = 68;

/// The digits in the id of an unloading.
const DIGITS: &[u8; 16] = b"0123456789abcdef";

/// The task, the robot, and when the robot began. A robot can begin one task more than once.
pub(crate) type Key = (Option<TaskId>, RobotId, UtcTime);

/// How far a robot has come with work that cannot be undone, and what it carries for that work.
///
/// A robot commits before the work at each stop of a task that has a load or an action, or that [asks](OnLoss::Ask). The
/// robot and the witnesses keep the commitment in their journals. Only the robot's report or a person changes it.
/// [`Node::commitments`](crate::Node::commitments) lists them.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Commitment {
    pub(crate) key: Key,
    pub(crate) report: WorkReport,
    /// Where the robot was last known to be, and when.
    pub(crate) seen: (UtcTime, Place),
    /// The robot will not go on with the task: that has ended, or a person has reopened it.
    pub(crate) is_released: bool,
    /// A person has taken the load off.
    pub(crate) is_cleared: bool,
    /// Other robots have done the stops before this one. Frames and journal entries have it after the other fields.
    #[serde(skip)]
    pub(crate) first_stop: u32,
}

/// The part of a commitment that only its robot writes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename = "Progress")] // its name in the recorded formats
pub(crate) struct WorkReport {
    /// The robot's restart count, and a number that rises with each change.
    pub(crate) version: (u32, u32),
    /// The latest epoch under which the robot has owned the task.
    pub(crate) epoch: Epoch,
    pub(crate) stops_done: u32,
    /// What the finished stops have left on the robot.
    pub(crate) load: Load,
    /// While the work at the next stop may have begun: how that work changes the load.
    pub(crate) work: Option<Load>,
    /// Whether other robots must not get the task.
    pub(crate) bars: bool,
    /// How the task has left the robot, if it has.
    pub(crate) left: Option<News>,
}

/// How work has ended that a body has carried out, or dropped, while the robot did not look.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Outcome {
    /// The body has finished the work.
    Done,
    /// The work has not changed the load, and never will: it did not begin, or it has failed.
    NotDone,
    /// The body will never know. If the work could change the load, a person must look.
    Unknown,
}

/// A number for the work at a stop, which differs for each `attempt` at the task.
pub(crate) fn work_number(task: TaskId, attempt: u64, stop: u32) -> u64 {
    let (high, low) = task.uuid().as_u64_pair();
    let parts = [high, low, attempt, stop.into()];
    parts.into_iter().fold(0, |number, part| scramble(number ^ part))
}

/// New variants come last, because the number of a variant is part of the wire format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) enum CommitmentMessage {
    /// A robot asks a witness to store its commitments, and to send the tasks that it `lacks`.
    Store {
        boot: u32,
        ask: u32,
        #[serde(with = "with_first_stops")]
        commitments: Vec<Commitment>,
        lacks: Vec<TaskId>,
        /// A finished stop is not done again, so its result must not arrive later than the news that it is finished.
        results: Vec<StopResult>,
    },
    /// What a witness has stored of the robot's commitments. `ask` is 0 if the robot has not asked.
    Stored {
        boot: u32,
        ask: u32,
        #[serde(with = "with_first_stops")]
        commitments: Vec<Commitment>,
    },
    /// A task that the robot lacks.
    Content(TaskRecord),
    /// What a witness with this restart count has stored, for the other witnesses.
    Share {
        boot: u32,
        #[serde(with = "with_first_stops")]
        commitments: Vec<Commitment>,
    },
}

mod with_first_stops {
    use alloc::vec::Vec;

    use serde::{Deserialize, Deserializer, Serializer};

    use super::Commitment;

    pub(super) fn serialize<S: Serializer>(commitments: &[Commitment], to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(commitments.iter().map(|one| (one, one.first_stop)))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Commitment>, D::Error> {
        let whole = |(one, first_stop)| Commitment { first_stop, ..one };
        Ok(Vec::deserialize(from)?.into_iter().map(whole).collect())
    }
}

impl Commitment {
    /// The most bytes of the reason of a failure in a commitment.
    pub(crate) const REASON: usize = 96;
    /// The most commitments that a robot keeps. They fit into one frame.
    pub(crate) const PER_ROBOT: usize = 20;
    /// The most bytes of a commitment in a frame.
    pub(crate) const BYTES: usize = 256 + Self::REASON;

    /// Whether each robot commits to `task`, whatever its body.
    pub(crate) fn is_needed_for(task: &Task) -> bool {
        let asks = task.on_loss() == OnLoss::Ask && task.assurance() == Assurance::Exclusive;
        asks || task.has_load() || (task.is_done_once() && task.actions().next().is_some())
    }

    /// Returns the task. `None` stands for the load that finished tasks have left on the robot.
    pub const fn task(&self) -> Option<TaskId> {
        self.key.0
    }

    /// Returns the robot.
    pub const fn robot(&self) -> RobotId {
        self.key.1
    }

    /// Returns the number of the stop at which the robot began. Other robots have done the stops before it.
    pub const fn first_stop(&self) -> u32 {
        self.first_stop
    }

    /// Returns how many stops of the task are finished, by this robot or before its [first stop](Self::first_stop).
    pub const fn stops_done(&self) -> u32 {
        self.report.stops_done
    }

    /// Returns the most that the robot may carry for the task. It is zero after a person has
    /// [cleared](crate::Turn::clear_load) the load.
    pub fn load(&self) -> Load {
        let WorkReport { load, work, .. } = self.report;
        match self.is_cleared {
            true => Load::ZERO,
            false => load.max(&(load + work.unwrap_or_default())).max(&Load::ZERO),
        }
    }

    /// Returns what the finished stops have left on the robot, as the robot has last reported it. Unlike
    /// [`load`](Self::load), it is below zero if the task has put down what earlier tasks had left.
    pub const fn reported_load(&self) -> Load {
        self.report.load
    }

    /// Returns when the robot began. With the task and the robot, that names the commitment.
    pub const fn began(&self) -> UtcTime {
        self.key.2
    }

    /// Returns whether a person has [cleared](crate::Turn::clear_load) the load.
    pub const fn is_cleared(&self) -> bool {
        self.is_cleared
    }

    /// Returns whether the task still counts on this load: it waits for this robot, or the robot will go on with it.
    pub fn is_awaited(&self) -> bool {
        self.bars() || self.goes_on()
    }

    /// Returns the ids of the tasks that may put this load down when it is stranded: one for each try. No other task may.
    ///
    /// Submit the first id that is unused, for this robot, with one stop that puts down [`load`](Self::load). The robot
    /// takes that task if the load is [certain](Self::is_certain) and no longer [awaited](Self::is_awaited). Before
    /// the work, the load moves into the commitment of that task.
    pub fn unloading_tasks(&self) -> impl Iterator<Item = TaskId> + use<> {
        let task = self.task().map_or(0, TaskId::scrambled);
        let hash = scramble(task ^ scramble(self.robot().scrambled() ^ self.began().as_micros() as u64));
        // Programs show an id of such bytes as a name.
        let mut name = *b"unload-00000000\0";
        for (k, byte) in name[7..14].iter_mut().enumerate() {
            *byte = DIGITS[(hash >> (4 * k)) as usize % 16];
        }
        DIGITS.iter().map(move |digit| {
            name[14] = *digit;
            TaskId::from_u128(u128::from_be_bytes(name))
        })
    }

    /// Returns whether a robot could take `task` for the [unloading](Self::unloading_tasks) of a load, now or later. Its id
    /// has that form, and it puts down what it has not picked up.
    ///
    /// [`Turn::submit`](crate::Turn::submit) trusts its caller. [`Command::Submit`](crate::orders::Command::Submit) refuses these.
    pub fn is_unloading(task: &Task) -> bool {
        Commitment::is_unloading_id(task.id()) && task.lowest_load() != Load::ZERO
    }

    pub(crate) fn is_unloading_id(task: TaskId) -> bool {
        let name = task.uuid().into_bytes();
        let digits = name
            .strip_prefix(b"unload-")
            .and_then(|rest| rest.strip_suffix(b"\0"));
        digits.is_some_and(|digits| digits.iter().all(|digit| DIGITS.contains(digit)))
    }

    /// Returns whether the robot carries exactly [`load`](Self::load). That is not known from just before it picks up
    /// or puts down until it has reported the end of that work.
    pub fn is_certain(&self) -> bool {
        self.report.work.unwrap_or_default() == Load::ZERO
    }

    /// Returns where the robot was last known to be.
    pub const fn place(&self) -> Place {
        self.seen.1
    }

    /// Returns whether the witnesses refuse the task to all other robots, until a person
    /// [reopens](crate::Turn::reopen) it.
    pub fn bars(&self) -> bool {
        self.report.bars && !self.is_released && !self.is_done()
    }

    /// The number of the work that is announced, and not reported as ended.
    pub(crate) fn open_work(&self) -> Option<u64> {
        let task = self
            .task()
            .filter(|_| self.report.work.is_some() && !self.is_cleared)?;
        Some(work_number(
            task,
            self.key.2.as_micros() as u64,
            self.stops_done(),
        ))
    }

    /// Whether it belongs to this `record`. A robot that was off for days may tell of a forgotten task whose id is in use again.
    pub(crate) fn is_of(&self, record: &TaskRecord, remember: Duration) -> bool {
        record.submitted <= self.began() + remember / 2
    }

    /// How many stops of the task of this `record` are finished. `None` if the commitment says nothing of that.
    pub(crate) fn progress_of(&self, record: &TaskRecord, remember: Duration) -> Option<u32> {
        let is_live = !record.state.phase.is_terminal() && !self.is_done();
        (is_live && self.is_of(record, remember)).then_some(self.stops_done())
    }

    pub(crate) fn is_unloaded_by(&self, task: TaskId) -> bool {
        self.unloading_tasks().any(|id| id == task)
    }

    pub(crate) fn has_load(&self) -> bool {
        self.load() != Load::ZERO
    }

    pub(crate) fn is_done(&self) -> bool {
        self.report.left == Some(News::Done)
    }

    /// Whether the robot works on the task, or will claim it again as soon as it can.
    pub(crate) fn goes_on(&self) -> bool {
        let wants = matches!(self.report.left, None | Some(News::Forfeited(Forfeit::LeaseLost)));
        wants && self.task().is_some() && !self.is_released
    }

    /// Whether nothing follows from it any more.
    pub(crate) fn is_over(&self) -> bool {
        !self.has_load() && !self.bars() && !self.goes_on()
    }

    /// Whether it would be over also if nobody had released or cleared it.
    pub(crate) fn is_over_by_report(&self) -> bool {
        let mut reported = self.clone();
        (reported.is_released, reported.is_cleared) = (false, false);
        reported.is_over()
    }

    /// Takes over what `other`, which has the same key, knows besides. Returns whether anything changed. Commutative,
    /// associative, idempotent.
    pub(crate) fn join(&mut self, other: &Commitment) -> bool {
        let before = (self.report.version, self.seen, self.is_released, self.is_cleared);
        if other.report.version > self.report.version {
            self.report.clone_from(&other.report);
        }
        self.seen = self.seen.max(other.seen);
        self.is_released |= other.is_released;
        self.is_cleared |= other.is_cleared;
        before != (self.report.version, self.seen, self.is_released, self.is_cleared)
    }

    /// Whether a node may store it: it comes from the network.
    pub(crate) fn is_valid(&self) -> bool {
        let is_long = matches!(&self.report.left, Some(News::Failed(reason)) if reason.len() > Self::REASON);
        !is_long && (self.first_stop as usize) < crate::limits::STOPS && self.place().check().is_ok()
    }
}
