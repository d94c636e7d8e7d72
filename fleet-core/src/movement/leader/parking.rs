//! Where idle robots go.

use alloc::collections::VecDeque;
use core::time::Duration;

use crate::movement::kinds::Kinds;
use crate::sorted::SortedSet;

/// A robot often gets its next task at once. So it sets out for a parking place only after this time.
const LINGER: Duration = Duration::from_secs(5);

/// Idle robots stay this many median lane lengths away from robots that people have put into one zone, so that those can come out.
const FROM_A_CROWD: f64 = 3.0;

/// What the choice of a place depends on, beside the rules.
pub(super) struct Places<'a> {
    /// For each vertex, how many a robot on it can still drive around on. No way leads back from one with fewer.
    pub(super) room: &'a [u32],
    /// The vertices of robots that share a zone with another.
    pub(super) crowded: &'a [u32],
}

/// The vertex to which an idle robot of this `kind` on `here` should go, if any. `taken` has those that other robots stand on or go to.
pub(super) fn choose(
    (kinds, kind): (&Kinds, u8),
    places: &Places<'_>,
    here: u32,
    idle: Duration,
    taken: &SortedSet<u32>,
) -> Option<u32> {
    let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
    let is_by_crowd = |vertex: &u32| {
        let metres = |other: &u32| roadmap.point(*other).distance(roadmap.point(*vertex));
        places
            .crowded
            .iter()
            .any(|other| metres(other) <= FROM_A_CROWD * rules.usual_lane)
    };
    let is_station = |vertex: &u32| rules.stations.binary_search(vertex).is_ok() || is_by_crowd(vertex);
    let is_parked = rules.parking.binary_search(&here).is_ok() && !is_by_crowd(&here);
    if is_parked || (idle < LINGER && !is_station(&here)) {
        return None;
    }
    let has_room = |vertex: &u32| places.room[*vertex as usize] == places.room[here as usize];
    let metres = |vertex: &u32| roadmap.point(*vertex).distance(roadmap.point(here));
    let free = rules
        .parking
        .iter()
        .copied()
        .filter(|vertex| !taken.contains(vertex) && has_room(vertex) && !is_by_crowd(vertex))
        .filter(|vertex| !kinds.separates(kind, [here, *vertex]));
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
            .filter(|lane| !kinds.mix.is_shut(**lane, kind))
            .map(|lane| roadmap.lane(*lane).to);
        queue.extend(next.filter(|next| has_room(next) && seen.insert(*next)));
    }
    None
}
