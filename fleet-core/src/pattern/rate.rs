//! The bit rate that a fleet needs of a link which all its nodes share.

use crate::config::Config;
use crate::invalid::{Invalid, Problem, positive};

/// Bytes of the frames that idle nodes send with each heartbeat. Each begins with the tag of its fleet.
const TAG: f64 = 7.0;
const HEARTBEAT: f64 = TAG + 66.0;
const ANSWER: f64 = TAG + 18.0;
const DIGEST: f64 = TAG + 45.0;
const SIGN: f64 = TAG + 34.0;

impl Config {
    /// Returns how many bits a second an idle fleet of this many `robots` sends at least, without the headers of its transport.
    /// A frame to several nodes counts once. Work needs two to three times as much.
    pub fn idle_bit_rate(&self, robots: usize) -> f64 {
        let (robots, witnesses) = (robots as f64, self.witnesses.len() as f64);
        // The witnesses may be robots, which send nothing to themselves.
        let leases = (robots - 1.0).max(0.0) * witnesses * (HEARTBEAT + ANSWER);
        let signs = if self.strategy.robots_choose() {
            robots * SIGN
        } else {
            0.0
        };
        8.0 * (leases + witnesses * (witnesses - 1.0) * DIGEST + signs) / self.heartbeat.as_secs_f64()
    }

    /// Checks that a shared link with this many `bits_per_second` can carry the heartbeats of this many `robots`.
    ///
    /// # Errors
    /// If the rate is below the [idle one](Self::idle_bit_rate). Raise [`heartbeat`](Self::heartbeat) then.
    pub fn check_bit_rate(&self, bits_per_second: f64, robots: usize) -> Result<(), Invalid> {
        let needed = self.idle_bit_rate(robots);
        if positive("bit_rate", bits_per_second, f64::MAX)? < needed {
            return Err(Invalid::new("bit_rate", Problem::TooSlow(needed as u64)));
        }
        Ok(())
    }
}
