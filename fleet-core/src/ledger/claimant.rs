//! The robot's side of ownership: asking for leases, and knowing until when it has them.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use super::LeaseTerms;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::Refusal;
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::sorted::SortedMap;
use crate::time::Time;

/// What a witness last said to a claim.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Answer {
    /// The ask that it answers.
    ask: u32,
    yes: bool,
    /// The witness does not know the task.
    unknown: bool,
}

/// A robot's claim to one task, and its lease once a majority of the witnesses has granted the claim.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Lease {
    epoch: Epoch,
    /// The first ask that names it.
    since: u32,
    /// Of each witness.
    answers: Vec<Option<Answer>>,
    /// Until when the robot may act; `None` before a majority has granted it.
    until: Option<Time>,
    /// Whether any witness has granted it.
    touched: bool,
    /// The highest epoch for which a witness has refused it.
    barrier: Option<Epoch>,
}

impl Lease {
    /// Returns the epoch under which the robot claims the task.
    pub const fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Returns until when the robot may act on the task; `None` before a majority of the witnesses has granted the
    /// claim.
    pub const fn until(&self) -> Option<Time> {
        self.until
    }

    /// Returns whether any witness has granted the claim. That is enough for a
    /// [best-effort](crate::Assurance::BestEffort) task.
    pub const fn is_touched(&self) -> bool {
        self.touched
    }

    /// Returns the highest epoch that a witness named when it refused the claim; `None` if no witness did. That witness
    /// grants no claim with a lower epoch.
    pub const fn barrier(&self) -> Option<Epoch> {
        self.barrier
    }

    /// Returns whether a witness has granted or promised a higher epoch, so that it will never grant this claim.
    pub fn is_barred(&self) -> bool {
        self.barrier.is_some_and(|barrier| barrier > self.epoch)
    }

    /// Returns the number of the first [ask](Claimant::ask) that names the claim.
    pub const fn since(&self) -> u32 {
        self.since
    }
}

/// The robot's side of ownership: the tasks that it claims, and until when it may act on them.
///
/// A robot *asks* regularly, with a heartbeat that names all its claims. An answer counts from the time of the ask that
/// it answers. The lease begins with the latest ask that a majority of the witnesses has granted. A witness holds its
/// grant from when it got the ask, which is later, and for longer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Claimant {
    quorum: Quorum,
    length: Duration,
    /// The number before that of the first ask.
    first: u32,
    /// The asks that a lease may still count from: number and time.
    asks: VecDeque<(u32, Time)>,
    leases: SortedMap<TaskId, Lease>,
}

impl Claimant {
    /// Creates a claimant without claims, which asks the witnesses of `quorum`.
    pub fn new(quorum: Quorum, terms: LeaseTerms) -> Self {
        Claimant {
            quorum,
            length: terms.length(),
            first: 0,
            asks: VecDeque::new(),
            leases: SortedMap::new(),
        }
    }

    /// The same, with asks that are numbered from the one after `first`.
    pub(crate) const fn asking_after(mut self, first: u32) -> Self {
        self.first = first;
        self
    }

    /// Claims `task` under `epoch`, from the next ask on. This replaces an earlier claim to the task.
    pub fn claim(&mut self, task: TaskId, epoch: Epoch) {
        let lease = Lease {
            epoch,
            since: self.next_ask(),
            answers: alloc::vec![None; self.quorum.all().len()],
            until: None,
            touched: false,
            barrier: None,
        };
        self.leases.insert(task, lease);
    }

    /// The claim to `task` counts as granted by one witness.
    pub(crate) fn touch(&mut self, task: TaskId) {
        if let Some(lease) = self.leases.get_mut(&task) {
            lease.touched = true;
        }
    }

    /// Ends the claim to `task`, and returns it; `None` if there was none.
    pub fn drop(&mut self, task: TaskId) -> Option<Lease> {
        self.leases.remove(&task)
    }

    /// Returns the claim to `task`, if there is one.
    pub fn get(&self, task: TaskId) -> Option<&Lease> {
        self.leases.get(&task)
    }

    /// Returns all claims, ordered by task.
    pub fn leases(&self) -> impl Iterator<Item = (TaskId, &Lease)> {
        self.leases.iter().map(|(task, lease)| (*task, lease))
    }

    /// Returns the number of the next ask.
    pub fn next_ask(&self) -> u32 {
        self.asks.back().map_or(self.first, |(ask, _)| *ask) + 1
    }

    /// Notes that the robot asks at `now`. Returns the number of this ask, which the answers will name.
    pub fn ask(&mut self, now: Time) -> u32 {
        let ask = self.next_ask();
        let length = self.length;
        self.asks.push_back((ask, now));
        self.asks
            .retain(|(number, asked)| *number == ask || *asked + length > now);
        ask
    }

    /// Returns when the robot sent `ask`; `None` if that was so long ago that no lease can count from it.
    pub fn asked_at(&self, ask: u32) -> Option<Time> {
        let asked = self.asks.iter().find(|(number, _)| *number == ask);
        asked.map(|(_, at)| *at)
    }

    /// Handles the answer of `witness` to `ask`. It grants all claims that the ask named, except those in `refused`.
    ///
    /// Returns the claims that have failed: the task has ended, or so many witnesses refuse it that no majority is
    /// left.
    pub fn answered(
        &mut self,
        witness: NodeId,
        ask: u32,
        refused: &[(TaskId, Epoch, Refusal)],
        now: Time,
    ) -> Vec<(TaskId, Refusal)> {
        let Some(seat) = self.quorum.seat(witness).filter(|_| ask < self.next_ask()) else {
            return Vec::new(); // nobody who was asked, or nothing that was
        };
        let (quorum, asks, length) = (&self.quorum, &self.asks, self.length);
        let mut lost = Vec::new();
        for (task, lease) in &mut self.leases {
            if ask < lease.since || lease.answers[seat].is_some_and(|last| last.ask >= ask) {
                continue;
            }
            let refusal = refused
                .iter()
                .find(|(of, epoch, _)| of == task && *epoch == lease.epoch)
                .map(|(_, _, refusal)| *refusal);
            if refusal == Some(Refusal::Later) {
                continue;
            }
            let yes = refusal.is_none();
            let unknown = refusal == Some(Refusal::Unknown);
            lease.answers[seat] = Some(Answer { ask, yes, unknown });
            lease.touched |= refusal.is_none();
            if let Some(Refusal::Stale(epoch) | Refusal::Taken(epoch)) = refusal {
                lease.barrier = lease.barrier.max(Some(epoch));
            }
            let hopeless = !quorum.is_majority(|node| !lease.is_refused_by(quorum.seat(node)));
            let forgotten = quorum.is_majority(|node| lease.is_unknown_to(quorum.seat(node)));
            match refusal {
                Some(Refusal::Ended) => lost.push((*task, Refusal::Ended)),
                // A single witness may have missed the task.
                Some(Refusal::Unknown) if hopeless && !forgotten => lost.push((*task, Refusal::Later)),
                Some(refusal) if hopeless => lost.push((*task, refusal)),
                _ => lease.count(quorum, asks, length, now),
            }
        }
        lost
    }

    /// Returns the epoch under which the robot may act on `task` at `now`; `None` if it has no lease then.
    pub fn permit(&self, task: TaskId, now: Time) -> Option<Epoch> {
        let lease = self.leases.get(&task)?;
        let fenced = planted::is(Bug::NoFencing) && lease.until.is_some();
        (fenced || lease.until.is_some_and(|until| now < until)).then_some(lease.epoch)
    }

    /// Returns whether a majority of the witnesses has answered `ask`, or a later one, for each claim that `ask` named.
    pub fn is_answered(&self, ask: u32) -> bool {
        let quorum = &self.quorum;
        let answered = |lease: &Lease| {
            quorum.is_majority(|node| {
                let answer = quorum.seat(node).and_then(|seat| lease.answers[seat]);
                answer.is_some_and(|last| last.ask >= ask)
            })
        };
        self.leases
            .values()
            .filter(|lease| lease.since <= ask)
            .all(answered)
    }

    /// Whether a majority of the witnesses has granted or refused the claim to `task` within the last lease.
    pub(crate) fn is_before_majority(&self, task: TaskId) -> bool {
        let has_answered = |node| {
            let answer = self
                .quorum
                .seat(node)
                .and_then(|seat| self.leases.get(&task)?.answers[seat]);
            answer.is_some_and(|answer| self.asked_at(answer.ask).is_some())
        };
        self.quorum.is_majority(has_answered)
    }

    /// Returns the witnesses that the robot asks.
    pub const fn quorum(&self) -> &Quorum {
        &self.quorum
    }

    /// Replaces the set of witnesses. The answers of witnesses that stay still count.
    pub fn change_quorum(&mut self, quorum: Quorum) {
        let before = core::mem::replace(&mut self.quorum, quorum);
        for lease in self.leases.values_mut() {
            let said = |node: &NodeId| before.seat(*node).and_then(|seat| lease.answers[seat]);
            lease.answers = self.quorum.all().iter().map(said).collect();
        }
    }
}

impl Lease {
    fn is_refused_by(&self, seat: Option<usize>) -> bool {
        let answer = seat.and_then(|seat| self.answers[seat]);
        answer.is_some_and(|answer| !answer.yes)
    }

    fn is_unknown_to(&self, seat: Option<usize>) -> bool {
        let answer = seat.and_then(|seat| self.answers[seat]);
        answer.is_some_and(|answer| answer.unknown)
    }

    /// Counts the lease anew: from the latest ask that a majority has said yes to, or to a later one.
    fn count(&mut self, quorum: &Quorum, asks: &VecDeque<(u32, Time)>, length: Duration, now: Time) {
        let yes = |seat: usize| {
            self.answers[seat]
                .filter(|answer| answer.yes)
                .map(|answer| answer.ask)
        };
        let ask = if planted::is(Bug::GrantWithoutMajority) {
            (0..self.answers.len()).filter_map(yes).max()
        } else {
            quorum.majority_value(yes)
        };
        let Some((_, asked)) = asks.iter().find(|(number, _)| Some(*number) == ask) else {
            return;
        };
        let from = if planted::is(Bug::LeaseFromReceipt) {
            now
        } else {
            *asked
        };
        let until = Some(from + length);
        self.until = self.until.max(until);
    }
}
