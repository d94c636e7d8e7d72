//! Orders are in the terms of the layout.

use fleet_core::{Body, Place, Point, Progress};
use fleet_maps::SiteMap;
use fleet_vda5050::Dialect;
use fleet_vda5050::sim::SimulatedVehicle;
use serde_json::{Value, json};

use crate::rig::{Rig, address, layout};

fn all(parts: &[Value], key: &str) -> Value {
    parts.iter().map(|part| part[key].clone()).collect()
}

#[test]
fn orders_have_the_ids_speeds_curves_and_actions_of_lif() {
    let mut rig = Rig::new(Dialect::default(), Some(layout()));
    rig.control.drive(Place::at(4.0, 10.0));
    assert_eq!(rig.finish(), Progress::Finished);
    let (nodes, edges) = (rig.released("nodes"), rig.released("edges"));
    assert_eq!(all(&nodes, "nodeId"), json!(["b", "c"]));
    assert_eq!(all(&edges, "edgeId"), json!(["curve", "slow"]));
    assert_eq!(all(&edges, "maxSpeed"), json!([null, 0.5]));
    assert_eq!(
        edges[0]["trajectory"]["controlPoints"][0]["x"], 0.0,
        "the file has the curve backwards"
    );
    assert_eq!(
        all(edges[1]["actions"].as_array().unwrap(), "actionType"),
        json!(["horn"])
    );
    assert_eq!(nodes[1]["actions"], json!([]), "only a task may pick");
    assert!((nodes[1]["nodePosition"]["theta"].as_f64().unwrap() + 1.583).abs() < 1e-3);

    rig.vehicle.take_deeds();
    rig.work(5);
    assert_eq!(rig.finish(), Progress::Finished);
    assert_eq!(
        rig.vehicle.take_deeds()[0].parameters,
        json!({ "stationType": "rack" })
    );
}

#[test]
fn a_vehicle_that_stands_just_short_of_a_station_works_at_its_node() {
    for is_cancelled in [false, true] {
        let mut rig = Rig::new(Dialect::default(), Some(layout()));
        rig.control.drive(Place::at(4.0, 4.0));
        assert_eq!(rig.finish(), Progress::Finished);
        rig.control
            .follow(Point::new(4.0, if is_cancelled { 10.0 } else { 9.8 }));
        while rig.vehicle.position().y() < 9.7 {
            rig.step();
        }
        if is_cancelled {
            rig.control.halt();
        }
        assert_eq!(rig.finish(), Progress::Finished);
        assert!(rig.vehicle.position().y() < 9.94, "{:?}", rig.vehicle.position());
        rig.vehicle.take_deeds();
        rig.work(5);
        assert_eq!(rig.finish(), Progress::Finished);
        assert_eq!(
            rig.vehicle.take_deeds()[0].parameters,
            json!({ "stationType": "rack" })
        );
    }
}

#[test]
fn a_vehicle_that_was_halted_on_an_edge_keeps_to_its_speed() {
    let mut rig = Rig::new(Dialect::default(), Some(layout()));
    rig.control.drive(Place::at(4.0, 10.0));
    rig.run(8);
    rig.control.halt();
    rig.finish();
    assert!((5.0..9.0).contains(&rig.vehicle.position().y()));
    rig.sent.clear();
    rig.control.drive(Place::at(4.0, 10.0));
    assert_eq!(rig.finish(), Progress::Finished);
    assert_eq!(all(&rig.released("edges"), "maxSpeed"), json!([0.5]));
}

#[test]
fn an_edge_of_another_type_of_vehicle_is_not_driven() {
    let mut dialect = Dialect::default();
    dialect.layout_type = Some("cart".into());
    let mut rig = Rig::new(dialect, Some(layout()));
    rig.control.drive(Place::at(4.0, 10.0));
    assert!(matches!(rig.finish(), Progress::Failed(reason) if reason.contains("closes the edge slow")));
    assert!(rig.vehicle.position().y() <= 4.0);
}

#[test]
fn orders_have_the_points_paths_and_operations_of_a_plant_model() {
    let model = r#"<model version="6.0.0" name="plant">
        <point name="P1" positionX="0" positionY="0"/><point name="P2" positionX="3000" positionY="0"/>
        <path name="P2-P1" sourcePoint="P2" destinationPoint="P1" maxVelocity="1000" maxReverseVelocity="400"/>
        <locationType name="rack"><allowedOperation name="Pick"/></locationType>
        <location name="rack-1" type="rack"><link point="P2"/></location></model>"#;
    let map = SiteMap::read("plant.xml".as_ref(), &|_| Ok(model.into())).unwrap();
    let mut rig = Rig::new(Dialect::default(), Some(map));
    rig.control.drive(Point::new(3.0, 0.0).into());
    rig.finish();
    let edge = &rig.released("edges")[0];
    assert_eq!(
        json!([
            edge["edgeId"],
            edge["startNodeId"],
            edge["endNodeId"],
            edge["maxSpeed"]
        ]),
        json!(["P2-P1", "P1", "P2", 0.4])
    );
    assert_eq!(edge["orientation"], std::f64::consts::PI);
    rig.work(5);
    rig.finish();
    assert_eq!(rig.vehicle.take_deeds()[0].kind, "Pick");
}

/// A line of nodes, one each metre.
fn line() -> SiteMap {
    let node =
        |k: u32| json!({ "nodeId": format!("n{k}"), "mapId": "hall", "nodePosition": { "x": k, "y": 0 } });
    let edge = |k: u32| json!({ "edgeId": format!("e{k}"), "startNodeId": format!("n{k}"), "endNodeId": format!("n{}", k + 1) });
    crate::site::read(
        &json!({ "nodes": Value::from_iter((0..=60).map(node)), "edges": Value::from_iter((0..60).map(edge)) }),
    )
}

#[test]
fn the_base_follows_the_factsheet_and_a_request() {
    let base = |factsheet: Value, asks: bool| {
        let mut rig = Rig::new(Dialect::default(), Some(line()));
        let factsheet = factsheet.to_string();
        rig.control
            .handle_message(rig.now, "uagv/v2/acme/a1/factsheet", factsheet.as_bytes(), true);
        rig.asks_for_base = asks;
        rig.control.drive(Place::at(60.0, 0.0));
        rig.run(1);
        rig.released("edges").len()
    };
    let physical =
        |braking: f64| json!({ "physicalParameters": { "speedMax": 1.0, "decelerationMax": braking } });
    assert_eq!(base(physical(1.0), false), 7, "twice three seconds");
    assert_eq!(
        base(physical(0.1), false),
        13,
        "twice five metres to brake and one second"
    );
    assert!((13..=17).contains(&base(physical(1.0), true)));
    let mut few = physical(1.0);
    few["protocolLimits"] = json!({ "maxArrayLens": { "order.edges": 2 } });
    assert_eq!(base(few, false), 3, "two, and one for the edge that it has left");
}

#[test]
fn no_message_has_an_edge_twice() {
    let model = r#"<model version="6.0.0" name="plant">
        <point name="P1" positionX="0" positionY="0"/><point name="P2" positionX="3000" positionY="0"/>
        <path name="both" sourcePoint="P1" destinationPoint="P2" maxVelocity="1000" maxReverseVelocity="1000"/></model>"#;
    let map = SiteMap::read("plant.xml".as_ref(), &|_| Ok(model.into())).unwrap();
    let mut rig = Rig::new(Dialect::default(), Some(map.clone()));
    rig.vehicle = rig.vehicle.with_layout(map).with_quirks(crate::site::strict());
    rig.control.follow(Point::new(3.0, 0.0));
    rig.control.extend(Point::default());
    assert_eq!(rig.finish(), Progress::Finished);
    assert_eq!(all(&rig.released("nodes"), "nodeId"), json!(["P2", "P1"]));
    assert_eq!(rig.vehicle.take_refusals(), [""; 0]);
}

#[test]
fn a_curve_is_one_lane_and_one_edge_also_after_a_halt_within_it() {
    let (map, mut rig) = (layout(), Rig::new(Dialect::default(), Some(layout())));
    let whole = map.roadmap_of_whole_edges(Some(0.05)).unwrap();
    assert_eq!(
        (whole.roadmap().vertex_count(), whole.roadmap().lane_count()),
        (3, 2)
    );
    let packed = SiteMap::unpack(&map.pack()).unwrap();
    assert_eq!(
        packed
            .roadmap_of_whole_edges(Some(0.05))
            .unwrap()
            .roadmap()
            .vertex_count(),
        3
    );
    let curve = &map.track().edges[0].curve;
    let middle = curve.len() / 2;
    rig.vehicle = SimulatedVehicle::new(address(), Dialect::default(), "hall", curve[middle]);
    rig.run(1);
    rig.control.follow(curve[middle + 1]);
    for point in curve[middle + 2..].iter().chain([&Point::new(4.0, 4.0)]) {
        rig.control.extend(*point);
    }
    assert_eq!(rig.finish(), Progress::Finished);
    assert_eq!(all(&rig.released("edges"), "edgeId"), json!(["curve"]));
    assert!(!rig.control.has_left_layout());
}

#[test]
fn a_granted_way_is_blocked_at_an_edge_of_another_type() {
    let mut dialect = Dialect::default();
    dialect.layout_type = Some("cart".into());
    let (map, mut rig) = (layout(), Rig::new(dialect, Some(layout())));
    let mut way = map.track().edges[0]
        .curve
        .iter()
        .copied()
        .chain([4.0, 10.0].map(|y| Point::new(4.0, y)));
    rig.control.follow(way.next().unwrap());
    way.for_each(|point| assert!(rig.control.extend(point)));
    assert!(matches!(rig.finish(), Progress::Blocked(reason) if reason.contains("closes the edge slow")));
    assert_eq!(rig.vehicle.position(), Point::new(4.0, 4.0));
}
