//! A simulated fleet without servers: what its nodes are told, and calls at any of them.

use super::happening::Observer;
use super::setup::SetupError;
use super::slot::Program;
use super::world::Sim;
use crate::ids::{NodeId, scramble};
use crate::node::turn::Turn;
use crate::node::{CutOff, Succession};
use crate::orders::Rights;

impl Sim {
    /// Lets the fleet [replace its witnesses](crate::Node::manage_witnesses), and gives each robot a journal. Call this
    /// before the first step.
    ///
    /// # Errors
    /// As [`with_movement`](Self::with_movement), if the fleet has traffic control.
    pub fn manage_witnesses(&mut self, rules: &Succession) -> Result<(), SetupError> {
        self.slots.iter_mut().for_each(|slot| slot.keep_journal());
        self.change_programs(|program| program.succession = Some(rules.clone()))
    }

    /// Says what all robots do [while they are cut off](crate::Node::set_cut_off), and which orders they
    /// [may give](crate::Node::set_rights). Call this before the first step.
    ///
    /// # Errors
    /// As [`with_movement`](Self::with_movement), if the fleet has traffic control.
    pub fn set_autonomy(&mut self, cut_off: CutOff, rights: &Rights) -> Result<(), SetupError> {
        self.change_programs(|program| (program.cut_off, program.rights) = (cut_off, rights.clone()))
    }

    /// Makes the witnesses [store the robots](crate::Node::absent_members), as those of real programs do.
    pub fn keep_roster(&mut self) {
        for slot in &mut self.slots {
            slot.program.keeps_roster = true;
            slot.node.keep_roster();
        }
    }

    /// Makes all nodes [ask](crate::Node::joining) before they take part, as real programs do. Call this before the first
    /// step.
    ///
    /// # Errors
    /// As [`with_movement`](Self::with_movement), if the fleet has traffic control.
    pub fn let_nodes_ask(&mut self) -> Result<(), SetupError> {
        for (slot, number) in self.slots.iter_mut().zip(1..) {
            (slot.program.asks, slot.program.numbers, slot.boot) = (true, scramble(number), 0);
            slot.node = slot.next_start(&self.config, true)?;
        }
        Ok(())
    }

    /// Returns the witnesses of the latest edition that any node has, with their successors.
    pub fn witnesses(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.witnesses.iter().map(|slot| self.slots[*slot].node.id())
    }

    /// Makes calls at the node `id` now, and returns their result. `None` if no such node is up and awake.
    pub fn at_node<R>(
        &mut self,
        id: NodeId,
        observer: &mut dyn Observer,
        calls: impl FnOnce(&mut Turn<'_>) -> R,
    ) -> Option<R> {
        self.turn(*self.index.get(&id)?, observer, calls)
    }

    fn change_programs(&mut self, change: impl Fn(&mut Program)) -> Result<(), SetupError> {
        for slot in &mut self.slots {
            change(&mut slot.program);
            slot.program.set_up(&mut slot.node)?;
        }
        Ok(())
    }
}
