//! Rollouts in storms. `soak --of updates` runs more seeds.

use fleet_core::sim::trial::Coverage;
use fleet_core::sim::updates::{COVERED, storm};

use crate::effort::{is_left_to_long_run, pick};

/// What happened in the storm of this seed, which may break no promise.
fn unbroken(seed: u64) -> Coverage {
    let (violation, coverage) = storm(seed);
    assert!(violation.is_none(), "seed {seed}: {violation:?}");
    coverage
}

#[test]
fn rollouts_keep_their_promises() {
    // In 1734, all robots choose for themselves from the start.
    let mut all = unbroken(1734);
    for seed in 0..pick(20, 220) {
        all.add(&unbroken(seed));
    }
    if is_left_to_long_run() {
        return;
    }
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
