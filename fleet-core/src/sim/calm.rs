//! The end of a storm: from then on the fleet has what the promises of progress assume (A12).

use super::happening::Observer;
use super::network::{Faults, Topology};
use super::world::Sim;

impl Sim {
    pub(super) fn begin_calm(&mut self, observer: &mut dyn Observer) {
        let _ = self.set_faults(Faults::default());
        let _ = self.set_topology(Topology::Full);
        // The draw leaves a majority alive, but cannot know which witnesses will be left behind. Those do not count.
        if self.left_behind().next().is_some() {
            self.restore_majority(observer);
        }
    }
}
