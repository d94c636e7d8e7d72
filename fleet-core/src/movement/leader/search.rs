//! Searches one robot's way through the gaps of the timetable (Phillips and Likhachev 2011, "SIPP: safe interval path
//! planning for dynamic environments").
//!
//! On open floor it also tries the straight line from the last corner to each next vertex, and checks a line only when
//! that is the most promising (Nash et al. 2010, "Lazy Theta*").

use alloc::collections::BinaryHeap;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::booking::Move;
use super::distances::Field;
use super::gait::{Direction, Timing};
use super::legs::{INSTANT, Leg, Terrain};
use super::timetable::Busy;
use crate::movement::table::Position;

/// A second in motion costs this much more than one of waiting. So a robot that has to wait stands.
const MOTION: f64 = 0.3;
/// On lanes, the rest of a way counts this many times. That makes the search quick, and ways a little longer. On open floor it
/// would also miss straight lines, and each corner costs a stop.
const HASTE: f64 = 1.1;
/// On open floor, the stop at a corner costs this much more again. So a robot rather waits a moment than drives around another.
const CORNER: f64 = 0.7;
/// After each such number of legs, the rest counts half as much again.
const PATIENCE: usize = 1500;
/// Legs that pass more marks of the timetable than this take longer to check, so they use up the patience sooner.
const CROWDED: usize = 100;
/// The longest straight line, in usual lanes.
const LONGEST: f64 = 64.0;

/// The robot at the end of a leg.
#[derive(Clone, Copy, Debug)]
pub(super) struct Arrival {
    pub(super) at: Position,
    pub(super) direction: Direction,
    /// When it is there, and when another robot needs the place.
    pub(super) time: f64,
    pub(super) until: f64,
}

#[derive(Clone, Copy)]
struct Node {
    arrival: Arrival,
    /// What the way costs beside its time: for motion and other robots, and at bottlenecks.
    price: f64,
    toll: f64,
    /// The node before, with the leg from there.
    before: Option<(usize, Leg, Timing)>,
    /// The node from which it has come in a straight line.
    corner: usize,
}

/// A leg that has yet to be checked.
#[derive(Clone, Copy)]
struct Candidate {
    from: usize,
    leg: Leg,
    to: Position,
    toll: f64,
    /// It ends in a gap that begins no earlier.
    gap_from: f64,
}

#[derive(Clone, Copy)]
enum Item {
    Check(Candidate),
    /// A node, and the number of its gap.
    Expand(usize, usize),
    End(usize),
}

/// A time in which the robot can stand at a place.
struct Gap {
    span: [f64; 2],
    /// The directions in which ways have gone on from it, and the least cost of those.
    quarters: u8,
    cost: f64,
}

#[derive(Default)]
struct Site {
    gaps: Option<core::ops::Range<usize>>,
    /// The last node from which a straight line was tried.
    tried: Option<usize>,
}

/// Where a way should lead.
pub(super) struct Target<'a> {
    pub(super) field: Option<&'a Field>,
    /// If the way must end at the field's goal: when the robot can stay there at the earliest.
    pub(super) opens: Option<f64>,
    /// What it costs more to end with this arrival, if the way may.
    pub(super) ending: &'a dyn Fn(&Arrival) -> Option<f64>,
    /// Later arrivals are of no use.
    pub(super) latest: f64,
    /// The most legs to check.
    pub(super) most: usize,
}

pub(super) struct Search<'a> {
    terrain: &'a Terrain<'a>,
    target: Target<'a>,
    nodes: Vec<Node>,
    /// Each with the least cost of a way over it, and the seconds of the rest.
    items: Vec<(Item, f64, f64)>,
    open: BinaryHeap<Reverse<(i64, Reverse<u32>)>>,
    haste: f64,
    /// The marks that were looked at before this search, and the effort at which its haste grows next.
    earlier_marks: usize,
    hastens_at: usize,
    /// By vertex: its place in `sites`. The first of those is a goal between the lanes.
    numbers: Vec<u32>,
    sites: Vec<Site>,
    gaps: Vec<Gap>,
    busy: Vec<Busy>,
    /// The legs that were checked.
    pub(super) work: usize,
}

impl<'a> Search<'a> {
    pub(super) fn new(terrain: &'a Terrain<'a>, start: Arrival, target: Target<'a>) -> Self {
        let (kinds, here) = (terrain.kinds, start.at);
        let roadmap = &kinds.rules.roadmap;
        let mut search = Search {
            terrain,
            target,
            nodes: vec![Node {
                arrival: start,
                price: 0.0,
                toll: 0.0,
                before: None,
                corner: 0,
            }],
            items: Vec::new(),
            open: BinaryHeap::new(),
            haste: (1.0 + MOTION)
                * if terrain.body.gait.is_on_open_floor {
                    1.0
                } else {
                    HASTE
                },
            earlier_marks: terrain.marks.get(),
            hastens_at: PATIENCE,
            numbers: vec![0; roadmap.vertex_count()],
            sites: vec![Site::default()],
            gaps: Vec::new(),
            busy: Vec::new(),
            work: 0,
        };
        search.expand(0);
        let vertex = here.on_vertex(roadmap);
        if vertex.is_none_or(|vertex| terrain.layout[vertex].is_open) {
            let lanes = vertex.map_or(&[][..], |vertex| roadmap.lanes_from(vertex));
            let is_new = |to: &u32| lanes.iter().all(|lane| roadmap.lane(*lane).to != *to);
            for anchor in terrain
                .obstacles
                .exits(here.point, &terrain.body, kinds)
                .filter(is_new)
            {
                let (leg, to) = (
                    if vertex.is_some() {
                        Leg::Straight
                    } else {
                        Leg::Link
                    },
                    Position::of(anchor, roadmap),
                );
                search.propose(0, leg, to, terrain.toll(leg, [here, to]));
            }
        }
        search
    }

    /// The next best way, and how the robot arrives by it.
    pub(super) fn next_way(&mut self) -> Option<(Vec<Move>, Arrival)> {
        while let Some(Reverse((_, Reverse(item)))) = self.open.pop() {
            match self.items[item as usize].0 {
                Item::End(node) => return Some((self.way(node), self.nodes[node].arrival)),
                _ if self.work >= self.target.most => {}
                Item::Check(candidate) => self.check(candidate),
                Item::Expand(node, gap) => {
                    let Node {
                        arrival, price, toll, ..
                    } = self.nodes[node];
                    let cost = arrival.time + price + toll;
                    if self.is_new(gap, arrival.direction, cost) {
                        let gap = &mut self.gaps[gap];
                        (gap.quarters, gap.cost) =
                            (gap.quarters | arrival.direction.quarter(), gap.cost.min(cost));
                        self.expand(node);
                    }
                }
            }
        }
        None
    }

    /// Whether a way with this `direction` and `cost` can be better than those that have gone on from a gap.
    fn is_new(&self, gap: usize, direction: Direction, cost: f64) -> bool {
        let (gap, stop) = (&self.gaps[gap], self.terrain.body.gait.stop);
        cost < gap.cost - stop - 1.0 || (gap.quarters & direction.quarter() == 0 && cost < gap.cost + stop)
    }

    fn goal(&self) -> Option<Position> {
        self.target.opens.and(self.target.field).map(|field| field.goal)
    }

    /// The seconds from `at` to the goal, at full speed.
    fn rest(&self, at: Position) -> f64 {
        match self.target.field.zip(at.vertex) {
            Some((field, vertex)) if field.goal != at => field.at(vertex) / self.terrain.body.gait.speed,
            _ => 0.0,
        }
    }

    fn push(&mut self, item: Item, time: f64, price: f64, rest: f64) {
        let arrival = (time.max(self.terrain.now) + rest).max(self.target.opens.unwrap_or(0.0));
        if arrival < self.target.latest && price.is_finite() {
            self.items.push((item, arrival + price, rest));
            self.open.push(self.entry(self.items.len() as u32 - 1));
        }
    }

    fn entry(&self, item: u32) -> Reverse<(i64, Reverse<u32>)> {
        let (_, cost, rest) = self.items[item as usize];
        Reverse((
            ((cost + (self.haste - 1.0) * rest) / INSTANT) as i64,
            Reverse(item),
        ))
    }

    fn site(&mut self, at: Position) -> &mut Site {
        let Some(vertex) = at.on_vertex(&self.terrain.kinds.rules.roadmap) else {
            return &mut self.sites[0];
        };
        if self.numbers[vertex as usize] == 0 {
            self.numbers[vertex as usize] = self.sites.len() as u32;
            self.sites.push(Site::default());
        }
        &mut self.sites[self.numbers[vertex as usize] as usize]
    }

    fn gaps_at(&mut self, at: Position) -> core::ops::Range<usize> {
        if let Some(known) = &self.site(at).gaps {
            return known.clone();
        }
        let (first, spans) = (
            self.gaps.len(),
            self.terrain.gaps(at, self.terrain.body.radius, &mut self.busy),
        );
        self.gaps.extend(spans.into_iter().map(|span| Gap {
            span,
            quarters: 0,
            cost: f64::INFINITY,
        }));
        let gaps = first..self.gaps.len();
        self.site(at).gaps.insert(gaps).clone()
    }

    fn expand(&mut self, number: usize) {
        let (terrain, node) = (self.terrain, self.nodes[number]);
        let (roadmap, here) = (&terrain.kinds.rules.roadmap, node.arrival.at);
        if let Some(more) = (self.target.ending)(&node.arrival) {
            self.push(
                Item::End(number),
                node.arrival.time,
                node.price + node.toll + more,
                0.0,
            );
        }
        let vertex = here.on_vertex(roadmap);
        let is_open = vertex.is_none_or(|vertex| terrain.layout[vertex].is_open);
        if let Some((goal, field)) = self.goal().zip(self.target.field) {
            // A robot that stood on its goal would begin to work.
            if goal.point == here.point && (number > 0 || goal == here) {
                return;
            }
            let is_anchor = vertex.is_some_and(|vertex| field.anchors.contains(&vertex));
            if is_anchor {
                self.propose(
                    number,
                    Leg::Link,
                    goal,
                    node.toll + terrain.toll(Leg::Link, [here, goal]),
                );
            }
            if is_open && (is_anchor || number == 0) {
                self.propose(node.corner, Leg::Straight, goal, node.toll);
            }
        }
        for &lane in vertex.map_or(&[][..], |vertex| roadmap.lanes_from(vertex)) {
            let (leg, to) = (Leg::Lane(lane), Position::of(roadmap.lane(lane).to, roadmap));
            let toll = node.toll + terrain.toll(leg, [here, to]);
            self.propose(number, leg, to, toll);
            let (before, onward) = (node.arrival.direction, Direction::of([here.point, to.point]));
            if is_open && number > 0 && !before.is_same(onward) && before.cosine(onward) > -0.5 {
                self.propose(node.corner, Leg::Straight, to, toll);
            }
        }
    }

    fn propose(&mut self, from: usize, leg: Leg, to: Position, toll: f64) {
        let metres = self.nodes[from].arrival.at.point.distance(to.point);
        let is_in_reach = metres > 0.0 && metres <= LONGEST * self.terrain.kinds.rules.usual_lane;
        if leg != Leg::Straight || (is_in_reach && self.site(to).tried.replace(from) != Some(from)) {
            self.push_candidate(Candidate {
                from,
                leg,
                to,
                toll,
                gap_from: f64::NEG_INFINITY,
            });
        }
    }

    /// The earliest start of a leg, its timing, the direction at its end, and the price of the way with it.
    fn unhindered(&self, Candidate { from, leg, to, .. }: Candidate) -> (f64, Timing, Direction, f64) {
        let Node { arrival, price, .. } = self.nodes[from];
        let (timing, direction) = self
            .terrain
            .timing(arrival.direction, leg, [arrival.at.point, to.point]);
        // Of two ways that take equally long, the straighter one is better.
        let bend = if arrival.direction.is_same(direction) {
            0.0
        } else {
            MOTION
        };
        let corner = match self.terrain.body.gait.is_on_open_floor {
            true => CORNER * timing.pause,
            false => 0.0,
        };
        let start = (arrival.time + timing.pause).max(self.terrain.now);
        (
            start,
            timing,
            direction,
            price + bend + corner + MOTION * (timing.pause + timing.takes()),
        )
    }

    fn push_candidate(&mut self, candidate: Candidate) {
        let (start, timing, _, price) = self.unhindered(candidate);
        let time = (start + timing.takes()).max(candidate.gap_from);
        if time - timing.takes() <= self.nodes[candidate.from].arrival.until {
            self.push(
                Item::Check(candidate),
                time,
                price + candidate.toll,
                self.rest(candidate.to),
            );
        }
    }

    fn check(&mut self, candidate: Candidate) {
        let (
            terrain,
            Candidate {
                from,
                leg,
                to,
                toll,
                gap_from,
            },
        ) = (self.terrain, candidate);
        let ((start, timing, direction, price), before) = (self.unhindered(candidate), self.nodes[from]);
        let (line, held) = (
            [before.arrival.at.point, to.point],
            timing.takes() + terrain.body.gait.tail(),
        );
        let mut gaps = self.gaps_at(to);
        let fits = |[begin, end]: [f64; 2]| begin >= gap_from && start + held <= end + INSTANT;
        let Some(gap) = gaps.find(|gap| fits(self.gaps[*gap].span)) else {
            return;
        };
        let [begin, until] = self.gaps[gap].span;
        let span = [
            start.max(begin - terrain.until_last_step(leg, line, timing)),
            before.arrival.until.min(until - held),
        ];
        let is_new = span[0] <= span[1] + INSTANT
            && self.is_new(gap, direction, span[0] + timing.takes() + price + toll);
        if is_new && !terrain.allows(leg, line) {
            return;
        }
        if let Some(later) = gaps.next() {
            self.push_candidate(Candidate {
                gap_from: self.gaps[later].span[0],
                ..candidate
            });
        }
        if !is_new {
            return;
        }
        self.count_work();
        let Some((leaves, more)) = terrain.departure((leg, line), timing, span, &mut self.busy) else {
            return;
        };
        let goes_straight_on = leaves <= start && before.arrival.direction.is_same(direction);
        let time = leaves + timing.takes();
        let price = price + more + terrain.price_of_side(leg, [before.arrival.at, to]);
        self.nodes.push(Node {
            arrival: Arrival {
                at: to,
                direction,
                time,
                until,
            },
            price,
            toll,
            before: Some((from, leg, timing)),
            corner: if goes_straight_on { before.corner } else { from },
        });
        self.push(
            Item::Expand(self.nodes.len() - 1, gap),
            time,
            price + toll,
            self.rest(to),
        );
    }

    fn count_work(&mut self) {
        self.work += 1;
        let marks = self.terrain.marks.get() - self.earlier_marks;
        if self.work.max(marks / CROWDED) >= self.hastens_at {
            (self.haste, self.hastens_at) = (self.haste * 1.5, self.hastens_at + PATIENCE);
            let items = core::mem::take(&mut self.open).into_iter();
            self.open = items
                .map(|Reverse((_, Reverse(item)))| self.entry(item))
                .collect();
        }
    }

    fn way(&self, last: usize) -> Vec<Move> {
        let nodes: Vec<&Node> =
            core::iter::successors(Some(&self.nodes[last]), |node| Some(&self.nodes[node.before?.0]))
                .collect();
        let mut way = Vec::new();
        for Node { arrival, before, .. } in nodes.into_iter().rev() {
            if let Some((from, leg, timing)) = *before {
                let ends = [self.nodes[from].arrival.at, arrival.at];
                self.terrain
                    .add_moves(leg, ends, (arrival.time - timing.takes(), timing), &mut way);
            }
        }
        way
    }
}
