//! The first node of a new order. A vehicle between two nodes gets the one behind it, with a deviation that reaches the vehicle.

use std::collections::VecDeque;

use fleet_core::Point;
use fleet_maps::{TrackEdge, TrackNode};

use super::{Layout, NEAR, ON_NODE, distance_to, is_same};
use crate::ids::Ids;
use crate::message::Node;
use crate::state::{Position, State};

impl Layout {
    /// For an order that asks nothing of the vehicle.
    pub(crate) fn start_to_stay(&self, state: &State, here: &Position, ids: &mut Ids) -> Node {
        let behind = || {
            let under = self.edges().filter_map(|edge| {
                let line = self.line(edge);
                let fits = line
                    .windows(2)
                    .filter_map(|piece| self.fit(edge, [piece[0], piece[1]], state, here));
                Some((fits.min()?, edge))
            });
            under
                .min_by_key(|(fit, _)| *fit)
                .map(|(_, edge)| self.ends(edge)[0])
        };
        let known = self.last_node(state, here).or_else(behind);
        self.start_at(known.or_else(|| self.node_at(here.point, NEAR)), here, ids)
    }

    /// For an action where the vehicle stands. One that was halted may stand just short of its station, whose node has the parameters.
    pub(crate) fn start_to_act(&self, state: &State, here: &Position, ids: &mut Ids) -> Node {
        let has_work = |node: &&TrackNode| {
            let rules = self.rules(&node.types);
            rules.is_some_and(|rules| node.is_station || rules.is_some_and(|it| !it.actions.is_empty()))
        };
        let is_there = |node: &&TrackNode| node.point.distance(here.point) <= self.leeway();
        let last = self.last_node(state, here);
        let known = last.filter(is_there);
        let known = known.or_else(|| self.node_at(here.point, NEAR).filter(has_work));
        self.start_at(known.or_else(|| self.node_at(here.point, NEAR)), here, ids)
    }

    /// For a drive along `points`. They are changed to begin after that node. `None` if the vehicle is at their end.
    pub(crate) fn start_to_drive(
        &self,
        state: &State,
        here: &Position,
        points: &mut VecDeque<Point>,
        ids: &mut Ids,
    ) -> Option<Node> {
        loop {
            let (first, is_last) = (*points.front()?, points.len() == 1);
            let metres = first.distance(here.point);
            let is_near = metres <= self.leeway() && !is_last;
            let is_passed = is_near
                && self
                    .last_node(state, here)
                    .is_some_and(|node| is_same(node.point, first));
            if metres > self.deviation.min(ON_NODE) && !is_passed {
                if let Some((edge, next)) = self.edge_into(state, here, points.make_contiguous()) {
                    let passed = edge.curve[..next - 1].iter().rev();
                    passed.for_each(|point| points.push_front(*point));
                    return Some(self.start_at(Some(self.ends(edge)[0]), here, ids));
                }
                // A way begins with the nearest point of a lane, which is no node.
                if !is_near {
                    return Some(self.start_at(self.node_at(here.point, self.leeway()), here, ids));
                }
            }
            points.pop_front();
        }
    }

    /// The edge under the vehicle along which `points` lead to its end, and which point of its line is the first of them.
    fn edge_into(&self, state: &State, here: &Position, points: &[Point]) -> Option<(&TrackEdge, usize)> {
        let fitting = self.edges().filter_map(|edge| {
            let line = self.line(edge);
            let next = (1..line.len()).find(|k| {
                let rest = &line[*k..];
                rest.len() <= points.len() && rest.iter().zip(points).all(|(a, b)| is_same(*a, *b))
            })?;
            Some((
                self.fit(edge, [line[next - 1], line[next]], state, here)?,
                edge,
                next,
            ))
        });
        fitting
            .min_by_key(|(fit, ..)| *fit)
            .map(|(_, edge, next)| (edge, next))
    }

    /// How well a `piece` of an edge suits a vehicle that is near it. The least is the best. Of the edges that it is on, one from its
    /// last node comes first, because the standard names that node.
    fn fit(
        &self,
        edge: &TrackEdge,
        piece: [Point; 2],
        state: &State,
        here: &Position,
    ) -> Option<(u64, bool, bool, u64)> {
        let (metres, from) = (distance_to(here.point, piece), self.ends(edge)[0]);
        let millimetres = |metres: f64| (metres * 1e3) as u64;
        (metres <= NEAR).then(|| {
            (
                millimetres(metres.max(self.leeway())),
                self.rules(&edge.types).is_none(),
                from.id != state.last.0,
                millimetres(from.point.distance(here.point)),
            )
        })
    }

    /// Whether the vehicle stands at this first node, and not further along an edge.
    pub(crate) fn is_at_start(&self, start: &Node) -> bool {
        start.deviation <= self.leeway() + NEAR
    }

    fn start_at(&self, known: Option<&TrackNode>, here: &Position, ids: &mut Ids) -> Node {
        let mut node = self.node(known, here.point, &here.map, ids);
        node.deviation += node.point.distance(here.point) + ON_NODE;
        // The vehicle would refuse a first node with a heading that it does not have.
        node.heading = None;
        node
    }
}
