//! Plant models of openTCS, and the sites and GeoJSON of Open-RMF.

use std::f64::consts::FRAC_PI_2;

use fleet_core::Point;
use fleet_maps::{Format, SiteMap};

use crate::published::data;
use crate::{assert_near, assert_noted, between, parse, read, text};

#[test]
fn a_plant_model_has_directions_locks_and_locations() {
    let model = text("plant.xml");
    let ways = |map: &SiteMap| [("a", "c"), ("c", "R&D"), ("b", "a")].map(|(a, b)| between(map, a, b));
    let map = parse(&model);
    assert_eq!(
        (map.format(), ways(&map)),
        (Format::PlantModel, [Some(7.5), Some(3.0), None])
    );
    let b = map.locate(map.place("b").unwrap());
    assert_eq!(
        (b.point, b.name, b.heading),
        (Point::new(4.0, 0.0), Some("R&D"), Some(FRAC_PI_2))
    );
    assert_noted(&map, "locked, so no robot takes them: ca");
    assert_noted(&map, "as resources: crossing");
    assert_eq!(ways(&parse(&model.replace("true", "false")))[2], Some(8.0));
    assert_eq!(ways(&parse(&model.replace("900", "0")))[..2], [None, Some(3.0)]);
    assert!(parse(&model.replace("false", "true")).place("R&D").is_err());
    let older = model
        .replace("positionX", "xPosition")
        .replace("positionY", "yPosition");
    assert_eq!(parse(&older).hash(), map.hash());
}

#[test]
fn a_site_of_open_rmf_has_graphs_one_way_lanes_and_lifts() {
    let site = text("tower.site.json");
    let map = parse(&site);
    // The cabin's centre is at (10, 2).
    assert_near(between(&map, "door", "store"), Some(10.0 + 6.0 + 20.0 + 2.0));
    assert_near(between(&map, "store", "door"), None);
    assert_eq!(map.locate(Point::new(0.0, -4.0)).level, Some("ground"));
    assert_noted(&map, "these keys: speed_limit");
    let doorless = parse(&site.replace("[9, 10]", "[9]"));
    assert_near(between(&doorless, "door", "store"), None);
    assert_noted(&doorless, "on attic, but it has no door");
    let cleaners = parse("file = 'tower.site.json'\ngraph = 'cleaners'");
    assert_noted(&cleaners, "left out: door, store");
}

#[test]
fn geojson_of_open_rmf_is_in_degrees() {
    let map = parse(&text("yard.geojson"));
    // A thousandth of a degree of the equator.
    assert_near(between(&map, "gate", "shed"), Some(111.319_491));
    assert_near(between(&map, "shed", "gate"), None);
    assert_noted(&map, "these keys: speed_limit");
    let both_ways = parse(&text("yard.geojson").replace("false", "true"));
    assert!(between(&both_ways, "shed", "gate").is_some());
}

#[test]
fn a_route_graph_with_an_edge_of_open_rmf_stays_a_route_graph() {
    let node = |id, x| {
        format!(
            r#"{{"properties": {{"id": {id}}}, "geometry": {{"type": "Point", "coordinates": [{x}, 0]}}}}"#
        )
    };
    let edge = r#"{"properties": {"startid": 1, "endid": 2, "rmf_type": "rmf_lane"}, "geometry": {"type": "LineString"}}"#;
    let features = [node(1, 0), node(2, 5), edge.to_owned()].join(",");
    let map = parse(&format!(
        r#"{{"type": "FeatureCollection", "features": [{features}]}}"#
    ));
    assert_near(between(&map, "1", "2"), Some(5.0));
}

#[test]
fn mistakes_and_other_formats_are_named() {
    let changed = |name, old, new: &str| text(name).replace(old, new);
    for (content, cause) in [
        (
            changed("plant.xml", "</model>", ""),
            "openTCS plant model is broken XML",
        ),
        (
            changed("plant.xml", "<model", "<!DOCTYPE m [<!ENTITY e 'x'>]><model"),
            "DOCTYPE",
        ),
        (changed("plant.xml", "&amp;", "&e;"), "line 9"),
        (
            changed("plant.xml", "sourcePoint=\"a", "sourcePoint=\"z"),
            "path 'ab'.sourcePoint",
        ),
        (
            changed("tower.site.json", "[3, 8]", "[3, 5]"),
            "lanes.14.anchors: must be on one level",
        ),
        (
            changed("tower.site.json", "Disable", "Closed"),
            "lanes.13.reverse",
        ),
        (
            changed("tower.site.json", "store", &"s".repeat(300)),
            "the name of a location",
        ),
        (
            changed("yard.geojson", "0.001", "500"),
            "a longitude and a latitude",
        ),
        ("<?xml version='1.0'?><osm/>".into(), "Lanelet2"),
        ("<sdf><model/></sdf>".into(), "Gazebo"),
        ("(\n format_version: \"0.1\",\n)".into(), ".site.ron"),
        ("  0\r\nSECTION\r\n  2".into(), "DXF"),
        ("{\"orderId\": 1, \"nodes\": []}".into(), "VDA 5050"),
    ] {
        let error = read(&[("map", content.as_bytes())]).expect_err(cause).to_string();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn published_plants_are_read() {
    let open = |name| data(name).map(|path| SiteMap::open(path).unwrap());
    let Some(site) = open("maps/rmf/office.site.json") else {
        return;
    };
    let building = open("maps/rmf/office.building.yaml").unwrap();
    for (from, to) in [
        ("pantry", "coe"),
        ("lounge", "supplies"),
        ("hardware_2", "tinyRobot1_charger"),
    ] {
        let [a, b] = [&site, &building].map(|map| between(map, from, to).unwrap());
        assert!((a - b).abs() < 0.01 * b, "{from} to {to}: {a} and {b}");
    }
    let demo = open("maps/opentcs/Demo-01.xml").unwrap();
    assert_near(between(&demo, "Point-0001", "Point-0002"), Some(4.383));
    let older = open("maps/opentcs/PlantModelV004.sample.xml").unwrap();
    assert_near(between(&older, "Point-0001", "Point-0002"), Some(7.071));
    assert_near(between(&older, "Location-0001", "Point-0014"), None);
}
