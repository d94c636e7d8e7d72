//! Buildings, as Open-RMF's traffic editor saves them. A parameter is a list of its type and its value.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;

use super::Options;
use super::frames::Frame;
use super::tree::Node;
use crate::error::some_of;
use crate::layout::{Draft, at_most};

/// The vertices of lanes, by the name of the lift whose cabin they are marked as.
type Cabins = BTreeMap<String, BTreeSet<usize>>;

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let (mut graphs, mut cabins) = (BTreeSet::new(), Cabins::new());
    for (name, content) in root.get("levels").entries()? {
        let graph = |lane: &Node<'_>| {
            lane.at(2)
                .get("graph_idx")
                .at(1)
                .text()
                .unwrap_or_else(|_| "0".to_owned())
        };
        let mut lanes = content.get("lanes").items()?;
        graphs.extend(lanes.iter().map(graph));
        lanes.retain(|lane| options.graph.as_ref().is_none_or(|chosen| *chosen == graph(lane)));
        if !lanes.is_empty() {
            let frame = Frame::of(root, name, draft)?;
            level(draft.level(name)?, &content, &lanes, frame, &mut cabins, draft)?;
        }
    }
    match &options.graph {
        _ if graphs.is_empty() => {
            return Err("is an Open-RMF building without lanes: draw them in the traffic editor".to_owned());
        }
        Some(graph) if !graphs.contains(graph) => {
            return Err(format!("has no graph {graph}; it has {}", some_of(graphs)));
        }
        None if graphs.len() > 1 => draft.remark(format!(
            "the lanes of all graphs are used ({}): choose one with `graph` in a site file",
            some_of(graphs)
        )),
        _ => {}
    }
    let lifts = root.get("lifts").entries()?;
    at_most("lifts", lifts.len(), 200)?;
    for (name, lift) in lifts {
        let frame = Frame::of(root, &lift.get("reference_floor_name").label(), draft)?;
        let stops = stops(&lift, frame, &cabins.remove(name).unwrap_or_default(), draft)?;
        draft.lift(&stops, options.ride())?;
    }
    Ok(())
}

fn level(
    level: usize,
    content: &Node<'_>,
    lanes: &[Node<'_>],
    frame: Frame,
    cabins: &mut Cabins,
    draft: &mut Draft,
) -> Result<(), String> {
    let items = content.get("vertices").items()?;
    let points: Vec<Point> = items
        .iter()
        .map(|item| item.point().map(|point| frame.apply(point)))
        .collect::<Result<_, _>>()?;
    let ends =
        |line: &Node<'_>| Ok::<_, String>([line.at(0).vertex(items.len())?, line.at(1).vertex(items.len())?]);
    let mut vertices = BTreeMap::new();
    for lane in lanes {
        let [from, to] = ends(lane)?.map(|k| {
            *vertices
                .entry(k)
                .or_insert_with(|| draft.vertex(level, points[k]))
        });
        draft.lane(from, to, None)?;
        if lane.at(2).get("bidirectional").at(1).flag()? {
            draft.lane(to, from, None)?;
        }
    }
    let mut aside = BTreeSet::new();
    for (k, item) in items.iter().enumerate() {
        let name = item.at(3).label();
        if let Some(&vertex) = vertices.get(&k) {
            draft.name(&name, vertex, None);
            if let Ok(lift) = item.at(4).get("lift_cabin").at(1).text() {
                cabins.entry(lift).or_default().insert(vertex);
            }
        } else if !name.is_empty() {
            aside.insert(name);
        }
    }
    if !aside.is_empty() {
        draft.remark(content.wrong(format_args!(
            "no lane leads to these vertices, so they are left out: {}",
            some_of(aside)
        )));
    }
    for wall in content.get("walls").items()? {
        draft.layout.levels[level]
            .walls
            .push(ends(&wall)?.map(|k| points[k]));
    }
    Ok(())
}

/// The vertices that are `marked` or lie in the cabin, on the levels where the lift has a door.
fn stops(
    lift: &Node<'_>,
    frame: Frame,
    marked: &BTreeSet<usize>,
    draft: &Draft,
) -> Result<Vec<usize>, String> {
    let centre = frame.apply(lift.point()?);
    let (width, depth) = (lift.get("width").number()?, lift.get("depth").number()?);
    let (sin, cos) = libm::sincos(lift.get("yaw").optional(Node::number)?.unwrap_or(0.0));
    let doors = lift.get("level_doors").entries()?;
    let stops = draft.layout.vertices.iter().enumerate().filter(|(vertex, spot)| {
        let (x, y) = (spot.point.x() - centre.x(), spot.point.y() - centre.y());
        let inside = (x * cos + y * sin).abs() <= width / 2.0 && (y * cos - x * sin).abs() <= depth / 2.0;
        let opens = || {
            doors.is_empty()
                || doors
                    .iter()
                    .any(|(name, _)| *name == draft.layout.levels[spot.level].name)
        };
        (inside || marked.contains(vertex)) && opens()
    });
    Ok(stops.map(|(vertex, _)| vertex).collect())
}
