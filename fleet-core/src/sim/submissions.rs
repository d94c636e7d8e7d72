//! What people remember of the tasks that they have submitted.

use super::world::{Sim, SimEvent};
use crate::ids::TaskId;
use crate::sorted::SortedMap;
use crate::task::{Task, TaskSpec};

/// One task that is being submitted.
#[derive(Debug)]
pub(super) struct Submission {
    pub(super) task: Task,
    pub(super) tries: u32,
    /// Whether any witness has taken it: then it may be accepted at any time.
    pub(super) taken: bool,
}

/// Tasks that were submitted and not acknowledged.
#[derive(Debug, Default)]
pub(super) struct Client {
    pub(super) waiting: SortedMap<TaskId, Submission>,
    /// Those that were acknowledged and have not ended, as far as people know.
    accepted: SortedMap<TaskId, Task>,
}

impl Client {
    pub(super) fn acknowledged(&mut self, task: TaskId) {
        if let Some(submission) = self.waiting.remove(&task) {
            self.accepted.insert(task, submission.task);
        }
    }

    fn ended(&mut self, task: TaskId) {
        self.accepted.remove(&task);
    }
}

impl Sim {
    /// A task has ended, or was never taken.
    pub(super) fn ended(&mut self, task: TaskId) {
        self.client.ended(task);
        if self.live.remove(&task) && self.pool && !self.coming.is_empty() {
            self.agenda.enter(self.now, SimEvent::Submit);
        }
    }

    /// The only witness has lost its memory and learnt what robots know: people submit again what it does not know.
    pub(super) fn submit_lost(&mut self, witness: usize) {
        if self.config.witnesses.len() > 1 {
            return;
        }
        let node = &self.slots[witness].node;
        let accepted = std::mem::take(&mut self.client.accepted);
        let (known, lost): (SortedMap<_, _>, SortedMap<_, _>) = accepted
            .into_iter()
            .partition(|(task, _)| node.record(*task).is_some());
        self.client.accepted = known;
        for (id, task) in lost {
            let mut spec = TaskSpec::from(task.clone());
            // What has ended is not submitted again, and this witness does not know of it.
            spec.after.retain(|before| self.live.contains(before));
            let Ok(task) = task.with_spec(spec) else { continue };
            let (tries, taken) = (0, true);
            self.client.waiting.insert(id, Submission { task, tries, taken });
            self.agenda.enter(self.now, SimEvent::SubmitAgain(id));
        }
    }
}
