//! `robot check-body`, with good bodies and with bodies that have one fault.

use std::process::Command;
use std::thread;

use serde_json::Value;

use super::{Language, python};
use crate::effort::{is_left_to_long_run, pick};
use crate::processes::{err, out, program};

/// A busy machine holds up a good body too, so all get more time to start and to stop than a real one.
const ARGUMENTS: [&str; 11] = [
    "check-body",
    "--json",
    "--timeout",
    "120",
    "--stopping",
    "2",
    "--speed",
    "1",
    "--distance",
    "10",
    "--",
];

/// The names of the checks that `body` fails.
fn failures(body: &Command) -> Vec<String> {
    let mut check = program("robot");
    check
        .args(ARGUMENTS)
        .arg(body.get_program())
        .args(body.get_args());
    check.envs(body.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let output = check.output().unwrap();
    let findings: Vec<Value> = out(&output).lines().map(|line| line.parse().unwrap()).collect();
    assert_eq!(findings.len(), 12, "{}", err(&output));
    let failed = findings.iter().filter(|finding| finding["verdict"] == "failed");
    let failed: Vec<String> = failed
        .map(|finding| finding["check"].as_str().unwrap().to_owned())
        .collect();
    assert_eq!(output.status.code(), Some(i32::from(!failed.is_empty())));
    println!("{body:?}\n{}", out(&output));
    failed
}

#[test]
fn check_body_passes_the_examples_and_finds_each_planted_fault() {
    let planted: [(&str, &[&str]); 12] = [
        ("none", &[]),
        ("cannot-stop-itself", &[]),
        ("speeds", &["drive"]),
        ("stops-short", &["drive"]),
        ("halts-late", &["halt"]),
        ("rolls-on", &["halt"]),
        ("never-expires", &["expiry", "old line", "work"]),
        ("counts-from-receipt", &["expiry", "old line", "work"]),
        ("renews-from-receipt", &["expiry", "work"]),
        ("drives-on-when-closed", &["closed socket"]),
        ("resumes-after-restart", &["restart"]),
        ("tells-percent", &["lines"]),
    ];
    let mut bodies: Vec<(Command, &[&str])> = Vec::new();
    bodies.extend(
        [Language::Python, Language::C]
            .iter()
            .filter_map(|language| Some((language.cart()?, &[][..]))),
    );
    for (fault, failed) in planted.into_iter().take(pick(3, usize::MAX)) {
        if let Some(mut body) = python("tests/bodies/planted.py") {
            body.arg(fault);
            bodies.push((body, failed));
        }
    }
    thread::scope(|scope| {
        for (body, failed) in &bodies {
            scope.spawn(move || assert_eq!(failures(body), *failed, "{body:?}"));
        }
    });
}

#[test]
fn check_body_finds_drift_and_an_overstated_braking_on_a_line_of_four_metres() {
    if is_left_to_long_run() {
        return;
    }
    let check = |fault: &str, words: &[&str]| {
        let Some(body) = python("tests/bodies/planted.py") else {
            return;
        };
        let mut check = program("robot");
        check.args("check-body --speed 0.8 --distance 4 --stopping 1.5 --".split(' '));
        check.arg(body.get_program()).args(body.get_args()).arg(fault);
        let output = check.output().unwrap();
        let said = out(&output) + &err(&output);
        assert!(words.iter().all(|words| said.contains(words)), "{fault}: {said}");
    };
    let bodies: [(&str, &[&str]); 5] = [
        ("brakes-gently", &["The body has passed"]),
        (
            "overstates-braking",
            &["FAILED  halt", "`braking` of 20", "failed 1 of"],
        ),
        ("drifts", &["FAILED  hello: it drifted", "m a minute"]),
        // The line is still long enough for the faults that need the most of it.
        ("drives-on-when-closed", &["FAILED  closed socket", "failed 1 of"]),
        ("never-expires", &["FAILED  expiry"]),
    ];
    thread::scope(|scope| {
        for (fault, words) in bodies {
            scope.spawn(move || check(fault, words));
        }
    });
}

#[test]
fn check_body_says_why_a_body_does_not_come() {
    let check = |arguments: &[&str]| {
        program("robot")
            .arg("check-body")
            .args(arguments)
            .output()
            .unwrap()
    };
    for (arguments, code, words) in [
        (&[][..], 2, "--socket"),
        (&["--", "/no/such/body"], 2, "/no/such/body cannot be started"),
        (&["--speed", "2", "--", "true"], 2, "--distance: is too short"),
        (
            &["--action", "scan", "--parameter", "shelf", "--", "true"],
            2,
            "write NAME=VALUE",
        ),
        (&["--", "false"], 1, "the body's program has ended"),
        (
            &["--timeout", "0.2", "--", "sleep", "60"],
            1,
            "no body has said `hello`",
        ),
    ] {
        let output = check(arguments);
        let said = out(&output) + &err(&output);
        assert!(
            output.status.code() == Some(code) && said.contains(words),
            "{said}"
        );
    }
}
