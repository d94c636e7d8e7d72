//! What a robot must know of its vehicle before it joins: where that is, and what it can do.

use std::time::{Duration, Instant};

use fleet_core::{Ability, Body, Point};
use fleet_maps::SiteMap;

use super::line::Line;
use crate::node;
use crate::setup::{Settings, VehicleSettings};

/// How long the factsheet may come after the first state.
const FACTSHEET: Duration = Duration::from_secs(3);

/// Listens to a vehicle, under a client id of its own. Another gateway may command it meanwhile.
pub(super) struct Survey {
    vehicle: VehicleSettings,
    map: Option<SiteMap>,
    client: String,
    first_state: Option<Instant>,
}

#[derive(Clone, Default, PartialEq, Debug)]
pub(super) struct Facts {
    at: Option<Point>,
    pub(super) level: Option<String>,
    speed: Option<f64>,
    /// The places for loads, and then their mass, if the vehicle tells it.
    capacity: Vec<f64>,
    actions: Vec<String>,
    /// That of its type in the layout.
    ability: Option<Ability>,
}

impl Survey {
    pub(super) fn new(vehicle: &VehicleSettings, map: Option<SiteMap>) -> Self {
        Survey {
            vehicle: vehicle.clone(),
            map,
            client: format!("fleet{:016x}", node::process()),
            first_state: None,
        }
    }

    /// The client id that commands the vehicle. It is the same in each gateway, so that the broker lets only one do that.
    pub(super) fn client_of_control(&self) -> String {
        let topic = self.vehicle.dialect.topic(&self.vehicle.address, "");
        let digest = ring::digest::digest(&ring::digest::SHA256, topic.as_bytes());
        // Each broker takes 23 letters and digits.
        format!("fleet{}", hex::encode(&digest.as_ref()[..9]))
    }

    /// # Errors
    /// Says what is still missing.
    pub(super) fn step(&mut self, line: &mut Line) -> Result<Facts, String> {
        line.set_client(Some(self.client.clone()));
        line.receive(true);
        let now = line.now();
        line.vehicle.watch(now);
        line.send();
        let vehicle = &mut line.vehicle;
        let trouble = line
            .failure
            .clone()
            .or(vehicle.trouble().map(|it| it.to_string()));
        let unknown = || {
            format!(
                "{}: {}",
                self.vehicle.address,
                trouble.clone().unwrap_or_default()
            )
        };
        let state = vehicle.state().ok_or_else(unknown)?;
        let track = self.map.iter().flat_map(|map| &map.track().nodes);
        let is_here = |id: &str, map: &str| state.map_id().map_or(id == state.last_node(), |own| own == map);
        let has_levels = self
            .map
            .as_ref()
            .is_some_and(|map| map.locate(Point::default()).level.is_some());
        let node = track
            .filter(|node| has_levels && is_here(&node.id, &node.map_id))
            .max_by_key(|node| node.id == state.last_node());
        let level = node.map(|node| node.level.clone());
        vehicle.set_map(self.map.clone(), level.as_deref());
        let at = vehicle
            .pose()
            .place
            .point()
            .filter(|at| at.x().is_finite())
            .ok_or_else(unknown)?;
        if vehicle.factsheet().is_none()
            && self.first_state.get_or_insert_with(Instant::now).elapsed() < FACTSHEET
        {
            return Err(format!(
                "{}: the vehicle has sent no factsheet yet",
                self.vehicle.address
            ));
        }
        let factsheet = vehicle.factsheet().cloned().unwrap_or_default();
        let places = factsheet.load_positions.unwrap_or(1) as f64;
        Ok(Facts {
            at: Some(at),
            level,
            speed: factsheet.speed,
            capacity: [places].into_iter().chain(factsheet.load_mass).collect(),
            actions: vehicle.actions(),
            ability: vehicle.ability().cloned(),
        })
    }
}

impl Facts {
    /// Whether a robot that was started with `other` is described rightly. Its place changes in any case.
    pub(super) fn is_like(&self, other: &Facts) -> bool {
        let without_place = |facts: &Facts| Facts {
            at: None,
            ..facts.clone()
        };
        without_place(self) == without_place(other)
    }

    /// Describes the robot in `settings`. What people have written wins over the factsheet.
    pub(super) fn describe(&self, vehicle: &VehicleSettings, settings: &mut Settings) {
        let robot = &mut settings.robot;
        robot.speed = vehicle.speed.or(robot.speed).or(self.speed);
        let written = Some(robot.capacity.clone()).filter(|capacity| !capacity.is_empty());
        robot.capacity = vehicle
            .capacity
            .clone()
            .or(written)
            .unwrap_or_else(|| self.capacity.clone());
        robot.actions.extend(self.actions.iter().cloned());
        robot.abilities.extend(self.ability.clone());
        robot.radius = vehicle.radius.or(robot.radius);
        robot.level = self.level.clone().or(robot.level.take());
        (robot.at, robot.site) = (self.at.map(|at| [at.x(), at.y()]), None);
    }
}
