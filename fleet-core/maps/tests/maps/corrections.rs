//! Where the corrected reading of a map differs from that of earlier builds, and the notes on keys that are not obeyed.

use fleet_core::{Place, Point, Travel};
use fleet_maps::SiteMap;
use serde_json::{Value, json};

use crate::{assert_noted, between, parse, read, text};

/// The corrected reading and the earlier one.
fn readings(map: &str) -> [SiteMap; 2] {
    ["corrected", "earlier"].map(|reading| {
        let site = format!("file = 'map'\nreading = '{reading}'");
        let picture = b"P5 3 1 255\n\xfe\xcd\xfe";
        read(&[
            ("site", site.as_bytes()),
            ("map", map.as_bytes()),
            ("hall.pgm", picture),
        ])
        .unwrap()
    })
}

#[test]
fn no_way_leads_over_unexplored_floor_in_silence() {
    let saved = text("hall.yaml").replace("0.196", "0.25");
    let across = |map: &SiteMap| {
        map.travel()
            .distance(Place::at(-4.75, -2.75), Place::at(-3.75, -2.75))
    };
    let maps = readings(&saved);
    assert_eq!(maps.each_ref().map(across), [None, Some(1.0)]);
    assert_noted(
        &maps[0],
        "1 cells have the grey of unexplored floor (205), so no way",
    );
    assert_noted(&maps[1], "set `free_thresh: 0.196`");
    assert_noted(
        &readings(&saved.replace("trinary", "scale"))[0],
        "ways lead over them",
    );
    assert!(readings(&text("hall.yaml"))[0].remarks().is_empty());
}

#[test]
fn levels_keep_the_order_of_their_file() {
    let building = r#"{"vertices": [[0, 0, 0], [5, 0, 0]], "lanes": [[0, 1]]}"#;
    for level in [building, &building.replace(", 0]", "]").replace("[5]", "[5, 0]")] {
        let table = level.replace(':', " =");
        for file in [
            format!("coordinate_system: cartesian_meters\nlevels:\n  L1: {level}\n  B1: {level}"),
            format!(
                r#"{{"coordinate_system": "cartesian_meters", "levels": {{"L1": {level}, "B1": {level}}}}}"#
            ),
            format!("coordinate_system = 'cartesian_meters'\n[levels]\nL1 = {table}\nB1 = {table}"),
        ] {
            let maps = readings(&file);
            let first = maps.each_ref().map(|map| map.locate(Point::new(5.0, 0.0)).level);
            assert_eq!(first, [Some("L1"), Some("B1")], "{file}");
        }
    }
}

#[test]
fn a_lift_serves_the_levels_where_it_has_doors_within_its_range() {
    let level = |(name, elevation)| {
        format!(
            "  {name}: {{elevation: {elevation}, vertices: [[0, 0, 0, ''], [5, 0, 0, {name}]], lanes: [[0, 1, {{bidirectional: [4, true]}}]]}}\n"
        )
    };
    let levels = [("ground", 0), ("roof", 4), ("cellar", -4)].map(level).concat();
    let all = "level_doors: {ground: [a], roof: [a], cellar: [a]}";
    for (lift, reached) in [
        (all.to_owned(), [true, true]),
        ("level_doors: {}".to_owned(), [false, false]),
        (all.replace("roof: [a]", "roof: []"), [false, true]),
        (format!("{all}, highest_floor: ground"), [false, true]),
        (
            format!("{all}, lowest_floor: ground, highest_floor: ''"),
            [true, false],
        ),
    ] {
        let maps = readings(&format!(
            "coordinate_system: cartesian_meters\nlevels:\n{levels}lifts:\n  A: {{x: 0, y: 0, width: 2, depth: 2, {lift}}}"
        ));
        let reaches = |map: &SiteMap| ["roof", "cellar"].map(|to| between(map, "ground", to) == Some(30.0));
        assert_eq!(maps.each_ref().map(reaches), [reached, [true; 2]], "{lift}");
        if reached != [true; 2] {
            assert_noted(&maps[0], "lifts.A: lanes lead into the lift on");
        }
    }
}

/// LIF with an edge of 5 m from node 1 to node 2.
fn lif(name: &str, stations: Value, mut edge: Value) -> String {
    let node = |id, name, x| json!({ "nodeId": id, "nodeName": name, "nodePosition": { "x": x, "y": 0 } });
    edge["vehicleTypeId"] = "v".into();
    let edges = json!([{ "startNodeId": "1", "endNodeId": "2", "vehicleTypeEdgeProperties": [edge] }]);
    json!({ "layouts": [{ "nodes": [node("1", name, 0), node("2", "", 5)], "edges": edges, "stations": stations }] }).to_string()
}

#[test]
fn an_id_wins_over_a_name_and_every_node_keeps_one() {
    let station = |id, name| json!([{ "stationId": id, "stationName": name, "interactionNodeIds": ["1"] }]);
    let [map, earlier] = readings(&lif("", station("2", ""), json!({})));
    assert_eq!(between(&map, "2", "node/2"), Some(5.0));
    assert_noted(&map, "are called: node/2");
    assert!(earlier.place("node/2").is_err());
    for (file, from, to, metres) in [
        (lif("2", json!([]), json!({})), "1", "2", 5.0),
        (lif("", station("s", "2"), json!({})), "1", "2", 5.0),
        (
            text("ring.geojson").replace("\"id\": 8", "\"id\": 8, \"name\": \"7\""),
            "8",
            "7",
            8.0,
        ),
        (
            r#"{"vertices": [{"x": 0, "y": 0, "name": "1"}, [2, 0]], "edges": [{"from": 0, "to": 1}]}"#
                .into(),
            "0",
            "1",
            2.0,
        ),
    ] {
        let [map, earlier] = readings(&file);
        assert_eq!(between(&map, from, to), Some(metres));
        assert_noted(&map, "these names mean");
        assert_ne!(map.hash(), earlier.hash());
    }
}

#[test]
fn keys_that_may_limit_robots_are_obeyed_or_named() {
    let edge = |properties| lif("", json!([]), properties);
    let closed = parse(&edge(
        json!({ "loadRestriction": { "loaded": false, "unloaded": false } }),
    ));
    assert_eq!(between(&closed, "1", "2"), None);
    for (file, note) in [
        (
            edge(json!({ "maxHeight": 2, "reentryAllowed": false })),
            "keys: maxHeight, reentryAllowed",
        ),
        (edge(json!({ "maxSpeed": 0 })), "`maxSpeed` of 0"),
        (
            text("ring.geojson").replace("\"startid\"", "\"closed\": true, \"startid\""),
            "closed",
        ),
        (
            text("tower.graph.yaml").replace("&plain {}", "&plain {door_name: d}"),
            "keys: door_name",
        ),
        (
            text("tower.building.yaml").replace(
                "graph_idx",
                "speed_limit: [3, 0], orientation: [1, forward], graph_idx",
            ),
            "keys: orientation",
        ),
        (
            text("roads.json").replacen('{', "{\"units\": \"mm\", ", 1),
            "keys: units",
        ),
    ] {
        assert_noted(&parse(&file), note);
    }
}
