//! Which robots may take a lane: graphs, vehicle types and sizes.

use fleet_core::movement::{RoadmapBuilder, Rules};
use fleet_core::{Ability, Point};
use fleet_maps::{LaneLimits, SiteMap};
use serde_json::{Value, json};

use crate::{assert_noted, parse, read, text};

/// A square whose right side is of graph 1, and whose lower side has a door of 1.2 m. Both graphs have the left side.
const SQUARE: &str = "coordinate_system: cartesian_meters
levels:
  ground:
    vertices: [[0, 0, 0, a], [30, 0, 0, b], [30, 30, 0, c], [0, 30, 0, d],
      [15, 0.6, 0, ''], [15, 3, 0, ''], [15, -0.6, 0, ''], [15, -3, 0, '']]
    walls: [[4, 5, {}], [6, 7, {}]]
    lanes:
      - [0, 1, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [1, 2, {bidirectional: [4, true], graph_idx: [2, 1]}]
      - [2, 3, {bidirectional: [4, true]}]
      - [3, 0, {bidirectional: [4, true], graph_idx: [2, 0]}]
      - [3, 0, {graph_idx: [2, 1]}]
";

/// The limits of a map, for bodies with a radius of 0.2 m and a tolerance of 0.1 m.
struct Limited {
    map: SiteMap,
    rules: Rules,
    limits: LaneLimits,
}

impl Limited {
    fn of(map: SiteMap) -> Self {
        let roadmap = map.roadmap(Some(0.3)).unwrap();
        let rules = Rules::new(roadmap.roadmap().clone(), 0.1).unwrap();
        let limits = roadmap.limits(&rules);
        limits.apply(rules.clone()).unwrap();
        Limited { map, rules, limits }
    }

    fn abilities(&self) -> Vec<String> {
        self.map.abilities().iter().map(ToString::to_string).collect()
    }

    /// The lanes that lead straight from one place to another.
    fn lanes(&self, from: &str, to: &str) -> Vec<u32> {
        let (roadmap, [from, to]) = (
            self.rules.roadmap(),
            [from, to].map(|name| self.map.place(name).unwrap()),
        );
        let lanes = (0..roadmap.lane_count() as u32).filter(|number| {
            let lane = roadmap.lane(*number);
            let (a, b) = (roadmap.point(lane.from), roadmap.point(lane.to));
            from.distance(a) + a.distance(b) + b.distance(to) < from.distance(to) + 1e-6
        });
        let lanes: Vec<u32> = lanes.collect();
        assert!(!lanes.is_empty(), "no lane leads from {from:?} to {to:?}");
        lanes
    }

    /// The abilities of the robots that may take these lanes. All lanes must agree.
    fn users(&self, from: &str, to: &str) -> String {
        let users = |lane: u32| {
            let allowed = self
                .map
                .abilities()
                .iter()
                .filter(|it| self.limits.allows(lane, it));
            Vec::from_iter(allowed.map(ToString::to_string)).join(" ")
        };
        let mut all: Vec<String> = self.lanes(from, to).into_iter().map(users).collect();
        all.dedup();
        assert_eq!(all.len(), 1, "{all:?}");
        all.remove(0)
    }

    fn radius(&self, from: &str, to: &str) -> Option<f64> {
        let lanes = self.lanes(from, to).into_iter();
        lanes.filter_map(|lane| self.limits.radius(lane)).reduce(f64::min)
    }
}

fn with_site(site: &str, map: &str) -> SiteMap {
    read(&[("site.toml", site.as_bytes()), ("map", map.as_bytes())]).unwrap()
}

#[test]
fn each_graph_of_a_building_keeps_to_its_lanes() {
    let square = Limited::of(parse(SQUARE));
    assert_eq!(square.abilities(), ["graph-0", "graph-1"]);
    assert_eq!(square.users("a", "b"), "graph-0");
    assert_eq!(square.users("c", "b"), "graph-1");
    assert_eq!(square.users("c", "d"), "graph-0");
    assert_eq!(square.users("d", "a"), "graph-0 graph-1");
    assert_eq!(square.users("a", "d"), "graph-0");
    assert!(
        square
            .limits
            .allows(square.lanes("c", "b")[0], &Ability::new("lift").unwrap())
    );
}

#[test]
fn a_chosen_graph_needs_no_ability_and_keeps_its_walls() {
    let square = Limited::of(with_site("file = 'map'\ngraph = 0", SQUARE));
    assert!(square.abilities().is_empty());
    assert_eq!(square.radius("a", "b"), Some(0.5));
}

#[test]
fn walls_of_a_building_limit_the_radius() {
    let square = Limited::of(parse(SQUARE));
    assert_eq!(square.radius("a", "b"), Some(0.5));
    assert_eq!(square.radius("b", "a"), Some(0.5));
    assert_eq!(square.radius("b", "c"), None);
    let crossed = Limited::of(parse(&SQUARE.replace("[6, 7, {}]", "[5, 7, {}]")));
    assert_eq!(crossed.radius("a", "b"), Some(0.0));
    // With this many walls, the search divides them into boxes.
    let many = SQUARE.replace("[4, 5, {}], ", &"[2, 3, {}], [1, 2, {}], ".repeat(20));
    let many = Limited::of(parse(&many));
    let near = |lane: &u32| many.limits.radius(*lane) == Some(0.5);
    let door = many
        .lanes("a", "b")
        .into_iter()
        .filter(near)
        .map(|lane| many.rules.roadmap().lane(lane));
    assert!(
        door.map(|lane| many.rules.roadmap().point(lane.to).x())
            .any(|x| (x - 15.0).abs() < 1.0)
    );
}

#[test]
fn a_packed_map_keeps_its_limits_and_the_hash_has_none() {
    let square = Limited::of(parse(SQUARE));
    let unpacked = Limited::of(SiteMap::unpack(&square.map.pack()).unwrap());
    assert_eq!(unpacked.limits, square.limits);
    let plain = SQUARE
        .replace("[2, 1]", "[2, 0]")
        .replace("[[4, 5, {}], [6, 7, {}]]", "[]");
    assert_eq!(parse(&plain).hash(), square.map.hash());
}

#[test]
fn a_shifted_roadmap_gets_the_same_limits() {
    let curved = json!({"vehicleTypeId": "b", "trajectory": {"degree": 2, "knotVector": [0, 0, 0, 1, 1, 1],
        "controlPoints": [{"x": 0, "y": 0}, {"x": 3, "y": -4}, {"x": 6, "y": 0}]}});
    let curve = layout(
        [&[], &[], &[]],
        &[
            ("p", "q", json!([{"vehicleTypeId": "a"}])),
            ("p", "q", json!([curved])),
        ],
    );
    for own in [Limited::of(parse(SQUARE)), Limited::of(parse(&curve))] {
        let roadmap = own.rules.roadmap();
        let moved = |point: Point| Point::new(point.x() + 100.3, point.y() - 7.1);
        let mut builder = RoadmapBuilder::new(0.3).unwrap();
        for vertex in 0..roadmap.vertex_count() as u32 {
            builder.vertex(moved(roadmap.point(vertex))).unwrap();
        }
        for number in 0..roadmap.lane_count() as u32 {
            let (lane, bends) = (
                roadmap.lane(number),
                roadmap.bends(number).iter().copied().map(moved),
            );
            builder
                .road(lane.from, lane.to, &Vec::from_iter(bends), lane.length)
                .unwrap();
        }
        let rules = Rules::new(builder.build().unwrap(), 0.1).unwrap();
        let limits = own.map.roadmap(Some(0.3)).unwrap().limits(&rules);
        let describe_all = |rules: &Rules, limits: &LaneLimits| {
            let describe = |number: u32| {
                let lane = rules.roadmap().lane(number);
                let users = own.map.abilities().iter().map(|it| limits.allows(number, it));
                format!(
                    "{} {} {:?} {:?}",
                    lane.from,
                    lane.to,
                    Vec::from_iter(users),
                    limits.radius(number)
                )
            };
            let mut all = Vec::from_iter((0..rules.roadmap().lane_count() as u32).map(describe));
            all.sort();
            all
        };
        let expected = describe_all(&own.rules, &own.limits);
        assert!(expected.iter().any(|lane| lane.contains("[false, true]")));
        assert_eq!(describe_all(&rules, &limits), expected);
    }
}

#[test]
fn graphs_of_a_site_have_their_names() {
    let tower = Limited::of(parse(&text("tower.site.json")));
    assert_eq!(tower.abilities(), ["graph-carts", "graph-cleaners"]);
    let roadmap = tower.rules.roadmap();
    let users = |lane: u32| {
        Vec::from_iter(
            tower
                .map
                .abilities()
                .iter()
                .map(|it| tower.limits.allows(lane, it)),
        )
    };
    for place in ["door", "store"] {
        let vertex = roadmap.vertex_at(tower.map.place(place).unwrap()).unwrap();
        assert_eq!(users(roadmap.lanes_from(vertex)[0]), [true, false], "{place}");
    }
    let ride = (0..roadmap.lane_count() as u32).find(|lane| roadmap.lane(*lane).by_lift);
    assert_eq!(users(ride.unwrap()), [true, true]);
}

#[test]
fn graphs_of_geojson_and_of_several_files_count() {
    let lane = |graph: u32, from: f64, to: f64| {
        json!({"type": "Feature", "feature_type": "rmf_lane", "properties": {"graph_idx": graph},
            "geometry": {"type": "LineString", "coordinates": [[from, 1.0], [to, 1.0]]}})
    };
    let features = [lane(2, 100.0, 100.0001), lane(5, 100.0001, 100.0002)];
    let campus = json!({"type": "FeatureCollection", "features": features}).to_string();
    assert_eq!(Limited::of(parse(&campus)).abilities(), ["graph-2", "graph-5"]);

    let upper = SQUARE
        .replace("[2, 0]", "[2, 1]")
        .replace("true]}", "true], graph_idx: [2, 1]}");
    let site = "levels = [{ name = 'low', file = 'low' }, { name = 'up', file = 'up' }]";
    let files = [("site.toml", site), ("low", SQUARE), ("up", &upper)];
    let both = Limited::of(read(&files.map(|(name, text)| (name, text.as_bytes()))).unwrap());
    assert_eq!(both.users("low/a", "low/b"), "graph-0");
    assert_eq!(both.users("up/a", "up/b"), "graph-1");
}

/// A LIF layout with the nodes p, q and r, for these `types`.
fn layout(types: [&[&str]; 3], edges: &[(&str, &str, Value)]) -> String {
    let places = [("p", 0, 0), ("q", 6, 0), ("r", 6, 6)].into_iter().zip(types);
    let nodes = places.map(|((id, x, y), types)| {
        json!({"nodeId": id, "nodePosition": {"x": x, "y": y}, "vehicleTypeNodeProperties": entries(types)})
    });
    let edges = edges.iter().map(|(from, to, properties)| {
        json!({"edgeId": "e", "startNodeId": from, "endNodeId": to, "vehicleTypeEdgeProperties": properties})
    });
    json!({"layouts": [{"nodes": Value::from_iter(nodes), "edges": Value::from_iter(edges)}]}).to_string()
}

fn entries(types: &[&str]) -> Value {
    types.iter().map(|name| json!({"vehicleTypeId": name})).collect()
}

#[test]
fn a_vehicle_type_needs_the_edge_and_both_nodes() {
    let both = ["Acme.AGV", "Fork lift"];
    let closed = json!([{"vehicleTypeId": both[0], "loadRestriction": {"loaded": false, "unloaded": false}},
        {"vehicleTypeId": both[1]}]);
    let edges = [
        ("p", "q", entries(&both[..1])),
        ("q", "p", closed),
        ("q", "r", entries(&both)),
        ("r", "p", entries(&[])),
    ];
    let text = layout([&both, &both, &both[1..]], &edges);
    let plant = Limited::of(parse(&text));
    assert_eq!(plant.users("p", "q"), "vehicle-acme.agv");
    for (from, to) in [("q", "p"), ("q", "r"), ("r", "p")] {
        assert_eq!(plant.users(from, to), "vehicle-fork-lift", "{from} {to}");
    }
    assert!(
        with_site("file = 'map'\nvehicle = 'Fork lift'", &text)
            .abilities()
            .is_empty()
    );
}

#[test]
fn any_names_of_types_give_abilities() {
    let with = |types: &[&str]| {
        parse(&layout(
            [&[], &[], &[]],
            &[("p", "q", entries(types)), ("q", "r", entries(&["other"]))],
        ))
    };
    let odd = Limited::of(with(&["叉车", "小车", &"x".repeat(200), "A B", "a/b"]));
    assert_eq!(odd.abilities()[..2], ["vehicle-53c98f66", "vehicle-5c0f8f66"]);
    assert_eq!(odd.abilities().len(), 5);
    assert_noted(&odd.map, "several names give the ability vehicle-a-b");
    let names = Vec::from_iter((0..70).map(|k| k.to_string()));
    let types = Vec::from_iter(names.iter().map(String::as_str));
    let many = Limited::of(with(&types));
    assert_eq!(many.abilities().len(), 64);
    assert_noted(&many.map, "only the first 64");
}

fn plant(box_of_b: &str) -> Limited {
    Limited::of(parse(&format!(
        r#"<model version="7.0.0" name="line">
  <point name="a" positionX="0" positionY="0"><maxVehicleBoundingBox length="1000" width="1000" height="1000"/></point>
  <point name="b" positionX="4000" positionY="0"><maxVehicleBoundingBox {box_of_b} height="1000"/></point>
  <path name="ab" sourcePoint="a" destinationPoint="b" maxVelocity="1000" maxReverseVelocity="1000">
    <property name="tcs:routingCostForwardTugs" value="Infinity"/>
    <property name="tcs:routingCostReverseTugs" value="7"/>
    <property name="tcs:routingCostReverse2" value="Infinity"/>
  </path>
</model>"#
    )))
}

#[test]
fn a_plant_model_limits_groups_and_sizes() {
    let set = plant(r#"length="3000" width="1800" referenceOffsetX="0" referenceOffsetY="-100""#);
    assert_eq!(set.users("a", "b"), "group-2");
    assert_eq!(set.users("b", "a"), "group-tugs");
    assert_eq!(
        (set.radius("a", "b"), set.radius("b", "a")),
        (Some(0.8), Some(0.5))
    );
    let unset = plant(r#"length="1000" width="1000""#);
    assert_eq!((unset.radius("a", "b"), unset.radius("b", "a")), (None, None));
    assert_eq!(plant(r#"length="NaN" width="-5""#).radius("a", "b"), None);
}

#[test]
fn mutex_groups_are_read_from_each_format_and_packed_but_leave_the_hash() {
    for (name, old, new) in [
        ("tower.graph.yaml", "&plain {}", "&plain {mutex: m}"),
        ("tower.building.yaml", "graph_idx", "mutex: [1, m], graph_idx"),
        (
            "yard.geojson",
            "\"speed_limit\"",
            "\"mutex\": \"m\", \"speed_limit\"",
        ),
        (
            "tower.site.json",
            "\"anchors\": [4, 3]",
            "\"mutex\": 30, \"anchors\": [4, 3]",
        ),
        ("tower.site.json", "\"anchor\": 4", "\"mutex\": 30, \"anchor\": 4"),
    ] {
        let [plain, grouped] =
            [text(name), text(name).replace(old, new)].map(|file| Limited::of(parse(&file)));
        assert_noted(&grouped.map, "each mutex group holds one robot");
        assert_ne!(plain.limits, grouped.limits, "{name}");
        assert_eq!(plain.map.hash(), grouped.map.hash());
        assert_eq!(
            Limited::of(SiteMap::unpack(&grouped.map.pack()).unwrap()).limits,
            grouped.limits
        );
    }
}
