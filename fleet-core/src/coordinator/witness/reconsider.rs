//! What a coordinator looks at again when the choice of robots has changed.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::RobotId;

impl Coordinator {
    /// A robot can do other tasks than before.
    pub(super) fn reconsider(&mut self, robot: RobotId, cx: &mut Context<'_>) {
        let apart = self.facts.tasks.iter().filter(|(_, row)| row.apart.is_some());
        for task in apart.map(|(task, _)| task).collect::<Vec<_>>() {
            self.regroup(task, cx);
        }
        self.market.offer_unsold(&self.facts);
        self.horizon.stir(robot, &self.facts, cx);
        self.shortlists.note_change();
        self.shortlists.start(&self.facts, cx);
    }
}
