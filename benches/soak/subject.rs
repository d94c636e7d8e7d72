//! Storms of one part of the library. Those of settings and updates draw their own fleets from the seed.

use clap::ValueEnum;
use fleet_core::sim::halts::HaltStorm;
use fleet_core::sim::movement::FloorStorm;
use fleet_core::sim::trial::Case;
use fleet_core::sim::{self, Scale};

/// The part that is stormed in place of the tasks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Subject {
    /// The settings of the fleet, and the store of documents.
    Settings,
    /// A staged update of robots that work.
    Updates,
    /// Traffic control, on drawn maps.
    Traffic,
    /// Traffic control on open floor, with robots of three sizes that steer by themselves.
    Halls,
    /// The same with humanoids that fall, drift, and have late or wrong poses.
    Walkers,
    /// VDA 5050 vehicles, their gateways and their broker.
    Vehicles,
    /// Halts, while orders are repeated and delayed, robots join and nodes restart.
    Halts,
}

impl Subject {
    pub(crate) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// All that its storms can count.
    pub(crate) const fn covered(self) -> &'static [&'static str] {
        match self {
            Subject::Traffic => sim::movement::COVERED,
            Subject::Halls => sim::movement::COVERED_IN_HALLS,
            Subject::Walkers => sim::movement::COVERED_WITH_WALKERS,
            Subject::Vehicles => fleet_vda5050::sim::COVERED,
            Subject::Halts => sim::halts::COVERED,
            Subject::Settings | Subject::Updates => &[],
        }
    }

    /// Whether its storms use this option of the fleet.
    pub(crate) fn takes(self, option: &str) -> bool {
        matches!(
            self,
            Subject::Traffic | Subject::Halls | Subject::Walkers | Subject::Halts
        ) || self == Subject::Vehicles && option != "among_robots"
    }

    pub(crate) fn draw(self, seed: u64, scale: Scale, succession: bool) -> Box<dyn Case> {
        let floor = |storm: FloorStorm| {
            Box::new(if succession {
                storm.replacing_witnesses()
            } else {
                storm
            })
        };
        match self {
            Subject::Halts if succession => Box::new(HaltStorm::draw(seed, scale).replacing_witnesses()),
            Subject::Halts => Box::new(HaltStorm::draw(seed, scale)),
            Subject::Settings => Box::new(sim::settings::SettingsStorm::draw(seed)),
            Subject::Updates => Box::new(sim::updates::UpdateStorm::draw(seed)),
            Subject::Traffic => floor(FloorStorm::draw(seed, scale)),
            Subject::Halls => floor(FloorStorm::draw_in_hall(seed, scale)),
            Subject::Walkers => floor(FloorStorm::draw_with_walkers(seed, scale)),
            Subject::Vehicles => Box::new(fleet_vda5050::sim::VehicleStorm::draw(seed, scale)),
        }
    }
}
