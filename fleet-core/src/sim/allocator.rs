//! A custom allocator for the simulated witnesses.

use std::sync::Arc;

use super::setup::SetupError;
use super::world::Sim;
use crate::allocate::custom::CustomAllocator;

impl Sim {
    /// Gives all witnesses [this allocator](crate::Node::with_allocator), also after each restart. Call this before the
    /// first step.
    ///
    /// # Errors
    /// If the strategy is not [`Strategy::Centralized`](crate::Strategy::Centralized).
    pub fn with_allocator(mut self, allocator: Arc<dyn CustomAllocator>) -> Result<Self, SetupError> {
        for witness in &self.witnesses {
            let slot = &mut self.slots[*witness];
            slot.node.set_allocator(Arc::clone(&allocator))?;
            slot.program.allocator = Some(Arc::clone(&allocator));
        }
        Ok(self)
    }
}
