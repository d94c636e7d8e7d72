//! Mistakes that people make, and files that ask for too much.

use crate::{read, text};

#[track_caller]
fn assert_refused(files: &[(&str, &[u8])], cause: &str) {
    let error = read(files).expect_err(cause).to_string();
    assert!(error.starts_with("map: ") && error.contains(cause), "{error}");
}

#[test]
fn a_mistake_is_named_with_its_key() {
    for (sample, old, new, cause) in [
        ("hall.yaml", "0.5", "0,5", "resolution: must be a number"),
        ("hall.yaml", "-5.0", "-5,0", "origin: must be [x, y, yaw]"),
        ("hall.yaml", "0.65", "65", "occupied_thresh: must be from"),
        ("hall.yaml", "hall.pgm", "gone.pgm", "image: gone.pgm: "),
        ("hall.yaml", "negate: 0", "resolution: 1", "two values"),
        ("floors.toml", "radius", "raduis", "raduis: is unknown"),
        ("floors.toml", "0.5", "50", "no room for a robot"),
        ("floors.toml", "radius", "graph", "graph: has no effect"),
        ("floors.toml", "1.5", "90", "places.dock.heading: must"),
        ("floors.toml", "\"lift-1\"", "\"dock\"", "lifts[0]: must"),
        ("floors.toml", "\"upper\" }", "2 }", "it has ground, upper"),
        ("floors.toml", "hall.yaml", "map", "is a site file"),
        ("ring.geojson", "\"id\": 9", "\"id\": 6", "features[4]"),
        ("ring.geojson", "]}\n", "", "broken JSON"),
        ("roads.json", "one_way", "oneway", "edges[1].oneway"),
        ("tower.building.yaml", "measurements", "x", "has no scale"),
        ("tower.graph.yaml", "[1, 0,", "[2, 0,", "lanes[1][0]"),
    ] {
        assert_refused(&[("map", text(sample).replace(old, new).as_bytes())], cause);
    }
}

#[test]
fn other_files_are_told_from_maps() {
    let doubling = |k: u32| format!("a{0}: &a{0} [*a{k}, *a{k}]\n", k + 1);
    let bomb = format!("a0: &a0 x\n{}", (0..60).map(doubling).collect::<String>());
    for (content, cause) in [
        ("", "is empty. These maps can be read"),
        ("id,x,y\na,1,2", "begins with \"id,x,y\". These maps"),
        ("fleet = 'a'", "its keys are fleet"),
        (&text("hall.pgm"), "name the YAML file"),
        (&bomb, "aliases repeat"),
        (&"- ".repeat(100_000), "nested too deeply"),
    ] {
        assert_refused(&[("map", content.as_bytes())], cause);
    }
    for (picture, cause) in [
        (&b"P5 99999 99999 255\n"[..], "99999 x 99999 pixels, but"),
        (b"P5 2 2 255\nabc", "ends after 3 of"),
        (
            b"\x89PNG\r\n",
            "damaged PNG picture: it ends too early. Copy or save it again",
        ),
        (b"\xff\xd8\xff", "JPEG"),
    ] {
        assert_refused(
            &[("map", text("hall.yaml").as_bytes()), ("hall.pgm", picture)],
            cause,
        );
    }
}
