//! The one health check that every robot has: an error of the body's component `safety` ends all its tasks.

use fleet_core::Time;
use fleet_core::health::{Effect, Monitor, Restriction, Rule, Status};

pub(super) struct Safety {
    monitor: Monitor,
    /// What the node was told last.
    told: Restriction,
}

impl Safety {
    pub(super) fn new() -> Self {
        let (mut monitor, mut rule) = (Monitor::new(), Rule::new());
        rule.on_error.effect = Effect::Abort;
        monitor.add("safety", rule).expect("a valid name");
        let told = Restriction::default();
        Safety { monitor, told }
    }

    /// Takes the body's readings, and calls `tell` if the restriction has changed. `tell` returns whether the node has it.
    pub(super) fn observe(
        &mut self,
        now: Time,
        readings: Vec<Status>,
        tell: impl FnOnce(Restriction) -> bool,
    ) {
        for status in readings {
            // The monitor refuses other components. Their checks need the settings of the program `robot`.
            let _ = self.monitor.observe(now, status);
        }
        let restriction = self.monitor.restriction(now);
        if restriction != self.told && tell(restriction.clone()) {
            self.told = restriction;
        }
    }
}
