//! A body that is not ideal: it accelerates, brakes and turns, its pose is noisy, and it stops for obstacles.

use std::f64::consts::TAU;
use std::sync::Arc;
use std::time::Duration;

use super::steering::Room;
use crate::invalid::{Invalid, in_range};
use crate::place::Point;
use crate::random::Random;
use crate::time::Time;
use crate::travel::Dynamics;

/// A body waits this long before an obstacle, and then ends its drive as blocked.
const PATIENCE: Duration = Duration::from_secs(3);
/// The longest time between two points of a route on which the speed changes, in seconds.
const SAMPLE: f64 = 0.5;
/// The error of a pose is drawn anew after this many microseconds.
const READING: u64 = 100_000;

/// The seconds of one sway to the left and to the right.
const STRIDE: f64 = 1.1;
/// The pose jumps in one second of this many.
const JUMPS: u64 = 8;

/// How a simulated body moves. [`Sim::set_bodies`](super::Sim::set_bodies) takes it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BodyModel {
    dynamics: Dynamics,
    noise: f64,
    sway: f64,
    jump: f64,
    pub(super) extends: bool,
}

impl BodyModel {
    /// Creates the model of a body with these `dynamics` and an exact pose, whose drives can grow.
    pub const fn new(dynamics: Dynamics) -> Self {
        BodyModel {
            dynamics,
            noise: 0.0,
            sway: 0.0,
            jump: 0.0,
            extends: true,
        }
    }

    /// Returns how the body accelerates and turns.
    pub const fn dynamics(&self) -> Dynamics {
        self.dynamics
    }

    /// The most metres by which the pose that the body tells is off.
    pub(super) fn pose_error(&self) -> f64 {
        self.noise + self.jump
    }

    /// Lets the pose that the body tells be off by up to this many `metres`.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 1.
    pub fn with_pose_noise(mut self, metres: f64) -> Result<Self, Invalid> {
        self.noise = in_range("pose_noise", metres, 0.0, 1.0)?;
        Ok(self)
    }

    /// Lets the body sway by up to this many `metres` to each side while it moves, as one that walks does.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 1.
    pub fn with_sway(mut self, metres: f64) -> Result<Self, Invalid> {
        self.sway = in_range("sway", metres, 0.0, 1.0)?;
        Ok(self)
    }

    /// Lets the pose that the body tells jump by this many `metres`, for about one second in eight. The body does not follow.
    ///
    /// # Errors
    /// If `metres` is not from 0 to 2.
    pub fn with_pose_jumps(mut self, metres: f64) -> Result<Self, Invalid> {
        self.jump = in_range("pose_jumps", metres, 0.0, 2.0)?;
        Ok(self)
    }

    /// Sets whether the body can [extend](crate::Body::extend) a drive. Otherwise it stops at the end of each.
    #[must_use]
    pub const fn with_growing_drives(mut self, extends: bool) -> Self {
        self.extends = extends;
        self
    }
}

/// The floor that the centre of a body keeps out of, and what the body says if it stops there.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Disc {
    pub(super) centre: Point,
    pub(super) radius: f64,
    pub(super) words: &'static str,
}

/// The state of a body at one moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct Knot {
    pub(super) at: Time,
    pub(super) point: Point,
    pub(super) speed: f64,
    pub(super) heading: f64,
    /// The number of the point of its way to which it drives.
    leg: usize,
}

#[derive(Clone, Debug)]
pub(super) struct Physics {
    pub(super) model: BodyModel,
    seed: u64,
    /// The time in which a halted body stands.
    stopping: Duration,
    pub(super) obstacles: Arc<[Disc]>,
    pub(super) room: Room,
    /// The points that it was told to drive through, from the start of `knots` on.
    way: Vec<Point>,
    /// Its motion. Between two knots, everything changes evenly.
    knots: Vec<Knot>,
    /// Where an obstacle ends that motion, what the body says of it, and when it says so.
    cut: Option<(Point, &'static str, Time)>,
}

impl Knot {
    pub(super) const fn standing(at: Time, point: Point, heading: f64) -> Self {
        Knot {
            at,
            point,
            speed: 0.0,
            heading,
            leg: 0,
        }
    }
}

impl Physics {
    pub(super) fn new(model: BodyModel, seed: u64, stopping: Duration) -> Self {
        Physics {
            model,
            seed,
            stopping,
            obstacles: Arc::from([]),
            room: Room::default(),
            way: Vec::new(),
            knots: Vec::new(),
            cut: None,
        }
    }

    /// What the body takes `point` for at `now`.
    pub(super) fn reading(&self, mut point: Point, now: Time) -> Point {
        if self.model.noise > 0.0 {
            let mut random = Random::new(self.seed ^ (now.as_micros() / READING));
            point = moved(
                point,
                self.model.noise * libm::sqrt(random.unit()),
                TAU * random.unit(),
            );
        }
        if self.model.jump > 0.0 {
            let mut random = Random::new(!self.seed ^ (now.as_micros() / 1_000_000));
            if random.below(JUMPS as usize) == 0 {
                point = moved(point, self.model.jump, TAU * random.unit());
            }
        }
        point
    }

    /// The state at `now`. `None` if the body has no motion.
    pub(super) fn at(&self, now: Time) -> Option<Knot> {
        let next = self.knots.partition_point(|knot| knot.at <= now);
        let from = *self.knots.get(next.saturating_sub(1))?;
        let Some(to) = self.knots.get(next).filter(|_| next > 0) else {
            return Some(Knot { at: now, ..from });
        };
        let share = now.since(from.at).as_secs_f64() / to.at.since(from.at).as_secs_f64();
        Some(Knot {
            at: now,
            point: between(from.point, to.point, share),
            speed: from.speed + (to.speed - from.speed) * share,
            heading: libm::remainder(
                from.heading + libm::remainder(to.heading - from.heading, TAU) * share,
                TAU,
            ),
            leg: to.leg,
        })
    }

    pub(super) fn route(&self) -> Vec<(Time, Point)> {
        let swayed = |knot: &Knot| {
            if self.model.sway == 0.0 || knot.speed == 0.0 {
                return knot.point;
            }
            let left = self.model.sway * libm::sin(TAU * knot.at.as_secs_f64() / STRIDE);
            moved(knot.point, left, knot.heading + TAU / 4.0)
        };
        self.knots.iter().map(|knot| (knot.at, swayed(knot))).collect()
    }

    /// Whether the body has come to stand before an obstacle. It says so only after a while.
    pub(super) fn is_blocked(&self, now: Time) -> bool {
        self.cut.is_some() && self.knots.last().is_some_and(|knot| knot.at <= now)
    }

    /// When the drive ends, and the body's words if it ends before an obstacle.
    pub(super) fn end(&self) -> Option<(Time, Option<&'static str>)> {
        let arrival = self.knots.last().map(|knot| (knot.at, None));
        self.cut.map(|(_, words, at)| (at, Some(words))).or(arrival)
    }

    /// The body stands, and has no way.
    pub(super) fn forget(&mut self) {
        self.way.clear();
        self.room.clear();
        self.knots.clear();
        self.cut = None;
    }

    /// The body stands at once, and keeps its way.
    pub(super) fn freeze(&mut self, now: Time) {
        if let Some(state) = self.catch_up(now) {
            self.knots = vec![Knot { speed: 0.0, ..state }];
        }
    }

    /// Plans the rest of the way and `more` points, from where the body is at the time of `standing`. A body that `is_led`
    /// gets knots all along, so that it is seen there.
    pub(super) fn drive(&mut self, standing: Knot, more: &[Point], top_speed: f64, is_led: bool) {
        let state = self.catch_up(standing.at).unwrap_or(standing);
        let has_waited = self.knots.last().is_some_and(|last| last.at <= state.at);
        self.way.extend(more);
        self.steer(state.point);
        let (clear, words) = self.clear_way(state.point);
        self.knots = knots(self.model.dynamics, state, &clear, top_speed, is_led);
        let last = self.knots[self.knots.len() - 1];
        let waits_on = self
            .cut
            .filter(|(point, ..)| has_waited && point.distance(last.point) < 1e-3);
        self.cut = words.map(|words| {
            (
                last.point,
                words,
                waits_on.map_or(last.at + PATIENCE, |(.., at)| at),
            )
        });
    }

    /// Leads the way from `here` around the first obstacle on it, if that makes it clear.
    fn steer(&mut self, here: Point) {
        let (clear, words) = self.clear_way(here);
        let touched = |end: &Point| {
            self.obstacles
                .iter()
                .find(|disc| disc.centre.distance(*end) <= disc.radius + 1e-6)
        };
        let Some(disc) = words.and(clear.last()).and_then(touched) else {
            return;
        };
        let mut ways = self
            .room
            .ways_around(here, &self.way, disc.centre, disc.radius)
            .into_iter();
        if let Some(way) = ways.find(|way| clear_way(here, way, &self.obstacles).1.is_none()) {
            self.way = way;
        }
    }

    /// Whether the obstacles end the way elsewhere than when it was planned.
    pub(super) fn must_plan_again(&self, now: Time) -> bool {
        self.at(now).is_some_and(|state| {
            let (clear, words) = clear_way(
                state.point,
                &self.way[state.leg.min(self.way.len())..],
                &self.obstacles,
            );
            match (words.and(clear.last()), self.cut) {
                (Some(end), Some((known, ..))) => end.distance(known) >= 1e-3,
                (end, known) => end.is_some() != known.is_some(),
            }
        })
    }

    /// Brakes along the way. Returns `false` if the body stands already.
    pub(super) fn brake(&mut self, now: Time) -> bool {
        let Some(state) = self.catch_up(now).filter(|state| state.speed > 0.0) else {
            return false;
        };
        let (dynamics, mut left) = self
            .model
            .dynamics
            .for_halt(state.speed, self.stopping.as_secs_f64());
        let (mut from, mut way) = (state.point, Vec::new());
        for to in self.clear_way(from).0 {
            let metres = from.distance(to);
            if metres >= left {
                way.push(between(from, to, left / metres));
                break;
            }
            way.push(to);
            (from, left) = (to, left - metres);
        }
        (self.knots, self.cut) = (knots(dynamics, state, &way, state.speed, false), None);
        self.way = way;
        self.knots[self.knots.len() - 1].at > now
    }

    /// Drops the points that the body has passed, and returns its state. The caller must then replace the knots.
    fn catch_up(&mut self, now: Time) -> Option<Knot> {
        let state = self.at(now)?;
        self.way.drain(..state.leg.min(self.way.len()));
        Some(Knot { leg: 0, ..state })
    }

    fn clear_way(&self, from: Point) -> (Vec<Point>, Option<&'static str>) {
        clear_way(from, &self.way, &self.obstacles)
    }
}

/// The points of `way` up to the first obstacle, and the words for that.
fn clear_way(mut from: Point, way: &[Point], obstacles: &[Disc]) -> (Vec<Point>, Option<&'static str>) {
    let mut clear = Vec::with_capacity(way.len());
    for &to in way {
        let contacts = obstacles
            .iter()
            .filter_map(|disc| Some((contact(from, to, disc)?, disc.words)));
        if let Some((share, words)) = contacts.min_by(|a, b| a.0.total_cmp(&b.0)) {
            clear.push(between(from, to, share));
            return (clear, Some(words));
        }
        clear.push(to);
        from = to;
    }
    (clear, None)
}

/// The share of the line after which it enters `disc`. A body may always drive away from an obstacle.
fn contact(from: Point, to: Point, disc: &Disc) -> Option<f64> {
    let (length, away) = (from.distance(to), from.distance(disc.centre));
    let product = (to.x() - from.x()) * (disc.centre.x() - from.x())
        + (to.y() - from.y()) * (disc.centre.y() - from.y());
    let along = Some(product / length).filter(|along| length > 1e-9 && *along > 1e-6)?;
    let inside =
        Some(disc.radius * disc.radius - (away * away - along * along)).filter(|square| *square > 0.0)?;
    Some((along - libm::sqrt(inside)).max(0.0) / length).filter(|share| *share < 1.0)
}

fn knots(dynamics: Dynamics, start: Knot, way: &[Point], top_speed: f64, is_led: bool) -> Vec<Knot> {
    let from = |leg: usize| leg.checked_sub(1).map_or(start.point, |before| way[before]);
    let leg = |(k, to): (usize, &Point)| {
        let direction = libm::atan2(to.y() - from(k).y(), to.x() - from(k).x());
        (from(k).distance(*to), Some(direction))
    };
    let profile = dynamics.profile(
        top_speed,
        (start.speed, start.heading),
        way.iter().enumerate().map(leg),
    );
    let (mut knots, mut seconds, mut on_leg) = (vec![start], 0.0, (0, 0.0));
    for phase in &profile.phases {
        let (from, to) = (from(phase.leg), way[phase.leg]);
        let before = if on_leg.0 == phase.leg { on_leg.1 } else { 0.0 };
        let is_even = phase.speeds[0] == phase.speeds[1] && (!is_led || phase.speeds[0] == 0.0);
        let count = if is_even {
            1
        } else {
            libm::ceil(phase.seconds / SAMPLE) as u32
        };
        for k in 1..=count {
            let passed = phase.seconds * f64::from(k) / f64::from(count);
            let (metres, speed, heading) = phase.at(passed);
            on_leg = (phase.leg, before + metres);
            knots.push(Knot {
                at: start.at + Duration::from_secs_f64(seconds + passed),
                point: between(from, to, on_leg.1 / from.distance(to)),
                speed,
                heading: libm::remainder(heading, TAU),
                leg: phase.leg,
            });
        }
        seconds += phase.seconds;
    }
    // The sums of the phases miss the end by a rounding error.
    let (last, end) = (knots[knots.len() - 1], way.len().saturating_sub(1));
    let point = way.get(end).copied().unwrap_or(start.point);
    knots.truncate((knots.len() - 1).max(1));
    knots.push(Knot {
        point,
        speed: 0.0,
        leg: end,
        ..last
    });
    knots
}

fn moved(point: Point, metres: f64, angle: f64) -> Point {
    Point::new(
        point.x() + metres * libm::cos(angle),
        point.y() + metres * libm::sin(angle),
    )
}

/// The point at this `share` of a line, or its nearer end. Of a line without length, a share can be infinite or no number.
pub(super) fn between(from: Point, to: Point, share: f64) -> Point {
    if share >= 1.0 || share.is_nan() {
        return to;
    }
    let mix = |a: f64, b: f64| a + (b - a) * share.max(0.0);
    Point::new(mix(from.x(), to.x()), mix(from.y(), to.y()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_stays_on_a_way_whose_points_repeat_at_any_speed() {
        let mut random = Random::new(1);
        for _ in 0..5000 {
            let dynamics = Dynamics::new(0.1 + random.unit(), 1.0).unwrap();
            let mut start = Knot::standing(Time::ZERO, Point::new(0.0, 1.0), 0.0);
            start.speed = 1.5 * random.unit();
            let mut x = 0.0;
            let way = [(); 6].map(|()| {
                x += [0.0, 1e-15, 2.0][random.below(3)] * random.unit();
                Point::new(x, 1.0)
            });
            for Knot {
                point,
                speed,
                heading,
                ..
            } in knots(dynamics, start, &way, 1.2, true)
            {
                assert!(
                    (0.0..=x).contains(&point.x()) && (speed + heading).is_finite(),
                    "{point:?} of {way:?}"
                );
            }
        }
    }
}
