//! Rollouts in storms. `soak --of updates` runs more seeds.

use fleet_core::sim::trial::Coverage;
use fleet_core::sim::updates::{COVERED, storm};

/// What happened in the storms of these seeds, none of which may break a promise.
fn unbroken(seeds: &[u64]) -> Coverage {
    let mut all = Coverage::default();
    for seed in seeds {
        let (violation, coverage) = storm(*seed);
        assert!(violation.is_none(), "seed {seed}: {violation:?}");
        all.add(&coverage);
    }
    all
}

#[test]
fn rollouts_keep_their_promises() {
    // In 1734, all robots choose for themselves from the start.
    let seeds: Vec<u64> = (0..220).chain([1734]).collect();
    let mut all = Coverage::default();
    // On one thread, this test would outlast all others.
    std::thread::scope(|scope| {
        let threads: Vec<_> = seeds
            .chunks(56)
            .map(|some| scope.spawn(|| unbroken(some)))
            .collect();
        for thread in threads {
            all.add(&thread.join().expect("no promise is broken"));
        }
    });
    assert_eq!(COVERED.iter().find(|name| all.of(name) == 0), None);
}

#[cfg(debug_assertions)]
#[test]
fn planted_bugs_are_found() {
    use fleet_core::planted::Bug;

    for (bug, promise) in Bug::OF_UPDATES.into_iter().zip(["U1", "U2", "U3", "U4", "U5"]) {
        crate::planted::search(bug, promise, |seed| storm(seed).0);
    }
}
