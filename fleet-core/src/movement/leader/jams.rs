//! Gets a robot to its goal for which the timetable has no way, because several robots must move in turn.
//!
//! The planner that works in lockstep finds such moves wherever the roadmap has room, which is what T3 rests on. It begins
//! where all bookings end, so its moves can follow them. Each zone for one robot is a single vertex to it.

use alloc::boxed::Box;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::booking::{Action, Move};
use super::layout::Gate;
use super::router::Router;
use super::trip::State;
use crate::ids::scramble;
use crate::movement::kinds::Kinds;
use crate::movement::planner::{Aim, Bars, Heading, Mover, Planner, PlannerSettings};
use crate::movement::roadmap::Floor;
use crate::movement::rules::Defect;
use crate::movement::table::{Base, Step};
use crate::sorted::{Sort, SortedMap};

/// The most steps of the planner in one call, times the robots that it moves.
const MOST: usize = 20_000;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Booked,
    /// No moves get the robot past the others.
    NoRoom,
    NotNow,
}

/// A robot that the planner moves.
#[derive(Clone, Copy)]
struct Piece {
    slot: usize,
    vertex: u32,
    kind: u8,
}

/// It has a planner from the first jam on.
#[derive(Clone, Default, Debug)]
pub(super) struct Jams(Option<Box<Planner>>);

impl Jams {
    pub(super) fn solve(&mut self, slot: usize, router: &mut Router) -> Outcome {
        let (kinds, (mut pieces, barred)) = (router.kinds.clone(), pieces(slot, router));
        let goal = router.trips[slot].stop().and_then(|stop| stop.vertex);
        let Some(goal) = goal.filter(|_| pieces.first().is_some_and(|first| first.slot == slot)) else {
            return Outcome::NotNow;
        };
        if self.0.is_none() {
            self.0 = planner(&kinds).map(Box::new);
        }
        let Some(planner) = &mut self.0 else {
            return Outcome::NotNow;
        };
        planner.begin_anew(&with_spoilt_zones(&barred, &kinds));
        match search(planner, &mut pieces, goal, (&barred, &kinds), &mut router.work) {
            Ok(lanes) => book(slot, &lanes, router),
            Err(outcome) => outcome,
        }
    }
}

fn planner(kinds: &Kinds) -> Option<Planner> {
    let mut settings = PlannerSettings::new(1)
        .with_turns(false)
        .with_guidance(false)
        .with_cache_bytes(16 << 20);
    (settings.is_for_grants, settings.is_lame) = (true, kinds.rules.defect == Some(Defect::Lame));
    let mut planner = Planner::new(&kinds.zones.planned, &settings).ok()?;
    planner.set_mix(&kinds.mix);
    Some(planner)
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

/// The slots and lanes of the moves that bring the first piece to `goal`, in order.
fn search(
    planner: &mut Planner,
    pieces: &mut [Piece],
    goal: u32,
    (barred, kinds): (&Bars, &Kinds),
    work: &mut usize,
) -> Result<Vec<(usize, u32)>, Outcome> {
    let (roadmap, zones) = (&kinds.rules.roadmap, &kinds.zones);
    let across = |piece: &Piece, to: u32| {
        let is_barred =
            |lane| kinds.mix.is_shut(lane, piece.kind) || barred.has(lane, kinds.mix.size(piece.kind));
        zones.across(roadmap, [piece.vertex, to], &is_barred)
    };
    let (mut lanes, mut seen) = (Vec::new(), SortedMap::<u64, usize>::new());
    // How many moves have brought the robot nearest to its goal.
    let mut best = (u32::MAX, 0);
    for _ in 0..(MOST / pieces.len()).min(64 * roadmap.vertex_count()) {
        // Moves that only lead back to where all robots were before are left out.
        let places = pieces.iter().fold(0, |sum, piece| {
            scramble(sum ^ u64::from(piece.vertex)).wrapping_add(1)
        });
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
            return Ok(lanes);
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
        *work += 2 * pieces.len();
        let moves = planner.step(&movers).map_err(|_| Outcome::NotNow)?;
        if moves[0].lacks_room() {
            return Err(Outcome::NoRoom);
        }
        best = best.min((moves[0].to_go.ok_or(Outcome::NotNow)?, lanes.len()));
        for (piece, lane) in pieces
            .iter_mut()
            .zip(moves)
            .filter_map(|(piece, step)| Some((piece, step.lane()?)))
        {
            let inside = across(piece, roadmap.lane(lane).from).ok_or(Outcome::NotNow)?;
            lanes.extend(inside.into_iter().chain([lane]).map(|lane| (piece.slot, lane)));
            piece.vertex = roadmap.lane(lane).to;
        }
    }
    lanes.truncate(best.1);
    Ok(lanes)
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
