//! Any bytes are an error or a map. A map has ways within its parts, can be drawn, and survives being packed.
#![no_main]

use std::path::Path;

use fleet_core::{Place, Travel};
use fleet_maps::SiteMap;
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    // What follows the first form feed is the content of every file that the map names.
    let mut parts = bytes.splitn(2, |byte| *byte == 0x0c);
    let (first, named) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let files = |path: &Path| Ok(if path == Path::new("map") { first } else { named }.to_vec());
    let Ok(map) = SiteMap::read(Path::new("map"), &files) else {
        return;
    };
    let again = SiteMap::unpack(&map.pack()).expect("what was packed can be read");
    assert_eq!(again.hash(), map.hash());
    let (survey, mut travel) = (map.survey(), map.travel());
    let mut points = survey.points(0, 4);
    points.retain(|point| survey.part(*point) == Ok(0));
    for pair in points.windows(2) {
        let (from, to) = (Place::Point(pair[0]), Place::Point(pair[1]));
        assert!(travel.distance(from, to).is_some() && map.route(to, from).is_some());
    }
    survey.svg(0, &points);
});
