//! What has become of an order.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::refusal::{ChargeError, Refusal};
use crate::halt::Halt;
use crate::ids::{RobotId, TaskId};
use crate::ledger::Commitment;
use crate::record::Phase;
use crate::task::Task;

/// How far an order has come at one witness.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Progress {
    /// What happens next.
    pub stage: Stage,
    /// What the order has done so far.
    pub outcome: Outcome,
    /// Whether this very call has completed the commands, or has refused one. That is the time to write an audit.
    pub is_new: bool,
    /// Whether the outcome is that of another [attempt](super::Order::attempt).
    pub is_repeated: bool,
}

/// The stage of an order. Give the order again in each stage but [`Done`](Self::Done).
// Frames carry this enum, so new variants come last.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Stage {
    /// The node is no witness, or does not know the fleet's tasks yet.
    NotReady,
    /// Only the leader carries this order out.
    NotLeading,
    /// A majority has yet to store the receipt or the effect.
    Waiting,
    /// The node cannot carry the order out now. The outcome's refusal says why, and is not stored.
    Hindered,
    /// The application is to carry the order out, and then to call [`finish_order`](crate::Node::finish_order).
    Act,
    /// The order is in force, and a majority is about to store that.
    InForce,
    /// The order is in force, and the witness hears no majority.
    Alone,
    /// The outcome is final.
    Done,
}

/// What an order has done. Receipts store it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Outcome {
    /// Why the node has refused a command.
    pub refusal: Option<Refusal>,
    /// The robots that the order is for, as far as the witness knew them. Other halts may still cover a resumed one.
    pub robots: Vec<RobotId>,
    /// What has become of its tasks. A pause lists only those that it has refused.
    pub tasks: Vec<(TaskId, TaskOutcome)>,
    /// The halt that it has given.
    pub given: Option<Halt>,
    /// The halts that it has ended, wholly or for some robots.
    pub ended: Vec<Halt>,
    /// What the application has [answered](crate::Node::finish_order).
    pub answer: Vec<u8>,
    /// The loads that it has cleared or sent elsewhere, or that its reopened tasks leave behind.
    pub loads: Vec<Commitment>,
    /// The resources that it has freed.
    pub resources: Vec<String>,
    /// The robots that do not go to charge.
    pub not_charging: Vec<(RobotId, ChargeError)>,
}

/// What has become of one task of an order. Receipts store this enum: new variants come last.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TaskOutcome {
    /// The witness has taken the command, and a majority has yet to confirm it.
    Pending,
    /// A majority has the submitted task.
    Accepted,
    /// This witness has other content under the id, and neither is accepted yet. Submit the task again later.
    Contested,
    /// The task has ended so. A submitted one had ended before.
    Ended(Phase),
    /// The task has this content now.
    Changed(Box<Task>),
    /// Other robots may have the task.
    Reopened,
    /// The command was refused for this task, and has gone on with the others.
    Refused(Refusal),
}

impl Outcome {
    /// Returns the tasks that are [pending](TaskOutcome::Pending).
    pub fn pending_tasks(&self) -> impl Iterator<Item = TaskId> {
        let pending = self
            .tasks
            .iter()
            .filter(|(_, outcome)| *outcome == TaskOutcome::Pending);
        pending.map(|(task, _)| *task)
    }
}

impl From<Refusal> for Outcome {
    fn from(refusal: Refusal) -> Self {
        Outcome {
            refusal: Some(refusal),
            ..Outcome::default()
        }
    }
}

impl From<Stage> for Progress {
    fn from(stage: Stage) -> Self {
        Progress {
            stage,
            outcome: Outcome::default(),
            is_new: false,
            is_repeated: false,
        }
    }
}
