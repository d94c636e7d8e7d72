//! Counts how often bodies have left their room.

use crate::sim::world::Sim;

impl Sim {
    /// Returns how often a robot under traffic control had to claim its place anew, because its body had left its room or
    /// was about to.
    pub fn strays(&self) -> u64 {
        let bodies = self.slots.iter().filter_map(|slot| slot.body.as_ref());
        bodies.map(|body| body.strays).sum()
    }
}
