//! Budgets for the bytes that a robot sends.
//!
//! Each budget is a token bucket that holds one second of bytes. A frame over budget is *shed*: the node drops it as a
//! network might, and the protocol repeats what matters. As the total budget runs low, frames are shed in this order:
//!
//! | frames | shed when less than this part of the total is left |
//! |---|---|
//! | [`Bulk`](Class::Bulk) | a half |
//! | [`State`](Class::State): signs of life and cells, between robots | a quarter |
//! | [`Control`](Class::Control): bids, bundles and forwarded tasks | nothing |
//! | all others: stop orders, heartbeats, claims and reports | never |
//!
//! Frames that are never shed still use up the budgets. So a budget that is too small keeps a robot from getting new
//! work, but never costs it a lease.

use core::num::NonZeroU32;

use serde::{Deserialize, Serialize};

use crate::message::KINDS;
use crate::time::{Time, micros};
use crate::transport::{Class, Outgoing};
use crate::wire;

/// The messages that only help to allocate tasks.
const SHEDDABLE: [&str; 6] = ["bids", "sign", "bundles", "tasks", "compare", "cells"];
/// The classes, in the order of [`Class`].
const CLASSES: [Class; 4] = [Class::Safety, Class::Control, Class::State, Class::Bulk];
/// Buckets count millionths of bytes, so that each microsecond adds a whole number.
const MILLION: i64 = 1_000_000;

/// How many bytes of frames a robot may send each second. `None`, the default, is no limit.
///
/// A frame to several nodes counts once. The headers of the transport do not count.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Bandwidth {
    /// How many bytes a second a robot may send in all *classes of messages* (see `fleet-zenoh/README.md#byte-budgets`)
    /// together.
    pub total: Option<NonZeroU32>,
    /// The same limit for the class [`Control`](Class::Control) alone.
    pub control: Option<NonZeroU32>,
    /// The same limit for the class [`State`](Class::State) alone.
    pub state: Option<NonZeroU32>,
    /// The same limit for the class [`Bulk`](Class::Bulk) alone.
    pub bulk: Option<NonZeroU32>,
}

impl Bandwidth {
    /// Returns the budget of one class, in bytes a second.
    pub const fn of(&self, class: Class) -> Option<NonZeroU32> {
        match class {
            Class::Safety => None,
            Class::Control => self.control,
            Class::State => self.state,
            Class::Bulk => self.bulk,
        }
    }
}

/// The bytes of one class since the node started.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub struct Traffic {
    /// The bytes that the node sent.
    pub sent: u64,
    /// The bytes that the node dropped because they were over budget.
    pub shed: u64,
}

/// Enforces a [`Bandwidth`], and counts.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Limiter {
    refilled: Time,
    total: Bucket,
    classes: [(Bucket, Traffic); CLASSES.len()],
}

impl Limiter {
    /// Adds the bytes that have come due until `now`.
    pub(crate) fn refill(&mut self, now: Time, budget: &Bandwidth) {
        let passed = i64::try_from(micros(now.since(self.refilled))).unwrap_or(i64::MAX);
        self.refilled = self.refilled.max(now);
        self.total.refill(passed, budget.total);
        for ((bucket, _), class) in self.classes.iter_mut().zip(CLASSES) {
            bucket.refill(passed, budget.of(class));
        }
    }

    pub(crate) fn is_limited(&self) -> bool {
        self.total.rate > 0 || self.classes.iter().any(|(bucket, _)| bucket.rate > 0)
    }

    /// Returns whether a frame may be sent, and counts it.
    pub(crate) fn admits(&mut self, outgoing: &Outgoing) -> bool {
        let (bucket, traffic) = &mut self.classes[outgoing.class as usize];
        let bytes = outgoing.frame.len();
        let quarters = match outgoing.class {
            Class::Bulk => 2,
            Class::State => 3,
            Class::Control | Class::Safety => 4,
        };
        let fits = bucket.has_used_less_than(4) && self.total.has_used_less_than(quarters);
        if !fits && is_sheddable(outgoing) {
            traffic.shed += bytes as u64;
            return false;
        }
        traffic.sent += bytes as u64;
        bucket.take(bytes);
        self.total.take(bytes);
        true
    }

    pub(crate) fn traffic(&self) -> impl Iterator<Item = (Class, Traffic)> + '_ {
        CLASSES
            .into_iter()
            .zip(self.classes.iter().map(|(_, traffic)| *traffic))
    }
}

fn is_sheddable(outgoing: &Outgoing) -> bool {
    outgoing.class == Class::Bulk
        || wire::kind(&outgoing.frame).is_some_and(|kind| SHEDDABLE.contains(&KINDS[kind]))
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Bucket {
    /// Bytes a second, or 0 for no limit.
    rate: i64,
    /// May exceed what the bucket holds, or a frame longer than that could never be sent.
    used: i64,
}

impl Bucket {
    fn refill(&mut self, micros: i64, rate: Option<NonZeroU32>) {
        self.rate = rate.map_or(0, |rate| rate.get().into());
        self.used = (self.used - micros.saturating_mul(self.rate)).max(0);
    }

    const fn has_used_less_than(self, quarters: i64) -> bool {
        self.rate == 0 || self.used < self.rate * MILLION / 4 * quarters
    }

    const fn take(&mut self, bytes: usize) {
        // Frames that are never shed must not pile up a debt that keeps the robot from bidding long afterwards.
        if self.used < 2 * self.rate * MILLION {
            self.used += bytes as i64 * MILLION;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transport::Destination;

    /// Offers 1,000 bytes a second of each of four kinds for 100 s. Returns the kilobytes of each that were sent.
    fn sent(total: u32, control: u32) -> [u64; 4] {
        let (total, control) = (NonZeroU32::new(total), NonZeroU32::new(control));
        let budget = Bandwidth {
            total,
            control,
            ..Bandwidth::default()
        };
        let kinds = [
            (Class::Bulk, "tasks"),
            (Class::State, "sign"),
            (Class::Control, "bids"),
            (Class::State, "heartbeat"),
        ];
        let (mut limiter, mut sent) = (Limiter::default(), [0; 4]);
        for tick in 0..10_000 {
            limiter.refill(Time::from_micros(tick * 10_000), &budget);
            for ((class, kind), sent) in kinds.into_iter().zip(&mut sent) {
                let frame = [KINDS.iter().position(|known| *known == kind).unwrap() as u8; 10].into();
                *sent += 10
                    * u64::from(limiter.admits(&Outgoing {
                        to: Destination::Near,
                        class,
                        frame,
                    }));
            }
        }
        let counted: u64 = limiter
            .traffic()
            .map(|(_, traffic)| traffic.sent + traffic.shed)
            .sum();
        assert_eq!(counted, 400_000);
        sent.map(|bytes| bytes / 10_000 * 10)
    }

    #[test]
    fn bulk_is_shed_first_then_state_then_control_and_heartbeats_never() {
        assert_eq!(sent(0, 0), [100, 100, 100, 100]);
        assert_eq!(sent(3_500, 0), [50, 100, 100, 100]);
        assert_eq!(sent(2_500, 0), [0, 50, 100, 100]);
        assert_eq!(sent(1_520, 0), [0, 0, 50, 100]);
        assert_eq!(sent(500, 0), [0, 0, 0, 100]);
    }

    #[test]
    fn the_budget_of_a_class_limits_only_that_class() {
        assert_eq!(sent(0, 300), [100, 100, 30, 100]);
    }
}
