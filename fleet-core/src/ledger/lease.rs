//! How long a robot may act, and how long others must wait.

use core::time::Duration;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::invalid::{Invalid, Problem, in_range};

/// How long a robot may act on a task, and how long a witness holds its grant for that.
///
/// The robot counts from the moment it *asked*. The witness counts from the moment it *granted*, which is later. It
/// holds the grant for a *guard*, which is longer than the lease by as much as two clocks of the stated error can
/// differ. So the robot always stops first, whatever the delay of messages, and no clock is compared with another.
///
/// # Example
/// ```
/// use fleet_core::ledger::LeaseTerms;
/// use std::time::Duration;
///
/// let terms = LeaseTerms::new(Duration::from_secs(5), 0.01)?;
/// assert!(terms.guard() > Duration::from_millis(5_101));
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LeaseTerms {
    length: Duration,
    drift: OrderedFloat<f64>,
}

impl LeaseTerms {
    /// Creates the terms for leases of `length`, among clocks whose rates are wrong by at most `drift` (0.001 is 86 s a
    /// day).
    ///
    /// # Errors
    /// If `length` is zero or above a day, or `drift` is not from 0 to 0.5.
    pub fn new(length: Duration, drift: f64) -> Result<Self, Invalid> {
        if length.is_zero() {
            return Err(Invalid::new("lease", Problem::NotPositive(0.0)));
        }
        in_range("lease", length.as_secs_f64(), 0.0, 86_400.0)?;
        let drift = in_range("drift", drift, 0.0, 0.5)?.into();
        Ok(LeaseTerms { length, drift })
    }

    /// Returns how long the robot may act, counted from when it asked.
    pub const fn length(&self) -> Duration {
        self.length
    }

    /// Returns by how much the rate of a clock may be wrong, as a fraction.
    pub const fn drift(&self) -> f64 {
        self.drift.0
    }

    /// Returns how long a witness holds a grant, counted from when it granted. This is `length * (1 + drift) / (1 -
    /// drift)`, and up to a microsecond more.
    pub fn guard(&self) -> Duration {
        let micros = self.length.as_micros() as f64 * (1.0 + self.drift.0) / (1.0 - self.drift.0);
        Duration::from_micros(micros as u64 + 1)
    }
}
