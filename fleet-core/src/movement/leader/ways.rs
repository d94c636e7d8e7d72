//! The way for each aim: to a stop and out again, to a place to wait, or just aside.

use alloc::vec::Vec;

use super::booking::{Action, Move};
use super::distances::Field;
use super::layout::{Bottleneck, Footing};
use super::legs::{INSTANT, Terrain};
use super::search::{Arrival, Search, Target};
use super::timetable::Yields;
use super::trip::{Errand, Trip};
use crate::movement::table::Position;

/// A search checks at most this many legs, and some more for each lane of a long way. It checks fewer for what is only nice to have.
const MOST: usize = 8000;
const MOST_NEARBY: usize = 600;
/// A robot drives these seconds to wait where others need not squeeze by, and this many times as long not to block them.
const FOR_ROOM: f64 = 8.0;
const BLOCKING: f64 = 8.0;
/// Each second from its waiting place to its bottleneck counts this many times.
const NEARER: f64 = 2.0;
/// It is tight within this many radii of a stop that is in use.
const AROUND: f64 = 5.0;

/// What a robot could book.
pub(super) struct Way {
    pub(super) moves: Vec<Move>,
    /// As in a [booking](super::booking::Booking).
    pub(super) moves_on: bool,
}

pub(super) struct Ways<'a> {
    pub(super) terrain: Terrain<'a>,
    pub(super) trips: &'a [Trip],
    /// Later arrivals are of no use.
    pub(super) latest: f64,
}

impl Ways<'_> {
    /// The robot at the end of its granted way.
    fn start(&self) -> Arrival {
        let (terrain, slot, mut busy) = (&self.terrain, self.terrain.seeker.slot, Vec::new());
        terrain.busy_at(self.trips[slot].tip, terrain.body.radius, &mut busy);
        let coming = busy
            .iter()
            .filter(|it| it.costs == Yields::Nothing && it.begin.is_finite());
        Arrival {
            at: self.trips[slot].tip,
            direction: terrain.body.direction,
            time: terrain.timetable[slot].ready(),
            until: coming.map(|it| it.begin).fold(f64::INFINITY, f64::min),
        }
    }

    fn resting(&self, mut moves: Vec<Move>, end: &Arrival, moves_on: bool) -> Way {
        let terrain = &self.terrain;
        moves.push(terrain.timetable[terrain.seeker.slot].rest(
            end.at,
            end.time.max(terrain.now),
            &terrain.kinds.zones,
        ));
        Way { moves, moves_on }
    }

    /// The seconds for which a robot needs its place after it could leave.
    fn leaving(&self) -> f64 {
        let body = &self.terrain.body;
        body.gait.leaving(body.radius) + body.gait.tail()
    }

    fn most(&self, field: &Field, start: Position) -> usize {
        let metres = start
            .vertex
            .map(|vertex| field.at(vertex))
            .filter(|metres| metres.is_finite());
        8 * (metres.unwrap_or(0.0) / self.terrain.kinds.rules.usual_lane).min(MOST as f64) as usize
    }

    /// Whether another robot rests on the floor of `place`, or will.
    fn is_taken(&self, place: Position, radius: f64) -> bool {
        let mut busy = Vec::new();
        self.terrain.busy_at(place, radius, &mut busy);
        busy.iter().any(|it| it.end.is_infinite())
    }

    /// The way to the stop of `errand`, whose distances are in `field`. `onward` has those of the stop after it.
    pub(super) fn to_stop(
        &self,
        errand: Errand,
        field: &Field,
        onward: Option<&Field>,
        work: &mut usize,
    ) -> Option<Way> {
        let (terrain, start, stop) = (&self.terrain, self.start(), errand.stop);
        let (gait, seconds) = (terrain.body.gait, errand.work.and_then(|work| work.seconds));
        let radius = terrain.body.radius + errand.work.map_or(0.0, |work| work.dock);
        if errand.work.is_none() && self.is_taken(stop, radius) {
            return None;
        }
        let (gaps, stays) = (
            terrain.gaps(stop, radius, &mut Vec::new()),
            seconds.unwrap_or(f64::INFINITY) + self.leaving(),
        );
        let begins = |arrival: f64| {
            let begins = gaps
                .iter()
                .map(|[begin, end]| ((arrival + gait.stop).max(terrain.now).max(*begin), *end));
            begins
                .filter(|(begin, end)| begin + stays <= end + INSTANT)
                .map(|(begin, _)| begin)
                .next()
        };
        let soonest = start.time.max(terrain.now - gait.stop)
            + start
                .at
                .point
                .distance(stop.point)
                .min(field.at(start.at.vertex?))
                / gait.speed;
        let target = Target {
            field: Some(field),
            opens: Some(begins(soonest)? - gait.stop),
            ending: &|end| {
                (end.at.point == stop.point && begins(end.time)? + stays <= end.until + INSTANT)
                    .then_some(0.0)
            },
            latest: self.latest,
            most: if self.latest.is_finite() {
                MOST_NEARBY
            } else {
                MOST
            } + self.most(field, start.at),
        };
        let (mut search, mut found) = (Search::new(terrain, start, target), None);
        while found.is_none()
            && let Some((mut moves, mut end)) = search.next_way()
        {
            if errand.work.is_some() {
                let stand = Move::stand(Action::Work, stop, radius, &terrain.kinds.zones);
                let stand = stand.timed(begins(end.time)?, gait.standing(seconds.unwrap_or(0.0)));
                end.time = stand.end();
                moves.push(stand);
            }
            found = match seconds.and_then(|_| self.way_out(end, onward, &mut search.work)) {
                Some((more, end)) => Some(self.resting([moves, more].concat(), &end, true)),
                None => end.until.is_infinite().then(|| self.resting(moves, &end, false)),
            };
        }
        *work += search.work;
        found
    }

    /// The moves from a stop to where the robot can go on while others come. They keep its way out free, until it has a new goal.
    fn way_out(
        &self,
        start: Arrival,
        onward: Option<&Field>,
        work: &mut usize,
    ) -> Option<(Vec<Move>, Arrival)> {
        let (layout, roadmap) = (self.terrain.layout, &self.terrain.kinds.rules.roadmap);
        let own = layout[start.at.vertex?];
        if own.is_wide {
            return Some((Vec::new(), start));
        }
        let onward =
            onward.filter(|field| start.at.vertex.is_some_and(|vertex| field.at(vertex).is_finite()));
        let ending = |end: &Arrival| {
            let vertex = end.at.vertex.filter(|vertex| layout[*vertex].room >= own.room)?;
            let rest = onward.map_or(0.0, |field| field.at(vertex) / self.terrain.body.gait.speed);
            (layout.is_clear_of(own.bottleneck, vertex, roadmap) && end.time + self.leaving() <= end.until)
                .then_some(rest)
        };
        // Nobody queues on the way out.
        let mut tolls = self.terrain.tolls.clone();
        tolls.retain(|bottleneck, _| matches!(bottleneck, Bottleneck::Zone(_)));
        tolls.values_mut().for_each(|toll| *toll = f64::INFINITY);
        let terrain = Terrain {
            tolls: &tolls,
            now: start.time,
            ..self.terrain
        };
        let target = Target {
            field: onward,
            opens: None,
            ending: &ending,
            latest: f64::INFINITY,
            most: MOST_NEARBY,
        };
        let mut search = Search::new(
            &terrain,
            Arrival {
                time: f64::NEG_INFINITY,
                ..start
            },
            target,
        );
        let found = search.next_way();
        *work += search.work;
        let (mut moves, end) = found?;
        moves
            .iter_mut()
            .take(1)
            .for_each(|first| first.timing.pause = 0.0);
        Some((
            moves,
            Arrival {
                time: end.time.max(start.time),
                ..end
            },
        ))
    }

    /// The way to a place that nobody is planned to need. With a `field`, that is a place to wait near its goal.
    pub(super) fn aside(&self, field: Option<&Field>, work: &mut usize) -> Option<Way> {
        let (terrain, start) = (&self.terrain, self.start());
        let room = terrain.layout[start.at.vertex?].room;
        let ending = |end: &Arrival| {
            let vertex = end.at.vertex?;
            if end.until.is_finite() || (end.at != start.at && terrain.layout[vertex].is_trap) {
                return None;
            }
            let Some(field) = field else {
                // The search of joint moves can help only a robot on a vertex.
                let is_stuck = self.trips[terrain.seeker.slot].stop().is_some();
                let price = match end.at == start.at {
                    true if is_stuck && end.at.on_vertex(&terrain.kinds.rules.roadmap).is_none() => {
                        FOR_ROOM * BLOCKING
                    }
                    true => 0.0,
                    false => self.hindrance(end.at, vertex) / FOR_ROOM,
                };
                return (terrain.layout[vertex].room >= room).then_some(price);
            };
            let rest = NEARER * field.at(vertex) / terrain.body.gait.speed;
            (!self.is_taken(end.at, terrain.body.radius)).then(|| rest + self.hindrance(end.at, vertex))
        };
        let most = field.map_or(MOST, |field| MOST_NEARBY + self.most(field, start.at));
        let mut search = Search::new(
            terrain,
            start,
            Target {
                field,
                opens: None,
                ending: &ending,
                latest: f64::INFINITY,
                most,
            },
        );
        let found = search.next_way();
        *work += search.work;
        found.map(|(moves, end)| self.resting(moves, &end, false))
    }

    /// The seconds that the robot should rather drive than rest at `place`.
    fn hindrance(&self, place: Position, vertex: u32) -> f64 {
        let (terrain, radius) = (&self.terrain, self.terrain.body.radius);
        let (layout, roadmap) = (terrain.layout, &terrain.kinds.rules.roadmap);
        let mut footing = layout[vertex].footing;
        for stop in self.trips.iter().filter_map(Trip::stop) {
            let bottleneck = stop.vertex.map(|vertex| layout[vertex].bottleneck);
            let mut next = roadmap
                .lanes_from(vertex)
                .iter()
                .map(|lane| roadmap.lane(*lane).to)
                .chain([vertex]);
            if next.any(|vertex| Some(layout[vertex].bottleneck) == bottleneck) {
                footing = footing.max(Footing::Blocking);
            } else if stop.point.distance(place.point) < AROUND * radius {
                footing = footing.max(Footing::Tight);
            }
        }
        // Robots that wait side by side are a wall.
        let is_crowded = layout[vertex].is_wide && self.is_taken(place, 3.0 * radius);
        let share = match footing {
            Footing::Aside => 0.0,
            Footing::Tight => 1.0,
            Footing::Blocking => BLOCKING,
            Footing::InZone => BLOCKING * BLOCKING,
        };
        FOR_ROOM * (share + f64::from(u8::from(is_crowded)))
    }
}
