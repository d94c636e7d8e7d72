//! How the robot's tasks ended. The robot repeats such news until a majority of the witnesses has noted it.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::tasks::Held;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Heard, News, Refusal};
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::sorted::{SortedMap, SortedSet};
use crate::stop_result::{Results, StopResult};
use crate::task::Task;

/// The most bytes that a result takes in a frame, beside its text.
const RESULT_HEAD: usize = 64;
/// Tasks that a robot remembers to have finished.
const DONE: usize = 256;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct FinalNews {
    /// What no majority of witnesses has noted.
    pending: SortedMap<TaskId, Pending>,
    /// Tasks that the robot finished, the latest last.
    done: VecDeque<(TaskId, Epoch)>,
    /// What it failed at since its strategy last asked.
    failed: Vec<TaskId>,
    /// Of the tasks that the robot has, and of those with pending news.
    results: SortedMap<TaskId, Results>,
}

/// Final news, and who has answered to it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Pending {
    /// The task, for witnesses that have lost their memory.
    task: Arc<Task>,
    epoch: Epoch,
    news: News,
    /// How many stops are finished.
    stops_done: u32,
    noted: SortedSet<NodeId>,
    /// Witnesses that know no such task.
    unknown: SortedSet<NodeId>,
}

impl FinalNews {
    /// What a robot keeps when it begins anew: which tasks it has finished.
    pub(super) fn anew(&self) -> Self {
        FinalNews {
            done: self.done.clone(),
            ..FinalNews::default()
        }
    }

    pub(super) fn add(&mut self, held: &Held, news: News) {
        let (task, epoch) = (held.id(), held.epoch());
        match news {
            News::Done => {
                if self.done.len() >= DONE {
                    self.done.pop_front();
                }
                self.done.push_back((task, epoch));
            }
            News::Failed(_) => self.failed.push(task),
            _ => {}
        }
        if !planted::is(Bug::DoneOnce) {
            let pending = Pending {
                task: held.task().clone(),
                epoch,
                news,
                stops_done: held.finished(),
                noted: SortedSet::new(),
                unknown: SortedSet::new(),
            };
            self.pending.insert(task, pending);
        }
    }

    /// The robot has taken the task again, so the end of its last ownership is no news any more.
    pub(super) fn withdraw(&mut self, task: TaskId) {
        self.pending.remove(&task);
    }

    pub(super) fn withdraw_all(&mut self) {
        self.pending.clear();
    }

    /// Counts what the answer to a heartbeat says of the news.
    pub(super) fn count_answer(&mut self, from: NodeId, heard: &Heard, quorum: &Quorum) {
        for (task, .., refusal) in &heard.refused {
            if *refusal == Refusal::Unknown {
                self.count_unknown(from, *task, quorum);
            }
        }
        for (task, epoch) in &heard.noted {
            self.count_noted(from, *task, *epoch, quorum);
        }
    }

    pub(super) fn count_noted(&mut self, from: NodeId, task: TaskId, epoch: Epoch, quorum: &Quorum) {
        let Some(told) = self.pending.get_mut(&task).filter(|told| told.epoch <= epoch) else {
            return;
        };
        told.noted.insert(from);
        if quorum.is_majority(|node| told.noted.contains(&node)) {
            self.pending.remove(&task);
        }
    }

    /// A witness does not know the task. If most do not, nobody is to be told.
    fn count_unknown(&mut self, from: NodeId, task: TaskId, quorum: &Quorum) {
        let Some(told) = self.pending.get_mut(&task) else {
            return;
        };
        told.unknown.insert(from);
        if quorum.is_majority(|node| told.unknown.contains(&node)) {
            self.pending.remove(&task);
        }
    }

    pub(super) fn is_all_noted(&self) -> bool {
        self.pending.is_empty()
    }

    pub(super) fn pending(&self) -> impl Iterator<Item = (&Arc<Task>, Epoch, &News)> {
        self.pending
            .values()
            .map(|told| (&told.task, told.epoch, &told.news))
    }

    /// How far the robot has come with the tasks that it has left half done. It may have been cut off when it reported that.
    pub(super) fn progress(&self) -> impl Iterator<Item = (TaskId, Epoch, News)> {
        let is_half_done =
            |told: &&Pending| told.stops_done > 0 && told.news != News::Done && told.task.resumes();
        let half_done = self.pending.values().filter(is_half_done);
        half_done.map(|told| (told.task.id(), told.epoch, News::Progress(told.stops_done)))
    }

    pub(super) fn pending_of(&self, task: TaskId) -> Option<(Epoch, &News)> {
        self.pending.get(&task).map(|told| (told.epoch, &told.news))
    }

    /// The tasks that the robot finished, the latest first.
    pub(super) fn done(&self) -> impl Iterator<Item = (TaskId, Epoch)> {
        self.done.iter().rev().copied()
    }

    pub(super) fn add_result(&mut self, result: &StopResult) {
        self.results.entry(result.task()).or_default().join(result);
    }

    /// What goes along with each report on `task`.
    pub(super) fn results_of(&self, task: TaskId) -> Vec<StopResult> {
        let results = self.results.get(&task);
        results.map_or_else(Vec::new, |results| results.as_slice().to_vec())
    }

    /// What goes along with the commitments to `tasks`: as many results as fit into `bytes`, the latest of each task first.
    pub(super) fn latest_results(
        &self,
        tasks: impl Iterator<Item = TaskId>,
        mut bytes: usize,
    ) -> Vec<StopResult> {
        let all = tasks.flat_map(|task| self.results_of(task).into_iter().rev());
        let fits = |result: &StopResult| {
            let left = bytes.checked_sub(result.text().len() + RESULT_HEAD);
            left.inspect(|left| bytes = *left).is_some()
        };
        all.filter(fits).collect()
    }

    /// What goes along with the pending news in a heartbeat.
    pub(super) fn pending_results(&self) -> Vec<StopResult> {
        self.pending
            .keys()
            .flat_map(|task| self.results_of(*task))
            .collect()
    }

    /// Forgets the results of the tasks that the robot has nothing more to say of.
    pub(super) fn forget_results(&mut self, is_held: impl Fn(TaskId) -> bool) {
        self.results
            .retain(|task, _| is_held(*task) || self.pending.contains_key(task));
    }

    pub(super) fn take_failures(&mut self) -> Vec<TaskId> {
        core::mem::take(&mut self.failed)
    }
}
