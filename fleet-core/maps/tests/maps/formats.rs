//! What each format says, on maps that are small enough to work out on paper.

use fleet_core::travel::PlaceError;
use fleet_core::{Place, Point, Travel};
use fleet_maps::SiteMap;

use crate::{assert_near, between, parse, read, sample, text};

const SAMPLES: [&str; 7] = [
    "hall.yaml",
    "floors.toml",
    "ring.geojson",
    "roads.json",
    "curve.lif.json",
    "tower.building.yaml",
    "tower.graph.yaml",
];

#[test]
fn a_map_is_the_same_however_it_was_saved_or_sent() {
    for clean in SAMPLES.map(text) {
        let map = parse(&clean);
        let windows = format!("\u{feff}\n{clean}\n").replace('\n', " \r\n");
        let wide: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [windows.as_bytes(), &wide] {
            assert_eq!(read(&[("map", bytes)]).unwrap().hash(), map.hash());
        }
        let packed = map.pack();
        assert_eq!(SiteMap::unpack(&packed).unwrap().hash(), map.hash());
        assert!(SiteMap::unpack(&packed[..packed.len() / 2]).is_err());
    }
}

/// Orchestrators of two builds keep each other out if they hash one file differently.
#[test]
fn hashes_stay_as_fleets_know_them() {
    let hashes = SAMPLES.map(|name| format!("{:016x}", SiteMap::open_earlier(sample(name)).unwrap().hash()));
    assert_eq!(
        hashes,
        [
            "39cd920aa29126df",
            "f0102737f42663a8",
            "ecb16f58c1d3ff03",
            "853778c2ce037313",
            "8be782d3df51d260",
            "4c8a97ca98656dd1",
            "4c8a97ca98656dd1"
        ]
    );
    // Only the building's levels are not in the order of their names.
    for (name, hash) in SAMPLES.into_iter().zip(hashes) {
        let is_same = format!("{:016x}", parse(&text(name)).hash()) == hash;
        assert_eq!(is_same, name != "tower.building.yaml", "{name}");
    }
}

#[test]
fn all_kinds_of_pictures_give_the_same_cells() {
    let yaml = text("hall.yaml");
    for image in [
        "hall-1-bit.png",
        "hall-palette.png",
        "hall-16-bit.png",
        "hall-rgba.png",
        "/robot/maps/hall.pgm",
    ] {
        assert_eq!(
            parse(&yaml.replace("hall.pgm", image)).hash(),
            parse(&yaml).hash(),
            "{image}"
        );
    }
}

#[test]
fn line_ends_and_comments_do_not_change_a_pgm() {
    let yaml = text("hall.yaml");
    let hash = |picture: &[u8]| {
        read(&[("map", yaml.as_bytes()), ("hall.pgm", picture)])
            .unwrap()
            .hash()
    };
    let clean = hash(b"P5\n3 1\n255\n\xfe\xfe\x00");
    assert_eq!(hash(b"P5\r\n3 1\r\n255\r\n\xfe\xfe\x00"), clean);
    assert_eq!(hash(b"P2\n3 1\n255 # white\n# a row\n254 254 0"), clean);
}

#[test]
fn modes_thresholds_and_masks_decide_what_is_free() {
    let picture = b"P5 5 1 255\n\x00\x14\x64\xcd\xfe";
    let cells = |site: &str, old: &str, new: &str| -> String {
        let (yaml, mask) = (
            text("hall.yaml").replace(old, new),
            text("hall.yaml").replace("-5.0", "-3.0"),
        );
        let site = format!("file = 'map'\n{site}");
        let map = read(&[
            ("site", site.as_bytes()),
            ("map", yaml.as_bytes()),
            ("mask", mask.as_bytes()),
            ("hall.pgm", picture),
        ])
        .unwrap();
        let cell = |k| match map.check(Place::at(-4.75 + 0.5 * f64::from(k), -2.75)) {
            Ok(()) => '.',
            Err(PlaceError::Obstacle) => '#',
            Err(_) => '?',
        };
        (0..5).map(cell).collect()
    };
    assert_eq!(cells("", "", ""), "##??.");
    assert_eq!(cells("", "0.196", "0.25"), "##??.");
    assert_eq!(cells("reading = 'earlier'", "0.196", "0.25"), "##?..");
    assert_eq!(cells("", "0.65", "0.5"), "###?.");
    assert_eq!(cells("", "negate: 0", "negate: true"), "..?##");
    assert_eq!(cells("", "trinary", "scale"), "##...");
    assert_eq!(cells("", "trinary", "raw"), "..#??");
    assert_eq!(cells("keep_out = 'mask'", "trinary", "scale"), "##..#");
}

#[test]
fn robots_keep_to_the_direction_of_lanes() {
    let mut travel = parse(&text("ring.geojson")).travel();
    let (early, late) = (Place::at(1.0, 0.0), Place::at(3.0, -0.5));
    assert_near(travel.distance(Place::Site(8), Place::Site(7)), Some(8.0));
    assert_near(travel.distance(early, late), Some(2.5));
    assert_near(travel.distance(late, early), Some(10.5));
    assert_eq!(travel.path(late, early).unwrap().len(), 6);
    assert_eq!(travel.check(Place::at(2.0, -2.5)), Err(PlaceError::Outside));
    let roads = parse(&text("roads.json"));
    assert_eq!(
        [("0", "2"), ("1", "0"), ("2", "1")].map(|(a, b)| between(&roads, a, b)),
        [Some(7.5), Some(4.5), None]
    );
    assert_eq!(roads.survey().parts().len(), 2);
}

#[test]
fn lif_has_curves_stations_vehicles_and_levels() {
    let cart = parse("file = 'curve.lif.json'\nvehicle = 'cart'");
    assert!((between(&cart, "a", "press").unwrap() - 5.0 * std::f64::consts::PI).abs() < 0.01);
    assert_eq!(
        (between(&cart, "b", "a"), between(&cart, "b", "c")),
        (None, Some(20.0))
    );
    let press = cart.locate(cart.place("b").unwrap());
    assert_eq!((press.name, press.heading), (Some("press"), Some(3.0)));
    assert_near(
        between(&parse(&text("curve.lif.json")), "b", "a"),
        Some(200_f64.sqrt()),
    );
}

#[test]
fn a_building_and_its_navigation_graph_have_the_same_ways() {
    for (name, cabins) in [
        ("tower.building.yaml", "it has ground/cabin, attic/cabin"),
        ("tower.graph.yaml", "it has attic/cabin, ground/cabin"),
    ] {
        let map = parse(&text(name));
        assert_near(between(&map, "door", "007"), Some(34.0));
        assert_near(between(&map, "attic/cabin", "DOOR"), Some(30.0));
        assert_near(between(&map, "007", "door"), None);
        let room = map.locate(map.place("007").unwrap());
        assert_eq!(room.level, Some("attic"));
        assert_near(Some(room.point.distance(Point::new(10.0, -9.0))), Some(0.0));
        assert!(map.place("cabin").unwrap_err().contains(cabins));
    }
    assert!(
        parse("file = 'tower.building.yaml'\ngraph = 0")
            .place("007")
            .is_err()
    );
}

#[test]
fn places_with_one_name_are_numbered() {
    let map = parse(&text("tower.graph.yaml").replace("door", "cabin"));
    assert_near(between(&map, "ground/cabin#1", "ground/cabin#2"), Some(10.0));
    assert!(map.place("ground/cabin").is_err());
}

#[test]
fn a_site_file_joins_levels_by_lifts() {
    let map = parse(&text("floors.toml"));
    assert_near(between(&map, "dock", "BÜRO"), Some(2.0 + 7.0 + 3.0));
    let upstairs = map.point(Some("upper"), Point::new(1.1, 2.2)).unwrap();
    assert_eq!(
        (map.locate(upstairs).level, map.locate(upstairs).point),
        (Some("upper"), Point::new(1.1, 2.2))
    );
    assert!(map.point(None, upstairs).unwrap_err().contains("outside"));
}
