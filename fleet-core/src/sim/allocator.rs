//! Code of the application for the simulated nodes: an allocator, and a scheme of urgency.

use std::sync::Arc;

use super::setup::SetupError;
use super::world::Sim;
use crate::allocate::custom::CustomAllocator;
use crate::urgency::PriorityScheme;

impl Sim {
    /// Gives all witnesses [this allocator](crate::Node::with_allocator), also after each restart. Call this before the
    /// first step.
    ///
    /// # Errors
    /// If the strategy is not [`Strategy::Centralized`](crate::Strategy::Centralized).
    pub fn with_allocator(mut self, allocator: Arc<dyn CustomAllocator>) -> Result<Self, SetupError> {
        // Any robot may become a witness later.
        for slot in &mut self.slots {
            slot.node.set_allocator(Arc::clone(&allocator))?;
            slot.program.allocator = Some(Arc::clone(&allocator));
        }
        Ok(self)
    }

    /// Gives all nodes [this scheme](crate::Node::with_scheme), also after each restart. Call this before the first step.
    #[must_use]
    pub fn with_scheme(mut self, scheme: Arc<dyn PriorityScheme + Send + Sync>) -> Self {
        for slot in &mut self.slots {
            slot.node.set_scheme(Arc::clone(&scheme));
            slot.program.scheme = Some(Arc::clone(&scheme));
        }
        self
    }
}
