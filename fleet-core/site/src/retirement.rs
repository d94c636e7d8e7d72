//! Robots that people have [retired](crate::protocol::Retire). The witnesses keep the list as a document.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::ledger::Commitment;
use fleet_core::membership::Member;
use fleet_core::store::{Document, WriteError};
use fleet_core::{Node, RobotId, Time, Turn, UtcTime};
use serde::{Deserialize, Serialize};

use crate::names;

const DOCUMENT: &str = "retired";
/// The version of the document. New optional fields do not change it.
const FORMAT: u32 = 1;
/// The list keeps this many robots, which fit into a document. The earliest goes first.
const KEPT: usize = 500;

/// The stored list: who was retired, and when.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Retirements(BTreeMap<RobotId, UtcTime>);

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u32,
    /// Microseconds since 1970, by robot.
    robots: BTreeMap<String, i64>,
}

impl Retirements {
    /// Returns the list that `node` knows. `None` if a later release has written it.
    pub fn of(node: &Node) -> Option<Self> {
        match node.document(DOCUMENT) {
            Some(document) => Retirements::decode(document.value()),
            None => Some(Retirements::default()),
        }
    }

    /// Returns when `robot` was retired.
    pub fn get(&self, robot: RobotId) -> Option<UtcTime> {
        self.0.get(&robot).copied()
    }

    /// Notes that `robot` was retired `at` this time.
    pub fn insert(&mut self, robot: RobotId, at: UtcTime) {
        self.0.remove(&robot);
        let earliest = self.0.iter().min_by_key(|(_, at)| **at).map(|(robot, _)| *robot);
        if let Some(earliest) = earliest.filter(|_| self.0.len() >= KEPT) {
            self.0.remove(&earliest);
        }
        self.0.insert(robot, at);
    }

    /// Takes out the robots that have reported to `node` since, and returns whether there were any.
    pub fn remove_returned(&mut self, node: &Node, now: Time) -> bool {
        let before = self.0.len();
        self.0.retain(|robot, _| !node.is_heard_elsewhere(*robot));
        for member in node.members() {
            let robot = member.robot().id();
            let heard = || node.utc(now).map(|utc| utc - now.since(member.heard()));
            // The time tells of a robot that came and went while no majority could store that.
            if self
                .get(robot)
                .is_some_and(|at| member.is_alive() || heard() > Some(at))
            {
                self.0.remove(&robot);
            }
        }
        self.0.len() < before
    }

    /// Begins to replace the list that the node knows.
    ///
    /// # Errors
    /// If the node cannot write now.
    pub fn store(&self, turn: &mut Turn<'_>) -> Result<(), WriteError> {
        let version = turn.node.document(DOCUMENT).map_or(0, Document::version);
        turn.write_document(DOCUMENT, version, self.encode()).map(drop)
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let stored: Stored = serde_json::from_slice(bytes).ok()?;
        let entry = |(name, micros): (String, i64)| {
            let robot = RobotId::from_u128(names::id(&name).ok()?);
            Some((robot, UtcTime::from_micros(micros)))
        };
        (stored.format == FORMAT).then(|| Retirements(stored.robots.into_iter().filter_map(entry).collect()))
    }

    fn encode(&self) -> Vec<u8> {
        let robots = self.0.iter();
        let stored = Stored {
            format: FORMAT,
            robots: robots
                .map(|(robot, at)| (names::robot(*robot), at.as_micros()))
                .collect(),
        };
        serde_json::to_vec(&stored).expect("plain data")
    }
}

/// The robots that people are shown, and those that are left out because they are retired.
///
/// A robot that holds floor, a resource or a load is never left out, whatever the list says.
#[derive(Clone, Debug)]
pub struct Roster<'a> {
    node: &'a Node,
    retired: Retirements,
}

impl<'a> Roster<'a> {
    /// Looks at the witness `node` when its clock shows `now`.
    pub fn of(node: &'a Node, now: Time) -> Self {
        let mut retired = Retirements::of(node).unwrap_or_default();
        retired.remove_returned(node, now);
        if !retired.0.is_empty() {
            let (holders, loads) = (holders(node, now), loads(node));
            let is_loaded = |robot: &RobotId| loads.iter().any(|load| load.robot() == *robot);
            retired
                .0
                .retain(|robot, _| !holders.contains(robot) && !is_loaded(robot));
        }
        Roster { node, retired }
    }

    /// Returns the [members](Node::members) that are not retired.
    pub fn members(&self) -> impl Iterator<Item = &'a Member> + use<'a, '_> {
        let members = self.node.members();
        members.filter(|member| !self.is_retired(member.robot().id()))
    }

    /// Returns whether `robot` is left out.
    pub fn is_retired(&self, robot: RobotId) -> bool {
        self.retired.get(robot).is_some()
    }

    /// Returns the robots that are left out, each with the time of its order.
    pub fn retired(&self) -> impl Iterator<Item = (RobotId, UtcTime)> + '_ {
        self.retired.0.iter().map(|(robot, at)| (*robot, *at))
    }

    /// Returns how many robots to expect in a fleet of this `size`: one less for each that is retired and not replaced.
    pub fn expected(&self, size: usize) -> usize {
        let left = size.saturating_sub(self.retired.0.len());
        left.max(self.members().count().min(size))
    }
}

/// Returns the robots that hold floor or a resource.
pub fn holders(node: &Node, now: Time) -> BTreeSet<RobotId> {
    let on_floor = node.floor(now).into_iter().flat_map(|floor| floor.holders);
    let users = node.resource_usage(now).flat_map(|usage| usage.holders);
    let inside = users
        .filter(|user| user.watched.is_none())
        .map(|user| user.node.robot());
    on_floor.map(|holder| holder.robot).chain(inside).collect()
}

/// Returns the loads that robots carry or may carry, also those that finished tasks have left. One can be listed twice.
pub fn loads(node: &Node) -> Vec<Commitment> {
    let mut loads = node.commitments();
    loads.retain(|load| !load.load().amounts().is_empty());
    loads.extend(node.stranded_loads());
    loads
}

#[cfg(test)]
mod tests {
    use fleet_core::store::MAX_VALUE;

    use super::*;

    #[test]
    fn a_list_of_format_1_is_read_and_one_of_a_later_format_is_not() {
        let stored = r#"{"format":1,"robots":{"amr-3":1798513393000000}}"#;
        let list = Retirements::decode(stored.as_bytes()).unwrap();
        assert_eq!(list.encode(), stored.as_bytes());
        assert_eq!(Retirements::decode(stored.replace(":1,", ":2,").as_bytes()), None);
    }

    #[test]
    fn a_full_list_fits_into_a_document_and_forgets_the_earliest() {
        let (mut list, robot) = (Retirements::default(), |k: i64| {
            RobotId::from_u128(u128::MAX - k as u128)
        });
        (0..=KEPT as i64).for_each(|k| list.insert(robot(k), UtcTime::from_micros((1 << 51) + k)));
        assert_eq!((list.0.len(), list.get(robot(0))), (KEPT, None));
        assert!(list.encode().len() <= MAX_VALUE);
    }
}
