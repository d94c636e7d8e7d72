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
/// The radius of a vehicle, and the metres between two nodes.
pub(super) const RADIUS: f64 = 0.5;
const SPACING: f64 = 3.0;
const TOLERANCE: f64 = 0.2;
const ROWS: u32 = 3;

#[derive(Clone, Debug)]
pub(super) struct Site {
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
        let map = layout(columns);
        let mut config = Config::new(NodeId::from_u128(0));
        config.witnesses = (0..scale.witnesses)
            .map(|k| NodeId::from_u128(1_000_000 + u128::from(k)))
            .collect();
        config.strategy = scale.strategy;
        let rules = random.random_bool(0.6).then(|| {
            let roadmap = map.roadmap(Some(RADIUS + TOLERANCE)).expect("a map of lanes");
            let rules = Rules::new(roadmap.roadmap().clone(), TOLERANCE).expect("a roadmap with lanes");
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
            map,
            config,
            rules,
        }
    }
}

fn point(column: u32, row: u32) -> Point {
    Point::new(f64::from(column) * SPACING, f64::from(row) * SPACING)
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

fn layout(columns: u32) -> SiteMap {
    let id = |(column, row): (u32, u32)| format!("n{column}-{row}");
    let (mut nodes, mut edges) = (Vec::new(), Vec::<Value>::new());
    for (column, row) in (0..columns).flat_map(|column| (0..ROWS + 2).map(move |row| (column, row))) {
        let (here, at) = ((column, row), point(column, row));
        nodes.push(
            json!({ "nodeId": id(here), "mapId": MAP_ID, "nodePosition": { "x": at.x(), "y": at.y() } }),
        );
        let left = (column > 0 && (1..=ROWS).contains(&row)).then(|| (column - 1, row));
        for other in left.into_iter().chain((row > 0).then(|| (column, row - 1))) {
            for [from, to] in [[here, other], [other, here]].map(|ends| ends.map(id)) {
                edges.push(json!({ "edgeId": format!("{from}>{to}"), "startNodeId": from, "endNodeId": to }));
            }
        }
    }
    let file = json!({ "layouts": [{ "nodes": nodes, "edges": edges }] }).to_string();
    SiteMap::read(Path::new("hall.lif.json"), &|_| Ok(file.clone().into_bytes())).expect("a valid layout")
}
