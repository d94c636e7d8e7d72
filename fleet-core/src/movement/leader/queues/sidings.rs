//! Where robots stand while they wait, or while another needs their dead end.

use alloc::vec::Vec;

use super::gates::Gates;
use crate::movement::leader::busy::BusyStops;
use crate::movement::planner::{Aim, Mix, Mover};
use crate::movement::roadmap::Floor;
use crate::sorted::{SortedMap, SortedSet};

/// The leader searches this many vertices for a place where a robot can wait.
const LOOK: usize = 256;
/// The leader prefers a siding to another free vertex if it is at most this many lanes further.
const FOR_A_SIDING: u32 = 8;

/// The free places of one step.
pub(super) struct Sidings<'a> {
    gates: &'a Gates,
    mix: &'a Mix,
    /// By robot.
    kinds: Vec<u8>,
    /// The gates that robots want, and their entrances.
    wanted: SortedSet<u32>,
    /// The vertices on which a robot would keep a large one from those, or from a busy stop.
    near: SortedSet<u32>,
    /// By gate: the robot that stands there for good, or goes there to wait. And how many robots are in it.
    taken: SortedMap<u32, usize>,
    present: SortedMap<u32, u32>,
}

impl<'a> Sidings<'a> {
    pub(super) fn new(
        gates: &'a Gates,
        wanted: impl Iterator<Item = u32>,
        busy: &BusyStops,
        mix: &'a Mix,
        movers: &[Mover],
    ) -> Self {
        let wanted: SortedSet<u32> = wanted.flat_map(|gate| [gate, gates.entrance(gate)]).collect();
        let widest = (mix.largest() > 0).then(|| mix.between(mix.largest(), mix.largest()));
        let near = widest.into_iter().flat_map(|roadmap| {
            let places = wanted.iter().copied().chain(busy.vertices());
            places.flat_map(|vertex| roadmap.blocked_by(Floor::Vertex(vertex)))
        });
        let near = near.filter_map(|floor| match floor {
            Floor::Vertex(vertex) => Some(vertex),
            Floor::Lane(_) => None,
        });
        let mut sidings = Sidings {
            gates,
            mix,
            kinds: movers.iter().map(|mover| mover.kind).collect(),
            near: near.collect(),
            wanted,
            taken: SortedMap::new(),
            present: SortedMap::new(),
        };
        for (k, mover) in movers.iter().enumerate() {
            *sidings.present.entry(gates.of(mover.vertex)).or_default() += 1;
            if mover.aim == Aim::Stand {
                sidings.taken.insert(gates.of(mover.vertex), k);
            }
        }
        sidings
    }

    /// Whether a robot on `vertex` keeps others from a gate or a resource.
    pub(super) fn is_in_the_way(&self, vertex: u32) -> bool {
        self.wanted.contains(&self.gates.of(vertex))
            || self.gates.is_in_zone(vertex)
            || self.near.contains(&vertex)
    }

    /// Whether `robot` fits on `vertex`, and keeps no large robot from a gate there.
    pub(super) fn has_room(&self, robot: usize, vertex: u32) -> bool {
        let (mut lanes, kind) = (self.gates.roadmap.lanes_to(vertex).iter(), self.kinds[robot]);
        !self.near.contains(&vertex) && (kind == 0 || lanes.any(|lane| !self.mix.is_shut(*lane, kind)))
    }

    /// Whether `robot` may go on to `vertex`, which it has chosen. If so, no other robot chooses it.
    pub(super) fn keep(&mut self, robot: usize, vertex: u32) -> bool {
        !self.is_in_the_way(vertex) && *self.taken.entry(self.gates.of(vertex)).or_insert(robot) == robot
    }

    /// The place to which `robot` on `here` should go, if any: a siding within `lanes`, or any place if it `must` leave.
    /// It considers only vertices that `suit`.
    pub(super) fn choose(
        &mut self,
        robot: usize,
        here: u32,
        (lanes, must): (u32, bool),
        suit: impl Fn(u32) -> bool,
    ) -> Option<u32> {
        let gates = self.gates;
        let is_free = |vertex: u32| {
            let gate = gates.of(vertex);
            let others = self
                .present
                .get(&gate)
                .map_or(0, |count| count - u32::from(gate == gates.of(here)));
            others == 0
                && !self.taken.contains_key(&gate)
                && !self.is_in_the_way(vertex)
                && self.has_room(robot, vertex)
                && suit(vertex)
        };
        let near = gates
            .around(here)
            .take(LOOK)
            .take_while(|(_, away)| must || *away <= lanes);
        let (mut best, mut any) = (None, None);
        for (vertex, away) in near.filter(|(vertex, _)| is_free(*vertex)) {
            if any.is_some_and(|(_, nearest)| away > nearest + FOR_A_SIDING) {
                break;
            }
            if gates.is_siding(vertex) {
                best = Some(vertex);
                break;
            }
            any = any.or(must.then_some((vertex, away)));
        }
        let vertex = best.or(any.map(|(vertex, _)| vertex))?;
        self.keep(robot, vertex).then_some(vertex)
    }
}
