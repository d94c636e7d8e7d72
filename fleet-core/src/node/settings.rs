//! The [settings of the fleet](crate::settings), as a part of a node.

use alloc::boxed::Box;
use alloc::sync::Arc;

use super::trial::Evidence;
use super::turn::Turn;
use super::{Node, Parts};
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
    /// Whether the node has yet to apply `parameters` and the resources to its `Config`.
    has_changed: bool,
    /// Whether the node's robot was unhealthy after the last input.
    pub(super) is_ill: bool,
}

impl Node {
    /// Applies new parameters, if the last input has brought any.
    pub(super) fn follow_parameters(&mut self) {
        if core::mem::take(&mut self.extensions.settings.has_changed) {
            self.refresh_config();
        }
    }

    /// Derives the settings in use from the node's own, which stay as they are because nodes compare them when they meet.
    /// Call this after each change of either.
    pub(super) fn refresh_config(&mut self) {
        let (parameters, placed) = (
            &self.extensions.settings.parameters,
            self.fleet_settings().placed(),
        );
        let retry = self.link.congestion.retry(self.config.retry);
        let live = (parameters.version() > 0 || placed.version > 0 || retry.is_some()).then(|| {
            let mut config = Box::new(self.config.clone());
            parameters.apply_to(&mut config);
            crate::resource::extend(&mut config.resources, &placed.resources);
            config.retry = retry.unwrap_or(config.retry);
            config
        });
        let [before, after] = [&self.live_config, &live].map(|it| it.as_deref().unwrap_or(&self.config));
        self.extensions
            .resources
            .change(&before.resources, &after.resources);
        self.live_config = live;
    }

    /// Takes the settings from the journal before the first input: a witness drops its records of bodies in resources that it lacks.
    pub(super) fn recover_settings(&mut self) {
        if let Some(Ok(settings)) = self
            .document(DOCUMENT)
            .map(Document::value)
            .map(FleetSettings::decode)
        {
            self.extensions.settings.settings = settings;
            self.refresh_config();
        }
    }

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
    ///
    /// A resource cannot be removed or changed while it is held for a watched robot, or a robot stands in it without a lease.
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
        let present = present.transpose()?.unwrap_or_default();
        let next = present.changed_within(
            change,
            self.calendar.at(now).utc,
            crate::store::room(&self.config),
        )?;
        next.check_against(&self.config)?;
        present.check_placed(change)?;
        self.check_resources(now, present.resources(), next.resources())?;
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
            if let Some(robot) = self.robot.as_mut() {
                robot.limit_speed(parameters.speed_limit(), cx);
                robot.set_charge_patience(parameters.charge_patience());
            }
            (live.parameters, live.has_changed) = (Arc::new(parameters), true);
            cx.out.event(Event::Parameters(live.parameters.clone()));
        }
        live.has_changed |= live.settings.placed() != settings.placed();
        // A robot that fell ill in an earlier stage of the same values has no excuse in the next.
        let is_blamed = |evidence: &Evidence| evidence.blames(self.id.robot());
        let is_same =
            live.evidence.as_ref().is_some_and(is_blamed) && settings.values() == live.settings.values();
        // The store may commit one version again, under a later ballot.
        let evidence = live
            .evidence
            .take()
            .filter(|evidence| evidence.version() == settings.version());
        live.evidence = evidence.or_else(|| Some(Evidence::new(settings.trial()?, live.is_ill && !is_same)));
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
