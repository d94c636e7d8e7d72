//! Tells doors and lifts under which slot and epoch a robot of ROS 2 uses them.

use std::time::{Duration, Instant};

use fleet_core::resource::Grant;
use fleet_zenoh::ros2::Ros2Publisher;
use fleet_zenoh::ros2::message::StringMessage;
use serde_json::json;

use crate::node;

pub(super) struct Grants {
    publisher: Ros2Publisher<StringMessage>,
    robot: String,
    every: Duration,
    /// The grant for the next drive.
    next: Option<Grant>,
    /// The grant of the present drive, and when to publish it again.
    current: Option<(Grant, Instant)>,
}

impl Grants {
    pub(super) const fn new(publisher: Ros2Publisher<StringMessage>, robot: String, every: Duration) -> Self {
        Grants {
            publisher,
            robot,
            every,
            next: None,
            current: None,
        }
    }

    pub(super) fn enter(&mut self, grant: &Grant) {
        self.next = Some(grant.clone());
    }

    /// A drive begins. It needs no resource unless [`enter`](Self::enter) came before.
    pub(super) fn drive(&mut self, now: Instant) {
        self.current = self.next.take().map(|grant| (grant, now));
    }

    pub(super) fn halt(&mut self) {
        (self.next, self.current) = (None, None);
    }

    /// Publishes one message for each resource. It repeats them, because the topic keeps none for a late subscriber.
    pub(super) fn publish_if_due(&mut self, now: Instant) {
        let Some((grant, due)) = self.current.as_mut().filter(|(_, due)| *due <= now) else {
            return;
        };
        *due = now + self.every;
        for slot in &grant.slots {
            let data = json!({ "robot": self.robot, "resource": slot.resource, "slot": slot.number, "epoch": grant.epoch });
            let data = data.to_string();
            // Only a closed session fails, and the navigator warns of that.
            let _ = self.publisher.publish(&StringMessage { data }, node::utc());
        }
    }
}
