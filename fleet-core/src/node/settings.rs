//! The [settings of the fleet](crate::settings), as a part of a node.

use alloc::sync::Arc;

use super::trial::Evidence;
use super::turn::Turn;
use super::{Node, Parts};
use crate::config::Config;
use crate::context::Context;
use crate::ids::RobotId;
use crate::ledger::Stamp;
use crate::output::Event;
use crate::record::Order;
use crate::regime::{Regime, Strategy};
use crate::settings::{Change, DOCUMENT, FleetSettings, Parameters, SettingsError, built_in};
use crate::store::{Document, WriteId};
use crate::time::Time;
use crate::travel::Travel;

/// The settings that a node runs with.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct LiveSettings {
    /// Of the document that was read last.
    stamp: Stamp,
    pub(super) settings: FleetSettings,
    /// While the latest version is on trial.
    pub(super) evidence: Option<Evidence>,
    parameters: Arc<Parameters>,
    strategy: Option<Strategy>,
    /// The node's own `Config`, and the same with the built-in parameters.
    configs: Option<(Config, Arc<Config>)>,
}

impl LiveSettings {
    /// Returns `own` with the built-in parameters. `own` itself stays as it is, because nodes compare it when they meet.
    pub(super) fn config(&mut self, own: &Config) -> Option<Arc<Config>> {
        if self.parameters.version() == 0 {
            return None;
        }
        self.configs.take_if(|(base, _)| base != own);
        let (_, config) = self.configs.get_or_insert_with(|| {
            let mut config = own.clone();
            self.parameters
                .iter()
                .for_each(|(name, value)| built_in::apply(&mut config, name, value));
            (own.clone(), Arc::new(config))
        });
        Some(config.clone())
    }
}

impl Node {
    /// Returns the latest settings of the fleet that this node knows.
    pub const fn fleet_settings(&self) -> &FleetSettings {
        &self.extensions.settings.settings
    }

    /// Returns the values that this node runs with. [`Event::Parameters`] tells of each change.
    pub fn parameters(&self) -> &Parameters {
        &self.extensions.settings.parameters
    }

    /// Returns the version of the settings that each robot runs, by its latest report to this witness.
    pub fn settings_versions(&self) -> impl Iterator<Item = (RobotId, u64)> + '_ {
        let held = self.document_versions(DOCUMENT);
        held.map(|(robot, held)| (robot, self.fleet_settings().version_for(robot, held)))
    }

    /// Checks a change to the settings of the fleet, and begins to write it. Any witness can do that.
    /// [`write_outcome`](Self::write_outcome) tells how the write ends.
    ///
    /// # Errors
    /// If the change is not valid, is for another version, or this node cannot write now. Nothing has changed then.
    pub fn change_settings(
        &mut self,
        now: Time,
        change: &Change,
        travel: &mut dyn Travel,
    ) -> Result<WriteId, SettingsError> {
        let present = self
            .document(DOCUMENT)
            .map(Document::value)
            .map(FleetSettings::decode);
        let next = present
            .transpose()?
            .unwrap_or_default()
            .changed(change, self.calendar.at(now).utc)?;
        next.check_against(&self.config)?;
        Ok(self.write_document(now, DOCUMENT, change.expected, next.encode(), travel)?)
    }
}

impl Turn<'_> {
    /// Changes the settings of the fleet, as [`Node::change_settings`] does.
    ///
    /// # Errors
    /// If the change is not valid, is for another version, or this node cannot write now.
    pub fn change_settings(&mut self, change: &Change) -> Result<WriteId, SettingsError> {
        self.node.change_settings(self.now, change, self.travel)
    }
}

impl Parts<'_> {
    /// Takes over a new version of the settings.
    pub(super) fn step_settings(&mut self, cx: &mut Context<'_>) {
        let live = &mut self.extensions.settings;
        let document = self.extensions.store.get(DOCUMENT);
        let Some(document) = document.filter(|document| document.stamp != live.stamp) else {
            return;
        };
        live.stamp = document.stamp;
        let Ok(settings) = FleetSettings::decode(document.value()) else {
            return; // the last good settings stay
        };
        let of_fleet = settings.fleet_parameters();
        let parameters = match self.robot {
            Some(_) => settings.parameters(self.id.robot()),
            None => of_fleet.clone(),
        };
        if parameters != *live.parameters {
            (live.parameters, live.configs) = (Arc::new(parameters), None);
            cx.out.event(Event::Parameters(live.parameters.clone()));
        }
        // The store may commit one version again, under a later ballot.
        let evidence = live
            .evidence
            .take()
            .filter(|evidence| evidence.version() == settings.version());
        live.evidence = evidence.or_else(|| settings.trial().map(Evidence::new));
        live.settings = settings;
        self.follow_strategy(&of_fleet, cx);
    }

    fn follow_strategy(&mut self, of_fleet: &Parameters, cx: &mut Context<'_>) {
        let (live, strategy) = (
            &mut self.extensions.settings,
            of_fleet.get("strategy").and_then(built_in::strategy),
        );
        let has_changed = core::mem::replace(&mut live.strategy, strategy) != strategy;
        let history = live.settings.history();
        let revision = live.settings.revision(of_fleet.version()).or(history.first());
        if let Some(revision) = revision.filter(|_| has_changed) {
            // The order has the time of the revision, so a node that comes late cannot undo a newer order.
            let (number, strategy) = (
                Order::number_after(0, revision.at),
                strategy.unwrap_or(cx.config.strategy),
            );
            self.adopt(Regime { number, strategy }, cx);
        }
    }
}
