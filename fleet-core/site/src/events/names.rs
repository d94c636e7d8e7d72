use fleet_core::{NodeId, RobotId, TaskId};

/// The names that people use for ids.
pub trait Names: Send {
    /// Returns the name of a task.
    fn task(&self, task: TaskId) -> String;
    /// Returns the name of a robot or a coordinator.
    fn node(&self, node: NodeId) -> String;
    /// Returns the name of a robot.
    fn robot(&self, robot: RobotId) -> String {
        self.node(robot.node())
    }
}
