//! The processes and the vehicles of a storm. Gateways and witnesses are the code that real ones run.

use std::cell::RefCell;
use std::rc::Rc;

use fleet_core::journal::MemoryStorage;
use fleet_core::{
    Ability, Driver, Journal, Node, NodeId, Pilot, Robot, RobotId, RobotSpec, Time, Turn, UtcTime,
};
use fleet_maps::MapTravel;
use rand::{RngExt, SeedableRng};

use super::broker::Broker;
use super::network::{Network, Port};
use super::site::{MAP_ID, Random, Site};
use super::vehicle::{Quirks, SimulatedVehicle};
use crate::{Address, Dialect, Vehicle, Version};

pub(super) struct World {
    pub(super) now: Time,
    pub(super) site: Site,
    pub(super) network: Rc<RefCell<Network>>,
    pub(super) witnesses: Vec<Process<Driver<Port>>>,
    pub(super) units: Vec<Unit>,
    pub(super) random: Random,
    travel: MapTravel,
}

/// A program that is killed and starts again.
pub(super) struct Process<T> {
    pub(super) running: Option<T>,
    pub(super) starts: Time,
    pub(super) journal: Vec<u8>,
}

/// A vehicle, with its part of the broker and of the gateway.
pub(super) struct Unit {
    pub(super) id: RobotId,
    pub(super) vehicle: SimulatedVehicle,
    pub(super) broker: Broker,
    pub(super) gateway: Process<Pilot<Vehicle, MapTravel, Port>>,
    /// From when the gateway may connect to the broker. `None` while it is connected.
    pub(super) connects: Option<Time>,
}

impl<T> Default for Process<T> {
    fn default() -> Self {
        Process {
            running: None,
            starts: Time::ZERO,
            journal: Vec::new(),
        }
    }
}

impl<T> Process<T> {
    fn open(&self, now: Time) -> Option<(Journal<MemoryStorage>, fleet_core::journal::Recovered)> {
        let is_due = self.running.is_none() && now >= self.starts;
        is_due.then(|| Journal::open(MemoryStorage::holding(self.journal.clone())).expect("a whole journal"))
    }
}

/// What a process that is killed now leaves on its disk.
pub(super) fn durable(driver: &mut Driver<Port>) -> Vec<u8> {
    driver
        .journal_mut()
        .map_or_else(Vec::new, |journal| journal.storage().durable().to_vec())
}

impl World {
    pub(super) fn new(site: Site, mut random: Random) -> Self {
        let loss = [0.0, 0.0, 0.02, 0.1][random.random_range(0..4)];
        let network = Network::new(loss, Random::seed_from_u64(random.random()));
        let unit = |(number, at): (u128, &fleet_core::Point)| {
            let dialect = Dialect {
                version: [Version::V2_0, Version::V2_1, Version::V3_0][random.random_range(0..3)],
                pause: random.random_bool(0.8),
                order_interval: [0.0, 0.0, 1.0][random.random_range(0..3)],
                ..Dialect::default()
            };
            let quirks = Quirks {
                stops_only_at_nodes: random.random(),
                finishes_actions: random.random(),
                hides_instant_actions: random.random_bool(0.3),
            };
            let address = Address::new("acme", &number.to_string()).expect("a valid address");
            let mut broker = Broker::default();
            broker.loss = [0.0, 0.0, 0.03, 0.1][random.random_range(0..4)];
            broker.delay = [0.0, 0.2, 0.5][random.random_range(0..3)];
            Unit {
                id: RobotId::from_u128(number),
                vehicle: SimulatedVehicle::new(address, dialect, MAP_ID, *at).with_quirks(quirks),
                broker,
                gateway: Process::default(),
                connects: None,
            }
        };
        World {
            now: Time::ZERO,
            units: (1..).zip(&site.starts).map(unit).collect(),
            witnesses: site.config.witnesses.iter().map(|_| Process::default()).collect(),
            travel: site.map.travel(),
            site,
            network,
            random,
        }
    }

    pub(super) fn step(&mut self, now: Time) {
        (self.now, self.network.borrow_mut().now) = (now, now);
        (0..self.witnesses.len()).for_each(|number| self.step_witness(number));
        (0..self.units.len()).for_each(|number| self.step_unit(number));
    }

    /// The nodes of the witnesses that run.
    pub(super) fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.witnesses
            .iter()
            .filter_map(|it| Some(it.running.as_ref()?.node()))
    }

    pub(super) fn leader(&self) -> Option<&Node> {
        self.nodes().find(|node| node.leads(self.now))
    }

    /// Gives a command to the leader, if there is one.
    pub(super) fn command<R>(&mut self, command: impl FnOnce(&mut Turn<'_>) -> R) -> Option<R> {
        let mut drivers = self.witnesses.iter_mut().filter_map(|it| it.running.as_mut());
        let leader = drivers.find(|driver| driver.node().leads(self.now))?;
        Some(command(&mut leader.turn(self.now, &mut self.travel)))
    }

    fn utc(&self) -> UtcTime {
        UtcTime::from_secs(1_800_000_000) + self.now.since(Time::ZERO)
    }

    fn step_witness(&mut self, number: usize) {
        let id: NodeId = self.site.config.witnesses[number];
        if let Some((journal, kept)) = self.witnesses[number].open(self.now) {
            let node = Node::coordinator(self.site.config.clone(), id, kept.boot).expect("valid settings");
            let mut node = node.with_memory(kept.entries).expect("its own entries");
            node.set_utc(self.now, self.utc());
            if let Some(rules) = &self.site.rules {
                node.control_movement(rules.clone()).expect("valid rules");
            }
            let (node, port) = (node.joining(self.random.random()), Port::join(&self.network, id));
            self.witnesses[number].running = Some(Driver::with_journal(node, port, journal));
        }
        if let Some(driver) = &mut self.witnesses[number].running {
            driver.step(self.now, &mut self.travel);
            while driver.next_event().is_some() {}
        }
    }

    fn step_unit(&mut self, number: usize) {
        self.start_gateway(number);
        let (now, utc, unit) = (self.now, self.utc(), &mut self.units[number]);
        if let Some(pilot) = &mut unit.gateway.running {
            let node = pilot.driver().node();
            let has_joined = node.takes_part() && node.hears_majority();
            if unit.connects.take_if(|at| has_joined && now >= *at).is_some() {
                unit.broker.connect(pilot.body_mut());
            }
            pilot.step(|| now, utc);
        }
        let gateway = unit.gateway.running.as_mut().map(Pilot::body_mut);
        unit.broker
            .step(now, &mut unit.vehicle, gateway, &mut self.random);
    }

    fn start_gateway(&mut self, number: usize) {
        let (unit, site) = (&mut self.units[number], &self.site);
        let Some((journal, kept)) = unit.gateway.open(self.now) else {
            return;
        };
        let mut spec = RobotSpec::new(unit.id, fleet_core::Place::from(unit.vehicle.position()));
        (spec.speed, spec.capacity) = (unit.vehicle.speed, vec![1.0]);
        spec.abilities
            .extend(["pick", "drop"].map(|name| Ability::of_action(name).expect("a name")));
        let node = Robot::new(spec).and_then(|robot| Node::robot(site.config.clone(), robot, kept.boot));
        let mut node = node
            .expect("valid settings")
            .with_memory(kept.entries)
            .expect("its own entries");
        if site.rules.is_some() {
            node.expect_movement_control();
        }
        let (address, dialect) = (unit.vehicle.address.clone(), unit.vehicle.dialect.clone());
        let mut body = Vehicle::new(address, dialect, self.random.random()).expect("a valid dialect");
        body.set_map(Some(site.map.clone()), None);
        let port = Port::join(&self.network, unit.id.node());
        let driver = Driver::with_journal(node.joining(self.random.random()), port, journal);
        (unit.gateway.running, unit.connects) =
            (Some(Pilot::new(driver, site.map.travel(), body)), Some(self.now));
    }
}
