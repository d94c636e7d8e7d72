//! One witness: it keeps records, grants leases, and sees to it that a majority knows what must not be forgotten.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::pending::PendingQuorum;
use super::recovery::Recovery;
use super::ruling::{Owed, Ruling};
use super::store::{Ledger, Promise};
use super::sync::Peers;
use super::{Entry, LeaseTerms};
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::{Between, News, Refusal};
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::record::{Order, Phase, TaskRecord, TaskState};
use crate::task::Task;
use crate::time::{Time, UtcTime};

/// The settings of a witness: those parts of [`Config`](crate::Config) that the ledger needs.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Rules {
    /// The witnesses, and which of them are a majority.
    pub panel: Quorum,
    /// How long a robot may act on a task, and how long a witness holds its grant.
    pub lease: LeaseTerms,
    /// The time between two signs of life of a witness.
    pub heartbeat: Duration,
    /// How long a witness must be silent before the others think that it is down.
    pub suspicion: Duration,
    /// How long a witness waits for an answer before it repeats a message.
    pub retry: Duration,
    /// How long a witness keeps the content of an ended task.
    pub keep: Duration,
    /// How long a witness remembers that a task has ended, at least. No frame and no repeated submission may be later
    /// than this.
    pub remember: Duration,
    /// The largest number of tasks that a witness keeps, ended ones included.
    pub tasks: usize,
    /// The largest number of tasks in one message.
    pub batch: usize,
}

impl Rules {
    /// Whether `node` is to follow the present witnesses and is none of them: it begins without their memory.
    pub(super) fn is_new(&self, node: NodeId) -> bool {
        self.panel.successors().contains(&node) && !self.panel.is_present(node)
    }
}

/// What a witness wants done, in order. A [`Store`](Effect::Store) must be durable before what follows it is sent.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Effect {
    /// Write this entry into the journal.
    Store(Entry),
    /// Send this message to another witness.
    Send(NodeId, Between),
    /// A task is new, or its state has changed.
    Changed {
        /// The task whose state has changed.
        task: TaskId,
        /// The state before the change; `None` if the task is new here.
        before: Option<TaskState>,
        /// The state after the change.
        after: TaskState,
    },
    /// A task with other content was submitted at another witness under this id.
    Conflict(TaskId),
    /// People's order for this task has changed.
    Ordered(TaskId),
}

/// A witness's answer to a robot's final news of a task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Said {
    /// The witness has the news, or the task has ended already. The robot need not repeat the news.
    Kept,
    /// The task was given to another robot, or taken back, since. Only a new decision can end it.
    Late,
    /// The witness knows no such task.
    Unknown,
    /// The witness does not have its memory, and cannot say.
    Unheard,
}

/// One witness: it keeps the records of all tasks, and grants leases.
///
/// This is a state machine without I/O: call it, then do all that [`poll`](Self::poll) returns. It never compares its
/// clock with that of another node, because no message contains a reading of a monotonic clock.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Witness {
    pub(super) me: NodeId,
    pub(super) boot: u32,
    pub(super) rules: Rules,
    pub(super) ledger: Ledger,
    pub(super) peers: Peers,
    pub(super) recovery: Option<Recovery>,
    /// Most witnesses remembered nothing when this one began: robots know more.
    pub(super) counts_on_robots: bool,
    /// Whether it has forgotten that some task has ended.
    pub(super) has_forgotten: bool,
    /// Whether the witness began without entries, and has not ticked since.
    is_journal_empty: bool,
    pub(super) pending: BTreeMap<TaskId, PendingQuorum>,
    pub(super) rulings: BTreeMap<TaskId, Ruling>,
    /// Decisions of others that are answered when a lease has run out.
    pub(super) owed: BTreeMap<TaskId, Owed>,
    /// Ended tasks whose content is still kept, the earliest first.
    pub(super) ended: VecDeque<(Time, TaskId)>,
    /// Ended tasks without content, the earliest first.
    pub(super) tombstones: VecDeque<(Time, TaskId)>,
    /// Those that all others are known to have got over, and since when.
    pub(super) leaving: VecDeque<(Time, TaskId)>,
    /// Tasks in the order in which they were settled since the start, and the number of the first.
    pub(super) log: VecDeque<TaskId>,
    pub(super) log_from: u32,
    /// Tasks that somebody here has to know about and does not.
    pub(super) missing: BTreeSet<TaskId>,
    /// When the set of witnesses was last changed here.
    pub(super) changed_at: Time,
    pub(super) born: Option<Time>,
    out: VecDeque<Effect>,
}

impl Witness {
    /// Creates a witness without memory. The restart count `boot` is 1 at first, and higher after each restart.
    ///
    /// After a restart, the witness takes no part until every lease that it granted before has run out. Then all other
    /// witnesses have to tell it what it has forgotten.
    pub fn new(me: NodeId, boot: u32, rules: Rules) -> Self {
        Witness::recovered(me, boot, rules, [])
    }

    /// Creates a witness with the memory that its journal kept, which takes part at once. It begins without memory if
    /// the journal is empty after a restart, or says that the memory was lost and not regained.
    pub fn recovered(me: NodeId, boot: u32, rules: Rules, entries: impl IntoIterator<Item = Entry>) -> Self {
        let mut witness = Witness {
            me,
            boot,
            peers: Peers::new(me, &rules),
            rules,
            ledger: Ledger::default(),
            recovery: None,
            counts_on_robots: false,
            has_forgotten: false,
            is_journal_empty: false,
            pending: BTreeMap::new(),
            rulings: BTreeMap::new(),
            owed: BTreeMap::new(),
            ended: VecDeque::new(),
            tombstones: VecDeque::new(),
            leaving: VecDeque::new(),
            log: VecDeque::new(),
            log_from: 0,
            missing: BTreeSet::new(),
            changed_at: Time::ZERO,
            born: None,
            out: VecDeque::new(),
        };
        let mut entries = entries.into_iter().peekable();
        let had_memory = boot > 1 || witness.rules.is_new(me);
        witness.is_journal_empty = entries.peek().is_none();
        witness.recovery = (had_memory && witness.is_journal_empty).then(Recovery::default);
        entries.for_each(|entry| witness.replay(entry));
        witness
    }

    fn replay(&mut self, entry: Entry) {
        match entry {
            Entry::Record(record) => self.ledger.insert(record, Time::ZERO),
            Entry::State { task, state, order } => {
                self.ledger.change(task, Time::ZERO, |record| {
                    (record.state, record.order) = (state, order);
                    true
                });
            }
            Entry::Promise {
                task,
                epoch,
                to,
                lease,
            } => {
                if let Some(promise) = self.ledger.promise_mut(task) {
                    (promise.epoch, promise.to) = (epoch, to);
                    promise.owner = lease.then_some((to, epoch)).or(promise.owner);
                }
            }
            Entry::Buried { task, state } => self.ledger.leave_tombstone(task, state, Time::ZERO),
            Entry::Forgotten(task) => self.ledger.forget(task),
            Entry::Drain { .. }
            | Entry::Halt(_)
            | Entry::Started(_)
            | Entry::Document { .. }
            | Entry::Resource(_) => {}
            Entry::Lost => self.recovery = Some(Recovery::default()),
            Entry::Regained => self.recovery = None,
        }
    }

    /// Returns all that the witness must remember, as the entries of a new journal.
    pub fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        let tombstones = self.ledger.tombstones().map(|(task, tombstone)| Entry::Buried {
            task,
            state: tombstone.state.clone(),
        });
        let records = self.ledger.iter().flat_map(|(task, known)| {
            let Promise { epoch, to, owner, .. } = known.promise;
            let lease = owner.map(|(to, epoch)| Entry::Promise {
                task,
                epoch,
                to,
                lease: true,
            });
            let promised = epoch > owner.map_or(Epoch::ZERO, |(_, owned)| owned);
            let promise = promised.then_some(Entry::Promise {
                task,
                epoch,
                to,
                lease: false,
            });
            [Some(Entry::Record(known.record.clone())), lease, promise]
        });
        // One of the two, so that a journal is never empty, which after a restart would mean that it is lost.
        let lost = if self.recovery.is_some() {
            Entry::Lost
        } else {
            Entry::Regained
        };
        core::iter::once(lost).chain(tombstones).chain(records.flatten())
    }

    /// Called first with the time of every call.
    pub(super) fn begin(&mut self, now: Time) {
        if self.born.is_some() {
            return;
        }
        (self.born, self.changed_at) = (Some(now), now);
        self.peers.begin(now);
        let guard = self.guard();
        let alone = self.peers.ids().is_empty();
        if let Some(recovery) = &mut self.recovery {
            recovery.until = now + guard;
            recovery.has_memory = alone; // there is nobody to ask
            self.counts_on_robots |= alone;
            self.out.push_back(Effect::Store(Entry::Lost));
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
        let ended = self.ledger.iter().filter(|(_, known)| known.ended.is_some());
        let ended: Vec<TaskId> = ended.map(|(task, _)| task).collect();
        self.ended.extend(ended.iter().map(|task| (now, *task)));
        self.log.extend(ended);
        self.stir_all(now);
        self.tombstones = self.ledger.tombstones().map(|(task, _)| (now, task)).collect();
        self.log.extend(self.tombstones.iter().map(|(_, task)| *task));
    }

    fn guard(&self) -> Duration {
        if planted::is(Bug::NoDriftMargin) {
            self.rules.lease.length()
        } else {
            self.rules.lease.guard()
        }
    }

    /// Returns the next thing that the witness wants done; `None` if there is nothing more.
    pub fn poll(&mut self) -> Option<Effect> {
        self.out.pop_front()
    }

    /// Returns the id of the witness.
    pub const fn id(&self) -> NodeId {
        self.me
    }

    /// Returns the witness's restart count.
    pub const fn boot(&self) -> u32 {
        self.boot
    }

    /// Returns all that the witness knows of tasks.
    pub const fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    /// Returns whether the witness has its memory: it never lost it, or has it back from the others.
    pub fn is_ready(&self) -> bool {
        self.recovery.as_ref().is_none_or(|recovery| recovery.has_memory)
    }

    /// If the witness lost its memory, returns until when it grants nothing, because leases from before its restart may
    /// run. `None` if its memory is whole.
    pub fn grants_from(&self) -> Option<Time> {
        self.recovery.as_ref().map(|recovery| recovery.until)
    }

    pub(super) fn grants(&self, now: Time) -> bool {
        self.is_ready() && self.grants_from().is_none_or(|until| until <= now)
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
            robot: Some(robot).filter(|_| done),
        };
        self.release(robot.node(), task, epoch);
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

    pub(super) fn insert(&mut self, record: TaskRecord, now: Time) {
        let (task, after) = (record.task.id(), record.state.clone());
        self.store(Entry::Record(record.clone()));
        if after.settled {
            self.ended.push_back((now, task));
            self.log.push_back(task);
        }
        self.ledger.insert(record, now);
        self.changed(task, None, after);
    }

    pub(super) fn changed(&mut self, task: TaskId, before: Option<TaskState>, after: TaskState) {
        self.out.push_back(Effect::Changed { task, before, after });
    }

    pub(super) fn store(&mut self, entry: Entry) {
        self.out.push_back(Effect::Store(entry));
    }

    pub(super) fn send(&mut self, to: NodeId, message: Between) {
        self.out.push_back(Effect::Send(to, message));
    }

    pub(super) fn send_all(&mut self, message: &Between) {
        for peer in self.peers.ids() {
            self.send(peer, message.clone());
        }
    }

    /// Changes a record, writes it down and tells of it.
    pub(super) fn change(&mut self, task: TaskId, now: Time, change: impl FnOnce(&mut TaskRecord) -> bool) {
        let record = |ledger: &Ledger| ledger.get(task).map(|known| known.record.clone());
        let Some(before) = record(&self.ledger) else {
            return;
        };
        if !self.ledger.change(task, now, change) {
            return;
        }
        let Some(record) = record(&self.ledger) else {
            return;
        };
        let (after, order) = (record.state.clone(), record.order);
        let (other_content, ordered) = (before.task != record.task, before.order != order);
        let before = before.state;
        if other_content {
            self.store(Entry::Record(record));
        } else if !after.phase.is_owned() || before == after {
            // Who owns it, and how far they are, robots go on saying: that need not survive a restart.
            let state = after.clone();
            self.store(Entry::State { task, state, order });
        }
        if before != after {
            if after.settled {
                self.ended.push_back((now, task));
                self.log.push_back(task);
            }
            if after.epoch > before.epoch {
                self.outdated(task);
            }
            self.changed(task, Some(before), after);
            self.stir(task, now, false);
        }
        if ordered {
            self.out.push_back(Effect::Ordered(task));
        }
    }

    /// Joins a record that another witness has, as far as what was promised here allows.
    pub(super) fn join(&mut self, other: &TaskRecord, now: Time) {
        let known = self.ledger.get(other.task.id());
        self.join_from(known.map_or(Epoch::ZERO, |known| known.promise.epoch), other, now);
    }

    /// Joins a record that another witness has, but no unsettled end under an epoch below `floor`.
    pub(super) fn join_from(&mut self, floor: Epoch, other: &TaskRecord, now: Time) {
        let task = other.task.id();
        let Some(known) = self.ledger.get(task) else {
            let room = self.ledger.len() < self.rules.tasks;
            if self.ledger.state(task).is_none() && room {
                self.insert(other.clone(), now);
                self.stir(task, now, false);
            }
            return;
        };
        let mine = &known.record;
        if mine.task != other.task {
            self.out.push_back(Effect::Conflict(task));
            if mine.state.is_accepted() || !other.state.is_accepted() {
                return;
            }
        }
        let barred = other.state.phase.is_terminal() && !other.state.settled && other.state.epoch < floor;
        if barred {
            return;
        }
        self.change(task, now, |record| record.join(other));
    }

    /// Returns when to call [`tick`](Self::tick) at the latest; `None` if nothing is due. Before the first call with a
    /// time that is at once.
    pub fn next_timeout(&self) -> Option<Time> {
        if self.born.is_none() {
            return Some(Time::ZERO); // all timers start with the first call
        }
        let pending = self.pending.values().map(|pending| pending.next).min();
        let rulings = self.rulings.values().map(|ruling| ruling.next).min();
        let owed = self.owed.values().map(|owed| owed.at).min();
        let ended = self.ended.front().map(|(at, _)| *at + self.rules.keep);
        let tombstones = self
            .tombstones
            .front()
            .filter(|(at, _)| self.all_are_over_it(*at));
        let tombstones = tombstones.map(|(at, _)| *at + self.rules.remember);
        let leaving = self.leaving.front().map(|(at, _)| *at + self.rules.remember);
        let peers = [self.peers.next_beat(), self.next_suspicion()];
        let times = [pending, rulings, owed, ended, tombstones, leaving]
            .into_iter()
            .chain(peers);
        times.flatten().min()
    }

    /// Does what is due at `now`. A late call does no harm, and an early one does nothing.
    pub fn tick(&mut self, now: Time) {
        self.begin(now);
        // After a restart, an empty journal counts as lost. The witness would then need all others to go on.
        if core::mem::take(&mut self.is_journal_empty)
            && self.recovery.is_none()
            && !self.peers.ids().is_empty()
        {
            self.store(Entry::Regained);
        }
        let due: Vec<TaskId> = self
            .pending
            .iter()
            .filter(|(_, m)| m.next <= now)
            .map(|(task, _)| *task)
            .collect();
        due.into_iter().for_each(|task| self.repeat(task, now));
        self.tick_rulings(now);
        self.tick_peers(now);
        self.tidy(now);
    }
}
