//! The checks of one node.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;

use super::{Level, Restriction, Rule, Status};
use crate::ability::Ability;
use crate::invalid::{Invalid, Problem, at_most};
use crate::sorted::SortedMap;
use crate::time::Time;

/// Details of one status.
const VALUES: usize = 8;
/// Characters of a message, and of the key or value of a detail.
const MESSAGE: usize = 200;
const DETAIL: usize = 48;

/// The checks of one node. A reading costs O(log checks), each question O(checks).
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Monitor {
    checks: SortedMap<String, Check>,
}

#[derive(Clone, PartialEq, Debug)]
struct Check {
    rule: Rule,
    /// The last reading, with its level before any delay.
    last: Option<(Time, Status)>,
    level: Level,
    /// The level of the last value alone. The hysteresis applies only to limits that a value has reached.
    reached: Level,
    /// Whether readings are better or worse than `level`, and since when.
    trend: (Ordering, Time),
}

impl Monitor {
    /// The largest number of checks.
    pub const CHECKS: usize = 64;

    /// Creates a monitor without checks.
    pub fn new() -> Self {
        Monitor::default()
    }

    /// Adds a check. Its name is written like that of an [`Ability`].
    ///
    /// # Errors
    /// If the name is not valid or is in use, or there are too many checks.
    pub fn add(&mut self, name: &str, rule: Rule) -> Result<(), Invalid> {
        Ability::new(name).map_err(|invalid| Invalid::new("name", invalid.problem))?;
        at_most("checks", self.checks.len() + 1, Self::CHECKS)?;
        if self.checks.contains_key(name) {
            return Err(Invalid::new("checks", Problem::Duplicate(name.into())));
        }
        let check = Check {
            rule,
            last: None,
            level: Level::Ok,
            reached: Level::Ok,
            trend: (Ordering::Equal, Time::ZERO),
        };
        self.checks.insert(name.into(), check);
        Ok(())
    }

    /// Returns the rule of a check.
    pub fn rule(&self, name: &str) -> Option<&Rule> {
        self.checks.get(name).map(|check| &check.rule)
    }

    /// Takes a reading. Its level is the worse of its own and that of its value. A value that is not finite is an error
    /// of the component. The monitor keeps eight details, and shortens long texts.
    ///
    /// # Errors
    /// If no check has the name of `status`.
    pub fn observe(&mut self, now: Time, status: Status) -> Result<(), Invalid> {
        let Some(check) = self.checks.get_mut(&status.name) else {
            return Err(Invalid::new("name", Problem::Unknown(status.name)));
        };
        check.observe(now, cleaned(status));
        Ok(())
    }

    /// Returns the status of each check, by name.
    pub fn statuses(&self, now: Time) -> Vec<Status> {
        self.checks
            .iter()
            .filter_map(|(name, check)| check.status(name, now))
            .collect()
    }

    /// Returns only the names and levels of [`statuses`](Self::statuses), without allocating.
    pub fn levels(&self, now: Time) -> impl Iterator<Item = (&str, Level)> {
        self.checks
            .iter()
            .filter_map(move |(name, check)| Some((name.as_str(), check.level(now)?)))
    }

    /// Returns what all failed checks together forbid.
    pub fn restriction(&self, now: Time) -> Restriction {
        let mut all = Restriction::default();
        for check in self.checks.values().filter(|check| check.has_failed(now)) {
            all.effect = all.effect.max(check.rule.on_error.effect);
            all.lost.extend(check.rule.on_error.lost.iter().cloned());
        }
        all
    }
}

impl Check {
    fn observe(&mut self, now: Time, mut status: Status) {
        if let Some((threshold, value)) = self.rule.threshold.zip(status.value) {
            self.reached = threshold.level(value, self.reached);
            status.level = status.level.max(self.reached);
        }
        if self.is_stale(now) {
            // Nothing is known of the gap, so it counts towards no delay.
            self.trend = (Ordering::Equal, now);
            if self.rule.required && self.last.is_some() {
                self.level = Level::Stale;
            }
        }
        let level = if self.is_tolerated_gap(&status) {
            self.level
        } else {
            status.level
        };
        let direction = level.cmp(&self.level);
        if direction != self.trend.0 {
            self.trend = (direction, now);
        }
        let delay = if direction.is_gt() {
            self.rule.raise_after
        } else {
            self.rule.recover_after
        };
        if now.since(self.trend.1) >= delay {
            (self.level, self.trend) = (level, (Ordering::Equal, now));
        }
        self.last = Some((now, status));
    }

    /// Whether the source of an optional check says that it has no reading. As with silence, the last level stays in effect.
    fn is_tolerated_gap(&self, status: &Status) -> bool {
        status.level == Level::Stale && !self.rule.required
    }

    fn is_stale(&self, now: Time) -> bool {
        self.last
            .as_ref()
            .is_none_or(|(at, _)| now.since(*at) > self.rule.stale_after)
    }

    fn has_failed(&self, now: Time) -> bool {
        self.level >= Level::Error || (self.rule.required && self.is_stale(now))
    }

    fn level(&self, now: Time) -> Option<Level> {
        let is_gap = self
            .last
            .as_ref()
            .is_some_and(|(_, last)| self.is_tolerated_gap(last));
        let level = if is_gap || self.is_stale(now) {
            Level::Stale
        } else {
            self.level
        };
        (self.last.is_some() || self.rule.required).then_some(level)
    }

    fn status(&self, name: &str, now: Time) -> Option<Status> {
        let level = self.level(now)?;
        Some(match &self.last {
            None => Status::new(name, level, "no reading yet"),
            Some((at, _)) if self.is_stale(now) => Status::new(
                name,
                level,
                format!("no reading for {} s", now.since(*at).as_secs()),
            ),
            Some((_, last)) => Status {
                level,
                message: self.message(last),
                ..last.clone()
            },
        })
    }

    fn message(&self, last: &Status) -> String {
        let limit = self
            .rule
            .threshold
            .and_then(|threshold| threshold.limit(self.level));
        let parts = [
            Some(last.message.clone()).filter(|message| !message.is_empty()),
            last.value
                .map(|value| format!("{value} {}", self.rule.unit).trim_end().into()),
            last.value.and(limit).map(|limit| format!("limit {limit}")),
            (last.level < self.level).then(|| "recovering".into()),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}

fn cleaned(mut status: Status) -> Status {
    if let Some(value) = status.value.take_if(|value| !value.is_finite()) {
        (status.level, status.message) = (Level::Error, format!("the reading is {value}"));
    }
    let cut = |text: &str, most| text.chars().take(most).collect::<String>();
    let values = status.values.iter().take(VALUES);
    status.values = values
        .map(|(key, value)| (cut(key, DETAIL), cut(value, DETAIL)))
        .collect();
    status.message = cut(&status.message, MESSAGE);
    status
}
