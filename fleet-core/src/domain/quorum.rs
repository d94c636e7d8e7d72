//! The witnesses of a fleet, and which of them are a majority.

use alloc::vec::Vec;

use crate::ids::NodeId;
use crate::sorted::Sort;

/// The witnesses of a fleet under one [edition](crate::Config::edition) of its settings, and which of them are a
/// majority.
///
/// While the set of witnesses is being changed there are two sets, and every decision needs a majority of each. The
/// majorities are first those of the old set, then of both, then of the new set. Each shares a witness with all
/// majorities of the step before (Lamport, Malkhi & Zhou 2010; the joint consensus of Ongaro & Ousterhout 2014).
///
/// A witness takes part only in decisions of its own edition. So the majorities of each edition meet those of the next,
/// which is all that the [promises](crate::ledger) rest on. The tests here try all majorities of six nodes, and
/// `tests/change.rs` changes the witnesses of a fleet at work.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Quorum {
    edition: u32,
    present: Vec<NodeId>,
    successors: Vec<NodeId>,
    all: Vec<NodeId>,
}

impl Quorum {
    /// Creates the quorum of the witnesses `present`. `successors` are those that are to replace them; empty if the set
    /// is not being changed.
    pub fn new(edition: u32, present: &[NodeId], successors: &[NodeId]) -> Self {
        let new = successors.iter().filter(|witness| !present.contains(witness));
        Quorum {
            edition,
            present: present.to_vec(),
            successors: successors.to_vec(),
            all: present.iter().chain(new).copied().collect(),
        }
    }

    /// Returns the edition of the settings, which counts the changes of the set of witnesses.
    pub const fn edition(&self) -> u32 {
        self.edition
    }

    /// Returns all witnesses, successors included. The first one that is up leads.
    pub fn all(&self) -> &[NodeId] {
        &self.all
    }

    /// Returns the witnesses that are to replace the present ones; empty if the set is not being changed.
    pub fn successors(&self) -> &[NodeId] {
        &self.successors
    }

    /// Returns whether `node` is one of the present witnesses, which successors may replace.
    pub fn is_present(&self, node: NodeId) -> bool {
        self.present.contains(&node)
    }

    /// Returns the position of `node` in [`all`](Self::all), from 0; `None` if it is no witness.
    pub fn seat(&self, node: NodeId) -> Option<usize> {
        self.all.iter().position(|witness| *witness == node)
    }

    /// Returns whether the witnesses for which `has` returns `true` are a majority. While the set is being changed,
    /// they must be a majority of both sets.
    pub fn is_majority(&self, has: impl Fn(NodeId) -> bool) -> bool {
        is_majority_of(&self.present, &has)
            && (self.successors.is_empty() || is_majority_of(&self.successors, &has))
    }

    /// Returns whether every majority of the present witnesses has a member, other than `one`, for which `has` returns
    /// `true`. Then no decision was ever made without one of these members.
    pub fn is_in_every_majority(&self, one: NodeId, has: impl Fn(NodeId) -> bool) -> bool {
        !is_majority_of(&self.present, &|node| node == one || !has(node))
    }

    /// Returns whether the witnesses for which `has` returns `true` are a majority of the successors.
    pub fn is_majority_of_successors(&self, has: impl Fn(NodeId) -> bool) -> bool {
        is_majority_of(&self.successors, &has)
    }

    /// Returns whether the witnesses for which `has` returns `true` are a majority of the present witnesses.
    pub fn is_majority_of_present(&self, has: impl Fn(NodeId) -> bool) -> bool {
        is_majority_of(&self.present, &has)
    }

    /// Returns the greatest value that a majority of the witnesses has or exceeds; `None` if no majority has one.
    /// `value` gets the [seat](Self::seat) of a witness, and returns its value.
    pub fn majority_value<T: Ord + Copy>(&self, value: impl Fn(usize) -> Option<T>) -> Option<T> {
        let of = |set: &[NodeId]| {
            let mut values: Vec<T> = set.iter().filter_map(|node| value(self.seat(*node)?)).collect();
            values.order_by(|a, b| b.cmp(a));
            values.get(set.len() / 2).copied()
        };
        let present = of(&self.present)?;
        if self.successors.is_empty() {
            Some(present)
        } else {
            Some(present.min(of(&self.successors)?))
        }
    }
}

fn is_majority_of(set: &[NodeId], has: &impl Fn(NodeId) -> bool) -> bool {
    2 * set.iter().filter(|node| has(**node)).count() > set.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(k: u32) -> NodeId {
        NodeId::from_u128(u128::from(k))
    }

    fn members(bits: u32) -> Vec<NodeId> {
        (0..6).filter(|k| bits >> k & 1 == 1).map(node).collect()
    }

    #[test]
    fn majorities_of_two_editions_that_follow_each_other_meet() {
        let sets = [
            members(0b000111),
            members(0b111100),
            members(0b000001),
            members(0b011111),
        ];
        for old in &sets {
            for new in &sets {
                let quorums = [
                    Quorum::new(1, old, &[]),
                    Quorum::new(2, old, new),
                    Quorum::new(3, new, &[]),
                ];
                for pair in quorums.windows(2) {
                    for one in 0..64 {
                        for other in (0..64).filter(|other| other & one == 0) {
                            let has = |bits: u32| move |k: NodeId| bits >> k.uuid().as_u128() & 1 == 1;
                            let both = pair[0].is_majority(has(one)) && pair[1].is_majority(has(other));
                            assert!(!both, "{pair:?} {one:b} {other:b}");
                        }
                    }
                }
            }
        }
    }

    #[test]
    fn the_value_of_a_majority_is_what_a_majority_has_or_exceeds() {
        let quorum = Quorum::new(1, &members(0b111), &[]);
        let value = |values: [Option<u32>; 3]| quorum.majority_value(|seat| values[seat]);
        assert_eq!(value([Some(5), Some(9), Some(7)]), Some(7));
        assert_eq!(value([Some(5), None, Some(7)]), Some(5));
        assert_eq!(value([None, None, Some(7)]), None);
        let joint = Quorum::new(2, &members(0b1), &members(0b10));
        assert_eq!(joint.majority_value(|seat| [Some(3), Some(8)][seat]), Some(3));
        assert_eq!(joint.majority_value(|seat| [Some(3), None][seat]), None);
    }
}
