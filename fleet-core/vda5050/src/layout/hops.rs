//! From the points of a way to edges and nodes.

use fleet_core::Point;
use fleet_maps::{TrackAction, TrackEdge, VehicleRules};

use super::{Layout, SAME, distance_to, is_same};
use crate::ids::{Ids, Kind};
use crate::message::{Hop, Node};

/// A hop, the number of points that it covers, and the actions that the layout has on its edge and its node.
pub(crate) type Found<'a> = (Hop, usize, [&'a [TrackAction]; 2]);

impl Layout {
    /// Whether `point` is where the node `from` is, and not at another node there to which an edge leads.
    pub(crate) fn is_at(&self, from: &Node, point: Point) -> bool {
        let is_nearer =
            |edge: &TrackEdge| self.ends(edge)[1].point.distance(point) < from.point.distance(point);
        is_same(from.point, point) && !self.edges_from(&from.id).any(is_nearer)
    }

    /// The hop from `from` along the first of `points`. If they end within a curve, there is one only if the curve `may_split`.
    /// `is_loaded` is `None` if nobody knows.
    ///
    /// # Errors
    /// If the layout closes that edge to the vehicle.
    pub(crate) fn hop(
        &self,
        (from, points): (&Node, &[Point]),
        may_split: bool,
        is_loaded: Option<bool>,
        ids: &mut Ids,
    ) -> Result<Option<Found<'_>>, String> {
        let follows = |edge: &&TrackEdge| {
            let line = self.line(edge);
            line[1..].iter().zip(points).all(|(a, b)| is_same(*a, *b))
        };
        let fitting = self.edges_from(&from.id).filter(follows);
        let fitting = fitting.min_by_key(|edge| self.rules_for(edge, is_loaded).is_err());
        let whole = fitting.filter(|edge| edge.curve.len() < points.len());
        let (edge, used, end) = match whole {
            Some(edge) => (whole, edge.curve.len() + 1, Some(self.ends(edge)[1])),
            None if fitting.is_some() && !may_split => return Ok(None),
            None => (
                self.edge_under([from.point, points[0]]),
                1,
                self.node_at(points[0], SAME),
            ),
        };
        let rules = edge
            .map(|edge| self.rules_for(edge, is_loaded))
            .transpose()?
            .flatten();
        let corners = || [from.point].into_iter().chain(points[..used].iter().copied());
        let mut hop = Hop {
            edge: whole.map_or_else(|| ids.next(Kind::Part), |edge| edge.id.clone()),
            rules: rules.cloned().unwrap_or_default(),
            metres: corners().zip(corners().skip(1)).map(|(a, b)| a.distance(b)).sum(),
            actions: Vec::new(),
            to: self.node(end, points[used - 1], &from.map, ids),
        };
        hop.rules.trajectory.take_if(|_| whole.is_none());
        let on_edge = rules.filter(|_| edge.is_some_and(|edge| self.ends(edge)[0].id == from.id));
        // The actions of a station belong to its tasks.
        let passed = end.filter(|node| !node.is_station);
        let on_node = passed.and_then(|node| self.rules(&node.types).flatten());
        let actions = [on_edge, on_node].map(|rules| rules.map_or(&[][..], |rules| &rules.actions));
        Ok(Some((hop, used, actions)))
    }

    /// A point one edge beyond `from`, for a planted bug.
    pub(crate) fn beyond(&self, from: Point) -> Option<Point> {
        let edge = self.edges_from(&self.node_at(from, SAME)?.id).next()?;
        Some(self.line(edge)[1])
    }

    fn rules_for<'a>(
        &self,
        edge: &'a TrackEdge,
        is_loaded: Option<bool>,
    ) -> Result<Option<&'a VehicleRules>, String> {
        let closed = |whom: &str| format!("the layout closes the edge {} to {whom}", edge.id);
        let rules = self
            .rules(&edge.types)
            .ok_or_else(|| closed("this type of vehicle"))?;
        match rules.zip(is_loaded.filter(|_| self.has_load_limits)) {
            Some((rules, true)) if !rules.allows(true) => Err(closed("loaded vehicles")),
            Some((rules, false)) if !rules.allows(false) => Err(closed("empty vehicles")),
            _ => Ok(rules),
        }
    }

    fn edges_from(&self, id: &str) -> impl Iterator<Item = &TrackEdge> {
        let number = self.numbers.get(id).copied();
        self.edges().filter(move |edge| Some(edge.ends[0]) == number)
    }

    /// The edge of which a straight line is a part. Its speed limit holds there too.
    fn edge_under(&self, [from, to]: [Point; 2]) -> Option<&TrackEdge> {
        let covers = |piece: &[Point]| {
            let (a, b) = (piece[0], piece[1]);
            distance_to(to, [a, b]) <= SAME && distance_to(from, [a, to]) <= self.leeway() && !is_same(a, to)
        };
        self.edges().find(|edge| self.line(edge).windows(2).any(covers))
    }
}
