//! The metres from each vertex to a goal, on a floor without traffic. They guide the search for a way.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::booking::Body;
use super::gait::Direction;
use super::layout::Layout;
use super::obstacles::Obstacles;
use crate::graph::{BestFirst, rank_u32};
use crate::movement::kinds::Kinds;
use crate::movement::table::Position;
use crate::place::Point;
use crate::sorted::SortedMap;

/// The fields that are kept have at most this many distances together.
const KEPT: usize = 16 << 20;

#[derive(Debug)]
pub(super) struct Field {
    pub(super) goal: Position,
    /// The vertices from which a robot drives straight to the goal, over open floor.
    pub(super) anchors: Vec<u32>,
    metres: Vec<f32>,
}

/// What a field depends on: the goal, the robot's kind and speed, and whether ways lead around fixed robots.
type Key = (Point, Option<u32>, u8, u32, bool);

#[derive(Clone, Default, Debug)]
pub(super) struct Distances {
    /// Each with the number of its last use.
    fields: SortedMap<Key, (Arc<Field>, u64)>,
    uses: u64,
}

impl Distances {
    /// The field of `goal`. Adds the vertices that it has searched to `work`.
    pub(super) fn to(
        &mut self,
        (goal, around_robots): (Position, bool),
        body: &Body,
        (kinds, layout, obstacles): (&Kinds, &Layout, &Obstacles),
        work: &mut usize,
    ) -> Arc<Field> {
        let vertices = kinds.rules.roadmap.vertex_count();
        if self.fields.len() * vertices > KEPT {
            let oldest = self.uses - self.fields.len() as u64 / 2;
            self.fields.retain(|_, (_, used)| *used > oldest);
        }
        let around_robots = around_robots && obstacles.with_robots.all().len() > obstacles.lanes.all().len();
        // Speeds within a quarter of each other agree on which speed limits matter.
        let key = (
            goal.point,
            goal.vertex,
            body.kind,
            (body.gait.speed as f32).to_bits() >> 21,
            around_robots,
        );
        let (field, used) = self.fields.entry(key).or_insert_with(|| {
            *work += vertices;
            (
                Arc::new(Field::new(goal, body, around_robots, (kinds, layout, obstacles))),
                0,
            )
        });
        self.uses += 1;
        *used = self.uses;
        field.clone()
    }
}

impl Field {
    /// Infinite if no way leads from `vertex` to the goal.
    pub(super) fn at(&self, vertex: u32) -> f64 {
        self.metres[vertex as usize].into()
    }

    /// On open floor, the distance spreads between two lanes as a wave does (Sethian 1996, "A fast marching level set
    /// method for monotonically advancing fronts"). So it is about that of straight lines.
    fn new(
        goal: Position,
        body: &Body,
        around_robots: bool,
        (kinds, layout, obstacles): (&Kinds, &Layout, &Obstacles),
    ) -> Self {
        let (roadmap, size) = (&kinds.rules.roadmap, kinds.mix.size(body.kind));
        let anchors = obstacles.entrances(goal.point, body, around_robots, kinds);
        let bars = if around_robots {
            &obstacles.with_robots
        } else {
            &obstacles.lanes
        };
        let mut is_barred = vec![false; roadmap.lane_count()];
        bars.lanes(size).for_each(|lane| is_barred[lane as usize] = true);
        let mut metres = vec![f32::INFINITY; roadmap.vertex_count()];
        // By vertex: the neighbour that has reached it first, and the metres to that.
        let mut first: Vec<Option<(u32, f32)>> = vec![None; metres.len()];
        // The bits of a positive number sort as it does.
        let mut search = BestFirst::new(&mut metres, |vertex, cost: f32| rank_u32(vertex, cost.to_bits()));
        for vertex in anchors.iter().copied().chain(goal.vertex) {
            search.reach(vertex, roadmap.point(vertex).distance(goal.point) as f32);
        }
        while let Some((vertex, here, _)) = search.pop() {
            for &number in roadmap.lanes_to(vertex) {
                let lane = roadmap.lane(number);
                let (from, length) = (lane.from, lane.length_at(body.gait.speed) as f32);
                if search.cost(from) <= here
                    || is_barred[number as usize]
                    || kinds.mix.is_shut(number, body.kind)
                {
                    continue;
                }
                let (other, its_length) = *first[from as usize].get_or_insert((vertex, length));
                let towards = |to: u32| Direction::of([roadmap.point(lane.from), roadmap.point(to)]);
                let is_square = other != vertex
                    && layout[lane.from].is_open
                    && layout[lane.from].is_wide
                    && towards(vertex).cosine(towards(other)).abs() < 0.3;
                let mut further = here + length;
                if is_square {
                    further = further.min(wave([here, search.cost(other)], [length, its_length]));
                }
                search.reach(from, further);
            }
        }
        Field {
            goal,
            anchors,
            metres,
        }
    }
}

/// The distance of a point that has two neighbours at a right angle, from their distances and the lengths to them.
fn wave([later, earlier]: [f32; 2], [one, other]: [f32; 2]) -> f32 {
    let (lag, squares) = (later - earlier, one * one + other * other);
    match lag < other {
        true => later.max(earlier + other * (lag * other + one * libm::sqrtf(squares - lag * lag)) / squares),
        false => f32::INFINITY,
    }
}
