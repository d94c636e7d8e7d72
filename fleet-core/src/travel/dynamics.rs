//! How long a body takes that accelerates, brakes and turns.

use alloc::vec::Vec;
use core::f64::consts::TAU;

use crate::invalid::{Invalid, in_range};

/// A body drives through a bend of up to this many radians. At a sharper one it stops, and turns on the spot.
const BEND: f64 = 0.2;
/// A shorter leg, in metres, has no direction of its own.
const SHORTEST: f64 = 1e-3;
const LEAST: f64 = 0.01;
const MOST: f64 = 1e9;

/// The limits of a body with a differential drive. Simulated bodies move by them.
///
/// # Example
/// ```
/// use fleet_core::travel::Dynamics;
///
/// // 24 m at 1 m/s: to set out and to stop costs 2 s.
/// let profile = Dynamics::new(0.5, 1.0)?.profile(1.0, (0.0, 0.0), [(24.0, Some(0.0))]);
/// assert_eq!(profile.seconds(), 26.0);
/// assert_eq!(profile.at(2.0), (1.0, 1.0, 0.0));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Dynamics {
    acceleration: f64,
    turning_rate: f64,
}

/// The fastest motion along a way, up to a stand at its end. [`Dynamics::profile`] returns it.
#[derive(Clone, PartialEq, Debug)]
pub struct Profile {
    pub(crate) phases: Vec<Phase>,
    /// The heading at the end.
    heading: f64,
}

/// A time of constant acceleration on one leg, or a turn before it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Phase {
    pub(crate) leg: usize,
    pub(crate) seconds: f64,
    pub(crate) speeds: [f64; 2],
    pub(crate) headings: [f64; 2],
}

impl Dynamics {
    /// A body that neither brakes nor turns: both take no time to speak of.
    pub const IDEAL: Dynamics = Dynamics {
        acceleration: MOST,
        turning_rate: MOST,
    };

    /// Creates the limits of a body that accelerates and brakes with `acceleration`, in m/s², and turns on the spot with
    /// `turning_rate`, in rad/s.
    ///
    /// # Errors
    /// If a value is not from 0.01 to 10⁹.
    pub fn new(acceleration: f64, turning_rate: f64) -> Result<Self, Invalid> {
        Ok(Dynamics {
            acceleration: in_range("acceleration", acceleration, LEAST, MOST)?,
            turning_rate: in_range("turning_rate", turning_rate, LEAST, MOST)?,
        })
    }

    /// Returns the limits with which a body at `speed` makes a halt that may take `seconds`, and the metres that it needs.
    pub fn for_halt(self, speed: f64, seconds: f64) -> (Self, f64) {
        let acceleration = (speed / seconds).max(self.acceleration).min(MOST);
        let harder = Dynamics { acceleration, ..self };
        (harder, speed * speed / (2.0 * acceleration))
    }

    /// Returns the motion of a body with this `top_speed`, from its present speed and heading on.
    ///
    /// Each of the `legs` has its metres, and its direction unless it is a ride. A body that is too fast for the way
    /// brakes harder than its limit.
    pub fn profile(
        self,
        top_speed: f64,
        (mut speed, mut heading): (f64, f64),
        legs: impl IntoIterator<Item = (f64, Option<f64>)>,
    ) -> Profile {
        // The metres of each leg, with the headings before it and on it.
        let with_headings = |(metres, direction): (f64, Option<f64>)| {
            let direction = direction.filter(|_| metres >= SHORTEST);
            let before = heading;
            heading += direction.map_or(0.0, |direction| libm::remainder(direction - before, TAU));
            (metres, [before, heading])
        };
        let legs: Vec<(f64, [f64; 2])> = legs.into_iter().map(with_headings).collect();
        let is_corner = |[before, after]: [f64; 2]| (after - before).abs() > BEND;
        // The most speed at the end of each leg from which the body can still stop wherever it must.
        let (mut exits, mut exit) = (alloc::vec![0.0; legs.len()], 0.0);
        for (k, &(metres, headings)) in legs.iter().enumerate().rev() {
            exits[k] = exit;
            exit = match is_corner(headings) {
                true => 0.0,
                false => self.speed_after(exit, metres).min(top_speed),
            };
        }
        let mut phases = Vec::new();
        for (leg, (&(metres, headings), exit)) in legs.iter().zip(exits).enumerate() {
            let mut add = |seconds: f64, speeds, headings| {
                phases.extend((seconds > 0.0).then_some(Phase {
                    leg,
                    seconds,
                    speeds,
                    headings,
                }));
            };
            if is_corner(headings) {
                speed = 0.0;
                let angle = (headings[1] - headings[0]).abs();
                add(angle / self.turning_rate, [0.0; 2], headings);
            }
            let exit = exit.min(self.speed_after(speed, metres));
            for (seconds, speeds) in self.ramps(top_speed, [speed, exit], metres) {
                add(seconds, speeds, [headings[1]; 2]);
            }
            speed = exit;
        }
        Profile { phases, heading }
    }

    fn speed_after(self, speed: f64, metres: f64) -> f64 {
        libm::sqrt(speed * speed + 2.0 * self.acceleration * metres)
    }

    /// The seconds and speeds with which the body speeds up, cruises and slows down on one leg.
    fn ramps(self, top_speed: f64, [entry, exit]: [f64; 2], metres: f64) -> [(f64, [f64; 2]); 3] {
        let none = (0.0, [0.0; 2]);
        if entry > self.speed_after(exit, metres) {
            return [(2.0 * metres / (entry + exit), [entry, exit]), none, none];
        }
        let peak =
            libm::sqrt(self.acceleration * metres + (entry * entry + exit * exit) / 2.0).min(top_speed);
        if peak <= 0.0 {
            return [none; 3];
        }
        let [first, last] = [entry, exit].map(|speed| (peak - speed).abs() / self.acceleration);
        let level = metres - first * (entry + peak) / 2.0 - last * (peak + exit) / 2.0;
        [
            (first, [entry, peak]),
            (level / peak, [peak; 2]),
            (last, [peak, exit]),
        ]
    }
}

impl Profile {
    /// Returns how long the motion takes.
    pub fn seconds(&self) -> f64 {
        self.phases.iter().map(|phase| phase.seconds).sum()
    }

    /// Returns the metres that the body has driven after this many `seconds`, its speed, and its heading from -π to π.
    pub fn at(&self, mut seconds: f64) -> (f64, f64, f64) {
        let mut metres = 0.0;
        for phase in &self.phases {
            let (driven, speed, heading) = phase.at(seconds.min(phase.seconds));
            metres += driven;
            if seconds < phase.seconds {
                return (metres, speed, libm::remainder(heading, TAU));
            }
            seconds -= phase.seconds;
        }
        (metres, 0.0, libm::remainder(self.heading, TAU))
    }
}

impl Phase {
    /// Metres, speed and heading after this many of its `seconds`.
    pub(crate) fn at(&self, seconds: f64) -> (f64, f64, f64) {
        let mix = |[from, to]: [f64; 2]| from + (to - from) * seconds / self.seconds;
        let speed = mix(self.speeds);
        (
            seconds * (self.speeds[0] + speed) / 2.0,
            speed,
            mix(self.headings),
        )
    }
}
