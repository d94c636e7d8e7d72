//! Names that people give to robots, tasks and orchestrators, and the ids that they stand for.

use fleet_core::NodeId;
pub use fleet_site::names::{NameError, id, name, node, readable, robot, task};
pub(crate) use fleet_site::names::{
    for_people, json, keep, load, means_nothing, note_event, note_node, note_present, save, shown, task_id,
};
use fleet_zenoh::certs::Role;

/// The id that the certificate of `name` has in this role: that of a node is its UUID.
///
/// # Errors
/// If it is a node's, and neither a UUID nor a name.
pub fn in_certificate(role: Role, name: &str) -> Result<String, NameError> {
    match role.is_node() {
        true => id(name).map(|id| NodeId::from_u128(id).to_string()),
        false => Ok(name.to_owned()),
    }
}

/// The names that people see, for the live page.
pub(crate) struct Shown;

impl fleet_live::Names for Shown {
    fn task(&self, task: fleet_core::TaskId) -> String {
        shown(task.uuid().as_u128())
    }

    fn node(&self, node: NodeId) -> String {
        shown(node.uuid().as_u128())
    }

    fn task_id(&self, name: &str) -> Option<fleet_core::TaskId> {
        task_id(name).ok()
    }

    fn robot_id(&self, name: &str) -> Option<fleet_core::RobotId> {
        id(name).ok().map(fleet_core::RobotId::from_u128)
    }
}
