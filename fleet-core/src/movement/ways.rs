//! Whether a way leads to a goal at all, whatever the planner thinks.

use alloc::vec::Vec;

use crate::graph::breadth_first;
use crate::movement::roadmap::Roadmap;

/// The lanes of a way from `start` to `goal`, on a floor without robots. It takes only lanes that are open.
pub(super) fn fewest_lanes(
    roadmap: &Roadmap,
    [start, goal]: [u32; 2],
    is_open: impl Fn(u32) -> bool,
) -> Option<Vec<u32>> {
    let with_start = |lane: &u32| (*lane, roadmap.lane(*lane).from);
    let arriving = |vertex| roadmap.lanes_to(vertex).iter().map(with_start);
    breadth_first(goal, arriving, is_open, |vertex| vertex == start)
}

/// The same to the nearest of several goals.
pub(super) fn lanes_to_nearest(
    roadmap: &Roadmap,
    start: u32,
    is_open: impl Fn(u32) -> bool,
    is_goal: impl Fn(u32) -> bool,
) -> Option<Vec<u32>> {
    let with_end = |lane: &u32| (*lane, roadmap.lane(*lane).to);
    let leaving = |vertex| roadmap.lanes_from(vertex).iter().map(with_end);
    let mut lanes = breadth_first(start, leaving, is_open, is_goal)?;
    lanes.reverse();
    Some(lanes)
}
