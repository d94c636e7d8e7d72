//! How readings become levels.

use alloc::string::String;
use core::time::Duration;

use super::{Level, Restriction};
use crate::invalid::{Invalid, in_range, refuse};

/// The limits of a measured value. A level begins at its limit, and ends when the value is better than the limit by more
/// than the hysteresis.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Threshold {
    warn: Option<f64>,
    error: Option<f64>,
    hysteresis: f64,
    /// 1 if high values are bad, -1 if low ones are.
    sign: f64,
}

impl Threshold {
    /// Creates the limits of a value that is bad when high, such as a temperature.
    ///
    /// # Errors
    /// If a number is not finite, `hysteresis` is negative, or `warn` is worse than `error`.
    pub fn above(warn: Option<f64>, error: Option<f64>, hysteresis: f64) -> Result<Self, Invalid> {
        Threshold::new(warn, error, hysteresis, 1.0)
    }

    /// Creates the limits of a value that is bad when low, such as free space.
    ///
    /// # Errors
    /// As [`above`](Self::above).
    pub fn below(warn: Option<f64>, error: Option<f64>, hysteresis: f64) -> Result<Self, Invalid> {
        Threshold::new(warn, error, hysteresis, -1.0)
    }

    fn new(warn: Option<f64>, error: Option<f64>, hysteresis: f64, sign: f64) -> Result<Self, Invalid> {
        in_range("warn", warn.unwrap_or(0.0), f64::MIN, f64::MAX)?;
        in_range("error", error.unwrap_or(0.0), f64::MIN, f64::MAX)?;
        in_range("hysteresis", hysteresis, 0.0, f64::MAX)?;
        if warn
            .zip(error)
            .is_some_and(|(warn, error)| sign * warn > sign * error)
        {
            let problem = match sign > 0.0 {
                true => "must not be above `error`, as high values are bad here",
                false => "must not be below `error`, as low values are bad here",
            };
            return refuse("warn", problem);
        }
        Ok(Threshold {
            warn,
            error,
            hysteresis,
            sign,
        })
    }

    /// Returns the value at which `level` begins.
    pub const fn limit(&self, level: Level) -> Option<f64> {
        match level {
            Level::Warn => self.warn,
            Level::Error => self.error,
            Level::Ok | Level::Stale => None,
        }
    }

    /// Returns the level of `value`, for a check that was at the level `before`.
    pub fn level(&self, value: f64, before: Level) -> Level {
        let is_reached = |level: &Level| {
            let margin = if before >= *level { self.hysteresis } else { 0.0 };
            self.limit(*level)
                .is_some_and(|limit| self.sign * value >= self.sign * limit - margin)
        };
        [Level::Error, Level::Warn]
            .into_iter()
            .find(is_reached)
            .unwrap_or_default()
    }
}

/// How a [`Monitor`](super::Monitor) treats one check.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Rule {
    /// The limits of the measured value. Default: none.
    pub threshold: Option<Threshold>,
    /// The unit of the value, for messages.
    pub unit: String,
    /// How long readings must be worse before the level rises. Default: zero.
    pub raise_after: Duration,
    /// How long readings must be better before the level falls. Default: zero.
    pub recover_after: Duration,
    /// The check is stale after this time without a reading. Default: 2 s.
    pub stale_after: Duration,
    /// Whether a lack of readings restricts the robot like an error, also before the first reading. By default the
    /// last level stays in effect, and a check without any reading is not listed.
    pub required: bool,
    /// What the robot must not do during an error. Default: no restriction.
    pub on_error: Restriction,
}

impl Rule {
    /// Creates a rule with the defaults.
    pub fn new() -> Self {
        Rule {
            threshold: None,
            unit: String::new(),
            raise_after: Duration::ZERO,
            recover_after: Duration::ZERO,
            stale_after: Duration::from_secs(2),
            required: false,
            on_error: Restriction::default(),
        }
    }
}

impl Default for Rule {
    fn default() -> Self {
        Rule::new()
    }
}
