//! Spreads the tries of senders that have failed at the same moment, so that they do not all come back together.

use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

/// Returns a random time from half of `pause` to all of it.
pub(crate) fn jittered(pause: Duration) -> Duration {
    // The standard library draws the keys of each hasher at random.
    let thousandths = 500 + RandomState::new().hash_one(()) % 501;
    pause * thousandths as u32 / 1000
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_spread_over_the_upper_half_of_their_time() {
        let mut seconds =
            Vec::from_iter((0..1000).map(|_| jittered(Duration::from_secs(10)).as_secs().min(9)));
        seconds.sort_unstable();
        seconds.dedup();
        assert_eq!(seconds, [5, 6, 7, 8, 9]);
        assert!((0..1000).all(|_| jittered(Duration::from_secs(10)) <= Duration::from_secs(10)));
    }
}
