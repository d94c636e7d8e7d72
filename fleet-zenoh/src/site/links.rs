//! The links of a program, as it measures them itself.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use fleet_core::pattern::LinkBudget;
use zenoh::Session;

use crate::link::{LinkReport, LinkSettings, Links, Meter, worst};
use crate::{Change, FleetId, Handle, Presence};

/// Who has been silent for this long is not asked any more, until it has a link again; but for those that were named.
const GONE: Duration = Duration::from_secs(600);
/// Who is silent for this long may not be there: nothing follows from its link.
const SILENT: Duration = Duration::from_secs(3);
/// Time between two looks at what a robot's patience follows from.
const FOLLOW: Duration = Duration::from_secs(10);
/// Chance that is taken of losing a lease for want of answers.
const RISK: f64 = 1e-9;

/// The measured links to other nodes. Clones share the measurements.
#[derive(Clone)]
pub struct Neighbours {
    links: Arc<Links>,
    named: Arc<Mutex<BTreeSet<NodeId>>>,
    _presence: Option<Arc<Presence>>,
}

impl Neighbours {
    /// Starts to measure the links from `me` to the given nodes.
    ///
    /// # Errors
    /// If the session is closed, or the machine gives no thread.
    pub fn of(
        session: &Session,
        fleet: &FleetId,
        me: NodeId,
        nodes: impl IntoIterator<Item = NodeId>,
    ) -> Result<Self, String> {
        let links = Links::start(session, fleet.clone(), me, LinkSettings::default());
        let links = links.map_err(|error| format!("link: {error}"))?;
        let neighbours = Neighbours {
            links: Arc::new(links),
            named: Arc::default(),
            _presence: None,
        };
        let nodes: Vec<NodeId> = nodes.into_iter().filter(|node| *node != me).collect();
        neighbours.name(&nodes);
        Ok(neighbours)
    }

    /// Measures the links to `nodes` too, however long these nodes are silent.
    pub fn name(&self, nodes: &[NodeId]) {
        for node in nodes {
            if self.named().insert(*node) {
                self.links.watch(*node);
            }
        }
    }

    /// Names only `nodes` from now on. The others are forgotten when they stay silent.
    pub(super) fn name_only(&self, nodes: &[NodeId]) {
        self.named().retain(|node| nodes.contains(node));
        self.name(nodes);
    }

    fn named(&self) -> MutexGuard<'_, BTreeSet<NodeId>> {
        // Nothing panics while it is held.
        self.named.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Also measures the links to all other nodes that are connected, now or later.
    ///
    /// # Errors
    /// If the session is closed.
    pub fn and_all(self, session: &Session, fleet: &FleetId, me: NodeId) -> Result<Self, String> {
        let links = self.links.clone();
        let presence = Presence::watch(session, fleet, move |node, change| {
            if node != me && change == Change::Linked {
                links.watch(node);
            }
        });
        let presence = presence.map_err(|error| format!("link: {error}"))?;
        Ok(Neighbours {
            _presence: Some(Arc::new(presence)),
            ..self
        })
    }

    /// Returns the meter with which a transport counts the bytes that arrive.
    pub fn meter(&self) -> Meter {
        self.links.meter()
    }

    /// Returns the current measurements of each link.
    pub fn reports(&self) -> Vec<LinkReport> {
        let mut reports = self.links.reports();
        let named = self.named().clone();
        for node in gone(&reports, &named) {
            self.links.forget(node);
        }
        reports.retain(|report| report.silence < GONE);
        reports
    }

    /// Returns the current measurements of the link to `node`.
    pub fn report(&self, node: NodeId) -> Option<LinkReport> {
        self.links.report(node)
    }

    /// What a robot that hears any of them can expect of those that it hears.
    fn budget(&self) -> Option<LinkBudget> {
        let mut reports = self.reports();
        reports.retain(|report| report.silence < SILENT);
        worst(&reports, RISK)
    }
}

/// Who is not asked any more. Those that the settings name are, however long an outage lasts: nobody tells a robot that they
/// are back.
fn gone(reports: &[LinkReport], named: &BTreeSet<NodeId>) -> Vec<NodeId> {
    let gone = reports.iter().filter(|report| report.silence >= GONE);
    gone.map(|report| report.node)
        .filter(|node| !named.contains(node))
        .collect()
}

/// Adapts to the measured links how long a robot waits for silent orchestrators.
pub struct Following {
    neighbours: Neighbours,
    next: Instant,
}

impl Following {
    /// Follows the links that `neighbours` measures.
    pub fn new(neighbours: Neighbours) -> Self {
        Following {
            neighbours,
            next: Instant::now() + FOLLOW,
        }
    }

    /// Tells the node of its links when that is due. Call this regularly; it does nothing if the node has ended.
    pub fn keep(&mut self, node: &Handle) {
        if Instant::now() < self.next {
            return;
        }
        self.next += FOLLOW;
        if let Some(budget) = self.neighbours.budget() {
            // What was measured is within what a budget takes.
            let _ = node.post(move |turn| drop(turn.node.follow_link(&budget)));
        }
    }
}

#[cfg(test)]
mod tests {
    use fleet_core::Time;

    use super::*;
    use crate::link::LinkMonitor;

    #[test]
    fn who_was_named_is_never_forgotten() {
        let nodes = [NodeId::from_u128(1), NodeId::from_u128(2)];
        let mut monitor = LinkMonitor::new(LinkSettings::default()).unwrap();
        assert!(nodes.iter().all(|node| monitor.watch(*node, Time::ZERO)));
        let after = |seconds| monitor.reports(Time::from_secs(seconds));
        let named = BTreeSet::from([nodes[0]]);
        assert_eq!(gone(&after(599), &named), []);
        assert_eq!(gone(&after(600), &named), nodes[1..]);
    }
}
