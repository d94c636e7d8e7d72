//! A majority goes on without a witness that stays away.
//!
//! A witness that has missed the end of a task takes it for open. So nobody can forget that task while the witness may still
//! tell of it. A document of the store says how each absent witness stands:
//!
//! | stage | who writes it | what the others do |
//! |---|---|---|
//! | `Away` | the leader, which adds up the time. A witness that reaches a majority strikes itself off | nothing |
//! | `Behind` | the leader, after `remember` | They ignore the witness, and do not answer its signs of life |
//! | `Released` | the leader, once all others have known that for twice [`standing`](super::Rules::standing) | They forget tasks without it |
//! | `Returning` | the witness | They wait for it again. It drops its tasks and commitments, and asks for its memory |
//! | none | the witness, when it has its memory | They listen to it |
//!
//! A witness tells of tasks only while a majority answers it. So it is silent before it is released, and its last frames
//! arrive before anybody forgets. No step reads a calendar.

use alloc::vec::Vec;
use core::time::Duration;

use serde::{Deserialize, Serialize};

use super::Witness;
use super::witness::Standing;
use crate::ids::NodeId;
use crate::sorted::SortedMap;
use crate::time::Time;

/// The first byte of the document.
const FORMAT: u8 = 1;

/// New variants come last, because the number of a variant is part of the format.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) enum Stage {
    Away,
    Behind,
    Released,
    /// With the version of the document that it has begun in, which tells two returns apart.
    Returning(u64),
}

/// The witnesses that are absent, each with its stage, and the time that the fleet has worked during that stage.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Absences(SortedMap<NodeId, (Stage, Duration)>);

impl Absences {
    /// `None` if a later release has written it.
    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes.strip_prefix(&[FORMAT])?)
            .ok()
            .map(Absences)
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        postcard::serialize_with_flavor(&self.0, alloc::vec![FORMAT]).expect("absences are serialisable")
    }

    pub(crate) fn stage(&self, witness: NodeId) -> Option<Stage> {
        self.0.get(&witness).map(|(stage, _)| *stage)
    }

    pub(crate) fn is_left_behind(&self, witness: NodeId) -> bool {
        self.stage(witness).is_some_and(|stage| stage != Stage::Away)
    }

    pub(crate) fn left_behind(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.0.keys().copied().filter(|node| self.is_left_behind(*node))
    }

    /// The same, with `witness` at the beginning of another stage.
    pub(crate) fn with(&self, witness: NodeId, stage: Option<Stage>) -> Self {
        let mut next = self.clone();
        match stage {
            Some(stage) => next.0.insert(witness, (stage, Duration::ZERO)),
            None => next.0.remove(&witness),
        };
        next
    }
}

/// What a leader has seen since it has had the present version of the document.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Watch {
    /// Since then it has led a majority without a break.
    pub(crate) since: Time,
    /// Since then all witnesses that are not left behind have had that version.
    pub(crate) known_since: Option<Time>,
}

impl Witness {
    /// The others may leave this witness behind. With `has_commitments`, it keeps some that are not over.
    pub(crate) fn expect_absences(&mut self, has_commitments: bool) {
        let has_tasks = self.ledger.iter().any(|(_, known)| !known.record.state.settled);
        self.standing = match has_tasks || has_commitments {
            true => Standing::Doubtful,
            false => Standing::Current,
        };
    }

    pub(crate) fn obey_absences(&mut self, absences: &Absences) {
        self.peers.leave_behind(|witness| {
            let stage = absences.stage(witness).filter(|stage| *stage != Stage::Away)?;
            Some(stage != Stage::Released)
        });
    }

    pub(crate) fn has_left_behind(&self, witness: NodeId) -> bool {
        self.peers.is_left_behind(witness)
    }

    /// Whether a majority of the present witnesses without this one is there, and has its memory.
    pub(crate) fn others_suffice(&self, now: Time) -> bool {
        let is_there = |node| self.peers.said_ready(node) && self.peers.is_there(node, &self.rules, now);
        self.rules.panel.is_majority_of_present(is_there)
    }

    /// The leader adds time up in steps, so that it writes seldom. Returns whether one has ended.
    pub(crate) fn is_absence_due(&self, watch: Watch, now: Time) -> bool {
        now.since(watch.since) >= (self.rules.remember / 32).max(self.rules.suspicion * 2)
    }

    /// What the leader makes of `absences` at `now`.
    pub(crate) fn advance(&self, absences: &Absences, watch: Watch, now: Time) -> Absences {
        let span = now.since(watch.since);
        let is_due = self.is_absence_due(watch, now) && self.has_ended_tasks();
        let advance = |witness: NodeId| {
            let known = absences.0.get(&witness).copied();
            let has_answered = self.peers.answered(witness).is_some_and(|at| at > watch.since);
            let next = match known.unwrap_or((Stage::Away, Duration::ZERO)) {
                (Stage::Away, _) if has_answered || witness == self.me => None,
                (Stage::Released, _) => known,
                _ if !is_due => known,
                (Stage::Behind, waited) => {
                    let known_for = watch.known_since.map(|at| now.since(at));
                    match waited.saturating_add(known_for.unwrap_or_default()) {
                        waited if waited >= self.rules.standing() * 2 => {
                            Some((Stage::Released, Duration::ZERO))
                        }
                        waited => Some((Stage::Behind, waited)),
                    }
                }
                (stage, away) => match away.saturating_add(span) {
                    away if away >= self.rules.remember => Some((Stage::Behind, Duration::ZERO)),
                    away => Some((stage, away)),
                },
            };
            Some((witness, next?))
        };
        let next = Absences(
            self.rules
                .panel
                .all()
                .iter()
                .copied()
                .filter_map(advance)
                .collect(),
        );
        match self.rules.panel.is_majority(|node| !next.is_left_behind(node)) {
            true => next,
            false => absences.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_format_is_written_and_read() {
        let witness = NodeId::from_u128(9);
        let absences = Absences::default().with(witness, Some(Stage::Returning(300)));
        let bytes = [&[1, 1, 16][..], &[0; 15], &[9, 3, 0xac, 2, 0, 0]].concat();
        assert_eq!(absences.encode(), bytes);
        assert_eq!(Absences::decode(&bytes), Some(absences));
        assert_eq!(Absences::decode(&[2, 0]), None);
    }
}
