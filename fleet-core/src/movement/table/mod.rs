//! Who holds which room: what a majority stores. It has only shapes, so it stays valid on any roadmap.

mod base;
mod coding;
mod earlier;
mod log;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub(super) use self::base::{Base, Position, Step};
pub(super) use self::log::{Entry, Log};
use super::message::ClaimId;
use super::order::Closure;
use super::rules::Rules;
use crate::ids::RobotId;
use crate::sorted::{SortedMap, SortedSet};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Table {
    pub(super) head: Head,
    /// A robot that was removed stays, without floor, so that its late claims are refused.
    pub(super) bases: SortedMap<RobotId, Base>,
}

/// What a table has beside the bases.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Head {
    /// Tells this table from one that was lost. Claims are for one table.
    pub(super) id: u64,
    /// `None` once the table grants. Until then: the robots that held floor in the table before it.
    pub(super) waits_for: Option<SortedSet<RobotId>>,
    /// Whether robots have held floor that no table knows. Closures may be lost too, so only a person starts this one.
    pub(super) follows_a_loss: bool,
    pub(super) closures: Vec<Closure>,
}

impl Table {
    /// A table that follows `former`, whose bases cannot be trusted.
    pub(super) fn after(former: &Table, id: u64) -> Self {
        let (holders, head) = (former.holders().map(|(robot, _)| robot), &former.head);
        Table {
            head: Head {
                id,
                waits_for: Some(holders.chain(head.waits_for.iter().flatten().copied()).collect()),
                follows_a_loss: head.follows_a_loss && head.waits_for.is_some(),
                closures: head.closures.clone(),
            },
            bases: SortedMap::new(),
        }
    }

    pub(super) const fn is_started(&self) -> bool {
        self.head.waits_for.is_none()
    }

    pub(super) fn holders(&self) -> impl Iterator<Item = (RobotId, &Base)> {
        let holders = self.bases.iter().filter(|(_, base)| base.holds_floor());
        holders.map(|(robot, base)| (*robot, base))
    }

    /// For how many robots the table waits before it grants. `None` if it waits for a person.
    pub(super) fn expected(&self, rules: &Rules) -> Option<usize> {
        Some(
            rules
                .robots
                .filter(|_| !self.head.follows_a_loss)?
                .max(self.head.waits_for.as_ref().map_or(0, SortedSet::len)),
        )
    }

    /// Whether all robots that the table waits for have reported.
    pub(super) fn is_complete(&self, rules: &Rules) -> bool {
        let holds = |robot: &RobotId| self.bases.get(robot).is_some_and(Base::holds_floor);
        let has_enough = self
            .expected(rules)
            .is_some_and(|robots| self.holders().count() >= robots);
        has_enough && self.head.waits_for.iter().flatten().all(holds)
    }

    pub(super) fn claim_of(&self, robot: RobotId) -> ClaimId {
        let base = self.bases.get(&robot);
        let (number, ticket) = base.map_or((0, 0), |base| (base.number, base.ticket));
        ClaimId {
            table: self.head.id,
            number,
            ticket,
        }
    }
}
