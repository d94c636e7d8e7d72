//! The shortest way out of a closure.

use alloc::collections::BinaryHeap;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::iter;

use ordered_float::OrderedFloat;

use super::grants::{Applicant, Grants, Reason};
use crate::movement::table::{Base, Step};
use crate::place::Point;
use crate::sorted::SortedMap;

/// The search gives up after this many vertices, so that the leader stays quick. The planner then moves the robot as usual.
const MOST: usize = 1_024;

/// The metres that a robot at `point` has at least to drive until its centre is outside. `None` if it is in no closure.
pub(super) fn depth(grants: &Grants<'_>, point: Point) -> Option<f64> {
    let depths = grants.closures.iter().filter_map(|closure| closure.depth(point));
    depths.reduce(f64::max)
}

/// Returns the length and the lanes of the shortest way from `start` to a vertex at which the robot touches no closure. The way
/// leads only over floor that the robot could be granted now.
pub(super) fn way_out(
    grants: &Grants<'_>,
    who: Applicant,
    base: &Base,
    start: u32,
) -> Option<(f64, Vec<u32>)> {
    let (roadmap, radius) = (&grants.kinds.rules.roadmap, grants.kinds.radius(who.kind));
    let mut reached = SortedMap::from_iter([(start, (0.0, None))]);
    let mut open = BinaryHeap::from([Reverse((OrderedFloat(0.0), start))]);
    for _ in 0..MOST {
        let Reverse((_, vertex)) = open.pop()?;
        let (here, (metres, last)) = (roadmap.point(vertex), reached[&vertex]);
        if !grants
            .closures
            .iter()
            .any(|closure| closure.is_touched([here; 2], radius))
        {
            let earlier = |lane: &u32| reached[&roadmap.lane(*lane).from].1;
            let mut lanes = Vec::from_iter(iter::successors(last, earlier));
            lanes.reverse();
            return Some((metres, lanes));
        }
        for &lane in roadmap.lanes_from(vertex) {
            let (to, step) = (roadmap.lane(lane).to, Step::along(lane, roadmap));
            let further = metres + step.lines(here).map(|[from, to]| from.distance(to)).sum::<f64>();
            if reached.get(&to).is_none_or(|(known, _)| further < *known)
                && !step.by_lift
                && !grants.is_closed(step.lines(here), who.kind)
                && grants.allows(who, base, (here, &step), Reason::Parting)
            {
                reached.insert(to, (further, Some(lane)));
                let rest = depth(grants, roadmap.point(to)).unwrap_or(0.0);
                open.push(Reverse((OrderedFloat(further + rest), to)));
            }
        }
    }
    None
}
