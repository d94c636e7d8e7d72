//! The price of detours and queues.
//!
//! They change from second to second, so they change only prices. A robot declines no deadline because of them.

use alloc::sync::Arc;

use super::{Job, Schedule};
use crate::holdup::Holdups;
use crate::objective::Terms;

impl Schedule {
    /// From now on, the price of a task includes these holdups.
    pub(crate) fn set_holdups(&mut self, holdups: &Holdups) {
        self.holdups = (!holdups.is_empty()).then(|| Arc::new(holdups.clone()));
        self.ways_only = self.ways_only();
    }

    /// What the extra metres cost, and the later end of `job`.
    pub(super) fn price_of_holdup(&self, job: &Job) -> Terms {
        let Some(holdups) = &self.holdups else {
            return Terms::default();
        };
        let (holdup, objective) = (
            holdups.of(job.stops.iter().map(|stop| stop.place)),
            &self.objective,
        );
        let metres = f64::from(holdup.detour);
        let seconds = metres / self.speed.0 + f64::from(holdup.queue);
        let joules = self
            .battery
            .map_or(0.0, |battery| battery.energy(metres, seconds));
        Terms {
            travel: objective.travel * metres,
            flowtime: objective.waiting(job.weight(), job.haste.0) * seconds,
            makespan: objective.makespan * seconds,
            energy: objective.energy * joules,
            ..Terms::default()
        }
    }
}
