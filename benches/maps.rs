//! What planning costs on a map, beside straight lines between the same places: 50 robots and 500 tasks.
//!
//! `cargo bench -p fleet-benches --bench maps -- [FILE...]` also measures maps of your own.

use std::hint::black_box;
use std::path::Path;
use std::time::Instant;

use fleet_benches::{NOW, median};
use fleet_core::allocate::{Problem, Rule, sequential_auction};
use fleet_core::urgency::Scheme;
use fleet_core::{
    Euclidean, Objective, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Travel,
};
use fleet_maps::{MapError, SiteMap};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const CELLS: usize = 2_000;

/// A hall of 100 x 100 m as a laser sees it: 168 racks with ragged edges, and specks in the aisles.
fn hall(path: &Path) -> Result<Vec<u8>, String> {
    if path.ends_with("hall.yaml") {
        return Ok(
            "image: hall.pgm\nresolution: 0.05\norigin: [0, 0, 0]\noccupied_thresh: 0.65\nfree_thresh: 0.2"
                .into(),
        );
    }
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(1);
    let pixels = (0..CELLS * CELLS).map(|k| {
        let chance = match (k % CELLS % 280, k / CELLS % 82) {
            (60.., 57..81) => 1.0,
            (60.., 56 | 81) => 0.05,
            _ => 0.000_05,
        };
        if rng.random_bool(chance) { 0 } else { 254 }
    });
    Ok(format!("P5 {CELLS} {CELLS} 255\n")
        .bytes()
        .chain(pixels)
        .collect())
}

fn problem(map: &SiteMap, stops: usize) -> Problem {
    let (points, mut rng) = (
        map.survey().points(0, 100_000),
        Xoshiro256PlusPlus::seed_from_u64(1),
    );
    let mut place = || Place::Point(points[rng.random_range(0..points.len())]);
    let robot = |id| Robot::new(RobotSpec::new(RobotId::from_u128(id), place())).expect("it is valid");
    let robots = (1..=50).map(robot).collect();
    let task = |id| {
        let stops = (0..stops).map(|_| Stop::at(place())).collect();
        Task::new(TaskSpec::new(TaskId::from_u128(id), stops)).expect("it is valid")
    };
    Problem::new(
        robots,
        (1..=500).map(task).collect(),
        Objective::minisum(),
        &Scheme::FixedClasses,
        NOW,
    )
}

fn measure(name: &str, read: impl FnOnce() -> Result<SiteMap, MapError>) -> Result<(), MapError> {
    let began = Instant::now();
    let map = read()?;
    let read = 1e3 * began.elapsed().as_secs_f64();
    for stops in [1, 2] {
        let (problem, mut travel) = (problem(&map, stops), map.travel());
        // Nodes call their travel through a reference to the trait too.
        let plan = |travel: &mut dyn Travel| {
            1e3 * median(1, || {
                drop(black_box(sequential_auction(&problem, Rule::LowestBid, travel)))
            })
        };
        let first = plan(&mut travel);
        // In turns and the best of each, so that other work on the machine favours neither.
        let (known, straight) = (0..40).fold((f64::MAX, f64::MAX), |best, _| {
            (plan(&mut travel).min(best.0), plan(&mut Euclidean).min(best.1))
        });
        println!(
            "| {name} | {stops} | {read:.0} | {first:.0} | {known:.2} | {straight:.2} | {:.2} |",
            known / straight
        );
    }
    Ok(())
}

fn main() -> Result<(), MapError> {
    println!(
        "| map | stops a task | read, ms | first plan, ms | places known, ms | straight lines, ms | ratio |"
    );
    println!("|---|---|---|---|---|---|---|");
    measure("warehouse", || {
        SiteMap::open(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../examples/scenarios/warehouse.map"
        ))
    })?;
    measure("Nav2, 2,000 x 2,000", || {
        SiteMap::read(Path::new("hall.yaml"), &hall)
    })?;
    let mut files = std::env::args().skip(1).filter(|word| Path::new(word).is_file());
    files.try_for_each(|file| measure(&file, || SiteMap::open(&file)))
}
