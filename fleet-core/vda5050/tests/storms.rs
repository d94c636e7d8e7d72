//! Storms keep the promises, and find known mistakes.

use fleet_core::sim::Scale;
use fleet_vda5050::sim::storm;

const SCALE: Scale = Scale {
    robots: 3,
    tasks: 6,
    ..Scale::SMALL
};

#[test]
fn storms_keep_the_promises_and_repeat() {
    for seed in 0..8 {
        let (broken, coverage) = storm(seed, SCALE);
        assert!(broken.is_none(), "seed {seed}: {broken:?}");
        assert!(coverage.of("task: done") > 0);
    }
    assert_eq!(storm(3, SCALE).1, storm(3, SCALE).1);
}

#[cfg(debug_assertions)]
#[test]
fn storms_find_each_planted_bug() {
    use fleet_core::planted::Bug;

    for (bug, promises) in [
        (Bug::ActBeforeCommit, ["F1"].as_slice()),
        (Bug::BaseBeyondGrant, &["T1"]),
        (Bug::RetainedOrder, &["F1"]),
        (Bug::ForgottenIsUndone, &["F1"]),
    ] {
        crate::planted_search::search(bug, promises, |seed| storm(seed, SCALE).0);
    }
}
