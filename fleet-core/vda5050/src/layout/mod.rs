//! The nodes and edges of the site's layout, and where a vehicle is among them.

mod hops;
mod starts;

use std::collections::{BTreeMap, VecDeque};

use fleet_core::{Ability, Place, Point};
use fleet_maps::{SiteMap, TrackAction, TrackEdge, TrackNode, VehicleRules};

use crate::dialect::Dialect;
use crate::ids::{Ids, Kind};
use crate::message::Node;
use crate::state::{Position, State};

/// Points within this many metres are the same.
const SAME: f64 = 1e-3;
/// A vehicle within this many metres of a node stands on it.
const ON_NODE: f64 = 0.05;
/// A vehicle within this many metres of a node or an edge can set out from there.
const NEAR: f64 = 0.5;

/// One level of the map, for one type of vehicle. Without a map, the vehicle drives in straight lines.
#[derive(Default, Debug)]
pub(crate) struct Layout {
    map: Option<SiteMap>,
    vehicle_type: Option<String>,
    level: Option<String>,
    deviation: f64,
    /// The positions in the track of the level's nodes, by their ids.
    numbers: BTreeMap<String, usize>,
    /// The ability by which traffic control knows the vehicle's lanes.
    pub(crate) ability: Option<Ability>,
    /// Whether one of these lanes is only for loaded vehicles, or only for empty ones.
    pub(crate) has_load_limits: bool,
}

impl Layout {
    pub(crate) fn new(map: Option<SiteMap>, level: Option<&str>, dialect: &Dialect) -> Self {
        let all = map.iter().flat_map(|map| &map.track().nodes).enumerate();
        let here = all.filter(|(_, node)| level.is_none_or(|level| level == node.level));
        let ability = |map: &SiteMap| match (&dialect.layout_type, map.abilities()) {
            (Some(chosen), _) => map.ability_of(chosen).cloned(),
            (None, [only]) if only.as_str().starts_with("vehicle-") => Some(only.clone()),
            (None, _) => None,
        };
        let mut layout = Layout {
            numbers: here.map(|(number, node)| (node.id.clone(), number)).collect(),
            ability: map.as_ref().and_then(ability),
            has_load_limits: false,
            level: level.map(str::to_owned),
            vehicle_type: dialect.layout_type.clone(),
            deviation: dialect.deviation,
            map,
        };
        let is_limited = |edge: &TrackEdge| {
            let rules = layout.rules(&edge.types).flatten();
            rules.is_some_and(|rules| rules.allows(true) != rules.allows(false))
        };
        layout.has_load_limits = layout.ability.is_some() && layout.edges().any(is_limited);
        layout
    }

    /// Where the vehicle is. One that follows lines may report only its last node. If it has lost its order after that,
    /// it is somewhere on an edge.
    pub(crate) fn position(&self, state: &State) -> Option<Position> {
        let at_node = || {
            let node = self
                .named(&state.last.0)
                .filter(|_| state.has_base() || !state.has_left_node)?;
            Some(Position {
                point: node.point,
                heading: 0.0,
                map: node.map_id.clone(),
                is_localized: true,
            })
        };
        state
            .position
            .clone()
            .or_else(at_node)
            .filter(|it| it.is_localized)
    }

    /// A `mapId` of this level, if the vehicle's own is none of them.
    pub(crate) fn other_map(&self, position: &Position) -> Option<&str> {
        let mut ids = self.nodes().map(|node| node.map_id.as_str());
        let first = ids.next()?;
        (!first.is_empty() && first != position.map && ids.all(|id| id != position.map)).then_some(first)
    }

    /// The corners of the way `to` a goal. The robot has the resources for the shortest way from where it `asked`, so a vehicle
    /// that has rolled on since then comes back to that way.
    pub(crate) fn route(&self, asked: Point, here: Point, to: Point) -> Option<VecDeque<Point>> {
        let mut way = self.shortest(asked, to)?;
        let starts = [asked].into_iter().chain(way.iter().copied());
        let mut lines = starts.zip(&way).map(|(from, to)| [from, *to]);
        if let Some(passed) = lines.position(|line| distance_to(here, line) <= self.leeway()) {
            way.drain(..passed);
            return Some(way);
        }
        let mut corners = [asked].into_iter().chain(way.iter().copied());
        let Some(node) = corners.position(|point| self.node_at(point, self.leeway()).is_some()) else {
            return self.shortest(here, to);
        };
        let joins = way.drain(..node).next_back().unwrap_or(asked);
        let mut back = self.shortest(here, self.node_at(joins, self.leeway())?.point)?;
        back.append(&mut way);
        Some(back)
    }

    fn shortest(&self, from: Point, to: Point) -> Option<VecDeque<Point>> {
        let Some(map) = &self.map else {
            return Some([to].into());
        };
        let in_plane = |point| map.point(self.level.as_deref(), point).ok().map(Place::from);
        let legs = map.route(in_plane(from)?, in_plane(to)?)?;
        let corners = legs
            .iter()
            .map(|leg| (!leg.by_lift).then(|| map.locate(leg.to).point));
        corners.collect()
    }

    /// How far a vehicle may be from a node on which it stands, or from an edge on which it drives.
    const fn leeway(&self) -> f64 {
        self.deviation + ON_NODE
    }

    /// The actions that the layout offers at a node, and whether that is a station.
    pub(crate) fn actions_at(&self, at: &Node) -> (&[TrackAction], bool) {
        let node = self.named(&at.id);
        let rules = node.and_then(|node| self.rules(&node.types).flatten());
        (
            rules.map_or(&[], |rules| &rules.actions),
            node.is_some_and(|node| node.is_station),
        )
    }

    /// Whether the layout has nodes, but none with this id.
    pub(crate) fn lacks(&self, id: &str) -> bool {
        !self.numbers.is_empty() && self.named(id).is_none()
    }

    /// The nearest node within this many `metres`.
    pub(crate) fn node_at(&self, point: Point, metres: f64) -> Option<&TrackNode> {
        let far = |node: &TrackNode| node.point.distance(point);
        let near = self.nodes().filter(|node| far(node) <= metres);
        near.min_by(|a, b| far(a).total_cmp(&far(b)))
    }

    /// The node that the vehicle has passed last, if it is still near.
    fn last_node(&self, state: &State, here: &Position) -> Option<&TrackNode> {
        self.named(&state.last.0)
            .filter(|node| node.point.distance(here.point) <= NEAR)
    }

    /// A node for an order: the `known` one, or else one that the layout lacks.
    fn node(&self, known: Option<&TrackNode>, point: Point, map: &str, ids: &mut Ids) -> Node {
        let map_id = known.map(|node| node.map_id.as_str()).filter(|id| !id.is_empty());
        Node {
            id: known.map_or_else(|| ids.next(Kind::Part), |node| node.id.clone()),
            point: known.map_or(point, |node| node.point),
            heading: known.and_then(|node| self.rules(&node.types)??.orientation),
            map: map_id.unwrap_or(map).to_owned(),
            deviation: self.deviation,
            actions: Vec::new(),
        }
    }

    /// `None` if the vehicle may not go there, and `Some(None)` if nothing is asked of it.
    fn rules<'a>(&self, types: &'a [VehicleRules]) -> Option<Option<&'a VehicleRules>> {
        let holds = |rules: &&VehicleRules| {
            let chosen = self.vehicle_type.as_ref();
            rules.vehicle_type.is_empty() || chosen.is_none_or(|chosen| *chosen == rules.vehicle_type)
        };
        types
            .iter()
            .find(holds)
            .map(Some)
            .or(types.is_empty().then_some(None))
    }

    fn all_nodes(&self) -> &[TrackNode] {
        self.map.as_ref().map_or(&[], |map| &map.track().nodes)
    }

    fn is_on_level(&self, node: &TrackNode) -> bool {
        self.level.as_ref().is_none_or(|level| *level == node.level)
    }

    fn nodes(&self) -> impl Iterator<Item = &TrackNode> {
        self.all_nodes().iter().filter(|node| self.is_on_level(node))
    }

    fn named(&self, id: &str) -> Option<&TrackNode> {
        Some(&self.all_nodes()[*self.numbers.get(id)?])
    }

    fn edges(&self) -> impl Iterator<Item = &TrackEdge> {
        let all = self.map.iter().flat_map(|map| &map.track().edges);
        all.filter(|edge| self.is_on_level(self.ends(edge)[0]))
    }

    fn ends(&self, edge: &TrackEdge) -> [&TrackNode; 2] {
        edge.ends.map(|end| &self.all_nodes()[end])
    }

    /// All points of an edge, with its ends.
    fn line(&self, edge: &TrackEdge) -> Vec<Point> {
        let [from, to] = self.ends(edge).map(|end| end.point);
        [&[from][..], &edge.curve, &[to]].concat()
    }
}

pub(crate) fn is_same(one: Point, other: Point) -> bool {
    one.distance(other) <= SAME
}

/// The metres from `point` to the straight line from `a` to `b`.
fn distance_to(point: Point, [a, b]: [Point; 2]) -> f64 {
    let (x, y) = (b.x() - a.x(), b.y() - a.y());
    let along = (point.x() - a.x()) * x + (point.y() - a.y()) * y;
    let share = (along / (x * x + y * y).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0);
    point.distance(Point::new(a.x() + share * x, a.y() + share * y))
}
