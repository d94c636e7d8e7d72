//! From points to the nodes and edges of the site's layout.

use std::collections::VecDeque;

use fleet_core::{Place, Point};
use fleet_maps::{SiteMap, TrackAction, TrackEdge, TrackNode, VehicleRules};

use crate::dialect::Dialect;
use crate::ids::{Ids, Kind};
use crate::message::{Hop, Node};
use crate::state::{NodeState, Position, State};

/// Points within so many metres are the same.
pub(crate) const SAME: f64 = 1e-3;
/// A vehicle within so many metres of a node stands on it.
const ON_NODE: f64 = 0.05;
/// A vehicle within so many metres of its last node can set out from there.
pub(crate) const NEAR: f64 = 0.5;

/// One level of the map, for one type of vehicle. Without a map, the vehicle drives in straight lines.
#[derive(Default, Debug)]
pub(crate) struct Layout {
    map: Option<SiteMap>,
    level: Option<String>,
    vehicle_type: Option<String>,
    deviation: f64,
}

/// A hop, the number of points that it covers, and the actions that the layout has on its edge and its node.
pub(crate) type Found<'a> = (Hop, usize, [&'a [TrackAction]; 2]);

impl Layout {
    pub(crate) fn new(map: Option<SiteMap>, level: Option<&str>, dialect: &Dialect) -> Self {
        Layout {
            map,
            level: level.map(str::to_owned),
            vehicle_type: dialect.layout_type.clone(),
            deviation: dialect.deviation,
        }
    }

    /// Where the vehicle is. One that follows lines may tell only its last node.
    pub(crate) fn position(&self, state: &State) -> Option<Position> {
        let at_node = || {
            let (_, node) = self.nodes().find(|(_, node)| node.id == state.last.0)?;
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
        let mut ids = self.nodes().map(|(_, node)| node.map_id.as_str());
        let first = ids.next()?;
        (!first.is_empty() && first != position.map && ids.all(|id| id != position.map)).then_some(first)
    }

    /// The corners of the shortest way.
    pub(crate) fn route(&self, from: Point, to: Point) -> Option<VecDeque<Point>> {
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

    /// The first node of a new order. `next` is the first point of a granted way, which the vehicle must not cut short.
    pub(crate) fn start(&self, state: &State, here: &Position, next: Option<Point>, ids: &mut Ids) -> Node {
        let leads_on = |number: usize| {
            let leads_to = |next: Point| {
                self.edges_from(number)
                    .any(|edge| is_same(self.line(edge)[1], next))
            };
            next.is_none_or(leads_to)
        };
        let is_last = |(number, node): &(usize, &TrackNode)| {
            node.id == state.last.0 && node.point.distance(here.point) <= NEAR && leads_on(*number)
        };
        let known = self
            .nodes()
            .find(is_last)
            .or_else(|| self.node_at(here.point, ON_NODE));
        self.start_at(known.map(|(_, node)| node), here, ids)
    }

    /// The nearest node, if that is a station or has actions. A vehicle that was halted may stand just short of it.
    pub(crate) fn station(&self, here: &Position) -> Option<&TrackNode> {
        let (_, node) = self.node_at(here.point, NEAR)?;
        let rules = self.rules(&node.types)?;
        (node.is_station || rules.is_some_and(|rules| !rules.actions.is_empty())).then_some(node)
    }

    pub(crate) fn has_node(&self, id: &str) -> bool {
        self.nodes().any(|(_, node)| node.id == id)
    }

    /// The first node of a new order, at a node of the layout or else where the vehicle is.
    pub(crate) fn start_at(&self, known: Option<&TrackNode>, here: &Position, ids: &mut Ids) -> Node {
        let mut node = self.node(known, here.point, &here.map, ids);
        node.deviation += node.point.distance(here.point) + ON_NODE;
        // The vehicle would refuse a first node with a heading that it does not have.
        node.heading = None;
        node
    }

    /// The last node of the base that the vehicle has now, and its sequence id.
    pub(crate) fn end_of_base(&self, state: &State) -> (Node, u32) {
        let released = state.nodes.iter().filter(|node| node.is_released);
        let (id, sequence, point) = match released.max_by_key(|node| node.sequence) {
            Some(NodeState {
                id, sequence, point, ..
            }) => (id, *sequence, *point),
            None => (&state.last.0, state.last.1, None),
        };
        let known = self
            .nodes()
            .find(|(_, node)| node.id == *id)
            .map(|(_, node)| node);
        let here = self.position(state);
        let point = point.or(known.map(|node| node.point));
        let node = Node {
            id: id.clone(),
            point: point.or(here.as_ref().map(|here| here.point)).unwrap_or_default(),
            heading: None,
            map: here.map(|here| here.map).unwrap_or_default(),
            deviation: self.deviation,
        };
        (node, sequence)
    }

    /// The hop from `from` along the first of `points`. If they end within a curve, there is one only if the curve `may_split`.
    ///
    /// # Errors
    /// If the layout closes that edge to the type of the vehicle.
    pub(crate) fn hop(
        &self,
        from: &Node,
        points: &[Point],
        may_split: bool,
        ids: &mut Ids,
    ) -> Result<Option<Found<'_>>, String> {
        let start = self.nodes().find(|(_, node)| node.id == from.id);
        let follows = |edge: &&TrackEdge| {
            self.line(edge)[1..]
                .iter()
                .zip(points)
                .all(|(a, b)| is_same(*a, *b))
        };
        let fitting = start
            .into_iter()
            .flat_map(|(number, _)| self.edges_from(number))
            .filter(follows);
        let whole = fitting.min_by_key(|edge| self.rules(&edge.types).is_none());
        let (edge, used, end) = match whole {
            Some(edge) if edge.curve.len() < points.len() => {
                (whole, edge.curve.len() + 1, self.track_node(edge.ends[1]))
            }
            Some(_) if !may_split => return Ok(None),
            _ => {
                let end = self.node_at(points[0], SAME).map(|(_, node)| node);
                (self.edge_under(from.point, points[0]), 1, end)
            }
        };
        let is_whole = whole.is_some_and(|edge| edge.curve.len() < points.len());
        let rules = edge.map(|edge| {
            let closed = || format!("the layout closes the edge {} to this type of vehicle", edge.id);
            self.rules(&edge.types).ok_or_else(closed)
        });
        let rules = rules.transpose()?.flatten();
        let corners = || [from.point].into_iter().chain(points[..used].iter().copied());
        let mut hop = Hop {
            edge: edge.map_or_else(|| ids.next(Kind::Part), |edge| edge.id.clone()),
            rules: rules.cloned().unwrap_or_default(),
            metres: corners().zip(corners().skip(1)).map(|(a, b)| a.distance(b)).sum(),
            on_edge: Vec::new(),
            to: self.node(end, points[used - 1], &from.map, ids),
            on_node: Vec::new(),
        };
        hop.rules.trajectory.take_if(|_| !is_whole);
        // The actions of a station belong to its tasks.
        let passed = end.filter(|node| !node.is_station);
        let on_node = passed.and_then(|node| self.rules(&node.types).flatten());
        let actions = [rules, on_node].map(|rules| rules.map_or(&[][..], |rules| &rules.actions));
        Ok(Some((hop, used, actions)))
    }

    /// The actions that the layout offers where the vehicle stands.
    pub(crate) fn actions_at(&self, at: &Node) -> (&[TrackAction], bool) {
        let node = self
            .nodes()
            .find(|(_, node)| node.id == at.id)
            .map(|(_, node)| node);
        let rules = node.and_then(|node| self.rules(&node.types).flatten());
        (
            rules.map_or(&[], |rules| &rules.actions),
            node.is_some_and(|node| node.is_station),
        )
    }

    /// A point one edge beyond `from`, for a planted bug.
    pub(crate) fn beyond(&self, from: Point) -> Option<Point> {
        let edge = self.edges_from(self.node_at(from, SAME)?.0).next()?;
        Some(self.line(edge)[1])
    }

    fn node(&self, known: Option<&TrackNode>, point: Point, map: &str, ids: &mut Ids) -> Node {
        let map_id = known.map(|node| node.map_id.as_str()).filter(|id| !id.is_empty());
        Node {
            id: known.map_or_else(|| ids.next(Kind::Part), |node| node.id.clone()),
            point: known.map_or(point, |node| node.point),
            heading: known.and_then(|node| self.rules(&node.types)??.orientation),
            map: map_id.unwrap_or(map).to_owned(),
            deviation: self.deviation,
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

    fn nodes(&self) -> impl Iterator<Item = (usize, &TrackNode)> {
        let all = self.map.iter().flat_map(|map| &map.track().nodes).enumerate();
        all.filter(|(_, node)| self.level.as_ref().is_none_or(|level| *level == node.level))
    }

    fn track_node(&self, number: usize) -> Option<&TrackNode> {
        self.map.as_ref()?.track().nodes.get(number)
    }

    fn node_at(&self, point: Point, within: f64) -> Option<(usize, &TrackNode)> {
        let far = |node: &TrackNode| node.point.distance(point);
        let near = self.nodes().filter(|(_, node)| far(node) <= within);
        near.min_by(|(_, a), (_, b)| far(a).total_cmp(&far(b)))
    }

    fn edges(&self) -> impl Iterator<Item = &TrackEdge> {
        self.map.iter().flat_map(|map| &map.track().edges)
    }

    fn edges_from(&self, node: usize) -> impl Iterator<Item = &TrackEdge> {
        self.edges().filter(move |edge| edge.ends[0] == node)
    }

    /// All points of an edge, with its ends.
    fn line(&self, edge: &TrackEdge) -> Vec<Point> {
        let [from, to] = edge.ends.map(|end| self.track_node(end).map(|node| node.point));
        from.into_iter()
            .chain(edge.curve.iter().copied())
            .chain(to)
            .collect()
    }

    /// The edge of which the line from `from` to `to` is a part. Its speed limit holds there too.
    fn edge_under(&self, from: Point, to: Point) -> Option<&TrackEdge> {
        let detour = |a: Point, over: Point, b: Point| a.distance(over) + over.distance(b) - a.distance(b);
        let covers = |piece: &[Point]| {
            let (a, b) = (piece[0], piece[1]);
            detour(a, to, b) <= SAME && detour(a, from, to) <= ON_NODE && !is_same(a, to)
        };
        let is_here = |edge: &&TrackEdge| {
            let level = self.track_node(edge.ends[0]).map(|node| &node.level);
            self.level.is_none() || self.level.as_ref() == level
        };
        let mut here = self.edges().filter(is_here);
        here.find(|edge| self.line(edge).windows(2).any(covers))
    }
}

pub(crate) fn is_same(one: Point, other: Point) -> bool {
    one.distance(other) <= SAME
}
