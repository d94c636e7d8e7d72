//! Formats that people take for a map of a site, and that cannot be read.

use super::tree::Node;

/// How files begin, and what they are then.
const BEGINNINGS: [(&[u8], &str); 13] = [
    (b"AC10", "an AutoCAD drawing (DWG)"),
    (b"ISO-10303-21", "an IFC or STEP model"),
    (b"%PDF", "a PDF document"),
    (b"# .PCD", "a point cloud (PCD)"),
    (b"ply\n", "a point cloud or mesh (PLY)"),
    (b"# Octomap", "an OctoMap"),
    (b"2D-Map", "a map of MobileRobots or Omron"),
    (b"#ROSBAG", "a ROS bag"),
    (b"\x89MCAP", "a ROS bag (MCAP)"),
    (
        b"SQLite format 3",
        "an SQLite database, such as a GeoPackage or a map of RTAB-Map",
    ),
    (
        b"\x7b\x1d\x1f\x5b\xf5\xbf\x01\xdb",
        "a state of Cartographer (pbstream)",
    ),
    (b"\x1f\x8b", "compressed with gzip"),
    (b"PK\x03\x04", "a ZIP archive"),
];

/// What a file is that begins with these bytes.
pub(super) fn of_bytes(bytes: &[u8]) -> Option<&'static str> {
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(200)]);
    let words: Vec<&str> = start.split_whitespace().collect();
    match words[..] {
        ["0", "SECTION", ..] | ["999", _, ..] => Some("an AutoCAD drawing (DXF)"),
        [first, ..] if first.starts_with('(') && start.contains("format_version") => {
            Some("a .site.ron of Open-RMF's site editor: save it there as .site.json")
        }
        _ => BEGINNINGS
            .iter()
            .find_map(|(beginning, what)| bytes.starts_with(beginning).then_some(*what)),
    }
}

/// What an XML file is that has this root.
pub(super) fn of_xml(root: &str) -> &'static str {
    match root.to_lowercase().as_str() {
        "sdf" | "gazebo" => "a world or model of Gazebo (SDF)",
        "robot" => "a description of a robot (URDF)",
        "osm" => "an OpenStreetMap or Lanelet2 map",
        "opendrive" => "an OpenDRIVE road network",
        "net" => "a SUMO road network",
        "graphml" => "a GraphML graph",
        "svg" => "an SVG drawing",
        "kml" => "a KML map",
        "gpx" => "a GPX track",
        _ => "XML or HTML, and no plant model of openTCS",
    }
}

/// What a file is that has these keys.
pub(super) fn of_keys(root: &Node<'_>) -> Option<&'static str> {
    [
        ("orderId", "an order of VDA 5050"),
        ("normalPosList", "a map of SEER (smap)"),
        ("arcs", "TopoJSON"),
        (
            "points",
            "a list of points, such as a plant model from openTCS's web API: save that as XML",
        ),
    ]
    .into_iter()
    .find_map(|(key, what)| root.get(key).is_there().then_some(what))
}
