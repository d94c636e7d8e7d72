//! Gets a robot to its goal for which the timetable has no way, because several robots must move in turn.
//!
//! The planner that works in lockstep finds such moves wherever the roadmap has room, which is what T3 rests on. It begins
//! where all bookings end, so its moves can follow them. Each zone for one robot is a single vertex to it.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::booking::{Action, Move};
use super::layout::Gate;
use super::router::{LEG, Router};
use super::trip::State;
use crate::computation::{Computation, Lendable, Running};
use crate::ids::scramble;
use crate::movement::kinds::Kinds;
use crate::movement::planner::{Aim, Bars, Heading, Mover, Planner};
use crate::movement::roadmap::Floor;

use crate::movement::table::{Base, Step};
use crate::sorted::{Sort, SortedMap};
use crate::time::Time;
use crate::travel::HeldUp;

/// The most steps of the planner in one search, times the robots that it moves.
const MOST: usize = 20_000;
/// A search is interrupted after this much work, in the router's unit, so that the leader does not fall silent.
const SHARE: usize = 6_000;
/// That unit is as much as this many of the planner's.
const WINDOWS_A_LEG: usize = 56;
/// The most searches that wait for their next share. Any other must begin again later.
const MOST_OPEN: usize = 16;
/// Most long searches fail, so in the long run they get only this much work together. They may spend that of `CREDIT`
/// seconds in advance, which lets a rare one end soon.
const WORK_A_SECOND: f64 = 6_000.0;
const CREDIT: f64 = 24.0;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Booked,
    /// No moves get the robot past the others.
    NoRoom,
    NotNow,
}

/// A robot that the planner moves.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Piece {
    slot: usize,
    vertex: u32,
    kind: u8,
}

impl Piece {
    fn is_barred(&self, lane: u32, barred: &Bars, kinds: &Kinds) -> bool {
        kinds.mix.is_shut(lane, self.kind) || barred.has(lane, kinds.mix.size(self.kind))
    }
}

/// All that a search begins with.
#[derive(Clone, PartialEq, Debug)]
struct Jam {
    /// The first one wants to get to the goal.
    pieces: Vec<Piece>,
    barred: Bars,
    goal: u32,
}

impl Jam {
    /// `None` if the robot in `slot` has no goal, or cannot be moved.
    fn of(slot: usize, router: &Router) -> Option<Self> {
        let (goal, (pieces, barred)) = (router.trips[slot].stop()?.vertex?, pieces(slot, router));
        (pieces.first()?.slot == slot).then_some(Jam { pieces, barred, goal })
    }

    /// The robot that wants to get to the goal, and that goal.
    fn aim(&self) -> (Piece, u32) {
        (self.pieces[0], self.goal)
    }

    fn fingerprint(&self) -> u64 {
        let pieces = self.pieces.iter().map(|piece| (piece.vertex, piece.kind));
        let all = pieces
            .chain([(self.goal, u8::MAX)])
            .chain(self.barred.all().iter().copied());
        digest(all.map(|(number, kind)| u64::from(number) << 8 | u64::from(kind)))
    }

    /// How many of these moves the pieces can make, one after the other.
    fn possible(mut self, lanes: &[(usize, u32)], kinds: &Kinds) -> usize {
        let (zones, mix) = (&kinds.zones, &kinds.mix);
        let make = |&(slot, lane): &(usize, u32)| {
            let ends = kinds.rules.roadmap.lane(lane);
            let k = self
                .pieces
                .iter()
                .position(|it| (it.slot, it.vertex) == (slot, ends.from))?;
            let own = self.pieces[k];
            let is_in_the_way = |other: &Piece| {
                let (hub, roadmap) = (
                    zones.hub(other.vertex),
                    mix.between(mix.size(own.kind), mix.size(other.kind)),
                );
                let near = roadmap.conflicts(Floor::Lane(lane));
                other.slot != slot && (hub == zones.hub(ends.to) || near.contains(&Floor::Vertex(hub)))
            };
            let is_free = !own.is_barred(lane, &self.barred, kinds) && !self.pieces.iter().any(is_in_the_way);
            is_free.then(|| self.pieces[k].vertex = ends.to)
        };
        lanes.iter().map_while(make).count()
    }
}

/// A search for the moves that solve a jam. It can be interrupted after each step of the planner.
#[derive(Clone, Debug)]
struct Search {
    jam: Jam,
    /// The pieces after the moves so far, and the slots and lanes of those moves, in order.
    pieces: Vec<Piece>,
    lanes: Vec<(usize, u32)>,
    /// How many moves have led to each placing of the pieces.
    seen: SortedMap<u64, usize>,
    /// The robot's least cost to its goal, and how many moves have brought it there.
    best: (u32, usize),
    steps_left: usize,
}

/// An interrupted search, with a planner of its own. As a computation, it does its next share.
#[derive(Clone, Debug)]
struct Share {
    search: Search,
    planner: Planner,
    kinds: Arc<Kinds>,
    /// The work of the last share, and how the search has ended in it.
    work: usize,
    end: Option<Result<(), Outcome>>,
}

impl Computation for Share {
    fn advance(&mut self, travel: &mut HeldUp<'_>) -> bool {
        (self.work, self.end) = self.search.advance(&mut self.planner, &self.kinds);
        travel.charge(LEG * self.work as u32);
        true
    }
}

#[derive(Clone, Debug)]
pub(super) struct Jams {
    planner: Arc<Planner>,
    /// The searches that were interrupted, in the order of their turns.
    open: VecDeque<Box<Share>>,
    /// The search whose turn it is, and its [aim](Jam::aim).
    running: Running<Share>,
    running_for: Option<(Piece, u32)>,
    /// The time by which their work so far is paid off.
    paid_off: f64,
    /// By slot: the fingerprint and the goal of the robot's last search, if that has failed, and how.
    failed: SortedMap<usize, (u64, u32, Outcome)>,
}

impl Jams {
    pub(super) const fn new(planner: Arc<Planner>) -> Self {
        Jams {
            planner,
            open: VecDeque::new(),
            running: Running::Idle,
            running_for: None,
            paid_off: 0.0,
            failed: SortedMap::new(),
        }
    }

    pub(super) const fn planner(&self) -> &Arc<Planner> {
        &self.planner
    }

    /// The fleet has other kinds of robots now, and `planner` knows them.
    pub(super) fn set_planner(&mut self, planner: Arc<Planner>) {
        self.clear();
        self.planner = planner;
    }

    /// Begins a search for the robot in `slot`, unless it has one, or the same has failed before.
    pub(super) fn solve(&mut self, slot: usize, router: &mut Router) -> Outcome {
        let (kinds, Some(jam)) = (router.kinds.clone(), Jam::of(slot, router)) else {
            return Outcome::NotNow;
        };
        // The moves are of no use if they begin elsewhere.
        self.retain(|aim| aim.0.slot != slot || aim == jam.aim());
        let failed = self.failed.get(&slot).filter(|(_, goal, _)| *goal == jam.goal);
        let known = failed.map_or(Outcome::NotNow, |(.., outcome)| *outcome);
        let mut aims = self
            .open
            .iter()
            .map(|share| share.search.jam.aim())
            .chain(self.running_for);
        if aims.any(|aim| aim == jam.aim()) || failed.is_some_and(|(print, ..)| *print == jam.fingerprint()) {
            return known;
        }
        let planner = Arc::make_mut(&mut self.planner);
        planner.begin_anew(&with_spoilt_zones(&jam.barred, &kinds));
        let mut search = Search {
            pieces: jam.pieces.clone(),
            lanes: Vec::new(),
            seen: SortedMap::new(),
            best: (u32::MAX, 0),
            steps_left: (MOST / jam.pieces.len()).min(64 * kinds.rules.roadmap.vertex_count()),
            jam,
        };
        let (work, end) = search.advance(planner, &kinds);
        router.work += work;
        if let Some(end) = end {
            return self.conclude(search, end, router);
        }
        if self.open.len() < MOST_OPEN {
            self.open.push_back(Box::new(Share {
                search,
                planner: planner.clone(),
                kinds,
                work,
                end,
            }));
        }
        known
    }

    /// Takes the result of the last share, and begins the next one. Returns whether a share is being computed.
    pub(super) fn resume(&mut self, router: &mut Router, now: Time) -> bool {
        self.retain(|(piece, goal)| {
            let trip = &router.trips[piece.slot];
            matches!(trip.state, State::Unrouted(_) | State::Queued(..))
                && trip.stop().is_some_and(|stop| stop.vertex == Some(goal))
        });
        if let Some(share) = self.running.take_result() {
            self.paid_off = self.paid_off.max(router.now) + share.work as f64 / WORK_A_SECOND;
            match share.end {
                Some(end) => _ = self.conclude(share.search, end, router),
                None => self.open.push_back(share),
            }
        }
        if self.running.is_idle() {
            self.running_for = None;
            if self.paid_off <= router.now + CREDIT
                && let Some(share) = self.open.pop_front()
            {
                self.running_for = Some(share.search.jam.aim());
                self.running = Running::next(share, now);
            }
        }
        !self.running.is_idle()
    }

    /// Does the share that is due. Its result waits for the next step, because only then is the timetable up to date.
    pub(super) fn compute(&mut self, now: Time, travel: &mut HeldUp<'_>) {
        self.running.advance(now, travel);
    }

    pub(super) const fn next_timeout(&self) -> Option<Time> {
        if self.running.is_done() {
            None
        } else {
            self.running.due()
        }
    }

    pub(super) fn computation(&mut self) -> &mut dyn Lendable {
        &mut self.running
    }

    /// Forgets the robots, whose slots others will get.
    pub(super) fn clear(&mut self) {
        self.retain(|_| false);
        self.failed.clear();
    }

    /// Drops the searches whose [aims](Jam::aim) are not wanted any more.
    fn retain(&mut self, is_wanted: impl Fn((Piece, u32)) -> bool) {
        self.open.retain(|share| is_wanted(share.search.jam.aim()));
        if self.running_for.take_if(|aim| !is_wanted(*aim)).is_some() {
            self.running = Running::Idle;
        }
    }

    /// Books the moves of a search that has ended, or notes that it has found none.
    fn conclude(&mut self, mut search: Search, end: Result<(), Outcome>, router: &mut Router) -> Outcome {
        let slot = search.jam.pieces[0].slot;
        match end {
            Ok(()) => {
                self.failed.remove(&slot);
                search.book(router)
            }
            Err(outcome) => {
                self.failed
                    .insert(slot, (search.jam.fingerprint(), search.jam.goal, outcome));
                outcome
            }
        }
    }
}

/// The robots that can be moved, the one in `slot` first, and the lanes that none of them may take.
fn pieces(slot: usize, router: &Router) -> (Vec<Piece>, Bars) {
    let (kinds, timetable, mix) = (&router.kinds, &router.timetable, &router.kinds.mix);
    let (mut pieces, mut barred) = (Vec::<Piece>::new(), router.obstacles.with_robots.all().to_vec());
    let mut is_awaited = alloc::vec![false; router.trips.len()];
    timetable
        .waits()
        .for_each(|(_, (other, k))| is_awaited[other] |= timetable[other].is_last(k));
    let others = (0..router.trips.len()).filter(|other| *other != slot && !timetable[*other].moves_on);
    for slot in [slot].into_iter().chain(others) {
        let (booking, kind) = (&timetable[slot], timetable[slot].body.kind);
        let Some(end) = booking.end() else { continue };
        let is_apart = |vertex: &u32| {
            pieces.iter().all(|other| {
                let [own, its] = [*vertex, other.vertex].map(|it| Floor::Vertex(kinds.zones.hub(it)));
                own != its
                    && mix
                        .between(mix.size(kind), mix.size(other.kind))
                        .conflicts(own)
                        .binary_search(&its)
                        .is_err()
            })
        };
        let can_move = router.trips[slot].can_drive && !is_awaited[slot] && !booking.plans(Action::Work);
        match end
            .on_vertex(&kinds.rules.roadmap)
            .filter(|vertex| can_move && is_apart(vertex))
        {
            Some(vertex) => pieces.push(Piece { slot, vertex, kind }),
            None => barred.extend(kinds.lanes_held(
                &Base {
                    start: Some(end),
                    first: 1,
                    ..Base::default()
                },
                booking.body.radius,
            )),
        }
    }
    (pieces, Bars::new(barred))
}

impl Search {
    /// Goes on for a share of work, and returns that work. If the search has ended, it also returns whether it has found moves.
    fn advance(&mut self, planner: &mut Planner, kinds: &Kinds) -> (usize, Option<Result<(), Outcome>>) {
        let mut work = 0;
        while self.steps_left > 0 {
            if work >= SHARE {
                return (work, None);
            }
            let result = self.step(planner, kinds);
            work += planner.take_work().div_ceil(WINDOWS_A_LEG);
            if result != Ok(false) {
                return (work, Some(result.map(drop)));
            }
        }
        self.lanes.truncate(self.best.1);
        (
            work,
            Some(if self.lanes.is_empty() {
                Err(Outcome::NotNow)
            } else {
                Ok(())
            }),
        )
    }

    /// Moves all pieces by one step. Returns whether the first one is at its goal.
    fn step(&mut self, planner: &mut Planner, kinds: &Kinds) -> Result<bool, Outcome> {
        let Search {
            jam: Jam { barred, goal, .. },
            pieces,
            lanes,
            seen,
            best,
            steps_left,
        } = self;
        let (roadmap, zones, goal) = (&kinds.rules.roadmap, &kinds.zones, *goal);
        let across = |piece: &Piece, to: u32| {
            let is_barred = |lane| piece.is_barred(lane, barred, kinds);
            zones.across(roadmap, [piece.vertex, to], &is_barred)
        };
        *steps_left -= 1;
        // Moves that only lead back to where all robots were before are left out.
        let places = digest(pieces.iter().map(|piece| u64::from(piece.vertex)));
        let count = *seen.entry(places).or_insert(lanes.len());
        if count < lanes.len() {
            lanes.truncate(count);
            seen.retain(|_, later| *later <= count);
        }
        if zones.hub(pieces[0].vertex) == zones.hub(goal) {
            lanes.extend(
                across(&pieces[0], goal)
                    .ok_or(Outcome::NotNow)?
                    .into_iter()
                    .map(|lane| (pieces[0].slot, lane)),
            );
            return Ok(true);
        }
        let (mut movers, mut out_of_reach) = (Vec::new(), Vec::new());
        for piece in &*pieces {
            let (hub, aim) = (
                zones.hub(piece.vertex),
                if movers.is_empty() {
                    Aim::Goal(zones.hub(goal))
                } else {
                    Aim::Idle
                },
            );
            movers.push(Mover {
                kind: piece.kind,
                ..Mover::new(hub, Heading::East, aim)
            });
            let exits = zones
                .planned
                .lanes_from(hub)
                .iter()
                .filter(|_| zones.contain(hub));
            out_of_reach.extend(
                exits
                    .filter(|lane| across(piece, roadmap.lane(**lane).from).is_none())
                    .map(|lane| (*lane, 0)),
            );
        }
        planner.keep_clear(Bars::new(out_of_reach));
        let moves = planner.step(&movers).map_err(|_| Outcome::NotNow)?;
        if moves[0].lacks_room() {
            return Err(Outcome::NoRoom);
        }
        *best = (*best).min((moves[0].to_go.ok_or(Outcome::NotNow)?, lanes.len()));
        for (piece, lane) in pieces
            .iter_mut()
            .zip(moves)
            .filter_map(|(piece, step)| Some((piece, step.lane()?)))
        {
            let inside = across(piece, roadmap.lane(lane).from).ok_or(Outcome::NotNow)?;
            lanes.extend(inside.into_iter().chain([lane]).map(|lane| (piece.slot, lane)));
            piece.vertex = roadmap.lane(lane).to;
        }
        Ok(false)
    }

    /// Books the moves as far as they are still possible, since other robots may have driven on during the search.
    fn book(&mut self, router: &mut Router) -> Outcome {
        let slot = self.jam.pieces[0].slot;
        let Some(present) = Jam::of(slot, router) else {
            return Outcome::NotNow;
        };
        if present != self.jam {
            self.lanes.truncate(present.possible(&self.lanes, &router.kinds));
            if self.lanes.is_empty() {
                return Outcome::NotNow;
            }
        }
        book(slot, &self.lanes, router)
    }
}

fn digest(numbers: impl Iterator<Item = u64>) -> u64 {
    numbers.fold(0, |sum, number| scramble(sum ^ number).wrapping_add(1))
}

/// The planner does not see the lanes within a zone. No robot may enter one that it might not get across.
fn with_spoilt_zones(barred: &Bars, kinds: &Kinds) -> Bars {
    let (planned, mut closed) = (&kinds.zones.planned, barred.all().to_vec());
    for &(lane, size) in barred
        .all()
        .iter()
        .filter(|(lane, _)| planned.lane(*lane).from == planned.lane(*lane).to)
    {
        closed.extend(
            planned
                .lanes_to(planned.lane(lane).to)
                .iter()
                .map(|entrance| (*entrance, size)),
        );
    }
    Bars::new(closed)
}

/// Books `lanes` one by one, after all other moves. The next estimate lets those overlap in time that do not touch.
pub(super) fn book(slot: usize, lanes: &[(usize, u32)], router: &mut Router) -> Outcome {
    let (kinds, timetable) = (router.kinds.clone(), &router.timetable);
    let (roadmap, zones) = (&kinds.rules.roadmap, &kinds.zones);
    let ends = timetable
        .all()
        .filter_map(|(_, booking)| booking.moves.back().map(|rest| OrderedFloat(rest.end())));
    let mut time = ends.max().map_or(router.now, |end| end.0);
    let drives = |slot: usize| {
        Vec::from_iter(
            timetable[slot]
                .planned()
                .filter(|it| it.action == Action::Drive)
                .cloned(),
        )
    };
    let mut ways = SortedMap::from_iter([(slot, drives(slot))]);
    for &(slot, lane) in lanes {
        let (way, body) = (
            ways.entry(slot).or_insert_with(|| drives(slot)),
            &timetable[slot].body,
        );
        let before = way.last().map_or(body.direction, Move::last_direction);
        let (timing, _) = body.gait.on_lane(before, lane, roadmap);
        time += 1.0;
        way.push(
            Move::drive(
                roadmap.point(roadmap.lane(lane).from),
                Step::along(lane, roadmap),
                body.radius,
                zones,
            )
            .timed(time, timing),
        );
    }
    if overfills_a_zone(&ways, router) {
        return Outcome::NotNow;
    }
    for (mover, mut way) in ways {
        let (trip, booking) = (&mut router.trips[mover], &router.timetable[mover]);
        let end = way.last().map_or(trip.tip, |last| last.step.end);
        let work = trip
            .errand
            .filter(|errand| errand.stop == end && mover == slot)
            .and_then(|errand| errand.work);
        if let Some(work) = work.filter(|work| work.dock == 0.0) {
            let timing = booking.body.gait.standing(work.seconds.unwrap_or(0.0));
            way.push(Move::stand(Action::Work, end, booking.body.radius, zones).timed(time + 1.0, timing));
            (trip.state, trip.queued_since) = (State::Travelling(router.now), None);
        }
        way.push(booking.rest(end, time + 1.0, zones));
        router.timetable.book(mover, way, false);
    }
    router.estimate();
    Outcome::Booked
}

fn overfills_a_zone(ways: &SortedMap<usize, Vec<Move>>, router: &Router) -> bool {
    let mut shared = (0..)
        .zip(&router.kinds.zones.all)
        .filter(|(_, zone)| zone.is_shared());
    shared.any(|(number, zone)| {
        let mut users: Vec<usize> = router
            .gates()
            .visitors(Gate::Zone(number))
            .into_iter()
            .map(|(slot, _)| slot)
            .collect();
        let most = zone.capacity.max(users.len());
        users.extend(
            ways.iter()
                .filter(|(_, way)| way.iter().any(|it| it.zones.contains(&(number, false))))
                .map(|(slot, _)| *slot),
        );
        users.order();
        users.dedup();
        users.len() > most
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::computation::at_once;
    use crate::ids::RobotId;
    use crate::movement::leader::preparation::Prepared;
    use crate::movement::leader::trip::{Errand, Trip, Work};
    use crate::movement::table::Position;

    use crate::movement::{Roadmap, Rules};
    use crate::place::Point;
    use crate::travel::{AT_ONCE, Euclidean, Meter, RoadMapSpec};

    /// The vertices of a spur behind a hall of 6 by 5. Robots leave `BAY` only over `STATION`, and that only past `BAY`.
    const BAY: u32 = 31;
    const STATION: u32 = 32;

    /// Robots stand on these vertices, and the first one wants to get to `goal`.
    fn router(vertices: &[u32], goal: u32) -> (Router, Jams) {
        let mut spec = RoadMapSpec::default();
        for k in 0..30 {
            spec.vertex(Point::new(f64::from(k / 5), f64::from(k % 5)));
            (k >= 5).then(|| spec.two_way(k - 5, k, 1.0));
            (k % 5 > 0).then(|| spec.two_way(k - 1, k, 1.0));
        }
        let [mouth, ..] = [6.0, 7.0, 8.0].map(|x| spec.vertex(Point::new(x, 2.0)));
        spec.two_way(27, mouth, 1.0);
        spec.one_way(mouth, BAY, 1.0);
        spec.two_way(BAY, STATION, 1.0);
        spec.one_way(STATION, mouth, 2.0);
        let rules = Rules::new(Roadmap::of_roads(&spec, 0.4).unwrap(), 0.1).unwrap();
        let prepared = at_once(Prepared::new((rules, Vec::new()))).unwrap();
        let (kinds, mut router) = (
            prepared.kinds.clone(),
            Router::new(prepared.kinds, prepared.layout),
        );
        for (slot, vertex) in vertices.iter().enumerate() {
            router.timetable.add_slot();
            let body = router.timetable.body(slot);
            (body.radius, body.gait.speed) = (0.4, 1.0);
            router.trips.push(Trip::new(RobotId::from_u128(slot as u128)));
            put(slot, *vertex, &mut router);
        }
        router.trips[0].begin(Some(Errand {
            stop: Position::of(goal, &kinds.rules.roadmap),
            work: Some(Work {
                seconds: Some(1.0),
                dock: 0.0,
                then: None,
            }),
        }));
        (router, Jams::new(prepared.planner))
    }

    fn put(slot: usize, vertex: u32, router: &mut Router) {
        let trip = &mut router.trips[slot];
        (trip.tip, trip.can_drive) = (Position::of(vertex, &router.kinds.rules.roadmap), true);
        router.cancel(slot);
    }

    /// The work of one step of the leader, a second after the last, in which the first robot asks for help.
    fn step(jams: &mut Jams, router: &mut Router) -> usize {
        (router.now, router.work) = (router.now + 1.0, 0);
        let mut meter = Meter::default();
        jams.resume(router, Time::ZERO);
        jams.compute(
            Time::ZERO + AT_ONCE,
            &mut HeldUp::new(&mut Euclidean, &mut meter, None),
        );
        if router.trips[0].state == State::Unrouted(0) {
            jams.solve(0, router);
        }
        router.work + meter.total().div_duration_f64(LEG) as usize
    }

    #[test]
    fn a_jam_without_a_way_out_is_searched_in_shares_and_only_once() {
        let (mut router, mut jams) = router(&[27, BAY, STATION, 0, 4, 7, 10, 14, 17, 21, 23], STATION);

        let work = Vec::from_iter((0..400).map(|_| step(&mut jams, &mut router)));
        assert!(work.iter().all(|work| *work < 4 * SHARE), "{work:?}");
        assert!(work.iter().sum::<usize>() > 6 * SHARE, "{work:?}");
        assert_eq!(work[390..], [0; 10]);

        // People clear the spur, so it is worth another search.
        put(1, 1, &mut router);
        put(2, 3, &mut router);
        step(&mut jams, &mut router);
        assert!(router.timetable[0].plans(Action::Work));
    }

    #[test]
    fn late_moves_are_booked_up_to_a_robot_that_has_come_into_their_way() {
        let end_after = |other: u32| {
            let (mut router, _) = router(&[2, 0], 22);
            let jam = Jam::of(0, &router).unwrap();
            let roadmap = &router.kinds.rules.roadmap;
            let lane = |from: u32| {
                roadmap
                    .lanes_from(from)
                    .iter()
                    .find(|it| roadmap.lane(**it).to == from + 5)
            };
            let mut search = Search {
                pieces: Vec::new(),
                lanes: [2, 7, 12, 17].map(|from| (0, *lane(from).unwrap())).into(),
                seen: SortedMap::new(),
                best: (0, 4),
                steps_left: 0,
                jam,
            };
            put(1, other, &mut router);
            search.book(&mut router);
            router.timetable[0].end().unwrap().vertex
        };
        assert_eq!([29, 17, 7].map(end_after), [22, 12, 2].map(Some));
    }
}
