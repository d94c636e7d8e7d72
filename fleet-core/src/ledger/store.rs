//! All that a witness knows of all tasks.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::digest::{Differences, Sums};
use super::sizes;
use super::tombstone::{TaskDigest, Tombstone};
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::Scope;
use crate::record::{TaskRecord, TaskState};
use crate::sorted::{Sort, SortedMap};
use crate::stop_result::{Results, StopResult};
use crate::task::Task;
use crate::time::Time;

/// What a witness has promised for one task: an epoch below which it takes part in nothing, and who may act on the
/// task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Promise {
    /// The highest epoch that the witness has granted or promised.
    pub epoch: Epoch,
    /// The node to which the witness has granted or promised that epoch.
    pub to: NodeId,
    /// The robot that last got a grant, and its epoch; `None` if it has given the task back. A decision under a higher
    /// epoch does not make the robot's body stop.
    pub owner: Option<(NodeId, Epoch)>,
    /// Until when the witness grants the task to no other robot.
    pub until: Time,
    /// Whether the witness has granted it since its start, and not only its journal knows of it.
    pub(super) fresh: bool,
    /// Whether another process works under the owner's name since. The former one may still act.
    pub(super) former: bool,
}

impl Promise {
    const NONE: Promise = Promise {
        epoch: Epoch::ZERO,
        to: Epoch::ZERO.issuer,
        owner: None,
        until: Time::ZERO,
        fresh: false,
        former: false,
    };

    /// Whether a robot may still act at `now`, other than `except`.
    pub(super) fn is_taken(&self, except: Option<NodeId>, now: Time) -> bool {
        let is_other = |(owner, _)| self.former || Some(owner) != except;
        self.until > now && self.owner.is_some_and(is_other)
    }

    /// Its owner acts no more.
    pub(super) fn free(&mut self) {
        (self.owner, self.until, self.former) = (None, Time::ZERO, false);
    }

    /// `robot` was heard to claim it no more. That may have been said before a grant that only the journal knows of:
    /// such a one must run out.
    pub(super) fn let_go(&mut self, robot: NodeId) {
        if self.fresh && !self.former && self.owner.is_some_and(|(owner, _)| owner == robot) {
            self.free();
        }
    }
}

/// What a witness knows of one task whose content it still keeps.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Known {
    /// The record of the task, which all witnesses share.
    pub record: TaskRecord,
    /// What this witness has promised for the task.
    pub promise: Promise,
    /// The most stops that any robot has finished; `None` if no robot is known to have begun the task.
    pub(crate) progress: Option<u32>,
    /// When it was settled here.
    pub(super) ended: Option<Time>,
    /// The bytes of the task in the journal.
    bytes: usize,
}

impl Known {
    /// The stop at which the next robot begins.
    pub(crate) fn first_stop(&self) -> u32 {
        self.progress
            .map_or(0, |stops| self.record.task.first_stop_after(stops))
    }
}

/// All that a witness knows of tasks. Of a task that ended long ago, only the end is kept.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Ledger {
    /// Boxed, because a third of the room in a map is spare.
    known: SortedMap<TaskId, Box<Known>>,
    tombstones: SortedMap<TaskId, Tombstone>,
    /// Over the tasks that are not settled.
    sums: Sums,
    /// Over the tasks that are.
    ended: u64,
    /// How many tasks that are not settled wait for each, or are of its team.
    needed: SortedMap<TaskId, u32>,
    /// Of the known tasks that have any.
    results: SortedMap<TaskId, Results>,
    /// For the tasks that are not settled: the robots that were granted them and have not given them back, each with its
    /// latest epoch.
    takers: SortedMap<TaskId, SortedMap<NodeId, Epoch>>,
    /// The sum of [`bytes_of`](Self::bytes_of) all tasks.
    bytes: usize,
}

impl Ledger {
    /// Returns what is known of `task`; `None` if its content is not kept.
    pub fn get(&self, task: TaskId) -> Option<&Known> {
        self.known.get(&task).map(|known| &**known)
    }

    /// Returns all tasks whose content is still kept, ordered by id, and what is known of them.
    pub fn iter(&self) -> impl Iterator<Item = (TaskId, &Known)> {
        self.known.iter().map(|(task, known)| (*task, &**known))
    }

    /// The records from the id `first` on, in the order of their ids.
    pub(crate) fn records_from(&self, first: TaskId) -> impl Iterator<Item = &TaskRecord> {
        self.known.range(first..).map(|(_, known)| &known.record)
    }

    /// Returns how `task` stands, also if only its end is kept; `None` if the task is not known.
    pub fn state(&self, task: TaskId) -> Option<&TaskState> {
        let known = self.known.get(&task).map(|known| &known.record.state);
        known.or_else(|| self.tombstones.get(&task).map(|tombstone| &tombstone.state))
    }

    /// Returns the number of tasks that are kept, with or without their content.
    pub fn len(&self) -> usize {
        self.known.len() + self.tombstones.len()
    }

    /// Returns whether no task is kept.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the number of tasks of which only the end is kept.
    pub fn remembered(&self) -> usize {
        self.tombstones.len()
    }

    /// The bytes that all tasks take in the journal, or will take by their ends.
    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    fn bytes_of(&self, task: TaskId) -> usize {
        let Some(Known { record, bytes, .. }) = self.get(task) else {
            return self.state(task).map_or(0, sizes::of_state);
        };
        let results: usize = self.results(task).iter().map(StopResult::size_bound).sum();
        let reserve = sizes::reserve(&record.task) * usize::from(!record.state.settled);
        bytes + sizes::of_state(&record.state) + results + reserve
    }

    /// Whether `task` is the one that ended a while ago under its id. `None` if the witness cannot tell.
    pub(crate) fn has_ended_as(&self, task: &Task) -> Option<bool> {
        Some(self.tombstones.get(&task.id())?.digest?.matches(task))
    }

    /// Whether `task` is live, and came through an earlier build that dropped its actions.
    pub(super) fn lacks_actions(&self, task: TaskId) -> bool {
        let record = self.get(task).map(|known| &known.record);
        record.is_some_and(|record| !record.state.settled && record.task.lacks_actions())
    }

    pub(crate) fn results(&self, task: TaskId) -> &[StopResult] {
        self.results.get(&task).map_or(&[], Results::as_slice)
    }

    /// Keeps the result of a stop of a known task. Returns whether it is new.
    pub(super) fn join_result(&mut self, result: &StopResult) -> bool {
        let (task, known) = (result.task(), self.known.get(&result.task()));
        known.is_some_and(|known| result.stop() < known.record.task.stops().len())
            && self.note(task, |ledger| {
                ledger.results.entry(task).or_default().join(result)
            })
    }

    /// A record, the first of its task or one with another content.
    pub(super) fn insert(&mut self, record: TaskRecord, now: Time) {
        let task = record.task.id();
        let earlier = self.known.get(&task).map(|known| (known.promise, known.progress));
        let (promise, progress) = earlier.unwrap_or((Promise::NONE, None));
        self.note(task, |ledger| {
            let ended = record.state.settled.then_some(now);
            let known = Known {
                bytes: sizes::of_entry(&record.task),
                record,
                promise,
                progress,
                ended,
            };
            ledger.known.insert(task, Box::new(known));
        });
    }

    /// Changes the record of a task, and returns whether it did.
    pub(super) fn change(
        &mut self,
        task: TaskId,
        now: Time,
        change: impl FnOnce(&mut TaskRecord) -> bool,
    ) -> bool {
        self.note(task, |ledger| {
            let Some(known) = ledger.known.get_mut(&task) else {
                return false;
            };
            let content = Arc::as_ptr(&known.record.task);
            let changed = change(&mut known.record);
            if Arc::as_ptr(&known.record.task) != content {
                known.bytes = sizes::of_entry(&known.record.task);
            }
            if known.record.state.settled {
                known.ended.get_or_insert(now);
            }
            changed
        })
    }

    /// Makes a change to `task`, and keeps the sums, the bytes and what live tasks wait for up to date.
    fn note<T>(&mut self, task: TaskId, change: impl FnOnce(&mut Self) -> T) -> T {
        let had_ended = self.has_ended(task);
        let live = |ledger: &Self| {
            let record = ledger.known.get(&task).map(|known| &known.record);
            record.filter(|record| !record.state.settled).cloned()
        };
        let (before, bytes) = (live(self), self.bytes_of(task));
        let result = change(self);
        self.bytes = self.bytes + self.bytes_of(task) - bytes;
        let after = live(self);
        if before != after {
            before.iter().for_each(|record| self.need(&record.task, false));
            after.iter().for_each(|record| self.need(&record.task, true));
            self.sums.set(task, after.as_ref());
        }
        if self.has_ended(task) {
            self.takers.remove(&task);
        }
        self.ended = match (had_ended, self.has_ended(task)) {
            (false, true) => self.ended.wrapping_add(task.scrambled()),
            (true, false) => self.ended.wrapping_sub(task.scrambled()),
            _ => self.ended,
        };
        result
    }

    pub(super) fn has_ended(&self, task: TaskId) -> bool {
        self.state(task).is_some_and(|state| state.settled)
    }

    fn need(&mut self, task: &Task, needs: bool) {
        for before in task.after().iter().chain(task.team()) {
            let count = self.needed.entry(*before).or_default();
            *count = if needs {
                *count + 1
            } else {
                count.saturating_sub(1)
            };
            if *count == 0 {
                self.needed.remove(before);
            }
        }
    }

    /// Whether a task that has not ended waits for this one, or is of its team.
    pub(super) fn is_needed(&self, task: TaskId) -> bool {
        self.needed.contains_key(&task)
    }

    /// A robot has finished this many stops of `task`. Returns whether the next robot therefore begins at a later stop.
    pub(super) fn raise_progress(&mut self, task: TaskId, stops: u32) -> bool {
        let known = self.known.get_mut(&task);
        known
            .filter(|known| known.progress < Some(stops))
            .is_some_and(|known| {
                let before = known.first_stop();
                known.progress = Some(stops);
                known.first_stop() > before
            })
    }

    pub(super) fn promise_mut(&mut self, task: TaskId) -> Option<&mut Promise> {
        self.known.get_mut(&task).map(|known| &mut known.promise)
    }

    /// The robots that were granted `task` and have not given it back, each with its latest epoch.
    pub(super) fn takers(&self, task: TaskId) -> impl Iterator<Item = (NodeId, Epoch)> + '_ {
        let takers = self.takers.get(&task).into_iter().flatten();
        takers.map(|(robot, epoch)| (*robot, *epoch))
    }

    pub(super) fn note_grant(&mut self, task: TaskId, robot: NodeId, epoch: Epoch) {
        if !self.has_ended(task) {
            self.takers.entry(task).or_default().insert(robot, epoch);
        }
    }

    /// `robot` has left `task` undone, and never goes on with it under `epoch` or an earlier one.
    pub(super) fn note_return(&mut self, task: TaskId, robot: NodeId, epoch: Epoch) {
        if let Some(takers) = self.takers.get_mut(&task) {
            takers.retain(|taker, taken| *taker != robot || *taken > epoch);
            if takers.is_empty() {
                self.takers.remove(&task);
            }
        }
    }

    pub(super) fn promises_mut(&mut self) -> impl Iterator<Item = &mut Promise> {
        self.known.values_mut().map(|known| &mut known.promise)
    }

    pub(super) fn sum(&self, scope: Scope) -> u64 {
        self.sums.sum(scope)
    }

    /// Compares the live tasks with those of another witness.
    pub(super) fn compare(&self, theirs: &[(Scope, u64)], most: usize) -> Differences {
        self.sums.compare(theirs, most)
    }

    pub(super) fn live_records(&self, scope: Scope) -> impl Iterator<Item = &TaskRecord> + '_ {
        let record = |task| self.known.get(&task).map(|known| &known.record);
        self.sums.tasks(scope).filter_map(record)
    }

    /// Keeps of a task only how it ended, and its digest if the content was there. `state` must be settled.
    pub(super) fn leave_tombstone(&mut self, task: TaskId, state: TaskState) {
        self.note(task, |ledger| {
            ledger.results.remove(&task);
            let known = ledger.known.remove(&task);
            let digest = known.map(|known| TaskDigest::of(&known.record.task));
            let tombstone = Tombstone {
                state,
                is_agreed: false,
                digest,
            };
            ledger.tombstones.entry(task).or_insert(tombstone);
        });
    }

    /// Gives the tombstone of `task`, if there is one, the digest that the journal has.
    pub(super) fn restore_digest(&mut self, task: TaskId, digest: TaskDigest) {
        if let Some(tombstone) = self.tombstones.get_mut(&task) {
            tombstone.digest = Some(digest);
        }
    }

    pub(super) fn forget(&mut self, task: TaskId) {
        self.note(task, |ledger| drop(ledger.tombstones.remove(&task)));
    }

    /// A sum over the tasks that have ended and are remembered.
    pub(super) fn ended(&self) -> u64 {
        self.ended
    }

    pub(super) fn tombstone(&self, task: TaskId) -> Option<&Tombstone> {
        self.tombstones.get(&task)
    }

    pub(super) fn note_agreement(&mut self, task: TaskId) {
        if let Some(tombstone) = self.tombstones.get_mut(&task) {
            tombstone.is_agreed = true;
        }
    }

    /// The tasks after `after`, by id, with and without content, `limit` at most.
    pub(super) fn after(&self, after: Option<TaskId>, limit: usize) -> (Vec<TaskId>, bool) {
        use core::ops::Bound::{Excluded, Unbounded};
        let from = || (after.map_or(Unbounded, Excluded), Unbounded);
        let known = self.known.range(from()).map(|(task, _)| *task).take(limit + 1);
        let tombstones = self
            .tombstones
            .range(from())
            .map(|(task, _)| *task)
            .take(limit + 1);
        let mut tasks: Vec<TaskId> = known.chain(tombstones).collect();
        tasks.order();
        let more = tasks.len() > limit;
        tasks.truncate(limit);
        (tasks, more)
    }
}
