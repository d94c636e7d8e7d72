//! What is known of one task: values that only grow.

use alloc::string::String;
use alloc::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId};
use crate::task::Task;
use crate::time::UtcTime;

/// The latest order of one kind that people gave to a robot. Of two with one number the greater value holds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(crate) struct Latest<T> {
    /// 0 if there was none.
    pub(crate) number: u64,
    pub(crate) value: T,
}

/// As messages have it.
impl<T> From<(u64, T)> for Latest<T> {
    fn from((number, value): (u64, T)) -> Self {
        Latest { number, value }
    }
}

impl<T> From<Latest<T>> for (u64, T) {
    fn from(latest: Latest<T>) -> Self {
        (latest.number, latest.value)
    }
}

/// How far a task has come. Of two phases under one epoch, the later variant is further.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Phase {
    /// A witness has taken the task. It is not known yet that a majority has stored it.
    Submitted,
    /// A robot owns the task and has not begun it.
    Held,
    /// A robot owns the task, has begun it, and has finished this many stops.
    Running(u32),
    /// No robot owns the task: it is new, or its last owner gave it back or was lost.
    Open,
    /// The task will not be done, for this reason.
    Failed(String),
    /// People cancelled the task.
    Cancelled,
    /// The task is done.
    Done,
}

impl Phase {
    /// Returns the phase's name in files and tables, such as `submitted`.
    pub const fn name(&self) -> &'static str {
        match self {
            Phase::Submitted => "submitted",
            Phase::Held => "held",
            Phase::Running(_) => "running",
            Phase::Open => "open",
            Phase::Failed(_) => "failed",
            Phase::Cancelled => "cancelled",
            Phase::Done => "done",
        }
    }

    /// Returns whether the task has ended: it is failed, cancelled or done.
    pub const fn is_terminal(&self) -> bool {
        matches!(self, Phase::Failed(_) | Phase::Cancelled | Phase::Done)
    }

    /// Returns whether a robot owns the task.
    pub const fn is_owned(&self) -> bool {
        matches!(self, Phase::Held | Phase::Running(_))
    }
}

/// How a task stands. States only grow: [`join`](Self::join) keeps the greater of two.
///
/// Only the node that has an epoch can bring the task further under it. An end is *settled* when a majority of the
/// witnesses has stored it. A settled end is greater than every other state, and no robot was or will be owner under a
/// higher epoch.
///
/// # Example
/// ```
/// use fleet_core::ledger::{Phase, TaskState};
/// use fleet_core::{Epoch, NodeId, RobotId};
///
/// let first = Epoch::ZERO.next(1, NodeId::from_u128(9));
/// let second = first.next(1, NodeId::from_u128(9));
/// let held = TaskState { epoch: second, robot: Some(RobotId::from_u128(2)), phase: Phase::Held, ..TaskState::open() };
/// let stale = TaskState { epoch: first, robot: Some(RobotId::from_u128(1)), phase: Phase::Done, ..TaskState::open() };
/// let mut state = held.clone();
/// assert!(!state.join(&stale)); // what an earlier owner says alone changes nothing ...
/// let settled = TaskState { settled: true, ..stale };
/// assert!(state.join(&settled)); // ... but a settled end beats everything,
/// assert!(!state.join(&held)); // and nothing undoes it
/// ```
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct TaskState {
    /// Whether a majority of the witnesses is known to have stored the task's end. Then the end cannot change.
    pub settled: bool,
    /// The epoch of the latest ownership of the task, or of the latest decision on it.
    pub epoch: Epoch,
    /// How far the task has come.
    pub phase: Phase,
    /// How many attempts at the task have failed.
    pub failures: u32,
    /// The robot that owns the task, or had it when it ended; `None` if there is no such robot.
    pub robot: Option<RobotId>,
}

impl TaskState {
    /// Returns the state of a task that a majority has stored and no robot has owned yet.
    pub const fn open() -> Self {
        TaskState {
            settled: false,
            epoch: Epoch::ZERO,
            phase: Phase::Open,
            failures: 0,
            robot: None,
        }
    }

    /// Takes over `other` if that is greater: by `settled`, then the epoch, then the phase. Returns whether anything
    /// changed. Commutative, associative, idempotent.
    pub fn join(&mut self, other: &TaskState) -> bool {
        let wins = other > self;
        if wins {
            self.clone_from(other);
        }
        wins
    }

    /// Returns whether the task is accepted: a majority of the witnesses is known to have stored it.
    pub fn is_accepted(&self) -> bool {
        self.phase != Phase::Submitted
    }
}

/// People's latest order for a task. A cancellation holds for good; of two orders to pause or to resume, the later
/// holds.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Order {
    /// Whether people cancelled the task.
    pub cancelled: bool,
    /// The number of the order. Of two orders the higher [number](Self::number_after) holds; of equal ones, that of the
    /// witness with the higher id.
    pub number: u64,
    /// The witness that took the latest order to pause or to resume the task; `None` if there was none.
    pub by: Option<NodeId>,
    /// Whether the task is paused.
    pub paused: bool,
}

impl Order {
    /// Returns the number for an order that is given at `now`, if the last known order has the number `last`. The
    /// number is the time in microseconds since 1970, or `last + 1` if that is more.
    ///
    /// So of two orders from two places the later one holds, as far as their calendars agree. An order always replaces
    /// those that were known where it was given. This is the physical part of a hybrid logical clock (Kulkarni et al.
    /// 2014).
    pub fn number_after(last: u64, now: UtcTime) -> u64 {
        u64::try_from(now.as_micros())
            .unwrap_or(0)
            .max(last.saturating_add(1))
    }

    /// Returns whether the order forbids robots to begin the task, or to continue it.
    pub const fn stops(&self) -> bool {
        self.cancelled || self.paused
    }
}

/// What a witness knows of one task, and shares with the others.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct TaskRecord {
    /// The task, as it was submitted or [changed](crate::Turn::change_task) last.
    pub task: Arc<Task>,
    /// When the task was submitted.
    pub submitted: UtcTime,
    /// How the task stands.
    pub state: TaskState,
    /// People's latest order for the task.
    pub order: Order,
}

impl TaskRecord {
    /// Returns the record of a task that a witness takes now. `submitted` is the time of the submission.
    pub fn new(task: Arc<Task>, submitted: UtcTime) -> Self {
        let state = TaskState {
            phase: Phase::Submitted,
            ..TaskState::open()
        };
        TaskRecord {
            task,
            submitted,
            state,
            order: Order::default(),
        }
    }

    /// Takes over what `other`, a record of the same task, knows besides: the greater state and order, and the earlier
    /// submission. Returns whether anything changed. Commutative, associative, idempotent.
    ///
    /// If two contents were submitted under one id, at most one of them is ever accepted, and that one stays. Until
    /// then a join leaves each record its own. A task that came through an earlier build gets back its name and actions.
    pub fn join(&mut self, other: &TaskRecord) -> bool {
        if !self.is_of_same_task(other) {
            let yields = !self.state.is_accepted() && other.state.is_accepted();
            if yields {
                self.clone_from(other);
            }
            return yields;
        }
        let earlier = other.submitted < self.submitted;
        let ordered = other.order > self.order;
        if earlier {
            self.submitted = other.submitted;
        }
        if ordered {
            self.order = other.order;
        }
        let completed = Task::complete(&mut self.task, &other.task);
        self.state.join(&other.state) || earlier || ordered || completed
    }

    /// Witnesses of earlier builds cannot tell two tasks apart that differ only in name or actions, so both may be
    /// accepted. They are one task then, which ends once.
    pub(crate) fn is_of_same_task(&self, other: &TaskRecord) -> bool {
        let are_accepted = self.state.is_accepted() && other.state.is_accepted();
        self.task.matches(&other.task) || (are_accepted && self.task.has_spec_of(&other.task))
    }
}
