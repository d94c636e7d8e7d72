//! Counts the bytes that a witness stores of the floor table.

use std::time::Duration;

use fleet_core::Time;
use fleet_core::sim::Sim;

/// The leader writes these in turn, at most 20 a second. So a look in each tenth of a second misses no version.
const DOCUMENTS: [&str; 8] = [
    "fleet-core/floor",
    "fleet-core/floor/1",
    "fleet-core/floor/2",
    "fleet-core/floor/3",
    "fleet-core/floor/4",
    "fleet-core/floor/5",
    "fleet-core/floor/6",
    "fleet-core/floor/7",
];
const LOOK: Duration = Duration::from_millis(100);

#[derive(Default)]
pub(super) struct Stored {
    pub(super) bytes: u64,
    /// The longest time between two writes, or after the last.
    pub(super) longest_pause: Duration,
    versions: [u64; DOCUMENTS.len()],
    looked: Time,
    written: Time,
}

impl Stored {
    pub(super) fn look(&mut self, sim: &Sim) {
        if sim.now() < self.looked + LOOK {
            return;
        }
        let Some(witness) = sim.nodes().next() else { return };
        self.looked = sim.now();
        self.longest_pause = self.longest_pause.max(self.looked.since(self.written));
        for (name, version) in DOCUMENTS.iter().zip(&mut self.versions) {
            if let Some(document) = witness
                .document(name)
                .filter(|document| document.version() > *version)
            {
                (*version, self.written) = (document.version(), self.looked);
                self.bytes += document.value().len() as u64;
            }
        }
    }
}
