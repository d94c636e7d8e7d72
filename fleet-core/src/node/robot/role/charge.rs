//! The calls by which the robot judges whether its charges rise.

use core::time::Duration;

use super::RobotRole;
use crate::config::Config;
use crate::context::Context;
use crate::health::Status;
use crate::time::Time;

impl RobotRole {
    pub(crate) fn begin_charge(&mut self, now: Time) {
        self.work.begin_charge(now);
    }

    pub(crate) fn finish_charge(&mut self, cx: &mut Context<'_>) {
        self.work.finish_charge(cx);
        self.work.steer(&self.service, cx);
    }

    pub(crate) const fn set_charge_patience(&mut self, patience: Option<Duration>) {
        self.work.charging_mut().set_patience(patience);
    }

    pub(crate) fn charging_health(&self, config: &Config) -> Status {
        self.work.charging().watch().status(config)
    }
}
