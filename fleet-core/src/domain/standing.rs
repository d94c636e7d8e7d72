//! How a task stands against others.

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::time::UtcTime;

/// The weight of a task of normal priority.
const NORMAL_WEIGHT: f64 = 2.0;

/// How urgent a task is. A greater value is more urgent. Only comparisons have a meaning.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(from = "f64", into = "f64")]
pub struct Urgency(OrderedFloat<f64>);

impl Urgency {
    /// The least urgency. Every task with a finite urgency is at least as urgent.
    pub const LEAST: Urgency = Urgency(OrderedFloat(f64::MIN));

    /// Returns the urgency with this value. NaN counts as [`LEAST`](Self::LEAST).
    pub fn new(value: f64) -> Self {
        if value.is_nan() {
            Self::LEAST
        } else {
            Urgency(OrderedFloat(value))
        }
    }

    /// Returns the value of this urgency.
    pub const fn value(self) -> f64 {
        self.0.0
    }
}

impl From<f64> for Urgency {
    fn from(value: f64) -> Self {
        Urgency::new(value)
    }
}

impl From<Urgency> for f64 {
    fn from(urgency: Urgency) -> f64 {
        urgency.value()
    }
}

/// How important a task is compared with others: its urgency, its weight, and since when it waits.
///
/// The coordinator computes it with the fleet's [`PriorityScheme`](crate::urgency::PriorityScheme) and sends it with
/// each offer. So all robots that bid use the same numbers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(from = "(Urgency, f64, UtcTime)", into = "(Urgency, f64, UtcTime)")]
pub struct Standing {
    /// How urgent the task is.
    pub urgency: Urgency,
    weight: OrderedFloat<f64>,
    haste: OrderedFloat<f64>,
    /// When the task began to wait: when it was submitted, or released if that is later.
    pub since: UtcTime,
}

impl Standing {
    /// Creates the standing of a task with this urgency and weight, which waits since `since`.
    ///
    /// `weight` is brought into the range from 0 to 1e9. NaN counts as 0.
    pub fn new(urgency: Urgency, weight: f64, since: UtcTime) -> Self {
        let weight = if weight > 0.0 { weight.min(1e9) } else { 0.0 };
        Standing {
            urgency,
            weight: weight.into(),
            haste: (weight - NORMAL_WEIGHT).max(0.0).into(),
            since,
        }
    }

    /// Returns this standing for a task that is offered together with others, of which the least weight is `least`.
    /// This changes only [`haste`](Self::haste).
    #[must_use]
    pub fn beside(mut self, least: f64) -> Self {
        self.haste = (self.weight.0 - least).max(0.0).into();
        self
    }

    /// Returns how much more this task weighs than daily work. 0 if it does not weigh more.
    ///
    /// Daily work is a task of normal priority, or the [task of least weight](Self::beside) among those offered
    /// together. The [`Objective`](crate::Objective) sets the price of a second of waiting for this difference.
    pub fn haste(&self) -> f64 {
        self.haste.0
    }

    /// Returns how much a second of waiting or lateness of this task counts in the [`Objective`](crate::Objective).
    pub fn weight(&self) -> f64 {
        self.weight.0
    }
}

impl From<(Urgency, f64, UtcTime)> for Standing {
    fn from((urgency, weight, since): (Urgency, f64, UtcTime)) -> Self {
        Standing::new(urgency, weight, since)
    }
}

impl From<Standing> for (Urgency, f64, UtcTime) {
    fn from(standing: Standing) -> Self {
        (standing.urgency, standing.weight(), standing.since)
    }
}
