//! Repeats back off while the link is full. At a fixed pace they would keep it full, so that no answer came in time.

use core::time::Duration;

use crate::config::Config;
use crate::time::Time;

/// The pause before a repeat doubles this often at most.
const DOUBLINGS: u32 = 3;
/// The pause halves when the link was not full for this many times [`Config::suspicion`].
const CALM: u32 = 2;
/// People are told of a link that is full for this many times [`Config::suspicion`].
const HOPELESS: u32 = 20;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Congestion {
    /// Whether the link was full since the last look.
    is_full: bool,
    doublings: u32,
    /// When the pause was last changed, and when the link was last full.
    changed: Time,
    full: Time,
    /// Since when the pause is at its longest. `None` too once people know.
    stuck: Option<Time>,
}

pub(super) enum Change {
    Pace,
    Hopeless,
}

impl Congestion {
    pub(super) const fn note_full(&mut self) {
        self.is_full = true;
    }

    /// The pause in place of `retry`; `None` while the link is free.
    pub(crate) fn retry(&self, retry: Duration) -> Option<Duration> {
        (self.doublings > 0).then(|| retry * (1 << self.doublings))
    }

    pub(super) fn look(&mut self, now: Time, config: &Config) -> Option<Change> {
        if core::mem::take(&mut self.is_full) {
            let was_free = now.since(core::mem::replace(&mut self.full, now)) > config.heartbeat * 2;
            if self.doublings == DOUBLINGS {
                // A short queue is full after each burst, also on a link that is wide enough.
                self.stuck = self.stuck.map(|since| if was_free { now } else { since });
                let has_lasted = |since: &mut Time| now.since(*since) >= config.suspicion * HOPELESS;
                return self.stuck.take_if(has_lasted).map(|_| Change::Hopeless);
            }
            // One burst fills the queue many times, and counts once.
            if self.doublings > 0 && now.since(self.changed) < config.retry {
                return None;
            }
            self.doublings += 1;
        } else if self.doublings > 0 && now.since(self.full.max(self.changed)) >= config.suspicion * CALM {
            self.doublings -= 1;
        } else {
            return None;
        }
        (self.changed, self.stuck) = (now, (self.doublings == DOUBLINGS).then_some(now));
        Some(Change::Pace)
    }
}
