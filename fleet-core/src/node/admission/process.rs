//! The process that runs a node.

use super::gate::Gate;
use super::register::Register;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::identity::Identity;
use crate::ids::NodeId;

/// Who this process is, and whether the fleet has let it in. Every part may read this.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Process {
    pub(crate) id: NodeId,
    /// Its restart count.
    pub(crate) boot: u32,
    pub(crate) is_observer: bool,
    /// Whether it began with the memory of a former start.
    pub(crate) remembers: bool,
    /// Whether it was started more often than its journal knows.
    pub(crate) recounted: bool,
    pub(crate) gate: Gate,
}

impl Process {
    pub(crate) const fn new(id: NodeId) -> Self {
        Process {
            id,
            boot: 1,
            is_observer: false,
            remembers: false,
            recounted: false,
            gate: Gate::open(),
        }
    }

    /// The number that tells this process from others of its name. One that does not ask has a new restart count each time.
    pub(crate) fn number(&self) -> u64 {
        self.gate.process().unwrap_or(self.boot.into())
    }

    pub(crate) const fn takes_part(&self) -> bool {
        self.gate.inside
    }

    /// Whether the gate lets this node talk to the others.
    pub(crate) const fn is_admitted(&self) -> bool {
        self.takes_part() && !self.gate.is_unsure()
    }

    /// What this process knows of the other processes.
    pub(crate) const fn register(&self) -> &Register {
        &self.gate.register
    }

    /// Whether `node` has shown that it runs a build without `feature`.
    pub(crate) fn knows_lack(&self, node: NodeId, feature: Features) -> bool {
        self.register().lacks_now(node, feature)
    }

    /// Whether this is a witness that does not know all that the fleet has agreed on: it has lost its memory, or never took part.
    pub(crate) fn lacks_memory(&self, coordinator: Option<&Coordinator>) -> bool {
        let is_new = !self.takes_part() && !self.remembers;
        coordinator.is_some_and(|coordinator| is_new || coordinator.is_blank())
    }

    /// Whether a person's order has counted on this process as a witness.
    pub(crate) fn is_named_in(&self, identity: &Identity) -> bool {
        identity.keepers.contains(&self.id) || self.is_newcomer_in(identity)
    }

    /// Whether a person's order has named this very process as a new witness.
    pub(crate) fn is_newcomer_in(&self, identity: &Identity) -> bool {
        identity.newcomers.contains(&(self.id, self.number()))
    }
}
