//! A drive: which of its points are released, and when more are due.

use std::collections::{BTreeSet, VecDeque};

use fleet_core::Point;
use fleet_core::planted::{self, Bug};

use crate::actions;
use crate::layout::{Layout, is_same};
use crate::link::Link;
use crate::message::Hop;
use crate::orders::Open;
use crate::state::State;

/// The most nodes of an order, if the factsheet allows as many.
const NODES: usize = 40;
/// The most of these that are in the horizon.
const HORIZON: usize = 10;

#[derive(Default, Debug)]
pub(crate) struct Drive {
    /// The end of a drive that finds its own way. Under traffic control there is none.
    pub(crate) goal: Option<Point>,
    /// The points that are not released yet. `None` until the way to the goal is found.
    pub(crate) points: Option<VecDeque<Point>>,
    /// The sequence id, the point and the length of each released hop that the vehicle has not finished.
    released: VecDeque<(u32, Point, f64)>,
    /// The ids of the released actions.
    pub(crate) actions: BTreeSet<String>,
    pub(crate) has_begun: bool,
}

/// How fast the vehicle can and may drive, in metres a second.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Speed {
    pub(crate) top: f64,
    pub(crate) limit: Option<f64>,
}

/// The base and the horizon of an update.
type Update = (Vec<Hop>, Vec<Hop>);

impl Drive {
    pub(crate) fn to(goal: Point) -> Self {
        Drive {
            goal: Some(goal),
            ..Drive::default()
        }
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

    /// The update that is due, if any.
    ///
    /// # Errors
    /// If the vehicle has no way.
    pub(crate) fn next(
        &mut self,
        open: &Open,
        state: &State,
        speed: Speed,
        layout: &Layout,
        link: &mut Link,
    ) -> Result<Option<Update>, String> {
        if let (None, Some(goal)) = (&self.points, self.goal) {
            self.points = Some(
                layout
                    .route(open.end.point, goal)
                    .ok_or("the map has no way to the goal")?,
            );
        }
        self.released.retain(|(sequence, ..)| *sequence > state.last.1);
        let (mut ahead, enough) = (self.metres_ahead(state), link.dialect.ahead * speed.top);
        let Some(points) = self.points.as_mut() else {
            return Ok(None);
        };
        if self.goal.is_some() && ahead > enough {
            return Ok(None);
        }
        if planted::is(Bug::BaseBeyondGrant) && self.goal.is_none() {
            points.extend(points.back().and_then(|last| layout.beyond(*last)));
        }
        let most = link.factsheet.as_ref().and_then(|it| it.order_nodes);
        // The first node and the second one at the end count too.
        let room = most.unwrap_or(NODES).clamp(3, NODES) - 2;
        let (mut base, mut horizon): Update = Default::default();
        let (mut from, mut rest, mut taken) = (open.end.clone(), &*points.make_contiguous(), 0);
        let count = rest.len();
        while !rest.is_empty() && base.len() + horizon.len() < room && horizon.len() < HORIZON {
            if is_same(rest[0], from.point) {
                rest = &rest[1..];
            } else {
                // A vehicle that has nothing else to drive would wait for ever for the rest of a curve.
                let may_split = self.goal.is_some() || (base.is_empty() && !state.has_base());
                let Some((mut hop, used, [on_edge, on_node])) =
                    layout.hop(&from, rest, may_split, &mut link.ids)?
                else {
                    break;
                };
                hop.rules.max_speed = [hop.rules.max_speed, speed.limit]
                    .into_iter()
                    .flatten()
                    .reduce(f64::min);
                (from, rest) = (hop.to.clone(), &rest[used..]);
                // Twice as much, so that not each node takes an update.
                if self.goal.is_some() && !base.is_empty() && ahead > 2.0 * enough {
                    horizon.push(hop);
                } else {
                    hop.on_edge = actions::in_passing(on_edge, &mut link.ids);
                    hop.on_node = actions::in_passing(on_node, &mut link.ids);
                    self.actions
                        .extend(hop.on_edge.iter().chain(&hop.on_node).map(|it| it.id.clone()));
                    ahead += hop.metres;
                    let sequence = open.sequence.saturating_add(2 * (base.len() as u32 + 1));
                    self.released.push_back((sequence, hop.to.point, hop.metres));
                    base.push(hop);
                }
            }
            if horizon.is_empty() {
                taken = count - rest.len();
            }
        }
        points.drain(..taken);
        self.has_begun |= !base.is_empty();
        Ok((!base.is_empty()).then_some((base, horizon)))
    }

    fn metres_ahead(&self, state: &State) -> f64 {
        let Some((_, next, metres)) = self.released.front().filter(|_| state.has_base()) else {
            return 0.0;
        };
        let to_next = state.position.as_ref().map(|here| here.point.distance(*next));
        to_next.unwrap_or(*metres) + self.released.iter().skip(1).map(|hop| hop.2).sum::<f64>()
    }
}
