//! How long a body needs to drive, stop and turn. No body states the last two, so the leader measures them.
//!
//! Times are those of the body's *stopping point*, which runs its braking distance ahead. That point needs each grant on
//! time, and goes on at full speed after a wait. So only a corner adds to the time of a way.

use crate::movement::roadmap::{Floor, Line, Roadmap};

/// A body drives through a bend of up to this many radians.
const BEND: f64 = 0.18;
/// The seconds from a robot's report to the next robot's grant.
const LATENCY: f64 = 0.2;
/// Each measurement corrects this share of its error.
const LEARNING: f64 = 0.15;
/// No stop and no radian takes more seconds. A body that needs longer has met something.
const SLOWEST: f64 = 6.0;
/// The body is behind its stopping point by this share of what a stop costs: by half, and by more while it brakes.
const TAIL: f64 = 0.6;
/// On open floor, plans count only this share. The search would always find a way around the rest, but its corners cost the
/// next robot more than slowing down does.
const TAIL_ON_OPEN_FLOOR: f64 = 0.3;

/// A direction as a vector of length 1, or of length 0 if it is unknown.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Direction(f64, f64);

impl Direction {
    pub(super) fn of([from, to]: Line) -> Self {
        let metres = from.distance(to).max(1e-12);
        Direction((to.x() - from.x()) / metres, (to.y() - from.y()) / metres)
    }

    pub(super) fn cosine(self, other: Direction) -> f64 {
        self.0 * other.0 + self.1 * other.1
    }

    pub(super) fn is_same(self, other: Direction) -> bool {
        self.cosine(other) > 1.0 - 1e-12
    }

    /// Whether it is more than 120 degrees from a `heading`. A robot that only crosses a lane is not against it.
    pub(super) fn is_against(self, [x, y]: [f64; 2]) -> bool {
        self.cosine(Direction(x, y)) < -0.5
    }

    /// The radians between the two, within a tenth of them. An unknown direction is a right angle away.
    fn angle(self, other: Direction) -> f64 {
        let square = (2.0 - 2.0 * self.cosine(other)).max(0.0);
        libm::sqrt(square) * (1.0 + 0.036 * square * square)
    }

    /// The nearest of the four points of the compass, as one of four bits.
    pub(super) fn quarter(self) -> u8 {
        1 << (2 * u8::from(self.0 > self.1) + u8::from(self.0 > -self.1))
    }
}

/// The seconds of one move.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Timing {
    /// The radians by which the body turns on the spot before it. 0 if it drives through.
    pub(super) angle: f64,
    /// What the body loses before the move because it has to stop, and what it needs for the turn and for the rest.
    pub(super) pause: f64,
    pub(super) turning: f64,
    pub(super) driving: f64,
}

impl Timing {
    /// From the start of the move to that of the next.
    pub(super) fn takes(self) -> f64 {
        self.turning + self.driving
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Gait {
    /// Metres a second.
    pub(super) speed: f64,
    /// Whether the body stops at any bend.
    pub(super) stops_at_ends: bool,
    /// Whether it may leave the lanes where it is.
    pub(super) is_on_open_floor: bool,
    /// The seconds that it loses to brake and set out again, and to turn by a radian.
    pub(super) stop: f64,
    turn: f64,
}

impl Default for Gait {
    fn default() -> Self {
        Gait {
            speed: 1.0,
            stops_at_ends: false,
            is_on_open_floor: false,
            stop: 1.5,
            turn: 0.7,
        }
    }
}

impl Gait {
    /// A straight drive of these `metres`, from one direction into another.
    pub(super) fn straight(&self, [before, along]: [Direction; 2], metres: f64) -> Timing {
        let (angle, driving) = (before.angle(along), metres / self.speed);
        match angle > BEND || (self.stops_at_ends && !before.is_same(along)) {
            true => Timing {
                angle,
                pause: self.stop,
                turning: angle * self.turn,
                driving,
            },
            false => Timing {
                driving,
                ..Timing::default()
            },
        }
    }

    /// A drive along `lines` that count as these `metres`, and the direction at its end.
    pub(super) fn along(
        &self,
        before: Direction,
        lines: impl Iterator<Item = Line>,
        metres: f64,
    ) -> (Timing, Direction) {
        let mut directions = lines.map(Direction::of);
        let mut last = directions.next().unwrap_or(before);
        let mut timing = self.straight([before, last], metres);
        for next in directions {
            let corner = self.straight([last, next], 0.0);
            (timing.driving, last) = (timing.driving + corner.pause + corner.turning, next);
        }
        (timing, last)
    }

    /// The same for a whole `lane`, within its speed limit.
    pub(super) fn on_lane(&self, before: Direction, lane: u32, roadmap: &Roadmap) -> (Timing, Direction) {
        self.along(
            before,
            roadmap.lines(Floor::Lane(lane)),
            roadmap.lane(lane).length_at(self.speed),
        )
    }

    /// A stand of these `seconds`.
    pub(super) fn standing(&self, seconds: f64) -> Timing {
        Timing {
            pause: self.stop,
            driving: seconds,
            ..Timing::default()
        }
    }

    /// The seconds in which a body of this `radius` turns and gets off its place.
    pub(super) fn leaving(&self, radius: f64) -> f64 {
        self.straight(Default::default(), 2.0 * radius).takes()
    }

    /// For this long after the stopping point has left a piece of floor, no other robot gets that.
    pub(super) fn tail(&self) -> f64 {
        let share = if self.is_on_open_floor {
            TAIL_ON_OPEN_FLOOR
        } else {
            TAIL
        };
        share * self.stop + LATENCY
    }

    /// The body has turned by `angle`, has driven straight to a stand, and has `lost` these seconds against its full speed.
    pub(super) fn learn(&mut self, angle: f64, lost: f64) {
        let error = (lost - self.stop - angle * self.turn).min(SLOWEST);
        let step = LEARNING * error / (1.0 + angle * angle / 4.0);
        self.stop = (self.stop + step).clamp(0.0, SLOWEST);
        self.turn = (self.turn + step * angle / 4.0).clamp(0.0, SLOWEST);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_times_of_a_stop_and_of_a_turn_are_told_apart() {
        let mut gait = Gait::default();
        for angle in [0.5, 1.6, 3.1].repeat(60) {
            gait.learn(angle, 3.0 + 0.25 * angle);
        }
        assert!(
            (gait.stop - 3.0).abs() < 0.2 && (gait.turn - 0.25).abs() < 0.1,
            "{gait:?}"
        );
    }
}
