//! Gets a robot to its goal for which the timetable has no way, because several robots must move in turn.
//!
//! The planner that works in lockstep finds such moves wherever the roadmap has room, which is what T3 rests on. It begins
//! where all bookings end, so its moves can follow them. Each zone for one robot is a single vertex to it.

mod booking;
mod search;

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;

pub(super) use self::booking::{Outcome, book};
use self::search::{Jam, Piece, Search};
use super::router::{LEG, Router};
use super::trip::State;
use crate::computation::{Computation, Lendable, Running};
use crate::movement::kinds::Kinds;
use crate::movement::planner::Planner;
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::travel::HeldUp;

/// The most searches that wait for their next share. Any other must begin again later.
const MOST_OPEN: usize = 16;
/// Most long searches fail, so in the long run they get only this much work together. They may spend that of `CREDIT`
/// seconds in advance, which lets a rare one end soon.
const WORK_A_SECOND: f64 = 6_000.0;
const CREDIT: f64 = 24.0;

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
        let mut search = Search::new(jam, planner, &kinds);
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
        let slot = search.jam.aim().0.slot;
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

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::search::SHARE;
    use super::*;
    use crate::computation::at_once;
    use crate::ids::RobotId;
    use crate::movement::leader::booking::Action;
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
            let (mut router, jams) = router(&[2, 0], 22);
            let jam = Jam::of(0, &router).unwrap();
            let roadmap = &router.kinds.rules.roadmap;
            let lane = |from: u32| {
                roadmap
                    .lanes_from(from)
                    .iter()
                    .find(|it| roadmap.lane(**it).to == from + 5)
            };
            let mut search = Search::new(jam, &mut Planner::clone(jams.planner()), &router.kinds);
            search.lanes = [2, 7, 12, 17].map(|from| (0, *lane(from).unwrap())).into();
            put(1, other, &mut router);
            search.book(&mut router);
            router.timetable[0].end().unwrap().vertex
        };
        assert_eq!([29, 17, 7].map(end_after), [22, 12, 2].map(Some));
    }
}
