//! What a run has beside its [`Scenario`]: `[[settings]]`, `[rollout]`, `rescue`, `slow_cores`, `[traffic]`, and bodies with
//! what they meet.

use fleet_core::settings::Values;
use fleet_core::sim::updates::{UpdateSetup, Updates};
use fleet_core::sim::{Blocker, BodyModel, Sim};
use fleet_core::{Place, Time};
use fleet_site::fleet_settings::Tables;

use super::autonomy::Autonomy;
use super::document::Document;
use super::keys::File;
use super::names::Names;
use super::vehicles::Vehicles;
use super::{bodies, dead_chargers, resize, robots, rollout, traffic, values};
use crate::readers::{Origin, ReadError};
use crate::scenario::{OwnBody, Regions, Scenario, Site, Traffic, Wrong};

#[derive(Clone, Default)]
pub(crate) struct Operations {
    autonomy: Autonomy,
    changes: Vec<(Origin, Change)>,
    rollout: Option<UpdateSetup>,
    rescue: Option<std::time::Duration>,
    /// How many times as long computing takes as on a fast core.
    pub(crate) slow_cores: Option<f64>,
    pub(crate) traffic: Traffic,
    pub(crate) bodies: Option<BodyModel>,
    /// By robot. Empty for a map or a published problem.
    pub(crate) own_bodies: Vec<OwnBody>,
    vehicles: Option<Vehicles>,
    blockers: Vec<Blocker>,
    dead_chargers: Vec<(Place, Time, Time)>,
    /// When the last of these comes or goes.
    pub(crate) last_blocker: Option<std::time::Duration>,
}

#[derive(Clone)]
struct Change {
    at: Time,
    values: Values,
    stage: Option<String>,
}

impl Operations {
    pub(crate) fn of_site(traffic: Traffic, own_bodies: Vec<OwnBody>) -> Self {
        Operations {
            bodies: own_bodies.iter().find_map(|body| body.model),
            own_bodies,
            traffic,
            ..Operations::default()
        }
    }

    /// Reads them from the `text` from which `scenario` was read.
    pub(crate) fn read(
        name: &str,
        text: &str,
        scenario: &Scenario,
        site: Option<&Site>,
    ) -> Result<Self, ReadError> {
        let document = Document::parse(name, text)?;
        let file: File = document.deserialize()?;
        Self::of_file(file, &document, scenario, site).map_err(|wrong| document.wrong(wrong))
    }

    fn of_file(
        file: File,
        document: &Document<'_>,
        scenario: &Scenario,
        site: Option<&Site>,
    ) -> Result<Self, Wrong> {
        let (written, regions) = (robots::names(&file.robots)?, Regions::on(&scenario.floor, site));
        let names = Names::of(&scenario.robots).with_written(&written);
        let sizes = resize::shares(&file.robots, scenario.robots.len())?;
        let vehicles = file.vda5050.as_ref().map(|keys| {
            let vehicles = Vehicles::read(keys, &names, document.origin("vda5050"));
            let vehicles = vehicles.map_err(|wrong| wrong.within("vda5050"))?;
            vehicles.check(&file, scenario, site).map(|()| vehicles)
        });
        let vehicles = vehicles.transpose()?;
        let autonomy = Autonomy::read(&file, &scenario.deployment.config.witnesses, &names, document)?;
        let mut changes = Vec::new();
        for (k, table) in file.settings.into_iter().enumerate() {
            let key = format!("settings[{k}]");
            changes.push((document.origin(&key), change(&key, table, &names)?));
        }
        changes.sort_by_key(|(_, change)| change.at);
        let rollout = file.rollout.map(|keys| rollout::read(keys, &names)).transpose();
        let rollout = rollout.map_err(|wrong| wrong.within("rollout"))?;
        let rescue = values::seconds_if_given("rescue", file.rescue)?;
        let slowness = |factor| values::number("slow_cores", factor, 0.0, Sim::MAX_SLOWNESS);
        let slow_cores = file.slow_cores.map(slowness).transpose()?;
        let traffic = file.traffic.map(|keys| traffic::read(&keys, &regions));
        let traffic = traffic.transpose().map_err(|wrong| wrong.within("traffic"))?;
        let model = file.bodies.as_ref().map(bodies::model).transpose();
        Ok(Operations {
            dead_chargers: dead_chargers::read(&file.dead_charger, scenario, &regions)?,
            bodies: model.map_err(|wrong| wrong.within("bodies"))?,
            blockers: bodies::blockers(&file.pallet, &file.person, &regions)?,
            last_blocker: bodies::last_change(&file.pallet, &file.person),
            own_bodies: robots::bodies(&file.robots, &sizes)?,
            autonomy,
            vehicles,
            changes,
            rollout,
            rescue,
            slow_cores,
            traffic: Traffic {
                footprints: robots::footprints(&file.robots, &sizes)?,
                ..traffic.unwrap_or_default()
            },
        })
    }

    /// Refuses bodies that would not find their ways.
    pub(crate) fn check_ways(&self, scenario: &Scenario, has_control: bool) -> Result<(), ReadError> {
        let mut vehicles = self.vehicles.iter();
        vehicles.try_for_each(|vehicles| vehicles.check_ways(scenario, has_control))
    }

    /// Puts the bodies and the changes of the settings into `sim`, and returns the rollout, which must then drive `sim`.
    pub(crate) fn start(self, scenario: &Scenario, sim: &mut Sim) -> Result<Option<Updates>, ReadError> {
        self.autonomy.start(scenario, sim)?;
        if let Some(vehicles) = &self.vehicles {
            vehicles.start(scenario, sim)?;
        }
        for (named, footprint) in scenario.robots.iter().zip(&self.traffic.footprints) {
            sim.set_footprint(named.robot.id(), *footprint);
        }
        self.bodies.into_iter().for_each(|model| sim.set_bodies(model));
        for (named, body) in scenario.robots.iter().zip(&self.own_bodies) {
            if let Some(model) = body.model {
                sim.set_body(named.robot.id(), model);
            }
            if let Some(prices) = &body.prices {
                sim.set_pricing(named.robot.id(), prices.clone());
                sim.slow_down(named.robot.id(), prices.clone());
            }
            if let Some(time) = body.charging_time {
                sim.set_charging_time(named.robot.id(), time);
            }
            sim.limit_battery(named.robot.id(), body.stops_at.unwrap_or(1.0))
                .map_err(|error| Origin::file(&scenario.name).wrong(error))?;
        }
        for (at, from, until) in self.dead_chargers {
            sim.break_charger(at, from, until);
        }
        self.blockers
            .into_iter()
            .for_each(|blocker| sim.add_blocker(blocker));
        for (origin, Change { at, values, stage }) in self.changes {
            sim.change_settings(at, values, stage)
                .map_err(|error| origin.wrong(error))?;
        }
        if let Some(patience) = self.rescue {
            sim.attend(Time::ZERO, patience);
        }
        sim.set_slowness(self.slow_cores.unwrap_or(1.0))
            .map_err(|error| Origin::file(&scenario.name).wrong(error))?;
        Ok(self.rollout.map(Updates::new))
    }
}

fn change(key: &str, mut table: toml::Table, names: &Names<'_>) -> Result<Change, Wrong> {
    let at_key = format!("{key}.at");
    let at = table.remove("at").map_or(Ok(0.0), toml::Value::try_into);
    let at = values::seconds(
        &at_key,
        at.map_err(|_| Wrong::new(&at_key, "must be a number of seconds"))?,
    )?;
    let mut tables: Tables = table
        .try_into()
        .map_err(|error| Wrong::new(key, error.message()))?;
    let stage = tables.stage.take();
    let values = tables.values(&|name| names.robot("", name).map_err(|wrong| wrong.message));
    let values = values.map_err(|error| Wrong::new(key, error))?;
    if let Some(part) = values
        .keys()
        .find(|key| matches!(key, fleet_core::settings::Key::Site(..)))
    {
        let message = "the site of a scenario does not change: put this beside the robots and tasks";
        return Err(Wrong::new(format!("{key}.{part}"), message));
    }
    Ok(Change {
        at: Time::ZERO + at,
        values,
        stage,
    })
}
