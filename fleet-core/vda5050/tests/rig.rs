//! Fleet control and a simulated vehicle, with a link that a test can cut.

use std::path::Path;
use std::time::Duration;

use fleet_core::{Body, Load, Place, Point, Progress, Stop, Task, TaskId, TaskSpec, Time};
use fleet_maps::SiteMap;
use fleet_vda5050::sim::SimulatedVehicle;
use fleet_vda5050::{Address, Dialect, Publish, Vehicle, Version};
use serde_json::{Value, json};

pub(crate) struct Rig {
    pub(crate) control: Vehicle,
    pub(crate) vehicle: SimulatedVehicle,
    pub(crate) now: Time,
    pub(crate) may_move: bool,
    /// Whether the vehicle's states are lost.
    pub(crate) is_deaf: bool,
    /// Whether its states have `newBaseRequest`.
    pub(crate) asks_for_base: bool,
    /// The keys that its states have in place of their own.
    pub(crate) overrides: Value,
    /// While this is set, orders wait in it.
    pub(crate) held: Option<Vec<Publish>>,
    pub(crate) sent: Vec<Publish>,
    dialect: Dialect,
}

pub(crate) fn address() -> Address {
    Address::new("acme", "a1").unwrap()
}

pub(crate) fn dialect(version: Version) -> Dialect {
    let mut dialect = Dialect::default();
    dialect.version = version;
    dialect
}

/// A layout with a curve from `a` to `b`, and a slow lane with a horn on to the station at `c`.
pub(crate) fn layout() -> SiteMap {
    SiteMap::open(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/hall.lif.json")).unwrap()
}

pub(crate) fn pick() -> Task {
    let stop = Stop::at(Place::at(0.0, 0.0)).loading(Load::new(&[1.0]).unwrap());
    Task::new(TaskSpec::new(TaskId::from_u128(1), vec![stop])).unwrap()
}

impl Rig {
    pub(crate) fn new(dialect: Dialect, map: Option<SiteMap>) -> Self {
        let mut rig = Rig {
            control: Vehicle::new(address(), dialect.clone(), 1).unwrap(),
            vehicle: SimulatedVehicle::new(address(), dialect.clone(), "hall", Point::default()),
            now: Time::ZERO,
            may_move: true,
            is_deaf: false,
            asks_for_base: false,
            overrides: json!({}),
            held: None,
            sent: Vec::new(),
            dialect,
        };
        rig.control.set_map(map, None);
        rig.control.handle_connected();
        rig.run(1);
        rig
    }

    /// Another process takes over.
    pub(crate) fn replace_control(&mut self) {
        self.control = Vehicle::new(address(), self.dialect.clone(), self.now.as_micros() + 77).unwrap();
        self.control.handle_connected();
    }

    pub(crate) fn step(&mut self) -> Progress {
        self.now = self.now + Duration::from_millis(100);
        if self.may_move {
            self.control.renew(Duration::MAX);
        }
        let progress = self.control.look(self.now);
        while let Some(message) = self.control.poll_output() {
            self.sent.push(message.clone());
            match self.held.as_mut().filter(|_| message.topic.ends_with("order")) {
                Some(held) => held.push(message),
                None => self.vehicle.handle_message(&message.topic, &message.payload),
            }
        }
        self.vehicle.step(self.now);
        while let Some(mut message) = self.vehicle.poll_output() {
            for (key, value) in self.overrides.as_object().unwrap() {
                let mut state: Value = serde_json::from_slice(&message.payload).unwrap();
                state[key] = value.clone();
                message.payload = state.to_string().into_bytes();
            }
            if self.asks_for_base {
                message.payload.splice(..1, *br#"{"newBaseRequest":true,"#);
            }
            if !self.is_deaf {
                self.control
                    .handle_message(self.now, &message.topic, &message.payload, false);
            }
        }
        progress
    }

    pub(crate) fn run(&mut self, seconds: u32) -> Progress {
        (0..10 * seconds).fold(Progress::Busy, |_, _| self.step())
    }

    pub(crate) fn finish(&mut self) -> Progress {
        (0..1200)
            .map(|_| self.step())
            .find(|it| *it != Progress::Busy)
            .expect("the command ends")
    }

    pub(crate) fn deliver_held(&mut self) {
        for message in self.held.take().unwrap() {
            self.vehicle.handle_message(&message.topic, &message.payload);
        }
    }

    pub(crate) fn work(&mut self, number: u64) {
        self.control.number_work(number);
        self.control.work(&pick(), 0);
    }

    /// How many actions the vehicle has begun since the last call.
    pub(crate) fn begun(&mut self) -> usize {
        let deeds = self.vehicle.take_deeds();
        deeds.iter().filter(|deed| deed.status == "RUNNING").count()
    }

    /// The released `nodes` or `edges` of all orders, without the first node of each.
    pub(crate) fn released(&self, key: &str) -> Vec<Value> {
        let messages = self
            .sent
            .iter()
            .map(|it| serde_json::from_slice::<Value>(&it.payload).unwrap());
        let lists = messages.filter_map(|message| message[key].as_array().cloned());
        let parts = lists.flat_map(|list| list.into_iter().skip(usize::from(key == "nodes")));
        parts.filter(|part| part["released"] == true).collect()
    }
}
