//! The roadmap as the planner needs it: lanes with headings and prices, and conflicts as pairs of vertices.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::mix::{Mix, pair};
use super::settings::{PlannerSettings, Spacing};
use crate::computation::Slicer;
use crate::movement::{Floor, Roadmap};

/// No robot, vertex or cost.
pub(super) const NONE: u32 = u32::MAX;
/// The price of a step of waiting, turning, or driving on an empty lane.
pub(super) const STEP: u32 = 16;
/// No lane costs more.
pub(super) const DEAREST: u32 = 255;

/// A lane, seen from one of its ends.
#[derive(Clone, Copy, Debug)]
pub(super) struct Link {
    /// The other end.
    pub(super) vertex: u32,
    pub(super) lane: u32,
    /// The heading that a robot needs for it; 0 if turns are free.
    pub(super) heading: u8,
}

/// A list for each number from 0, all in one allocation.
#[derive(Clone, Debug)]
pub(super) struct Lists<T> {
    starts: Vec<usize>,
    items: Vec<T>,
}

impl<T> Lists<T> {
    /// `list` appends the items for a number, and returns how many pieces of floor it has looked at.
    async fn new(count: usize, list: impl Fn(u32, &mut Vec<T>) -> usize, slicer: &mut Slicer) -> Self {
        let (mut starts, mut items) = (alloc::vec![0], Vec::new());
        for k in 0..count as u32 {
            slicer.count(list(k, &mut items), 20).await;
            starts.push(items.len());
        }
        Lists { starts, items }
    }

    #[inline]
    pub(super) fn of(&self, k: u32) -> &[T] {
        &self.items[self.starts[k as usize]..self.starts[k as usize + 1]]
    }
}

#[derive(Clone, Debug)]
pub(super) struct Graph {
    pub(super) roadmap: Roadmap,
    pub(super) spacing: Spacing,
    pub(super) is_for_grants: bool,
    /// 4, or 1 if turns are free. A state is `vertex * headings + heading`.
    pub(super) headings: usize,
    /// The price of a quarter turn, and whether it takes a step of its own.
    pub(super) turn_price: u32,
    pub(super) turns_take_steps: bool,
    /// The steps of a window.
    pub(super) steps: usize,
    pub(super) out: Lists<Link>,
    pub(super) into: Lists<Link>,
    /// By lane.
    pub(super) prices: Vec<u32>,
    /// By lane: whether it leads to a smaller part of the roadmap, with no way back.
    pub(super) traps: Vec<bool>,
    /// By vertex: where its dead end hangs from the core, or `NONE`.
    pub(super) mouths: Vec<u32>,
    pub(super) has_core: bool,
    pub(super) mix: Mix,
    /// By pair of size classes, for each vertex, then each lane: the moves in conflict with it that common ends do not reveal.
    near: Vec<Arc<Lists<(u32, u32)>>>,
    /// Whether there are any. There are none on a grid with small robots.
    pub(super) is_tight: bool,
}

impl Graph {
    pub(super) async fn new(roadmap: &Roadmap, settings: &PlannerSettings, slicer: &mut Slicer) -> Self {
        let vertices = roadmap.vertex_count();
        let links = |at: u32, lanes: &[u32], links: &mut Vec<Link>| {
            for &lane in lanes.iter().filter(|lane| is_used(roadmap, Floor::Lane(**lane))) {
                let (from, to) = ends(roadmap, Floor::Lane(lane));
                links.push(Link {
                    vertex: if from == at { to } else { from },
                    lane,
                    heading: if settings.turns { heading(roadmap, lane) } else { 0 },
                });
            }
            lanes.len()
        };
        let out = Lists::new(vertices, |at, out| links(at, roadmap.lanes_from(at), out), slicer).await;
        let into = Lists::new(vertices, |at, into| links(at, roadmap.lanes_to(at), into), slicer).await;
        let near = near_moves(roadmap, slicer).await;
        let room = roadmap.room_ahead(slicer).await;
        let lanes = || (0..roadmap.lane_count() as u32).map(|lane| roadmap.lane(lane));
        Graph {
            roadmap: roadmap.clone(),
            spacing: settings.spacing,
            is_for_grants: settings.is_for_grants,
            headings: if settings.turns { 4 } else { 1 },
            turn_price: if settings.turns { STEP } else { 0 },
            turns_take_steps: settings.turns,
            // Either gives about 130 windows on an open grid.
            steps: if settings.turns { super::moves::LONGEST } else { 3 },
            out,
            into,
            prices: alloc::vec![STEP; roadmap.lane_count()],
            traps: lanes()
                .map(|lane| room[lane.to as usize] < room[lane.from as usize])
                .collect(),
            mouths: (0..vertices as u32)
                .map(|vertex| roadmap.dead_end(vertex).unwrap_or(NONE))
                .collect(),
            has_core: (0..vertices as u32).any(|vertex| roadmap.is_core(vertex)),
            mix: Mix::uniform(roadmap),
            is_tight: !near.items.is_empty(),
            near: alloc::vec![Arc::new(near)],
        }
    }

    /// The first roadmap of `mix` must be the graph's own.
    pub(super) async fn set_mix(&mut self, mix: &Mix, slicer: &mut Slicer) {
        let is_known = |(k, roadmap): &(usize, &Roadmap)| {
            let known = self.mix.roadmaps.get(*k);
            known.is_some_and(|known| known.radius() == roadmap.radius())
        };
        let known = mix.roadmaps.iter().enumerate().take_while(is_known).count();
        self.near.truncate(known);
        for roadmap in &mix.roadmaps[known..] {
            self.near.push(Arc::new(near_moves(roadmap, slicer).await));
        }
        self.is_tight = self.near.iter().any(|near| !near.items.is_empty());
        self.mix = mix.clone();
    }

    pub(super) fn vertices(&self) -> usize {
        self.mouths.len()
    }

    pub(super) fn link(&self, from: u32, to: u32) -> Option<&Link> {
        self.out.of(from).iter().find(|link| link.vertex == to)
    }

    /// The moves of a robot of the second size class that are in conflict with this move of one of the first, although
    /// common ends do not reveal it. A wait has the same vertex twice.
    pub(super) fn near(&self, from: u32, to: u32, [one, other]: [u8; 2]) -> &[(u32, u32)] {
        let link = self.link(from, to);
        self.near[pair(one, other)].of(link.map_or(from, |link| self.vertices() as u32 + link.lane))
    }

    /// The steps that a robot needs to turn.
    #[inline]
    pub(super) fn turns(&self, from: u8, to: u8) -> u32 {
        if self.turns_take_steps {
            quarters(from, to)
        } else {
            0
        }
    }
}

async fn near_moves(roadmap: &Roadmap, slicer: &mut Slicer) -> Lists<(u32, u32)> {
    let vertices = roadmap.vertex_count();
    let list = |k: u32, moves: &mut Vec<(u32, u32)>| {
        let floor = k
            .checked_sub(vertices as u32)
            .map_or(Floor::Vertex(k), Floor::Lane);
        let others = roadmap.conflicts(floor);
        let near = others
            .iter()
            .filter(|other| is_used(roadmap, **other) && is_near(roadmap, floor, **other));
        moves.extend(near.map(|other| ends(roadmap, *other)));
        others.len()
    };
    Lists::new(vertices + roadmap.lane_count(), list, slicer).await
}

/// The quarter turns from one heading to another.
#[inline]
pub(super) fn quarters(from: u8, to: u8) -> u32 {
    [0, 1, 2, 1][usize::from(to.wrapping_sub(from) % 4)]
}

/// The heading that is nearest to the direction of `lane`, in quarter turns from east.
pub(super) fn heading(roadmap: &Roadmap, lane: u32) -> u8 {
    let lane = roadmap.lane(lane);
    let (from, to) = (roadmap.point(lane.from), roadmap.point(lane.to));
    let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
    if dx * dx >= dy * dy {
        if dx < 0.0 { 2 } else { 0 }
    } else if dy < 0.0 {
        3
    } else {
        1
    }
}

fn ends(roadmap: &Roadmap, floor: Floor) -> (u32, u32) {
    match floor {
        Floor::Vertex(vertex) => (vertex, vertex),
        Floor::Lane(lane) => (roadmap.lane(lane).from, roadmap.lane(lane).to),
    }
}

/// A window names only vertices, so of the lanes from one vertex to another only the first is used.
fn is_used(roadmap: &Roadmap, floor: Floor) -> bool {
    let Floor::Lane(lane) = floor else { return true };
    let (from, to) = ends(roadmap, floor);
    let mut lanes = roadmap.lanes_from(from).iter();
    from != to && lanes.find(|other| roadmap.lane(**other).to == to) == Some(&lane)
}

/// Whether two conflicting pieces of floor exclude each other for more than a common end.
fn is_near(roadmap: &Roadmap, one: Floor, other: Floor) -> bool {
    let ((a, b), (c, d)) = (ends(roadmap, one), ends(roadmap, other));
    let touches = |vertex: u32, floor: Floor| {
        roadmap
            .conflicts(Floor::Vertex(vertex))
            .binary_search(&floor)
            .is_ok()
    };
    match (b == c, d == a) {
        _ if a == c || b == d => false,
        (true, true) => false,
        (true, false) => touches(a, other) || touches(d, one),
        (false, true) => touches(c, one) || touches(b, other),
        (false, false) => true,
    }
}
