//! The search for the moves that solve one jam.

use alloc::vec::Vec;

use super::super::booking::Action;
use super::super::router::Router;
use super::booking::{Outcome, book};
use crate::ids::scramble;
use crate::movement::kinds::Kinds;
use crate::movement::planner::{Aim, Bars, Heading, Mover, Planner};
use crate::movement::roadmap::Floor;
use crate::movement::table::Base;
use crate::sorted::SortedMap;

/// The most steps of the planner in one search, times the robots that it moves.
const MOST: usize = 20_000;
/// A search is interrupted after this much work, in the router's unit, so that the leader does not fall silent.
pub(super) const SHARE: usize = 6_000;
/// That unit is as much as this many of the planner's.
const WINDOWS_A_LEG: usize = 56;

/// A robot that the planner moves.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Piece {
    pub(super) slot: usize,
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
pub(super) struct Jam {
    /// The first one wants to get to the goal.
    pieces: Vec<Piece>,
    barred: Bars,
    pub(super) goal: u32,
}

impl Jam {
    /// `None` if the robot in `slot` has no goal, or cannot be moved.
    pub(super) fn of(slot: usize, router: &Router) -> Option<Self> {
        let (goal, (pieces, barred)) = (router.trips[slot].stop()?.vertex?, pieces(slot, router));
        (pieces.first()?.slot == slot).then_some(Jam { pieces, barred, goal })
    }

    /// The robot that wants to get to the goal, and that goal.
    pub(super) fn aim(&self) -> (Piece, u32) {
        (self.pieces[0], self.goal)
    }

    pub(super) fn fingerprint(&self) -> u64 {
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
pub(super) struct Search {
    pub(super) jam: Jam,
    /// The pieces after the moves so far, and the slots and lanes of those moves, in order.
    pieces: Vec<Piece>,
    pub(super) lanes: Vec<(usize, u32)>,
    /// How many moves have led to each placing of the pieces.
    seen: SortedMap<u64, usize>,
    /// The robot's least cost to its goal, and how many moves have brought it there.
    best: (u32, usize),
    steps_left: usize,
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
    /// Begins a search, for which it resets `planner`.
    pub(super) fn new(jam: Jam, planner: &mut Planner, kinds: &Kinds) -> Self {
        planner.begin_anew(&with_spoilt_zones(&jam.barred, kinds));
        Search {
            pieces: jam.pieces.clone(),
            lanes: Vec::new(),
            seen: SortedMap::new(),
            best: (u32::MAX, 0),
            steps_left: (MOST / jam.pieces.len()).min(64 * kinds.rules.roadmap.vertex_count()),
            jam,
        }
    }

    /// Goes on for a share of work, and returns that work. If the search has ended, it also returns whether it has found moves.
    pub(super) fn advance(
        &mut self,
        planner: &mut Planner,
        kinds: &Kinds,
    ) -> (usize, Option<Result<(), Outcome>>) {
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
    pub(super) fn book(&mut self, router: &mut Router) -> Outcome {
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
