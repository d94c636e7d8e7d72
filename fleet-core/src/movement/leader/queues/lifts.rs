//! Which lift a robot queues for: that on its way, or another that gets it to its goal sooner.

use alloc::vec::Vec;

use super::gates::Gates;
use super::trip::{Trip, Visitor, travels};
use crate::movement::planner::{Aim, Mover, Planner, STEP};
use crate::sorted::SortedMap;

/// A robot chooses its lift when that is this many lanes ahead.
const AHEAD: usize = 32;
/// The most lanes of the way after a lift that are looked at.
const FURTHER: usize = 1024;

#[derive(Clone, Debug)]
pub(super) struct Lifts {
    /// For each lift, the lanes to it from the vertices around.
    approaches: Vec<(u32, SortedMap<u32, u32>)>,
}

impl Lifts {
    pub(super) fn new(gates: &Gates) -> Self {
        Lifts {
            approaches: gates
                .lifts
                .keys()
                .map(|lift| (*lift, gates.approach(*lift)))
                .collect(),
        }
    }

    /// Sets the lift of each trip. The robots are those of the planner's last step, as a rule.
    pub(super) fn choose(
        &self,
        gates: &Gates,
        planner: &Planner,
        robots: (&[Visitor], &[Mover]),
        trips: &mut [Trip],
    ) {
        let (visitors, movers) = robots;
        if self.approaches.is_empty() {
            return;
        }
        let is_in_order = |lift: &u32| {
            let stays = |mover: &Mover| mover.aim == Aim::Stand && !mover.is_held_up;
            !movers.iter().any(|mover| mover.vertex == *lift && stays(mover))
        };
        for (k, mover) in movers.iter().enumerate().filter(|(_, mover)| travels(mover)) {
            let lifts_from = |start: u32, lanes: usize| {
                let next = move |vertex: &u32| {
                    Some(gates.roadmap.lane(planner.next_lane(k, mover.aim, *vertex)?).to)
                };
                let way = core::iter::successors(next(&start), next).take(lanes);
                way.filter(|vertex| gates.lifts.contains_key(vertex))
            };
            let trip = &trips[k];
            let is_kept = trip.is_diverted && !trip.is_hindered;
            if trip
                .lift
                .filter(is_in_order)
                .is_some_and(|lift| is_kept && lift != mover.vertex)
            {
                continue;
            }
            let on_way = lifts_from(mover.vertex, AHEAD).next().filter(is_in_order);
            if on_way == trip.lift && !trip.is_sent_to_lift {
                continue;
            }
            // Each user before it needs the lift to come, and to ride.
            let time = |(lift, approach): &(u32, SortedMap<u32, u32>)| {
                let riders = visitors.iter().filter(|visitor| visitor.rides == Some(*lift));
                let users = riders.count() + trips.iter().filter(|trip| trip.lift == Some(*lift)).count()
                    - usize::from(trip.lift == Some(*lift));
                let lanes =
                    approach.get(&mover.vertex)? + (2 * users as u32 + 1).saturating_mul(gates.lifts[lift]);
                let price = lanes
                    .saturating_mul(STEP)
                    .saturating_add(planner.to_go(k, mover.aim, *lift)?);
                let replaces =
                    Some(*lift) == on_way || !lifts_from(*lift, FURTHER).any(|later| Some(later) == on_way);
                (replaces && is_in_order(lift)).then_some((price, Some(*lift) != on_way, *lift))
            };
            let may_choose =
                on_way.is_some() && !trip.is_hindered && !gates.lifts.contains_key(&mover.vertex);
            let soonest = self
                .approaches
                .iter()
                .filter(|_| may_choose)
                .filter_map(time)
                .min();
            let lift = soonest.map(|(_, _, lift)| lift).or(on_way);
            if lift != trips[k].lift {
                trips[k] = trips[k].with_lift(lift);
            }
            trips[k].is_sent_to_lift = lift != on_way;
        }
    }
}
