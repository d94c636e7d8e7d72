//! Nodes and people that a running program ignores.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fleet_core::NodeId;

/// The ids of nodes and people whose certificates were revoked after the session opened. Zenoh cannot change its rules
/// then. All clones share one list.
#[derive(Clone, Default, Debug)]
pub struct Blocklist(Arc<Mutex<Blocked>>);

#[derive(Default, Debug)]
struct Blocked {
    ids: BTreeSet<String>,
    nodes: BTreeSet<NodeId>,
}

impl Blocklist {
    /// Adds the id in a certificate: the UUID of a node, or the name of a person.
    pub fn block(&self, id: &str) {
        let mut blocked = self.lock();
        blocked.nodes.extend(id.parse::<NodeId>());
        blocked.ids.insert(id.to_owned());
    }

    /// Returns whether `id` is blocked.
    pub fn blocks(&self, id: &str) -> bool {
        self.lock().ids.contains(id)
    }

    pub(crate) fn blocks_node(&self, node: NodeId) -> bool {
        self.lock().nodes.contains(&node)
    }

    fn lock(&self) -> MutexGuard<'_, Blocked> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
