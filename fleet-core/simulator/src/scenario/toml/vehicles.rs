//! The table `[vda5050]`: robots that are simulated VDA 5050 vehicles behind a gateway.

use fleet_core::sim::Sim;
use fleet_core::{Load, RobotId, Task};
use fleet_vda5050::sim::{ConnectedVehicle, SimulatedVehicle};
use fleet_vda5050::{Address, Dialect};
use serde::Deserialize;

use super::keys::File;
use super::names::Names;
use super::values::number;
use crate::readers::{Origin, ReadError};
use crate::scenario::{Scenario, Site, Wrong};

/// Keeps the draws of the vehicles apart from those of the network.
const STREAM: u64 = 0x7665_6869_636c_6573;

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct VehiclesKeys {
    /// The names of the robots that are vehicles. The default is all robots.
    robots: Option<Vec<String>>,
    /// How the vehicles speak, as in the *gateway's settings* (see `docs/src/vda5050.md`). The default is version 2.0.
    #[serde(default)]
    dialect: Dialect,
    /// The share of the messages between vehicle and gateway that is lost. The default is `0.0`.
    #[serde(default)]
    loss: f64,
    /// The longest delay of such a message, up to 5. The default is `0.0`.
    #[serde(default)]
    delay: f64,
}

#[derive(Clone)]
pub(super) struct Vehicles {
    robots: Vec<RobotId>,
    keys: VehiclesKeys,
    origin: Origin,
}

impl Vehicles {
    pub(super) fn read(keys: &VehiclesKeys, names: &Names<'_>, origin: Origin) -> Result<Self, Wrong> {
        number("loss", keys.loss, 0.0, 1.0)?;
        number("delay", keys.delay, 0.0, 5.0)?;
        keys.dialect
            .check()
            .map_err(|error| Wrong::new("dialect", error))?;
        let robots = match keys.robots.as_deref() {
            None => names.all(),
            Some([]) => {
                return Err(Wrong::new(
                    "robots",
                    "must not be empty: leave it out for all robots",
                ));
            }
            Some(listed) => names.robots("robots", listed)?,
        };
        let keys = keys.clone();
        Ok(Vehicles { robots, keys, origin })
    }

    /// Refuses what the run would get wrong or ignore.
    pub(super) fn check(&self, file: &File, scenario: &Scenario, site: Option<&Site>) -> Result<(), Wrong> {
        let are_all = scenario
            .robots
            .iter()
            .all(|named| self.robots.contains(&named.robot.id()));
        let has_levels = site.is_some_and(|site| site.levels().len() > 1);
        let clashes = [
            (
                "bodies",
                file.bodies.is_some() && are_all,
                "neither brake nor turn. Name only some robots in vda5050.robots",
            ),
            ("pallet", !file.pallet.is_empty(), "see no obstacles"),
            ("person", !file.person.is_empty(), "see no obstacles"),
            ("rollout", file.rollout.is_some(), "install no updates"),
            ("rescue", file.rescue.is_some(), "cannot be unloaded or carried"),
            ("map", has_levels, "stay on one level, and this map has several"),
        ];
        if let Some((key, _, why)) = clashes.into_iter().find(|(_, is_given, _)| *is_given) {
            return Err(Wrong::new(
                key,
                format_args!("does not go with [vda5050]: simulated vehicles {why}"),
            ));
        }
        match scenario.tasks.iter().find(|timed| !fits_a_vehicle(&timed.task)) {
            Some(timed) => Err(Wrong::new(
                "vda5050",
                format_args!(
                    "a simulated vehicle carries one load at a time: let task {:?} drop each load before it picks the next or ends",
                    timed.name
                ),
            )),
            None => Ok(()),
        }
    }

    /// The points of a scenario are not those of its map, so a gateway has no map. It drives straight to each point.
    pub(super) fn check_ways(&self, scenario: &Scenario, has_control: bool) -> Result<(), ReadError> {
        match scenario.floor.map().is_some() && !has_control {
            true => Err(self
                .origin
                .clone()
                .wrong("on a map, vehicles need traffic control: add [traffic] or --traffic, and leave out --no-traffic")),
            false => Ok(()),
        }
    }

    /// Puts each vehicle where its robot starts.
    pub(super) fn start(&self, scenario: &Scenario, sim: &mut Sim) -> Result<(), ReadError> {
        let mut start = || -> Result<(), Box<dyn std::error::Error>> {
            let robots = (0..).zip(scenario.robots.iter().map(|named| &named.robot));
            for (k, robot) in robots.filter(|(_, robot)| self.robots.contains(&robot.id())) {
                let at = robot.pose().place.point().ok_or("vehicles need coordinates")?;
                let address = Address::new("simulated", &k.to_string())?;
                let vehicle = SimulatedVehicle::new(address, self.keys.dialect.clone(), "floor", at);
                let seed = (scenario.seed ^ STREAM).rotate_left(32) ^ k;
                let vehicle = ConnectedVehicle::new(vehicle.with_speed(robot.speed()), seed)?;
                sim.set_hardware(robot.id(), vehicle.with_faults(self.keys.loss, self.keys.delay)?)?;
            }
            Ok(())
        };
        start().map_err(|error| self.origin.clone().wrong(error))
    }
}

/// Whether picks and drops take turns, and the vehicle is empty in the end.
fn fits_a_vehicle(task: &Task) -> bool {
    let mut loads = 0;
    let fits = task.stops().iter().enumerate().all(|(k, stop)| {
        loads += match task.action(k).map(|action| action.name()) {
            Some("pick") => 1,
            Some("drop") => -1,
            None if !stop.load.fits(&Load::ZERO) => 1,
            None if stop.load != Load::ZERO => -1,
            _ => 0,
        };
        (0..=1).contains(&loads)
    });
    fits && loads == 0
}
