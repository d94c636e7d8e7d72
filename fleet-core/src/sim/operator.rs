//! A person who changes the [settings of the fleet](crate::settings) while a simulation runs.

use std::collections::VecDeque;
use std::time::Duration;

use super::happening::Observer;
use super::world::{Sim, SimEvent};
use crate::node::Node;
use crate::settings::{Change, FleetSettings, SettingsError, Values};
use crate::time::{Time, UtcTime};

/// After this time the person looks whether a change has taken effect, and repeats it if not.
const PATIENCE: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(super) struct Operator {
    /// The settings after all planned changes.
    planned: FleetSettings,
    coming: VecDeque<(Time, Change)>,
}

impl Sim {
    /// Plans to set these `values` at the time `at`, but after all changes that were planned before. With a `stage`,
    /// only that group runs the new version. The change is repeated until a majority of the witnesses has stored it.
    ///
    /// # Errors
    /// If the witnesses would refuse the change. Nothing is planned then.
    pub fn change_settings(
        &mut self,
        at: Time,
        values: Values,
        stage: Option<String>,
    ) -> Result<(), SettingsError> {
        let mut change = Change::new(&self.operator.planned, "simulation", "planned");
        (change.stage, change.request) = (stage, change.expected + 1);
        values.into_iter().for_each(|(key, item)| change.set(key, item));
        let planned = self.operator.planned.changed(&change, UtcTime::default())?;
        planned.check_against(&self.config)?;
        self.operator.planned = planned;
        if self.operator.coming.is_empty() {
            self.agenda.enter(at.max(self.now), SimEvent::Settings);
        }
        self.operator.coming.push_back((at, change));
        Ok(())
    }

    pub(super) fn operate(&mut self, observer: &mut dyn Observer) {
        let done = self.nodes().map(last_request).max();
        self.operator
            .coming
            .retain(|(_, change)| Some(change.request) > done);
        let Some((at, mut change)) = self.operator.coming.front().cloned() else {
            return;
        };
        if at > self.now {
            return self.agenda.enter(at, SimEvent::Settings);
        }
        // During a split two witnesses may lead. The version lets only one of them succeed.
        for witness in self.witnesses.clone() {
            let outcome = self.with(witness, observer, |node, now, travel| {
                // The end of a trial is a version too, which nobody has planned.
                change.expected = node.fleet_settings().version();
                (node.leads(now) && Some(last_request(node)) == done)
                    .then(|| node.change_settings(now, &change, travel))
            });
            // After a rollback, a change may need something that is gone.
            if let Some(Some(Err(SettingsError::Invalid { .. }))) = outcome {
                self.operator.coming.pop_front();
                break;
            }
        }
        self.agenda.enter(self.now + PATIENCE, SimEvent::Settings);
    }
}

/// The number of the last planned change that `node` knows, from 1.
fn last_request(node: &Node) -> u64 {
    let history = node.fleet_settings().history().iter();
    history.map(|revision| revision.request).max().unwrap_or(0)
}
