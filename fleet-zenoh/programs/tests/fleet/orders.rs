//! Orders that let tasks and robots rest, and what happens to tasks of robots that are lost.

use std::fs;
use std::time::Duration;

use crate::processes::{Fleet, Process, err, out, until};

/// What a robot does, and where it is.
fn robot(fleet: &Fleet, name: &str) -> (String, f64) {
    let status = fleet.status();
    let robots = status["robots"].as_array().unwrap();
    let robot = robots.iter().find(|robot| robot["robot"] == name).unwrap();
    (
        robot["halt"].as_str().unwrap().to_owned(),
        robot["x"].as_f64().unwrap(),
    )
}

#[test]
fn halted_robots_stand_still_until_they_may_go_on() {
    let fleet = Fleet::with("halts", 2, "");
    // A way that takes robot-1 a minute.
    let far = r#"{"id": "far", "stops": [{"x": 3000, "y": 0}], "robot": "robot-1"}"#;
    assert!(fleet.ctl_with(&["submit"], far).status.success());
    until("it is on its way", || {
        (robot(&fleet, "robot-1").1 > 50.0).then_some(())
    });
    let output = fleet.ctl(&["halt", "--all"]);
    assert!(
        output.status.success() && out(&output).contains("robot-2 stands still"),
        "{}{}",
        out(&output),
        err(&output)
    );
    until("the last word on where it is has come", || {
        let before = robot(&fleet, "robot-1").1;
        std::thread::sleep(Duration::from_secs(1)); // what is tested, not waited for
        (robot(&fleet, "robot-1").1 == before).then_some(())
    });
    assert_eq!(robot(&fleet, "robot-1").0, "halted");
    let output = fleet.ctl(&["explain", "far"]);
    assert!(
        out(&output).contains("its robot robot-1 is halted"),
        "{}",
        out(&output)
    );

    // What comes meanwhile is given to nobody.
    let near = r#"{"id": "near", "stops": [{"x": 1, "y": 0}]}"#;
    assert!(fleet.ctl_with(&["submit"], near).status.success());
    until("that is said", || {
        let list = out(&fleet.ctl(&["list"]));
        list.contains("no robot takes it: ").then_some(())
    });
    assert!(out(&fleet.ctl(&["list"])).contains("halted"));

    let output = fleet.ctl(&["resume", "--region", "-10,-10,40,10"]);
    assert!(
        output.status.success() && out(&output).contains("robot-2 may move again"),
        "{}{}",
        out(&output),
        err(&output)
    );
    until("near is done", || (fleet.task("near").0 == "done").then_some(()));
    assert_eq!(fleet.task("near").1.as_deref(), Some("robot-2"));
    assert_eq!(robot(&fleet, "robot-1").0, "halted");
    assert!(fleet.ctl(&["resume", "--robot", "robot-1"]).status.success());
    let x = robot(&fleet, "robot-1").1;
    until("it goes on", || {
        (robot(&fleet, "robot-1").1 > x + 20.0).then_some(())
    });
    let output = fleet.ctl(&["halt", "--ability", "fly"]);
    assert!(
        output.status.code() == Some(1) && err(&output).contains("no robot"),
        "{}",
        err(&output)
    );
    assert_eq!(fleet.ctl(&["halt"]).status.code(), Some(2));
}

#[test]
fn a_lost_robot_is_named_and_its_task_is_given_to_another() {
    let mut fleet = Fleet::new("lost", 2);
    let task = r#"{"id": "t", "stops": [{"x": 1, "y": 0, "service": 600}], "on_loss": "ask", "robot": "robot-1"}
        {"id": "u", "stops": [{"x": 1, "y": 0, "service": 600}], "on_loss": "ask"}"#;
    assert!(fleet.ctl(&["drain", "robot-2"]).status.success());
    assert!(fleet.ctl_with(&["submit"], task).status.success());
    until("it has both", || {
        let robots = [fleet.task("t").1, fleet.task("u").1];
        robots.iter().all(Option::is_some).then_some(())
    });
    fleet.robots.remove(0).signal("KILL");
    until("it is gone", || (fleet.alive() == 1).then_some(()));

    // Nobody waits for it for ever, and what it has is said. The test gives up long before this time-out could end the wait.
    let mut drain = fleet.command("fleetctl");
    drain.args(["--timeout", "3600", "drain", "--all", "--wait"]);
    let (code, said) = Process(drain.spawn().unwrap()).end();
    assert_eq!(code, Some(4), "{said}");
    assert!(
        said.contains("robot-1 is silent, and still has t, u") && said.contains("fleetctl reopen"),
        "{said}"
    );
    let output = fleet.ctl(&["halt", "robot-1"]);
    assert!(
        output.status.code() == Some(4) && err(&output).contains("robot-1: out of reach, last heard"),
        "{}",
        err(&output)
    );
    let output = fleet.ctl(&["list"]);
    assert!(
        out(&output).contains("is silent: it waits for this robot"),
        "{}",
        out(&output)
    );

    assert!(fleet.ctl(&["drain", "robot-2", "--undo"]).status.success());
    let output = fleet.ctl(&["reopen", "u"]);
    assert!(output.status.success(), "{}", err(&output));
    until("another has it", || {
        (fleet.task("u").1.as_deref() == Some("robot-2")).then_some(())
    });
    let output = fleet.ctl(&["reopen", "u"]);
    assert!(
        output.status.code() == Some(1) && err(&output).contains("its robot robot-2 is there"),
        "{}",
        err(&output)
    );
}

#[test]
fn a_paused_task_rests_and_the_audit_knows_who_ordered_it() {
    let fleet = Fleet::secured("rests", 1);
    let task = r#"{"id": "t", "stops": [{"x": 1, "y": 0}], "release": 4e9}"#;
    assert!(fleet.ctl_with(&["submit"], task).status.success());
    assert!(fleet.ctl(&["pause", "t"]).status.success());
    until("that is said", || {
        out(&fleet.ctl(&["explain", "t"]))
            .contains("it is paused")
            .then_some(())
    });
    assert!(fleet.ctl(&["resume", "t", "--robot", "robot-1"]).status.success());
    until("that is said", || {
        out(&fleet.ctl(&["explain", "t"]))
            .contains("it is not released until 2096-10-02T07:06:40Z")
            .then_some(())
    });
    let output = fleet.ctl(&["pause", "nobody"]);
    assert!(
        output.status.code() == Some(1) && err(&output).contains("there is no task nobody"),
        "{}",
        err(&output)
    );
    let audit = fleet.folder.join("data/orchestrator-1.audit.jsonl");
    until("both orders are written down", || {
        let text = fs::read_to_string(&audit).unwrap_or_default();
        let has = |what: &str| {
            text.lines()
                .any(|line| line.contains(what) && line.contains("operator.anna"))
        };
        (has(r#""pause""#) && has(r#""resume""#)).then_some(())
    });
    let bob = fleet.certs("bob");
    let output = fleet.ctl(&["--certs", &bob, "halt", "--all"]);
    assert!(
        output.status.code() == Some(3) && err(&output).contains("not allowed: bob is an observer"),
        "{}",
        err(&output)
    );
}

#[test]
fn a_robot_that_is_sent_to_charge_finishes_its_task_first_and_then_works_again() {
    let settings = "chargers = [[12, 0]]\nrobot.charging_time = 4.0\n\
        resources = [{ name = 'gate', kind = 'door', regions = [[5, -9, 6, 9]] }]\n\
        robot.battery = { capacity = 1e6, level = 0.5, per_metre = 1.0, per_second = 0.0 }\n";
    let fleet = Fleet::with("sent-to-charge", 1, settings);
    // The task must not end before the halt. So the robot waits at a gate between its stops.
    fleet.json(&["resources", "hold", "gate", "--for", "test", "--seconds", "600"]);
    let tasks = r#"{"id": "begun", "stops": [{"x": 1, "y": 0, "service": 0.2}, {"x": 9, "y": 0}]}
        {"id": "next", "stops": [{"x": 10, "y": 0, "service": 600}], "after": ["begun"]}"#;
    assert!(fleet.ctl_with(&["submit"], tasks).status.success());
    until("it has begun", || {
        (fleet.task("begun").0 == "running").then_some(())
    });
    // A halt keeps the robot at this task for as long as the order takes.
    assert!(fleet.ctl(&["halt", "robot-1"]).status.success());
    fleet.json(&["resources", "release", "gate", "--for", "test"]);
    let output = fleet.ctl(&["charge", "robot-1", "nobody"]);
    let said = "nobody: it has not reported here; the others go to charge";
    assert!(
        output.status.code() == Some(1) && err(&output).contains(said),
        "{}",
        err(&output)
    );
    assert_eq!(
        out(&fleet.ctl(&["charge", "robot-1"])),
        "robot-1 goes to charge\n"
    );
    assert!(fleet.ctl(&["resume", "--robot", "robot-1"]).status.success());

    until("it works again", || {
        (fleet.task("next").0 == "running").then_some(())
    });
    assert_eq!(fleet.task("begun").0, "done");
    until("it has charged before", || {
        (fleet.status()["robots"][0]["battery"].as_f64() > Some(0.85)).then_some(())
    });
}

#[test]
fn a_changed_task_is_done_with_its_new_values_and_a_begun_one_is_refused() {
    let fleet = Fleet::secured("changes", 2);
    let task =
        r#"{"id": "t", "stops": [{"x": 1, "y": 0, "service": 600}], "release": 4e9, "robot": "robot-1"}"#;
    assert!(fleet.ctl_with(&["submit"], task).status.success());
    let refused = |args: &[&str], code, said: &str| {
        let output = fleet.ctl(args);
        let (status, error) = (output.status.code(), err(&output));
        assert!(
            status == Some(code) && error.contains(said),
            "{status:?}: {error}"
        );
    };
    refused(&["change", "t", "note=x"], 2, "note: unknown field");
    refused(&["change", "u", "priority=low"], 1, "there is no task u");
    refused(&["change", "t", "robot=nobody"], 1, "robot: names nobody");
    refused(&["change", "t", "due=2090-01-01T12:00"], 1, "release time");
    let bob = fleet.certs("bob");
    refused(
        &["--certs", &bob, "change", "t", "priority=low"],
        3,
        "bob is an observer",
    );

    let change = ["change", "t", "priority=high", "robot=robot-2", "release="];
    until("it is changed", || {
        (out(&fleet.ctl(&change)) == "t is changed\n").then_some(())
    });
    until("it has begun", || (fleet.task("t").0 == "running").then_some(()));
    assert_eq!(fleet.task("t").1.as_deref(), Some("robot-2"));
    // A client that has missed the answer to its submission.
    assert!(fleet.ctl_with(&["submit"], task).status.success());
    refused(
        &["change", "t", "priority=low"],
        1,
        "t cannot be changed: robot-2 has begun it",
    );
    let audit = fleet.folder.join("data/orchestrator-1.audit.jsonl");
    until("the change is written down", || {
        let text = fs::read_to_string(&audit).unwrap_or_default();
        let parts = [
            r#""change""#,
            "operator.anna",
            r#"priority = \"high\", release = null"#,
        ];
        let is_it = |line: &str| parts.iter().all(|part| line.contains(part));
        text.lines().any(is_it).then_some(())
    });
}
