//! Where idle robots go.

use alloc::collections::VecDeque;
use core::time::Duration;

use crate::movement::rules::Rules;
use crate::sorted::SortedSet;

/// A robot often gets its next task at once. So it sets out for a parking place only after this time.
const LINGER: Duration = Duration::from_secs(5);

/// The vertex to which an idle robot on `here` should go, if any. `taken` has those that other robots stand on or go to.
pub(super) fn choose(rules: &Rules, here: u32, idle: Duration, taken: &SortedSet<u32>) -> Option<u32> {
    let (roadmap, is_station) = (&rules.roadmap, |vertex: &u32| {
        rules.stations.binary_search(vertex).is_ok()
    });
    if rules.parking.binary_search(&here).is_ok() || (idle < LINGER && !is_station(&here)) {
        return None;
    }
    let metres = |vertex: &u32| roadmap.point(*vertex).distance(roadmap.point(here));
    let free = rules
        .parking
        .iter()
        .copied()
        .filter(|vertex| !taken.contains(vertex));
    let nearest = free.min_by(|a, b| metres(a).total_cmp(&metres(b)));
    if nearest.is_some() || !is_station(&here) {
        return nearest;
    }
    let (mut seen, mut queue) = (SortedSet::from([here]), VecDeque::from([here]));
    while let Some(vertex) = queue.pop_front() {
        if !is_station(&vertex) && !taken.contains(&vertex) {
            return Some(vertex);
        }
        let next = roadmap
            .lanes_from(vertex)
            .iter()
            .map(|lane| roadmap.lane(*lane).to);
        queue.extend(next.filter(|next| seen.insert(*next)));
    }
    None
}
