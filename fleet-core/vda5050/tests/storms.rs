//! Storms keep the promises, and find known mistakes.

use std::io::Write;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::{env, thread};

use fleet_core::Strategy;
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

/// Runs storms, and gives all their orders to the checker that was written from the standard's text.
fn check_storms(seeds: &[u64]) {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../fleet-zenoh/programs/tests/vehicles"
    );
    let mut command = Command::new(env::var_os("FLEET_PYTHON").expect("FLEET_PYTHON names a Python"));
    command.args(["-B", "-m", "checker"]).current_dir(folder);
    let mut checker = command.stdin(Stdio::piped()).spawn().unwrap();
    let (input, next, broken) = (
        Mutex::new(checker.stdin.take().unwrap()),
        Mutex::new(seeds.iter()),
        Mutex::new(Vec::new()),
    );
    let run = |&seed: &u64| {
        let strategy = [Strategy::Distributed, Strategy::Hybrid]
            .get(seed as usize % 5)
            .copied();
        let strategy = strategy.unwrap_or(SCALE.strategy);
        let storm = VehicleStorm::draw(seed, Scale { strategy, ..SCALE });
        let (verdict, messages) = storm.run_with_messages();
        broken.lock().unwrap().extend(
            verdict
                .violation
                .map(|it| format!("seed {seed}, {strategy:?}: {it:?}")),
        );
        let types = r#"{"1": "truck", "2": "truck", "3": "truck"}"#;
        let mut lines = format!("layout {}\ntypes {types}\n", storm.layout().unwrap_or("null"));
        for message in &messages {
            // Most messages only ask for a state. The first one shows that a gateway has started again.
            let text = String::from_utf8_lossy(&message.payload);
            if !text.contains("stateRequest") || text.contains(r#""headerId":1,"#) {
                lines += &format!("{} {text}\n", message.topic);
            }
        }
        input.lock().unwrap().write_all(lines.as_bytes()).unwrap();
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().unwrap().get() {
            scope.spawn(|| std::iter::from_fn(|| next.lock().unwrap().next()).for_each(run));
        }
    });
    drop(input);
    let (has_passed, broken) = (checker.wait().unwrap().success(), broken.into_inner().unwrap());
    println!("{} storms, {} broke a promise", seeds.len(), broken.len());
    assert!(has_passed && broken.is_empty(), "{}", broken.join("\n"));
}

#[test]
fn the_orders_of_storms_keep_to_the_standard() {
    if env::var_os("FLEET_PYTHON").is_none() {
        return crate::left_out::say("FLEET_PYTHON must name a Python");
    }
    check_storms(&Vec::from_iter(8..28));
}

#[test]
#[ignore = "runs in `.ci/release vehicles`: it takes minutes"]
fn five_thousand_storms_keep_the_promises_and_the_standard() {
    let count = env::var("FLEET_SEEDS").map_or(5000, |count| count.parse().unwrap());
    check_storms(&Vec::from_iter(0..count));
}
