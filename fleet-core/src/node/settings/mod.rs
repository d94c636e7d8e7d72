//! The [settings of the fleet](crate::settings), as a part of a node.

pub(super) mod decisions;
mod trial;
pub(super) mod updates;

use alloc::boxed::Box;
use alloc::sync::Arc;
use core::time::Duration;

use self::trial::Evidence;
use super::part::Part;
use super::robot::RobotRole;
use crate::config::Config;
use crate::context::Context;
use crate::ids::RobotId;
use crate::ledger::Stamp;
use crate::output::Event;
use crate::record::Order;
use crate::regime::{Regime, Strategy};
use crate::settings::{DOCUMENT, FleetSettings, Parameters, built_in};
use crate::store::Store;

/// The settings that a node runs with.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct LiveSettings {
    /// Of the document that was read last.
    stamp: Stamp,
    settings: FleetSettings,
    /// While the latest version is on trial.
    evidence: Option<Evidence>,
    parameters: Arc<Parameters>,
    strategy: Option<Strategy>,
    /// Whether the node has yet to apply `parameters` and the resources to its `Config`.
    has_changed: bool,
    /// Whether the node's robot was unhealthy after the last input.
    is_ill: bool,
}

impl LiveSettings {
    pub(crate) const fn of_fleet(&self) -> &FleetSettings {
        &self.settings
    }

    pub(crate) fn parameters(&self) -> &Parameters {
        &self.parameters
    }

    /// Returns once whether the settings in use must be [derived](Self::derive) anew.
    pub(crate) fn take_change(&mut self) -> bool {
        core::mem::take(&mut self.has_changed)
    }

    /// Returns the settings in use, if they differ from the node's `own`. A congested link may ask for another `retry`.
    pub(crate) fn derive(&self, own: &Config, retry: Option<Duration>) -> Option<Box<Config>> {
        let placed = self.settings.placed();
        (self.parameters.version() > 0 || placed.version > 0 || retry.is_some()).then(|| {
            let mut config = Box::new(own.clone());
            self.parameters.apply_to(&mut config);
            crate::resource::extend(&mut config.resources, &placed.resources);
            config.retry = retry.unwrap_or(config.retry);
            config
        })
    }

    /// Takes the settings from the journal before the first input, because a witness drops its records of bodies in resources that
    /// it lacks. Returns whether there are any.
    pub(crate) fn read_stored(&mut self, store: &Store) -> bool {
        let stored = store
            .get(DOCUMENT)
            .and_then(|it| FleetSettings::decode(it.value()).ok());
        stored.map(|settings| self.settings = settings).is_some()
    }

    /// Takes over a new version of the settings. Returns the strategy that the fleet must use, if that has changed.
    pub(crate) fn step(
        &mut self,
        store: &Store,
        robot: Option<&mut RobotRole>,
        me: RobotId,
        cx: &mut Context<'_>,
    ) -> Option<Regime> {
        let document = store.get(DOCUMENT).filter(|it| it.stamp != self.stamp)?;
        self.stamp = document.stamp;
        let Ok(settings) = FleetSettings::decode(document.value()) else {
            return None; // the last good settings stay
        };
        let of_fleet = settings.fleet_parameters();
        let parameters = match robot {
            Some(_) => settings.parameters(me),
            None => of_fleet.clone(),
        };
        if parameters != *self.parameters {
            if let Some(robot) = robot {
                robot.limit_speed(parameters.speed_limit(), cx);
                robot.set_charge_patience(parameters.charge_patience());
            }
            (self.parameters, self.has_changed) = (Arc::new(parameters), true);
            cx.out.event(Event::Parameters(self.parameters.clone()));
        }
        self.has_changed |= self.settings.placed() != settings.placed();
        // A robot that fell ill in an earlier stage of the same values has no excuse in the next.
        let is_blamed = |evidence: &Evidence| evidence.blames(me);
        let is_same =
            self.evidence.as_ref().is_some_and(is_blamed) && settings.values() == self.settings.values();
        // The store may commit one version again, under a later ballot.
        let evidence = self
            .evidence
            .take()
            .filter(|evidence| evidence.version() == settings.version());
        self.evidence = evidence.or_else(|| Some(Evidence::new(settings.trial()?, self.is_ill && !is_same)));
        self.settings = settings;
        self.follow_strategy(&of_fleet, cx.config)
    }

    fn follow_strategy(&mut self, of_fleet: &Parameters, config: &Config) -> Option<Regime> {
        let strategy = of_fleet.get("strategy").and_then(built_in::strategy);
        if core::mem::replace(&mut self.strategy, strategy) == strategy {
            return None;
        }
        let revision = self.settings.revision(of_fleet.version());
        let revision = revision.or(self.settings.history().first())?;
        // The order has the time of the revision, so a node that comes late cannot undo a newer order.
        Some(Regime {
            number: Order::number_after(0, revision.at),
            strategy: strategy.unwrap_or(config.strategy),
        })
    }
}

impl Part for LiveSettings {}
