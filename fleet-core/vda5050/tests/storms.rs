//! Storms keep the promises, and find known mistakes.

use fleet_core::sim::Scale;
use fleet_core::sim::trial::Case;
use fleet_vda5050::sim::{VehicleStorm, storm};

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

#[test]
fn a_storm_runs_without_the_parts_that_are_left_out() {
    let mut storm = VehicleStorm::draw(0, SCALE);
    let parts = storm.leave_out(&[]);
    let is_out = |part: &usize| {
        !["task 1:", "task 4:"]
            .iter()
            .any(|name| parts[*part].starts_with(name))
    };
    storm.leave_out(&Vec::from_iter((0..parts.len()).filter(is_out)));
    let verdict = storm.run(&mut ());
    assert_eq!(verdict.violation, None);
    let counts = verdict
        .coverage
        .counts()
        .filter(|(name, _)| !name.starts_with("site"));
    assert_eq!(Vec::from_iter(counts), [("task: done", 2)]);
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
