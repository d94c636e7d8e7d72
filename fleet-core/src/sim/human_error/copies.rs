//! A whole site comes back from copies of its data folders, and a person trusts them.

use std::time::Duration;

use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::world::{Sim, SimEvent};

/// How long the person takes to start a process again.
const RESTART: Duration = Duration::from_millis(50);
/// As in the programs, a trusted copy skips the restart counts that other nodes may know.
const LATER_STARTS: u32 = 1_000;

impl Sim {
    /// Stops all witnesses, and puts copies in the place of their folders. People copy only a site that is whole.
    pub(super) fn restore_copies(&mut self, restart: Duration, trust: Duration, observer: &mut dyn Observer) {
        let has_memory = |slot: &usize| self.slots[*slot].up && self.slots[*slot].node.has_memory();
        if !self.human_errors.forgetful.is_empty() || !self.witnesses.iter().all(has_memory) {
            return;
        }
        *self.human_errors.counts.entry("all folders copied").or_default() += 1;
        // Until they take part again, none of them can lose its folder too.
        self.human_errors.forgetful = self.config.witnesses.iter().copied().collect();
        for slot in self.witnesses.clone() {
            self.befall(slot, Trouble::crash(Some(restart)), observer);
            self.slots[slot].mark_copied(true);
        }
        self.agenda
            .enter(self.now + restart + trust, SimEvent::TrustCopies);
    }

    pub(in crate::sim) fn trust_copies(&mut self, observer: &mut dyn Observer) {
        for slot in self.witnesses.clone() {
            if self.slots[slot].up {
                self.befall(slot, Trouble::crash(Some(RESTART)), observer);
            }
            self.slots[slot].mark_copied(false);
            self.slots[slot].boot += LATER_STARTS;
        }
    }
}
