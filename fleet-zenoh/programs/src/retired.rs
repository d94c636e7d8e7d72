//! Ends the retirement of a robot that reports again.

use std::time::{Duration, Instant};

use fleet_site::retirement::Retirements;
use fleet_zenoh::Handle;

/// The time between two looks at the list.
const LOOK: Duration = Duration::from_secs(1);

/// Lets the leader take robots out of the stored list. Otherwise an orchestrator that starts later would not miss them.
pub(crate) struct Keeper {
    looked: Instant,
}

impl Keeper {
    pub(crate) fn new() -> Self {
        Keeper {
            looked: Instant::now(),
        }
    }

    /// Call this often.
    pub(crate) fn keep(&mut self, node: &Handle) {
        if self.looked.elapsed() < LOOK {
            return;
        }
        self.looked = Instant::now();
        // What fails now is tried again at the next look.
        let _ = node.post(|turn| {
            let mut list = Retirements::of(turn.node).unwrap_or_default();
            if turn.leads() && list.remove_returned(turn.node, turn.now) {
                let _ = list.store(turn);
            }
        });
    }
}
