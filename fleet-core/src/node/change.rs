//! The two steps of a change of the witnesses.

use alloc::vec::Vec;

use super::Node;
use super::recording::Input;
use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem};
use crate::time::Time;

impl Node {
    /// Takes one step of a change of witnesses. Each change has two steps, and each step raises `edition` by one.
    ///
    /// 1. Call this on every node, with the present `witnesses` and the new ones as `successors`. A running robot
    ///    among the new ones becomes a witness by this call. Start the others with the settings of this step.
    /// 2. When [`can_complete_change`](Self::can_complete_change) is true at every witness, old and new, call this on
    ///    every node again. The new ones are the `witnesses` now, and `successors` is empty. Then shut down the old
    ///    witnesses.
    ///
    /// A node that has missed a step is granted nothing until it has caught up. After
    /// [`manage_witnesses`](Self::manage_witnesses), the fleet takes both steps by itself, and refuses this call.
    ///
    /// # Errors
    /// If the step is not the next one, or comes too early. Nothing has changed then.
    pub fn change_witnesses(
        &mut self,
        now: Time,
        edition: u32,
        witnesses: Vec<NodeId>,
        successors: Vec<NodeId>,
    ) -> Result<(), Invalid> {
        self.note(|| Input::Witnesses(now, edition, witnesses.clone(), successors.clone()));
        if self
            .extensions
            .rotation
            .is_in_use(self.config.is_witness(self.id))
        {
            let problem = Problem::Other("are changed by the fleet itself: call `hand_over` instead");
            return Err(Invalid::new("witnesses", problem));
        }
        let mut config = self.config.clone();
        config.follow(edition, witnesses, successors)?;
        config.check()?;
        if self.config.is_witness(self.id) && config.successors.is_empty() && !self.can_complete_change(now) {
            let problem = Problem::Other("cannot take over yet: not all of them are ready");
            return Err(Invalid::new("successors", problem));
        }
        self.go_by(&config.witness_set(), true, now);
        Ok(())
    }

    /// Returns whether this witness is ready for the second step of a [change of witnesses](Self::change_witnesses).
    ///
    /// It is ready when no lease can run that the old witnesses granted alone. Also, a majority of the new witnesses
    /// must know everything that the old ones know. `false` if this node is no witness.
    pub fn can_complete_change(&self, now: Time) -> bool {
        self.coordinator
            .as_ref()
            .is_some_and(|coordinator| coordinator.can_complete_change(now))
            && self.extensions.store.is_handed_over(&self.config)
            && self.extensions.resources.can_complete_change(self.config())
    }
}
