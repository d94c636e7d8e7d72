//! The rules that the table `[traffic]` gives on a map.

use std::path::Path;

use fleet_core::Point;
use fleet_core::movement::Rules;
use fleet_maps::{SiteMap, SiteRoadmap};
use fleet_site::settings::{Settings, SettingsFile};
use fleet_site::traffic::{SiteRules, TrafficTable};

fn rules(map: &SiteMap) -> SiteRules {
    toml::from_str::<TrafficTable>("").unwrap().rules(map).unwrap()
}

fn sample(name: &str) -> SiteMap {
    SiteMap::open(
        Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../maps/tests/data")
            .join(name),
    )
    .unwrap()
}

#[test]
fn an_empty_table_accepts_each_stop_with_room() {
    let rules = rules(&sample("hall.yaml"));
    let (open, mut far) = (rules.rules(), 0);
    for stop in (0..20).flat_map(|x| (0..10).map(move |y| (x, y))) {
        let stop = Point::new(-4.0 + 0.1 * f64::from(stop.0), -2.0 + 0.1 * f64::from(stop.1));
        assert_eq!(rules.check_stop(stop.into()), Ok(()), "{stop:?}");
        let vertex = open.vertex_for(stop).unwrap();
        far += usize::from(open.roadmap().point(vertex).distance(stop) > 0.5);
    }
    assert!(far > 0, "all stops are within reach of a vertex");
    let refusal = rules.check_stop(Point::new(-4.99, -2.99).into()).unwrap_err();
    assert!(
        refusal.contains("no robot gets there over open floor"),
        "{refusal}"
    );
}

#[test]
fn the_rules_have_the_graphs_of_the_map() {
    let site = rules(&sample("tower.site.json"));
    let has_graphs = |rules: &Rules| format!("{rules:?}").contains("graph-cleaners");
    let plain = Rules::new(site.rules().roadmap().clone(), 0.25).unwrap();
    assert!(has_graphs(site.rules()) && !has_graphs(&plain));
    assert!(has_graphs(&site.limit(plain).unwrap()));
}

#[test]
fn the_roadmap_of_an_occupancy_map_is_made_for_the_stated_room() {
    let settings = |text: &str| Settings::of(SettingsFile::parse(&format!("traffic.radius = 0.25\n{text}"))?);
    for (map, text, room) in [
        ("hall.yaml", "", 0.5),
        ("hall.yaml", "robot.pose_error = 0.05", 0.6),
        ("hall.yaml", "traffic.roadmap_pose_error = 0.05", 0.6),
        (
            "hall.yaml",
            "robot.pose_error = 0.05\ntraffic.roadmap_pose_error = 0",
            0.5,
        ),
        ("hall.yaml", "robot.radius = 0.4", 0.65),
        ("hall.yaml", "robot.radius = 0.1", 0.5),
        ("hall.yaml", "robot = { id = 'truck', radius = 0.4 }", 0.5),
        ("hall.yaml", "robot = { id = 'truck', pose_error = 0.1 }", 0.5),
        (
            "hall.yaml",
            "robot.radius = 0.9\ntraffic.reach = 0.01\nchargers = [[-4.25, 0.25]]",
            0.5,
        ),
        ("tower.site.json", "robot.pose_error = 0.05", 0.5),
    ] {
        let site = settings(text)
            .unwrap()
            .traffic_rules(Some(&sample(map)))
            .unwrap()
            .unwrap();
        assert_eq!(
            (site.rules().roadmap().radius(), site.rules().body_radius()),
            (room, 0.25),
            "{text}"
        );
    }
    for key in [
        "traffic.roadmap_radius",
        "traffic.roadmap_pose_error",
        "robot.pose_error",
    ] {
        let refusal = settings(&format!("{key} = -1")).unwrap_err().to_string();
        assert!(refusal.starts_with(key), "{refusal}");
    }
}

#[test]
fn lanes_lead_through_the_stations_of_a_grid_but_not_through_its_lifts() {
    let site = "lifts = [['below', 'above']]
        levels = [{ name = 'a', file = 'm.map' }, { name = 'b', file = 'm.map' }]
        places.pack = { x = 2.5, y = 2.5 }
        places.below = { x = 6.5, y = 2.5 }
        places.above = { x = 6.5, y = 2.5, level = 'b' }";
    let grid = format!("type octile\nheight 5\nwidth 9\nmap\n{}", ".........\n".repeat(5));
    let files = |path: &Path| {
        Ok(Vec::from(if path.ends_with("m.map") {
            grid.as_str()
        } else {
            site
        }))
    };
    let map = SiteMap::read(Path::new("site.toml"), &files).unwrap();
    let table = toml::from_str::<TrafficTable>("radius = 0.2").unwrap();
    let lanes = |site: &SiteRoadmap| {
        ["pack", "below"].map(|name| site.roadmap().lanes_from(site.vertex_of(name).unwrap()).len())
    };
    // The second lane of a lift is its ride.
    assert_eq!(lanes(table.rules(&map).unwrap().roadmap()), [4, 2]);
    assert_eq!(lanes(&table.roadmap(&map).unwrap()), [4, 2]);
    assert_eq!(lanes(&map.roadmap(Some(0.45)).unwrap()), [1, 2]);
}
