//! The names of nodes and robots in ROS, which takes fewer characters than the fleet does.

use std::collections::BTreeMap;

use fleet_core::{NodeId, RobotId};

use crate::names;

/// `robot-7` becomes `robot_7`. A name that does not begin with a letter gets `robot_` in front.
pub(crate) fn of_node(node: NodeId) -> String {
    let name = names::node(node);
    let mut words: Vec<&str> = name
        .split(['-', '_', '.'])
        .filter(|word| !word.is_empty())
        .collect();
    if !name.starts_with(|c: char| c.is_ascii_alphabetic()) {
        words.insert(0, "robot");
    }
    words.join("_")
}

/// The names of robots. Robots that would share one get none, and so go by their ids.
pub(super) fn of_robots(robots: impl Iterator<Item = RobotId>) -> BTreeMap<RobotId, String> {
    let mut holders = BTreeMap::new();
    for robot in robots {
        let holder = holders.entry(of_node(robot.node())).or_insert(Some(robot));
        holder.take_if(|holder| *holder != robot);
    }
    holders
        .into_iter()
        .filter_map(|(name, robot)| Some((robot?, name)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_robot_gets_a_name_of_its_own_that_ros_accepts() {
        let ids = ["robot-7", "8", "a--b.", "-", "x-1", "x.1"]
            .map(|name| RobotId::from_u128(names::id(name).unwrap()));
        let named = of_robots(ids.into_iter());
        let named = ids.map(|id| named.get(&id).map_or("", String::as_str));
        assert_eq!(named, ["robot_7", "robot_8", "a_b", "robot", "", ""]);
    }
}
