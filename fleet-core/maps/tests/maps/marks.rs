//! The parking places and chargers that a map's own file marks.

use fleet_maps::SiteMap;

use crate::{assert_noted, parse, read};

const GRAPH: &str = "levels: {L1: {lanes: [[0, 1, {}], [1, 2, {}]], vertices: [
  [0, 0, {name: bay, is_parking_spot: true}], [2, 0, {name: plug, is_charger: true, is_parking_spot: false}],
  [4, 0, {is_parking_spot: true}], [6, 0, {name: aside, is_charger: true}]]}}";
const BUILDING: &str = "coordinate_system: cartesian_meters
levels: {L1: {lanes: [[0, 1, {}]], vertices: [
  [0, 0, 0, bay, {is_parking_spot: [4, true]}], [2, 0, 0, plug, {is_charger: [4, true], is_parking_spot: [4, false]}]]}}";
const SITE: &str = r#"{"format_version": "0.1",
  "levels": {"1": {"properties": {"name": "L1"}, "anchors": {"2": {"Translate2D": [0, 0]}, "3": {"Translate2D": [2, 0]}}}},
  "navigation": {"guided": {"graphs": {"4": {"name": "all"}}, "lanes": {"5": {"anchors": [2, 3]}}, "locations": {
    "6": {"name": "bay", "anchor": 2, "tags": ["ParkingSpot", "HoldingPoint"]},
    "7": {"name": "plug", "anchor": 3, "tags": ["Charger"]}}}}}"#;
const GEOJSON: &str = r#"{"type": "FeatureCollection", "features": [
  {"feature_type": "rmf_vertex", "geometry": {"coordinates": [8, 50]}, "properties": {"name": "bay", "is_parking_spot": true}},
  {"feature_type": "rmf_vertex", "geometry": {"coordinates": [8.001, 50]}, "properties": {"name": "plug", "is_charger": true}},
  {"feature_type": "rmf_lane", "geometry": {"coordinates": [[8, 50], [8.001, 50]]}, "properties": {}}]}"#;
const PLANT: &str = r#"<model version="6.0.0" name="hall">
  <point name="bay" positionX="0" positionY="0" type="PARK_POSITION"/>
  <point name="p" positionX="2000" positionY="0" type="HALT_POSITION"/>
  <path name="way" sourcePoint="bay" destinationPoint="p" maxVelocity="1000"/>
  <locationType name="power"><allowedOperation name="CHARGE"/></locationType>
  <location name="plug" type="power"><link point="p"/></location>
</model>"#;
const LIF: &str = r#"{"layouts": [{
  "nodes": [{"nodeId": "n", "nodePosition": {"x": 0, "y": 0}}, {"nodeId": "plug", "nodePosition": {"x": 2, "y": 0},
    "vehicleTypeNodeProperties": [{"vehicleTypeId": "cart", "actions": [{"actionType": "startCharging"}]}]}],
  "edges": [{"edgeId": "way", "startNodeId": "n", "endNodeId": "plug"}],
  "stations": [{"stationId": "bay", "stationType": "PARKING", "interactionNodeIds": ["n"]}]}]}"#;

fn marks(map: &SiteMap) -> [Vec<&str>; 2] {
    let (parking, chargers) = (map.parking(), map.chargers());
    [
        parking.map(|(name, _)| name).collect(),
        chargers.map(|(name, _)| name).collect(),
    ]
}

#[test]
fn each_format_marks_parking_places_and_chargers() {
    for text in [GRAPH, BUILDING, SITE, GEOJSON, PLANT, LIF] {
        assert_eq!(marks(&parse(text)), [["bay"], ["plug"]], "{text}");
    }
    assert_eq!(
        marks(&parse(&LIF.replace("PARKING", "CHARGING")))[1],
        ["bay", "plug"]
    );
    assert_noted(
        &parse(GRAPH),
        "without a name or a lane are not used: the map has 2",
    );
}

#[test]
fn marks_leave_the_hash_as_it_was() {
    let unmarked = parse(&BUILDING.replace("true", "false"));
    assert!(marks(&unmarked).concat().is_empty());
    assert_eq!(unmarked.hash(), parse(BUILDING).hash());
}

#[test]
fn a_site_file_keeps_the_marks_of_each_level_unless_it_turns_them_off() {
    let site =
        |text: &str| read(&[("site.toml", text.as_bytes()), ("one.yaml", BUILDING.as_bytes())]).unwrap();
    let levels = "levels = [{ name = 'low', file = 'one.yaml' }, { name = 'high', file = 'one.yaml' }]
        lifts = [['low/bay', 'high/bay']]";
    let map = site(levels);
    assert_eq!(marks(&map)[1], ["low/plug", "high/plug"]);
    assert_eq!(marks(&map.without_lifts()), marks(&map));
    assert!(
        marks(&site("file = 'one.yaml'\nmarks = false"))
            .concat()
            .is_empty()
    );
}
