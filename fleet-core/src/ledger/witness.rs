//! One witness: its settings, what it remembers, and what it wants done.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use super::contest::Contest;
use super::peers::Peers;
use super::pending::PendingQuorum;
use super::recovery::Recovery;
use super::ruling::{Owed, Ruling};
use super::store::{Ledger, Promise};
use super::tombstone::TaskDigest;
use super::uptime::{Dates, Uptime};
use super::{Entry, LeaseTerms};
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Between, Digest, Scope};
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::record::TaskState;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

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
    /// For how long the answers of a majority show that a witness was not left behind.
    pub(super) fn standing(&self) -> Duration {
        (self.remember / 4).max(self.suspicion * 4)
    }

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
        /// The state before the change; `None` if the task is new here, also in place of another with its id.
        before: Option<TaskState>,
        /// The state after the change.
        after: TaskState,
    },
    /// A task with other content was submitted at another witness under this id. Each start of a witness reports it once.
    Conflict(TaskId),
    /// People's order for this task has changed, or they have changed the task.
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

/// Whether a witness may have been [left behind](super::absence).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Standing {
    /// Only a [`Node`](crate::Node) leaves witnesses behind, and this witness is part of none.
    Unwatched,
    /// A majority has answered it lately.
    Current,
    Doubtful,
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
    /// The witnesses that remembered nothing then either, with their restart counts.
    pub(super) founders: SortedMap<NodeId, u32>,
    /// Whether it has forgotten that some task has ended.
    pub(super) has_forgotten: bool,
    /// Whether the witness began without entries, and has not ticked since.
    pub(super) is_journal_empty: bool,
    pub(super) pending: SortedMap<TaskId, PendingQuorum>,
    /// The tasks for which another content was seen, as long as their own is kept.
    pub(super) contests: SortedMap<TaskId, Contest>,
    pub(super) rulings: SortedMap<TaskId, Ruling>,
    /// Decisions of others that are answered when a lease has run out.
    pub(super) owed: SortedMap<TaskId, Owed>,
    pub(super) standing: Standing,
    /// The clock of the next three queues.
    pub(super) uptime: Uptime,
    /// Ended tasks whose content is still kept, the earliest first.
    pub(super) ended: VecDeque<(Time, TaskId)>,
    /// Ended tasks without content, the earliest first.
    pub(super) tombstones: VecDeque<(Time, TaskId)>,
    /// Those that all others are known to have got over, and since when.
    pub(super) leaving: VecDeque<(Time, TaskId)>,
    /// The time of the latest tombstone that has become one of those since the start.
    pub(super) agreed: Option<Time>,
    /// The ends that others may lack, in the order in which they were settled, and the number of the first.
    pub(super) log: VecDeque<TaskId>,
    pub(super) log_from: u32,
    /// Tasks that somebody here has to know about and does not.
    pub(super) missing: SortedSet<TaskId>,
    /// When the set of witnesses was last changed here.
    pub(super) changed_at: Time,
    pub(super) born: Option<Time>,
    /// The most bytes of a frame.
    pub(super) frame: usize,
    /// The bytes that share the room for tasks with the ledger.
    pub(super) bytes_beside: usize,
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
            founders: SortedMap::new(),
            has_forgotten: false,
            is_journal_empty: false,
            pending: SortedMap::new(),
            contests: SortedMap::new(),
            rulings: SortedMap::new(),
            owed: SortedMap::new(),
            standing: Standing::Unwatched,
            uptime: Uptime::default(),
            agreed: None,
            ended: VecDeque::new(),
            tombstones: VecDeque::new(),
            leaving: VecDeque::new(),
            log: VecDeque::new(),
            log_from: 0,
            missing: SortedSet::new(),
            changed_at: Time::ZERO,
            born: None,
            frame: usize::MAX,
            bytes_beside: 0,
            out: VecDeque::new(),
        };
        let mut entries = entries.into_iter().peekable();
        let had_memory = (boot > 1 && witness.has_vote()) || witness.rules.is_new(me);
        witness.is_journal_empty = entries.peek().is_none();
        witness.recovery = (had_memory && witness.is_journal_empty).then(Recovery::default);
        let mut dates = Dates::new();
        entries.for_each(|entry| witness.replay(entry, &mut dates));
        witness.restore_ages(&dates);
        witness
    }

    fn replay(&mut self, entry: Entry, dates: &mut Dates<TaskId>) {
        match entry {
            Entry::Record(record) => {
                dates.note(record.task.id());
                self.ledger.insert(record, Time::ZERO);
            }
            Entry::State { task, state, order } => {
                dates.note(task);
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
                if lease {
                    self.ledger.note_grant(task, to, epoch);
                } else if epoch == Epoch::ZERO {
                    self.ledger.restore_digest(task, TaskDigest::read(to));
                }
            }
            Entry::Buried { task, state } => {
                dates.note(task);
                self.ledger.leave_tombstone(task, state);
            }
            Entry::Uptime(mark) => dates.mark(mark),
            Entry::Dropped => (self.ledger, self.recovery) = (Ledger::default(), Some(Recovery::default())),
            Entry::Result(result) => drop(self.ledger.join_result(&result)),
            Entry::Progress { task, stops } => drop(self.ledger.raise_progress(task, stops)),
            Entry::Forgotten(task) => self.ledger.forget(task),
            Entry::Drain { .. }
            | Entry::Halt(_)
            | Entry::Started(_)
            | Entry::Commitment(_)
            | Entry::Document { .. }
            | Entry::Resource(_)
            | Entry::Witnesses(_)
            | Entry::Fleet(_)
            | Entry::Youth(_)
            | Entry::Unseated
            | Entry::Superseded
            | Entry::Parcel(_)
            | Entry::HandedOver
            | Entry::NoVoteSince(_)
            | Entry::Presence(_) => {}
            Entry::Lost => self.recovery = Some(Recovery::default()),
            Entry::Regained => self.recovery = None,
        }
    }

    /// Whether it was ever told the time. Until then it has only what it has read from its journal.
    pub(crate) const fn has_begun(&self) -> bool {
        self.born.is_some()
    }

    /// Takes what `other` has read from its journal. Neither may have [begun](Self::has_begun).
    pub(crate) fn take_over(&mut self, other: Witness) {
        debug_assert!(!self.has_begun() && !other.has_begun());
        (self.ledger, self.uptime, self.log) = (other.ledger, other.uptime, other.log);
        (self.ended, self.tombstones, self.leaving) = (other.ended, other.tombstones, other.leaving);
        self.recovery = other.recovery.map(|_| Recovery::default());
        self.is_journal_empty = false;
    }

    /// Returns all that the witness must remember, as the entries of a new journal.
    pub fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        // One of the two, so that a journal is never empty, which after a restart would mean that it is lost.
        let lost = if self.recovery.is_some() {
            Entry::Lost
        } else {
            Entry::Regained
        };
        let live = self
            .ledger
            .iter()
            .filter(|(_, known)| !known.record.state.settled);
        core::iter::once(lost)
            .chain(self.ended_memory(|task| self.memory_of(task).into_iter()))
            .chain(live.flat_map(|(task, _)| self.memory_of(task)))
    }

    fn memory_of(&self, task: TaskId) -> Vec<Entry> {
        let mut entries = Vec::new();
        if let Some(tombstone) = self.ledger.tombstone(task) {
            let state = tombstone.state.clone();
            entries.push(Entry::Buried { task, state });
            entries.extend(tombstone.digest.map(|digest| digest.entry(task)));
        }
        let Some(known) = self.ledger.get(task) else {
            return entries;
        };
        let Promise { epoch, to, owner, .. } = known.promise;
        let promise = |(to, epoch), lease| Entry::Promise {
            task,
            epoch,
            to,
            lease,
        };
        // A grant before its record names a robot that has had the task, and holds no lease.
        let former = self.ledger.takers(task).filter(|taker| Some(*taker) != owner);
        entries.extend(former.map(|taker| promise(taker, true)));
        entries.push(Entry::Record(known.record.clone()));
        entries.extend(owner.map(|owner| promise(owner, true)));
        if epoch > owner.map_or(Epoch::ZERO, |(_, owned)| owned) {
            entries.push(promise((to, epoch), false));
        }
        let progress = known
            .progress
            .filter(|_| !known.record.state.settled && known.first_stop() > 0);
        entries.extend(progress.map(|stops| Entry::Progress { task, stops }));
        entries.extend(self.ledger.results(task).iter().cloned().map(Entry::Result));
        entries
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

    /// Whether it cannot have been left behind. Only then does it tell others of tasks and commitments.
    pub(crate) fn is_current(&self) -> bool {
        self.standing != Standing::Doubtful || planted::is(Bug::StaleWitnessTells)
    }

    /// Called with the time of every call, and after each answer to a sign of life.
    pub(crate) fn see_standing(&mut self, now: Time) {
        if self.standing == Standing::Unwatched || self.born.is_none() {
            return;
        }
        let (span, panel) = (self.rules.standing(), &self.rules.panel);
        let is_recent = |node, at: Option<Time>| node == self.me || at.is_some_and(|at| now < at + span);
        let answers = |node| is_recent(node, self.peers.answered(node));
        // A witness without memory cannot know who was left behind. Its answer counts if nobody is left who may know.
        let vouches =
            |node| is_recent(node, self.peers.vouched(node)) || (self.rules.is_new(node) && answers(node));
        let is_heard = |node: &NodeId| answers(*node) || self.peers.is_left_behind(*node);
        let all_answer = panel.is_majority(answers) && panel.all().iter().all(is_heard);
        self.standing = match panel.is_majority(vouches) || all_answer {
            true => Standing::Current,
            false => Standing::Doubtful,
        };
    }

    /// An observer has none, and neither has a witness that was replaced.
    pub(super) fn has_vote(&self) -> bool {
        self.rules.panel.seat(self.me).is_some()
    }

    pub(super) fn grants(&self, now: Time) -> bool {
        self.is_ready() && self.grants_from().is_none_or(|until| until <= now)
    }

    pub(super) fn changed(&mut self, task: TaskId, before: Option<TaskState>, after: TaskState) {
        self.out.push_back(Effect::Changed { task, before, after });
    }

    /// Asks the others for `task` from now on, if it has come without its actions.
    pub(super) fn miss_actions(&mut self, task: TaskId) {
        if self.ledger.lacks_actions(task) {
            self.missing.insert(task);
        }
    }

    /// The number after the last task that has ended here.
    fn log_end(&self) -> u32 {
        self.log_from.saturating_add(self.log.len() as u32)
    }

    pub(super) fn digest(&self, to: NodeId, number: u32, sums: Vec<(Scope, u64)>) -> Between {
        Between::Digest(Digest {
            boot: self.boot,
            number,
            echo: match self.peers.is_left_behind(to) {
                true => (0, 0),
                false => self.peers.last_sign(to),
            },
            ready: self.is_ready(),
            ended: (self.log_end(), self.ledger.ended()),
            sums,
        })
    }

    /// Notes that some robot has begun `task`, and has finished this many `stops`.
    pub(crate) fn note_progress(&mut self, task: TaskId, stops: u32) {
        if !planted::is(Bug::StartOver) && self.ledger.raise_progress(task, stops) {
            self.store(Entry::Progress { task, stops });
        }
    }

    pub(super) fn store(&mut self, entry: Entry) {
        self.out.push_back(Effect::Store(entry));
    }

    pub(super) fn send(&mut self, to: NodeId, message: Between) {
        let tells_nothing = matches!(
            message,
            Between::Digest(_) | Between::Recover { .. } | Between::Ask(_) | Between::Since { .. }
        );
        if tells_nothing || self.is_current() {
            self.out.push_back(Effect::Send(to, message));
        }
    }

    pub(super) fn send_all(&mut self, message: &Between) {
        for peer in self.peers.ids() {
            self.send(peer, message.clone());
        }
    }

    pub(super) fn emit(&mut self, effect: Effect) {
        self.out.push_back(effect);
    }
}
