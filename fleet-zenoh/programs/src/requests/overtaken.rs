//! Keeps an order to resume from undoing a halt that was given after it.
//!
//! An order to resume can reach the node after a later halt in two ways:
//!
//! - Clients of earlier builds send it at the usual priority, and a halt overtakes that on the network. So a client sends a
//!   *marker* after its halt, at the usual priority. Whatever the halt has overtaken arrives before the marker.
//! - Its client repeats it, because this orchestrator has put it off.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use fleet_core::RobotId;

use crate::{Wrong, names};

/// How long a marker may take. It can be lost.
const MARKER: Duration = Duration::from_secs(30);
/// A client repeats an order within this time, if it does so at all.
const REPEAT: Duration = Duration::from_secs(3);
/// The latest halts that are kept, and the latest orders that were put off.
const KEPT: usize = 256;

/// The latest halts, and the orders to resume that may come again.
#[derive(Default)]
pub(super) struct Recent {
    halts: VecDeque<Halt>,
    put_off: VecDeque<PutOff>,
}

struct Halt {
    at: Instant,
    /// Sorted.
    robots: Vec<RobotId>,
    /// The token of its marker, until that has come.
    awaited: Option<String>,
}

struct PutOff {
    /// The hash of the order.
    order: u64,
    first: Instant,
    last: Instant,
}

impl Recent {
    /// Notes a halt. It has a `token` if it may have overtaken other orders.
    pub(super) fn halt(&mut self, at: Instant, robots: &[RobotId], token: Option<String>) {
        self.halts.truncate(KEPT - 1);
        self.halts.push_front(Halt {
            at,
            robots: robots.to_vec(),
            awaited: token,
        });
    }

    /// Notes the marker of the halt with this `token`.
    pub(super) fn marker(&mut self, token: &str) {
        for halt in &mut self.halts {
            halt.awaited.take_if(|awaited| awaited == token);
        }
    }

    /// Returns when an `order` to resume that comes `now` came first, and forgets that.
    pub(super) fn first_came(&mut self, order: u64, now: Instant) -> Instant {
        let index = self.put_off.iter().position(|known| known.order == order);
        let known = index.and_then(|index| self.put_off.remove(index));
        known
            .filter(|known| now - known.last < REPEAT)
            .map_or(now, |known| known.first)
    }

    /// Notes that the client of `order` was told `now` to ask again.
    pub(super) fn put_off(&mut self, order: u64, first: Instant, now: Instant) {
        self.put_off.truncate(KEPT - 1);
        self.put_off.push_front(PutOff {
            order,
            first,
            last: now,
        });
    }

    /// Refuses an order to resume `robots` that came `first` at that time, if it may be older than a halt of one of them.
    pub(super) fn check(&self, first: Instant, robots: &[RobotId], is_slow: bool) -> Result<(), Wrong> {
        let may_be_later =
            |halt: &&Halt| halt.at > first || (is_slow && halt.awaited.is_some() && first - halt.at < MARKER);
        let mut later = self.halts.iter().filter(may_be_later);
        let halted = later.find_map(|halt| {
            robots
                .iter()
                .find(|robot| halt.robots.binary_search(robot).is_ok())
        });
        halted.map_or(Ok(()), |robot| {
            let message = format!(
                "{} stays halted, because this order may be older than the halt: ask who has halted it, and resume again",
                names::robot(*robot)
            );
            Err(Wrong::new("", message))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const R1: [RobotId; 1] = [RobotId::from_u128(1)];

    #[test]
    fn a_lost_marker_is_not_awaited_for_ever() {
        let (mut recent, now) = (Recent::default(), Instant::now());
        recent.halt(now, &R1, Some("token".into()));
        assert!(recent.check(now + MARKER / 2, &R1, true).is_err());
        assert!(recent.check(now + MARKER, &R1, true).is_ok());
    }

    #[test]
    fn a_repeated_order_is_as_old_as_its_first_try() {
        let (mut recent, now, step) = (Recent::default(), Instant::now(), REPEAT / 3);
        recent.put_off(7, now, now);
        recent.put_off(8, now, now);
        recent.halt(now + step, &R1, None);
        for (order, at, is_obeyed) in [(6, 2, true), (7, 2, false), (7, 2, true), (8, 3, true)] {
            let first = recent.first_came(order, now + step * at);
            assert_eq!(recent.check(first, &R1, false).is_ok(), is_obeyed, "{order}");
        }
    }
}
