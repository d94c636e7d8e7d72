//! The queues before all that is scarce: stations, dead ends, single lanes, doors, lifts and zones.
//!
//! The timetable alone would keep robots apart there, but they would crowd before the gate, and take turns one by one. So a
//! gate admits a robot to the timetable only shortly before its turn. The others wait where they block nobody.
//!
//! The most urgent robot is next, and else the one that can enter first. That is one that follows the last, so robots
//! pass in groups of one direction. After a bounded group, the robot is next that has waited longest.

use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use super::booking::{Action, Move};
use super::layout::{Gate, Layout};
use super::timetable::Timetable;
use super::trip::{State, Trip, Visit};
use crate::movement::roadmap::Floor;
use crate::movement::zones::Zones;
use crate::sorted::{Sort, SortedMap, SortedSet};

/// A turn is due this many seconds before it comes. The gate then admits its robot.
const EARLY: f64 = 8.0;
/// An admitted robot that would still wait this many seconds has missed its turn.
const MISSED: f64 = 1.5 * EARLY;
/// This many robots go before the one that has waited longest, and as many urgent ones.
const GROUP: u32 = 10;

/// For each gate, how many robots it has admitted since the oldest: usual ones, and urgent ones.
#[derive(Clone, Default, Debug)]
pub(super) struct Groups(SortedMap<Gate, [u32; 2]>);

impl Groups {
    /// The gate has admitted the robot of this `trip`, which perhaps `overtakes` an older one.
    pub(super) fn note(&mut self, gate: Gate, trip: &Trip, overtakes: bool) {
        match overtakes {
            true => self.0.entry(gate).or_default()[usize::from(trip.is_urgent())] += 1,
            false => _ = self.0.remove(&gate),
        }
    }
}

/// The slots of the robots that wait for `gate`, each with its visit and its age. One that cannot drive keeps nobody waiting.
pub(super) fn queue(gate: Gate, trips: &[Trip]) -> impl Iterator<Item = (usize, Visit, f64)> {
    trips
        .iter()
        .enumerate()
        .filter_map(move |(slot, trip)| match trip.state {
            State::Queued(visit, since) if visit.gate == gate && trip.can_drive => Some((slot, visit, since)),
            _ => None,
        })
}

pub(super) struct Gates<'a> {
    pub(super) layout: &'a Layout,
    pub(super) zones: &'a Zones,
    pub(super) timetable: &'a Timetable,
    pub(super) trips: &'a [Trip],
    pub(super) groups: &'a Groups,
}

impl Gates<'_> {
    fn is_in(&self, gate: Gate, planned: &Move) -> bool {
        match gate {
            Gate::Zone(zone) => planned.zones.iter().any(|(other, _)| *other == zone),
            _ => planned
                .step
                .end
                .vertex
                .is_some_and(|vertex| self.layout[vertex].gate == gate),
        }
    }

    /// The visit to `gate` with which these `moves` of a robot begin, if it keeps others waiting.
    fn visit<'m>(
        &self,
        slot: usize,
        gate: Gate,
        moves: impl Iterator<Item = &'m Move> + Clone,
    ) -> Option<Visit> {
        let count = moves
            .clone()
            .take_while(|planned| self.is_in(gate, planned))
            .count();
        let (moves, tail) = (moves.take(count + 1), self.timetable[slot].body.gait.tail());
        let (first, last) = (moves.clone().next()?, moves.clone().last()?);
        let works = moves.clone().any(|planned| planned.action == Action::Work);
        let is_alone = works
            || moves.clone().any(|it| {
                it.zones
                    .iter()
                    .any(|(zone, _)| !self.zones.all[*zone as usize].is_shared())
            });
        let counts = match gate {
            Gate::Passage(_) => works || last.action == Action::Drive,
            Gate::Stop(_) => works,
            Gate::Zone(_) => true,
        };
        counts.then_some(Visit {
            gate,
            entrance: first.step.end.vertex?,
            convoy: last
                .step
                .end
                .vertex
                .filter(|_| !is_alone)
                .map(|exit| (exit, 2.0 * first.timing.driving + tail)),
            span: [first.start, last.end() + tail],
            waited: 0.0,
            needs: moves.map(|it| it.timing.pause + it.timing.takes()).sum::<f64>() - first.timing.pause
                + tail,
        })
    }

    /// The gates that a new `way` of a robot leads into, in order. It is `ready` to set out at some time.
    pub(super) fn on_way(&self, slot: usize, way: &[Move], mut ready: f64) -> Vec<Visit> {
        let (mut visits, mut before, mut waited) = (Vec::new(), self.trips[slot].tip.vertex, 0.0);
        for (k, planned) in way.iter().enumerate() {
            waited += (planned.start - planned.timing.pause - ready).max(0.0);
            let [left, entered] =
                [before, planned.step.end.vertex].map(|vertex| vertex.map(|it| self.layout[it].gate));
            let zones = planned
                .zones
                .iter()
                .filter(|(zone, begins)| !begins && self.zones.all[*zone as usize].is_shared());
            for gate in zones
                .map(|(zone, _)| Gate::Zone(*zone))
                .chain(entered.filter(|_| entered != left))
            {
                visits.extend(self.visit(slot, gate, way[k..].iter()).map(|visit| {
                    Visit {
                        entrance: before
                            .filter(|_| !matches!(gate, Gate::Stop(_)))
                            .unwrap_or(visit.entrance),
                        waited,
                        ..visit
                    }
                }));
            }
            (before, ready) = (planned.step.end.vertex, planned.end());
            if planned.action != Action::Drive {
                break;
            }
        }
        visits
    }

    /// The robots that are in `gate` or planned through it, in their order.
    pub(super) fn visitors(&self, gate: Gate) -> Vec<(usize, Visit)> {
        let visitor = |slot: usize| {
            let moves = &self.timetable[slot].moves;
            let first = moves.iter().position(|planned| self.is_in(gate, planned))?;
            Some((slot, self.visit(slot, gate, moves.range(first..))?))
        };
        let mut visitors: Vec<_> = (0..self.trips.len()).filter_map(visitor).collect();
        visitors.order_by_key(|(_, visit)| OrderedFloat(visit.span[0]));
        visitors
    }

    /// Whether the `visitors` of a zone leave no room for the robot in `slot`.
    fn is_full(&self, gate: Gate, slot: usize, visitors: &[(usize, Visit)]) -> bool {
        let Gate::Zone(zone) = gate else { return false };
        let is_outside = |slot: usize| visitors.iter().all(|(other, _)| *other != slot);
        let kept =
            (0..self.trips.len()).any(|other| self.keeps_place(other, zone, slot) && is_outside(other));
        is_outside(slot) && visitors.len() + usize::from(kept) >= self.zones.all[zone as usize].capacity
    }

    /// Two busy zones side by side may never have room at once. So a robot that `zone` has admitted keeps its place there while
    /// it waits for the next. That holds against a younger `rival`, unless that has to come out of the next.
    fn keeps_place(&self, slot: usize, zone: u32, rival: usize) -> bool {
        let (trip, its_age) = (&self.trips[slot], self.trips[rival].queued_since);
        let State::Queued(
            next @ Visit {
                gate: Gate::Zone(_), ..
            },
            age,
        ) = trip.state
        else {
            return false;
        };
        let mut before = self.layout.zones(Floor::Vertex(next.entrance)).iter();
        trip.can_drive
            && trip.admitted.contains(&Gate::Zone(zone))
            && before.any(|(other, _)| *other == zone)
            && its_age.is_none_or(|its_age| (age, slot) < (its_age, rival))
            && !self.timetable[rival]
                .moves
                .iter()
                .any(|it| self.is_in(next.gate, it))
    }

    /// Whether a robot that comes at some `time` may go before an `other` one. No urgency takes a `turn` that is due by then.
    pub(super) fn may_take_turn(&self, (slot, time): (usize, f64), (other, turn): (usize, f64)) -> bool {
        self.trips[slot].outranks(&self.trips[other]) && turn > time + EARLY
    }

    /// When a robot can enter that is at the gate at this `time`.
    fn turn(&self, slot: usize, visit: &Visit, mut time: f64, visitors: &[(usize, Visit)]) -> f64 {
        if let Gate::Zone(_) = visit.gate {
            return if self.is_full(visit.gate, slot, visitors) {
                f64::INFINITY
            } else {
                time
            };
        }
        let own = (slot, time);
        for (_, other) in visitors
            .iter()
            .filter(|(other, its)| *other != slot && !self.may_take_turn(own, (*other, its.span[0])))
        {
            let (needs, free) = match visit.convoy.zip(other.convoy) {
                Some(((exit, own), (its_exit, its))) if exit == its_exit => (own, other.span[0] + its),
                _ => (visit.needs, other.span[1]),
            };
            if time + needs > other.span[0] {
                time = time.max(free);
            }
        }
        time
    }

    /// The robot that `gate` admits now, if any. `arrivals` has for each one of its queue when it can be there, if it is near.
    pub(super) fn next(&self, gate: Gate, arrivals: &[Option<f64>]) -> Option<usize> {
        let visitors = self.visitors(gate);
        let [usual, urgent] = self.groups.0.get(&gate).copied().unwrap_or_default();
        let rank = |((slot, visit, since), arrival): ((usize, Visit, f64), &Option<f64>)| {
            let arrival = (*arrival)?;
            let turn = Some(self.turn(slot, &visit, arrival, &visitors)).filter(|turn| turn.is_finite())?;
            let may_overtake = urgent < GROUP && (usual < GROUP || self.trips[slot].is_urgent());
            let merit =
                Reverse(may_overtake.then_some((self.trips[slot].priority, Reverse(OrderedFloat(turn)))));
            Some((merit, OrderedFloat(since), slot, turn <= arrival + EARLY))
        };
        let (.., slot, is_due) = queue(gate, self.trips).zip(arrivals).filter_map(rank).min()?;
        is_due.then_some(slot)
    }

    /// Whether a robot that the gate has admitted would only get through long after its turn, behind oncoming robots.
    ///
    /// The gap that it was admitted for was too short, or it has lost its way. At the end of the timetable it would begin a
    /// group of its own, and cut off the group before it. So it goes back into the queue, and passes with the next group.
    pub(super) fn has_missed_turn(&self, slot: usize, visit: &Visit) -> bool {
        let Some((exit, _)) = visit.convoy else {
            return false;
        };
        // The robot that has waited longest always gets through, or it could miss one turn after another.
        let is_oldest = || {
            let own = self.trips[slot].queued_since;
            own.is_some_and(|own| queue(visit.gate, self.trips).all(|(.., since)| own <= since))
        };
        let follows_oncoming = || {
            let visitors = self.visitors(visit.gate);
            let last = visitors
                .iter()
                .rfind(|(other, its)| *other != slot && its.span[0] < visit.span[0]);
            last.and_then(|(_, its)| its.convoy)
                .is_some_and(|(its_exit, _)| its_exit != exit)
        };
        matches!(visit.gate, Gate::Passage(_)) && visit.waited > MISSED && !is_oldest() && follows_oncoming()
    }

    /// Whether the robot may make this `visit` without a look at the queue.
    pub(super) fn is_free(&self, slot: usize, visit: &Visit) -> bool {
        let is_alone = || queue(visit.gate, self.trips).all(|(other, ..)| other == slot);
        let has_room = !matches!(visit.gate, Gate::Zone(_))
            || !self.is_full(visit.gate, slot, &self.visitors(visit.gate));
        has_room && (self.trips[slot].admitted.contains(&visit.gate) || (visit.waited <= EARLY && is_alone()))
    }

    /// The zones that have no room for the robot.
    pub(super) fn full_zones(&self, slot: usize) -> impl Iterator<Item = Gate> {
        let shared = (0..).zip(&self.zones.all).filter(|(_, zone)| zone.is_shared());
        shared
            .map(|(zone, _)| Gate::Zone(zone))
            .filter(move |gate| self.is_full(*gate, slot, &self.visitors(*gate)))
    }

    /// The full zones before which robots wait that have work to do.
    pub(super) fn lacking_room(&self) -> SortedSet<Gate> {
        let awaited = self.trips.iter().filter_map(Trip::awaited_gate);
        let mut zones: SortedSet<Gate> = awaited.filter(|gate| matches!(gate, Gate::Zone(_))).collect();
        zones.retain(|zone| {
            let visitors = self.visitors(*zone);
            queue(*zone, self.trips)
                .any(|(slot, ..)| self.trips[slot].stop().is_some() && self.is_full(*zone, slot, &visitors))
        });
        zones
    }

    /// The seconds that the robot must expect to queue at each gate on a way. They are infinite unless it `may_queue`.
    pub(super) fn tolls(&self, slot: usize, may_queue: bool) -> SortedMap<Gate, f64> {
        let (own, mut tolls) = (&self.trips[slot], SortedMap::<Gate, f64>::new());
        let own_gate = own
            .stop()
            .and_then(|stop| stop.vertex)
            .map(|vertex| self.layout[vertex].gate);
        for trip in self
            .trips
            .iter()
            .filter(|trip| trip.robot != own.robot && trip.priority >= own.priority)
        {
            if let State::Queued(visit, since) = trip.state
                && !matches!(own.state, State::Queued(mine, age) if mine.gate == visit.gate && age < since)
                && !own.admitted.contains(&visit.gate)
                && Some(visit.gate) != own_gate
            {
                *tolls.entry(visit.gate).or_default() +=
                    visit.convoy.map_or(visit.needs, |(_, seconds)| seconds);
            }
        }
        for zone in self.full_zones(slot) {
            *tolls.entry(zone).or_default() += if may_queue { EARLY } else { f64::INFINITY };
        }
        tolls
    }
}
