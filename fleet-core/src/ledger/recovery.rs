//! Getting back a memory that was lost.

use alloc::vec::Vec;

use super::contest::favourite;
use super::{Entry, Witness};
use crate::epoch::Epoch;
use crate::identity::Forming;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::Between;
use crate::record::{Phase, TaskRecord, TaskState};
use crate::sorted::SortedMap;
use crate::time::Time;

/// Getting back what the witness knew before it was restarted.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Recovery {
    /// Leases from before the restart may run until then.
    pub(super) until: Time,
    pub(super) has_memory: bool,
    /// Whether it may count on robots to tell what they know.
    pub(super) asks_robots: bool,
    /// Whether it is new in its seat, so that no vote of an earlier start can be under way.
    is_newcomer: bool,
    /// What the fleet's identity lets it go by. `None` in a fleet that cannot tell whether it has worked before.
    forming: Option<Forming>,
    /// What robots have told, in case most witnesses remember nothing.
    recalled: SortedMap<TaskId, TaskRecord>,
    /// What each of the others has under the ids of the tasks that are not accepted.
    votes: SortedMap<TaskId, SortedMap<NodeId, TaskRecord>>,
    /// How far each of the others has told its tasks.
    told: SortedMap<NodeId, TaskId>,
    /// Who has told all, and whether that one had its own memory.
    complete: SortedMap<NodeId, bool>,
}

impl Witness {
    /// Asks the others for their memory; not before the leases from before the restart have run out. Until then what
    /// this witness said before may still become part of a majority, which those who are asked may not know yet.
    pub(super) fn ask_for_memory(&mut self, now: Time) {
        let boot = self.boot;
        let Some(recovery) = self.recovery.clone().filter(|recovery| recovery.until <= now) else {
            return;
        };
        self.finish_recovery(now);
        for peer in self.peers.ids() {
            if !recovery.complete.contains_key(&peer) {
                let after = recovery.told.get(&peer).copied();
                self.send(peer, Between::Recover { boot, after });
            }
        }
    }

    /// Nobody knows whether this witness has worked before. It takes part as if it had, and had lost its memory.
    pub(crate) fn forget_all(&mut self) {
        self.recovery = Some(Recovery::default());
    }

    /// This witness cannot have voted in its seat yet.
    pub(crate) const fn note_newcomer(&mut self) {
        if let Some(recovery) = &mut self.recovery {
            recovery.is_newcomer = true;
        }
    }

    /// Tells a witness that lacks its memory whose answers are enough.
    pub(crate) const fn set_forming(&mut self, forming: Forming) {
        if let Some(recovery) = &mut self.recovery {
            recovery.forming = Some(forming);
        }
    }

    /// Robots will tell what they know, if this witness has lost its memory.
    pub(crate) fn ask_robots(&mut self) {
        if let Some(recovery) = &mut self.recovery {
            recovery.asks_robots = true;
        }
    }

    /// Whether a majority of the witnesses remembered nothing when this start of the witness asked them.
    pub(crate) const fn found_fleet_new(&self) -> bool {
        self.counts_on_robots
    }

    /// Whether it matters what robots know: not if other witnesses have told what the fleet has agreed on. Robots may
    /// not have heard that a task has ended, and witnesses forget that in the end.
    pub(crate) fn minds_robots(&self) -> bool {
        let counts = self.counts_on_robots || self.peers.ids().is_empty();
        // What a robot thinks to be open may have ended since.
        !self.is_ready() || (counts && !self.has_forgotten)
    }

    /// A robot knows this task, and how it stands.
    pub(crate) fn recall(&mut self, record: &TaskRecord, now: Time) {
        self.begin(now);
        let (task, most) = (record.task.id(), self.rules.tasks);
        if self.counts_on_robots || self.peers.ids().is_empty() {
            if self.ledger.state(task).is_none() {
                self.join(record, now);
            }
        } else if let Some(recovery) = self.recovery.as_mut().filter(|recovery| !recovery.has_memory)
            && recovery.recalled.len() < most
        {
            recovery.recalled.insert(task, record.clone());
        }
    }

    /// A robot has finished this task under `epoch`, or at epoch zero knows that some robot has. Where there are other
    /// witnesses, they know.
    pub(crate) fn recall_done(&mut self, task: TaskId, epoch: Epoch, robot: RobotId, now: Time) {
        self.begin(now);
        let state = TaskState {
            settled: true,
            epoch,
            phase: Phase::Done,
            failures: 0,
            robot: (epoch > Epoch::ZERO).then_some(robot),
        };
        if self.peers.ids().is_empty() {
            self.on_ended(task, &state, now);
        }
    }

    /// The only witness has lost its memory, and `robot` still has the lease of a task: no other robot can have got it
    /// since.
    pub(crate) fn renew(&mut self, robot: NodeId, task: TaskId, epoch: Epoch, now: Time) -> bool {
        let Some(known) = self.ledger.get(task).filter(|_| self.recovery.is_some()) else {
            return false;
        };
        let (state, promise) = (&known.record.state, known.promise);
        let free = !promise.is_taken(Some(robot), now) && promise.epoch <= epoch && state.epoch <= epoch;
        let renewed = free && !state.phase.is_terminal();
        if renewed {
            self.promise(task, epoch, robot, Some(now + self.rules.lease.guard()));
        }
        renewed
    }

    pub(super) fn on_recover(&mut self, from: NodeId, boot: u32, after: Option<TaskId>) {
        if self.peers.note_recovery(from, boot) {
            self.drop_votes(from);
            self.drop_agreements(from);
        }
        let (tasks, _) = self.ledger.after(after, self.rules.batch);
        let (tasks, more) = self.ledger.after(after, self.fitting(tasks.into_iter()));
        let (mut records, mut ended, mut progress) = (Vec::new(), Vec::new(), Vec::new());
        for task in tasks {
            match self.ledger.get(task) {
                Some(known) => {
                    records.push((known.record.clone(), known.promise.epoch));
                    let stops = known.progress.filter(|_| !known.record.state.settled);
                    progress.extend(stops.map(|stops| (task, stops)));
                }
                None => ended.extend(self.ledger.state(task).map(|state| (task, state.clone()))),
            }
        }
        // The witness that has finished first must still count as new for the others, which may hear nobody else.
        let ready = self.is_ready() && self.founders.get(&from) != Some(&boot);
        let memory = Between::Memory {
            boot,
            after,
            records,
            progress,
            ended,
            more,
            ready,
        };
        self.send(from, memory);
    }

    #[allow(clippy::too_many_arguments, reason = "the fields of one message")]
    pub(super) fn on_memory(
        &mut self,
        from: NodeId,
        after: Option<TaskId>,
        records: Vec<(TaskRecord, Epoch)>,
        ended: Vec<(TaskId, TaskState)>,
        more: bool,
        ready: bool,
        now: Time,
    ) {
        let in_turn = |recovery: &Recovery| {
            !recovery.has_memory
                && !recovery.complete.contains_key(&from)
                && recovery.told.get(&from).copied() == after
        };
        if !self.recovery.as_ref().is_some_and(in_turn) {
            return;
        }
        let last = records.iter().map(|(record, _)| record.task.id());
        let last = last.chain(ended.iter().map(|(task, _)| *task)).max();
        for (record, promised) in records {
            self.remember(&record, promised, now);
            let task = record.task.id();
            if ready
                && self.own_vote(task).is_some()
                && let Some(recovery) = &mut self.recovery
            {
                recovery.votes.entry(task).or_default().insert(from, record);
            }
        }
        ended
            .iter()
            .for_each(|(task, state)| self.on_ended(*task, state, now));
        let Some(recovery) = &mut self.recovery else {
            return;
        };
        if let Some(last) = last {
            recovery.told.insert(from, last);
        }
        if more && last.is_some() {
            let message = Between::Recover {
                boot: self.boot,
                after: last,
            };
            return self.send(from, message);
        }
        recovery.complete.insert(from, ready);
        self.finish_recovery(now);
    }

    /// Joins what another remembers. Promises from before the restart were made by majorities, so others know of them.
    fn remember(&mut self, record: &TaskRecord, promised: Epoch, now: Time) {
        let task = record.task.id();
        // This witness may have taken the end before its restart, so a promise that another has told of must not bar it.
        self.join_from(Epoch::ZERO, record, now);
        if let Some(promise) = self.ledger.promise_mut(task)
            && promise.epoch < promised
        {
            let to = promised.issuer;
            (promise.epoch, promise.to, promise.owner) = (promised, to, None);
            self.store(Entry::Promise {
                task,
                epoch: promised,
                to,
                lease: false,
            });
        }
    }

    /// Enough have told if that is all others: each node that has a vote from before the restart, or may get to count
    /// on one, is among them. After the very first start it is enough if one of them was in every majority that there
    /// has been.
    fn finish_recovery(&mut self, now: Time) {
        let Some(recovery) = &self.recovery else {
            return;
        };
        let quorum = &self.rules.panel;
        let remembers = |node: NodeId| recovery.complete.get(&node) == Some(&true);
        let has_told =
            |peer: NodeId| recovery.complete.contains_key(&peer) || self.peers.is_left_behind(peer);
        let all = self.peers.ids().into_iter().all(has_told);
        let is_first =
            recovery.is_newcomer || (self.boot == 1 && (!recovery.asks_robots || self.rules.is_new(self.me)));
        let knows_all = quorum.is_in_every_majority(self.me, remembers);
        // The fleet has long decided without a witness that it has left behind.
        let misses_nothing = |node: NodeId| remembers(node) || self.peers.is_left_behind(node);
        if recovery.forming == Some(Forming::Over) && !quorum.is_in_every_majority(self.me, misses_nothing) {
            // Those that had no memory may have got it since, so they are asked again.
            let blank = Vec::from_iter(recovery.complete.keys().copied().filter(|peer| !remembers(*peer)));
            if all && let Some(recovery) = &mut self.recovery {
                recovery.told.retain(|peer, _| !blank.contains(peer));
                recovery.complete.retain(|peer, _| !blank.contains(peer));
            }
            return;
        }
        let enough = is_first && knows_all;
        let others_decide = quorum.is_majority(remembers);
        // A fleet that was empty a moment ago need not wait for a witness that has fallen silent since.
        let forgot = |node: NodeId| node == self.me || recovery.complete.get(&node) == Some(&false);
        let is_new = recovery.forming == Some(Forming::FromNothing);
        let waited = all || (is_new && recovery.until + self.rules.suspicion <= now);
        let nothing = recovery.asks_robots && waited && quorum.is_majority(forgot);
        if !(all || enough || nothing) {
            return;
        }
        let again = others_decide && self.is_in_doubt();
        let Some(recovery) = &mut self.recovery else {
            return;
        };
        if again {
            (recovery.told, recovery.complete) = (SortedMap::new(), SortedMap::new());
            return;
        }
        recovery.has_memory = true;
        let recalled = core::mem::take(&mut recovery.recalled);
        let blank = recovery
            .complete
            .iter()
            .filter(|(_, remembers)| nothing && !**remembers);
        self.founders = blank
            .map(|(peer, _)| (*peer, self.peers.last_sign(*peer).0))
            .collect();
        for votes in core::mem::take(&mut recovery.votes).values() {
            if let Some(record) = favourite(&Vec::from_iter(votes.values())) {
                self.change_vote(record, now);
            }
        }
        if nothing {
            self.counts_on_robots = true;
            recalled.values().for_each(|record| self.recall(record, now));
        }
        self.peers.beat_at(now);
        self.stir_all(now);
    }

    /// Whether an end was taken under an epoch below one that was promised. Whether this witness took the end
    /// before it promised, or promised and never took it, nobody else can tell: the others have to decide first.
    fn is_in_doubt(&self) -> bool {
        self.ledger.iter().any(|(_, known)| {
            let state = &known.record.state;
            state.phase.is_terminal() && !state.settled && state.epoch < known.promise.epoch
        })
    }
}
