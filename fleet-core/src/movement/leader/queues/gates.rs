//! The places that robots queue for, and those where they can wait. A *gate* is a dead end, a lift, or else one vertex.

use alloc::collections::VecDeque;
use alloc::vec;
use alloc::vec::Vec;

use crate::movement::planner::is_in_the_open;
use crate::movement::roadmap::{Floor, Roadmap};
use crate::movement::zones::Zones;
use crate::sorted::{Sort, SortedMap, SortedSet};

/// The leader finds the distance to a gate for this many of the nearest vertices.
const APPROACH: usize = 2048;

/// All vertices are those of the planner's roadmap.
#[derive(Clone, Debug)]
pub(super) struct Gates {
    pub(super) roadmap: Roadmap,
    spots: Vec<Spot>,
    /// For each lift, the usual lanes that a ride counts as.
    pub(super) lifts: SortedMap<u32, u32>,
}

#[derive(Clone, Copy, Debug)]
struct Spot {
    /// The first vertex of its dead end and the junction before that, or twice the vertex itself.
    gate: u32,
    entrance: u32,
    /// 1 for that first vertex, and more further in.
    depth: u32,
    /// The vertices that a robot can drive around on from here.
    room: u32,
    is_in_zone: bool,
    /// Whether a robot here is in nobody's way, unless somebody wants its gate.
    is_siding: bool,
}

impl Gates {
    pub(super) fn new(real: &Roadmap, zones: &Zones, usual_lane: f64) -> Self {
        let roadmap = zones.planned.clone();
        let vertices = 0..roadmap.vertex_count() as u32;
        let is_open: Vec<bool> = vertices
            .clone()
            .map(|vertex| is_in_the_open(&roadmap, vertex))
            .collect();
        let spot = |(vertex, room): (u32, u32)| Spot {
            gate: vertex,
            entrance: vertex,
            depth: 1,
            room,
            is_in_zone: zones.contain(vertex),
            is_siding: is_open[vertex as usize]
                && neighbours(&roadmap, vertex)
                    .iter()
                    .all(|next| is_open[*next as usize]),
        };
        let mut spots: Vec<Spot> = vertices.clone().zip(roadmap.room_ahead()).map(spot).collect();
        for (line, entrance) in vertices.filter_map(|end| dead_end(&roadmap, end)) {
            let gate = line[line.len() - 1];
            for (vertex, depth) in line.iter().rev().zip(1..) {
                let spot = &mut spots[*vertex as usize];
                (spot.gate, spot.entrance, spot.depth) = (gate, entrance, depth);
            }
            for &vertex in &line {
                let is_inside = |vertex: u32| spots[vertex as usize].gate == gate;
                let is_own = |floor: &Floor| match *floor {
                    Floor::Vertex(other) => is_inside(other),
                    Floor::Lane(lane) => {
                        is_inside(roadmap.lane(lane).from) || is_inside(roadmap.lane(lane).to)
                    }
                };
                spots[vertex as usize].is_siding =
                    roadmap.conflicts(Floor::Vertex(vertex)).iter().all(is_own);
            }
        }
        let rides = real.rides(|vertex| zones.hub(vertex)).into_iter();
        let lifts = rides.filter(|(hub, _)| spots[*hub as usize].entrance == *hub);
        Gates {
            lifts: lifts
                .map(|(hub, metres)| (hub, (metres / usual_lane) as u32))
                .collect(),
            roadmap,
            spots,
        }
    }

    /// The vertex that names the gate of `vertex`.
    pub(super) fn of(&self, vertex: u32) -> u32 {
        self.spots[vertex as usize].gate
    }

    /// The vertex over which robots come and go.
    pub(super) fn entrance(&self, gate: u32) -> u32 {
        self.spots[gate as usize].entrance
    }

    pub(super) fn depth(&self, vertex: u32) -> u32 {
        self.spots[vertex as usize].depth
    }

    /// Whether a robot in this gate must be out before the next sets out for it. Elsewhere the next one can push it.
    pub(super) fn is_narrow(&self, gate: u32) -> bool {
        self.entrance(gate) != gate || self.lifts.contains_key(&gate)
    }

    pub(super) fn is_in_zone(&self, vertex: u32) -> bool {
        self.spots[vertex as usize].is_in_zone
    }

    pub(super) fn is_siding(&self, vertex: u32) -> bool {
        self.spots[vertex as usize].is_siding
    }

    /// The vertices that a robot on `start` can drive to and return from, with their lanes from there. The nearest come first.
    pub(super) fn around(&self, start: u32) -> impl Iterator<Item = (u32, u32)> {
        let room = self.spots[start as usize].room;
        nearest_first(start, move |vertex| {
            let next = self
                .roadmap
                .lanes_from(vertex)
                .iter()
                .map(|lane| self.roadmap.lane(*lane).to);
            next.filter(move |next| self.spots[*next as usize].room == room)
        })
    }

    /// For the vertices near a gate: the lanes from there to its entrance, without a ride in another lift.
    pub(super) fn approach(&self, gate: u32) -> SortedMap<u32, u32> {
        let before = |vertex| {
            let before = self
                .roadmap
                .lanes_to(vertex)
                .iter()
                .map(|lane| self.roadmap.lane(*lane).from);
            before.filter(|before| !self.lifts.contains_key(&gate) || !self.lifts.contains_key(before))
        };
        nearest_first(self.entrance(gate), before)
            .take(APPROACH)
            .collect()
    }
}

/// `start` and all that `next` leads to, each with its number of steps.
fn nearest_first<I: Iterator<Item = u32>>(
    start: u32,
    next: impl Fn(u32) -> I,
) -> impl Iterator<Item = (u32, u32)> {
    let (mut seen, mut queue) = (SortedSet::from([start]), VecDeque::from([(start, 0)]));
    core::iter::from_fn(move || {
        let (vertex, steps) = queue.pop_front()?;
        queue.extend(
            next(vertex)
                .filter(|next| seen.insert(*next))
                .map(|next| (next, steps + 1)),
        );
        Some((vertex, steps))
    })
}

/// The other ends of all lanes at `vertex`.
fn neighbours(roadmap: &Roadmap, vertex: u32) -> Vec<u32> {
    let lanes = roadmap.lanes_from(vertex).iter().chain(roadmap.lanes_to(vertex));
    let ends = lanes.flat_map(|lane| [roadmap.lane(*lane).from, roadmap.lane(*lane).to]);
    let mut ends: Vec<u32> = ends.filter(|end| *end != vertex).collect();
    ends.order();
    ends.dedup();
    ends
}

/// If a single line of vertices leads from a junction to `end` and no further: that line from `end` on, and the junction.
fn dead_end(roadmap: &Roadmap, end: u32) -> Option<(Vec<u32>, u32)> {
    let [mut vertex] = neighbours(roadmap, end)[..] else {
        return None;
    };
    let mut line = vec![end];
    loop {
        let next = match neighbours(roadmap, vertex)[..] {
            [_] => return None,
            [a, b] if a == line[line.len() - 1] => b,
            [a, _] => a,
            _ => return Some((line, vertex)),
        };
        line.push(core::mem::replace(&mut vertex, next));
    }
}
