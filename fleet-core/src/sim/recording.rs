//! Records a simulated coordinator for a [replay](crate::node::Replay).

use super::world::Sim;
use crate::ids::NodeId;
use crate::node::{Node, Recording};

impl Sim {
    /// Makes `witness` [record its inputs](Node::recording_coordinator) until it crashes. The run stays the same.
    ///
    /// Returns `false` and does nothing if the node has begun to work, has a robot, or is no witness.
    pub fn start_recording(&mut self, witness: NodeId) -> bool {
        let Some(slot) = self.index.get(&witness) else {
            return false;
        };
        let node = &mut self.slots[*slot].node;
        let is_new = Node::coordinator(self.config.clone(), witness, 1).is_ok_and(|new| new == *node);
        if is_new && let Ok(recording) = Node::recording_coordinator(self.config.clone(), witness, 1) {
            *node = recording;
        }
        is_new
    }

    /// Returns what `witness` has recorded since the last call. `None` if the witness does not record.
    pub fn take_recording(&mut self, witness: NodeId) -> Option<Recording> {
        self.slots[*self.index.get(&witness)?].node.take_recording()
    }
}
