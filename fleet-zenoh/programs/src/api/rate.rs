//! Limits how many requests each user sends.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use fleet_live::User;
use fleet_live::v1::Failure;

use super::refusal::failure;

/// A user may send the requests of this time at once.
const BURST: Duration = Duration::from_secs(2);

/// A leaky bucket for each user. Only users who were let in get one, so they are few.
pub(super) struct Rate {
    per_second: u32,
    /// When each bucket is empty again.
    empty: Mutex<BTreeMap<Option<String>, Instant>>,
}

impl Rate {
    pub(super) fn new(per_second: u32) -> Self {
        Rate {
            per_second: per_second.max(1),
            empty: Mutex::default(),
        }
    }

    pub(super) fn take(&self, user: &User) -> Result<(), Failure> {
        self.take_at(user, Instant::now())
    }

    fn take_at(&self, user: &User, now: Instant) -> Result<(), Failure> {
        let mut all = self.empty.lock().unwrap_or_else(PoisonError::into_inner);
        let empty = all.entry(user.name().map(str::to_owned)).or_insert(now);
        let later = now.max(*empty) + Duration::from_secs(1) / self.per_second;
        if later > now + BURST {
            let message = format_args!(
                "more than {} requests a second: send fewer, or raise --http-rate",
                self.per_second
            );
            return Err(failure(StatusCode::TOO_MANY_REQUESTS, "", message));
        }
        *empty = later;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_user_has_a_burst_and_then_the_rate() {
        let (rate, start) = (Rate::new(10), Instant::now());
        let passed = |name, seconds| {
            let (user, now) = (User::new(name, true), start + Duration::from_secs(seconds));
            (0..100).filter(|_| rate.take_at(&user, now).is_ok()).count()
        };
        assert_eq!(
            [passed("a", 0), passed("b", 0), passed("a", 1), passed("a", 60)],
            [20, 20, 10, 20]
        );
    }
}
