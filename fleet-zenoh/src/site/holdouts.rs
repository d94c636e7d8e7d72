//! Tells people which nodes keep a fleet from replacing its witnesses.

use std::time::Duration;

use fleet_core::drive::NodeAccess;
use fleet_core::{NodeId, Time};
use tracing::warn;

use super::log::list;
use crate::Handle;

/// The time between two looks. A node that has just started states within it that it follows.
const PAUSE: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct Holdouts {
    next_look: Time,
    /// Those of the last look, and those that people know of.
    seen: Vec<NodeId>,
    told: Vec<NodeId>,
}

impl Holdouts {
    /// Warns once of the nodes that were in the way at two looks in a row.
    pub(super) fn look(&mut self, now: Time, node: &mut Handle) {
        if now < self.next_look {
            return;
        }
        self.next_look = now + PAUSE;
        let found = node.with_turn(|turn| turn.node.succession_waits_for(turn.now));
        let before = std::mem::replace(&mut self.seen, found.unwrap_or_default());
        if !before.is_empty() && before == self.seen && before != self.told {
            warn!(
                "no witness can be replaced until these run, with this release and with succession.enabled: {}",
                list(&before)
            );
            self.told = before;
        }
    }
}
