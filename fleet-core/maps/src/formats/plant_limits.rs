//! Which vehicles the points and paths of an openTCS plant model are for. A value that makes no sense is left out.

use super::tree::Node;
use crate::layout::Draft;

pub(super) const BOX: &str = "maxVehicleBoundingBox";
/// The properties with the cost of a path, forwards and backwards. The name of a routing group follows.
const COSTS: [&str; 2] = ["tcs:routingCostForward", "tcs:routingCostReverse"];

/// Whether a point has a box that somebody has set. openTCS writes a cube of 1 m for all others.
pub(super) fn has_own_box(point: &Node<'_>) -> bool {
    let sides = ["length", "width", "height"].map(|key| point.get(BOX).at(0).get(key).number());
    sides.iter().flatten().any(|side| *side != 1000.0)
}

/// The radius in metres of the largest disc around a point that stays within its box.
pub(super) fn radius(point: &Node<'_>) -> Option<f64> {
    let bounds = point.get(BOX).at(0);
    let half = |side, offset| {
        let offset = bounds.get(offset).number().unwrap_or(0.0);
        Some(bounds.get(side).within(1.0, 1e6).ok()? / 2.0 - offset.abs())
    };
    let least = half("length", "referenceOffsetX")?.min(half("width", "referenceOffsetY")?);
    Some(least.max(0.0) / 1e3)
}

/// The routing groups that may take a path, forwards and backwards. `None` for all.
pub(super) fn groups(path: &Node<'_>, draft: &mut Draft) -> [Option<u64>; 2] {
    let mut properties = path.get("property").items().unwrap_or_default();
    properties.retain(|property| property.get("value").label() == "Infinity");
    COSTS.map(|cost| {
        let closed = properties.iter().filter_map(|property| {
            let name = property.get("name").label();
            let group = name.strip_prefix(cost).filter(|group| !group.is_empty())?;
            Some(draft.type_named("group", group))
        });
        closed.reduce(|all, bit| all | bit).map(|closed| !closed)
    })
}
