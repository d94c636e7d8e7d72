//! The site of a storm: a LIF layout of crossing lanes with stations beside them, and its deliveries.

use std::path::Path;

use fleet_core::movement::Rules;
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::Scale;
use fleet_core::{Action, Config, Load, NodeId, Point, Stop, Task, TaskId, TaskSpec};
use fleet_maps::SiteMap;
use rand::RngExt;
use serde_json::{Value, json};

pub(super) type Random = rand::rngs::Xoshiro256PlusPlus;

pub(super) const MAP_ID: &str = "hall";
/// The `vehicleTypeId` of all vehicles.
pub(super) const TYPE: &str = "truck";
/// The radius of a vehicle, and the metres between two columns.
pub(super) const RADIUS: f64 = 0.5;
const SPACING: f64 = 3.0;
const TOLERANCE: f64 = 0.2;
const ROWS: u32 = 3;
/// Where the rows are, with those of the stations. Without whole edges, traffic control would cut the longer lanes.
const ROW_AT: [f64; ROWS as usize + 2] = [0.0, 2.0, 7.0, 10.0, 12.0];

#[derive(Clone, Debug)]
pub(super) struct Site {
    pub(super) lif: String,
    pub(super) map: SiteMap,
    pub(super) config: Config,
    /// Without them, the fleet has a zone for one vehicle instead.
    pub(super) rules: Option<Rules>,
    pub(super) starts: Vec<Point>,
    pub(super) tasks: Vec<Task>,
}

impl Site {
    pub(super) fn draw(scale: Scale, random: &mut Random) -> Self {
        let columns = scale.robots.max(4);
        let has_traffic_control = random.random_bool(0.6);
        let lif = layout(columns, has_traffic_control);
        let map = SiteMap::read(Path::new("hall.lif.json"), &|_| Ok(lif.clone().into_bytes()))
            .expect("a valid layout");
        let mut config = Config::new(NodeId::from_u128(0));
        config.witnesses = (0..scale.witnesses)
            .map(|k| NodeId::from_u128(1_000_000 + u128::from(k)))
            .collect();
        config.strategy = scale.strategy;
        let rules = has_traffic_control.then(|| {
            let roadmap = map
                .roadmap_of_whole_edges(Some(RADIUS + TOLERANCE))
                .expect("a map of lanes");
            let rules = Rules::new(roadmap.roadmap().clone(), TOLERANCE).expect("a roadmap with lanes");
            let rules = roadmap
                .limits(&rules)
                .apply(rules)
                .expect("the limits of that roadmap");
            rules.with_robots(scale.robots as usize)
        });
        if rules.is_none() {
            let mut zone = Resource::new("crossing", Kind::Zone);
            zone.regions
                .push(Region::between(point(1, 2), point(2, 2)).grown(1.0));
            config.resources.push(zone);
        }
        let tasks = (0..scale.tasks).map(|number| {
            let [from, to] = [0, ROWS + 1].map(|row| point(random.random_range(0..columns), row));
            delivery(number, if random.random() { [from, to] } else { [to, from] })
        });
        Site {
            tasks: tasks.collect(),
            starts: (0..scale.robots).map(|column| point(column, 1)).collect(),
            lif,
            map,
            config,
            rules,
        }
    }
}

fn point(column: u32, row: u32) -> Point {
    Point::new(f64::from(column) * SPACING, ROW_AT[row as usize])
}

/// Its actions name the pallet, so that the judge can follow it.
fn delivery(number: u32, places: [Point; 2]) -> Task {
    let load = |amount| Load::new(&[amount]).expect("a load");
    let stops = vec![
        Stop::at(places[0].into()).loading(load(1.0)),
        Stop::at(places[1].into()).loading(load(-1.0)),
    ];
    let mut task = Task::new(TaskSpec::new(TaskId::from_u128(u128::from(number) + 1), stops));
    for (stop, name) in ["pick", "drop"].into_iter().enumerate() {
        let action = Action::new(name).and_then(|action| action.with("pallet", i64::from(number)));
        task = task.and_then(|task| task.with_action(stop, action?));
    }
    task.expect("a valid task")
}

/// The second column has required actions. If it `has_limits`, the third has a lane for another type, and the first one for empty vehicles.
fn layout(columns: u32, has_limits: bool) -> String {
    let id = |(column, row): (u32, u32)| format!("n{column}-{row}");
    let required = |kind: &str, is_here: bool| {
        let parameters = [json!({ "key": "duration", "value": 0.2 })];
        let action = json!({ "actionType": kind, "requirementType": "REQUIRED", "blockingType": "SOFT", "actionParameters": parameters });
        json!([{ "vehicleTypeId": TYPE, "actions": Vec::from_iter(is_here.then_some(action)) }])
    };
    let (mut nodes, mut edges) = (Vec::new(), Vec::<Value>::new());
    for (column, row) in (0..columns).flat_map(|column| (0..ROWS + 2).map(move |row| (column, row))) {
        let (here, at) = ((column, row), point(column, row));
        let (position, rules) = (
            json!({ "x": at.x(), "y": at.y() }),
            required("door", here == (1, 2)),
        );
        nodes.push(json!({ "nodeId": id(here), "mapId": MAP_ID, "nodePosition": position, "vehicleTypeNodeProperties": rules }));
        let left = (column > 0 && (1..=ROWS).contains(&row)).then(|| (column - 1, row));
        for other in left.into_iter().chain((row > 0).then(|| (column, row - 1))) {
            let mut rules = required("horn", [other, here] == [(1, 2), (1, 3)]);
            match [other, here] {
                [(2, 1), (2, 2)] if has_limits => rules[0]["vehicleTypeId"] = json!("cart"),
                [(0, 1), (0, 2)] if has_limits => {
                    rules[0]["loadRestriction"] = json!({ "unloaded": true, "loaded": false })
                }
                _ => {}
            }
            for [from, to] in [[here, other], [other, here]].map(|ends| ends.map(id)) {
                let id = format!("{from}>{to}");
                edges.push(json!({ "edgeId": id, "startNodeId": from, "endNodeId": to, "vehicleTypeEdgeProperties": rules }));
            }
        }
    }
    json!({ "layouts": [{ "nodes": nodes, "edges": edges }] }).to_string()
}
