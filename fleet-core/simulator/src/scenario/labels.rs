//! The names by which people know the tasks and nodes of a scenario.

use std::collections::BTreeMap;

use fleet_core::{NodeId, TaskId};

use super::{NamedRobot, Scenario, TimedTask};

/// Tasks and nodes are numbered apart, so an id can be that of both. What has no name is shown by its id.
pub(crate) struct Labels {
    pub(crate) tasks: BTreeMap<TaskId, String>,
    pub(crate) nodes: BTreeMap<NodeId, String>,
}

impl Labels {
    /// A server that has no name from its site is called `role`, with its number.
    pub(crate) fn of(scenario: &Scenario, role: &str) -> Self {
        let task = |timed: &TimedTask| (timed.task.id(), timed.name.clone());
        let robot = |named: &NamedRobot| (named.robot.id().node(), named.name.clone());
        let servers = scenario.deployment.server_names(role);
        Labels {
            tasks: scenario.tasks.iter().map(task).collect(),
            nodes: servers.chain(scenario.robots.iter().map(robot)).collect(),
        }
    }
}

impl fleet_site::events::Names for Labels {
    fn task(&self, task: TaskId) -> String {
        self.tasks.get(&task).cloned().unwrap_or_else(|| task.to_string())
    }

    fn node(&self, node: NodeId) -> String {
        self.nodes.get(&node).cloned().unwrap_or_else(|| node.to_string())
    }
}
