//! The clock by which ended tasks age: the time that a witness has run, over all its starts.
//!
//! It is never ahead of real time, whatever the calendar says. The journal has a [`UptimeMark`] now and then. An entry was written
//! no later than the next mark says, so the entries need no times of their own.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::sorted::{Sort, SortedMap};
use crate::time::Time;

/// A reading of the time that a witness has run, over all its starts. It dates the entries since the mark before it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct UptimeMark {
    pub(super) uptime: Time,
    /// No other witness takes a task for open whose tombstone is from this time or earlier.
    pub(super) agreed: Option<Time>,
}

/// Converts between the node's clock and the uptime.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Uptime {
    /// The uptime at this start, and the node's clock then.
    start: (Time, Time),
    /// The latest mark; zero if the journal has none.
    pub(super) marked: Time,
}

impl Uptime {
    pub(super) const fn begin(&mut self, now: Time) {
        self.start = (self.marked, now);
    }

    pub(crate) fn at(self, now: Time) -> Time {
        self.start.0 + now.since(self.start.1)
    }

    /// When the node's clock reaches `uptime`.
    pub(super) fn when(self, uptime: Time) -> Time {
        self.start.1 + uptime.since(self.start.0)
    }

    /// Splits a queue into runs that span less than `step`, each with its latest time. A journal that has had no mark gets
    /// none, so that earlier builds can still open it.
    pub(super) fn runs<K: Ord>(
        self,
        queue: impl Iterator<Item = (Time, K)>,
        step: Duration,
    ) -> Vec<(Vec<K>, Option<Time>)> {
        let is_marked = self.marked > Time::ZERO;
        let (mut runs, mut end) = (Vec::<(Vec<K>, Option<Time>)>::new(), Time::ZERO);
        for (at, key) in queue {
            match runs.last_mut().filter(|_| at < end || !is_marked) {
                Some((keys, latest)) => {
                    keys.push(key);
                    *latest = latest.map(|latest| latest.max(at));
                }
                None => {
                    runs.push((alloc::vec![key], is_marked.then_some(at)));
                    end = at + step;
                }
            }
        }
        runs.iter_mut().for_each(|(keys, _)| keys.order());
        runs
    }
}

/// Dates the entries of a journal while it is replayed.
pub(super) struct Dates<K> {
    marks: Vec<UptimeMark>,
    /// The number of marks before the entry of each key.
    entries: SortedMap<K, usize>,
}

impl<K: Copy + Ord> Dates<K> {
    pub(super) const fn new() -> Self {
        Dates {
            marks: Vec::new(),
            entries: SortedMap::new(),
        }
    }

    pub(super) fn mark(&mut self, mark: UptimeMark) {
        self.marks.push(mark);
    }

    /// The entry that is being replayed starts the age of `key`.
    pub(super) fn note(&mut self, key: K) {
        self.entries.insert(key, self.marks.len());
    }

    /// The clock that goes on from the latest mark.
    pub(super) fn uptime(&self) -> Uptime {
        let marked = self.marks.iter().map(|mark| mark.uptime).max();
        let marked = marked.unwrap_or_default();
        Uptime {
            start: (marked, Time::ZERO),
            marked,
        }
    }

    /// Each key with its time, and with the time since which the others are known to have agreed, if they are.
    pub(super) fn dated(&self) -> impl Iterator<Item = (K, Time, Option<Time>)> + '_ {
        let date = |(k, mark): (usize, &UptimeMark)| {
            let mut later = self.marks[k..].iter();
            let agreed = later.find(|later| later.agreed >= Some(mark.uptime));
            (mark.uptime, agreed.map(|later| later.uptime))
        };
        let dates: Vec<(Time, Option<Time>)> = self.marks.iter().enumerate().map(date).collect();
        let undated = (self.uptime().marked, None);
        self.entries.iter().map(move |(key, marks)| {
            let (at, agreed) = dates.get(*marks).copied().unwrap_or(undated);
            (*key, at, agreed)
        })
    }
}
