//! A floor of 100 x 60 m as a laser draws it, in cells of 5 cm.

use std::path::Path;

use fleet_core::Point;
use fleet_maps::SiteMap;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const COLUMNS: usize = 2_000;
const ROWS: usize = 1_200;
const WALL: u8 = 0;
const FREE: u8 = 254;
const YAML: &str =
    "image: scan.pgm\nresolution: 0.05\norigin: [0, 0, 0]\noccupied_thresh: 0.65\nfree_thresh: 0.196";

/// Returns ragged racks of 20 x 2 m with aisles of 3 m, and a speck on every 10 square metres.
pub(crate) fn scan() -> SiteMap {
    let (mut cells, mut rng) = (vec![WALL; COLUMNS * ROWS], Xoshiro256PlusPlus::seed_from_u64(1));
    let mut paint = |left: usize, top: usize, [width, height]: [usize; 2], grey| {
        for row in top..top + height {
            cells[row * COLUMNS + left..][..width].fill(grey);
        }
    };
    paint(4, 4, [COLUMNS - 8, ROWS - 8], FREE);
    for top in (160..ROWS - 120).step_by(100) {
        for left in (100..COLUMNS - 480).step_by(480) {
            paint(left, top, [400, 40], WALL);
            for _ in 0..130 {
                let edge = [top - 2, top - 1, top + 39, top + 40][rng.random_range(0..4)];
                paint(left + rng.random_range(0..400), edge, [2, 2], WALL);
            }
        }
    }
    for _ in 0..600 {
        paint(
            rng.random_range(0..COLUMNS),
            rng.random_range(0..ROWS),
            [1, 1],
            WALL,
        );
    }
    let files = |path: &Path| match path.ends_with("scan.yaml") {
        true => Ok(YAML.into()),
        false => Ok([format!("P5 {COLUMNS} {ROWS} 255\n").as_bytes(), &cells].concat()),
    };
    SiteMap::read(Path::new("scan.yaml"), &files).expect("the map is valid")
}

/// Returns the middle of each square metre that robots can reach.
pub(crate) fn places(map: &SiteMap) -> Vec<Point> {
    let survey = map.survey();
    let row = |y| (0..COLUMNS / 20).map(move |x| Point::new(x as f64 + 0.5, y as f64 + 0.5));
    let middles = (0..ROWS / 20).flat_map(row);
    middles
        .filter(|middle| matches!(survey.part(*middle), Ok(0)))
        .collect()
}
