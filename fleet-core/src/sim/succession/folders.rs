//! What people do to the data folders of a founded fleet: they found it, switch it off for the night, and mix up folders.

use std::time::Duration;

use super::state::Stirring;
use crate::edition::Edition;
use crate::identity::Identity;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::setup::SetupError;
use crate::sim::world::Sim;
use crate::time::UtcTime;

fn founded(number: u64, began: UtcTime) -> Entry {
    let identity = Identity {
        is_founded: true,
        ..Identity::new(number, began)
    };
    Entry::Fleet(identity.into())
}

impl Sim {
    /// Gives the first witnesses the journals that a person's order to found the fleet leaves. The other nodes have empty ones.
    pub(super) fn found_fleet(&mut self, seed: u64) -> Result<(), SetupError> {
        for slot in &mut self.slots {
            let is_founder = self.config.is_witness(slot.node.id());
            let entries = [founded(seed, UtcTime::default()), Entry::Regained];
            slot.next_folder = Some(if is_founder { entries.into() } else { Vec::new() });
            (slot.program.requires_founding, slot.boot) = (true, 0);
            slot.node = slot.next_start(&self.config, false)?;
        }
        Ok(())
    }

    /// The node in `slot` will come back with the folder that it had last month, as a witness of a fleet with later editions.
    pub(super) fn bring_old_folder(&mut self, slot: usize) {
        let me = self.slots[slot].node.id();
        let gone = [1, 2].map(|k| NodeId::from_u128(!k));
        let edition = Edition {
            number: 1_001,
            witnesses: [me].into_iter().chain(gone).collect(),
            successors: Vec::new(),
            offered_boot: None,
        };
        let fleet = founded(u64::MAX, UtcTime::from_secs(-30 * 86_400));
        self.slots[slot].next_folder = Some(vec![fleet, Entry::Witnesses(edition), Entry::Regained]);
    }

    /// A person empties an old folder when its time has come, and switches the fleet off when the night has.
    pub(super) fn tend_folders(&mut self, storm: &mut Stirring, observer: &mut dyn Observer) {
        let (now, slots) = (self.now, &self.slots);
        if let Some((slot, _)) = storm
            .old_folder
            .take_if(|(slot, until)| now >= *until && slots[*slot].up)
        {
            let (restart, memory) = (Some(Duration::from_secs(1)), false);
            storm.last_loss = Some(now);
            self.befall(slot, Trouble::Crash { restart, memory }, observer);
        }
        if storm.night.take_if(|night| now >= *night).is_some() {
            self.succession.covered.push("succession: a night");
            for slot in 0..self.slots.len() {
                let what = Trouble::crash(Some(storm.random.span(1.0, 15.0)));
                if self.slots[slot].up {
                    self.befall(slot, what, observer);
                }
            }
        }
    }
}
