//! Storms in fleets that replace their witnesses. `.ci/release` runs thousands.

use fleet_core::Strategy;
use fleet_core::planted::Bug;
use fleet_core::sim::halts::HaltStorm;
use fleet_core::sim::movement::FloorStorm;
use fleet_core::sim::trial::{COVERED_SUCCESSION, Case, Coverage};
use fleet_core::sim::{Astray, Scale, Storm};

use crate::effort::{is_left_to_long_run, pick};
use crate::planted_search::search;

fn scale(seed: u64) -> Scale {
    Scale {
        robots: 6,
        tasks: 10,
        among_robots: true,
        strategy: [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid][seed as usize % 3],
        ..Scale::SMALL
    }
}

fn of_tasks(seed: u64) -> Astray {
    Astray::replacing_witnesses(Storm::draw(seed, scale(seed)))
}

#[test]
fn the_promises_hold_while_witnesses_are_replaced() {
    let mut coverage = Coverage::default();
    let is_covered = |coverage: &Coverage| COVERED_SUCCESSION.iter().all(|name| coverage.of(name) > 0);
    for seed in 0..pick(3, 60) {
        // One storm in ten chooses a former witness again.
        if seed >= 12 && is_covered(&coverage) {
            break;
        }
        let halts = HaltStorm::draw(seed, scale(seed)).replacing_witnesses();
        let floor = FloorStorm::draw(seed, scale(seed)).replacing_witnesses();
        for (kind, storm) in [&of_tasks(seed) as &dyn Case, &halts, &floor]
            .into_iter()
            .enumerate()
        {
            let verdict = storm.run(&mut ());
            assert_eq!(verdict.violation, None, "seed {seed}, kind {kind}");
            coverage.add(&verdict.coverage);
        }
    }
    assert!(is_left_to_long_run() || is_covered(&coverage), "{coverage:?}");
}

#[test]
fn the_planted_bugs_are_found() {
    for bug in Bug::OF_SUCCESSION {
        search(
            *bug,
            &["W1", "W2", "C1", "H1", "H2", "H3", "S1", "S2", "S3", "S4", "L8"],
            |seed| {
                let halts = || HaltStorm::draw(seed, scale(seed)).replacing_witnesses();
                match bug {
                    Bug::NoHandover => halts().run(&mut ()).violation,
                    _ => of_tasks(seed).run(&mut ()).violation,
                }
            },
        );
    }
}
