//! The robots that people are shown: all that the fleet has had, but those that people have [retired](crate::protocol::Retire).

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::membership::Member;
use fleet_core::{Node, RobotId, Time, UtcTime};
use serde::Deserialize;

use crate::names;

/// Reads the document in which release 0.1 has listed the retired robots.
fn retired_before(document: &[u8]) -> BTreeMap<RobotId, UtcTime> {
    #[derive(Default, Deserialize)]
    struct Stored {
        /// Microseconds since 1970, by robot.
        robots: BTreeMap<String, i64>,
    }
    let stored: Stored = serde_json::from_slice(document).unwrap_or_default();
    let entry = |(name, micros): (String, i64)| {
        let robot = RobotId::from_u128(names::id(&name).ok()?);
        Some((robot, UtcTime::from_micros(micros)))
    };
    stored.robots.into_iter().filter_map(entry).collect()
}

/// The robots that people are shown, and those that are left out because they are retired.
///
/// A robot that holds floor, a resource or a load is never left out, whatever the list says.
#[derive(Clone, Debug)]
pub struct Roster<'a> {
    node: &'a Node,
    retired: BTreeMap<RobotId, UtcTime>,
}

impl<'a> Roster<'a> {
    /// Looks at the witness `node` when its clock shows `now`.
    pub fn of(node: &'a Node, now: Time) -> Self {
        let before = node
            .document("retired")
            .map(|document| retired_before(document.value()));
        let mut retired = before.unwrap_or_default();
        retired.extend(node.retired_robots());
        if !retired.is_empty() {
            for member in node.known_members() {
                let (robot, heard) = (
                    member.robot().id(),
                    node.utc(now).map(|utc| utc - member.silence(now)),
                );
                // The time tells of a robot that came and went while no majority could store that.
                if member.is_responsive(now, node.config()) || heard > retired.get(&robot).copied() {
                    retired.remove(&robot);
                }
            }
            let (holders, loads) = (BTreeSet::from_iter(node.holders(now)), node.loads());
            let is_loaded = |robot: &RobotId| loads.iter().any(|load| load.robot() == *robot);
            retired.retain(|robot, _| {
                !holders.contains(robot) && !is_loaded(robot) && !node.is_heard_elsewhere(*robot)
            });
        }
        Roster { node, retired }
    }

    /// Returns the [known robots](Node::known_members) that are not retired, by their ids.
    pub fn members(&self) -> impl Iterator<Item = &'a Member> + use<'a, '_> {
        let mut members = Vec::from_iter(self.node.known_members());
        members.sort_by_key(|member| member.robot().id());
        members
            .into_iter()
            .filter(|member| !self.is_retired(member.robot().id()))
    }

    /// Returns whether `robot` is left out.
    pub fn is_retired(&self, robot: RobotId) -> bool {
        self.retired.contains_key(&robot)
    }

    /// Returns the robots that are left out, each with the time of its order.
    pub fn retired(&self) -> impl Iterator<Item = (RobotId, UtcTime)> + '_ {
        self.retired.iter().map(|(robot, at)| (*robot, *at))
    }

    /// Returns how many robots to expect in a fleet of this `size`: one less for each that is retired and not replaced.
    pub fn expected(&self, size: usize) -> usize {
        let left = size.saturating_sub(self.retired.len());
        left.max(self.members().count().min(size))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_format_1_is_read() {
        let list = retired_before(br#"{"format":1,"robots":{"amr-3":1798513393000000}}"#);
        let robot = RobotId::from_u128(names::id("amr-3").unwrap());
        assert_eq!(list, [(robot, UtcTime::from_secs(1_798_513_393))].into());
    }
}
