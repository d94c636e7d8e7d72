//! The leader's log of falls, doubted poses and manual mode. The node has no event for them.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use fleet_core::{Condition, RobotId};
use fleet_site::names;
use fleet_zenoh::Handle;
use tracing::{info, warn};

/// The time between two looks at the robots.
const LOOK: Duration = Duration::from_millis(500);
/// On a bad link, the news of a body can lapse while its robot is still heard. That is no end yet.
const LAPSE: Duration = Duration::from_secs(5);

/// A robot that is heard, and the condition of its body.
type Heard = (RobotId, Option<Condition>);

pub(super) struct BodyLog {
    /// The name of the condition that was last logged, and when it was last seen.
    logged: BTreeMap<RobotId, (&'static str, Instant)>,
    /// The node's thread must not wait for the log.
    looks: (Sender<Vec<Heard>>, Receiver<Vec<Heard>>),
    looked: Instant,
}

impl BodyLog {
    pub(super) fn new() -> Self {
        BodyLog {
            logged: BTreeMap::new(),
            looks: channel(),
            looked: Instant::now(),
        }
    }

    /// Call this often.
    pub(super) fn keep(&mut self, node: &Handle) {
        for (robot, body) in self.looks.1.try_iter().flatten() {
            if let Some(body) = body {
                let former = self.logged.insert(robot, (body.name(), Instant::now()));
                if former.is_none_or(|(name, _)| name != body.name()) {
                    warn!("{} {}", names::robot(robot), names::condition(&body));
                }
            } else if let Some(&(former, seen)) = self.logged.get(&robot)
                && seen.elapsed() >= LAPSE
            {
                self.logged.remove(&robot);
                info!("{} no longer reports: {former}", names::robot(robot));
            }
        }
        if self.looked.elapsed() < LOOK {
            return;
        }
        self.looked = Instant::now();
        let looks = self.looks.0.clone();
        // A node that is too busy now catches up at the next look.
        let _ = node.post(move |turn| {
            if turn.leads() {
                let (node, now) = (&*turn.node, turn.now);
                let heard = node
                    .members()
                    .filter(|member| member.is_responsive(now, node.config()));
                let robots = heard.map(|member| member.robot().id());
                let _ = looks.send(
                    robots
                        .map(|robot| (robot, node.body_condition(now, robot)))
                        .collect(),
                );
            }
        });
    }
}
