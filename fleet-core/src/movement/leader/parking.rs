//! Where idle robots go.

use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::layout::Bottleneck;
use super::robots::Robots;
use super::router::Router;
use super::trip::{Errand, State, Trip};
use crate::movement::message::Intent;
use crate::movement::roadmap::Floor;
use crate::movement::table::Position;
use crate::movement::ways::lanes_to_nearest;
use crate::sorted::{Sort, SortedSet};
use crate::time::Time;

/// A robot often gets its next task at once. So it sets out for a parking place only after this time.
const LINGER: Duration = Duration::from_secs(5);

/// Idle robots stay this many median lane lengths away from robots that people have put into one zone, so that those can come out.
const FROM_A_CROWD: f64 = 3.0;

/// Parking measures no more ways in a step that has done this much work. The next step finds the measured ones remembered.
const WORK: usize = 10_000;
/// A robot considers this many of the nearest free places.
const PLACES: usize = 100;

/// Gives an errand to each idle robot that should not stay where it is.
pub(super) fn send_idle_robots(router: &mut Router, robots: &Robots, now: Time) {
    let (kinds, layout) = (router.kinds.clone(), router.layout.clone());
    if kinds.rules.parking.is_empty() && kinds.rules.stations.is_empty() {
        return;
    }
    let mut taken: SortedSet<u32> = router
        .timetable
        .all()
        .filter_map(|(_, booking)| booking.end()?.vertex)
        .collect();
    taken.extend(router.trips.iter().filter_map(|trip| trip.errand?.stop.vertex));
    // A robot that parked where another wants to work would only be sent out again.
    let wanted: SortedSet<_> = router
        .trips
        .iter()
        .filter_map(Trip::stop)
        .filter_map(|stop| Some(layout[stop.vertex?].bottleneck))
        .collect();
    taken.extend(
        kinds
            .rules
            .parking
            .iter()
            .filter(|vertex| wanted.contains(&layout[**vertex].bottleneck)),
    );
    let (tips, mut hubs) = (
        router
            .trips
            .iter()
            .filter_map(|trip| trip.tip.on_vertex(&kinds.rules.roadmap)),
        SortedSet::new(),
    );
    let crowded: Vec<u32> = tips
        .filter(|tip| kinds.zones.contain(*tip) && !hubs.insert(kinds.zones.hub(*tip)))
        .collect();
    let awaited = router.bottlenecks().lacking_room();
    let must_be_free = |vertex: &u32| {
        let roadmap = &kinds.rules.roadmap;
        let metres = |other: &u32| roadmap.point(*other).distance(roadmap.point(*vertex));
        crowded
            .iter()
            .any(|other| metres(other) <= FROM_A_CROWD * kinds.rules.usual_lane)
            || layout
                .zones(Floor::Vertex(*vertex))
                .iter()
                .any(|(zone, _)| awaited.contains(&Bottleneck::Zone(*zone)))
    };
    for slot in 0..router.trips.len() {
        let (trip, is_at_rest) = (&mut router.trips[slot], router.timetable[slot].moves.len() == 1);
        if is_at_rest && matches!(trip.state, State::Travelling(_)) && trip.stop().is_none() {
            (trip.state, trip.errand) = (State::Idle, None);
        }
        let has_paused = is_at_rest && router.now >= trip.searched + LINGER.as_secs_f64();
        let is_free =
            trip.errand.is_none() && trip.can_drive && (has_paused || trip.state == State::Unrouted(0));
        let idle = robots
            .get(&trip.robot)
            .filter(|tracked| is_free && tracked.intent() == Intent::Idle);
        let Some((tracked, here)) = idle.zip(trip.tip.vertex) else {
            continue;
        };
        if let Some(place) = choose(
            (router, slot),
            &must_be_free,
            here,
            now.since(tracked.since),
            &taken,
        ) {
            taken.insert(place);
            let errand = Errand {
                stop: Position::of(place, &kinds.rules.roadmap),
                work: None,
            };
            router.trips[slot].begin(Some(errand));
        }
    }
}

/// The vertex to which the idle robot in `slot` on `here` should go, if any. `taken` has those that other robots stand on or
/// go to. No robot parks on one that `must_be_free`.
fn choose(
    (router, slot): (&mut Router, usize),
    must_be_free: &dyn Fn(&u32) -> bool,
    here: u32,
    idle: Duration,
    taken: &SortedSet<u32>,
) -> Option<u32> {
    let (kinds, layout, kind) = (
        router.kinds.clone(),
        router.layout.clone(),
        router.timetable[slot].body.kind,
    );
    let (rules, roadmap) = (&kinds.rules, &kinds.rules.roadmap);
    let is_station = |vertex: &u32| rules.stations.binary_search(vertex).is_ok() || must_be_free(vertex);
    let is_parked = rules.parking.binary_search(&here).is_ok() && !must_be_free(&here);
    if is_parked || (idle < LINGER && !is_station(&here)) {
        return None;
    }
    let has_room = |vertex: &u32| layout[*vertex].room == layout[here].room;
    let free = rules
        .parking
        .iter()
        .copied()
        .filter(|vertex| !taken.contains(vertex) && has_room(vertex) && !must_be_free(vertex))
        .filter(|vertex| !kinds.separates(kind, [here, *vertex]));
    let nearest = nearest_by_way(router, slot, free.collect());
    if nearest.is_some() || !is_station(&here) || router.work >= WORK {
        return nearest;
    }
    let is_open = |lane| !router.obstacles.bar_lane(lane, kind, &kinds) && has_room(&roadmap.lane(lane).to);
    let is_free = |vertex| !is_station(&vertex) && !taken.contains(&vertex);
    let lanes = lanes_to_nearest(roadmap, here, is_open, is_free)?;
    Some(roadmap.lane(*lanes.last()?).to)
}

/// Of these `places`, the one to which the robot has the shortest way. On a large map, the work may end the comparison early.
fn nearest_by_way(router: &mut Router, slot: usize, mut places: Vec<u32>) -> Option<u32> {
    let (kinds, here) = (router.kinds.clone(), router.trips[slot].tip.point);
    let straight = |place: u32| kinds.rules.roadmap.point(place).distance(here);
    places.order_by_key(|place| OrderedFloat(straight(*place)));
    let (mut nearest, mut least) = (None, f64::INFINITY);
    for &place in places.iter().take(PLACES) {
        // No way is shorter than the straight line, so the remaining places need not be measured.
        if straight(place) >= least || router.work >= WORK {
            break;
        }
        let metres = router.metres_to(slot, Position::of(place, &kinds.rules.roadmap));
        if metres < least {
            (nearest, least) = (Some(place), metres);
        }
    }
    if nearest.is_none() && !places.is_empty() && router.work < WORK {
        // The robot is cut off from them all. It looks again after a pause.
        router.trips[slot].searched = router.now;
    }
    nearest
}
