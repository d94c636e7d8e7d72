//! How a witness learns an epoch that is at least as high as all that it has forgotten, or missed before a change of
//! the witnesses. Until then it renews leases, but grants no new ones.

use core::time::Duration;

use super::Stored;
use crate::ids::NodeId;
use crate::quorum::Quorum;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct EpochBound {
    /// The edition of the witnesses under which the epoch bound was learnt. `None` for a witness without memory.
    edition: Option<u32>,
    epoch: u64,
    /// Since when this witness asks.
    since: Option<Time>,
    /// The witnesses that have answered, and whether each had its memory.
    heard: SortedMap<NodeId, bool>,
    /// The witnesses that have asked without memory. Such a question may be old, and tells no epoch.
    askers: SortedSet<NodeId>,
}

impl EpochBound {
    pub(crate) fn new(edition: Option<u32>, epoch: u64) -> Self {
        EpochBound {
            edition,
            epoch,
            ..EpochBound::default()
        }
    }

    pub(crate) const fn epoch(&self) -> u64 {
        self.epoch
    }

    pub(crate) const fn remembers(&self) -> bool {
        self.edition.is_some()
    }

    /// Whether the epoch bound holds for `edition`, in which the witnesses may be `changing`.
    pub(crate) fn is_known(&self, edition: u32, changing: bool) -> bool {
        self.edition.is_some_and(|known| known == edition || !changing)
    }

    pub(crate) const fn stored(&self) -> Stored {
        Stored::EpochBound {
            edition: self.edition,
            epoch: self.epoch,
        }
    }

    pub(crate) fn receive(&mut self, from: NodeId, remembers: bool, highest: u64) {
        self.epoch = self.epoch.max(highest);
        // In a new fleet, the witness that finishes first must still count as new for the second one.
        *self.heard.entry(from).or_insert(remembers) &= remembers;
    }

    /// Notes the question of a witness without memory.
    pub(crate) fn receive_question(&mut self, from: NodeId) {
        self.askers.insert(from);
    }

    /// Counts those questions as answers. That is safe only in a fleet that is known to be new.
    pub(crate) fn count_questions(&mut self) {
        self.heard.extend(self.askers.iter().map(|asker| (*asker, false)));
    }

    /// Ends the asking if enough witnesses were heard, and returns whether they were.
    pub(crate) fn finish(&mut self, me: NodeId, quorum: &Quorum, patience: Duration, now: Time) -> bool {
        let has_waited = now >= *self.since.get_or_insert(now) + patience;
        self.heard.insert(me, self.remembers());
        let said = |node: NodeId| self.heard.get(&node).copied();
        let all = quorum.all().iter().all(|node| said(*node).is_some());
        let meets_every_majority = !quorum.is_majority_of_present(|node| said(node) != Some(true));
        let is_new_fleet = has_waited && quorum.is_majority(|node| said(node) == Some(false));
        let is_done = all || meets_every_majority || is_new_fleet;
        if is_done {
            *self = EpochBound::new(Some(quorum.edition()), self.epoch);
        }
        is_done
    }
}
