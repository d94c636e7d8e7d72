//! Maps of all formats, through the public API.

mod corrections;
mod corridors;
mod estimates;
mod formats;
mod grids;
mod large;
#[path = "../../../tests/shared/left_out.rs"]
mod left_out;
mod limits;
mod marks;
mod plants;
mod published;
mod quick;
mod reference;
mod refusals;
mod roadmaps;

use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::Travel;
use fleet_maps::{MapError, SiteMap};

fn sample(name: impl AsRef<Path>) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data")
        .join(name)
}

fn text(name: &str) -> String {
    fs::read_to_string(sample(name)).unwrap()
}

/// Reads the first of `files`. It may name the others, and the samples.
fn read(files: &[(&str, &[u8])]) -> Result<SiteMap, MapError> {
    SiteMap::read(
        Path::new(files[0].0),
        &|path| match files.iter().find(|(name, _)| Path::new(name) == path) {
            Some((_, bytes)) => Ok(bytes.to_vec()),
            None => fs::read(sample(path)).map_err(|error| error.to_string()),
        },
    )
}

fn parse(text: &str) -> SiteMap {
    read(&[("map", text.as_bytes())]).unwrap()
}

fn between(map: &SiteMap, from: &str, to: &str) -> Option<f64> {
    map.travel()
        .distance(map.place(from).unwrap().into(), map.place(to).unwrap().into())
}

#[track_caller]
fn assert_near(found: Option<f64>, right: Option<f64>) {
    let is_near = found
        .zip(right)
        .map_or(found == right, |(a, b)| (a - b).abs() < 1e-5);
    assert!(is_near, "{found:?}, but {right:?} is right");
}

#[track_caller]
fn assert_noted(map: &SiteMap, words: &str) {
    let remarks = map.remarks();
    assert!(remarks.iter().any(|remark| remark.contains(words)), "{remarks:?}");
}
