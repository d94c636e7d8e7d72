//! A site with traffic control, from its settings: an orchestrator, and vehicles that refuse all that is not in their layout.

use std::time::Duration;

use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::{
    Condition, Load, Node, Phase, Place, Point, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Turn,
};
use fleet_maps::SiteMap;
use fleet_site::settings::{Settings, SettingsFile};
use fleet_vda5050::sim::{ConnectedVehicle, Quirks, SimulatedVehicle};
use fleet_vda5050::{Address, Dialect, Vehicle, Version};
use serde_json::{Value, json};

/// Two columns of three nodes, `c0r0` to `c1r2`, with a station at each end. Lanes across join the rows of `rungs`.
pub(crate) fn ladder(metres: f64, rungs: &[u32]) -> Value {
    let id = |(column, row): (u32, u32)| format!("c{column}r{row}");
    let all = [0, 1]
        .into_iter()
        .flat_map(|column| [0, 1, 2].map(|row| (column, row)));
    let truck = json!([{ "vehicleTypeId": "truck" }]);
    let node = |at: (u32, u32)| {
        let position = json!({ "x": f64::from(at.0) * metres, "y": f64::from(at.1) * metres });
        json!({ "nodeId": id(at), "mapId": "floor", "nodePosition": position, "vehicleTypeNodeProperties": truck })
    };
    let along = all
        .clone()
        .filter(|(_, row)| *row > 0)
        .map(|(column, row)| [(column, row - 1), (column, row)]);
    let pairs = along.chain(rungs.iter().map(|row| [(0, *row), (1, *row)]));
    let edges = pairs.flat_map(|[a, b]| [[a, b], [b, a]]).map(|ends| {
        let [from, to] = ends.map(id);
        json!({ "edgeId": format!("{from}.{to}"), "startNodeId": from, "endNodeId": to, "vehicleTypeEdgeProperties": truck })
    });
    let stations = all.clone().filter(|(_, row)| *row != 1);
    let stations = stations.map(|at| json!({ "stationId": id(at), "interactionNodeIds": [id(at)] }));
    json!({ "nodes": Value::from_iter(all.map(node)), "edges": Value::from_iter(edges), "stations": Value::from_iter(stations) })
}

/// The properties of the node or the edge with this id.
pub(crate) fn rules<'a>(layout: &'a mut Value, id: &str) -> &'a mut Value {
    let (list, key, rules) = match id.contains('.') {
        true => ("edges", "edgeId", "vehicleTypeEdgeProperties"),
        false => ("nodes", "nodeId", "vehicleTypeNodeProperties"),
    };
    let mut parts = layout[list].as_array_mut().unwrap().iter_mut();
    &mut parts.find(|part| part[key] == id).unwrap()[rules][0]
}

pub(crate) fn read(layout: &Value) -> SiteMap {
    let file = json!({ "layouts": [layout] }).to_string();
    SiteMap::read("site.lif.json".as_ref(), &|_| Ok(file.clone().into_bytes())).unwrap()
}

pub(crate) fn strict() -> Quirks {
    let mut quirks = Quirks::default();
    (quirks.refuses_unknown_nodes, quirks.refuses_unknown_edges) = (true, true);
    (quirks.refuses_edges_without_length, quirks.refuses_an_edge_twice) = (true, true);
    (
        quirks.compares_stitching_nodes,
        quirks.refuses_updates_with_horizon,
    ) = (true, true);
    quirks
}

pub(crate) fn robot(number: u128) -> RobotId {
    RobotId::from_u128(number + 1)
}

pub(crate) struct Site {
    pub(crate) sim: Sim,
    map: SiteMap,
    /// What the first vehicle was sent.
    sent: Vec<Value>,
}

impl Site {
    /// One strict vehicle on `c0r1`.
    pub(crate) fn new(layout: &Value) -> Self {
        Site::with(layout, &["c0r1"], strict(), 2.0)
    }

    /// The first vehicle has these `quirks`, and the others are strict.
    pub(crate) fn with(layout: &Value, starts: &[&str], quirks: Quirks, speed: f64) -> Self {
        Site::linked(layout, starts, quirks, speed, [0.0; 2])
    }

    /// With links to the broker that have this loss and delay.
    pub(crate) fn linked(
        layout: &Value,
        starts: &[&str],
        quirks: Quirks,
        speed: f64,
        [loss, delay]: [f64; 2],
    ) -> Self {
        let text = format!(
            "traffic = {{ radius = 0.5, robots = {} }}\n[vda5050]",
            starts.len()
        );
        let (settings, map) = (
            Settings::of(SettingsFile::parse(&text).unwrap()).unwrap(),
            read(layout),
        );
        let mut dialect = Dialect::default();
        (dialect.version, dialect.layout_type) = (Version::V2_1, Some("truck".into()));
        let (mut robots, mut vehicles) = (Vec::new(), Vec::new());
        for (number, start) in (0..).zip(starts) {
            let (at, address) = (map.place(start).unwrap(), Address::new("acme", start).unwrap());
            let mut gateway = Vehicle::new(address.clone(), dialect.clone(), 0).unwrap();
            gateway.set_map(Some(map.clone()), None);
            let mut spec = RobotSpec::new(robot(number), Place::from(at));
            (spec.speed, spec.capacity) = (speed, vec![1.0]);
            spec.abilities.extend(gateway.ability().cloned());
            robots.push(Robot::new(spec).unwrap());
            let vehicle = SimulatedVehicle::new(address, dialect.clone(), "floor", at);
            let vehicle = vehicle
                .with_speed(speed)
                .with_quirks(if number == 0 { quirks } else { strict() })
                .with_layout(map.clone());
            let vehicle = ConnectedVehicle::new(vehicle, 1).unwrap().with_map(map.clone());
            vehicles.push(vehicle.with_faults(loss, delay).unwrap());
        }
        let setup = Setup::new(
            settings.config.clone(),
            Box::new(map.travel()),
            robots,
            Arrivals::Timed(Vec::new()),
        );
        let mut sim = Sim::new(setup).unwrap();
        for (number, mut vehicle) in (0..).zip(vehicles) {
            vehicle.take_sent();
            sim.set_hardware(robot(number), vehicle).unwrap();
        }
        let rules = settings.traffic_rules(Some(&map)).unwrap().unwrap();
        let sim = sim.with_movement(rules.rules().clone()).unwrap();
        Site {
            sim,
            map,
            sent: Vec::new(),
        }
    }

    pub(crate) fn vehicle(&mut self, number: u128) -> &mut SimulatedVehicle {
        self.sim
            .hardware_mut::<ConnectedVehicle>(robot(number))
            .unwrap()
            .0
            .vehicle_mut()
    }

    pub(crate) fn gateway(&mut self) -> &mut Vehicle {
        self.sim
            .hardware_mut::<ConnectedVehicle>(robot(0))
            .unwrap()
            .1
            .unwrap()
    }

    /// Submits the task with this `number`, which picks and drops in turn.
    pub(crate) fn deliver<const N: usize>(&mut self, number: u128, places: [&str; N]) {
        let stop = |(name, load): (&str, f64)| {
            Stop::at(self.map.place(name).unwrap().into()).loading(Load::new(&[load]).unwrap())
        };
        let stops = places
            .into_iter()
            .zip([1.0, -1.0].into_iter().cycle())
            .map(stop)
            .collect();
        let task = Task::new(TaskSpec::new(TaskId::from_u128(number), stops)).unwrap();
        self.sim.add_task(task, &mut ());
    }

    /// Returns whether `holds` comes true within this many seconds.
    pub(crate) fn within(&mut self, seconds: u32, mut holds: impl FnMut(&mut Self) -> bool) -> bool {
        (0..10 * seconds).any(|_| {
            let until = self.sim.now() + Duration::from_millis(100);
            while self.sim.step(until, &mut ()) {}
            holds(self)
        })
    }

    pub(crate) fn run(&mut self, seconds: u32) {
        self.within(seconds, |_| false);
    }

    fn orchestrator(&self) -> &Node {
        self.sim.nodes().find(|node| node.body().is_none()).unwrap()
    }

    pub(crate) fn order(&mut self, order: impl FnOnce(&mut Turn<'_>)) {
        self.sim.at_witness(self.orchestrator().id(), &mut (), order);
    }

    pub(crate) fn phase(&self, number: u128) -> Option<Phase> {
        Some(
            self.orchestrator()
                .record(TaskId::from_u128(number))?
                .state
                .phase
                .clone(),
        )
    }

    pub(crate) fn condition(&self) -> Option<Condition> {
        let node = self.orchestrator();
        node.condition(self.sim.clock_of(node.id()), robot(0))
    }

    /// The points of the way that the first vehicle holds.
    pub(crate) fn held(&self) -> Vec<Point> {
        let node = self.orchestrator();
        node.floor(self.sim.clock_of(node.id()))
            .unwrap()
            .holders
            .remove(0)
            .way
    }

    /// Waits until the task 1 is done, without a refusal by the first vehicle.
    #[track_caller]
    pub(crate) fn finish(&mut self) {
        let is_done = self.within(120, |site| site.phase(1) == Some(Phase::Done));
        assert_eq!(self.vehicle(0).take_refusals(), [""; 0]);
        assert!(is_done, "{:?}, {:?}", self.phase(1), self.condition());
    }

    /// All messages to the first vehicle so far.
    pub(crate) fn sent(&mut self) -> &[Value] {
        let new = self
            .sim
            .hardware_mut::<ConnectedVehicle>(robot(0))
            .unwrap()
            .0
            .take_sent();
        self.sent.extend(
            new.iter()
                .map(|it| serde_json::from_slice::<Value>(&it.payload).unwrap()),
        );
        &self.sent
    }

    pub(crate) fn orders(&mut self) -> Vec<Value> {
        self.sent()
            .iter()
            .filter(|it| it["nodes"].is_array())
            .cloned()
            .collect()
    }

    /// The ids of the edges of all these orders.
    pub(crate) fn edges(&mut self) -> Vec<String> {
        let edges = self
            .orders()
            .into_iter()
            .flat_map(|order| order["edges"].as_array().unwrap().clone());
        edges
            .map(|edge| edge["edgeId"].as_str().unwrap().to_owned())
            .collect()
    }

    pub(crate) fn was_sent(&mut self, action: &str) -> bool {
        let needle = format!("\"actionType\":\"{action}\"");
        self.sent().iter().any(|it| it.to_string().contains(&needle))
    }
}
