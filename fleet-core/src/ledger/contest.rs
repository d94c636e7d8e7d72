//! One id with several contents.
//!
//! The content that a witness stores is its vote, and a majority of equal votes accepts the task. Votes can split so that
//! no content has a majority. A witness that knows the votes of *all* witnesses then changes its own to the [`favourite`].
//!
//! - A content that a majority has is the favourite. So nobody leaves a content that somebody may have accepted.
//! - The favourite only gains votes. So all find the same one, however old the votes are that they know.
//! - A witness that loses its memory may vote anew. It asks all others first, which then drop its former vote. It takes the
//!   favourite of their votes. If one of them has changed its vote, that is still the same content.
//!
//! A record does not say which start of its sender it is from. So it counts as a vote only when a digest has *confirmed*
//! it: that has the restart counts of both witnesses, and a sum over the record. Earlier builds send no such digest of their
//! own accord, and never change their vote.

use alloc::vec::Vec;

use super::tombstone::TaskDigest;
use super::{Effect, Witness, fingerprint};
use crate::ids::{NodeId, TaskId};
use crate::message::{Digest, Scope};
use crate::planted::{self, Bug};
use crate::record::TaskRecord;
use crate::sorted::SortedMap;
use crate::time::Time;

/// What another witness has under the id of a task that is not accepted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Vote {
    record: TaskRecord,
    is_confirmed: bool,
}

/// The votes of the other witnesses. Empty when the task is accepted.
pub(super) type Contest = SortedMap<NodeId, Vote>;

/// The content with the most votes, and of several that with the highest digest. All builds must find the same one.
///
/// `None` while one vote lacks the name and actions of another: it may yet become a vote for that one.
pub(super) fn favourite<'a>(votes: &[&'a TaskRecord]) -> Option<&'a TaskRecord> {
    let is_unclear = |one: &&TaskRecord| {
        votes
            .iter()
            .any(|other| one.task != other.task && one.is_of_same_task(other))
    };
    if votes.iter().any(is_unclear) {
        return None;
    }
    let count = |one: &TaskRecord| votes.iter().filter(|other| one.task == other.task).count();
    votes
        .iter()
        .copied()
        .max_by_key(|one| (count(one), TaskDigest::of(&one.task)))
}

impl Witness {
    /// The record of `task`, while it is not accepted.
    pub(super) fn own_vote(&self, task: TaskId) -> Option<&TaskRecord> {
        let record = &self.ledger.get(task)?.record;
        (!record.state.is_accepted()).then_some(record)
    }

    /// Another witness has another content under this id. That is reported once.
    pub(super) fn note_conflict(&mut self, task: TaskId) {
        if !self.contests.contains_key(&task) {
            self.contests.insert(task, Contest::new());
            self.emit(Effect::Conflict(task));
        }
    }

    /// Whether `task` has several contents, and none is accepted here.
    pub(super) fn is_contested(&self, task: TaskId) -> bool {
        self.contests.contains_key(&task) && self.own_vote(task).is_some()
    }

    /// If `task` is contested: the witnesses that are silent, or whose vote is not known.
    pub(crate) fn awaited_in_contest(&self, task: TaskId, now: Time) -> Option<Vec<NodeId>> {
        let is_awaited = |peer: &NodeId| {
            self.confirmed_vote(*peer, task).is_none() || !self.peers.is_there(*peer, &self.rules, now)
        };
        self.is_contested(task)
            .then(|| self.peers.ids().into_iter().filter(is_awaited).collect())
    }

    fn confirmed_vote(&self, peer: NodeId, task: TaskId) -> Option<&TaskRecord> {
        let vote = self.contests.get(&task)?.get(&peer)?;
        (vote.is_confirmed && !vote.record.state.is_accepted()).then_some(&vote.record)
    }

    /// `from` has this record, or once had it.
    pub(super) fn note_vote(&mut self, from: NodeId, record: &TaskRecord) {
        let task = record.task.id();
        if self.is_contested(task) {
            let is_confirmed = self.confirmed_vote(from, task) == Some(record);
            let record = record.clone();
            self.contests
                .entry(task)
                .or_default()
                .insert(from, Vote { record, is_confirmed });
        }
    }

    /// `from` has lost its memory, and may come back with other votes.
    pub(super) fn drop_votes(&mut self, from: NodeId) {
        for contest in self.contests.values_mut() {
            contest.remove(&from);
        }
    }

    /// Takes the votes that a digest confirms. Returns the records that are to replace those of this witness.
    pub(super) fn confirm_votes(&mut self, from: NodeId, digest: &Digest) -> Vec<TaskRecord> {
        // Without the echo, the sender may have asked an earlier start of this witness for its memory since.
        let is_current = digest.echo.0 == self.boot && !self.peers.has_lost_memory_since(from, digest.boot);
        let (scope, sum) = match digest.sums[..] {
            [(scope, sum)] if scope.is_smallest() && (is_current || planted::is(Bug::CountLostVote)) => {
                (scope, sum)
            }
            _ => return Vec::new(),
        };
        let (mut expected, mut tasks) = (0_u64, Vec::new());
        for mine in self.ledger.live_records(scope) {
            let vote = self
                .contests
                .get(&mine.task.id())
                .and_then(|contest| contest.get(&from));
            expected = expected.wrapping_add(fingerprint(vote.map_or(mine, |vote| &vote.record)));
            tasks.push(mine.task.id());
        }
        if expected != sum {
            return Vec::new();
        }
        let confirm = |task| {
            self.contests.get_mut(&task)?.get_mut(&from)?.is_confirmed = true;
            self.better_vote(task).cloned()
        };
        tasks.into_iter().filter_map(confirm).collect()
    }

    /// The favourite, if all votes are known and this witness has another content.
    fn better_vote(&self, task: TaskId) -> Option<&TaskRecord> {
        // While there are two sets of witnesses, a majority of each need not be most of the votes.
        let mine = self
            .own_vote(task)
            .filter(|_| self.rules.panel.successors().is_empty())?;
        let peers = self.peers.ids();
        let mut votes = Vec::from_iter(peers.iter().filter_map(|peer| self.confirmed_vote(*peer, task)));
        if votes.len() < peers.len() && !planted::is(Bug::EarlyTieBreak) {
            return None;
        }
        votes.push(mine);
        favourite(&votes).filter(|best| best.task != mine.task)
    }

    /// The sums of a digest that confirms this witness's vote on `task`.
    pub(super) fn sums_of_vote(&self, task: TaskId) -> Vec<(Scope, u64)> {
        let scope = Scope::smallest_with(task);
        alloc::vec![(scope, self.ledger.sum(scope))]
    }
}
