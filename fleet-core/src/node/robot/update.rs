//! A robot gets ready for an update.

use super::RobotRole;
use crate::context::Context;
use crate::rollout::Condition;

impl RobotRole {
    pub(crate) fn condition(&self) -> Condition {
        Condition {
            is_at_rest: self.is_clear() && !self.charging && !self.is_halted(),
            charge: self.robot.battery().map_or(1.0, |battery| battery.level()),
            serves: self.is_in_service(),
            halted: self.is_halted(),
        }
    }

    /// With a `charge` in percent, the robot hands over the tasks that it has not begun, and takes no more.
    pub(crate) fn hold_for_update(&mut self, charge: Option<u32>, is_installing: bool, cx: &mut Context<'_>) {
        self.is_installing = is_installing;
        if core::mem::replace(&mut self.update_charge, charge) == charge {
            return;
        }
        if charge.is_some() {
            self.hand_over_waiting(cx);
        }
        self.steer(cx);
    }

    pub(super) fn is_too_low_for_update(&self, level: f64) -> bool {
        self.update_charge
            .is_some_and(|least| level * 100.0 < f64::from(least))
    }
}
