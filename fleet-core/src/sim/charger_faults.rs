//! Chargers that give no power, and batteries that stop below full. A body notices neither: it waits for its charge.

use super::world::Sim;
use crate::ids::RobotId;
use crate::invalid::{Invalid, in_range};
use crate::place::Place;
use crate::time::Time;

/// What keeps one body from charging.
#[derive(Clone, Default, Debug)]
pub(super) struct ChargerFaults {
    /// The level at which the battery stops, if that is below full.
    limit: Option<f64>,
    /// Each charger that is dead, and from when until when.
    outages: Vec<(Place, Time, Time)>,
}

impl ChargerFaults {
    /// Whether a charge `here` fills the battery in the usual time.
    pub(super) fn spare(&self, here: Place) -> bool {
        self.limit.is_none() && !self.outages.iter().any(|(at, ..)| here.is_at(*at))
    }

    /// For how many seconds of `start..end` the charger `here` gives no power.
    pub(super) fn dead_seconds(&self, here: Place, start: Time, end: Time) -> f64 {
        let own = self.outages.iter().filter(|(at, ..)| here.is_at(*at));
        let overlaps = own.map(|(_, from, until)| end.min(*until).since(start.max(*from)).as_secs_f64());
        overlaps.fold(0.0, f64::max)
    }

    /// The highest level to which the battery charges.
    pub(super) fn limit(&self) -> f64 {
        self.limit.unwrap_or(1.0)
    }
}

impl Sim {
    /// Lets the charger `at` this place give no power `from` one time `until` another, which may be [`Time::NEVER`]. Call
    /// this before the first step.
    pub fn break_charger(&mut self, at: Place, from: Time, until: Time) {
        for body in self.slots.iter_mut().filter_map(|slot| slot.body.as_mut()) {
            body.charger_faults.outages.push((at, from, until));
        }
    }

    /// Lets the battery of `robot` charge to no more than `level`. The robot does not know of that. Call this before the
    /// first step.
    ///
    /// # Errors
    /// If `level` is not from 0 to 1.
    pub fn limit_battery(&mut self, robot: RobotId, level: f64) -> Result<(), Invalid> {
        let level = in_range("level", level, 0.0, 1.0)?;
        if let Some(body) = self.body_mut(robot) {
            body.charger_faults.limit = (level < 1.0).then_some(level);
        }
        Ok(())
    }
}
