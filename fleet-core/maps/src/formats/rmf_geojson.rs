//! GeoJSON as Open-RMF exports a building: longitudes and latitudes, and lanes that meet where their ends are equal.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;

use super::options::GRAPH;
use super::tree::Node;
use super::{Options, building, frames};
use crate::layout::Draft;
use crate::limit::Limit;

const OWN_KEYS: [&str; 5] = [
    "level_idx",
    "rmf_type",
    "name",
    "start_vertex_name",
    "end_vertex_name",
];

fn kind(feature: &Node<'_>) -> String {
    let kind = feature.get("feature_type").text();
    kind.unwrap_or_else(|_| feature.get("properties").get("rmf_type").label())
}

pub(super) fn is_one(root: &Node<'_>) -> bool {
    let features = root.get("features");
    let features = || (0..).map(|k| features.at(k)).take_while(Node::is_there);
    let has = |feature: &Node<'_>, key| feature.get("properties").get(key).is_there();
    // A route graph of Nav2 that was made from such a file has ids.
    features().any(|feature| kind(&feature).starts_with("rmf_") && !has(&feature, "id"))
        && !features().any(|feature| has(&feature, "startid"))
}

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let (mut points, mut lanes, mut graphs) = (Vec::new(), Vec::new(), BTreeSet::new());
    for feature in root.get("features").items()? {
        let (properties, place) = (
            feature.get("properties"),
            feature.get("geometry").get("coordinates"),
        );
        let level = properties
            .get("level_idx")
            .optional(|level| level.within(0.0, 1e6))?;
        let level = level.unwrap_or(0.0) as u32;
        match kind(&feature).as_str() {
            "rmf_vertex" => points.push((level, degrees(&place)?, properties)),
            "rmf_lane" => {
                let line: Vec<Point> = place.items()?.iter().map(degrees).collect::<Result<_, _>>()?;
                if line.len() < 2 {
                    return Err(place.must_be("two positions or more"));
                }
                let graph = properties
                    .get("graph_idx")
                    .text()
                    .unwrap_or_else(|_| "0".to_owned());
                if options.takes(&graph) {
                    lanes.push((level, line, properties, draft.type_named(GRAPH, &graph)));
                }
                graphs.insert(graph);
            }
            _ => draft.remark("features other than rmf_vertex and rmf_lane are ignored"),
        }
    }
    options.check_graph(graphs, draft)?;
    let Some((_, line, ..)) = lanes.first() else {
        return Err("is GeoJSON of Open-RMF without lanes: draw them in the traffic editor".to_owned());
    };
    let frame = frames::tangent(points.first().map_or(line[0], |(_, point, _)| *point));
    draft.remark("x and y are metres east and north of the first vertex: for the coordinates of `preferred_crs`, use the navigation graph");
    // The numbers are the order of the levels in the building.
    lanes.sort_by_key(|(level, ..)| *level);
    let mut vertices = BTreeMap::new();
    for (number, line, properties, types) in &lanes {
        let level = draft.level(&format!("level_{number}"))?;
        let both_ways = properties.get("bidirectional").flag()?;
        let limit = properties.get("speed_limit").number().ok();
        let first = draft.layout.lanes.len();
        for pair in line.windows(2) {
            let [from, to] = [pair[0], pair[1]].map(|point| {
                let vertex = vertices.entry(key(*number, point));
                *vertex.or_insert_with(|| draft.vertex(level, frame.apply(point)))
            });
            draft.group(&properties.get("mutex").label(), [from, to]);
            draft.limited_lane(from, to, None, limit)?;
            if both_ways {
                draft.limited_lane(to, from, None, limit)?;
            }
        }
        draft.reserve(first, Limit::of_types(*types));
        draft.pass_over(properties.other_keys(&[&OWN_KEYS[..], &building::LANE_KEYS].concat()));
    }
    if draft.layout.levels.len() > 1 {
        draft.remark("GeoJSON of Open-RMF has no lifts: add `lifts` in a site file, or use the building");
    }
    let mut aside = BTreeSet::new();
    for (level, point, properties) in points {
        let name = properties.get("name").label();
        match vertices.get(&key(level, point)) {
            Some(vertex) => {
                draft.name(&name, *vertex, None);
                building::mark(*vertex, |key| properties.get(key), draft);
            }
            None => drop(aside.insert(name)),
        }
        draft.pass_over(properties.other_keys(&[&OWN_KEYS[..], &building::VERTEX_KEYS].concat()));
    }
    if let Some(remark) = building::left_out(aside) {
        draft.remark(remark);
    }
    Ok(())
}

fn degrees(position: &Node<'_>) -> Result<Point, String> {
    let point = position.point()?;
    match point.x().abs() <= 180.0 && point.y().abs() <= 90.0 {
        true => Ok(point),
        false => Err(position.must_be("a longitude and a latitude")),
    }
}

/// Positions with one key are a millimetre apart at most.
fn key(level: u32, point: Point) -> (u32, [i64; 2]) {
    (
        level,
        [point.x(), point.y()].map(|degrees| (degrees * 1e8).round() as i64),
    )
}
