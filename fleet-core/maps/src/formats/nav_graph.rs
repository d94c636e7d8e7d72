//! Navigation graphs of Open-RMF: vertices in metres, and lanes that lead one way.

use std::collections::BTreeMap;

use super::tree::Node;
use super::{Options, building, order};
use crate::layout::Draft;

/// Whether a file with `levels` is a navigation graph. The vertices of a building have a height after x and y.
pub(super) fn is_one(root: &Node<'_>) -> bool {
    let levels = root.get("levels").entries().unwrap_or_default();
    let vertex = levels
        .iter()
        .map(|(_, level)| level.get("vertices").at(0))
        .find(Node::is_there);
    vertex.is_some_and(|vertex| vertex.at(2).number().is_err())
}

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let mut lifts = BTreeMap::<String, Vec<usize>>::new();
    for (name, content) in order::levels(root, options.reading)? {
        let (vertices, first) = (content.get("vertices").items()?, draft.layout.vertices.len());
        for item in &vertices {
            let level = draft.level(name)?;
            let vertex = draft.vertex(level, item.point()?);
            draft.name(&item.at(2).get("name").label(), vertex, None);
            building::mark(vertex, |key| item.at(2).get(key), draft);
            draft.pass_over(item.at(2).other_keys(&building::VERTEX_KEYS));
            let names = ["lift", "lift_cabin"].map(|key| item.at(2).get(key).label());
            if let Some(lift) = names.into_iter().find(|name| !name.is_empty()) {
                lifts.entry(lift).or_default().push(vertex);
            }
        }
        for lane in content.get("lanes").items()? {
            let (from, to) = (
                first + lane.at(0).vertex(vertices.len())?,
                first + lane.at(1).vertex(vertices.len())?,
            );
            draft.pass_over(lane.at(2).other_keys(&[
                "is_bidirectional",
                "graph_idx",
                "mutex",
                "demo_mock_floor_name",
                "demo_mock_lift_name",
            ]));
            draft.group(&lane.at(2).get("mutex").label(), [from, to]);
            let limit = lane.at(2).get("speed_limit").number().ok();
            draft.limited_lane(from, to, None, limit)?;
            if lane.at(2).get("is_bidirectional").flag()? {
                draft.limited_lane(to, from, None, limit)?;
            }
        }
    }
    lifts
        .values()
        .try_for_each(|stops| draft.lift(stops, options.ride()))
}
