//! The figures for a person who plans a site: how much the fleet gets done, and where its time goes.

mod buckets;
mod cause;
mod groups;
mod jams;
mod passages;
mod rows;
mod unfinished;
mod waits;

use fleet_core::sim::Sim;
use fleet_live::run::{Lateness, Throughput};
use serde::Serialize;

pub(super) use self::cause::RELEASE;
pub(super) use self::unfinished::{Group, Unfinished};
pub(super) use self::waits::Waits;
use super::input::Input;

/// The keys that these figures add to the summary.
#[derive(Clone, Serialize)]
pub(crate) struct Figures {
    pub(crate) throughput: Throughput,
    pub(crate) lateness: Vec<Lateness>,
    pub(crate) robot_time: RobotTime,
    /// The costliest first.
    pub(crate) waits: Vec<Wait>,
    pub(crate) unfinished_by_cause: Vec<Group>,
}

/// The seconds of all robots together.
#[derive(Clone, Copy, Default, Serialize)]
pub(crate) struct RobotTime {
    /// The *seconds that all robots spent* (see `docs/src/input-files.md#the-robots-time`) at work.
    pub(crate) work: f64,
    /// The time that their distances take at full speed.
    pub(crate) driving: f64,
    /// The time that braking and turning add to their drives.
    pub(crate) braking_and_turning: f64,
    /// The time that they waited, which is the sum of `waits`.
    pub(crate) waiting: f64,
    /// The time that they spent at chargers.
    pub(crate) charging: f64,
    /// The time in which they had nothing to do.
    pub(crate) idle: f64,
    /// The time in which they were out of order.
    pub(crate) broken: f64,
}

/// The seconds that robots have waited for one place.
#[derive(Clone, Serialize)]
pub(crate) struct Wait {
    /// *The cause* (see `docs/src/input-files.md#the-costliest-waits`) of the wait, in words. The costliest wait comes
    /// first.
    pub(crate) place: String,
    /// The kind of place, which is `passage`, `station`, `charger` or `other`.
    pub(crate) kind: &'static str,
    /// The seconds that all robots waited for it.
    pub(crate) seconds: f64,
}

impl RobotTime {
    /// The seconds by what the robots did. A summary and a sweep each have their word for `broken`.
    pub(super) const fn parts(&self, broken: &'static str) -> [(&'static str, f64); 7] {
        [
            ("work", self.work),
            ("driving", self.driving),
            ("braking and turning", self.braking_and_turning),
            ("waiting", self.waiting),
            ("charging", self.charging),
            ("idle", self.idle),
            (broken, self.broken),
        ]
    }

    pub(super) fn of(sim: &Sim, waits: &Waits) -> Self {
        let mut sum = RobotTime::default();
        for time in sim.bodies().map(|body| body.time) {
            sum.work += time.work;
            sum.driving += time.driving;
            sum.braking_and_turning += time.braking_and_turning;
            sum.waiting += time.waiting;
            sum.charging += time.charging;
            sum.idle += time.idle;
            sum.broken += time.broken;
        }
        sum.waiting += waits.without_charger();
        sum.idle = (sum.idle - waits.without_charger()).max(0.0);
        sum
    }
}

impl Wait {
    /// The waits of a run, the costliest first.
    pub(super) fn all(waits: &Waits, input: &Input) -> Vec<Wait> {
        let mut all = Vec::new();
        for (cause, &seconds) in waits.seconds() {
            let (kind, place) = cause.describe(input);
            all.push(Wait { place, kind, seconds });
        }
        all.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
        all
    }
}
