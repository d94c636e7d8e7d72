//! Follows whether a robot takes part in its fleet, and hears a majority.

use std::time::{Duration, Instant};

use fleet_core::drive::NodeAccess;
use fleet_core::{Event, NodeId};
use fleet_zenoh::Handle;

use crate::body::Membership;

#[derive(Default)]
pub(super) struct Watch {
    /// When the node is asked next, and the witnesses that it has heard as it joined. A node that has just joined
    /// assumes a majority, so it is believed only after its `suspicion`.
    due: Option<(Instant, Option<Vec<NodeId>>)>,
}

impl Watch {
    /// Returns the membership, if that may have changed.
    pub(super) fn follow(&mut self, events: &[Event], mut node: Handle) -> Option<Membership> {
        for event in events {
            match event {
                Event::Joined { heard, .. } => self.due = Some((Instant::now(), Some(heard.clone()))),
                Event::Majority(_) | Event::KeptOut(_) => self.due = Some((Instant::now(), None)),
                _ => {}
            }
        }
        let heard = self.due.clone().filter(|(at, _)| Instant::now() >= *at)?.1;
        let (membership, wait): (Membership, Duration) = node.with_turn(move |turn| {
            let (node, config) = (&*turn.node, turn.node.config());
            let is_heard = heard.is_none_or(|heard| config.quorum().is_majority(|one| heard.contains(&one)));
            let membership = match (node.takes_part(), is_heard && node.hears_majority()) {
                (false, _) => Membership::Outside,
                (true, false) => Membership::CutOff,
                (true, true) => Membership::Inside,
            };
            (membership, config.suspicion + config.heartbeat)
        })?;
        self.due = (membership == Membership::CutOff).then(|| (Instant::now() + wait, None));
        Some(membership)
    }
}
