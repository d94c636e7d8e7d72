//! What people, robots and other witnesses tell a witness of tasks, and the leases that it grants.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::witness::Standing;
use super::{Entry, Said, Witness};
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::{News, Refusal};
use crate::planted::{self, Bug};
use crate::record::{Order, Phase, TaskRecord, TaskState};
use crate::task::{Assurance, Task};
use crate::time::{Time, UtcTime};

impl Witness {
    /// Called first with the time of every call.
    pub(super) fn begin(&mut self, now: Time) {
        if self.born.is_none() {
            self.start(now);
        }
        self.see_standing(now);
    }

    fn start(&mut self, now: Time) {
        (self.born, self.changed_at) = (Some(now), now);
        self.uptime.begin(now);
        self.peers.begin(now, self.standing != Standing::Doubtful);
        let guard = self.guard();
        let alone = self.peers.ids().is_empty();
        if let Some(recovery) = &mut self.recovery {
            recovery.until = now + guard;
            recovery.has_memory = alone; // there is nobody to ask
            self.counts_on_robots |= alone;
            self.store(Entry::Lost);
        }
        if planted::is(Bug::NoRestartGrace) {
            self.recovery = None;
        }
        // What a journal says was granted may have been granted, or renewed, a moment ago.
        for promise in self
            .ledger
            .promises_mut()
            .filter(|promise| promise.owner.is_some())
        {
            promise.until = now + guard;
        }
        self.stir_all(now);
        let tasks = self.ledger.iter().map(|(task, _)| task);
        let incomplete: Vec<TaskId> = tasks.filter(|task| self.ledger.lacks_actions(*task)).collect();
        self.missing.extend(incomplete);
    }

    fn guard(&self) -> Duration {
        if planted::is(Bug::NoDriftMargin) {
            self.rules.lease.length()
        } else {
            self.rules.lease.guard()
        }
    }

    /// Takes a new task, submitted at the time `utc`. The task is [`Open`](Phase::Open) when a majority of the
    /// witnesses has written it down. Does nothing if the id is known.
    pub fn submit(&mut self, task: Arc<Task>, utc: UtcTime, now: Time) {
        self.begin(now);
        let record = TaskRecord::new(task, utc);
        let task = record.task.id();
        if self.ledger.state(task).is_none() {
            self.insert(record, now);
            self.stir(task, now, true);
        }
    }

    /// Takes people's order to pause a task (`paused`) or to resume it, and tells the other witnesses.
    pub fn order(&mut self, task: TaskId, paused: bool, utc: UtcTime, now: Time) {
        let by = Some(self.me);
        self.change_order(task, now, |order| Order {
            number: Order::number_after(order.number, utc),
            by,
            paused,
            ..order
        });
    }

    /// Takes people's order to cancel a task, and tells the other witnesses. The leader decides that the task ends.
    pub fn call_off(&mut self, task: TaskId, now: Time) {
        self.change_order(task, now, |order| Order {
            cancelled: true,
            number: order.number.saturating_add(1),
            ..order
        });
    }

    /// Takes over people's order for a task as another node knows it, if that is later than the order known here.
    pub fn learn_order(&mut self, task: TaskId, order: Order, now: Time) {
        self.begin(now);
        self.change(task, now, |record| {
            let later = order > record.order;
            if later {
                record.order = order;
            }
            later
        });
    }

    fn change_order(&mut self, task: TaskId, now: Time, change: impl FnOnce(Order) -> Order) {
        self.begin(now);
        self.change(task, now, |record| {
            record.order = change(record.order);
            true
        });
        self.push(task, false);
    }

    /// Handles the claim of `robot` to `task` under `epoch`: grants it, or renews the grant.
    ///
    /// # Errors
    /// If the witness does not grant the claim: see [`Refusal`].
    pub fn claim(&mut self, robot: NodeId, task: TaskId, epoch: Epoch, now: Time) -> Result<(), Refusal> {
        self.begin(now);
        if !self.grants(now) {
            // A task that nobody here knows is one that it can be told so at once, if there is nobody to ask.
            let unknown = self.is_ready() && self.ledger.state(task).is_none();
            return Err(if unknown { Refusal::Unknown } else { Refusal::Later });
        }
        let guard = self.guard();
        let Some(known) = self.ledger.get(task) else {
            let ended = self.ledger.state(task).is_some();
            return Err(if ended { Refusal::Ended } else { Refusal::Unknown });
        };
        let (state, promise) = (&known.record.state, known.promise);
        if state.phase.is_terminal() {
            return Err(Refusal::Ended);
        }
        if !state.is_accepted() {
            return Err(Refusal::Later);
        }
        let again = promise.epoch == epoch && promise.owner == Some((robot, epoch)) && !promise.former;
        // After the loss of all memory epochs begin anew, until a robot tells of a later one: it holds for all.
        let again = again && !(self.counts_on_robots && epoch < state.epoch);
        let reused = planted::is(Bug::EpochReuse) && promise.epoch == epoch;
        if !again && !reused && (epoch <= promise.epoch || epoch < state.epoch) {
            return Err(Refusal::Stale(promise.epoch.max(state.epoch)));
        }
        if !reused && promise.is_taken(Some(robot), now) {
            return Err(Refusal::Taken(promise.epoch));
        }
        self.promise(task, epoch, robot, Some(now + guard));
        Ok(())
    }

    /// Promises, and writes it down if it is new; as a lease, if `until` some moment.
    pub(super) fn promise(&mut self, task: TaskId, epoch: Epoch, to: NodeId, until: Option<Time>) {
        let Some(promise) = self.ledger.promise_mut(task) else {
            return;
        };
        let (before, lease) = (*promise, until.is_some());
        (promise.epoch, promise.to) = (epoch, to);
        if let Some(until) = until {
            (promise.owner, promise.until) = (Some((to, epoch)), until);
            (promise.fresh, promise.former) = (true, false);
        }
        let after = *promise;
        if lease {
            self.ledger.note_grant(task, to, epoch);
        }
        if (before.epoch, before.to, before.owner) != (after.epoch, after.to, after.owner) {
            self.store(Entry::Promise {
                task,
                epoch,
                to,
                lease,
            });
        }
    }

    /// Ends the grant of `task` to `robot` under `epoch`, because the robot has withdrawn its claim.
    pub fn release(&mut self, robot: NodeId, task: TaskId, epoch: Epoch) {
        if let Some(promise) = self.ledger.promise_mut(task)
            && promise.owner == Some((robot, epoch))
        {
            promise.free();
        }
    }

    /// Ends the grant of `task` to `robot`, because the robot has stopped claiming it without a message. A grant from
    /// before this witness's own start has to run out.
    pub fn abandon(&mut self, robot: NodeId, task: TaskId) {
        if let Some(promise) = self.ledger.promise_mut(task) {
            promise.let_go(robot);
        }
    }

    /// Ends all grants to `robot`, because it has restarted and claims nothing. Grants from before this witness's own
    /// start have to run out.
    pub fn restarted(&mut self, robot: NodeId) {
        self.ledger
            .promises_mut()
            .for_each(|promise| promise.let_go(robot));
    }

    /// Another process works under the name of `robot`. What the former one was granted runs out by itself: it may be
    /// cut off, and still at work.
    pub(crate) fn replaced(&mut self, robot: NodeId) {
        if planted::is(Bug::NoReplacementGrace) {
            return self.restarted(robot);
        }
        let promises = self.ledger.promises_mut();
        promises
            .filter(|promise| promise.owner.is_some_and(|(owner, _)| owner == robot))
            .for_each(|promise| promise.former = true);
    }

    /// Notes that `robot` owns `task` under `epoch`, by the grants of a majority. `stops` is how many stops it has
    /// finished; `None` if it has not begun.
    pub fn holds(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, stops: Option<u32>, now: Time) {
        // Finished work is a fact, even if the task has a later owner.
        stops
            .into_iter()
            .for_each(|stops| self.note_progress(task, stops));
        let phase = stops.map_or(Phase::Held, Phase::Running);
        self.said(robot, task, epoch, phase, now);
    }

    /// Takes final news of `robot` on a task that it owned under `epoch`.
    pub fn report(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, news: &News, now: Time) -> Said {
        self.begin(now);
        if !self.is_ready() {
            return Said::Unheard;
        }
        let Some(known) = self.ledger.get(task) else {
            let ended = self.ledger.state(task).is_some();
            return if ended { Said::Kept } else { Said::Unknown };
        };
        if known.record.state.phase.is_terminal() && known.record.state.epoch >= epoch {
            return Said::Kept;
        }
        // A robot that is cut off begins such a task without a grant, so its news does not show that a majority has it.
        if !known.record.state.is_accepted() && known.record.task.assurance() == Assurance::BestEffort {
            return Said::Unheard;
        }
        let done = *news == News::Done;
        // Of a record with a higher epoch the end would be lost, also where the promise is: it may have been forgotten.
        if done && epoch < known.promise.epoch.max(known.record.state.epoch) {
            return Said::Late;
        }
        let state = &known.record.state;
        let failed = matches!(news, News::Failed(_));
        let again = (state.epoch, &state.phase) == (epoch, &Phase::Open);
        let failed = u32::from(failed && !again && epoch >= state.epoch);
        let failures = state.failures.saturating_add(failed);
        let state = TaskState {
            settled: false,
            epoch,
            phase: if done { Phase::Done } else { Phase::Open },
            failures,
            robot: done.then_some(robot),
        };
        self.release(robot.node(), task, epoch);
        if !done {
            self.ledger.note_return(task, robot.node(), epoch);
        }
        self.change(task, now, |record| record.state.join(&state));
        Said::Kept
    }

    fn said(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, phase: Phase, now: Time) {
        self.begin(now);
        let state = |record: &TaskRecord| TaskState {
            settled: false,
            epoch,
            phase: phase.clone(),
            failures: record.state.failures,
            robot: Some(robot),
        };
        self.change(task, now, |record| {
            let state = state(record);
            record.state.is_accepted() && record.state.join(&state)
        });
    }

    fn insert(&mut self, record: TaskRecord, now: Time) {
        let (task, after) = (record.task.id(), record.state.clone());
        self.store(Entry::Record(record.clone()));
        if after.settled {
            self.note_end(task, now);
        }
        self.ledger.insert(record, now);
        if let Phase::Running(stops) = after.phase {
            self.note_progress(task, stops);
        }
        self.miss_actions(task);
        self.changed(task, None, after);
    }

    /// Joins a record that another witness has, as far as what was promised here allows.
    pub(super) fn join(&mut self, other: &TaskRecord, now: Time) {
        let known = self.ledger.get(other.task.id());
        self.join_from(known.map_or(Epoch::ZERO, |known| known.promise.epoch), other, now);
    }

    /// Joins a record that another witness has, but no unsettled end under an epoch below `min_epoch`.
    pub(super) fn join_from(&mut self, min_epoch: Epoch, other: &TaskRecord, now: Time) {
        let task = other.task.id();
        let Some(known) = self.ledger.get(task) else {
            if self.ledger.state(task).is_none() && self.has_room() {
                self.insert(other.clone(), now);
                self.stir(task, now, false);
            }
            return;
        };
        let mine = &known.record;
        if !mine.is_of_same_task(other) {
            let stays = mine.state.is_accepted() || !other.state.is_accepted();
            self.note_conflict(task);
            if stays {
                return;
            }
        }
        let barred = other.state.phase.is_terminal() && !other.state.settled && other.state.epoch < min_epoch;
        if barred {
            return;
        }
        self.change(task, now, |record| record.join(other));
    }
}
