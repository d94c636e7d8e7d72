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

/// Each search begins at a seed that has found its bug before, which saves time while the storms stay the same.
#[cfg(debug_assertions)]
#[test]
fn storms_find_each_planted_bug() {
    use fleet_core::planted::{Bug, plant};

    for (bug, from, promises) in [
        (Bug::ActBeforeCommit, 19, ["F1"].as_slice()),
        (Bug::BaseBeyondGrant, 0, &["T1"]),
        (Bug::RetainedOrder, 58, &["F1"]),
        (Bug::NoBarrier, 57, &["F1", "T1", "B2"]),
        (Bug::ForgottenIsUndone, 80, &["F1"]),
    ] {
        plant(Some(bug));
        let breaks = |seed: &u64| {
            storm(*seed, SCALE)
                .0
                .is_some_and(|it| promises.contains(&it.promise))
        };
        let seed = (from..from + 500)
            .find(breaks)
            .unwrap_or_else(|| panic!("{bug:?} is not found"));
        plant(None);
        assert!(
            storm(seed, SCALE).0.is_none(),
            "seed {seed} fails without {bug:?}"
        );
    }
}
