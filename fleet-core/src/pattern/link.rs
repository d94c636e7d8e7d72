//! From what a link is like to how long to wait for what is sent over it.

use core::time::Duration;

use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::invalid::{Invalid, in_range, positive};
use crate::ledger::LeaseTerms;

/// The longest round trip that is taken, in seconds.
const ROUND_TRIP: f64 = 10.0;
/// The longest outage that is taken, in seconds.
const OUTAGE: f64 = 3600.0;

/// Chance that is taken of a mistake that costs a few messages: a witness that is thought to be gone, a bid that is missed.
const SLIGHT: f64 = 1e-3;
/// Share of bids that may be missed when a robot claims what it chose: measured at losses from 0.1 to 0.5.
const MISSED: f64 = 0.08;
/// Hops over which robots that choose for themselves hear of each other, at most.
const HOPS: u32 = 3;

/// Nobody asks again sooner: a node that answers is stepped every 20 ms or so.
const RETRY: Duration = Duration::from_millis(50);
/// A robot that has nothing to ask for says no more often that it is there.
const HEARTBEAT: Duration = Duration::from_secs(1);
/// A task that nobody wanted is offered no more often: until then robots have moved on, or charged.
const REOFFER: Duration = Duration::from_secs(5);
/// Less does not pay where robots choose for themselves: measured on good links.
const SETTLE: Duration = Duration::from_millis(300);
/// A robot that comes free takes a task off a busy one within this time, or not at all.
const COMMIT: Duration = Duration::from_secs(5);

/// Less would part a team before a lost robot of it is replaced.
const TEAM_FOUND: Duration = Duration::from_secs(30);

/// After a gap, a node asks for a new connection within 250 ms, and TCP takes as long to repeat a lost packet of the handshake.
/// A machine that has lost its neighbours' addresses asks for them only once a second.
const RECONNECT: Duration = Duration::from_secs(1);
/// The round trips until a new link carries frames: one of TCP, one of TLS, three of Zenoh, and one for a lost packet.
const HANDSHAKES: u32 = 6;

/// The assumed quality of the worst link that ownership depends on. These are the links between robots and witnesses,
/// and those between robots that choose tasks for themselves. [`apply`](Self::apply) derives all timings from it.
///
/// In the table, `R` is the round trip, `q` the loss, `O` the outage and `s` [`Config::stopping`]. If each try fails
/// with chance `x`, `tries(x, p)` is the least number of tries that all fail with a chance of at most `p`.
///
/// | setting | value | reason |
/// |---|---|---|
/// | `retry` `r` | `1.5 R`, at least 50 ms | an answer takes up to `R`; half of it more is for late answers |
/// | `heartbeat` `h` | `4 r`, at least 1 s | important messages are repeated every `r`, so signs of life can be rarer |
/// | `lease` | `s + h + R + max(k r, O + r + R)` | the next request comes `h` after an answered one. Then there is time for `k` requests, one every `r`, or for an outage and a request after it. At the end there is time for the last answer, and for the robot to stop |
/// | ... with `k` | `tries(x, risk)` | `x` is the chance that a request is not answered by a majority of the witnesses. Each witness answers with chance `(1 - q)²` |
/// | `suspicion` | `m h + R`, `m = tries(q, 0.001)`, at least 2 | signs of life are not repeated, so a witness seems gone only if `m` in a row are lost. A false suspicion costs messages, no safety |
/// | `degrade`, `restore` | as long as `suspicion`, and three times as long | another witness needs time to lead. In the time of `restore`, a link that is still bad would fall silent again |
/// | `auction` | `R + (a - 1) r`, `a = tries(1 - (1 - q)², 0.001)`, at least 2 | robots that do not answer are asked again every `r`. A missed bid costs a dearer award |
/// | `reoffer` | 4 `auction`, at least 5 s | offers without a bid keep a task busy for a fifth of the time at most |
/// | `settle` | `2 R`, at least 0.3 s; and `n h` more | the choice of a robot makes another one bid, and the first must hear that bid. This takes a round trip, or two if messages are forwarded |
/// | ... with `n` | least with `qⁿ⁺¹` at most 0.08 | a robot repeats its choice with each sign of life while it waits. A missed bid costs a dearer claim |
/// | `commit` | 2 `settle`, at least 5 s | it gives robots that become free time to take the task, and these have to settle too |
/// | `absence` | `(m + 3) h + 1.5 R`, `m = tries(1 - (1 - q)³, 0.001)` | signs of life travel over up to three hops. They wait for a heartbeat at each hop, and can be lost on each |
/// | `team_found` | 2 `lease` + 2 `reoffer`, at least 30 s | a lost robot is noticed after a guard. Then its task is offered, and once more |
///
/// Each time is rounded up to a millisecond. Losses count as independent. Where they come in bursts, `outage` matters.
/// Settings that depend on the work and not on links stay as they are: `stopping`, `gather`, `keep`, `remember` and the
/// drift of clocks.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinkBudget {
    /// Longest time from a request to its answer if neither is lost, at most 10 s. It includes the pauses between the
    /// steps of both nodes.
    pub round_trip: Duration,
    /// Share of frames that are lost in one direction, each independently; at most 0.5.
    pub loss: f64,
    /// Longest interruption of the link that must not cost a lease; at most an hour.
    pub outage: Duration,
    /// Accepted chance, at each renewal, of losing a lease because answers are missing; from 1e-12 to 0.1.
    pub risk: f64,
}

impl LinkBudget {
    /// No network, for a robot that is its own witness. Its own loop may stand still for a second.
    pub const LOCAL: LinkBudget = LinkBudget {
        round_trip: Duration::ZERO,
        loss: 0.0,
        outage: Duration::from_secs(1),
        risk: 1e-9,
    };

    /// The wireless network of a site: a round trip of 50 ms, one frame in twenty lost, two seconds to roam between
    /// access points.
    pub const SITE: LinkBudget = LinkBudget {
        round_trip: Duration::from_millis(50),
        loss: 0.05,
        outage: Duration::from_secs(2),
        risk: 1e-9,
    };

    /// A mobile network from a site to a cloud: a round trip of 400 ms, one frame in ten lost, outages of ten seconds.
    pub const UPLINK: LinkBudget = LinkBudget {
        round_trip: Duration::from_millis(400),
        loss: 0.1,
        outage: Duration::from_secs(10),
        risk: 1e-9,
    };

    /// Returns the budget for the same link under TCP, as `fleet-zenoh` uses it. An outage ends the connection there, so it
    /// lasts longer for the nodes: by a second and six round trips, in which they connect again.
    #[must_use]
    pub fn over_tcp(mut self) -> Self {
        if !self.outage.is_zero() && self.check().is_ok() {
            let outage = self.outage + RECONNECT + self.round_trip * HANDSHAKES;
            self.outage = outage.min(Duration::from_secs_f64(OUTAGE));
        }
        self
    }

    /// Checks that all fields are in their ranges.
    ///
    /// # Errors
    /// Names the first field that is not.
    pub fn check(&self) -> Result<(), Invalid> {
        in_range("round_trip", self.round_trip.as_secs_f64(), 0.0, ROUND_TRIP)?;
        in_range("loss", self.loss, 0.0, 0.5)?;
        in_range("outage", self.outage.as_secs_f64(), 0.0, OUTAGE)?;
        positive("risk", self.risk, 0.1)?;
        in_range("risk", self.risk, 1e-12, 0.1).map(|_| ())
    }

    /// Sets the timings of `config` by the table of [`LinkBudget`], for the witnesses that `config` names.
    ///
    /// # Errors
    /// If a field is [out of range](Self::check), or the lease would be too long; `config` is unchanged then.
    pub fn apply(&self, config: &mut Config) -> Result<(), Invalid> {
        self.check()?;
        let round_trip = self.round_trip;
        let retry = whole((round_trip * 3 / 2).max(RETRY));
        let heartbeat = (retry * 4).max(HEARTBEAT);
        let asks = tries(self.unanswered(config.witnesses.len()), self.risk);
        let waiting = (retry * asks).max(self.outage + retry + round_trip);
        let lease = config.stopping + heartbeat + round_trip + waiting;
        config.lease = LeaseTerms::new(whole(lease), config.lease.drift())?;
        config.retry = retry;
        config.heartbeat = heartbeat;
        let signs = tries(self.loss, SLIGHT).max(2);
        config.suspicion = whole(heartbeat * signs + round_trip);
        (config.degrade, config.restore) = (config.suspicion, config.suspicion * 3);
        let offers = tries(self.unanswered(1), SLIGHT).max(2);
        config.auction = whole(round_trip + retry * (offers - 1));
        config.reoffer = (config.auction * 4).max(REOFFER);
        let heard = (round_trip * 2).max(SETTLE);
        config.settle = whole(heard + heartbeat * self.repeats());
        config.commit = (config.settle * 2).max(COMMIT);
        let signs = tries(1.0 - power(1.0 - self.loss, HOPS), SLIGHT);
        config.absence = whole(heartbeat * (signs + HOPS) + round_trip * HOPS / 2);
        config.team_found = (config.lease.length() * 2 + config.reoffer * 2).max(TEAM_FOUND);
        Ok(())
    }

    /// This many times news is told again until it has been heard, with few exceptions.
    fn repeats(&self) -> u32 {
        tries(self.loss, MISSED) - 1
    }

    /// The chance that an ask is not answered by a majority of this many witnesses.
    fn unanswered(&self, witnesses: usize) -> f64 {
        let answers = power(1.0 - self.loss, 2);
        // How likely each number of answers is, one witness after the other.
        let mut counts = alloc::vec![0.0; witnesses + 1];
        counts[0] = 1.0;
        for asked in 1..=witnesses {
            for count in (0..=asked).rev() {
                let one_more = if count > 0 {
                    counts[count - 1] * answers
                } else {
                    0.0
                };
                counts[count] = counts[count] * (1.0 - answers) + one_more;
            }
        }
        counts[..=witnesses / 2].iter().sum()
    }
}

/// The least number of tries, of which each fails with chance `fails` (below 1), that all fail with `chance` at most.
fn tries(fails: f64, chance: f64) -> u32 {
    let (mut count, mut all) = (1, fails);
    while all > chance {
        (count, all) = (count + 1, all * fails);
    }
    count
}

/// By multiplications only: the same on every machine.
fn power(base: f64, exponent: u32) -> f64 {
    (0..exponent).fold(1.0, |product, _| product * base)
}

/// Rounded up to a millisecond.
fn whole(span: Duration) -> Duration {
    Duration::from_millis(span.as_nanos().div_ceil(1_000_000) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link(loss: f64) -> LinkBudget {
        LinkBudget {
            loss,
            ..LinkBudget::SITE
        }
    }

    #[test]
    fn unanswered_is_what_the_book_has() {
        for loss in [0.0, 0.05, 0.2, 0.5] {
            let y: f64 = (1.0 - loss) * (1.0 - loss);
            let one = link(loss).unanswered(1);
            let three = link(loss).unanswered(3);
            assert!((one - (1.0 - y)).abs() < 1e-12, "{loss}: {one}");
            assert!(
                (three - (1.0 - y * y * (3.0 - 2.0 * y))).abs() < 1e-12,
                "{loss}: {three}"
            );
        }
    }

    #[test]
    fn tries_are_as_few_as_will_do() {
        assert_eq!(tries(0.0, 0.001), 1);
        assert_eq!(tries(0.1, 0.011), 2);
        for fails in [0.05, 0.3, 0.9] {
            let count = tries(fails, 1e-6);
            assert!(
                power(fails, count) <= 1e-6 && power(fails, count - 1) > 1e-6,
                "{fails}"
            );
        }
    }
}
