//! The queues before all that is scarce: stations, dead ends, single lanes, doors, lifts and zones.
//!
//! The timetable alone would keep robots apart there, but they would crowd before the bottleneck, and take turns one by one. So a
//! bottleneck admits a robot to the timetable only shortly before its turn. The others wait where they block nobody.
//!
//! The most urgent robot is next, and else the one that can enter first. That is one that follows the last, so robots
//! pass in groups of one direction. After a bounded group, the robot is next that has waited longest.

use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use super::booking::{Action, Move};
use super::layout::{Bottleneck, Layout};
use super::timetable::Timetable;
use super::trip::{State, Trip, Visit};
use crate::movement::roadmap::Floor;
use crate::movement::zones::Zones;
use crate::sorted::{Sort, SortedMap, SortedSet};

/// A turn is due this many seconds before it comes. The bottleneck then admits its robot.
const EARLY: f64 = 8.0;
/// An admitted robot that would still wait this many seconds has missed its turn.
const MISSED: f64 = 1.5 * EARLY;
/// This many robots go before the one that has waited longest, and as many urgent ones.
const GROUP: u32 = 10;
/// A single lane with this many robots planned through it is busy.
const BUSY: usize = 3;

/// For each bottleneck, how many robots it has admitted since the oldest: usual ones, and urgent ones.
#[derive(Clone, Default, Debug)]
pub(super) struct Groups(SortedMap<Bottleneck, [u32; 2]>);

impl Groups {
    /// The bottleneck has admitted the robot of this `trip`, which perhaps `overtakes` an older one.
    pub(super) fn note(&mut self, bottleneck: Bottleneck, trip: &Trip, overtakes: bool) {
        match overtakes {
            true => self.0.entry(bottleneck).or_default()[usize::from(trip.is_urgent())] += 1,
            false => _ = self.0.remove(&bottleneck),
        }
    }
}

/// The slots of the robots that wait for `bottleneck`, each with its visit and its age. One that cannot drive keeps nobody waiting.
pub(super) fn queue(bottleneck: Bottleneck, trips: &[Trip]) -> impl Iterator<Item = (usize, Visit, f64)> {
    trips
        .iter()
        .enumerate()
        .filter_map(move |(slot, trip)| match trip.state {
            State::Queued(visit, since) if visit.bottleneck == bottleneck && trip.can_drive => {
                Some((slot, visit, since))
            }
            _ => None,
        })
}

impl Visit {
    /// Where the robot leaves a single lane that it only drives through. That tells its direction.
    fn lane_exit(&self) -> Option<u32> {
        let (exit, _) = self.convoy?;
        matches!(self.bottleneck, Bottleneck::Passage(_)).then_some(exit)
    }
}

pub(super) struct Bottlenecks<'a> {
    pub(super) layout: &'a Layout,
    pub(super) zones: &'a Zones,
    pub(super) timetable: &'a Timetable,
    pub(super) trips: &'a [Trip],
    pub(super) groups: &'a Groups,
}

impl Bottlenecks<'_> {
    fn is_in(&self, bottleneck: Bottleneck, planned: &Move) -> bool {
        match bottleneck {
            Bottleneck::Zone(zone) => planned.zones.iter().any(|(other, _)| *other == zone),
            _ => planned
                .step
                .end
                .vertex
                .is_some_and(|vertex| self.layout[vertex].bottleneck == bottleneck),
        }
    }

    /// The visit to `bottleneck` with which these `moves` of a robot begin, if it keeps others waiting.
    fn visit<'m>(
        &self,
        slot: usize,
        bottleneck: Bottleneck,
        moves: impl Iterator<Item = &'m Move>,
    ) -> Option<Visit> {
        let mut moves = moves.peekable();
        let (first, tail) = (*moves.peek()?, self.timetable[slot].body.gait.tail());
        let is_for_one = |(zone, _): &(u32, bool)| !self.zones.all[*zone as usize].is_shared();
        let (mut last, mut works, mut is_alone, mut seconds) = (first, false, false, 0.0);
        // The move that leaves the bottleneck is the last of the visit.
        for planned in moves {
            last = planned;
            works |= planned.action == Action::Work;
            is_alone |= works || planned.zones.iter().any(is_for_one);
            seconds += planned.timing.pause + planned.timing.takes();
            if !self.is_in(bottleneck, planned) {
                break;
            }
        }
        let exit = if is_alone { None } else { last.step.end.vertex };
        let counts = match bottleneck {
            Bottleneck::Passage(_) => works || last.action == Action::Drive,
            Bottleneck::Stop(_) => works,
            Bottleneck::Zone(_) => true,
        };
        counts.then_some(Visit {
            bottleneck,
            entrance: first.step.end.vertex?,
            convoy: exit.map(|exit| (exit, 2.0 * first.timing.driving + tail)),
            span: [first.start, last.end() + tail],
            waited: 0.0,
            needs: seconds - first.timing.pause + tail,
        })
    }

    /// The bottlenecks that a new `way` of a robot leads into, in order. It is `ready` to set out at some time.
    pub(super) fn on_way(&self, slot: usize, way: &[Move], mut ready: f64) -> Vec<Visit> {
        let (mut visits, mut before, mut waited) = (Vec::new(), self.trips[slot].tip.vertex, 0.0);
        for (k, planned) in way.iter().enumerate() {
            waited += (planned.start - planned.timing.pause - ready).max(0.0);
            let [left, entered] =
                [before, planned.step.end.vertex].map(|vertex| vertex.map(|it| self.layout[it].bottleneck));
            let entered = if entered == left { None } else { entered };
            let zones = planned
                .zones
                .iter()
                .filter(|(zone, begins)| !begins && self.zones.all[*zone as usize].is_shared());
            for bottleneck in zones.map(|(zone, _)| Bottleneck::Zone(*zone)).chain(entered) {
                if let Some(mut visit) = self.visit(slot, bottleneck, way[k..].iter()) {
                    if !matches!(bottleneck, Bottleneck::Stop(_)) {
                        visit.entrance = before.unwrap_or(visit.entrance);
                    }
                    visits.push(Visit { waited, ..visit });
                }
            }
            (before, ready) = (planned.step.end.vertex, planned.end());
            if planned.action != Action::Drive {
                break;
            }
        }
        visits
    }

    /// The robots that are in `bottleneck` or planned through it, in their order.
    pub(super) fn visitors(&self, bottleneck: Bottleneck) -> Vec<(usize, Visit)> {
        let visitor = |slot: usize| {
            let moves = &self.timetable[slot].moves;
            let first = moves.iter().position(|planned| self.is_in(bottleneck, planned))?;
            Some((slot, self.visit(slot, bottleneck, moves.range(first..))?))
        };
        let mut visitors: Vec<_> = (0..self.trips.len()).filter_map(visitor).collect();
        visitors.order_by_key(|(_, visit)| OrderedFloat(visit.span[0]));
        visitors
    }

    /// Whether the `visitors` of a zone leave no room for the robot in `slot`.
    fn is_full(&self, bottleneck: Bottleneck, slot: usize, visitors: &[(usize, Visit)]) -> bool {
        let Bottleneck::Zone(zone) = bottleneck else {
            return false;
        };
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
                bottleneck: Bottleneck::Zone(_),
                ..
            },
            age,
        ) = trip.state
        else {
            return false;
        };
        let mut before = self.layout.zones(Floor::Vertex(next.entrance)).iter();
        trip.can_drive
            && trip.admitted.contains(&Bottleneck::Zone(zone))
            && before.any(|(other, _)| *other == zone)
            && its_age.is_none_or(|its_age| (age, slot) < (its_age, rival))
            && !self.timetable[rival]
                .moves
                .iter()
                .any(|it| self.is_in(next.bottleneck, it))
    }

    /// Whether a robot that comes at some `time` may go before an `other` one. No urgency takes a `turn` that is due by then.
    pub(super) fn may_take_turn(&self, (slot, time): (usize, f64), (other, turn): (usize, f64)) -> bool {
        self.trips[slot].outranks(&self.trips[other]) && turn > time + EARLY
    }

    /// When a robot can enter that is at the bottleneck at this `time`.
    fn turn(&self, slot: usize, visit: &Visit, mut time: f64, visitors: &[(usize, Visit)]) -> f64 {
        if let Bottleneck::Zone(_) = visit.bottleneck {
            return if self.is_full(visit.bottleneck, slot, visitors) {
                f64::INFINITY
            } else {
                time
            };
        }
        // The gaps in the plan of a busy lane are of no use, because the robots that come next fill the floor before it. A robot
        // that was admitted for such a gap would get the end of the timetable, and the queue could form no groups.
        let takes_gaps = visit.lane_exit().is_none() || visitors.len() < BUSY || self.trips[slot].is_urgent();
        let own = (slot, time);
        for (_, other) in visitors
            .iter()
            .filter(|(other, its)| *other != slot && !self.may_take_turn(own, (*other, its.span[0])))
        {
            let (needs, free) = match visit.convoy.zip(other.convoy) {
                Some(((exit, own), (its_exit, its))) if exit == its_exit => (own, other.span[0] + its),
                _ => (visit.needs, other.span[1]),
            };
            if !takes_gaps || time + needs > other.span[0] {
                time = time.max(free);
            }
        }
        time
    }

    /// The robot that `bottleneck` admits now, if any. `arrivals` has for each one of its queue when it can be there, if it is near.
    pub(super) fn next(&self, bottleneck: Bottleneck, arrivals: &[Option<f64>]) -> Option<usize> {
        let visitors = self.visitors(bottleneck);
        let [usual, urgent] = self.groups.0.get(&bottleneck).copied().unwrap_or_default();
        let rank = |((slot, visit, since), arrival): ((usize, Visit, f64), &Option<f64>)| {
            let arrival = (*arrival)?;
            let turn = Some(self.turn(slot, &visit, arrival, &visitors)).filter(|turn| turn.is_finite())?;
            let may_overtake = urgent < GROUP && (usual < GROUP || self.trips[slot].is_urgent());
            // When its direction changes, a lane stays empty for one more crossing.
            let exits = visit
                .lane_exit()
                .zip(visitors.last().and_then(|(_, last)| last.lane_exit()));
            let loss = if exits.is_some_and(|(own, last)| own != last) {
                visit.needs
            } else {
                0.0
            };
            let merit = Reverse(
                may_overtake.then_some((self.trips[slot].priority, Reverse(OrderedFloat(turn + loss)))),
            );
            Some((merit, OrderedFloat(since), slot, turn <= arrival + EARLY))
        };
        let (.., slot, is_due) = queue(bottleneck, self.trips)
            .zip(arrivals)
            .filter_map(rank)
            .min()?;
        is_due.then_some(slot)
    }

    /// Whether a robot that the bottleneck has admitted would only get through long after its turn, behind oncoming robots.
    ///
    /// The gap that it was admitted for was too short, or it has lost its way. At the end of the timetable it would begin a
    /// group of its own, and cut off the group before it. So it goes back into the queue, and passes with the next group.
    pub(super) fn has_missed_turn(&self, slot: usize, visit: &Visit) -> bool {
        let Some(exit) = visit.lane_exit() else {
            return false;
        };
        // The robot that has waited longest always gets through, or it could miss one turn after another.
        let is_oldest = || {
            let own = self.trips[slot].queued_since;
            own.is_some_and(|own| queue(visit.bottleneck, self.trips).all(|(.., since)| own <= since))
        };
        let follows_oncoming = || {
            let visitors = self.visitors(visit.bottleneck);
            let last = visitors
                .iter()
                .rfind(|(other, its)| *other != slot && its.span[0] < visit.span[0]);
            last.and_then(|(_, its)| its.lane_exit())
                .is_some_and(|its_exit| its_exit != exit)
        };
        visit.waited > MISSED && !is_oldest() && follows_oncoming()
    }

    /// Whether the robot may make this `visit` without a look at the queue.
    pub(super) fn is_free(&self, slot: usize, visit: &Visit) -> bool {
        let is_alone = || queue(visit.bottleneck, self.trips).all(|(other, ..)| other == slot);
        let has_room = !matches!(visit.bottleneck, Bottleneck::Zone(_))
            || !self.is_full(visit.bottleneck, slot, &self.visitors(visit.bottleneck));
        has_room
            && (self.trips[slot].admitted.contains(&visit.bottleneck)
                || (visit.waited <= EARLY && is_alone()))
    }

    /// The zones that have no room for the robot.
    pub(super) fn full_zones(&self, slot: usize) -> impl Iterator<Item = Bottleneck> {
        let shared = (0..).zip(&self.zones.all).filter(|(_, zone)| zone.is_shared());
        shared
            .map(|(zone, _)| Bottleneck::Zone(zone))
            .filter(move |bottleneck| self.is_full(*bottleneck, slot, &self.visitors(*bottleneck)))
    }

    /// The full zones before which robots wait that have work to do.
    pub(super) fn lacking_room(&self) -> SortedSet<Bottleneck> {
        let awaited = self.trips.iter().filter_map(Trip::awaited_bottleneck);
        let mut zones: SortedSet<Bottleneck> = awaited
            .filter(|bottleneck| matches!(bottleneck, Bottleneck::Zone(_)))
            .collect();
        zones.retain(|zone| {
            let visitors = self.visitors(*zone);
            queue(*zone, self.trips)
                .any(|(slot, ..)| self.trips[slot].stop().is_some() && self.is_full(*zone, slot, &visitors))
        });
        zones
    }

    /// The seconds that the robot must expect to queue at each bottleneck on a way. They are infinite unless it `may_queue`.
    pub(super) fn tolls(&self, slot: usize, may_queue: bool) -> SortedMap<Bottleneck, f64> {
        let (own, mut tolls) = (&self.trips[slot], SortedMap::<Bottleneck, f64>::new());
        let own_bottleneck = own
            .stop()
            .and_then(|stop| stop.vertex)
            .map(|vertex| self.layout[vertex].bottleneck);
        for trip in self
            .trips
            .iter()
            .filter(|trip| trip.robot != own.robot && trip.priority >= own.priority)
        {
            if let State::Queued(visit, since) = trip.state
                && !matches!(own.state, State::Queued(mine, age) if mine.bottleneck == visit.bottleneck && age < since)
                && !own.admitted.contains(&visit.bottleneck)
                && Some(visit.bottleneck) != own_bottleneck
            {
                *tolls.entry(visit.bottleneck).or_default() +=
                    visit.convoy.map_or(visit.needs, |(_, seconds)| seconds);
            }
        }
        for zone in self.full_zones(slot) {
            *tolls.entry(zone).or_default() += if may_queue { EARLY } else { f64::INFINITY };
        }
        tolls
    }
}
