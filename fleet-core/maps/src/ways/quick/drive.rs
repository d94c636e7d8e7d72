//! What a way costs a body. All costs are times, given as the metres that the body would drive at top speed.

use fleet_core::Point;
use fleet_core::travel::Dynamics;

/// The cosine of the sharpest bend through which a body of [`Dynamics`] drives without a stop.
const GENTLE: f64 = 0.980_067;
/// Fewer metres have no direction, and are no gain.
pub(super) const TINY: f64 = 1e-3;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Inertia {
    /// What it costs to brake from top speed and to regain it.
    stop: f64,
    /// What it costs to turn by one radian.
    turn: f64,
}

/// A body on its way.
#[derive(Clone, Copy)]
pub(super) struct Drive {
    pub(super) at: Point,
    /// A vector of length 1, if it is known.
    heading: Option<[f64; 2]>,
    /// The cost until it has last set out, and the metres since.
    before: f64,
    run: f64,
}

impl Drive {
    pub(super) const fn standing(at: Point, heading: Option<[f64; 2]>) -> Self {
        Drive {
            at,
            heading,
            before: 0.0,
            run: 0.0,
        }
    }
}

impl Inertia {
    pub(super) const NONE: Inertia = Inertia { stop: 0.0, turn: 0.0 };

    /// Measures a test drive that is long enough for the top `speed`, with a turn before it and without.
    pub(super) fn of(dynamics: Dynamics, speed: f64) -> Self {
        let metres = 1.0 + 2.0 * dynamics.for_halt(speed, f64::INFINITY).1;
        let cost = |angle| {
            speed
                * dynamics
                    .profile(speed, (0.0, 0.0), [(metres, Some(angle))])
                    .seconds()
        };
        let [stop, turn] =
            [cost(0.0) - metres, cost(1.0) - cost(0.0)].map(|cost| if cost > TINY { cost } else { 0.0 });
        Inertia { stop, turn }
    }

    /// Continues `drive` in a straight line, which counts as this many `metres` if a lane says so.
    pub(super) fn go(self, mut drive: Drive, to: Point, metres: Option<f64>) -> Drive {
        let length = drive.at.distance(to);
        if length >= TINY && self != Inertia::NONE {
            let heading = [(to.x() - drive.at.x()) / length, (to.y() - drive.at.y()) / length];
            if let Some(turn) = self.turning(drive.heading, Some(heading)) {
                (drive.before, drive.run) = (self.cost(&drive, 0.0) + turn, 0.0);
            }
            drive.heading = Some(heading);
        }
        (drive.at, drive.run) = (to, drive.run + metres.unwrap_or(length));
        drive
    }

    /// The cost of a turn on the spot, if the body needs one.
    fn turning(self, from: Option<[f64; 2]>, to: Option<[f64; 2]>) -> Option<f64> {
        let cosine = from?[0] * to?[0] + from?[1] * to?[1];
        // `libm` gives the same bits on every machine.
        (cosine < GENTLE).then(|| self.turn * libm::acos(cosine.max(-1.0)))
    }

    /// The cost of `drive` if it ends after `more` metres without a bend.
    pub(super) fn cost(self, drive: &Drive, more: f64) -> f64 {
        let run = drive.run + more;
        match run < self.stop {
            true => drive.before + 2.0 * (run * self.stop).sqrt(),
            false => drive.before + run + self.stop,
        }
    }

    /// Whether a `later` drive to the same point can gain nothing on the `first`, whichever way they go on.
    pub(super) fn outruns(self, first: &Drive, later: &Drive) -> bool {
        self.turning(first.heading, later.heading)
            .is_none_or(|turn| self.cost(first, 0.0) + turn + self.stop <= self.cost(later, 0.0))
    }
}
