//! The messages between witnesses.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{Drain, Refusal};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::record::{TaskRecord, TaskState};

/// What witnesses tell each other.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Between {
    /// A sign of life with a sum over all live tasks; or an answer with sums over parts of them.
    Digest(Digest),
    /// Records of tasks, which the receiver [joins](TaskRecord::join) with its own.
    Records {
        /// The records.
        records: Vec<TaskRecord>,
        /// If set, `records` has all live tasks of this part that the sender knows.
        scope: Option<Scope>,
        /// Whether the receiver has to answer with its own records of these tasks, and of others in `scope`.
        echo: bool,
    },
    /// The sender asks how these tasks stand.
    Ask(Vec<TaskId>),
    /// Tasks whose end is settled, and how they ended.
    Ended(Vec<(TaskId, TaskState)>),
    /// A witness wants to decide how a task goes on. It asks the receiver to promise nothing below this epoch any more.
    Prepare {
        /// The task to decide on.
        task: TaskId,
        /// The epoch of the decision.
        epoch: Epoch,
        /// Whether the decision ends the task. Then the receiver may promise even if a robot may still act on the task.
        end: bool,
    },
    /// The answer to [`Prepare`](Between::Prepare).
    Prepared {
        /// The task to decide on.
        task: TaskId,
        /// The epoch of the decision.
        epoch: Epoch,
        /// `Ok` if the receiver promises, with the end that it had stored before, if any. Otherwise, why it does not.
        promise: Result<Option<TaskState>, Refusal>,
    },
    /// People's latest orders to robots to leave service or to return: the robot, the order's number, and the way to
    /// leave. `None` means normal service.
    Drains(Vec<(RobotId, u64, Option<Drain>)>),
    /// A witness has lost its memory, and asks what the receiver knows of the tasks after `after`.
    Recover {
        /// The restart count of the witness that asks.
        boot: u32,
        /// The last task that the receiver has told it of; `None` at first.
        after: Option<TaskId>,
    },
    /// The answer to [`Recover`](Between::Recover): the next tasks, ordered by id.
    Memory {
        /// The restart count of the witness that asked.
        boot: u32,
        /// The same task as in the question.
        after: Option<TaskId>,
        /// Records of tasks whose content is still kept, each with the highest epoch that was promised.
        records: Vec<(TaskRecord, Epoch)>,
        /// Those of them that a robot has begun, each with the number of its finished stops.
        progress: Vec<(TaskId, u32)>,
        /// Tasks of which only the end is kept, and how they ended.
        ended: Vec<(TaskId, TaskState)>,
        /// Whether more tasks follow.
        more: bool,
        /// Whether the witness that answers has its own memory.
        ready: bool,
    },
    /// A witness asks which tasks have ended at the receiver, from a certain number on.
    Since {
        /// The receiver's restart count; the numbers begin anew with each start.
        boot: u32,
        /// The number of the first task that the sender asks for.
        from: u32,
    },
    /// The answer to [`Since`](Between::Since): tasks whose end is settled.
    Settled {
        /// The sender's restart count.
        boot: u32,
        /// The number of the first of these tasks.
        from: u32,
        /// The tasks, in the order in which their ends were settled at the sender.
        tasks: Vec<TaskId>,
    },
}

/// A witness's sign of life, which also shows whether two witnesses know the same.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Digest {
    /// The witness's restart count.
    pub boot: u32,
    /// The number of this sign of life, counted from that start; 0 if this is an answer and no sign of life.
    pub number: u32,
    /// The last sign of life that the witness got from the receiver: restart count and number.
    pub echo: (u32, u32),
    /// Whether the witness has its memory. Without it, it does not grant, promise or lead.
    pub ready: bool,
    /// How many tasks have ended at the witness since its start, and a sum over the ended tasks that it remembers.
    pub ended: (u32, u64),
    /// Parts of all tasks, each with a sum over the witness's live tasks there.
    pub sums: Vec<(Scope, u64)>,
}

/// A part of all tasks: those whose scrambled ids begin with the same bits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Scope {
    /// The number of these bits, divided by four: from 0, which stands for all tasks, to 4.
    pub depth: u8,
    /// These bits, as the highest ones of a number whose other bits are zero.
    pub prefix: u64,
}
