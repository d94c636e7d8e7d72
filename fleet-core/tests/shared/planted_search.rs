//! The search for a storm that finds a planted bug. Each test program that uses it names its `PLANTED_SEEDS`.

use fleet_core::planted::{Bug, plant};
use fleet_core::sim::Violation;

/// Seeds that a search may try. The rarest bug shows in about one storm of a hundred.
const BUDGET: u64 = 1_000;

/// The seeds of `planted-seeds.txt` for this bug. The file is read at run time, so a new line compiles nothing.
fn found_before(bug: Bug) -> Vec<u64> {
    let path = crate::PLANTED_SEEDS;
    let text = std::fs::read_to_string(path).expect(path);
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    let seeds = lines.filter(|(name, _)| *name == bug.name());
    seeds.map(|(_, seed)| seed.parse().expect("a seed")).collect()
}

/// Plants `bug`, and runs one seed after the other until a run breaks one of `promises`.
#[track_caller]
pub(crate) fn search(bug: Bug, promises: &[&str], run: impl Fn(u64) -> Option<Violation>) {
    plant(Some(bug));
    let mut seeds = found_before(bug)
        .into_iter()
        .filter(|seed| *seed < BUDGET)
        .chain(0..BUDGET);
    let found = seeds.find(|seed| run(*seed).is_some_and(|broken| promises.contains(&broken.promise)));
    plant(None);
    let promise = promises.join(" or ");
    let Some(seed) = found else {
        panic!("with {bug:?}, none of {BUDGET} seeds breaks {promise}");
    };
    println!("{promise} is broken by: {} {seed}", bug.name());
    assert_eq!(run(seed), None, "seed {seed} fails without {bug:?} too");
}
