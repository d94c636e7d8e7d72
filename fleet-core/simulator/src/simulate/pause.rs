//! The longest time for which a simulated node has computed, and so has answered nobody.

use fleet_core::sim::Sim;
use serde::Serialize;

use crate::report::Fact;
use crate::scenario::{Labels, Scenario};

#[derive(Serialize)]
pub(super) struct LongestPause {
    /// The node that *computed* (see `docs/src/simulator.md#slow-cores`) for longest in one call. `longest_pause` is
    /// `null` if computing is free.
    node: String,
    /// For how many simulated seconds that node computed.
    seconds: f64,
    #[serde(skip)]
    is_too_long: bool,
}

impl LongestPause {
    /// `None` if computing is free.
    pub(super) fn of(sim: &Sim, scenario: &Scenario) -> Option<Self> {
        let (node, pause) = sim.longest_pause()?;

        Some(LongestPause {
            node: Labels::of(scenario, "coordinator").nodes.remove(&node)?,
            seconds: pause.as_secs_f64(),
            is_too_long: pause >= scenario.deployment.config.suspicion,
        })
    }

    pub(super) fn fact(&self) -> Fact {
        let millis = self.seconds * 1e3;
        let warning = match self.is_too_long {
            true => ": longer than timing.suspicion, so the others took it for lost",
            false => "",
        };
        Fact::new(
            "longest pause of a node",
            format_args!("{millis:.1} ms, of {}{warning}", self.node),
        )
    }
}
