//! Passes the fleet's limit of the speed on to Nav2's controller.

use std::time::{Duration, Instant};

use fleet_zenoh::ros2::Ros2Publisher;
use fleet_zenoh::ros2::message::SpeedLimit;

use crate::node;

/// What Nav2 takes for no limit.
const NO_LIMIT: f64 = 0.0;
/// How often the end of a limit is published. After that the topic is left to Nav2's own speed filter.
const LIFTS: u32 = 3;

pub(super) struct Speed {
    publisher: Ros2Publisher<SpeedLimit>,
    every: Duration,
    /// The robot's own speed, which no limit may raise.
    top: f64,
    limit: Option<f64>,
    lifts_left: u32,
    published: Option<Instant>,
}

impl Speed {
    pub(super) const fn new(publisher: Ros2Publisher<SpeedLimit>, every: Duration, top: f64) -> Self {
        Speed {
            publisher,
            every,
            top,
            limit: None,
            lifts_left: 0,
            published: None,
        }
    }

    pub(super) fn set(&mut self, limit: Option<f64>) {
        if self.limit.is_some() {
            self.lifts_left = LIFTS;
        }
        (self.limit, self.published) = (limit.map(|limit| limit.min(self.top)), None);
    }

    /// Repeats the limit, because the topic keeps none for a controller that starts later.
    pub(super) fn publish_if_due(&mut self, now: Instant) {
        let is_due = self.published.is_none_or(|at| now >= at + self.every);
        if !is_due || (self.limit.is_none() && self.lifts_left == 0) {
            return;
        }
        (self.published, self.lifts_left) = (Some(now), self.lifts_left.saturating_sub(1));
        let mut message = SpeedLimit::default();
        message.speed_limit = self.limit.unwrap_or(NO_LIMIT);
        // Only a closed session fails, and the navigator warns of that.
        let _ = self.publisher.publish(&message, node::utc());
    }
}
