//! What is compared, and the settings that the fleet and the baselines share.

use fleet_core::NodeId;
use fleet_core::sim::Setup;
use fleet_simulator::run::{ObjectiveChoice, UrgencyChoice};
use fleet_simulator::scenario::Scenario;

use super::baseline::Rules;
use super::load::Load;
use crate::contender::Contender;
use crate::fleet::APART;

/// The baselines get a task `gather` and the time of this many messages after its submission. That is two messages
/// sooner than under `auction-based`, and half of `gather` later than under `plan-based`.
const MESSAGES: u32 = 3;

pub(super) struct Study {
    pub(super) loads: Vec<Load>,
    pub(super) objectives: Vec<ObjectiveChoice>,
    pub(super) strategies: Vec<Contender>,
    pub(super) seeds: Vec<u64>,
    pub(super) witnesses: usize,
    pub(super) urgency: UrgencyChoice,
}

impl Study {
    /// Reads the files, so that a mistake in one shows before any run.
    pub(super) fn check(&self) -> Result<(), String> {
        self.loads.iter().try_for_each(|load| load.check(self.seeds[0]))
    }

    pub(super) fn setup(
        &self,
        scenario: &Scenario,
        strategy: Contender,
        objective: &ObjectiveChoice,
    ) -> Setup {
        let mut setup = strategy.choices(self.urgency, objective).setup(scenario);
        let witness = |k| NodeId::from_u128(APART + k);
        setup.config.witnesses = (0..self.witnesses as u128).map(witness).collect();
        setup
    }

    pub(super) fn rules(&self, scenario: &Scenario) -> Rules {
        let setup = self.setup(scenario, Contender::Centralized, &ObjectiveChoice::default());
        let message = (setup.faults.delay_min + setup.faults.delay_max) / 2;
        Rules {
            delay: (setup.config.gather + message * MESSAGES).as_secs_f64(),
            charge_below: setup.config.charge_below.0,
            charge_to: setup.config.charge_to.0,
            charging_time: setup.charging_time.as_secs_f64(),
        }
    }
}
