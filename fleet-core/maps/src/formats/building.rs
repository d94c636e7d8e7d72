//! Buildings, as Open-RMF's traffic editor saves them. A parameter is a list of its type and its value.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;

use super::frames::Frame;
use super::options::GRAPH;
use super::tree::Node;
use super::{Options, Reading, order};
use crate::error::some_of;
use crate::layout::{Draft, Mark, at_most};
use crate::limit::Limit;

/// Parameters of lanes that are read, or that limit no robot.
pub(super) const LANE_KEYS: [&str; 5] = [
    "mutex",
    "bidirectional",
    "graph_idx",
    "demo_mock_floor_name",
    "demo_mock_lift_name",
];
/// The same for vertices.
pub(super) const VERTEX_KEYS: [&str; 13] = [
    "mutex",
    "name",
    "lift",
    "lift_cabin",
    "is_charger",
    "is_holding_point",
    "is_parking_spot",
    "is_cleaning_zone",
    "pickup_dispenser",
    "dropoff_ingestor",
    "spawn_robot_name",
    "spawn_robot_type",
    "human_goal_set_name",
];

/// Marks a vertex as its parameters say. `parameter` returns the value of a key.
pub(super) fn mark<'a>(vertex: usize, parameter: impl Fn(&'static str) -> Node<'a>, draft: &mut Draft) {
    draft.group(&parameter("mutex").label(), [vertex; 2]);
    for (key, mark) in [("is_parking_spot", Mark::Parking), ("is_charger", Mark::Charger)] {
        if parameter(key).flag() == Ok(true) {
            draft.mark(mark, vertex);
        }
    }
}

/// The vertices of lanes, by the name of the lift whose cabin they are marked as.
type Cabins = BTreeMap<String, BTreeSet<usize>>;

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let (mut graphs, mut cabins) = (BTreeSet::new(), Cabins::new());
    for (name, content) in order::levels(root, options.reading)? {
        let mut lanes = content.get("lanes").items()?;
        graphs.extend(lanes.iter().map(graph));
        lanes.retain(|lane| options.takes(&graph(lane)));
        if !lanes.is_empty() {
            let frame = Frame::of(root, name, draft)?;
            level(draft.level(name)?, &content, &lanes, frame, &mut cabins, draft)?;
        }
    }
    if graphs.is_empty() {
        return Err("is an Open-RMF building without lanes: draw them in the traffic editor".to_owned());
    }
    options.check_graph(graphs, draft)?;
    draft.pass_over(root.get("parameters").other_keys(&[
        "generate_crs",
        "suggested_offset_x",
        "suggested_offset_y",
    ]));
    let lifts = root.get("lifts").entries()?;
    at_most("lifts", lifts.len(), 200)?;
    for (name, lift) in lifts {
        let frame = Frame::of(root, &lift.get("reference_floor_name").label(), draft)?;
        let cabin = cabin(&lift, frame, &cabins.remove(name).unwrap_or_default(), draft)?;
        let served = served(&root.get("levels"), &lift, options.reading, draft)?;
        let stops = cabin
            .into_iter()
            .map(|vertex| (vertex, served[draft.layout.vertices[vertex].level]));
        serve(&lift, stops.collect(), options, draft)?;
    }
    Ok(())
}

fn graph(lane: &Node<'_>) -> String {
    let number = lane.at(2).get("graph_idx").at(1);
    number.text().unwrap_or_else(|_| "0".to_owned())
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
        draft.pass_over(lane.at(2).other_keys(&LANE_KEYS));
        draft.group(&lane.at(2).get("mutex").at(1).label(), [from, to]);
        let limit = lane.at(2).get("speed_limit").at(1).number().ok();
        let (first, types) = (draft.layout.lanes.len(), draft.type_named(GRAPH, &graph(lane)));
        draft.limited_lane(from, to, None, limit)?;
        if lane.at(2).get("bidirectional").at(1).flag()? {
            draft.limited_lane(to, from, None, limit)?;
        }
        draft.reserve(first, Limit::of_types(types));
    }
    let mut aside = BTreeSet::new();
    for (k, item) in items.iter().enumerate() {
        let name = item.at(3).label();
        if let Some(&vertex) = vertices.get(&k) {
            draft.name(&name, vertex, None);
            mark(vertex, |key| item.at(4).get(key).at(1), draft);
            draft.pass_over(item.at(4).other_keys(&VERTEX_KEYS));
            if let Ok(lift) = item.at(4).get("lift_cabin").at(1).text() {
                cabins.entry(lift).or_default().insert(vertex);
            }
        } else {
            aside.insert(name);
        }
    }
    if let Some(remark) = left_out(aside) {
        draft.remark(content.wrong(remark));
    }
    draft.pass_over(content.get("doors").is_set().then_some("doors"));
    for wall in content.get("walls").items()? {
        draft.layout.levels[level]
            .walls
            .push(ends(&wall)?.map(|k| points[k]));
    }
    Ok(())
}

/// The remark on vertices with these names that are on no lane, if any has a name.
pub(super) fn left_out(mut names: BTreeSet<String>) -> Option<String> {
    names.remove("");
    (!names.is_empty()).then(|| {
        format!(
            "no lane leads to these vertices, so they are left out: {}",
            some_of(names)
        )
    })
}

/// Adds the rides of a lift. `cabin` has its vertices, and whether the lift stops at each.
pub(super) fn serve(
    lift: &Node<'_>,
    cabin: Vec<(usize, bool)>,
    options: &Options,
    draft: &mut Draft,
) -> Result<(), String> {
    let (mut stops, mut passed) = (Vec::new(), BTreeSet::new());
    for (vertex, is_stop) in cabin {
        match is_stop {
            true => stops.push(vertex),
            false => drop(passed.insert(&draft.layout.levels[draft.layout.vertices[vertex].level].name)),
        }
    }
    if !passed.is_empty() {
        let levels = some_of(passed);
        draft.remark(lift.wrong(format_args!(
            "lanes lead into the lift on {levels}, but it has no door there, or does not go so far"
        )));
    }
    draft.lift(&stops, options.ride())
}

/// For each level of `draft`, whether the lift has a door there and reaches it.
fn served(
    levels: &Node<'_>,
    lift: &Node<'_>,
    reading: Reading,
    draft: &mut Draft,
) -> Result<Vec<bool>, String> {
    let doors = lift.get("level_doors").entries()?;
    let elevation = |name: &str| levels.get(name).get("elevation").number().ok();
    let [lowest, highest] = ["lowest_floor", "highest_floor"].map(|key| {
        let level = lift.get(key);
        let found = elevation(&level.label());
        if found.is_none() && !level.label().is_empty() {
            draft.remark(level.wrong("is ignored: it names no level that has an `elevation`"));
        }
        found
    });
    let serves = |name: &str| {
        let door = doors.iter().find(|(level, _)| *level == name);
        let height = elevation(name).unwrap_or(0.0);
        match reading {
            Reading::Earlier => doors.is_empty() || door.is_some(),
            Reading::Corrected => {
                door.is_some_and(|(_, names)| names.at(0).is_there() || !names.label().is_empty())
                    && lowest.is_none_or(|lowest| lowest <= height)
                    && highest.is_none_or(|highest| height <= highest)
            }
        }
    };
    Ok(draft
        .layout
        .levels
        .iter()
        .map(|level| serves(&level.name))
        .collect())
}

/// The vertices that are `marked` or lie in the cabin.
fn cabin(
    lift: &Node<'_>,
    frame: Frame,
    marked: &BTreeSet<usize>,
    draft: &Draft,
) -> Result<Vec<usize>, String> {
    let centre = frame.apply(lift.point()?);
    let (width, depth) = (lift.get("width").number()?, lift.get("depth").number()?);
    let (sin, cos) = libm::sincos(lift.get("yaw").optional(Node::number)?.unwrap_or(0.0));
    let stops = draft.layout.vertices.iter().enumerate().filter(|(vertex, spot)| {
        let (x, y) = (spot.point.x() - centre.x(), spot.point.y() - centre.y());
        let inside = (x * cos + y * sin).abs() <= width / 2.0 && (y * cos - x * sin).abs() <= depth / 2.0;
        inside || marked.contains(vertex)
    });
    Ok(stops.map(|(vertex, _)| vertex).collect())
}
