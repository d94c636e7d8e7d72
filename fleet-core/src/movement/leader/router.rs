//! Books one robot's way. Robots that must make way for it get new ways too, or else nothing changes.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::cell::Cell;
use core::time::Duration;

use super::booking::{Action, Booking};
use super::bottlenecks::{Bottlenecks, Groups, queue};
use super::distances::{Distances, Field};
use super::layout::{Bottleneck, Layout};
use super::legs::{INSTANT, Terrain};
use super::obstacles::Obstacles;
use super::sides::Sides;
use super::squares::Capsule;
use super::timetable::{ALWAYS, Busy, Seeker, Timetable, Yields};
use super::trip::{Aim, State, Trip, Visit};
use super::ways::{Way, Ways};
use crate::movement::kinds::Kinds;
use crate::movement::table::Position;
use crate::sorted::SortedMap;

/// The seconds by which robots are delayed that wait for a robot's place, so that it finds a way off. Each is tried in turn.
const DELAYS: [f64; 3] = [2.0, 12.0, 60.0];
/// The most robots that make way for one.
const HELPERS: usize = 12;
/// A robot loses its way to more urgent ones at most this often on one errand.
const DISPLACED: u32 = 3;
/// After this much work in one step, all searches fail. With the search that is under way then, the step ends within 0.1 s.
const MOST_WORK: usize = 24_000;
/// What a usual core needs to check a leg, which is the unit of the router's work.
pub(super) const LEG: Duration = Duration::from_nanos(2300);
/// To check a leg takes about as long as this many moves or vertices take elsewhere.
const PER_LEG: usize = 16;
/// A search counts one more leg for this many marks of the timetable. On a crowded floor, one leg passes hundreds of them.
const MARKS_A_LEG: usize = 50;
/// A roadmap with more vertices does not fit into the processor's cache, so each of them takes twice as long.
const CACHED: usize = 8192;
/// A robot with more seconds to its bottleneck first comes nearer. Its arrival is too uncertain to keep the bottleneck free for it.
const NEAR: f64 = 25.0;

/// Why a robot has got no way.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    NoWay,
    /// There is one, but other robots cannot get out of it.
    Crowded,
}

#[derive(Clone, Debug)]
pub(super) struct Router {
    pub(super) kinds: Arc<Kinds>,
    pub(super) layout: Arc<Layout>,
    pub(super) obstacles: Obstacles,
    pub(super) sides: Sides,
    pub(super) timetable: Timetable,
    /// By slot.
    pub(super) trips: Vec<Trip>,
    distances: Distances,
    groups: Groups,
    /// In seconds of the leader's clock.
    pub(super) now: f64,
    /// The legs that were checked, and other work in the same unit.
    pub(super) work: usize,
}

impl Router {
    pub(super) fn new(kinds: Arc<Kinds>, layout: Arc<Layout>) -> Self {
        Router {
            timetable: Timetable::new(&kinds),
            kinds,
            layout,
            obstacles: Obstacles::default(),
            sides: Sides::default(),
            trips: Vec::new(),
            distances: Distances::default(),
            groups: Groups::default(),
            now: 0.0,
            work: 0,
        }
    }

    pub(super) fn bottlenecks(&self) -> Bottlenecks<'_> {
        Bottlenecks {
            layout: &self.layout,
            zones: &self.kinds.zones,
            timetable: &self.timetable,
            trips: &self.trips,
            groups: &self.groups,
        }
    }

    pub(super) fn forget_distances(&mut self) {
        self.distances = Distances::default();
    }

    fn field(&mut self, slot: usize, goal: Position, around_robots: bool) -> Arc<Field> {
        let (floor, mut vertices) = ((&*self.kinds, &*self.layout, &self.obstacles), 0);
        let field = self.distances.to(
            (goal, around_robots),
            &self.timetable[slot].body,
            floor,
            &mut vertices,
        );
        self.work += vertices / PER_LEG * if vertices > CACHED { 2 } else { 1 };
        field
    }

    /// The metres of the robot's way to `goal`, around the obstacles and the fixed robots. Infinite if there is none.
    pub(super) fn metres_to(&mut self, slot: usize, goal: Position) -> f64 {
        let (field, tip) = (self.field(slot, goal, true), self.trips[slot].tip);
        let by_lanes = tip.vertex.map_or(f64::INFINITY, |start| field.at(start));
        if by_lanes.is_finite() {
            return by_lanes;
        }
        let exits = self
            .obstacles
            .exits(tip.point, &self.timetable[slot].body, &self.kinds);
        exits.map(|exit| field.at(exit)).fold(f64::INFINITY, f64::min)
    }

    /// Whether no way leads the robot to its stop.
    pub(super) fn is_cut_off(&mut self, slot: usize) -> bool {
        let ends = self.trips[slot].stop().zip(self.trips[slot].tip.vertex);
        ends.is_some_and(|(stop, _)| self.metres_to(slot, stop).is_infinite())
    }

    /// The vertex of the robot's stop, if another one works there for an unknown time, or will not move.
    pub(super) fn taken_stop(&self, slot: usize) -> Option<u32> {
        let (stop, radius) = (self.trips[slot].stop()?, self.timetable[slot].body.radius);
        let is_there = |it: &Booking| {
            it.end()
                .is_some_and(|end| end.point.distance(stop.point) < radius + it.body.radius - INSTANT)
        };
        let mut others = self
            .timetable
            .all()
            .filter(|(other, it)| *other != slot && !it.moves_on && is_there(it));
        stop.vertex
            .filter(|_| others.any(|(_, it)| it.body.is_fixed || it.plans(Action::Work)))
    }

    /// Whether the robot would gain by its turn at `bottleneck`.
    fn can_use(&self, slot: usize, bottleneck: Bottleneck) -> bool {
        self.taken_stop(slot)
            .is_none_or(|vertex| self.layout[vertex].bottleneck != bottleneck)
    }

    /// Estimates all times anew. Returns the robots that wait in a circle.
    pub(super) fn estimate(&mut self) -> Vec<usize> {
        self.work += self.timetable.size() / PER_LEG / 4;
        self.timetable.estimate(self.now)
    }

    /// The robot rests at the end of its granted way.
    fn shorten(&mut self, slot: usize) {
        let rest = self.timetable[slot].rest(self.trips[slot].tip, self.ready(slot), &self.kinds.zones);
        self.timetable.book(slot, vec![rest], false);
    }

    /// Takes the robot's planned moves away.
    pub(super) fn cancel(&mut self, slot: usize) {
        self.shorten(slot);
        self.trips[slot].lose_way();
    }

    fn ready(&self, slot: usize) -> f64 {
        self.timetable[slot].ready().max(self.now)
    }

    /// When other robots are planned over the end of this one's granted way.
    fn followers(&self, slot: usize) -> Vec<Busy> {
        let (line, mut busy) = ([self.trips[slot].tip.point; 2], Vec::new());
        let (capsule, zones) = (
            Capsule {
                line,
                radius: self.timetable[slot].body.radius,
            },
            self.kinds.zones.on([line].into_iter()),
        );
        self.timetable.busy(
            &self.seeker(slot, |_| Yields::Nothing),
            capsule,
            &zones,
            ALWAYS,
            &mut busy,
        );
        busy
    }

    /// Estimates the times as if these robots set out this many `seconds` late.
    fn delay(&mut self, slots: &[usize], seconds: f64) {
        for &slot in slots {
            self.timetable.body(slot).not_before = self.ready(slot) + seconds;
        }
        self.estimate();
        slots
            .iter()
            .for_each(|slot| self.timetable.body(*slot).not_before = self.now);
    }

    /// Lets the robots stay longer that work at other stops of this one's passage, and returns them. To wait for half of its
    /// work costs them less than it gains by working at the same time.
    fn keep_neighbours(&mut self, slot: usize) -> Vec<usize> {
        let (own, bottleneck) = (&self.trips[slot], |trip: &Trip| {
            Some(self.layout[trip.stop()?.vertex?].bottleneck)
        });
        let Some(seconds) = own.errand.and_then(|errand| errand.work?.seconds) else {
            return Vec::new();
        };
        let is_neighbour = |other: &usize| {
            bottleneck(&self.trips[*other]) == bottleneck(own) && self.trips[*other].stop() != own.stop()
        };
        let neighbours: Vec<usize> = (0..self.trips.len()).filter(is_neighbour).collect();
        neighbours
            .iter()
            .for_each(|other| self.timetable.body(*other).lingers = seconds / 2.0);
        neighbours
    }

    fn has_right_of_way(&self, slot: usize, other: usize) -> bool {
        self.bottlenecks()
            .may_take_turn((slot, self.now), (other, self.timetable[other].arrival()))
    }

    /// `asked` has what each other robot is asked to give up.
    fn seeker(&self, slot: usize, asked: impl Fn(usize) -> Yields) -> Seeker {
        let yields = |(other, trip): (usize, &Trip)| match (asked(other), trip.state) {
            _ if !trip.can_drive => Yields::Nothing,
            (Yields::Way, State::Travelling(_))
                if trip.displaced < DISPLACED && trip.stop() != Some(trip.tip) =>
            {
                Yields::Way
            }
            (_, State::Travelling(_)) if trip.stop().is_some() => Yields::Nothing,
            (asked, _) => asked,
        };
        Seeker {
            slot,
            yields: self.trips.iter().enumerate().map(yields).collect(),
        }
    }

    fn find(&mut self, seeker: &Seeker, aim: Aim, may_queue: bool, latest: f64) -> Option<Way> {
        if self.work > MOST_WORK {
            return None;
        }
        let slot = seeker.slot;
        let mut tolls = self.bottlenecks().tolls(slot, may_queue);
        let (field, onward) = match aim {
            Aim::Errand(errand) => {
                let is_wide = errand
                    .stop
                    .vertex
                    .is_some_and(|vertex| self.layout[vertex].is_wide);
                let then = errand.work.and_then(|work| work.then).filter(|_| !is_wide);
                (
                    Some(self.field(slot, errand.stop, true)),
                    then.map(|then| self.field(slot, then, true)),
                )
            }
            Aim::Wait(vertex) => {
                if let State::Queued(visit, _) = self.trips[slot].state {
                    tolls.insert(visit.bottleneck, f64::INFINITY);
                }
                (
                    Some(self.field(slot, Position::of(vertex, &self.kinds.rules.roadmap), false)),
                    None,
                )
            }
            Aim::Aside => (None, None),
        };
        let marks = Cell::new(0);
        let terrain = Terrain {
            kinds: &self.kinds,
            layout: &self.layout,
            obstacles: &self.obstacles,
            sides: &self.sides,
            timetable: &self.timetable,
            seeker,
            body: self.timetable[slot].body,
            tolls: &tolls,
            now: self.now,
            marks: &marks,
        };
        let ways = Ways {
            terrain,
            trips: &self.trips,
            latest,
        };
        let way = match aim {
            Aim::Errand(errand) => ways.to_stop(errand, field.as_deref()?, onward.as_deref(), &mut self.work),
            _ => ways.aside(field.as_deref(), &mut self.work),
        };
        self.work += marks.get() / MARKS_A_LEG;
        way
    }

    /// Books a way for the robot's own aim, or for `another`. Returns whether it has one.
    pub(super) fn route(&mut self, slot: usize, another: Option<Aim>) -> bool {
        let (trip, followers) = (&self.trips[slot], self.followers(slot));
        let stays = trip
            .errand
            .filter(|errand| errand.stop.point == trip.tip.point)
            .and_then(|errand| errand.work?.seconds);
        let (stays, neighbours) = (stays.unwrap_or(0.0), self.keep_neighbours(slot));
        let is_followed_closely = followers
            .iter()
            .any(|it| it.begin < self.ready(slot) + stays + DELAYS[1]);
        let (mut result, mut has_delayed) = (Err(Failure::NoWay), false);
        for (round, delay) in DELAYS.into_iter().enumerate() {
            if result.is_ok() || (round > 0 && followers.is_empty()) {
                break;
            }
            if round > 0 || !neighbours.is_empty() || is_followed_closely {
                self.delay(&[slot], stays + delay);
                has_delayed = true;
            }
            let mut last = None;
            for most in [Yields::Way, Yields::Place, Yields::Nothing] {
                let seeker = self.seeker(slot, |other| {
                    let goes_first = self.has_right_of_way(slot, other)
                        || (round > 0 && followers.iter().any(|it| it.slot == other));
                    most.min(if goes_first { Yields::Way } else { Yields::Place })
                });
                if last.is_none()
                    || (result == Err(Failure::Crowded) && last.as_ref() != Some(&seeker.yields))
                {
                    result = self.attempt(&seeker, another);
                }
                last = Some(seeker.yields);
            }
        }
        neighbours
            .into_iter()
            .for_each(|other| self.timetable.body(other).lingers = 0.0);
        if has_delayed {
            self.estimate();
        }
        result.is_ok()
    }

    /// Books a way that arrives before `latest`, if there is one without a queue.
    pub(super) fn improve(&mut self, slot: usize, latest: f64) {
        let aim = self.trips[slot].aim();
        let seeker = self.seeker(slot, |other| match self.has_right_of_way(slot, other) {
            true => Yields::Way,
            false => Yields::Nothing,
        });
        if let Some(way) = self.find(&seeker, aim, false, latest)
            && self
                .visits(slot, &way)
                .iter()
                .all(|visit| self.bottlenecks().is_free(slot, visit))
        {
            // Without success the robot keeps its way.
            let _ = self.book_with_helpers(&seeker, aim, way);
        }
    }

    fn visits(&self, slot: usize, way: &Way) -> Vec<Visit> {
        self.bottlenecks().on_way(slot, &way.moves, self.ready(slot))
    }

    fn attempt(&mut self, seeker: &Seeker, another: Option<Aim>) -> Result<(), Failure> {
        let (slot, before) = (seeker.slot, self.trips[seeker.slot].state);
        let own = self.trips[slot].errand.map_or(Aim::Aside, Aim::Errand);
        let (mut aim, mut refusals) = (another.unwrap_or(own), 0);
        let result = loop {
            // The way to a place before one bottleneck can lead through another.
            let may_queue = another.is_none() && aim != Aim::Aside && refusals < 3;
            let Some(way) = self.find(seeker, aim, may_queue, f64::INFINITY) else {
                break Err(Failure::NoWay);
            };
            let mut visits = self.visits(slot, &way).into_iter().filter(|_| may_queue);
            if visits.all(|visit| self.ask(slot, visit)) {
                break self.book_with_helpers(seeker, aim, way);
            }
            (aim, refusals) = (self.trips[slot].aim(), refusals + 1);
        };
        if result.is_err() {
            self.trips[slot].state = before;
        }
        result
    }

    /// Returns whether the bottleneck admits the robot. If not, that is in its queue.
    fn ask(&mut self, slot: usize, visit: Visit) -> bool {
        if self.trips[slot].admitted.contains(&visit.bottleneck)
            && self.bottlenecks().has_missed_turn(slot, &visit)
        {
            self.trips[slot].queue(visit);
            return false;
        }
        // A robot counts in a zone from its booking on.
        let is_early = matches!(visit.bottleneck, Bottleneck::Zone(_)) && visit.span[0] > self.now + NEAR;
        if self.bottlenecks().is_free(slot, &visit)
            && (!is_early || self.trips[slot].admitted.contains(&visit.bottleneck))
        {
            return true;
        }
        let state = self.trips[slot].queue(visit);
        let is_next = self.next_at(visit.bottleneck) == Some(slot);
        if is_next {
            self.admit(slot);
            self.trips[slot].state = state;
        }
        is_next
    }

    /// The robot that `bottleneck` admits now, if any.
    pub(super) fn next_at(&mut self, bottleneck: Bottleneck) -> Option<usize> {
        let waiting: Vec<_> = queue(bottleneck, &self.trips).collect();
        let arrival = |(slot, visit, _): (usize, Visit, f64)| {
            if !self.can_use(slot, bottleneck) {
                return None;
            }

            let field = self.field(
                slot,
                Position::of(visit.entrance, &self.kinds.rules.roadmap),
                false,
            );
            let (metres, gait) = (
                self.trips[slot].tip.vertex.map_or(0.0, |vertex| field.at(vertex)),
                self.timetable[slot].body.gait,
            );
            let (seconds, trip) = (gait.stop + metres / gait.speed, &self.trips[slot]);
            let comes_nearer = trip.searched == self.now || self.timetable[slot].plans(Action::Drive);
            (seconds <= NEAR || !comes_nearer || trip.is_urgent()).then(|| self.ready(slot) + seconds)
        };
        let arrivals: Vec<_> = waiting.into_iter().map(arrival).collect();
        self.bottlenecks().next(bottleneck, &arrivals)
    }

    /// The robot leaves its queue, and may book a way through the bottleneck.
    pub(super) fn admit(&mut self, slot: usize) {
        if let State::Queued(visit, since) =
            core::mem::replace(&mut self.trips[slot].state, State::Unrouted(0))
        {
            let overtakes = queue(visit.bottleneck, &self.trips)
                .any(|(other, _, age)| age < since && self.can_use(other, visit.bottleneck));
            self.groups.note(visit.bottleneck, &self.trips[slot], overtakes);
            self.trips[slot].admitted.push(visit.bottleneck);
        }
    }

    /// The robots that are in this `way`, each with what it must give up.
    fn in_the_way(&self, seeker: &Seeker, way: &Way) -> SortedMap<usize, Yields> {
        let (body, mut found) = (&self.timetable[seeker.slot].body, SortedMap::new());
        let (mut busy, mut before) = (Vec::new(), f64::NEG_INFINITY);
        let mut meet = |capsule: Capsule, zones: &[(u32, bool)], span: [f64; 2]| {
            self.timetable.busy(seeker, capsule, zones, span, &mut busy);
            for it in busy.drain(..).filter(|it| {
                it.costs > Yields::Nothing && it.begin + INSTANT < span[1] && span[0] < it.end - INSTANT
            }) {
                let known = found.entry(it.slot).or_insert(it.costs);
                *known = it.costs.max(*known);
            }
        };
        for planned in &way.moves {
            let inside: Vec<_> = planned
                .zones
                .iter()
                .copied()
                .filter(|(_, begins)| *begins)
                .collect();
            meet(
                Capsule {
                    line: [planned.from; 2],
                    radius: body.radius,
                },
                &inside,
                [before, planned.start],
            );
            let stays = planned.action == Action::Rest && !way.moves_on;
            let end = if stays {
                f64::INFINITY
            } else {
                planned.end() + body.gait.tail()
            };
            planned
                .capsules()
                .for_each(|capsule| meet(capsule, &planned.zones, [planned.start, end]));
            before = planned.start;
        }
        found
    }

    /// Books `way` over the `others`, which then need new ways.
    fn book(&mut self, slot: usize, aim: Aim, way: Way, others: &SortedMap<usize, Yields>) {
        for (other, _) in others.iter().filter(|(_, costs)| **costs == Yields::Way) {
            self.shorten(*other);
            self.trips[*other].displaced += 1;
        }
        let bottlenecks: Vec<Bottleneck> = self
            .visits(slot, &way)
            .iter()
            .map(|visit| visit.bottleneck)
            .collect();
        self.timetable.book(slot, way.moves, way.moves_on);
        let trip = &mut self.trips[slot];
        trip.admitted
            .retain(|bottleneck| !bottlenecks.contains(bottleneck));
        trip.admitted.extend(bottlenecks);
        match aim {
            Aim::Errand(_) => {
                (trip.state, trip.queued_since) = (State::Travelling(self.timetable[slot].arrival()), None)
            }
            Aim::Aside if trip.stop().is_none() => (trip.state, trip.errand) = (State::Idle, None),
            _ => {}
        }
    }

    fn book_with_helpers(&mut self, seeker: &Seeker, aim: Aim, way: Way) -> Result<(), Failure> {
        let others = self.in_the_way(seeker, &way);
        let before = (!others.is_empty()).then(|| (self.timetable.clone(), self.trips.clone()));
        self.book(seeker.slot, aim, way, &others);
        let Some(before) = before else { return Ok(()) };
        self.work += self.timetable.size() / PER_LEG;
        let (mut booked, mut open) = (vec![seeker.slot], others.into_keys().collect::<VecDeque<_>>());
        while let Some(helper) = open.pop_front() {
            let more = (booked.len() + open.len() <= HELPERS).then(|| self.make_way(helper, &booked, &open));
            let Some(more) = more.flatten() else {
                (self.timetable, self.trips) = before;
                return Err(Failure::Crowded);
            };
            booked.push(helper);
            open.retain(|other| !more.contains_key(other));
            open.extend(more.into_keys());
        }
        self.estimate();
        Ok(())
    }

    /// Books a way for a robot that is in the way of those that are `booked`. Returns the robots that are in its own way.
    fn make_way(
        &mut self,
        slot: usize,
        booked: &[usize],
        open: &VecDeque<usize>,
    ) -> Option<SortedMap<usize, Yields>> {
        let mut seeker = self.seeker(slot, |other| {
            if booked.contains(&other) {
                Yields::Nothing
            } else {
                Yields::Place
            }
        });
        open.iter()
            .for_each(|other| seeker.yields[*other] = Yields::Place);
        let trip = &self.trips[slot];
        // A robot that had a way to its stop must get one again, or robots could take ways from each other for ever.
        let may_give_up = trip.aim() != Aim::Aside
            && !(matches!(trip.state, State::Travelling(_)) && trip.stop().is_some());
        for aim in [trip.aim()].into_iter().chain(may_give_up.then_some(Aim::Aside)) {
            for delay in DELAYS {
                // It may have to come out of a dead end before the others go in.
                let late = if delay > DELAYS[0] { booked } else { &[] };
                self.delay(&[late, &[slot]].concat(), delay);
                if let Some(way) = self.find(&seeker, aim, false, f64::INFINITY) {
                    let jumps_queue = |visit: &Visit| {
                        !self.trips[slot].admitted.contains(&visit.bottleneck)
                            && queue(visit.bottleneck, &self.trips).next().is_some()
                    };
                    if may_give_up
                        && matches!(aim, Aim::Errand(_))
                        && self.visits(slot, &way).iter().any(jumps_queue)
                    {
                        break;
                    }
                    let others = self.in_the_way(&seeker, &way);
                    self.book(slot, aim, way, &others);
                    return Some(others);
                }
            }
        }
        None
    }
}
