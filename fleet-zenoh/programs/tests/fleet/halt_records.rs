//! A halt holds until somebody ends it, and people see whose it is.

use serde_json::{Value, json};

use crate::http::Client;
use crate::processes::{Fleet, Process, err, out, until, until_ok};

const LONG_NAME: &str = "humanoid-line-a-07";

/// The standard output and the standard error of a command, which must end with `code`.
#[track_caller]
fn ctl(fleet: &Fleet, line: &str, code: i32) -> (String, String) {
    let output = fleet.ctl(&Vec::from_iter(line.split(' ')));
    let said = (out(&output), err(&output));
    assert_eq!(output.status.code(), Some(code), "{line}: {said:?}");
    said
}

/// Gives a halt, and reads its name where people do.
#[track_caller]
fn halt(fleet: &Fleet, line: &str) -> String {
    let (said, _) = ctl(fleet, &format!("halt {line}"), 0);
    let name = said
        .lines()
        .find_map(|line| line.strip_prefix("to end it: fleetctl resume --halt "));
    name.expect(&said).to_owned()
}

#[track_caller]
fn has(text: &str, part: &str) {
    assert!(text.contains(part), "'{part}' is not in: {text}");
}

/// Waits until robot `k` reports that it stands, which must be where it has started.
fn stands_at_its_start(fleet: &Fleet, k: u32) {
    let name = format!("robot-{k}");
    let robot = until_ok("the robot stands still", || {
        let status = fleet.json(&["status"]);
        let mut robots = status[0]["robots"].as_array().unwrap().iter();
        let robot = robots.find(|robot| robot["robot"] == name && robot["stands_still"] == true);
        robot.cloned().ok_or(status)
    });
    assert_eq!(
        json!([robot["x"], robot["y"], robot["tasks"]]),
        json!([f64::from(k), 0.0, 0])
    );
}

#[test]
fn a_halt_of_the_site_covers_a_late_robot_and_ends_alone() {
    let mut fleet = Fleet::new("halt-records", 1);
    let lock = halt(&fleet, "robot-1 --as anna --why wheel --lock");
    let site = halt(&fleet, "--all --as bob --reason visitors");
    let tasks =
        ["robot-1", "robot-2"].map(|robot| json!({"id": robot, "robot": robot, "stops": [{"x": 5, "y": 5}]}));
    assert!(
        fleet
            .ctl_with(&["submit"], &json!(tasks).to_string())
            .status
            .success()
    );
    fleet.robots.push(fleet.start_robot(2));
    stands_at_its_start(&fleet, 2);

    fleet.robots.clear();
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    fleet.robots = vec![fleet.start_robot(1), fleet.start_robot(2)];
    (1..=2).for_each(|k| stands_at_its_start(&fleet, k));
    let (status, _) = ctl(&fleet, "status", 0);
    has(&status, &format!("{lock} of robot-1, locked, by anna, since 2"));
    has(&status, &format!("Z: wheel\n{site} of the site, by bob, since 2"));

    let (said, _) = ctl(&fleet, &format!("resume --halt {site}"), 0);
    has(&said, &format!("ended: {site} of the site, by bob"));
    has(&said, &format!("remains for robot-1: {lock}"));
    assert!(said.ends_with("wheel\nrobot-2 may move again\n"), "{said}");
    until("robot-2 has worked", || {
        (fleet.task("robot-2").0 == "done").then_some(())
    });

    for line in ["resume --all", "resume --robot robot-1"] {
        has(
            &ctl(&fleet, line, 1).1,
            &format!("robot-1 stays halted, because {lock} is locked"),
        );
    }
    stands_at_its_start(&fleet, 1);
    ctl(&fleet, &format!("resume --halt {lock}"), 0);
    until("robot-1 has worked", || {
        (fleet.task("robot-1").0 == "done").then_some(())
    });
    assert_eq!(fleet.json(&["status"])[0].get("halts"), None);
}

#[test]
fn resume_takes_the_name_of_a_robot_unless_a_task_has_it() {
    let fleet = Fleet::new("resume-by-name", 2);
    let namesake = fleet.ctl_with(&["submit"], "id,x,y,needs\nrobot-2,1,1,wings\n");
    assert!(namesake.status.success(), "{}", err(&namesake));
    ctl(&fleet, "halt robot-1 robot-2", 0);
    ctl(&fleet, "pause robot-2", 0);
    let (said, _) = ctl(&fleet, "resume robot-1 robot-2", 0);
    assert_eq!(said, "robot-2 goes on\nrobot-1 may move again\n");
    assert_eq!(fleet.status()["robots"][1]["halt"], "halted");

    ctl(&fleet, "halt robot-1 --lock", 0);
    has(&ctl(&fleet, "resume robot-1", 1).1, "robot-1 stays halted");
    has(&ctl(&fleet, "resume robot-9", 1).1, "there is no task robot-9");
}

#[test]
fn a_resume_of_robots_says_whose_halts_it_has_ended() {
    let fleet = Fleet::new("halt-sweeps", 2);
    has(&ctl(&fleet, "halt robot-1 --as anna", 0).1, "resume --halt halt-");
    let site = halt(&fleet, "--all --as bob --order-id 1");
    let (said, _) = ctl(&fleet, "resume --robot robot-2", 0);
    has(&said, &format!("ended for robot-2: {site} of the site"));
    has(&ctl(&fleet, "status", 0).0, "the site (except robot-2), by bob");
    has(
        &ctl(&fleet, "halt --all --as bob --order-id 1", 1).1,
        "replaced this one for robot-2.",
    );
    let (said, _) = ctl(&fleet, "resume --all", 0);
    has(&said, &format!("ended: {site} of the site"));
    has(&said, ", by anna");
}

#[test]
fn a_repeated_halt_that_has_ended_fails_also_without_robots() {
    let fleet = Fleet::new("halt-repeated", 0);
    let name = halt(&fleet, "--all --order-id 1");
    assert_eq!(halt(&fleet, "--all --order-id 1"), name);
    let other = halt(&fleet, "--all --lock");
    has(
        &ctl(&fleet, &format!("resume --halt {name}"), 0).0,
        &format!("remains: {other}"),
    );
    let (said, error) = ctl(&fleet, "halt --all --order-id 1", 1);
    assert_eq!(said, "");
    has(&error, "a later order has replaced this one for the site");
    has(
        &ctl(&fleet, "resume --all", 1).1,
        &format!("the site stays halted, because {other} is locked"),
    );
    has(&ctl(&fleet, "resume --halt mine", 1).1, "is no name of a halt");
}

#[test]
fn http_shows_a_halt_and_ends_it_by_its_name() {
    let mut fleet = Fleet::new("halt-http", 0);
    let client = Client::of(&mut fleet, &[]);
    let _robot = Process(fleet.command("robot").args(["--id", LONG_NAME]).spawn().unwrap());
    let robot = || client.get("robots")["robots"][0].clone();
    until("it is there", || (robot()["robot"] == LONG_NAME).then_some(()));
    let order = |verb: &str, body: &Value| {
        let (status, answer) = client.answer("POST", &format!("orders/{verb}"), body);
        assert_eq!(status, 200, "{answer}");
        answer
    };
    let given = json!({"robots": [LONG_NAME], "why": "<b>\"Öl\"</b>", "locked": true});
    let halt = order("halt", &given)["halt"].clone();
    for key in ["robots", "why", "locked"] {
        assert_eq!(halt[key], given[key]);
    }
    assert!(halt["by"].is_string() && halt["at"].is_number(), "{halt}");
    until("it stands", || (robot()["stands_still"] == true).then_some(()));
    assert_eq!(robot()["halts"], json!([halt["name"]]));
    for path in ["status", "robots"] {
        assert_eq!(client.get(path)["halts"], json!([halt]));
    }
    has(&ctl(&fleet, "status", 0).0, &format!("of {LONG_NAME}, locked"));
    has(
        &ctl(&fleet, &format!("resume --robot {LONG_NAME}"), 1).1,
        &format!("{LONG_NAME} stays halted"),
    );
    assert_eq!(order("resume", &json!({"all": true}))["remaining"], json!([halt]));

    let end = json!({"halts": [halt["name"]]});
    until("a step ends it", || {
        client
            .get("alerts")
            .to_string()
            .contains(&end.to_string())
            .then_some(())
    });
    assert_eq!(order("resume", &end)["ended"][0]["name"], halt["name"]);
    until("it is free", || (robot()["halt"] == "free").then_some(()));
    assert_eq!(client.get("status").get("halts"), None);
}
