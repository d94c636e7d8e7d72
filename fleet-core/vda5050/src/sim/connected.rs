//! A simulated vehicle as the hardware of a simulated robot.

use fleet_core::sim::Hardware;
use fleet_core::{Node, Point, Pose, Time};
use fleet_maps::SiteMap;
use rand::{RngExt, SeedableRng};

use super::broker::Broker;
use super::site::Random;
use super::vehicle::SimulatedVehicle;
use crate::{Publish, Vehicle};

/// A [`SimulatedVehicle`] behind a simulated broker, for [`Sim::set_hardware`](fleet_core::sim::Sim::set_hardware). The
/// robot's process is the gateway, and commands it through a [`Vehicle`].
///
/// An action takes the service time of its stop, and at least 2 s.
#[derive(Debug)]
pub struct ConnectedVehicle {
    pub(super) vehicle: SimulatedVehicle,
    pub(super) broker: Broker,
    /// From when the gateway may connect to the broker. `None` while it is connected.
    pub(super) connects: Option<Time>,
    map: Option<SiteMap>,
    random: Random,
}

impl ConnectedVehicle {
    /// Connects `vehicle` by a link without faults. All random choices come from `seed`.
    ///
    /// # Errors
    /// If the vehicle's dialect is [not valid](crate::Dialect::check).
    pub fn new(vehicle: SimulatedVehicle, seed: u64) -> Result<Self, String> {
        vehicle.dialect.check()?;
        Ok(ConnectedVehicle {
            vehicle,
            broker: Broker::default(),
            connects: None,
            map: None,
            random: Random::seed_from_u64(seed),
        })
    }

    /// Gives the gateway [this map](Vehicle::set_map), of one level.
    #[must_use]
    pub fn with_map(mut self, map: SiteMap) -> Self {
        self.map = Some(map);
        self
    }

    /// Returns the vehicle.
    pub const fn vehicle_mut(&mut self) -> &mut SimulatedVehicle {
        &mut self.vehicle
    }

    /// Returns the orders and instant actions that gateways have sent since the last call. The first call begins to keep them.
    pub fn take_sent(&mut self) -> Vec<Publish> {
        self.broker.sent.replace(Vec::new()).unwrap_or_default()
    }

    /// Lets the link lose this share of the messages, and delay each by up to `delay` seconds.
    ///
    /// # Errors
    /// If `loss` is not from 0 to 1, or `delay` is not from 0 to 5. The promises assume less than five seconds.
    pub fn with_faults(mut self, loss: f64, delay: f64) -> Result<Self, String> {
        for (key, value, most) in [("loss", loss, 1.0), ("delay", delay, 5.0)] {
            if !(0.0..=most).contains(&value) {
                return Err(format!("{key}: must be from 0 to {most}, but is {value}"));
            }
        }
        (self.broker.loss, self.broker.delay) = (loss, delay);
        Ok(self)
    }
}

impl Hardware for ConnectedVehicle {
    type Body = Vehicle;

    fn start(&mut self) -> Vehicle {
        let (address, dialect) = (self.vehicle.address.clone(), self.vehicle.dialect.clone());
        let mut gateway = Vehicle::new(address, dialect, self.random.random()).expect("a checked dialect");
        gateway.set_map(self.map.clone(), None);
        self.connects = Some(Time::ZERO);
        gateway
    }

    fn advance(&mut self, now: Time, process: Option<(&mut Vehicle, &Node)>) {
        let gateway = process.map(|(gateway, node)| {
            let has_joined = node.takes_part() && node.hears_majority();
            if self.connects.take_if(|at| has_joined && now >= *at).is_some() {
                self.broker.connect(gateway);
            }
            self.vehicle.service = gateway.work_left().unwrap_or_default();
            gateway
        });
        self.broker
            .step(now, &mut self.vehicle, gateway, &mut self.random);
    }

    fn pose(&self) -> Pose {
        Pose::new(self.vehicle.at.into(), self.vehicle.heading)
    }

    fn route(&self) -> Vec<(Time, Point)> {
        self.vehicle.route()
    }

    fn is_working(&self, gateway: &Vehicle) -> bool {
        gateway.work_left().is_some()
    }

    fn set_battery(&mut self, level: f64) {
        self.vehicle.set_charge(level);
    }
}
