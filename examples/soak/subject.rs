//! Storms of one part of the library. Those of settings and updates draw their own fleets from the seed.

use clap::ValueEnum;
use fleet_core::sim::movement::FloorStorm;
use fleet_core::sim::trial::Coverage;
use fleet_core::sim::{self, Observer, Scale, Violation};

/// The part that is stormed in place of the tasks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Subject {
    /// The settings of the fleet, and the store of documents.
    Settings,
    /// A staged update of robots that work.
    Updates,
    /// Traffic control, on drawn maps.
    Traffic,
}

impl Subject {
    pub(crate) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    pub(crate) fn storm(
        self,
        seed: u64,
        scale: Scale,
        observer: &mut dyn Observer,
    ) -> (Option<Violation>, Coverage) {
        match self {
            Subject::Settings => sim::settings::storm(seed),
            Subject::Updates => sim::updates::storm(seed),
            Subject::Traffic => {
                let verdict = FloorStorm::draw(seed, scale).run(observer);
                (verdict.violation, verdict.coverage)
            }
        }
    }
}
