//! What happens in a shift under traffic control: a robot leaves, an aisle is closed, and the site changes.

use serde_json::json;

use super::hall::{Hall, rooms};
use super::{TRAFFIC, errand, start_robots};
use crate::processes::until_ok;

const QUICK: &str = "robot.speed = 6.0\ntiming = { lease = 3.0, heartbeat = 0.5 }\n";

#[test]
fn a_retired_robot_frees_its_floor_and_stays_away_under_the_next_leader() {
    let mut hall = Hall::open("shift-retire", rooms, &format!("{QUICK}{TRAFFIC}robots = 2\n"));
    start_robots(&mut hall, 2);
    hall.submit([errand("before", "r1", "west", 0.0)]);
    hall.until_done(1);
    hall.prints("drain r1 --wait");
    hall.kill("r1");
    until_ok("r1 is retired", || {
        let output = hall.ctl("retire r1");
        output.status.success().then_some(()).ok_or(json!(output.status.code()))
    });
    let check = |hall: &Hall| {
        assert_eq!(Vec::from_iter(hall.floor().robots.into_iter().map(|it| it.robot)), ["r2"]);
        assert!(!hall.prints("status").contains("r1"));
    };
    until_ok("no orchestrator shows r1", || {
        let printed = hall.prints("status --json");
        (!printed.contains("\"r1\"")).then_some(()).ok_or(printed)
    });
    check(&hall);
    let leader = hall.status().orchestrator;
    hall.kill(&leader);
    check(&hall);
    hall.submit([errand("after", "r2", "west", 0.0)]);
    hall.until_done(2);
}
