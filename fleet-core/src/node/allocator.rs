//! Lets the application propose the awards.

use alloc::sync::Arc;

use super::Node;
use crate::allocate::custom::CustomAllocator;
use crate::custom::Custom;
use crate::invalid::{Invalid, Problem};
use crate::regime::Strategy;

impl Node {
    /// Makes this witness award tasks as `allocator` [proposes](crate::allocate::custom), and not by a plan of its own.
    ///
    /// Call this directly after creating the node, and for each witness, because any of them may lead. The allocator is
    /// not asked while people have switched the fleet to another strategy. It is code and is not recorded, so a
    /// [replay](super::Replay) of this node diverges.
    ///
    /// # Errors
    /// If the strategy in the settings is not [`Strategy::Centralized`].
    pub fn with_allocator(mut self, allocator: Arc<dyn CustomAllocator>) -> Result<Self, Invalid> {
        self.set_allocator(allocator)?;
        Ok(self)
    }

    pub(crate) fn set_allocator(&mut self, allocator: Arc<dyn CustomAllocator>) -> Result<(), Invalid> {
        if self.config.strategy != Strategy::Centralized {
            let problem =
                "must be centralized for a custom allocator: under the others, robots choose their tasks";
            return Err(Invalid::new("strategy", Problem::Other(problem)));
        }
        self.allocator = Some(Custom(allocator));
        Ok(())
    }
}
