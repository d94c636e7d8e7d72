//! Processes that are told to end, and that begin again.

use std::fs;

use crate::processes::{Fleet, until};

#[test]
fn a_robot_that_is_told_to_stop_finishes_what_it_is_at_and_gives_back_the_rest() {
    let settings = "robot.drain_within = 600\nresources = [{ name = 'gate', kind = 'door', regions = [[5, -9, 6, 9]] }]\n";
    let mut fleet = Fleet::with("drains", 2, settings);
    assert!(fleet.ctl(&["drain", "robot-2"]).status.success());
    // The robot must still hold its tasks when the signal comes. So it waits at a gate until the test lets it through.
    fleet.json(&["resources", "hold", "gate", "--for", "test", "--seconds", "600"]);
    let task = |k: u32| {
        format!(r#"{{"id": "t{k}", "stops": [{{"x": 1, "y": {k}, "service": 0.2}}, {{"x": 9, "y": {k}}}]}}"#)
    };
    assert!(fleet.ctl_with(&["submit"], &task(0)).status.success());
    let log = fleet.folder.join("robot-1.jsonl");
    let wrote = |what: &str| {
        fs::read_to_string(&log)
            .unwrap_or_default()
            .contains(what)
            .then_some(())
    };
    until("it works", || wrote(r#""what":"begin""#));
    // Only now, or it could turn from one task to another on its way, and write that down as a stop.
    let tasks: String = (1..4).map(task).collect();
    assert!(fleet.ctl_with(&["submit"], &tasks).status.success());
    let has = || {
        fleet
            .json(&["list", "--phase", "held,running"])
            .as_array()
            .unwrap()
            .len()
    };
    until("it has all", || (has() >= 3).then_some(()));
    fleet.robots[0].signal("TERM");
    until("it keeps one", || (has() == 1).then_some(()));
    fleet.json(&["resources", "release", "gate", "--for", "test"]);
    let robot = fleet.robots.remove(0);
    let (code, said) = robot.end();
    assert_eq!(code, Some(0), "{said}");
    assert!(
        said.contains("robot-1 drains before it stops: it returns ")
            && said.contains("robot-1: drained and stopped"),
        "{said}"
    );
    assert!(!said.contains("returns 0"), "{said}");
    let text = fs::read_to_string(&log).unwrap();
    assert!(
        text.contains(r#""what":"end""#) && !text.contains(r#""what":"stop""#),
        "{text}"
    );
    // What it gave back is open at once, and the other one does it.
    assert!(fleet.ctl(&["drain", "robot-2", "--undo"]).status.success());
    for k in 0..4 {
        until("it is done", || {
            (fleet.task(&format!("t{k}")).0 == "done").then_some(())
        });
    }
}

#[test]
fn an_orchestrator_goes_on_where_it_was_killed() {
    let mut fleet = Fleet::new("resumes", 1);
    assert!(
        fleet
            .ctl_with(
                &["submit"],
                r#"{"id": "late", "stops": [{"x": 1, "y": 1}], "release": 4e9}"#
            )
            .status
            .success()
    );
    let killed = fleet.orchestrator.take().unwrap();
    killed.signal("KILL");
    assert_eq!(killed.end().0, None);
    fleet.start_orchestrator();
    let status = fleet.json(&["status"]);
    assert_eq!(status[0]["boot"], 2, "{status}");
    assert_eq!(fleet.json(&["list"])[0]["id"], "late");
    let orchestrator = fleet.orchestrator.take().unwrap();
    orchestrator.signal("TERM");
    let (code, said) = orchestrator.end();
    assert!(
        code == Some(0) && said.contains("orchestrator-1: stopped"),
        "{code:?} {said}"
    );
}
