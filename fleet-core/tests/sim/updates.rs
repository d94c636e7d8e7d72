//! Rollouts in storms. `soak --of updates` runs more seeds.

use fleet_core::sim::trial::Coverage;
use fleet_core::sim::updates::{COVERED, storm};

#[test]
fn rollouts_keep_their_promises() {
    let mut all = Coverage::default();
    // In 1734, all robots choose for themselves from the start.
    for seed in (0..220).chain([1734]) {
        let (violation, coverage) = storm(seed);
        assert!(violation.is_none(), "seed {seed}: {violation:?}");
        all.add(&coverage);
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
