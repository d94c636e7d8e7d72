//! Names that people give to robots, tasks and orchestrators, and the ids that they stand for.

use fleet_core::NodeId;
pub use fleet_site::names::{NameError, id, name, node, readable, robot, task};
pub(crate) use fleet_site::names::{for_people, json, keep, load, note_event, note_node, save, shown};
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
