//! Shows in the robot's health when the load of its body is not what the fleet knows.

use fleet_core::drive::Standstill;
use fleet_core::health::{Level, Status};
use fleet_core::{Body, LoadMismatch};
use fleet_zenoh::site::Member;

use crate::health::Checks;
use crate::setup::LOAD;

/// The body's latest reading. A body that has given none has no such check.
#[derive(Default)]
pub(super) struct LoadCheck(Option<f64>);

impl LoadCheck {
    pub(super) fn follow(&mut self, robot: &mut Member<impl Body>, checks: &Checks) {
        self.0 = robot.body_mut().read_state().load.or(self.0);
        let Some(load) = self.0 else { return };
        let mismatch = match load > 0.0 {
            true => LoadMismatch::Unexplained,
            false => LoadMismatch::Vanished,
        };
        checks.observe(match robot.standstill() {
            Some(Standstill::Load) => {
                Status::new(LOAD, Level::Warn, format!("the robot {}", mismatch.describe()))
            }
            _ => Status::new(LOAD, Level::Ok, ""),
        });
    }
}
