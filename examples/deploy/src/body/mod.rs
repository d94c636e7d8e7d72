//! What a robot's node moves: [`Simulated`] needs no robot, and [`Ros2`] drives one of ROS 2. Other robots need a [`Body`] of
//! their own.

mod on_map;
mod ros2;
mod simulated;
mod way;

use std::time::Instant;

use fleet_core::health::Status;
use fleet_core::settings::Parameters;
use fleet_core::{Place, Pose, Stop, Task};

pub(crate) use on_map::OnMap;
pub use ros2::{Ros2, Target};
pub use simulated::Simulated;

/// A robot's body. It does one thing at a time, and no call may take long.
pub trait Body: Send {
    /// Go to this place.
    fn drive(&mut self, to: Place, now: Instant);
    /// The next `drive` leads through these resources. Pass slot and epoch on to their doors and lifts.
    fn enter(&mut self, _grant: &fleet_core::resource::Grant) {}
    /// Do the work at this stop of `task`; the body is there.
    fn execute(&mut self, task: &Task, stop: &Stop, now: Instant);
    /// Charge up to this level, from 0 to 1; the body is at the charger.
    fn charge(&mut self, to: f64, now: Instant);
    /// Leave what it is at, safely, and stand still.
    fn halt(&mut self, now: Instant);
    /// How it gets on with what it was last told. Called often.
    fn look(&mut self, now: Instant) -> Doing;
    /// Use these values from the settings of the fleet from now on. By default the body ignores them.
    fn configure(&mut self, _parameters: &Parameters) {}
    /// Where it is.
    fn pose(&self) -> Pose;
    /// The charge of its battery, from 0 to 1, if it has one.
    fn battery(&self) -> Option<f64>;
    /// Whether it gets from one level of a map to another. By default it does not: it then gets only tasks on its own level,
    /// and `drive` and `pose` have the coordinates of that level. Otherwise they have those of the
    /// [fleet's plane](fleet_maps#levels), as the stops of tasks always do.
    fn rides_lifts(&self) -> bool {
        false
    }
    /// New readings of its components, such as `safety`. Called often. Set `health.checks.NAME.body = true` for each,
    /// and repeat each at least once a second.
    fn health(&mut self) -> Vec<Status> {
        Vec::new()
    }
}

/// The progress of a body with its current command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Doing {
    /// It is at it.
    Busy,
    /// It has finished, and stands still.
    Finished,
    /// It cannot do it, for this reason, and stands still.
    Failed(String),
}
