//! Whether a way leads to a goal at all, whatever the planner thinks.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::movement::roadmap::Roadmap;

/// The lanes of a way from `start` to `goal`, on a floor without robots. It takes only lanes that are open.
pub(super) fn fewest_lanes(
    roadmap: &Roadmap,
    [start, goal]: [u32; 2],
    is_open: impl Fn(u32) -> bool,
) -> Option<Vec<u32>> {
    let mut next = alloc::vec![None; roadmap.vertex_count()];
    let mut queue = VecDeque::from([goal]);
    while let Some(vertex) = queue.pop_front() {
        if vertex == start {
            let after = |lane: &u32| next[roadmap.lane(*lane).to as usize];
            return Some(core::iter::successors(next[start as usize], after).collect());
        }
        for &lane in roadmap.lanes_to(vertex) {
            let from = roadmap.lane(lane).from;
            if from != goal && next[from as usize].is_none() && is_open(lane) {
                next[from as usize] = Some(lane);
                queue.push_back(from);
            }
        }
    }
    None
}
