//! The commitments that a witness has stored.
//!
//! A robot works at a stop only when a majority has stored its commitment. Each majority that could grant the task to
//! another robot has a witness of that majority, which refuses if the commitment [bars](Commitment::bars) others.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::borrow::Borrow;
use core::cmp::Ordering;
use core::time::Duration;

use super::commitment::{Commitment, Key};
use super::uptime::{Dates, UptimeMark};
use super::{Entry, Witness, sizes};
use crate::ids::{NodeId, RobotId, TaskId};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::{Time, UtcTime};

/// A commitment that is not over, and what this witness has seen of it since its start.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Open {
    pub(crate) commitment: Commitment,
    stored: Time,
    /// The nodes that are known to have it, with their restart counts.
    holders: SortedMap<NodeId, u32>,
    /// The same for those that have it as witnesses. A robot that gets a seat begins with none, not even its own.
    witnesses: SortedMap<NodeId, u32>,
    /// Since when the robot is heard, does not claim the task, and reports nothing new.
    pub(crate) unclaimed: Option<Time>,
    /// Whether people were told since then that the task waits for them.
    pub(crate) is_told: bool,
    /// For how many heartbeats its load has been stranded.
    pub(crate) stranded: u32,
}

/// A commitment that is over, in the order of its key. There are days of them, so the set has neither keys nor spare room for whole ones.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Over(Box<Commitment>);

impl Borrow<Key> for Over {
    fn borrow(&self) -> &Key {
        &self.0.key
    }
}

impl Ord for Over {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.key.cmp(&other.0.key)
    }
}

impl PartialOrd for Over {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Commitments {
    open: SortedMap<Key, Open>,
    /// Those that are over. They are kept, so that a late copy does not bring them back.
    over: SortedSet<Over>,
    /// The same, each with the [uptime](super::uptime) from which it is kept.
    leaving: VecDeque<(Time, Key)>,
    /// The witnesses that ask for their memory: under which restart count, and since when.
    recovering: SortedMap<NodeId, (u32, Time)>,
    /// Of all of them, in the journal.
    bytes: usize,
}

impl Open {
    pub(crate) fn is_known_to(&self, node: NodeId, boot: u32) -> bool {
        self.holders.get(&node) == Some(&boot)
    }
}

impl Commitments {
    /// Takes the commitments out of the journal's `entries` while `read` reads these, so that none is in memory twice.
    pub(crate) fn replay<T>(
        entries: Vec<Entry>,
        read: impl FnOnce(&mut dyn Iterator<Item = Entry>) -> T,
    ) -> (Self, T) {
        let (mut commitments, mut dates) = (Commitments::default(), Dates::new());
        let result = read(&mut entries.into_iter().inspect(|entry| match entry {
            Entry::Commitment(commitment) => {
                if let Some(joined) = commitments.join(commitment, Time::ZERO, Time::ZERO) {
                    dates.note(joined.key);
                }
            }
            Entry::Uptime(mark) => dates.mark(*mark),
            _ => {}
        }));
        let over = dates.dated().filter(|(key, ..)| commitments.over.contains(key));
        let mut leaving: Vec<(Time, Key)> = over.map(|(key, at, _)| (at, key)).collect();
        leaving.order();
        commitments.leaving = leaving.into();
        (commitments, result)
    }

    fn over_from(&self, key: Key) -> impl Iterator<Item = &Commitment> {
        self.over.iter_from(&key).map(|over| &*over.0)
    }

    fn get_over(&self, key: Key) -> Option<&Commitment> {
        self.over_from(key).next().filter(|over| over.key == key)
    }

    /// The entries of a new journal, dated by the clock of `witness`.
    pub(crate) fn memory(&self, witness: &Witness) -> impl Iterator<Item = Entry> + use<'_> {
        let entry = |commitment: &Commitment| Entry::Commitment(commitment.clone().into());
        let runs = witness
            .uptime
            .runs(self.leaving.iter().copied(), witness.mark_step());
        let over = runs.into_iter().flat_map(move |(keys, at)| {
            let mark = at.map(|uptime| Entry::Uptime(UptimeMark { uptime, agreed: None }));
            let over = keys.into_iter().filter_map(|key| self.get_over(key));
            over.map(entry).chain(mark)
        });
        over.chain(self.iter().map(entry))
    }

    /// Those that are over, and then the others.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Commitment> {
        self.over.iter().map(|over| &*over.0).chain(self.iter())
    }

    /// All from the task `first` on, in the order of their keys.
    pub(crate) fn all_from(&self, first: Option<TaskId>) -> impl Iterator<Item = &Commitment> {
        let key = first_key(first);
        let mut over = self.over_from(key).peekable();
        let mut open = self
            .open
            .range(key..)
            .map(|(_, open)| &open.commitment)
            .peekable();
        core::iter::from_fn(move || {
            let is_next = |one: &&Commitment| open.peek().is_none_or(|other| one.key < other.key);
            over.next_if(is_next).or_else(|| open.next())
        })
    }

    pub(crate) fn len(&self) -> usize {
        self.open.len() + self.over.len()
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn get(&self, key: Key) -> Option<&Commitment> {
        let open = self.open.get(&key).map(|open| &open.commitment);
        open.or_else(|| self.get_over(key))
    }

    /// Those that are not over.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Commitment> {
        self.open.values().map(|open| &open.commitment)
    }

    pub(crate) fn of_robot(&self, robot: RobotId) -> impl Iterator<Item = &Open> {
        self.open
            .values()
            .filter(move |open| open.commitment.robot() == robot)
    }

    pub(crate) fn of_task(&self, task: TaskId) -> impl Iterator<Item = &Commitment> {
        let from = self
            .open
            .range(first_key(Some(task))..)
            .map(|(_, open)| &open.commitment);
        from.take_while(move |commitment| commitment.task() == Some(task))
    }

    /// Those of `task` that a person, or the end of the task, has released.
    pub(crate) fn released(&self, task: TaskId) -> impl Iterator<Item = &Commitment> {
        let over = self.over_from(first_key(Some(task)));
        let over = over.take_while(move |over| over.task() == Some(task));
        self.of_task(task).chain(over).filter(|one| one.is_released)
    }

    /// Those whose load a person has taken off `robot`.
    pub(crate) fn cleared(&self, robot: RobotId) -> impl Iterator<Item = &Commitment> {
        let all = self.iter().chain(self.over.iter().map(|over| &*over.0));
        all.filter(move |one| one.is_cleared && one.robot() == robot)
    }

    pub(crate) fn open_mut(&mut self, key: Key) -> Option<&mut Open> {
        self.open.get_mut(&key)
    }

    /// The commitment that keeps `task` for its robot. There are two only if no majority had stored the earlier one.
    pub(crate) fn barring(&self, task: TaskId) -> Option<&Commitment> {
        let barring = self.of_task(task).filter(|commitment| commitment.bars());
        barring.max_by_key(|commitment| commitment.report.epoch)
    }

    /// Joins `other` with what is stored. Returns the result if that is new.
    pub(crate) fn join(&mut self, other: &Commitment, now: Time, uptime: Time) -> Option<Commitment> {
        let key = other.key;
        let known = self.get(key);
        let mut joined = known.unwrap_or(other).clone();
        if !joined.join(other) && known.is_some() {
            return None;
        }
        self.bytes = self.bytes + sizes::of_entry(&joined) - known.map_or(0, sizes::of_entry);
        if joined.is_over() {
            self.open.remove(&key);
            if !self.over.remove(&key) {
                self.leaving.push_back((uptime, key));
            }
            self.over.insert(Over(Box::new(joined.clone())));
            return Some(joined);
        }
        self.over.remove(&key);
        let open = self.open.entry(key).or_insert_with(|| Open {
            commitment: joined.clone(),
            stored: now,
            holders: SortedMap::new(),
            witnesses: SortedMap::new(),
            unclaimed: None,
            is_told: false,
            stranded: 0,
        });
        if open.commitment.report != joined.report {
            (open.unclaimed, open.is_told) = (None, false);
        }
        open.commitment.clone_from(&joined);
        Some(joined)
    }

    /// This start of `node` has the commitment: as a witness, or as its robot.
    pub(crate) fn note_holder(&mut self, key: Key, (node, boot): (NodeId, u32), as_witness: bool) {
        let Some(open) = self.open.get_mut(&key) else {
            return;
        };
        let witnesses = as_witness.then_some(&mut open.witnesses);
        for holders in [&mut open.holders].into_iter().chain(witnesses) {
            let known = holders.entry(node).or_default();
            *known = boot.max(*known);
        }
    }

    /// Forgets what other witnesses have. One that gets a seat again has lost all, under the same restart count.
    pub(crate) fn forget_witnesses(&mut self) {
        self.recovering.clear();
        self.open.values_mut().for_each(|open| open.witnesses.clear());
    }

    /// Forgets what has been over for `remember`, unless it still `is_needed`.
    pub(crate) fn tidy(&mut self, uptime: Time, remember: Duration, is_needed: impl Fn(&Commitment) -> bool) {
        let due = self.leaving.iter().take_while(|(at, _)| *at + remember < uptime);
        let due: Vec<_> = self.leaving.drain(..due.count()).collect();
        for (_, key) in due {
            match self.get_over(key) {
                Some(over) if is_needed(over) => self.leaving.push_back((uptime, key)),
                Some(over) => {
                    self.bytes -= sizes::of_entry(over);
                    self.over.remove(&key);
                }
                None => {}
            }
        }
    }

    /// Returns whether the ledger may answer `witness`, which asks for its memory. It grants tasks again after the
    /// answers, so it must first have copied what bars other robots.
    pub(crate) fn lets_recover(&mut self, witness: NodeId, boot: u32, now: Time) -> bool {
        if !self.iter().any(Commitment::bars) {
            return true;
        }
        let asks = self.recovering.entry(witness).or_insert((boot, now));
        if asks.0 < boot {
            *asks = (boot, now);
        }
        // Later commitments do not count, or a busy fleet would never be copied.
        let (boot, since) = *asks;
        let lacks = |open: &Open| {
            open.commitment.bars() && open.stored <= since && open.witnesses.get(&witness) != Some(&boot)
        };
        !self.open.values().any(lacks)
    }
}

fn first_key(task: Option<TaskId>) -> Key {
    (task, RobotId::default(), UtcTime::from_micros(i64::MIN))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::epoch::Epoch;
    use crate::ledger::commitment::WorkReport;
    use crate::place::Place;

    fn barring(key: Key) -> Commitment {
        Commitment {
            key,
            report: WorkReport {
                version: (1, 1),
                epoch: Epoch::ZERO,
                stops_done: 1,
                load: Default::default(),
                work: None,
                bars: true,
                left: None,
            },
            seen: (key.2, Place::at(0.0, 0.0)),
            is_released: false,
            is_cleared: false,
            first_stop: 0,
        }
    }

    #[test]
    fn open_commitments_and_those_that_are_over_are_listed_in_one_order() {
        let task = |k| (k > 0).then(|| TaskId::from_u128(k));
        let mut stored = Commitments::default();
        for k in 0..9 {
            let mut commitment = barring((task(k), RobotId::from_u128(4), UtcTime::from_micros(0)));
            (commitment.is_cleared, commitment.is_released) = (k % 3 == 1, k % 3 == 1);
            stored.join(&commitment, Time::ZERO, Time::ZERO);
        }
        assert_eq!((stored.over.len(), stored.open.len()), (3, 6));
        for first in 0..10 {
            assert!(
                stored
                    .all_from(task(first))
                    .map(Commitment::task)
                    .eq((first..9).map(task))
            );
        }
    }

    #[test]
    fn a_witness_gets_its_memory_only_when_it_has_the_commitments_in_its_present_seat() {
        let (robot, now) = (RobotId::from_u128(4), Time::ZERO);
        let key = (Some(TaskId::from_u128(1)), robot, UtcTime::from_micros(0));
        let (commitment, mut stored) = (barring(key), Commitments::default());
        stored.join(&commitment, now, now);
        stored.note_holder(key, (robot.node(), 1), false);
        assert!(!stored.lets_recover(robot.node(), 1, now));
        stored.note_holder(key, (robot.node(), 1), true);
        assert!(stored.lets_recover(robot.node(), 1, now));
        stored.forget_witnesses();
        assert!(!stored.lets_recover(robot.node(), 1, now));
    }
}
