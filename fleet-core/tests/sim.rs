//! Fleets under faults drawn from seeds: what is promised is checked after everything that happens.
//!
//! A seed that fails is printed with the command that replays it. `FLEET_SEED=17` runs that seed alone,
//! `FLEET_SEEDS=5000` as many as it says; with `FLEET_TRACE=1` everything that happens is printed. The program `soak`
//! does the same with a summary of what happened, and makes a storm that fails smaller.

mod allocator;
mod determinism;
mod hardware;
mod large;
pub(crate) mod one_frame;
mod plans;
mod regressions;
mod script;
mod single_loss;
mod steady;
mod survival;
mod timing;
mod trace;
mod updates;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use fleet_core::sim::trial::run_storm_with;
use fleet_core::sim::{Astray, Scale, Storm};
use fleet_core::{Scheduling, Strategy};

use trace::Trace;

use crate::effort::pick;

/// Seeds of a long test run, for each scale.
const SEEDS: [(Scale, u64); 8] = [
    (Scale::SMALL, 80),
    (
        Scale {
            witnesses: 1,
            ..Scale::SMALL
        },
        50,
    ),
    (
        Scale {
            witnesses: 5,
            among_robots: true,
            ..Scale::SMALL
        },
        30,
    ),
    (
        Scale {
            strategy: Strategy::Distributed,
            ..Scale::SMALL
        },
        30,
    ),
    (
        Scale {
            witnesses: 5,
            among_robots: true,
            strategy: Strategy::Distributed,
            ..Scale::SMALL
        },
        30,
    ),
    (
        Scale {
            teams: 6,
            ..Scale::SMALL
        },
        40,
    ),
    (
        Scale {
            teams: 6,
            strategy: Strategy::Distributed,
            ..Scale::SMALL
        },
        25,
    ),
    (
        Scale {
            teams: 6,
            witnesses: 5,
            among_robots: true,
            strategy: Strategy::Hybrid,
            ..Scale::SMALL
        },
        25,
    ),
];

/// Runs one storm to its end, and checks every promise on the way.
fn run(scale: Scale, seed: u64) {
    let verdict = run_storm_with(&Storm::draw(seed, scale), &mut Trace);
    if let Some(violation) = verdict.violation {
        panic!("{violation}");
    }
}

/// The same among nodes that ask, of which people break what is assumed.
fn run_with_human_errors(scale: Scale, seed: u64) {
    let verdict = Astray::draw(Storm::draw(seed, scale)).run_storm(&mut Trace);
    if let Some(violation) = verdict.violation {
        panic!("{violation}");
    }
}

/// The same in a fleet that counts as large, so that its robots get shortlists.
fn run_shortlisted(scale: Scale, seed: u64) {
    let mut storm = Storm::draw(seed, scale);
    storm.config.limits.invited = 3;
    if let Some(violation) = run_storm_with(&storm, &mut Trace).violation {
        panic!("{violation}");
    }
}

/// The same in a fleet whose coordinator gives tasks by a plan.
fn run_by_plan(scale: Scale, seed: u64) {
    let mut storm = Storm::draw(seed, scale);
    storm.config.scheduling = Scheduling::PlanBased;
    if let Some(violation) = run_storm_with(&storm, &mut Trace).violation {
        panic!("{violation}");
    }
}

/// What a seed breaks, if anything.
fn failure(run: fn(Scale, u64), scale: Scale, seed: u64) -> Option<String> {
    let panic = catch_unwind(AssertUnwindSafe(|| run(scale, seed))).err()?;
    let words = panic.downcast_ref::<String>().cloned();
    Some(words.unwrap_or_else(|| "a panic without words".into()))
}

fn number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok()?.parse().ok()
}

fn every_seed(scale: Scale, seeds: u64) {
    every_seed_of(run, scale, seeds);
}

fn every_seed_of(run: fn(Scale, u64), scale: Scale, seeds: u64) {
    if let Some(seed) = number("FLEET_SEED") {
        return run(scale, seed);
    }
    let (next, seeds) = (
        AtomicU64::new(0),
        number("FLEET_SEEDS").unwrap_or(pick(seeds.div_ceil(10), seeds)),
    );
    let failures = Mutex::new(Vec::new());
    let work = || {
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= seeds {
                break;
            }
            if let Some(words) = failure(run, scale, seed) {
                failures.lock().unwrap().push((seed, words));
            }
        }
    };
    std::thread::scope(|scope| {
        let threads = std::thread::available_parallelism().map_or(1, usize::from);
        (0..threads).for_each(|_| drop(scope.spawn(work)));
    });
    let failures = failures.into_inner().unwrap();
    failures
        .iter()
        .for_each(|(seed, words)| eprintln!("FLEET_SEED={seed}: {words}"));
    assert!(
        failures.is_empty(),
        "{} of {seeds} seeds failed at {scale:?}; one again: FLEET_SEED={} cargo quick test --workspace --test library sim::",
        failures.len(),
        failures[0].0,
    );
}

#[test]
fn three_witnesses_keep_the_promises() {
    every_seed(SEEDS[0].0, SEEDS[0].1);
}

#[test]
fn a_single_witness_keeps_the_promises() {
    every_seed(SEEDS[1].0, SEEDS[1].1);
}

#[test]
fn robots_that_are_witnesses_keep_the_promises() {
    every_seed(SEEDS[2].0, SEEDS[2].1);
}

#[test]
fn teams_that_a_coordinator_awards_keep_the_promises() {
    every_seed(SEEDS[5].0, SEEDS[5].1);
}

#[test]
fn teams_of_robots_that_choose_for_themselves_keep_the_promises() {
    every_seed(SEEDS[6].0, SEEDS[6].1);
}

#[test]
fn teams_of_robots_that_choose_in_cells_keep_the_promises() {
    every_seed(SEEDS[7].0, SEEDS[7].1);
}

#[test]
fn robots_that_choose_for_themselves_keep_the_promises() {
    every_seed(SEEDS[3].0, SEEDS[3].1);
}

#[test]
fn robots_that_choose_for_themselves_and_are_the_witnesses_keep_the_promises() {
    every_seed(SEEDS[4].0, SEEDS[4].1);
}

#[test]
fn robots_with_shortlists_keep_the_promises() {
    for (scale, _) in [SEEDS[3], SEEDS[7]] {
        every_seed_of(run_shortlisted, scale, 12);
    }
}

#[test]
fn a_fleet_that_works_by_a_plan_keeps_the_promises() {
    every_seed_of(run_by_plan, Scale::SMALL, 40);
}

#[test]
fn what_people_do_to_nodes_breaks_no_promise() {
    every_seed_of(run_with_human_errors, Scale::SMALL, 20);
}

#[test]
fn what_people_do_to_a_fleet_with_one_witness_breaks_no_promise() {
    let one = Scale {
        witnesses: 1,
        ..Scale::SMALL
    };
    every_seed_of(run_with_human_errors, one, 20);
}
