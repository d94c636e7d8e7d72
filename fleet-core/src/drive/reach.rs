//! Where a body can have got to by the drives that it was given.

use alloc::collections::VecDeque;
use core::time::Duration;

use crate::movement::is_on;
use crate::place::{Place, Point};
use crate::time::Time;

/// A body drives at most this many times as fast as its robot states.
const FASTEST: f64 = 2.0;
/// A pose within this many metres of a drive's end needs no time. Simulated bodies get there at once.
const EXACT: f64 = 1e-3;
/// Poses can be held up for this long, and then come all at once.
const BACKLOG: Duration = Duration::from_secs(3);
/// Such a delay is forgotten by this many seconds a second.
const FADING: f64 = 0.1;
/// The most legs that are kept.
const LEGS: usize = 256;

/// How a body gets to the end of a leg.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Passage {
    /// In a straight line, with this leeway.
    Line(f64),
    /// In a lift, so its pose jumps.
    Ride,
    /// By a way of its own.
    Free,
    /// By a way of its own that may lead through lifts.
    Levels,
}

#[derive(Debug, Default)]
pub(super) struct Reach {
    /// The legs that the believed pose has not left behind. A place of the body's own map has no line.
    legs: VecDeque<(Option<[Point; 2]>, Passage)>,
    /// When the body set out, and until when it was seen to move.
    began: Time,
    moved: Time,
    /// The seconds of driving that the latest poses may not have shown yet.
    owed: f64,
    has_arrived: bool,
}

impl Reach {
    /// The body sets out. Its latest believed pose was `measured` then, and may not show its earlier drives yet.
    pub(super) fn set_out(&mut self, now: Time, measured: Time) {
        if measured >= self.moved {
            (self.began, self.owed) = (now, 0.0);
            // A lift goes on with a halted body.
            self.legs.retain(|(_, passage)| *passage == Passage::Ride);
        }
        (self.moved, self.has_arrived) = (now, false);
    }

    /// Adds a leg that begins `from` a point, or at the end of the leg before.
    pub(super) fn add(&mut self, from: Option<Point>, to: Place, passage: Passage) {
        let from = from.or_else(|| Some(self.legs.back()?.0?[1]));
        if self.legs.len() == LEGS {
            self.legs.pop_front();
        }
        self.legs
            .push_back((to.point().map(|to| [from.unwrap_or(to), to]), passage));
    }

    pub(super) const fn note_moving(&mut self, now: Time) {
        self.moved = now;
    }

    /// The second of these readings is believed, give or take `slack`.
    pub(super) fn advance(
        &mut self,
        [(from, since), (here, until)]: [(Point, Time); 2],
        speed: f64,
        slack: f64,
    ) {
        let unshown = self.driven(since, until) - from.distance(here) / speed.max(f64::EPSILON);
        // A link that has held poses up does so again, and the poses that it still owes can come seconds later.
        let owed = unshown.max(self.owed - FADING * until.since(since).as_secs_f64());
        self.owed = owed.clamp(0.0, BACKLOG.as_secs_f64());
        let present = self.legs.iter().position(|leg| match *leg {
            (Some(line), Passage::Line(leeway)) => is_on(here, line, leeway + slack),
            (Some([start, _]), Passage::Ride) => here.distance(start) <= slack,
            _ => true,
        });
        self.legs.drain(..present.unwrap_or(0));
    }

    pub(super) const fn arrive(&mut self) {
        self.has_arrived = true;
    }

    /// The seconds for which the body had a drive between two moments.
    fn driven(&self, since: Time, until: Time) -> f64 {
        until.min(self.moved).since(since.max(self.began)).as_secs_f64()
    }

    pub(super) fn has_moved_since(&self, time: Time) -> bool {
        self.moved > time
    }

    /// Whether a body of this `speed` can have driven from one reading to the other, give or take `slack`.
    pub(super) fn allows(
        &self,
        [(from, since), (to, until)]: [(Point, Time); 2],
        speed: f64,
        slack: f64,
    ) -> bool {
        let is_fresh = until <= self.moved + BACKLOG;
        let seconds = self.driven(since, until) + if is_fresh { self.owed } else { 0.0 };
        let (has_driven, has_time) = (
            self.moved >= since,
            from.distance(to) <= slack + FASTEST * speed * seconds,
        );
        self.legs.iter().any(|leg| match *leg {
            (Some([start, end]), Passage::Ride) => {
                let rides = |start, end| from.distance(start) <= slack && to.distance(end) <= slack;
                // A ride that is broken off at its very end can still lead back.
                rides(start, end) || (rides(end, start) && !self.has_arrived && self.legs.back() == Some(leg))
            }
            (Some([_, end]), _) if has_driven && to.distance(end) <= EXACT => true,
            (Some(line), Passage::Line(leeway)) => has_time && is_on(to, line, leeway + slack),
            (Some(_), Passage::Free) => has_time,
            (None, _) | (_, Passage::Levels) => {
                !self.has_arrived || (is_fresh && self.has_moved_since(since))
            }
        })
    }

    /// Whether a body that rides is `here` between the ends of its ride. In the fleet's plane that is no floor.
    pub(super) fn is_between_levels(&self, here: Point, slack: f64) -> bool {
        matches!(self.legs.back(), Some((Some(line), Passage::Ride)) if is_on(here, *line, slack) && here.distance(line[1]) > slack)
    }
}
