//! Which tasks two nodes know differently, found with messages proportional to the difference.
//!
//! Every live task has a hash of its whole record; the tasks are ordered by their scrambled ids, and
//! for each part of that order (a [`Scope`]) the sum of the hashes is kept up to date. Two nodes compare the
//! sum of the whole, then those of sixteen parts where it differs, and so on down to a handful of tasks. It is the
//! idea of a Merkle tree (Merkle 1987), with sums instead of hashes of hashes so that a change costs `DEPTH`
//! additions.

use alloc::vec::Vec;
use core::hash::Hash;

use crate::domain::fingerprint::Fingerprint;
use crate::ids::{TaskId, scramble};
use crate::message::Scope;
use crate::sorted::SortedMap;

/// How often a scope can be divided: 65,536 parts in the end.
const DEPTH: u8 = 4;
/// Into how many parts.
const PARTS: usize = 16;
/// A part with so few tasks is told whole.
const FEW: u32 = 8;

impl Scope {
    /// The part that has all tasks.
    pub const ALL: Scope = Scope { depth: 0, prefix: 0 };

    /// The part of its depth that `place` is in.
    fn of(place: u64, depth: u8) -> Scope {
        let mask = if depth == 0 {
            0
        } else {
            u64::MAX << (64 - 4 * u32::from(depth))
        };
        Scope {
            depth,
            prefix: place & mask,
        }
    }

    /// The smallest part that has `task`.
    pub(super) fn smallest_with(task: TaskId) -> Scope {
        Scope::of(task.scrambled(), DEPTH)
    }

    pub(super) fn is_smallest(self) -> bool {
        self.depth == DEPTH && self.is_valid()
    }

    /// Its sixteen parts.
    fn parts(self) -> impl Iterator<Item = Scope> {
        let depth = self.depth + 1;
        (0..PARTS as u64).map(move |part| Scope {
            depth,
            prefix: self.prefix | part << (64 - 4 * u32::from(depth)),
        })
    }

    /// Whether it is one that a witness can have named.
    pub(crate) fn is_valid(self) -> bool {
        self.depth <= DEPTH && Scope::of(self.prefix, self.depth) == self
    }

    fn last(self) -> u64 {
        let rest = if self.depth == 0 {
            u64::MAX
        } else {
            !(u64::MAX << (64 - 4 * u32::from(self.depth)))
        };
        self.prefix | rest
    }
}

/// Where the sums of another one differ, and what to tell that one.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Differences {
    /// All tasks of these parts.
    pub(crate) whole: Vec<Scope>,
    /// The sums of these, which are smaller parts.
    pub(crate) closer: Vec<(Scope, u64)>,
}

/// The sums of all scopes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Sums {
    hashes: SortedMap<(u64, TaskId), u64>,
    sums: SortedMap<Scope, (u64, u32)>,
}

impl Sums {
    /// The task is live and stands like this (`Some`), or is not live.
    pub(crate) fn set<R: Hash>(&mut self, task: TaskId, record: Option<&R>) {
        let place = task.scrambled();
        if let Some(old) = self.hashes.remove(&(place, task)) {
            self.add(place, old.wrapping_neg(), -1);
        }
        if let Some(record) = record {
            let hash = fingerprint(record);
            self.hashes.insert((place, task), hash);
            self.add(place, hash, 1);
        }
    }

    fn add(&mut self, place: u64, hash: u64, count: i32) {
        for depth in 0..=DEPTH {
            let scope = Scope::of(place, depth);
            let sum = self.sums.entry(scope).or_default();
            sum.0 = sum.0.wrapping_add(hash);
            sum.1 = sum.1.saturating_add_signed(count);
            if sum.1 == 0 {
                self.sums.remove(&scope);
            }
        }
    }

    /// Compares with the sums of another one, this many at most.
    pub(crate) fn compare(&self, theirs: &[(Scope, u64)], most: usize) -> Differences {
        let mut differences = Differences::default();
        for (scope, sum) in theirs.iter().take(most.max(PARTS)) {
            if !scope.is_valid() || self.sum(*scope) == *sum {
                continue;
            }
            if self.count(*scope) <= FEW || scope.depth == DEPTH {
                differences.whole.push(*scope);
            } else {
                let parts = scope.parts().map(|part| (part, self.sum(part)));
                differences.closer.extend(parts);
            }
        }
        differences
    }

    pub(crate) fn sum(&self, scope: Scope) -> u64 {
        self.sums.get(&scope).map_or(0, |sum| sum.0)
    }

    fn count(&self, scope: Scope) -> u32 {
        self.sums.get(&scope).map_or(0, |sum| sum.1)
    }

    /// The live tasks of a part.
    pub(crate) fn tasks(&self, scope: Scope) -> impl Iterator<Item = TaskId> + '_ {
        let least = TaskId::from_u128(0);
        let most = TaskId::from_u128(u128::MAX);
        let range = self.hashes.range((scope.prefix, least)..=(scope.last(), most));
        range.map(|((_, task), _)| *task)
    }
}

/// Returns a hash that is the same on every machine.
pub(crate) fn fingerprint<R: Hash>(record: &R) -> u64 {
    let mut hasher = Fingerprint::new();
    record.hash(&mut hasher);
    scramble(hasher.value())
}
