//! Books the moves that solve a jam.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::super::booking::{Action, Move};
use super::super::layout::Bottleneck;
use super::super::router::Router;
use super::super::trip::State;
use crate::movement::table::Step;
use crate::sorted::{Sort, SortedMap};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::movement::leader) enum Outcome {
    Booked,
    /// No moves get the robot past the others.
    NoRoom,
    NotNow,
}

/// Books `lanes` one by one, after all other moves. The next estimate lets those overlap in time that do not touch.
pub(in crate::movement::leader) fn book(slot: usize, lanes: &[(usize, u32)], router: &mut Router) -> Outcome {
    let (kinds, timetable) = (router.kinds.clone(), &router.timetable);
    let (roadmap, zones) = (&kinds.rules.roadmap, &kinds.zones);
    let ends = timetable
        .all()
        .filter_map(|(_, booking)| booking.moves.back().map(|rest| OrderedFloat(rest.end())));
    let mut time = ends.max().map_or(router.now, |end| end.0);
    let drives = |slot: usize| {
        Vec::from_iter(
            timetable[slot]
                .planned()
                .filter(|it| it.action == Action::Drive)
                .cloned(),
        )
    };
    let mut ways = SortedMap::from_iter([(slot, drives(slot))]);
    for &(slot, lane) in lanes {
        let (way, body) = (
            ways.entry(slot).or_insert_with(|| drives(slot)),
            &timetable[slot].body,
        );
        let before = way.last().map_or(body.direction, Move::last_direction);
        let (timing, _) = body.gait.on_lane(before, lane, roadmap);
        time += 1.0;
        way.push(
            Move::drive(
                roadmap.point(roadmap.lane(lane).from),
                Step::along(lane, roadmap),
                body.radius,
                zones,
            )
            .timed(time, timing),
        );
    }
    if overfills_a_zone(&ways, router) {
        return Outcome::NotNow;
    }
    for (mover, mut way) in ways {
        let (trip, booking) = (&mut router.trips[mover], &router.timetable[mover]);
        let end = way.last().map_or(trip.tip, |last| last.step.end);
        let work = trip
            .errand
            .filter(|errand| errand.stop == end && mover == slot)
            .and_then(|errand| errand.work);
        if let Some(work) = work.filter(|work| work.dock == 0.0) {
            let timing = booking.body.gait.standing(work.seconds.unwrap_or(0.0));
            way.push(Move::stand(Action::Work, end, booking.body.radius, zones).timed(time + 1.0, timing));
            (trip.state, trip.queued_since) = (State::Travelling(router.now), None);
        }
        way.push(booking.rest(end, time + 1.0, zones));
        router.timetable.book(mover, way, false);
    }
    router.estimate();
    Outcome::Booked
}

fn overfills_a_zone(ways: &SortedMap<usize, Vec<Move>>, router: &Router) -> bool {
    let mut shared = (0..)
        .zip(&router.kinds.zones.all)
        .filter(|(_, zone)| zone.is_shared());
    shared.any(|(number, zone)| {
        let mut users: Vec<usize> = router
            .bottlenecks()
            .visitors(Bottleneck::Zone(number))
            .into_iter()
            .map(|(slot, _)| slot)
            .collect();
        let most = zone.capacity.max(users.len());
        users.extend(
            ways.iter()
                .filter(|(_, way)| way.iter().any(|it| it.zones.contains(&(number, false))))
                .map(|(slot, _)| *slot),
        );
        users.order();
        users.dedup();
        users.len() > most
    })
}
