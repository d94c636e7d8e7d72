//! Who may take the roads of a map, and which lanes of a roadmap these were cut into.

use std::collections::BTreeMap;

use fleet_core::Point;
use fleet_core::movement::Roadmap;

use crate::limit::Limit;

/// A bend that was shifted there and back is within this many metres of where it was.
const SAME: f64 = 1e-4;

#[derive(Default, Debug)]
pub(super) struct Roads {
    /// Roads end at the vertices with lower numbers. All others on them are cuts.
    pub(super) ends: u32,
    /// By their ends, the bends and the users of the roads that are not for all.
    roads: BTreeMap<[u32; 2], Vec<(Vec<Point>, Limit)>>,
    rides: BTreeMap<[u32; 2], Limit>,
}

impl Roads {
    pub(super) fn add(&mut self, ends: [u32; 2], bends: Vec<Point>, users: Limit) {
        if users != Limit::default() {
            self.roads.entry(ends).or_default().push((bends, users));
        }
    }

    pub(super) fn add_ride(&mut self, ends: [u32; 2], users: Limit) {
        let others = self.rides.entry(ends).or_insert(users);
        *others = others.or(users);
    }

    /// The users of each lane. `to_plane` converts the points of `roadmap` to the fleet's plane.
    pub(super) fn users(&self, roadmap: &Roadmap, to_plane: impl Fn(Point) -> Point) -> Vec<Limit> {
        let mut all = vec![Limit::default(); roadmap.lane_count()];
        for first in 0..roadmap.lane_count() as u32 {
            let lane = roadmap.lane(first);
            if lane.by_lift {
                all[first as usize] = self.rides.get(&[lane.from, lane.to]).copied().unwrap_or_default();
            } else if lane.from < self.ends {
                let pieces = self.pieces(roadmap, first);
                let ends = [lane.from, roadmap.lane(pieces[pieces.len() - 1]).to];
                let bends = pieces.iter().flat_map(|piece| roadmap.bends(*piece));
                let bends: Vec<Point> = bends.map(|bend| to_plane(*bend)).collect();
                let is_same = |other: &[Point]| {
                    other.len() == bends.len() && other.iter().zip(&bends).all(|(a, b)| a.distance(*b) < SAME)
                };
                let mut between = self.roads.get(&ends).into_iter().flatten();
                if let Some((_, users)) = between.find(|(other, _)| is_same(other)) {
                    pieces.iter().for_each(|piece| all[*piece as usize] = *users);
                }
            }
        }
        all
    }

    /// The lanes of the road that begins with the lane `first`.
    fn pieces(&self, roadmap: &Roadmap, first: u32) -> Vec<u32> {
        let onwards = |last: &u32| {
            let lane = roadmap.lane(*last);
            // On a ring, both lanes from a cut can lead to one vertex.
            let turns_back = |next: u32| {
                roadmap.lane(next).to == lane.from
                    && roadmap.bends(next).iter().eq(roadmap.bends(*last).iter().rev())
            };
            let mut next = roadmap.lanes_from(lane.to).iter().copied();
            next.find(|next| lane.to >= self.ends && !turns_back(*next))
        };
        std::iter::successors(Some(first), onwards)
            .take(roadmap.lane_count())
            .collect()
    }
}
