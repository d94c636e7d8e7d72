//! Recurring work and byte budgets from the settings file.

use std::fs;

use fleet_deploy::log;

use crate::processes::{Fleet, err, folder, out, program, until};

#[test]
fn a_robot_over_its_budget_sheds_its_bids_and_says_so() {
    let fleet = Fleet::with("budget", 1, "bandwidth.total = 10");
    assert!(
        fleet
            .ctl_with(&["submit"], r#"{"id": "t", "stops": [{"x": 2, "y": 2}]}"#)
            .status
            .success()
    );
    until("the robot warns", || {
        out(&fleet.ctl(&["health"])).contains("bandwidth").then_some(())
    });
    assert_eq!((fleet.task("t").0.as_str(), fleet.alive()), ("open", 1));
}

#[test]
fn a_round_that_is_due_while_the_orchestrator_is_down_runs_once_afterwards() {
    let tasks = folder("round-tasks").join("patrol.csv");
    fs::write(&tasks, "id;x;y;after;robot\ngate;1;1;;\nyard;1;2;gate;robot-2\n").unwrap();
    let round = format!(
        "zone = 'Europe/Berlin'\n[[round]]\nname = 'patrol'\nwhen = '*/3 * * * * *'\ntasks = {tasks:?}\ncatch_up = 30\nmissed = 'all'"
    );
    let mut fleet = Fleet::with("rounds", 2, &round);
    until("a task is done", || {
        fleet.status()["tasks"]["done"].as_u64().filter(|done| *done > 0)
    });
    fleet.orchestrator = None;
    let missed = fleet.json(&["rounds", "--next", "1"])[0].clone();
    until("the round is past", || {
        (fleet.json(&["rounds"])[0] != missed).then_some(())
    });
    fleet.start_orchestrator();
    let yard = missed["tasks"][1].as_str().unwrap();
    until("the round is done", || {
        (fleet.ctl(&["explain", yard]).status.success() && fleet.task(yard).0 == "done").then_some(())
    });
    assert_eq!(fleet.task(yard).1.as_deref(), Some("robot-2"));
    fleet.robots.clear();
    let verdict = log::judge(&log::read(&[fleet.log(1), fleet.log(2)]).unwrap());
    assert!(
        verdict.finished.values().all(|times| *times == 1),
        "{:?}",
        verdict.finished
    );
}

#[test]
fn a_wrong_round_is_refused_with_its_cause() {
    let folder = folder("wrong-rounds");
    let (zone, daily, task) = ("zone = 'UTC'", "when = '0 6 * * *'", "x,y\n1,1");
    for (top, when, more, tasks, cause) in [
        (
            zone,
            daily,
            "except = [2026-12-24, '2027-01-01..2027-01-06']",
            task,
            "",
        ),
        ("", daily, "", task, "zone: is missing"),
        (
            zone,
            "when = 'daily at six'",
            "",
            task,
            "round[0].when: is no cron pattern",
        ),
        (zone, "when = '0 6 30 2 *'", "", task, "round[0].when"),
        (zone, daily, "except = ['24/12/2026']", task, "round[0].except"),
        (zone, daily, "catch_up = 50000", task, "half of timing.remember"),
        (
            zone,
            daily,
            "",
            "x,y,due\n1,1,14:00",
            "line 2: a recurring task has no fixed moments",
        ),
        (
            zone,
            daily,
            "",
            "x,y,after\n1,1,other",
            "other, which is not in the file",
        ),
    ] {
        fs::write(folder.join("t.csv"), tasks).unwrap();
        let text = format!("{top}\n[[round]]\nname = 'a'\ntasks = 't.csv'\n{when}\n{more}");
        fs::write(folder.join("site.toml"), &text).unwrap();
        let output = program("fleetctl")
            .args(["rounds", "--config"])
            .arg(folder.join("site.toml"))
            .output()
            .unwrap();
        assert_eq!(
            output.status.success(),
            cause.is_empty(),
            "{text}\n{}",
            err(&output)
        );
        assert!(err(&output).contains(cause), "{text}\n{}", err(&output));
    }
}
