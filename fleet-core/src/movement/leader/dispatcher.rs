//! Decides which robots get a new way next, within a bound on work.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::booking::Action;
use super::jams::{self, Jams, Outcome};
use super::layout::Bottleneck;
use super::obstacles::Obstacles;
use super::parking;
use super::preparation::Prepared;
use super::robots::{Hindrance, Robots};
use super::roster::Roster;
use super::router::Router;
use super::spots::Spots;
use super::trip::{Aim, State, Trip, Visit};
use super::watch::{OVERDUE, Watch};
use crate::computation::{Lendable, Running, Stepwise};
use crate::context::Context;
use crate::ids::RobotId;
use crate::movement::kinds::{Build, Kinds};
use crate::movement::message::Intent;
use crate::movement::rules::Defect;
use crate::movement::table::Table;
use crate::planted::{self, Bug};
use crate::random::Random;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;

/// One step begins no search after this much work, in the router's unit. It looks for better ways only within a third of that.
const WORK: usize = 12_000;
/// A better way must save this many seconds, and the time of a stop.
const GAIN: f64 = 1.5;
/// On open floor it must save the time of this many stops. There is nearly always a slightly better way there, but the robots
/// that it crosses must then brake, and look for better ways in turn.
const STOPS_ON_OPEN_FLOOR: f64 = 15.0;
/// The most seconds until a robot that waits looks for a way again.
const REVIEW: f64 = 16.0;
/// A robot that stands within this many moves of a bottleneck waits for that bottleneck. Robots stand only where moves end, so a
/// queue is as many moves long on a coarse roadmap as on a fine one.
const CLOSE: usize = 12;

#[derive(Clone, Debug)]
pub(super) struct Dispatcher {
    pub(super) router: Router,
    pub(super) slots: SortedMap<RobotId, usize>,
    /// By slot.
    pub(super) watches: Vec<Watch>,
    jams: Jams,
    /// Prepares the roadmap for robots of a new size, or with new rights.
    preparing: Running<Stepwise<Prepared>>,
    /// What that has come to, until the next step takes it over.
    next_kinds: Option<Prepared>,
    steps: u64,
    /// How often planned moves have waited for each other in a circle, and were dropped.
    pub(super) circles: u64,
}

impl Dispatcher {
    pub(super) fn new(prepared: Prepared) -> Self {
        Dispatcher {
            router: Router::new(prepared.kinds, prepared.layout),
            slots: SortedMap::new(),
            watches: Vec::new(),
            jams: Jams::new(prepared.planner),
            preparing: Running::Idle,
            next_kinds: None,
            steps: 0,
            circles: 0,
        }
    }

    pub(super) const fn kinds(&self) -> &Arc<Kinds> {
        &self.router.kinds
    }

    /// Forgets all plans. "All stop at the end of their base" is always one to begin again from.
    pub(super) fn clear(&mut self) {
        self.router = Router::new(self.router.kinds.clone(), self.router.layout.clone());
        self.jams.clear();

        self.slots.clear();
        self.watches.clear();
    }

    pub(super) fn prepared(&self) -> Prepared {
        Prepared {
            kinds: self.router.kinds.clone(),
            layout: self.router.layout.clone(),
            planner: self.jams.planner().clone(),
        }
    }

    /// The fleet has robots of these `builds`, beside plain ones. Returns whether the kinds have changed.
    ///
    /// A preparation that has begun is always finished, or builds that change often could keep a robot waiting for ever.
    pub(super) fn follow_builds(&mut self, builds: SortedSet<Build>, cx: &mut Context<'_>) -> bool {
        if !self.awaits_kinds() && !self.kinds().are_for(&builds) {
            let preparation = Stepwise::new((self.prepared(), builds), Prepared::for_builds);
            self.preparing = Running::now(preparation, cx.now.time);
            self.prepare_kinds(cx);
        }
        let Some(prepared) = self.next_kinds.take() else {
            return false;
        };
        self.jams.set_planner(prepared.planner);
        (self.router.kinds, self.router.obstacles) = (prepared.kinds, Obstacles::default());
        self.router.forget_distances();
        true
    }

    pub(super) const fn awaits_kinds(&self) -> bool {
        !self.preparing.is_idle() || self.next_kinds.is_some()
    }

    /// Returns whether the preparation has ended with this slice.
    fn prepare_kinds(&mut self, cx: &mut Context<'_>) -> bool {
        let Some(preparation) = self.preparing.poll(cx.now.time, &mut cx.travel) else {
            return false;
        };
        self.next_kinds = preparation.into_result();
        true
    }

    /// Does the slices that are due between two steps. Returns whether the next step should come at once.
    pub(super) fn handle_timeout(&mut self, cx: &mut Context<'_>) -> bool {
        self.jams.compute(cx.now.time, &mut cx.travel);
        self.prepare_kinds(cx)
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        let kinds = self.preparing.due();
        kinds.into_iter().chain(self.jams.next_timeout()).min()
    }

    pub(super) fn computations(&mut self) -> [&mut dyn Lendable; 2] {
        [&mut self.preparing, self.jams.computation()]
    }

    /// Whether the timetable has moves for `robot` that it was not granted.
    pub(super) fn has_way(&self, robot: RobotId) -> bool {
        let next = self
            .slots
            .get(&robot)
            .and_then(|slot| self.router.timetable[*slot].next());
        next.is_some_and(|next| next.action == Action::Drive)
    }

    /// For how long `robot` has been in the queue of a bottleneck.
    pub(super) fn queued(&self, robot: RobotId, now: Time) -> Option<Duration> {
        let trip = &self.router.trips[*self.slots.get(&robot)?];
        let since = trip.awaited_bottleneck().and(trip.queued_since)?;
        Some(Duration::try_from_secs_f64(now.as_secs_f64() - since).unwrap_or_default())
    }

    /// If `robot` is on its way to work: the bottleneck in whose queue it is, or the passage or the stop that is close ahead.
    pub(super) fn bottleneck_ahead(&self, robot: RobotId) -> Option<Bottleneck> {
        let (slot, layout) = (*self.slots.get(&robot)?, &self.router.layout);
        let trip = &self.router.trips[slot];
        let stop = trip.stop().filter(|_| trip.can_drive)?.vertex;
        let here = trip.tip.vertex.map(|vertex| layout[vertex].bottleneck);
        let is_bottleneck = |vertex: &u32| match layout[*vertex].bottleneck {
            bottleneck @ Bottleneck::Passage(_) => Some(bottleneck) != here,
            _ => Some(*vertex) == stop,
        };
        let moves = self.router.timetable[slot].planned().take(CLOSE);
        let next = moves
            .filter_map(|planned| planned.step.end.vertex)
            .find(is_bottleneck);
        trip.awaited_bottleneck()
            .or(next.map(|vertex| layout[vertex].bottleneck))
    }

    /// Returns whether the bound on work has left something to do.
    pub(super) fn step(
        &mut self,
        (table, spots): (&Table, &Spots),
        robots: &mut Robots,
        roster: &Roster<'_>,
        cx: &Context<'_>,
    ) -> bool {
        (self.router.now, self.router.work, self.steps) = (cx.now.time.as_secs_f64(), 0, self.steps + 1);
        self.observe(table, robots, roster, cx);
        self.avoid(table, spots);
        let circle = self.router.estimate();
        if !circle.is_empty() {
            self.circles += 1;
            circle.into_iter().for_each(|slot| self.router.cancel(slot));
            self.router.estimate();
        }
        if let Some(Defect::Nonsense(until)) = self.kinds().rules.defect
            && self.steps <= until
        {
            self.plan_nonsense(self.steps == until);
            return false;
        }
        parking::send_idle_robots(&mut self.router, robots, cx.now.time);
        self.clear_places();
        self.route_the_due(false, robots);
        self.serve_bottlenecks(robots);
        self.route_the_due(true, robots);
        self.improve();
        let is_cut_short = self.router.work >= WORK;
        let has_jams = self.jams.resume(&mut self.router, cx.now.time);
        self.note_waits(table, robots, cx);
        let is_new = |trip: &Trip| trip.can_drive && trip.state == State::Unrouted(0);
        is_cut_short || has_jams || self.router.trips.iter().any(is_new)
    }

    fn observe(&mut self, table: &Table, robots: &Robots, roster: &Roster<'_>, cx: &Context<'_>) {
        let Dispatcher {
            router,
            slots,
            watches,
            ..
        } = self;
        let known = |robot: &RobotId| {
            table
                .bases
                .get(robot)
                .filter(|base| base.holds_floor())
                .zip(robots.get(robot))
        };
        slots.retain(|robot, slot| {
            if known(robot).is_none() {
                router.timetable.replace(*slot, Vec::new(), Vec::new(), false);
                *router.timetable.body(*slot) = Default::default();
                (router.trips[*slot], watches[*slot]) = (Trip::new(*robot), Watch::default());
            }
            known(robot).is_some()
        });
        for (robot, known) in robots.keys().filter_map(|robot| Some((*robot, known(robot)?))) {
            let slot = *slots.entry(robot).or_insert_with(|| {
                let free = router
                    .timetable
                    .all()
                    .position(|(_, booking)| booking.moves.is_empty());
                free.unwrap_or_else(|| {
                    router.timetable.add_slot();
                    router.trips.push(Trip::new(robot));
                    watches.push(Watch::default());
                    watches.len() - 1
                })
            });
            router.trips[slot].robot = robot;
            watches[slot].observe(slot, known, roster, router, cx);
            if watches[slot]
                .refused_since
                .take_if(|since| router.now - *since > OVERDUE)
                .is_some()
            {
                router.cancel(slot);
            }
        }
    }

    /// Cancels the ways that new obstacles bar.
    fn avoid(&mut self, table: &Table, spots: &Spots) {
        let router = &mut self.router;
        let bodies = self
            .slots
            .iter()
            .map(|(robot, slot)| (robot, router.timetable[*slot].body));
        let fixed = bodies
            .filter(|(_, body)| body.is_fixed)
            .map(|(robot, body)| (table.bases[robot].clone(), body.radius));
        if !router
            .obstacles
            .follow(table, spots, fixed.collect(), &router.kinds)
        {
            return;
        }
        router.forget_distances();
        for &slot in self.slots.values() {
            let booking = &router.timetable[slot];
            if booking
                .planned()
                .any(|planned| router.obstacles.bar(planned, booking.body.kind, &router.kinds))
            {
                router.cancel(slot);
            } else if let State::Unrouted(_) = router.trips[slot].state {
                router.trips[slot].lose_way();
            }
        }
    }

    /// Each robot that waits for another which has no plan to leave, with that one.
    fn stranded(&self) -> SortedSet<(usize, usize)> {
        let timetable = &self.router.timetable;
        let stays = |slot: usize, k: usize| {
            timetable[slot].body.is_fixed || (!timetable[slot].moves_on && timetable[slot].is_last(k))
        };
        timetable
            .waits()
            .filter(|(_, (other, k))| stays(*other, *k))
            .map(|(slot, (other, _))| (slot, other))
            .collect()
    }

    /// A robot that rests in the way of others needs a way. If it will not drive, they do.
    fn clear_places(&mut self) {
        for (slot, other) in self.stranded() {
            let router = &mut self.router;
            match router.timetable[other].body.is_fixed || router.timetable[other].plans(Action::Work) {
                true => router.cancel(slot),
                false => router.trips[other].lose_way(),
            }
        }
    }

    /// Routes the robots that need their first way, the nearest to its stop first. Or else routes those that are due `again`.
    fn route_the_due(&mut self, again: bool, robots: &mut Robots) {
        let now = self.router.now;
        let rank = |trip: &Trip| {
            let pause = match trip.state {
                State::Unrouted(failures) => f64::from(failures).min(REVIEW) / 2.0,
                State::Queued(..) => REVIEW,
                _ => return None,
            };
            (trip.can_drive && again == (pause > 0.0) && now >= trip.searched + pause)
                .then_some(OrderedFloat(if again { trip.searched } else { trip.to_go() }))
        };
        let mut due: Vec<_> = self
            .router
            .trips
            .iter()
            .zip(0..)
            .filter_map(|(trip, slot)| Some((rank(trip)?, slot)))
            .collect();
        due.order();
        for (_, slot) in due {
            // It may have got its way while it made way.
            if self.router.work < WORK && rank(&self.router.trips[slot]).is_some() {
                self.route(slot, robots);
            }
        }
    }

    fn route(&mut self, slot: usize, robots: &mut Robots) {
        self.router.trips[slot].searched = self.router.now;
        let is_routed = self.kinds().rules.defect != Some(Defect::Lame) && self.router.route(slot, None);
        let hindrance = if is_routed { None } else { self.help(slot) };
        if let Some(tracked) = robots.get_mut(&self.router.trips[slot].robot) {
            tracked.hindrance = hindrance;
        }
    }

    /// Does what can be done for a robot without a way. Returns why it has none, if that is known.
    fn help(&mut self, slot: usize) -> Option<Hindrance> {
        let (followers, router) = (self.stranded(), &mut self.router);
        let followers: Vec<usize> = followers
            .into_iter()
            .filter(|(_, other)| *other == slot)
            .map(|(it, _)| it)
            .collect();
        let (stop, trip) = (router.trips[slot].stop(), &mut router.trips[slot]);
        let failures = if let State::Unrouted(failures) = trip.state {
            failures
        } else {
            0
        };
        match stop {
            Some(_) => trip.state = State::Unrouted(failures.saturating_add(1)),
            None => (trip.state, trip.errand) = (State::Idle, None),
        }
        let taken = router.taken_stop(slot);
        if let Some(entrance) = taken {
            let (bottleneck, span) = (router.layout[entrance].bottleneck, [router.now; 2]);
            router.trips[slot].queue(Visit {
                bottleneck,
                entrance,
                convoy: None,
                span,
                waited: 0.0,
                needs: 0.0,
            });
        }
        let mut aims = taken.map(Aim::Wait).into_iter().chain([Aim::Aside]);
        if (failures == 0 || !followers.is_empty()) && !aims.any(|aim| router.route(slot, Some(aim))) {
            followers.into_iter().for_each(|follower| router.cancel(follower));
        }
        if router.is_cut_off(slot) {
            return Some(Hindrance::CutOff);
        }
        // One from a queue must use its turn at once.
        let is_due = failures > 0 || router.trips[slot].queued_since.is_some();
        let is_jammed = stop.is_some() && taken.is_none() && is_due && !planted::is(Bug::NoEscort);
        let outcome = is_jammed.then(|| self.jams.solve(slot, router));
        Some(if outcome == Some(Outcome::NoRoom) {
            Hindrance::NoRoom
        } else {
            Hindrance::NoWay
        })
    }

    fn serve_bottlenecks(&mut self, robots: &mut Robots) {
        let bottlenecks: SortedSet<Bottleneck> = self
            .router
            .trips
            .iter()
            .filter_map(Trip::awaited_bottleneck)
            .collect();
        for bottleneck in bottlenecks {
            let mut served = SortedSet::new();
            while self.router.work < WORK
                && let Some(slot) = self
                    .router
                    .next_at(bottleneck)
                    .filter(|slot| served.insert(*slot))
            {
                self.router.admit(slot);
                self.route(slot, robots);
            }
        }
    }

    /// Looks for better ways for the robots that are late, or have to wait.
    fn improve(&mut self) {
        let router = &mut self.router;
        let mut slots: Vec<usize> = (0..router.trips.len()).collect();
        slots.order_by_key(|slot| OrderedFloat(router.trips[*slot].searched));
        for slot in slots {
            let (trip, booking) = (&router.trips[slot], &router.timetable[slot]);
            let State::Travelling(promised) = trip.state else {
                continue;
            };
            let (arrival, age) = (booking.arrival(), router.now - trip.searched);
            let drives = booking
                .planned()
                .take_while(|planned| planned.action == Action::Drive);
            let free = booking.ready().max(router.now)
                + drives
                    .map(|planned| planned.timing.pause + planned.timing.takes())
                    .sum::<f64>();
            let gait = booking.body.gait;
            let stops = if gait.is_on_open_floor {
                STOPS_ON_OPEN_FLOOR
            } else {
                1.0
            };
            let latest = arrival - stops * gait.stop - GAIN;
            let is_due = age >= REVIEW / 2.0 || (age >= GAIN && arrival > promised + GAIN);
            if trip.can_drive && is_due && free < latest && router.work < WORK / 3 {
                (router.trips[slot].state, router.trips[slot].searched) =
                    (State::Travelling(arrival), router.now);
                router.improve(slot, latest);
            }
        }
    }

    /// Notes for people which robots get on, and for whom the others wait.
    fn note_waits(&mut self, table: &Table, robots: &mut Robots, cx: &Context<'_>) {
        let standing = robots
            .iter()
            .filter(|(_, tracked)| tracked.intent() == Intent::Stand);
        let standing: SortedSet<u32> = standing
            .filter_map(|(robot, _)| table.bases.get(robot)?.vertex())
            .collect();
        let makes_headway: Vec<bool> = self.router.trips.iter_mut().map(Trip::makes_headway).collect();
        let (router, mut visitors) = (&self.router, SortedMap::new());
        for (robot, &slot) in &self.slots {
            let Some(tracked) = robots.get_mut(robot) else {
                continue;
            };
            let (trip, watches) = (&router.trips[slot], &mut self.watches);
            let ahead = router
                .timetable
                .ahead_of(slot)
                .filter(|_| router.timetable[slot].granted == 0);
            let before = match trip.state {
                State::Queued(visit, _) => *visitors.entry(visit.bottleneck).or_insert_with(|| {
                    let slots = router
                        .bottlenecks()
                        .visitors(visit.bottleneck)
                        .into_iter()
                        .map(|(other, _)| other);
                    slots.max_by_key(|other| OrderedFloat(watches[*other].got_on))
                }),
                _ => None,
            };
            for other in ahead.into_iter().chain(before).filter(|_| trip.can_drive) {
                watches[slot].got_on = watches[slot].got_on.max(watches[other].got_on);
            }
            tracked.is_goal_taken = tracked.goal.is_some_and(|goal| standing.contains(&goal));
            if !matches!(trip.state, State::Unrouted(_)) {
                tracked.hindrance = before
                    .or(ahead)
                    .map(|other| Hindrance::Behind(router.trips[other].robot));
            }
            if tracked.goal.is_some() && makes_headway[slot] {
                tracked.note_progress(watches[slot].got_on, cx.now.time);
            }
        }
    }

    /// Proposes any lanes, to show that the promises do not rest on the planner. The last such step only cancels them.
    fn plan_nonsense(&mut self, is_last: bool) {
        let (router, mut random) = (&mut self.router, Random::new(self.steps));
        for &slot in self.slots.values() {
            router.cancel(slot);
            let roadmap = &router.kinds.rules.roadmap;
            let lanes = router.trips[slot]
                .tip
                .vertex
                .map_or(&[][..], |vertex| roadmap.lanes_from(vertex));
            let any = random.below(roadmap.lane_count()) as u32;
            let lane = lanes
                .get(random.below(8 * lanes.len() + 1) / 8)
                .copied()
                .unwrap_or(any);
            if !is_last {
                jams::book(slot, &[(slot, lane)], router);
                router.timetable.forget_order(slot);
            }
        }
    }
}
