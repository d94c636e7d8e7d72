//! The `.site.json` of Open-RMF's site editor. Its parts have ids, and lanes join anchors.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;

use super::options::GRAPH;
use super::tree::Node;
use super::{Options, Reading, building, order};
use crate::layout::{Draft, Mark, at_most};
use crate::limit::Limit;

/// What an anchor belongs to. Levels and lifts are counted in the order in which they are read.
#[derive(Clone, Copy, PartialEq)]
enum Owner {
    Site,
    Level(usize),
    Lift(usize),
}

/// The place of each anchor, by its id.
type Anchors<'a> = BTreeMap<&'a str, (Owner, Point)>;

/// A lane that is used: the ids of its anchors, whether it leads both ways, the speed limit of each, its graphs and its mutex group.
type Lane<'a> = ([&'a str; 2], bool, [Option<f64>; 2], Limit, String);

/// The bit of each graph that is used, by its id.
type Graphs<'a> = BTreeMap<&'a str, u64>;

pub(super) fn is_one(root: &Node<'_>) -> bool {
    let levels = root.get("levels").entries().unwrap_or_default();
    (root.get("format_version").is_there() || root.get("navigation").get("guided").is_there())
        && levels.iter().all(|(_, level)| !level.get("vertices").is_there())
}

pub(super) fn read(root: &Node<'_>, options: &Options, draft: &mut Draft) -> Result<(), String> {
    let version = root.get("format_version");
    if version.is_there() && version.label().split('.').next() != Some("0") {
        return Err(version.must_be("0.x for a site of Open-RMF (or else export its navigation graph)"));
    }
    let (levels, lifts) = (
        order::levels(root, Reading::Corrected)?,
        root.get("lifts").entries()?,
    );
    at_most("levels", levels.len(), 200)?;
    at_most("lifts", lifts.len(), 200)?;
    let anchors = anchors(root, &levels, &lifts)?;
    let doors: Vec<_> = lifts
        .iter()
        .map(|(_, lift)| visits(lift))
        .collect::<Result<_, _>>()?;
    let guided = root.get("navigation").get("guided");
    let graphs = graphs(&guided, options, draft)?;
    let mut lanes = vec![Vec::<Lane<'_>>::new(); levels.len()];
    for (_, lane) in guided.get("lanes").entries()? {
        let Some(users) = users(&lane, &graphs)? else {
            continue;
        };
        let [from, to] = [0, 1].map(|k| anchor(&lane.get("anchors").at(k), &anchors));
        let ((from, first, _), (to, second, _)) = (from?, to?);
        let reverse = lane.get("reverse");
        let both_ways = match reverse.label().as_str() {
            "Disable" => false,
            "Same" => true,
            _ if !reverse.is_there() || reverse.get("Different").is_there() => true,
            _ => return Err(reverse.must_be("Same, Disable or Different")),
        };
        let on: Vec<usize> = match (first, second) {
            (Owner::Level(a), Owner::Level(b)) if a != b => {
                return Err(lane.get("anchors").must_be("on one level"));
            }
            (Owner::Level(level), _) | (_, Owner::Level(level)) => vec![level],
            (Owner::Lift(lift), _) | (_, Owner::Lift(lift)) => (0..levels.len())
                .filter(|k| doors[lift].contains(levels[*k].0))
                .collect(),
            _ => return Err(lane.get("anchors").must_be("on a level or in a lift")),
        };
        let limit = |motion: Node<'_>| motion.get("speed_limit").number().ok();
        let back = match reverse.get("Different") {
            different if different.is_there() => different,
            _ => lane.get("forward"),
        };
        let limits = [limit(lane.get("forward")), limit(back)];
        on.into_iter().for_each(|level| {
            lanes[level].push(([from, to], both_ways, limits, users, group(&lane, &guided)))
        });
        at_most("lanes", lanes.iter().map(Vec::len).sum(), 500_000)?;
        draft.pass_over(lane.other_keys(&["anchors", "graphs", "forward", "reverse", "mutex"]));
        draft.pass_over(lane.get("forward").other_keys(&[]));
        draft.pass_over(reverse.get("Different").other_keys(&[]));
    }
    // For each anchor, its vertex on each level.
    let mut vertices = BTreeMap::<&str, BTreeMap<&str, usize>>::new();
    for ((id, content), lanes) in levels.iter().zip(lanes).filter(|(_, lanes)| !lanes.is_empty()) {
        let level = level(content, &anchors, draft)?;
        for (ends, both_ways, limits, users, group) in lanes {
            let [from, to] = ends.map(|end| {
                let vertex = vertices.entry(end).or_default().entry(id);
                *vertex.or_insert_with(|| draft.vertex(level, anchors[end].1))
            });
            let first = draft.layout.lanes.len();
            draft.limited_lane(from, to, None, limits[0])?;
            if both_ways {
                draft.limited_lane(to, from, None, limits[1])?;
            }
            draft.reserve(first, users);
            draft.group(&group, [from, to]);
        }
    }
    if vertices.is_empty() {
        return Err(
            "is a site of Open-RMF without lanes in a graph: draw them in the site editor".to_owned(),
        );
    }
    for (k, (_, lift)) in lifts.iter().enumerate() {
        let cabin = vertices
            .iter()
            .filter(|(id, _)| anchors[**id].0 == Owner::Lift(k));
        let stops = cabin.flat_map(|(_, by_level)| by_level);
        let stops = stops.map(|(level, vertex)| (*vertex, doors[k].contains(*level)));
        if lift.get("properties").get("is_static").flag() == Ok(true) {
            draft.pass_over(["is_static"]);
        }
        building::serve(lift, stops.collect(), options, draft)?;
    }
    let mut aside = BTreeSet::new();
    for (_, location) in guided.get("locations").entries()? {
        let (name, (id, ..)) = (
            location.get("name").label(),
            anchor(&location.get("anchor"), &anchors)?,
        );
        if users(&location, &graphs)?.is_none() {
            continue;
        }
        at_most("bytes in the name of a location", name.len(), 256)?;
        match vertices.get(id) {
            Some(by_level) => {
                let marks = marks(&location);
                for vertex in by_level.values() {
                    draft.name(&name, *vertex, None);
                    draft.group(&group(&location, &guided), [*vertex; 2]);
                    marks.iter().for_each(|mark| draft.mark(*mark, *vertex));
                }
            }
            None => drop(aside.insert(name)),
        }
        at_most("named places", draft.layout.places.len(), 500_000)?;
        draft.pass_over(location.other_keys(&["name", "anchor", "graphs", "tags", "mutex"]));
    }
    if let Some(remark) = building::left_out(aside) {
        draft.remark(remark);
    }
    Ok(())
}

/// The name of the mutex group of a lane or a location, or else its id. It is empty without a group.
fn group(item: &Node<'_>, guided: &Node<'_>) -> String {
    let id = item.get("mutex").label();
    let name = guided.get("mutex_groups").get(&id).get("name").label();
    // Each lane keeps a copy, so a long name must not fill the memory.
    format!("{:.256}", if name.is_empty() { id } else { name })
}

/// What the tags of a location say that it is for.
fn marks(location: &Node<'_>) -> BTreeSet<Mark> {
    let mark = |tag: &Node<'_>| match tag.label().as_str() {
        "ParkingSpot" => Some(Mark::Parking),
        "Charger" => Some(Mark::Charger),
        _ => None,
    };
    let tags = location.get("tags").items().unwrap_or_default();
    tags.iter().filter_map(mark).collect()
}

/// Adds a level with its walls.
fn level(content: &Node<'_>, anchors: &Anchors<'_>, draft: &mut Draft) -> Result<usize, String> {
    let (name, level) = (content.get("properties").get("name"), draft.layout.levels.len());
    if draft.level(&name.text()?)? != level {
        return Err(name.must_be("different for each level"));
    }
    for (_, wall) in content.get("walls").entries()? {
        let [from, to] = [0, 1].map(|k| anchor(&wall.get("anchors").at(k), anchors));
        draft.layout.levels[level].walls.push([from?.2, to?.2]);
    }
    draft.pass_over(content.get("doors").is_set().then_some("doors"));
    Ok(level)
}

fn graphs<'a>(guided: &Node<'a>, options: &Options, draft: &mut Draft) -> Result<Graphs<'a>, String> {
    let graphs = guided.get("graphs").entries()?;
    let name = |graph: &Node<'_>| graph.get("name").label();
    options.check_graph(graphs.iter().map(|(_, graph)| name(graph)).collect(), draft)?;
    let used = graphs.iter().filter(|(_, graph)| options.takes(&name(graph)));
    Ok(used
        .map(|(id, graph)| (*id, draft.type_named(GRAPH, &name(graph))))
        .collect())
}

/// Those of `graphs` that a lane or a location is part of. `None` if it is in none of them.
fn users(item: &Node<'_>, graphs: &Graphs<'_>) -> Result<Option<Limit>, String> {
    let own = item.get("graphs");
    let among = |key| {
        let ids = own.get(key).items()?;
        let ids: BTreeSet<String> = ids.iter().map(Node::label).collect();
        let known = ids.iter().filter_map(|id| graphs.get(id.as_str()));
        Ok::<_, String>(known.fold((0, 0), |(count, bits), bit| (count + 1, bits | bit)))
    };
    if !own.is_there() || own.label() == "All" {
        Ok(Some(Limit::default()))
    } else if own.get("Only").is_there() {
        let (count, bits) = among("Only")?;
        Ok((count > 0).then_some(Limit::of_types(bits)))
    } else if own.get("AllExcept").is_there() {
        let (count, bits) = among("AllExcept")?;
        Ok((count < graphs.len()).then_some(Limit::of_types(!bits)))
    } else {
        Err(own.must_be("All, Only or AllExcept"))
    }
}

fn anchor<'a>(id: &Node<'_>, anchors: &Anchors<'a>) -> Result<(&'a str, Owner, Point), String> {
    let found = anchors.get_key_value(id.label().as_str());
    let (id, (owner, point)) = found.ok_or_else(|| id.must_be("the id of an anchor"))?;
    Ok((id, *owner, *point))
}

fn anchors<'a>(
    root: &Node<'a>,
    levels: &[(&str, Node<'a>)],
    lifts: &[(&str, Node<'a>)],
) -> Result<Anchors<'a>, String> {
    let mut anchors = Anchors::new();
    let of_levels = levels
        .iter()
        .enumerate()
        .map(|(k, (_, level))| (Owner::Level(k), level));
    for (owner, content) in of_levels.chain([(Owner::Site, root)]) {
        for (id, anchor) in content.get("anchors").entries()? {
            if anchors.insert(id, (owner, position(&anchor)?)).is_some() {
                return Err(anchor.wrong("another anchor has this id"));
            }
        }
    }
    for (k, (_, lift)) in lifts.iter().enumerate() {
        let in_site = cabin(&lift.get("properties"), &anchors)?;
        for (id, anchor) in lift.get("cabin_anchors").entries()? {
            anchors.insert(id, (Owner::Lift(k), in_site(position(&anchor)?)));
        }
    }
    Ok(anchors)
}

fn position(anchor: &Node<'_>) -> Result<Point, String> {
    let forms = [
        anchor.get("Translate2D"),
        anchor.get("CategorizedTranslate2D").get("General"),
        anchor.get("Pose3D").get("trans"),
    ];
    let form = forms.into_iter().find(Node::is_there);
    form.ok_or_else(|| anchor.must_be("Translate2D, CategorizedTranslate2D or Pose3D"))?
        .point()
}

/// Converts from a cabin's centre to the site. The cabin is behind the line between the lift's two anchors.
fn cabin(lift: &Node<'_>, anchors: &Anchors<'_>) -> Result<impl Fn(Point) -> Point + use<>, String> {
    let (ends, cabin) = (lift.get("reference_anchors"), lift.get("cabin").get("Rect"));
    let (left, right) = (anchor(&ends.at(0), anchors)?.2, anchor(&ends.at(1), anchors)?.2);
    let width = left.distance(right);
    if width == 0.0 {
        return Err(ends.must_be("anchors at two positions"));
    }
    let or = |key, default| Ok::<_, String>(cabin.get(key).optional(Node::number)?.unwrap_or(default));
    // The site editor's defaults, and half of its door's thickness.
    let behind = cabin.get("depth").number()? / 2.0 + or("wall_thickness", 0.1)? + or("gap", 0.01)? + 0.025;
    let shift = or("shift", 0.0)?;
    let (u, v) = ((left.x() - right.x()) / width, (left.y() - right.y()) / width);
    Ok(move |point: Point| {
        let (out, along) = (point.x() - behind, point.y() + shift + width / 2.0);
        Point::new(right.x() + out * v + along * u, right.y() - out * u + along * v)
    })
}

/// The ids of the levels on which a lift has a door.
fn visits(lift: &Node<'_>) -> Result<BTreeSet<String>, String> {
    let mut levels = BTreeSet::new();
    for (_, door) in lift.get("cabin_doors").entries()? {
        levels.extend(door.get("visits").items()?.iter().map(Node::label));
    }
    Ok(levels)
}
