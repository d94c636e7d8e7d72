//! Whether a charge still rises, and what the robot has learned from those that did not.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use crate::config::Config;
use crate::health::{Level, Status};
use crate::place::Place;
use crate::resource;
use crate::robot::Battery;
use crate::sorted::SortedMap;
use crate::time::Time;

/// A charge that has not risen for this long has stopped, unless the settings say otherwise. That is enough to dock, and
/// for a battery that reports whole percent and fills within three hours.
const PATIENCE: Duration = Duration::from_secs(120);
/// A battery that reports in steps gets this many times as long as its slowest step took.
const STEPS: u32 = 3;
/// The least change of the level that counts as a rise.
const RISE: f64 = 0.001;
/// Levels that differ by less than this may be two readings of the same charge.
const NOISE: f64 = 0.02;
/// A charge that stops below this level is blamed on the charger, even if it has risen.
const LOWEST_LIMIT: f64 = 0.5;
/// A faulty charger is tried again after this pause, which doubles this often while the charger stays faulty.
const FIRST_PAUSE: Duration = Duration::from_secs(300);
const DOUBLINGS: u32 = 3;
/// A robot that has not come back to a faulty charger for this long forgets the fault. It forgets a limit as soon.
const MEMORY: Duration = Duration::from_secs(7_200);
/// A robot keeps its charger until it has gained this much or has charged for `LONG_TURN`, and for `SHORT_TURN` in any
/// case. Each change of robots leaves the charger unused.
const TURN_GAIN: f64 = 0.1;
const SHORT_TURN: Duration = Duration::from_secs(30);
const LONG_TURN: Duration = Duration::from_secs(300);

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct ChargeWatch {
    patience: Option<Duration>,
    visit: Option<Visit>,
    faults: SortedMap<Place, Fault>,
    /// The level above which the battery takes nothing, and which charger has shown that, and when.
    limit: Option<(OrderedFloat<f64>, Place, Time)>,
}

/// The charge that the body takes now.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Visit {
    at: Place,
    /// The time and the level at the start, and at the latest rise.
    first: (Time, OrderedFloat<f64>),
    risen: (Time, OrderedFloat<f64>),
    slowest_step: Duration,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Fault {
    level: OrderedFloat<f64>,
    /// How often the charger has failed again.
    repeats: u32,
    retry: Time,
}

impl Visit {
    fn gain(&self) -> f64 {
        self.risen.1.0 - self.first.1.0
    }
}

impl ChargeWatch {
    pub(super) const fn set_patience(&mut self, patience: Option<Duration>) {
        self.patience = patience;
    }

    /// The body is told to charge `at` this charger.
    pub(super) fn begin(&mut self, at: Place, level: f64, now: Time) {
        self.visit = Some(Visit {
            at,
            first: (now, level.into()),
            risen: (now, level.into()),
            slowest_step: Duration::ZERO,
        });
    }

    /// The charge has ended for a reason that says nothing of charger or battery.
    pub(super) const fn stop(&mut self) {
        self.visit = None;
    }

    pub(super) const fn is_on(&self) -> bool {
        self.visit.is_some()
    }

    /// Follows the `level` of the battery. A rise clears the charger, and may lift the limit of the battery.
    pub(super) fn follow(&mut self, level: f64, now: Time) {
        self.faults.retain(|_, fault| now < fault.retry + MEMORY);
        self.limit.take_if(|(.., seen)| now >= *seen + MEMORY);
        let Some(visit) = self
            .visit
            .as_mut()
            .filter(|visit| level >= visit.risen.1.0 + RISE)
        else {
            return;
        };
        visit.slowest_step = visit.slowest_step.max(now.since(visit.risen.0));
        visit.risen = (now, level.into());
        if visit.gain() >= NOISE {
            self.faults.remove(&visit.at);
            self.limit.take_if(|(limit, ..)| level > limit.0 + NOISE);
        }
    }

    pub(super) fn has_stalled(&self, now: Time) -> bool {
        let patience = self.patience.unwrap_or(PATIENCE);
        self.visit
            .is_some_and(|visit| now.since(visit.risen.0) >= patience.max(visit.slowest_step * STEPS))
    }

    /// Whether the robot has charged for long enough to leave its charger to another.
    pub(super) fn has_had_turn(&self, now: Time) -> bool {
        self.visit.is_some_and(|visit| {
            let least = if visit.gain() >= TURN_GAIN {
                SHORT_TURN
            } else {
                LONG_TURN
            };
            now.since(visit.first.0) >= least
        })
    }

    /// The charge has stopped below its `target`. Returns whether the battery is as full as it gets. If not, the charger
    /// counts as faulty.
    pub(super) fn judge(&mut self, battery: &Battery, target: f64, now: Time, config: &Config) -> bool {
        let (Some(visit), level) = (self.visit.take(), battery.level()) else {
            return false;
        };
        let was_expected = level + NOISE >= target.min(self.limit());
        let has_filled = visit.gain() >= NOISE && level >= LOWEST_LIMIT;
        if level >= config.charge_below.0 && (was_expected || has_filled) {
            // A body may stop just short of what it was asked for, and go further when it is asked for more.
            if level + NOISE < target || target >= 1.0 {
                self.limit = Some((level.into(), visit.at, now));
            }
            return true;
        }
        let before = self.faults.get(&visit.at);
        let repeats = before.map_or(0, |fault| DOUBLINGS.min(fault.repeats + 1));
        // The charger may be the only one, so the next try must come well before the battery is empty.
        let lasts = Duration::try_from_secs_f64(battery.joules() / battery.energy(0.0, 1.0));
        let longest = lasts.map_or(Duration::MAX, |lasts| SHORT_TURN.max(lasts / 4));
        let fault = Fault {
            level: level.into(),
            repeats,
            retry: now + longest.min(FIRST_PAUSE * (1 << repeats)),
        };
        self.faults.insert(visit.at, fault);
        false
    }

    /// The highest level that the battery takes, as far as the robot knows.
    pub(super) fn limit(&self) -> f64 {
        self.limit.map_or(f64::INFINITY, |(level, ..)| level.0)
    }

    pub(super) fn is_faulty(&self, charger: Place) -> bool {
        self.faults.contains_key(&charger)
    }

    /// Whether the charger is faulty, and it is too early to try it again.
    pub(super) fn avoids(&self, charger: Place, now: Time) -> bool {
        self.faults.get(&charger).is_some_and(|fault| now < fault.retry)
    }

    /// Lets the robot try all chargers again from `now` on.
    pub(super) fn end_pauses(&mut self, now: Time) {
        self.faults.values_mut().for_each(|fault| fault.retry = now);
    }

    /// The health check `charging`.
    pub(super) fn status(&self, config: &Config) -> Status {
        let faults = self.faults.iter().map(|(at, fault)| {
            let (charger, percent) = (name(*at, config), 100.0 * fault.level.0);
            format!("{charger} gives no charge: the battery stayed at {percent:.0} %")
        });
        let limit = self
            .limit
            .filter(|(level, ..)| level.0 + NOISE < config.charge_to.0);
        let limit = limit.map(|(level, at, _)| {
            let (charger, percent) = (name(at, config), 100.0 * level.0);
            format!(
                "the battery took no more than {percent:.0} % at {charger}: check both, or lower charge_to"
            )
        });
        let findings: Vec<String> = faults.chain(limit).collect();
        let level = if findings.is_empty() {
            Level::Ok
        } else {
            Level::Warn
        };
        Status::new("charging", level, findings.join("; "))
    }
}

fn name(charger: Place, config: &Config) -> String {
    let shared = resource::chargers(&config.resources).find(|it| it.stops[0] == charger);
    match (shared, charger.point()) {
        (Some(shared), _) => format!("the charger {}", shared.name),
        (None, Some(at)) => format!("the charger at ({:.1}, {:.1})", at.x(), at.y()),
        (None, None) => format!("the charger at {charger:?}"),
    }
}
