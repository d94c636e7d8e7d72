//! What came of a scenario's rollout.

use std::collections::BTreeMap;

use fleet_core::rollout::Outcome;
use fleet_core::sim::updates::Updates;
use serde::Serialize;

use crate::report::{Fact, SummaryGroup};
use crate::run::clock;

#[derive(Default, Serialize)]
pub(crate) struct RolloutSummary {
    stage: String,
    reason: String,
    /// Simulated seconds.
    last_change: f64,
    /// The number of robots with each outcome.
    robots: BTreeMap<&'static str, usize>,
}

impl RolloutSummary {
    pub(super) fn new(updates: &Updates) -> Self {
        let Some((rollout, changed)) = updates.rollout() else {
            let reason = updates.refusal().map(ToString::to_string).unwrap_or_default();
            return RolloutSummary {
                stage: "not started".into(),
                reason,
                ..Self::default()
            };
        };
        let mut robots = BTreeMap::new();
        for progress in rollout.robots.values() {
            *robots
                .entry(progress.outcome.map_or("no outcome", Outcome::name))
                .or_default() += 1;
        }
        RolloutSummary {
            stage: rollout.stage.to_string(),
            reason: rollout.reason.clone(),
            last_change: changed.as_secs_f64(),
            robots,
        }
    }

    pub(super) fn group(&self) -> SummaryGroup {
        let mut rows = vec![
            Fact::new("stage", &self.stage),
            Fact::new("last change", clock(self.last_change)),
        ];
        rows.extend((!self.reason.is_empty()).then(|| Fact::new("reason", &self.reason)));
        rows.extend(
            self.robots
                .iter()
                .map(|(outcome, count)| Fact::new(*outcome, count)),
        );
        SummaryGroup {
            title: "Rollout".into(),
            rows,
        }
    }
}
