//! The receipts of orders in format 2. The programs kept format 1 themselves, under another name.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Deserialize;

use super::task::{OldCommitment, OldTask};
use crate::bytes::{decode, encode};
use crate::halt::Halt;
use crate::ids::{RobotId, TaskId};
use crate::orders::receipts::Receipts;
use crate::orders::{ChargeError, Outcome, Refusal, TaskOutcome};
use crate::record::Phase;

#[derive(Deserialize)]
struct OldOutcome {
    refusal: Option<Refusal>,
    robots: Vec<RobotId>,
    tasks: Vec<(TaskId, OldTaskOutcome)>,
    given: Option<Halt>,
    ended: Vec<Halt>,
    answer: Vec<u8>,
    loads: Vec<OldCommitment>,
    resources: Vec<String>,
    not_charging: Vec<(RobotId, ChargeError)>,
}

#[derive(Deserialize)]
enum OldTaskOutcome {
    Pending,
    Accepted,
    Contested,
    Ended(Phase),
    Changed(Box<OldTask>),
    Reopened,
    Refused(Refusal),
}

impl OldOutcome {
    fn convert(self) -> Option<Outcome> {
        let tasks = self
            .tasks
            .into_iter()
            .map(|(task, outcome)| Some((task, outcome.convert()?)));
        Some(Outcome {
            refusal: self.refusal,
            robots: self.robots,
            tasks: tasks.collect::<Option<_>>()?,
            given: self.given,
            ended: self.ended,
            answer: self.answer,
            loads: self.loads.into_iter().map(OldCommitment::convert).collect(),
            resources: self.resources,
            not_charging: self.not_charging,
        })
    }
}

impl OldTaskOutcome {
    fn convert(self) -> Option<TaskOutcome> {
        Some(match self {
            OldTaskOutcome::Pending => TaskOutcome::Pending,
            OldTaskOutcome::Accepted => TaskOutcome::Accepted,
            OldTaskOutcome::Contested => TaskOutcome::Contested,
            OldTaskOutcome::Ended(phase) => TaskOutcome::Ended(phase),
            OldTaskOutcome::Changed(task) => TaskOutcome::Changed(task.convert()?.into()),
            OldTaskOutcome::Reopened => TaskOutcome::Reopened,
            OldTaskOutcome::Refused(refusal) => TaskOutcome::Refused(refusal),
        })
    }
}

/// Reads the receipts in `document`, if that has format 2.
pub(crate) fn receipts_2(document: &[u8]) -> Option<Receipts> {
    let mut receipts: Receipts = decode(document.strip_prefix(&[2])?)?;
    for bytes in receipts.outcomes_mut() {
        let outcome = decode(bytes).and_then(OldOutcome::convert);
        *bytes = outcome.map(|outcome| encode(&outcome)).unwrap_or_default();
    }
    Some(receipts)
}
