//! What the nodes and edges of a LIF layout ask of vehicles. A value that makes no sense is left out.

use super::tree::Node;
use crate::track::{TrackAction, VehicleRules};

/// Reads entries of `vehicleTypeNodeProperties` or `vehicleTypeEdgeProperties`.
pub(super) fn read(entries: &[Node<'_>]) -> Vec<VehicleRules> {
    entries.iter().map(rules).collect()
}

fn rules(entry: &Node<'_>) -> VehicleRules {
    let angle = |key| entry.get(key).within(-6.3, 6.3).ok();
    let (trajectory, may_rotate) = (entry.get("trajectory"), entry.get("rotationAllowed"));
    let actions = entry.get("actions").items().unwrap_or_default();
    VehicleRules {
        vehicle_type: entry.get("vehicleTypeId").label(),
        max_speed: entry.get("maxSpeed").within(1e-3, 1e3).ok(),
        orientation: angle("theta").or_else(|| angle("vehicleOrientation")),
        is_global: entry.get("orientationType").label() == "GLOBAL",
        may_rotate: may_rotate.optional(Node::flag).ok().flatten(),
        closed: closed(entry),
        trajectory: trajectory.is_there().then(|| trajectory.value.clone()),
        actions: actions.iter().filter_map(action).collect(),
    }
}

/// Whether an edge is closed to empty vehicles, and whether to loaded ones.
pub(super) fn closed(entry: &Node<'_>) -> [bool; 2] {
    let allows = ["unloaded", "loaded"].map(|key| entry.get("loadRestriction").get(key));
    allows.map(|allowed| allowed.is_there() && allowed.flag() == Ok(false))
}

fn action(action: &Node<'_>) -> Option<TrackAction> {
    let parameters = action.get("actionParameters").items().unwrap_or_default();
    let parameter = |pair: &Node<'_>| Some((pair.get("key").text().ok()?, pair.get("value").value.clone()));
    Some(TrackAction {
        kind: action.get("actionType").text().ok()?,
        is_required: action.get("requirementType").label() == "REQUIRED",
        blocking: action.get("blockingType").label(),
        parameters: parameters.iter().filter_map(parameter).collect(),
    })
}
