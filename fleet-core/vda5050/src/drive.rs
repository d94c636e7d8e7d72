//! A drive: which of its points are released, and when more are due.

use std::collections::{BTreeSet, VecDeque};

use fleet_core::Point;
use fleet_core::planted::{self, Bug};

use crate::actions;
use crate::layout::{Layout, is_same};
use crate::link::Link;
use crate::message::{Hop, Node};
use crate::state::State;

/// The most nodes that a vehicle has ahead, if its factsheet allows as many.
const NODES: usize = 40;
/// The speed of a vehicle whose factsheet has none, in metres a second.
const SPEED: f64 = 2.0;
/// The seconds that an update may take to reach a vehicle that should not brake for it.
const LEAD: f64 = 1.0;
/// A vehicle that asks for more gets up to this many times the usual base.
const ON_REQUEST: f64 = 4.0;

#[derive(Default, Debug)]
pub(crate) struct Drive {
    /// The end of a drive that finds its own way. Under traffic control there is none.
    pub(crate) goal: Option<Point>,
    /// Where the vehicle was when it got that goal.
    pub(crate) asked: Option<Point>,
    /// The points that are not released yet. `None` until the way to the goal is found.
    pub(crate) points: Option<VecDeque<Point>>,
    /// Under traffic control, the speed limits of the lines that end at the last of these points.
    pub(crate) limits: VecDeque<Option<f64>>,
    /// Whether each edge comes in a message of its own, to try updates.
    pub(crate) is_stepwise: bool,
    /// The sequence id, the point and the length of each released hop that the vehicle has not finished.
    released: VecDeque<(u32, Point, f64)>,
    /// The ids of the released actions.
    pub(crate) actions: BTreeSet<String>,
    pub(crate) has_begun: bool,
}

/// What the edges and nodes of a drive depend on, beside the layout.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Terms {
    /// In metres a second.
    pub(crate) speed_limit: Option<f64>,
    pub(crate) is_loaded: Option<bool>,
    /// The place and the heading of the stop.
    pub(crate) facing: Option<(Point, f64)>,
}

impl Drive {
    pub(crate) fn to(goal: Point, asked: Option<Point>) -> Self {
        Drive {
            goal: Some(goal),
            asked,
            ..Drive::default()
        }
    }

    pub(crate) fn stepwise(self, is_stepwise: bool) -> Self {
        Drive { is_stepwise, ..self }
    }

    pub(crate) fn along(first: Point) -> Self {
        Drive {
            points: Some([first].into()),
            ..Drive::default()
        }
    }

    pub(crate) fn is_all_released(&self) -> bool {
        self.points.as_ref().is_some_and(VecDeque::is_empty)
    }

    /// The hops that are due after the node `start`, which has this `sequence` id.
    ///
    /// # Errors
    /// If the layout closes an edge to the vehicle.
    pub(crate) fn next(
        &mut self,
        (start, sequence): (&Node, u32),
        state: &State,
        terms: Terms,
        layout: &Layout,
        link: &mut Link,
    ) -> Result<Vec<Hop>, String> {
        self.released
            .retain(|(released, ..)| sequence > 0 && *released > state.last.1);
        let (mut ahead, enough) = (self.metres_ahead(state), enough(link));
        let [due, most] = match self.goal {
            // All that is granted is released.
            None => [f64::INFINITY; 2],
            Some(_) if self.is_stepwise => [f64::INFINITY, 0.0],
            Some(_) if state.wants_base => [ON_REQUEST * enough, ahead + enough],
            // Twice as much, so that not each node takes an update.
            Some(_) => [enough, 2.0 * enough],
        };
        let nodes = link.factsheet.as_ref().and_then(|it| it.order_nodes);
        let nodes = if self.is_stepwise { Some(3) } else { nodes };
        // The first node counts too.
        let room = (nodes.unwrap_or(NODES).clamp(2, NODES) - 1).saturating_sub(self.released.len());
        let Some(points) = self.points.as_mut().filter(|_| ahead <= due) else {
            return Ok(Vec::new());
        };
        if planted::is(Bug::BaseBeyondGrant) && self.goal.is_none() {
            points.extend(points.back().and_then(|last| layout.beyond(*last)));
        }
        let mut base: Vec<Hop> = Vec::new();
        while !points.is_empty() && base.len() < room && (base.is_empty() || ahead <= most) {
            let from = base.last().map_or(start, |hop| &hop.to);
            if layout.is_at(from, points[0]) {
                points.pop_front();
                continue;
            }
            // A vehicle that has nothing else to drive would wait for ever for the rest of a curve.
            let may_split = self.goal.is_some() || (base.is_empty() && sequence == 0);
            let found = layout.hop(
                (from, points.make_contiguous()),
                may_split,
                terms.is_loaded,
                &mut link.ids,
            );
            // On a granted way, the vehicle first drives up to a closed edge. Its robot reports the spot from there.
            let is_further = self.goal.is_none() && (sequence > 0 || !base.is_empty());
            let found = if is_further { found.unwrap_or(None) } else { found? };
            // Some vehicles refuse a message that has one edge twice.
            let Some((mut hop, used, [on_edge, on_node])) =
                found.filter(|(hop, ..)| base.iter().all(|earlier| earlier.edge != hop.edge))
            else {
                break;
            };
            self.limits
                .drain(..self.limits.len().saturating_sub(points.len()));
            let of_lanes = self.limits.iter().take(used).flatten().copied().reduce(f64::min);
            // The layout knows the limit for this type of vehicle.
            let limits = [hop.rules.max_speed.or(of_lanes), terms.speed_limit];
            hop.rules.max_speed = limits.into_iter().flatten().reduce(f64::min);
            // The layout knows how this type of vehicle can stand on a node, so its heading comes first.
            let facing = terms.facing.filter(|(stop, _)| is_same(*stop, hop.to.point));
            hop.to.heading = hop.to.heading.or(facing.map(|(_, heading)| heading));
            hop.actions = actions::in_passing(on_edge, &mut link.ids);
            hop.to.actions = actions::in_passing(on_node, &mut link.ids);
            self.actions
                .extend(hop.actions.iter().chain(&hop.to.actions).map(|it| it.id.clone()));
            ahead += hop.metres;
            let sequence = sequence.saturating_add(2 * (base.len() as u32 + 1));
            self.released.push_back((sequence, hop.to.point, hop.metres));
            points.drain(..used);
            base.push(hop);
        }
        self.has_begun |= !base.is_empty();
        Ok(base)
    }

    fn metres_ahead(&self, state: &State) -> f64 {
        let Some((_, next, metres)) = self.released.front().filter(|_| state.has_base()) else {
            return 0.0;
        };
        let to_next = state.position.as_ref().map(|here| here.point.distance(*next));
        to_next.unwrap_or(*metres) + self.released.iter().skip(1).map(|hop| hop.2).sum::<f64>()
    }
}

/// The metres of base with which the vehicle need not brake.
fn enough(link: &Link) -> f64 {
    let sheet = link.factsheet.as_ref();
    let speed = sheet.and_then(|it| it.speed).unwrap_or(SPEED);
    let braking = sheet.and_then(|it| it.braking);
    let seconds = braking.map_or(0.0, |braking| LEAD + speed / (2.0 * braking));
    speed * link.dialect.ahead.max(seconds)
}
