//! Drives that could not go on: when to try again, what to tell the fleet, and when to give up.

use alloc::string::String;
use core::time::Duration;

use crate::limits::shortened_to;
use crate::movement::Obstruction;
use crate::place::Point;
use crate::time::Time;

/// The pause before the next try. It doubles with each try that ends at the same place.
const FIRST_PAUSE: Duration = Duration::from_secs(1);
const LONGEST_PAUSE: Duration = Duration::from_secs(10);
/// Within this many metres of where it was stopped, a body is still there.
const SAME_SPOT: f64 = 1.0;
/// People are told of a body that is stopped again and again for this long. A drive this long without a stop ends that
/// count.
const ALERT_AFTER: Duration = Duration::from_secs(30);
/// How long a robot tries before it may give up. `Goal::is_tried_again` decides whether it does.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(super) struct Retries {
    /// Counts the drives that could not go on.
    count: u32,
    trip: Option<Trip>,
    /// The number of people's latest order to stand still or to go on.
    order: u64,
}

/// A trip on which the body was stopped.
#[derive(Debug)]
struct Trip {
    /// The count at its first stop.
    first: u32,
    goal: Option<Point>,
    at: Point,
    words: String,
    pause: Duration,
    /// When the present series of stops began, and when its latest was.
    since: Time,
    latest: Time,
    /// The least metres to the goal at a stop of that series. `None` once the body has come clearly nearer.
    nearest: Option<f64>,
    /// Whether it was blocked already at its latest stop.
    is_reported: bool,
}

impl Trip {
    /// Whether the body only tries other sides of the same obstacle, or looks for a way around it.
    ///
    /// Once people were told, that holds until the body comes nearer to its goal. Otherwise their alert would come and go.
    fn is_still_blocked(&self, now: Time) -> bool {
        let tries_again =
            self.latest.since(self.since) >= LONGEST_PAUSE && now.since(self.latest) < ALERT_AFTER;
        self.nearest.is_some() && (self.is_reported || (tries_again && now.since(self.since) >= ALERT_AFTER))
    }
}

impl Retries {
    /// The body has stopped `at` a point on its way to `goal`. Returns when to try again.
    pub(super) fn note(&mut self, now: Time, at: Point, goal: Option<Point>, words: &str) -> Time {
        self.count = self.count.wrapping_add(1);
        let before = self.trip.take();
        let here = before.as_ref().filter(|trip| trip.at.distance(at) <= SAME_SPOT);
        let pause = here.map_or(FIRST_PAUSE, |trip| {
            (trip.pause * 2).clamp(FIRST_PAUSE, LONGEST_PAUSE)
        });
        let series = here.or(before
            .as_ref()
            .filter(|trip| now.since(trip.latest) < ALERT_AFTER));
        let reported = before.as_ref().filter(|trip| trip.is_still_blocked(now));
        let known = series
            .or(reported)
            .and_then(|trip| trip.nearest)
            .unwrap_or(f64::INFINITY);
        self.trip = Some(Trip {
            first: before.as_ref().map_or(self.count, |trip| trip.first),
            goal,
            at,
            words: shortened_to(words.into(), Obstruction::WORDS),
            pause,
            since: series.map_or(now, |trip| trip.since),
            latest: now,
            is_reported: reported.is_some(),
            nearest: goal.map(|goal| at.distance(goal).min(known)),
        });
        now + pause
    }

    pub(super) fn has_lost_patience(&self, now: Time) -> bool {
        self.trip
            .as_ref()
            .is_some_and(|trip| now.since(trip.since) >= PATIENCE)
    }

    /// Takes the number of people's latest order. Returns whether it is new: the robot then tries again at once.
    pub(super) fn note_order(&mut self, now: Time, order: u64) -> bool {
        let is_new = core::mem::replace(&mut self.order, order) != order;
        if let Some(trip) = self.trip.as_mut().filter(|_| is_new) {
            (trip.pause, trip.since) = (Duration::ZERO, now);
        }
        is_new
    }

    /// The body has arrived, or has another goal.
    pub(super) fn end_trip(&mut self) {
        self.trip = None;
    }

    /// What the fleet should know, with the body `here`.
    pub(super) fn news(&mut self, now: Time, here: Option<Point>) -> Option<Obstruction> {
        let trip = self.trip.as_mut()?;
        if let Some((here, goal)) = here.zip(trip.goal) {
            trip.nearest
                .take_if(|nearest| here.distance(goal) < *nearest - SAME_SPOT);
        }
        // A robot without a goal only made way, and arrives nowhere.
        (trip.goal.is_some() || now.since(trip.latest) < ALERT_AFTER).then(|| Obstruction {
            numbers: [trip.first, self.count],
            at: trip.at,
            towards: None,
            goal: trip.goal,
            words: trip.words.clone(),
            is_there: here.is_some_and(|here| here.distance(trip.at) <= SAME_SPOT)
                || trip.is_still_blocked(now),
            has_lasted: now.since(trip.since) >= ALERT_AFTER || trip.is_still_blocked(now),
        })
    }
}
