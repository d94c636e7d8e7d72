//! Keeps a robot's booking and state true to its reports, and learns how long its body needs.

use alloc::vec;
use alloc::vec::Vec;

use super::booking::{Action, Move};
use super::robots::Tracked;
use super::roster::Roster;
use super::router::Router;
use super::timetable::LATER;
use super::trip::{Errand, State, Work};
use crate::context::Context;
use crate::movement::footprint::metres;
use crate::movement::message::Intent;
use crate::movement::roadmap::is_on;
use crate::movement::table::{Base, Step};
use crate::place::Point;
use crate::task::Priority;

/// Others wait this many seconds for a robot that is overdue, and three times as long at a door or a lift.
pub(super) const OVERDUE: f64 = 10.0;
/// Nobody is planned after work that takes more seconds.
const LONG_WORK: f64 = 120.0;
/// A robot often gets its next task within this many seconds after the last.
const BETWEEN_TASKS: f64 = 1.0;

/// A straight drive that has had all its grants in time.
#[derive(Clone, Copy, Debug)]
struct Run {
    angle: f64,
    /// When the moves so far would have ended without the stop and the turn.
    due: f64,
}

#[derive(Clone, Default, Debug)]
pub(super) struct Watch {
    /// The number, ticket and radius of the base that the booking follows, and the number of its first step.
    claim: Option<[u32; 3]>,
    first: u32,
    run: Option<Run>,
    /// Since when it does not drive although it should.
    held_since: Option<f64>,
    /// By how many seconds its work takes longer than its tasks say.
    overrun: f64,
    /// When it last got on, or a robot did that it waits for.
    pub(super) got_on: f64,
    /// Since when the table refuses the move whose turn it is.
    pub(super) refused_since: Option<f64>,
}

impl Watch {
    /// Makes the granted moves of the booking those of `base`.
    pub(super) fn follow(&mut self, slot: usize, (base, tracked): (&Base, &Tracked), router: &mut Router) {
        let Some(tip) = base.tip() else { return };
        let (claim, radius) = (
            Some([base.number, base.ticket, base.radius]),
            tracked.planned_radius(base, &router.kinds),
        );
        let booking = &router.timetable[slot];
        let is_same = claim == self.claim
            && base.first >= self.first
            && base.last() == self.first.saturating_add(booking.granted as u32)
            && (tip.point, radius) == (router.trips[slot].tip.point, booking.body.radius);
        router.trips[slot].tip = tip;
        match is_same {
            true => {
                (self.first..base.first).for_each(|_| self.pass(slot, tracked.set_out.as_secs_f64(), router))
            }
            false => self.book_base(slot, (base, tracked), router),
        }
        (self.claim, self.first) = (claim, base.first);
    }

    /// The robot sets out from a stand.
    pub(super) fn set_out(&mut self, first: &Move, now: f64) {
        self.run = Some(Run {
            angle: first.timing.angle,
            due: now,
        });
    }

    fn pass(&mut self, slot: usize, time: f64, router: &mut Router) {
        let Some(driven) = router.timetable.pass(slot) else {
            return;
        };
        if let Some(vertex) = driven.step.end.vertex {
            let line = [driven.from, driven.step.end.point];
            router
                .sides
                .note(line, vertex, router.now, &router.kinds.rules.roadmap);
        }
        let booking = &router.timetable[slot];
        let stops_before = |next: &Move| next.action != Action::Drive || next.timing.angle > 0.0;
        let has_stopped = stops_before(&booking.moves[0]);
        let is_unhindered = booking.granted >= 2 || booking.moves.range(..=booking.granted).any(stops_before);
        let is_plain = driven.step.bends.is_empty() && driven.zones.is_empty();
        let run = self
            .run
            .take()
            .filter(|_| is_plain && is_unhindered)
            .map(|run| Run {
                due: run.due + driven.timing.driving,
                ..run
            });
        match has_stopped {
            true if booking.granted > 0 => self.set_out(&booking.moves[0], time),
            true => {}
            false => self.run = run,
        }
        let body = router.timetable.body(slot);
        if let Some(run) = run.filter(|_| has_stopped) {
            body.gait.learn(run.angle, time - run.due);
        }
        body.set_out = match has_stopped {
            true => time,
            false => time - body.gait.stop / 2.0,
        };
        if router.trips[slot].note_step(driven.step.end.point) {
            self.got_on = time;
        }
    }

    /// Books the steps of a base that has changed. The planned moves stay if the robot is still on its way.
    fn book_base(&mut self, slot: usize, (base, tracked): (&Base, &Tracked), router: &mut Router) {
        let (kinds, booking, tip) = (
            router.kinds.clone(),
            &router.timetable[slot],
            router.trips[slot].tip,
        );
        let (mut body, moves_on) = (booking.body, booking.moves_on);
        body.radius = tracked.planned_radius(base, &kinds);
        let is_under = |it: &Move| {
            it.step.bends.is_empty()
                && !it.step.by_lift
                && is_on(tip.point, [it.from, it.step.end.point], 1e-7)
        };
        let mut known = booking.moves.iter().take(if body.radius == booking.body.radius {
            booking.granted + 1
        } else {
            0
        });
        let next = known.clone().rposition(|it| it.from == tip.point);
        let next = next.or_else(|| known.position(is_under).filter(|k| *k < booking.granted));
        let mut planned: Vec<Move> = next
            .into_iter()
            .flat_map(|next| booking.moves.range(next..))
            .cloned()
            .collect();
        if let Some(first) = planned.first_mut().filter(|first| first.from != tip.point) {
            *first = Move::drive(
                tip.point,
                Step::straight_to(first.step.end),
                body.radius,
                &kinds.zones,
            )
            .timed(first.start, first.timing);
        }
        let (mut granted, mut from) = (Vec::new(), base.start.unwrap_or(tip).point);
        for step in &base.steps {
            let radius = body.radius.max(base.radius() + metres(step.leeway));
            let mut drive = Move::drive(from, step.clone(), radius, &kinds.zones);
            let metres = step.lane.map_or(drive.metres(), |lane| {
                kinds.rules.roadmap.lane(lane).length_at(body.gait.speed)
            });
            (drive.timing, body.direction) = body.gait.along(body.direction, step.lines(from), metres);
            granted.push(drive);
            from = step.end.point;
        }
        (body.set_out, self.run, self.refused_since) = (router.now, None, None);
        *router.timetable.body(slot) = body;
        if next.is_none() {
            planned.push(router.timetable[slot].rest(tip, router.now, &kinds.zones));
            router.trips[slot].lose_way();
        }
        router
            .timetable
            .replace(slot, granted, planned, moves_on && next.is_some());
    }

    /// Finds the robot's state from its latest report.
    pub(super) fn observe(
        &mut self,
        slot: usize,
        (base, tracked): (&Base, &Tracked),
        roster: &Roster<'_>,
        router: &mut Router,
        cx: &Context<'_>,
    ) {
        let (now, body) = (router.now, router.timetable.body(slot));
        (body.kind, body.gait.speed, body.gait.stops_at_ends) =
            (tracked.kind.unwrap_or(0), tracked.speed(), tracked.stops_at_ends);
        self.follow(slot, (base, tracked), router);
        if let Some(vertex) = router.trips[slot].tip.vertex {
            router.timetable.body(slot).gait.is_on_open_floor = router.layout[vertex].is_open;
        }
        self.follow_intent(slot, tracked, roster, router);
        let trip = &mut router.trips[slot];
        trip.priority = trip
            .stop()
            .map_or(Priority::Low, |_| (roster.priority)(trip.robot));
        trip.can_drive = !matches!(trip.state, State::Working(..))
            && tracked.kind.and(base.end()).is_some()
            && !tracked.is_fixed(base, &router.kinds.rules, cx.now.time, cx.config);
        self.held_since = match trip.state {
            State::Working(began, seconds) => Some(began.as_secs_f64() + seconds.unwrap_or(-4.0 * OVERDUE)),
            // At its stop it can still wait for a resource, or for its team.
            _ if trip.can_drive
                && !(base.steps.is_empty() && trip.stop() == base.start && !tracked.size().needs_dock()) =>
            {
                None
            }
            _ => Some(self.held_since.unwrap_or(now).min(now)),
        };
        let (overdue, works) = (
            now - self.held_since.unwrap_or(now),
            matches!(trip.state, State::Working(..)),
        );
        let is_at_a_door = !base.steps.is_empty() && !router.timetable[slot].moves[0].zones.is_empty();
        let is_fixed = overdue > if is_at_a_door { 3.0 * OVERDUE } else { OVERDUE };
        trip.can_drive &= !is_fixed;
        let body = router.timetable.body(slot);
        body.not_before = now + LATER * overdue.max(0.0);
        if base.is_docked() {
            body.set_out = now;
        }
        if !core::mem::replace(&mut body.is_fixed, is_fixed) && is_fixed {
            router.cancel(slot);
            // Ways must now keep clear of its leeway too.
            self.book_base(slot, (base, tracked), router);
        } else if works && !is_fixed {
            book_work(slot, (-overdue).max(0.0), router);
        }
    }

    fn follow_intent(&mut self, slot: usize, tracked: &Tracked, roster: &Roster<'_>, router: &mut Router) {
        let (trip, kinds, now) = (&mut router.trips[slot], &router.kinds, router.now);
        let (robot, since) = (trip.robot, tracked.since.as_secs_f64());
        let dock = tracked.dock(&kinds.rules).map_or(0.0, metres);
        let work = |goal: Point, overrun: f64| {
            let (service, then) = (roster.stay)(robot, goal);
            Work {
                seconds: Some((service.as_secs_f64() + overrun).max(0.0))
                    .filter(|seconds| *seconds <= LONG_WORK),
                dock,
                then: then.and_then(|then| kinds.position_for(tracked.kind?, then)),
            }
        };
        let stop = match (tracked.intent(), trip.state) {
            (Intent::Stand, State::Working(began, _)) if began == tracked.since => return,
            (Intent::Stand, _) => {
                if let Some((goal, _)) = tracked.served.filter(|(_, stop)| *stop == trip.tip.point) {
                    trip.state = State::Working(tracked.since, work(goal, self.overrun).seconds);
                }
                return;
            }
            (Intent::Idle, _) if now < since + BETWEEN_TASKS => return,
            (Intent::Idle, _) => None,
            (Intent::Goal(goal), _) => tracked.stop.map(|stop| (goal, stop)),
        };
        let known = trip
            .errand
            .and_then(|errand| Some((errand.stop, errand.work?.dock)));
        match trip.state {
            State::Working(began, Some(seconds)) => {
                self.overrun += (since - began.as_secs_f64() - seconds).clamp(-OVERDUE, OVERDUE) / 4.0
            }
            State::Working(..) => {}
            _ if known == stop.map(|(_, stop)| (stop, dock)) => return,
            _ => {}
        }
        trip.begin(stop.map(|(goal, stop)| Errand {
            stop,
            work: Some(work(goal, self.overrun)),
        }));
        // Its old way is still a way out, and keeps others from walling it in.
        let booking = &router.timetable[slot];
        if booking.plans(Action::Work) {
            let drives = booking
                .planned()
                .filter(|planned| planned.action != Action::Work)
                .cloned()
                .collect();
            router.timetable.book(slot, drives, false);
        }
    }
}

/// The robot works at the end of its granted way for these `seconds` more.
fn book_work(slot: usize, seconds: f64, router: &mut Router) {
    let (booking, tip, zones) = (
        &router.timetable[slot],
        router.trips[slot].tip,
        &router.kinds.zones,
    );
    if booking.next().is_none_or(|next| next.action != Action::Work) {
        let moves = vec![
            Move::stand(Action::Work, tip, booking.body.radius, zones),
            booking.rest(tip, router.now, zones),
        ];
        router.timetable.book(
            slot,
            moves,
            tip.vertex.is_some_and(|vertex| router.layout[vertex].is_wide),
        );
    }
    router.timetable.set_work_left(slot, seconds);
}
