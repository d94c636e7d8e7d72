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
    /// VDA 5050 vehicles, their gateways and their broker.
    Vehicles,
}

impl Subject {
    pub(crate) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// All that its storms can count.
    pub(crate) const fn covered(self) -> &'static [&'static str] {
        match self {
            Subject::Traffic => sim::movement::COVERED,
            Subject::Vehicles => fleet_vda5050::sim::COVERED,
            Subject::Settings | Subject::Updates => &[],
        }
    }

    /// Whether its storms use this option of the fleet.
    pub(crate) fn takes(self, option: &str) -> bool {
        self == Subject::Traffic || self == Subject::Vehicles && option != "among_robots"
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
            Subject::Vehicles => {
                let verdict = fleet_vda5050::sim::VehicleStorm::draw(seed, scale).run(observer);
                (verdict.violation, verdict.coverage)
            }
            Subject::Traffic => {
                let verdict = FloorStorm::draw(seed, scale).run(observer);
                (verdict.violation, verdict.coverage)
            }
        }
    }
}
