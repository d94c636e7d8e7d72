//! A robot process whose safety check fails stands where it is.

use std::fs;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::processes::{Fleet, err, until, until_ok};

#[test]
fn a_robot_whose_safety_check_fails_stays_in_its_aisle_and_holds_it() {
    let aisle = "resources = [{ name = 'aisle', kind = 'zone', regions = [[5, -1, 305, 1]] }]\n";
    let mut fleet = Fleet::with("unsafe-aisle", 0, aisle);
    let (settings, button) = (fleet.folder.join("fleet.toml"), fleet.folder.join("button"));
    let set_button = |line: &str| {
        fs::write(button.with_extension("new"), line).unwrap();
        fs::rename(button.with_extension("new"), &button).unwrap();
    };
    set_button("OK\n");
    let check = format!("health.checks.safety = {{ file = {button:?}, recover_after = 0 }}\n");
    fs::write(&settings, fs::read_to_string(&settings).unwrap() + &check).unwrap();
    fleet.robots.push(fleet.start_robot(1));
    let x = || fleet.json(&["status"])[0]["robots"][0]["x"].as_f64();

    // The work keeps the robot in the aisle, however late the button is pressed.
    let task = json!({ "id": "t", "stops": [{ "x": 150, "y": 0, "service": 600 }] });
    let submitted = fleet.ctl_with(&["submit"], &task.to_string());
    assert!(submitted.status.success(), "{}", err(&submitted));
    until("it works in the aisle", || (x() == Some(150.0)).then_some(()));
    set_button("ERROR pressed\n");
    until("it has left its task", || {
        let log = fs::read_to_string(fleet.log(1)).unwrap();
        log.contains(r#""stop""#).then_some(())
    });
    let place = || {
        let robot = fleet.json(&["status"])[0]["robots"][0].take();
        (robot["x"].as_f64().unwrap(), robot["y"].as_f64().unwrap())
    };
    // Several heartbeats, each of which would show a drive.
    let end = Instant::now() + Duration::from_secs(3);
    while Instant::now() < end {
        assert_eq!(place(), (150.0, 0.0));
    }
    assert_eq!(fleet.json(&["resources"])[0]["holders"][0]["robot"], "robot-1");

    fleet.json(&["cancel", "t"]);
    set_button("OK\n");
    until_ok("it has left the aisle", || {
        let aisle = fleet.json(&["resources"])[0].take();
        (aisle["holders"] == json!([])).then_some(()).ok_or(aisle)
    });
    assert_ne!(place(), (150.0, 0.0));
}
