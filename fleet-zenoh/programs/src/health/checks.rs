//! The checks of this program, shared between threads.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Once};
use std::time::Instant;

use fleet_core::Time;
use fleet_core::health::{Effect, Level, Monitor, Status};
use tracing::warn;

use super::threads::lock;
use crate::Wrong;
use crate::setup::{AVAILABILITY, BATTERY_READING, BODY_LINK, HealthTable, NAVIGATION, POSE, Source};

/// A [`Monitor`] with a clock. Clones share the monitor.
#[derive(Clone)]
pub(crate) struct Checks {
    monitor: Arc<Mutex<Monitor>>,
    pub(super) sources: Arc<BTreeMap<String, Source>>,
    began: Instant,
}

impl Checks {
    pub(super) fn new(table: &HealthTable) -> Result<Self, Wrong> {
        let (monitor, sources) = table.checks()?;
        Ok(Checks {
            monitor: Arc::new(Mutex::new(monitor)),
            sources: Arc::new(sources),
            began: Instant::now(),
        })
    }

    pub(super) fn with<R>(&self, act: impl FnOnce(&mut Monitor, Time) -> R) -> R {
        act(&mut lock(&self.monitor), Time::ZERO + self.began.elapsed())
    }

    /// What a failure of the check `name` brings about.
    fn effect(&self, name: &str) -> Option<Effect> {
        self.with(|monitor, _| Some(monitor.rule(name)?.on_error.effect))
    }

    /// Whether a failure of the check `name` has this `effect`.
    pub(super) fn has_effect(&self, name: &str, effect: Effect) -> bool {
        self.effect(name) == Some(effect)
    }

    /// Whether no check reports an error or restricts the robot. A reading that the robot may work without does not count.
    pub(crate) fn all_pass(&self) -> bool {
        let mut waived = vec![POSE, BATTERY_READING, NAVIGATION];
        waived.retain(|name| self.has_effect(name, Effect::None));
        self.with(|monitor, now| {
            monitor.restriction(now).is_none()
                && monitor
                    .levels(now)
                    .all(|(name, level)| level != Level::Error || waived.contains(&name))
        })
    }

    /// Takes `readings`, and returns whether a failed check forbids every drive.
    pub(crate) fn forbid_driving(&self, readings: Vec<Status>) -> bool {
        self.observe_body(readings);
        self.with(|monitor, now| monitor.restriction(now).effect == Effect::Abort)
    }

    /// Takes `readings`, and describes the pose or charge that the body lacks, unless the settings let it work without.
    pub(crate) fn missing_readings(&self, readings: Vec<Status>) -> Option<String> {
        let is_needed = |name: &str| {
            [POSE, BATTERY_READING].contains(&name)
                && !self.sources.contains_key(name)
                && self.effect(name).is_some_and(|effect| effect != Effect::None)
        };
        let missing = readings
            .iter()
            .filter(|status| status.level >= Level::Error && is_needed(&status.name));
        let missing: Vec<_> = missing.map(|status| status.message.clone()).collect();
        self.observe_body(readings);
        (!missing.is_empty()).then(|| missing.join("; "))
    }

    /// Whether the battery level that the node has is no recent reading.
    pub(super) fn lacks_charge(&self) -> bool {
        self.with(|monitor, now| {
            monitor
                .levels(now)
                .any(|check| check == (BATTERY_READING, Level::Error))
        })
    }

    fn observe_body(&self, readings: Vec<Status>) {
        for status in readings {
            let is_built_in =
                [POSE, BATTERY_READING, NAVIGATION, AVAILABILITY, BODY_LINK].contains(&status.name.as_str());
            if !is_built_in || matches!(self.sources.get(&status.name), None | Some(Source::Body)) {
                self.observe(status);
            }
        }
    }

    /// Describes the failed checks that forbid every drive. At the start, a check has time for its first reading.
    pub(crate) fn forbidding(&self) -> Vec<String> {
        self.with(|monitor, now| {
            let forbids = |status: &Status| {
                monitor.rule(&status.name).is_some_and(|rule| {
                    let is_early = status.level == Level::Stale && now <= Time::ZERO + rule.stale_after;
                    rule.on_error.effect == Effect::Abort && status.level >= Level::Error && !is_early
                })
            };
            let describe = |status: Status| match status.message.is_empty() {
                true => status.name,
                false => format!("{}: {}", status.name, status.message),
            };
            monitor
                .statuses(now)
                .into_iter()
                .filter(forbids)
                .map(describe)
                .collect()
        })
    }

    pub(crate) fn observe(&self, status: Status) {
        static UNKNOWN: Once = Once::new();
        let name = status.name.clone();
        if self.with(|monitor, now| monitor.observe(now, status)).is_err() {
            UNKNOWN.call_once(|| {
                warn!("health: the body reports an unknown check: set health.checks.{name}.body = true")
            });
        }
    }

    /// Takes the reading of a built-in collector, unless the settings give the check another source.
    pub(super) fn observe_built_in(&self, mut status: Status) {
        if !self.sources.contains_key(&status.name) {
            status.value = status.value.map(|value| rounded(value, 1));
            self.observe(status);
        }
    }
}

pub(super) fn rounded(value: f64, decimals: i32) -> f64 {
    let factor = 10_f64.powi(decimals);
    (value * factor).round() / factor
}
