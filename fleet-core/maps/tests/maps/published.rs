//! Published maps, read once by the crate and once by a few lines here that fit only these files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::{Place, Travel};
use fleet_maps::SiteMap;
use serde_json::Value;

use crate::reference::{Cell, clear_of, lengths, steps};
use crate::{assert_near, left_out, parse};

pub(crate) fn data(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("FLEET_DATA").map(|folder| Path::new(&folder).join(name));
    let path = path.and_then(|path| path.canonicalize().ok());
    if path.is_none() {
        left_out::say(&format!("FLEET_DATA names no folder with {name}"));
    }
    path
}

/// The cells of the picture beside `yaml` whose darkness, from 0 to 1, is `wanted`.
fn pixels(yaml: &Path, (width, height): Cell, wanted: impl Fn(f64) -> bool) -> BTreeSet<Cell> {
    let bytes = fs::read(yaml.with_extension("pgm")).unwrap();
    let pixels = bytes[bytes.len() - (width * height) as usize..].iter().zip(0..);
    pixels
        .filter(|(grey, _)| wanted(1.0 - f64::from(**grey) / 255.0))
        .map(|(_, k)| (k % width, height - 1 - k / width))
        .collect()
}

fn compare_cells(map: &SiteMap, free: &BTreeSet<Cell>, (size, origin): (f64, f64), diagonal: bool) {
    let metres = |count: i32| origin + (f64::from(count) + 0.5) * size;
    let place = |(x, y): Cell| Place::at(metres(x), metres(y));
    let start = *free.iter().nth(free.len() / 5).unwrap();
    let right = lengths(start, |cell| steps(free, *cell, diagonal));
    assert!(right.len() > free.len() / 2);
    let mut travel = map.travel();
    for end in free.iter().step_by(free.len() / 200) {
        assert_near(
            travel.distance(place(start), place(*end)),
            right.get(end).map(|cells| cells * size),
        );
    }
}

#[test]
fn nav2_occupancy_maps() {
    for (name, size, origin) in [("depot", (604, 307), 0.0), ("tb3_sandbox", (384, 384), -10.0)] {
        let Some(path) = data(&format!("maps/nav2/{name}.yaml")) else {
            return;
        };
        let walls = pixels(&path, size, |dark| dark > 0.65);
        let free = clear_of(pixels(&path, size, |dark| dark < 0.196), &walls, 0.22 / 0.05);
        compare_cells(&SiteMap::open(&path).unwrap(), &free, (0.05, origin), true);
        if name == "depot" {
            let mask = path.with_file_name("depot_keepout.yaml");
            let map = parse(&format!("file = {path:?}\nkeep_out = {mask:?}"));
            compare_cells(
                &map,
                &(&free - &pixels(&mask, size, |dark| dark > 0.65)),
                (0.05, origin),
                true,
            );
        }
    }
}

#[test]
fn movingai_maps() {
    for name in [
        "den312d",
        "maze-32-32-4",
        "random-64-64-20",
        "warehouse-10-20-10-2-1",
    ] {
        let Some(path) = data(&format!("movingai/{name}.map")) else {
            return;
        };
        let text = fs::read_to_string(&path).unwrap();
        let rows = text.lines().rev().zip(0..);
        let free = rows.flat_map(|(row, y)| row.match_indices('.').map(move |(x, _)| (x as i32, y)));
        compare_cells(&SiteMap::open(&path).unwrap(), &free.collect(), (1.0, 0.0), false);
    }
}

/// Compares all pairs of `named` nodes, which are given with their names on the map.
fn compare_lanes(
    path: &Path,
    nodes: &BTreeMap<String, [f64; 2]>,
    edges: &[[String; 2]],
    named: &[(String, String)],
) {
    let map = SiteMap::open(path).unwrap();
    let mut travel = map.travel();
    assert!(named.len() >= 3);
    for (from, name) in named {
        let start = map.place(name).unwrap();
        let point = map.locate(start).point;
        assert_near(Some(apart([point.x(), point.y()], nodes[from])), Some(0.0));
        let right = lengths(from, |at| {
            edges
                .iter()
                .filter(|[a, _]| a == *at)
                .map(|[a, b]| (b, apart(nodes[a], nodes[b])))
                .collect()
        });
        for (to, name) in named {
            assert_near(
                travel.distance(start.into(), map.place(name).unwrap().into()),
                right.get(to).copied(),
            );
        }
    }
}

fn apart(a: [f64; 2], b: [f64; 2]) -> f64 {
    (a[0] - b[0]).hypot(a[1] - b[1])
}

fn list(path: &Path, key: &str) -> Vec<Value> {
    let json: Value = serde_json::from_slice(&fs::read(path).unwrap()).unwrap();
    json[key].as_array().unwrap().clone()
}

#[test]
fn nav2_route_graphs() {
    for name in ["depot_graph", "sample_graph"] {
        let Some(path) = data(&format!("maps/nav2/{name}.geojson")) else {
            return;
        };
        let (mut nodes, mut edges) = (BTreeMap::new(), Vec::new());
        for feature in list(&path, "features") {
            let property = |key: &str| feature["properties"][key].to_string();
            match serde_json::from_value(feature["geometry"]["coordinates"].clone()) {
                Ok(point) => drop(nodes.insert(property("id"), point)),
                Err(_) => edges.push(["startid", "endid"].map(property)),
            }
        }
        let named: Vec<_> = nodes.keys().map(|id| (id.clone(), id.clone())).collect();
        compare_lanes(&path, &nodes, &edges, &named);
    }
}

#[test]
fn a_lif_layout() {
    let Some(path) = data("maps/lif/example.lif.json") else {
        return;
    };
    let layouts = list(&path, "layouts");
    let all = |key: &'static str| {
        layouts
            .iter()
            .flat_map(move |layout| layout[key].as_array().unwrap())
    };
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let nodes: BTreeMap<_, _> = all("nodes")
        .map(|node| {
            (
                text(&node["nodeId"]),
                ["x", "y"].map(|axis| node["nodePosition"][axis].as_f64().unwrap()),
            )
        })
        .collect();
    let edges: Vec<_> = all("edges")
        .map(|edge| ["startNodeId", "endNodeId"].map(|key| text(&edge[key])))
        .collect();
    let stations = all("stations").map(|station| {
        (
            text(&station["interactionNodeIds"][0]),
            text(&station["stationId"]),
        )
    });
    let named: Vec<_> = nodes
        .keys()
        .map(|id| (id.clone(), id.clone()))
        .chain(stations)
        .collect();
    compare_lanes(&path, &nodes, &edges, &named);
}

#[test]
fn an_open_rmf_building() {
    let Some(path) = data("maps/rmf/office.building.yaml") else {
        return;
    };
    let text = fs::read_to_string(&path)
        .unwrap()
        .replace(['[', ']', '}', '"'], "");
    let rows = |key: &str| -> Vec<Vec<String>> {
        let lines = text.split(&format!("\n    {key}:\n")).nth(1).unwrap().lines();
        lines
            .map_while(|line| line.strip_prefix("      - "))
            .map(|row| row.split(", ").map(str::to_owned).collect())
            .collect()
    };
    let number = |word: &String| word.parse::<f64>().unwrap();
    let vertices: BTreeMap<String, Vec<String>> =
        (0..).map(|k| k.to_string()).zip(rows("vertices")).collect();
    let pixel = |id: &String| [number(&vertices[id][0]), -number(&vertices[id][1])];
    let scale = rows("measurements")
        .iter()
        .map(|row| number(&row[3]) / apart(pixel(&row[0]), pixel(&row[1])))
        .sum::<f64>()
        / 3.0;
    let mut edges = Vec::new();
    for lane in rows("lanes") {
        edges.push([lane[0].clone(), lane[1].clone()]);
        edges.extend((lane[3] == "true").then(|| [lane[1].clone(), lane[0].clone()]));
    }
    let nodes = vertices
        .keys()
        .map(|id| (id.clone(), pixel(id).map(|pixels| pixels * scale)))
        .collect();
    let on_lanes = vertices
        .iter()
        .filter(|(id, row)| !row[3].is_empty() && edges.as_flattened().contains(id));
    let named: Vec<_> = on_lanes.map(|(id, row)| (id.clone(), row[3].clone())).collect();
    compare_lanes(&path, &nodes, &edges, &named);
}
