//! The floor of mutex groups, as the rectangles that traffic control takes.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;
use fleet_core::movement::Rules;
use fleet_core::resource::Region;

use crate::layout::{Group, Layout, Spot};

/// The most rectangles for one lane.
const PIECES: f64 = 256.0;

/// The areas of each group. `place` converts to the coordinates of `rules`.
pub(super) fn areas(layout: &Layout, rules: &Rules, place: &dyn Fn(Spot) -> Point) -> Vec<Vec<Region>> {
    let ends = layout.groups.values().flatten().flatten();
    let mut lanes_at: BTreeMap<Spot, Group> = ends.map(|end| (*end, BTreeSet::new())).collect();
    for lane in &layout.lanes {
        let [a, b] = [lane.from, lane.to].map(|end| layout.vertices[end]);
        for end in [a, b] {
            if let Some(lanes) = lanes_at.get_mut(&end) {
                lanes.insert([a.min(b), a.max(b)]);
            }
        }
    }
    let of_group = |group: &Group| {
        // A robot that waited between two lanes of the group would block the one that it has let in.
        let is_inside = |end: Spot| {
            group.contains(&[end; 2]) || (lanes_at[&end].len() > 1 && lanes_at[&end].is_subset(group))
        };
        // Robots wait at the other ends, so those must be more than the tolerance from the areas.
        let gap = |end: Spot| {
            if is_inside(end) {
                0.0
            } else {
                2.0 * rules.tolerance()
            }
        };
        group
            .iter()
            .flat_map(|ends| cover(ends.map(place), ends.map(gap), rules.body_radius()))
            .collect()
    };
    layout.groups.values().map(of_group).collect()
}

/// Rectangles that cover a line but for `gaps` at its ends. A slanted line gets many, so that none reaches more than `width` from it.
fn cover([from, to]: [Point; 2], gaps: [f64; 2], width: f64) -> impl Iterator<Item = Region> {
    let (x, y) = (to.x() - from.x(), to.y() - from.y());
    let [before, after] = gaps.map(|gap| (gap / from.distance(to).max(f64::EPSILON)).min(0.5));
    let pieces = (x.abs().min(y.abs()) / width).ceil().clamp(1.0, PIECES);
    let corner = move |k: u32| {
        let share = before + (1.0 - before - after) * f64::from(k) / pieces;
        Point::new(from.x() + share * x, from.y() + share * y)
    };
    (0..pieces as u32).map(move |k| Region::between(corner(k), corner(k + 1)))
}
