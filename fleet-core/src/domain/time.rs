//! Two clocks that never mix: a node's own monotonic one and the calendar's.
//!
//! The protocol (timeouts, leases) runs on [`Time`], which no other node ever sees. Plans (release, due time,
//! deadline) run on [`UtcTime`], because that is what people give and what all nodes share.

use core::fmt;
use core::ops::{Add, Sub};
use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::ids::scramble;

const MICROS: f64 = 1e6;
/// Seconds of a day.
const DAY: i64 = 86_400;

/// A moment on one node's monotonic clock, in microseconds since an origin of its choice.
///
/// Never sent to another node: clocks of two nodes are not comparable.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Time(u64);

impl Time {
    /// The clock's origin.
    pub const ZERO: Time = Time(0);
    /// A moment that is never reached.
    pub const NEVER: Time = Time(u64::MAX);

    /// Returns the moment `micros` microseconds after the origin.
    pub const fn from_micros(micros: u64) -> Self {
        Time(micros)
    }

    /// Returns the moment `secs` seconds after the origin.
    pub const fn from_secs(secs: u64) -> Self {
        Time(secs.saturating_mul(1_000_000))
    }

    /// Returns the microseconds since the origin.
    pub const fn as_micros(self) -> u64 {
        self.0
    }

    /// Returns the seconds since the origin.
    pub fn as_secs_f64(self) -> f64 {
        self.0 as f64 / MICROS
    }

    /// Returns the time from `earlier` to this moment, or zero if this moment is not later.
    pub fn since(self, earlier: Time) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }
}

impl Add<Duration> for Time {
    type Output = Time;

    /// Returns the moment that is `span` later, at most [`Time::NEVER`].
    fn add(self, span: Duration) -> Time {
        Time(self.0.saturating_add(micros(span)))
    }
}

impl fmt::Debug for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.6}s", self.as_secs_f64())
    }
}

/// A moment of the calendar, in microseconds since 1970-01-01T00:00:00Z (Unix time, leap seconds ignored).
///
/// A fleet without a calendar may use any common origin: only differences matter.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct UtcTime(i64);

impl UtcTime {
    /// The earliest moment.
    pub const MIN: UtcTime = UtcTime(i64::MIN);
    /// The latest moment.
    pub const MAX: UtcTime = UtcTime(i64::MAX);

    /// Returns the moment `micros` microseconds after the start of 1970.
    pub const fn from_micros(micros: i64) -> Self {
        UtcTime(micros)
    }

    /// Returns the moment `secs` seconds after the start of 1970.
    pub const fn from_secs(secs: i64) -> Self {
        UtcTime(secs.saturating_mul(1_000_000))
    }

    /// Returns the moment `secs` seconds after the start of 1970, to the nearest microsecond. `None` means that `secs`
    /// is not finite, or more than 285,000 years away.
    pub fn from_secs_f64(secs: f64) -> Option<Self> {
        let micros = libm::round(secs * MICROS);
        (micros.is_finite() && micros > -9e18 && micros < 9e18).then_some(UtcTime(micros as i64))
    }

    /// Returns the microseconds since the start of 1970.
    pub const fn as_micros(self) -> i64 {
        self.0
    }

    /// Returns the seconds since the start of 1970, exact to a microsecond until the year 2106.
    pub fn as_secs_f64(self) -> f64 {
        self.0 as f64 / MICROS
    }

    /// Returns the time from `earlier` to this moment, or zero if this moment is not later.
    pub fn since(self, earlier: UtcTime) -> Duration {
        if self <= earlier {
            Duration::ZERO
        } else {
            Duration::from_micros(self.0.abs_diff(earlier.0))
        }
    }
}

/// Writes the moment as in RFC 3339, to the second: `2026-12-18T04:20:00Z`.
impl fmt::Display for UtcTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = self.0.div_euclid(1_000_000);
        let (days, of_day) = (seconds.div_euclid(DAY), seconds.rem_euclid(DAY));
        let (year, month, day) = date(days);
        let (hour, minute, second) = (of_day / 3_600, of_day / 60 % 60, of_day % 60);
        write!(
            f,
            "{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}Z"
        )
    }
}

/// Year, month and day, this many days after 1970-01-01. Years are counted from March, so that the day of a leap year
/// is the last, and in cycles of 400 years, which are all alike.
fn date(days: i64) -> (i64, i64, i64) {
    let days = days + 719_468; // since 0000-03-01
    let (cycle, of_cycle) = (days.div_euclid(146_097), days.rem_euclid(146_097));
    let year = (of_cycle - of_cycle / 1_460 + of_cycle / 36_524 - of_cycle / 146_096) / 365;
    let of_year = of_cycle - (365 * year + year / 4 - year / 100);
    let from_march = (5 * of_year + 2) / 153;
    let day = of_year - (153 * from_march + 2) / 5 + 1;
    let month = (from_march + 2) % 12 + 1;
    (cycle * 400 + year + i64::from(month <= 2), month, day)
}

impl Add<Duration> for UtcTime {
    type Output = UtcTime;

    /// Returns the moment that is `span` later, at most [`UtcTime::MAX`].
    fn add(self, span: Duration) -> UtcTime {
        UtcTime(self.0.saturating_add_unsigned(micros(span)))
    }
}

impl Sub<Duration> for UtcTime {
    type Output = UtcTime;

    /// Returns the moment that is `span` earlier, at least [`UtcTime::MIN`].
    fn sub(self, span: Duration) -> UtcTime {
        UtcTime(self.0.saturating_sub_unsigned(micros(span)))
    }
}

/// Converts the system's calendar time for [`set_utc`](crate::Node::set_utc): pass `SystemTime::now().into()`.
#[cfg(feature = "std")]
#[allow(
    clippy::disallowed_types,
    reason = "the application reads the clock: this only converts"
)]
impl From<std::time::SystemTime> for UtcTime {
    /// Converts the time, to at least [`UtcTime::MIN`] and at most [`UtcTime::MAX`].
    fn from(system: std::time::SystemTime) -> Self {
        let epoch = UtcTime::default();
        match system.duration_since(std::time::UNIX_EPOCH) {
            Ok(after) => epoch + after,
            Err(before) => epoch - before.duration(),
        }
    }
}

impl fmt::Debug for UtcTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "utc {:.6}s", self.as_secs_f64())
    }
}

/// `span` in whole microseconds, at most `u64::MAX`: as far as two moments can be apart.
pub(crate) fn micros(span: Duration) -> u64 {
    u64::try_from(span.as_micros()).unwrap_or(u64::MAX)
}

/// How long to wait before the next of `tries`: longer each time, and up to twice as long by chance, so that two with
/// different `seed`s do not meet again.
pub(crate) fn pause(retry: Duration, tries: u32, seed: u64) -> Duration {
    let chance = scramble(seed ^ u64::from(tries)) % 1_024;
    let whole = retry * (1 << tries.min(4));
    whole + whole * chance as u32 / 1_024
}

/// The timer of something that a node does again and again, such as sending a message until it is answered.
///
/// The default is due at once.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Repeat(Time);

impl Repeat {
    /// Returns a timer that is first due at this `time`.
    pub(crate) const fn at(time: Time) -> Self {
        Repeat(time)
    }

    pub(crate) const fn next(self) -> Time {
        self.0
    }

    /// Returns whether the timer is due, and leaves it as it is. This suits a caller that learns the next pause only from
    /// its work, or that may stop the timer.
    pub(crate) fn has_come(self, now: Time) -> bool {
        now >= self.0
    }

    /// Makes the timer due at this `time`, unless it is due earlier.
    pub(crate) fn bring_forward(&mut self, time: Time) {
        self.0 = self.0.min(time);
    }

    /// Returns whether the timer is due. If it is, it is due again after `pause`.
    pub(crate) fn is_due(&mut self, now: Time, pause: Duration) -> bool {
        let is_due = self.has_come(now);
        if is_due {
            self.0 = now + pause;
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moment_is_written_as_a_date() {
        for (seconds, text) in [
            (0, "1970-01-01T00:00:00Z"),
            (-1, "1969-12-31T23:59:59Z"),
            (951_782_400, "2000-02-29T00:00:00Z"),
            (1_790_000_000, "2026-09-21T14:13:20Z"),
            (4_107_542_400, "2100-03-01T00:00:00Z"),
        ] {
            assert_eq!(std::format!("{}", UtcTime::from_secs(seconds)), text);
        }
        assert!(!std::format!("{} {}", UtcTime::MIN, UtcTime::MAX).is_empty());
    }

    #[test]
    fn arithmetic_saturates() {
        assert_eq!(Time::NEVER + Duration::from_secs(1), Time::NEVER);
        assert_eq!(UtcTime::MAX + Duration::MAX, UtcTime::MAX);
        assert_eq!(UtcTime::MIN - Duration::MAX, UtcTime::MIN);
        assert_eq!(Time::ZERO.since(Time::from_secs(3)), Duration::ZERO);
        assert_eq!(UtcTime::MAX.since(UtcTime::MIN), Duration::from_micros(u64::MAX));
    }

    #[test]
    fn seconds_that_are_no_moment_are_refused() {
        for bad in [f64::NAN, f64::INFINITY, -f64::INFINITY, 1e300] {
            assert_eq!(UtcTime::from_secs_f64(bad), None);
        }
        assert_eq!(UtcTime::from_secs_f64(1.5), Some(UtcTime::from_micros(1_500_000)));
    }
}
