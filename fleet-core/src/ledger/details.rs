//! What a witness keeps of a task beyond what earlier builds know: its name, its actions, and its results.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Entry, Witness};
use crate::ids::TaskId;
use crate::message::Between;
use crate::record::TaskRecord;
use crate::stop_result::StopResult;
use crate::task::Task;
use crate::time::Time;

/// The most bytes of a record in a frame, without its task and its results.
const STATE: usize = 256;

impl Witness {
    /// Messages with records keep to frames of this many bytes from now on.
    pub(crate) const fn set_frame_limit(&mut self, bytes: usize) {
        self.frame = bytes;
    }

    /// Keeps `result` with its task, and writes it down if it is new.
    pub(crate) fn keep_result(&mut self, result: &StopResult) {
        if self.ledger.join_result(result) {
            self.store(Entry::Result(result.clone()));
        }
    }

    /// The results that go along with `message`. So whoever learns of an end learns them too.
    pub(crate) fn results_for(&self, message: &Between) -> Vec<StopResult> {
        let of = |task: TaskId| self.ledger.results(task).iter().cloned();
        match message {
            Between::Records { records, .. } => records.iter().flat_map(|one| of(one.task.id())).collect(),
            Between::Memory { records, .. } => records.iter().flat_map(|one| of(one.0.task.id())).collect(),
            Between::Ended(ended) => ended.iter().flat_map(|(task, _)| of(*task)).collect(),
            _ => Vec::new(),
        }
    }

    /// People have submitted a known task again. It had come through an earlier build, without its details.
    pub(crate) fn complete(&mut self, task: Task, now: Time) {
        let id = task.id();
        self.change(id, now, |record| {
            Task::complete(&mut record.task, &Arc::new(task))
        });
        self.push(id, false);
    }

    /// The live tasks with a name or actions. Sums do not cover those, so that earlier builds come to the same sums.
    pub(super) fn detailed_records(&self) -> Vec<TaskRecord> {
        let records = self.ledger.iter().map(|(_, known)| &known.record);
        let detailed = records.filter(|record| !record.state.settled && record.task.has_details());
        detailed.cloned().collect()
    }

    /// How many of `tasks`, from the first on, fit into one message with their results. That is at least one.
    pub(super) fn fitting(&self, tasks: impl Iterator<Item = TaskId>) -> usize {
        let size = |task| {
            let content = self.ledger.get(task).map(|known| known.record.task.size_bound());
            let results = self.ledger.results(task).iter().map(StopResult::size_bound);
            STATE + content.unwrap_or(0) + results.sum::<usize>()
        };
        let totals = tasks.take(self.rules.batch).scan(0, |total, task| {
            *total += size(task);
            Some(*total)
        });
        totals.take_while(|total| *total <= self.frame).count().max(1)
    }
}
