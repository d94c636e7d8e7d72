//! What a simulated robot has spent its time on.

use super::happening::Doing;

/// The seconds that a robot has spent on each thing. They add up to the simulated time.
///
/// [Hardware](super::Hardware) must state its route, or its driving counts as waiting.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
#[non_exhaustive]
pub struct TimeSplit {
    /// At work at stops.
    pub work: f64,
    /// What its ways to stops and chargers take at full speed, with detours and rides in lifts.
    pub driving: f64,
    /// What speeding up, braking, turning and delayed steps have added to that.
    pub braking_and_turning: f64,
    /// Standing, although it has a stop to serve or a charger to reach.
    pub waiting: f64,
    /// At a charger.
    pub charging: f64,
    /// With no goal, as before it is granted a charger: it may park, or make way. Or not allowed to act, as in a halt or
    /// without a lease.
    pub idle: f64,
    /// Out of order, or with an empty battery.
    pub broken: f64,
}

impl TimeSplit {
    /// Adds `seconds` of `doing`. The body was `moving` in some of them, and would have needed fewer `at_full_speed`.
    pub(super) fn after(mut self, doing: Doing, seconds: f64, [moving, at_full_speed]: [f64; 2]) -> Self {
        match doing {
            Doing::Working(_) => self.work += seconds,
            Doing::Charging => self.charging += seconds,
            Doing::Idle => self.idle += seconds,
            Doing::Broken => self.broken += seconds,
            Doing::Travelling(_) | Doing::Waiting(_) | Doing::ToCharger | Doing::Retreating => {
                // A body that sways covers more metres than its speed allows.
                let driving = at_full_speed.min(moving);
                self.driving += driving;
                self.braking_and_turning += moving - driving;
                self.waiting += seconds - moving;
            }
        }
        self
    }
}
