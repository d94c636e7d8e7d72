//! Graphs of Nav2's route server. As there, an edge leads one way, and straight from node to node.

use std::collections::{BTreeMap, BTreeSet};

use super::Options;
use super::names::{Kind, Names};
use super::tree::Node;
use crate::error::some_of;
use crate::layout::Draft;

/// Properties that are read, or that limit no robot.
const KEYS: [&str; 7] = [
    "id",
    "name",
    "frame",
    "startid",
    "endid",
    "metadata",
    "overridable",
];

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let level = draft.level("")?;
    let (mut nodes, mut edges, mut frames) = (BTreeMap::new(), Vec::new(), BTreeSet::new());
    let mut names = Names::default();
    for feature in root.get("features").items()? {
        let (geometry, properties) = (feature.get("geometry"), feature.get("properties"));
        draft.pass_over(properties.other_keys(&KEYS));
        draft.pass_over(properties.get("metadata").other_keys(&["name"]));
        let kind = geometry.get("type").label().to_lowercase();
        if kind == "point" {
            let id = properties.get("id").text()?;
            let vertex = draft.vertex(level, geometry.get("coordinates").point()?);
            for name in [properties.get("name"), properties.get("metadata").get("name")] {
                names.add(Kind::NodeName, name.label(), vertex, None);
            }
            names.add(Kind::NodeId, id.clone(), vertex, None);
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
    names.give(options.reading, draft);
    draft.pass_over(root.other_keys(&["type", "name", "crs", "features", "date_generated", "bbox"]));
    let crs = root.get("crs").get("properties").get("name").label();
    if crs.ends_with("CRS84") || crs.ends_with(":4326") {
        draft.remark("crs: names degrees, but the coordinates are taken as metres, as in Nav2");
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
