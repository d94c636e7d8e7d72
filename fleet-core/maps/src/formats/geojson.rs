//! Graphs of Nav2's route server. As there, an edge leads one way, and straight from node to node.

use std::collections::{BTreeMap, BTreeSet};

use super::tree::Node;
use crate::error::some_of;
use crate::layout::Draft;

pub(super) fn read(root: &Node<'_>, draft: &mut Draft) -> Result<(), String> {
    let level = draft.level("")?;
    let (mut nodes, mut edges, mut frames) = (BTreeMap::new(), Vec::new(), BTreeSet::new());
    for feature in root.get("features").items()? {
        let (geometry, properties) = (feature.get("geometry"), feature.get("properties"));
        let kind = geometry.get("type").label().to_lowercase();
        if kind == "point" {
            let id = properties.get("id").text()?;
            let vertex = draft.vertex(level, geometry.get("coordinates").point()?);
            for name in [properties.get("name"), properties.get("metadata").get("name")] {
                draft.name(&name.label(), vertex, None);
            }
            draft.name(&id, vertex, None);
            frames.extend(properties.get("frame").text());
            if nodes.insert(id, vertex).is_some() {
                return Err(properties.get("id").must_be("different for each node"));
            }
        } else if kind.ends_with("linestring") || properties.get("startid").is_there() {
            edges.push(properties);
        } else {
            draft.remark("features other than points and lines are ignored");
        }
    }
    if nodes.is_empty() {
        return Err("is GeoJSON without points: a route graph has points with `id`, and lines with `startid` and `endid`".to_owned());
    }
    if frames.len() > 1 {
        draft.remark(format!(
            "the nodes are in several frames, which are taken to be the same: {}",
            some_of(frames)
        ));
    }
    for edge in edges {
        let end = |key| {
            nodes
                .get(&edge.get(key).label())
                .copied()
                .ok_or_else(|| edge.get(key).must_be("the id of a node"))
        };
        draft.lane(end("startid")?, end("endid")?, None)?;
    }
    Ok(())
}
