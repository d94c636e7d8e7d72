//! What happens in a shift under traffic control: a robot leaves, an aisle is closed, and the site changes.

use serde_json::json;

use super::hall::{Hall, delivery, rooms};
use super::{TRAFFIC, errand, start_robots};
use crate::processes::{err, until, until_ok};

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
        output.status.success().then_some(()).ok_or(err(&output))
    });
    let check = |hall: &Hall| {
        assert_eq!(
            Vec::from_iter(hall.floor().robots.into_iter().map(|it| it.robot)),
            ["r2"]
        );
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

#[test]
fn a_spill_holds_up_only_the_orders_of_its_station() {
    let mut hall = Hall::open("shift-spill", rooms, &format!("{QUICK}{TRAFFIC}robots = 2\n"));
    start_robots(&mut hall, 2);
    until("grants have started", || hall.floor().started.then_some(()));
    hall.prints("traffic close spill 15,3 16,4");
    // More orders wait than there are robots, and they come first.
    let held_up = [("store", "dock"), ("west", "store"), ("store", "west")];
    let free = [("west", "dock"), ("dock", "east"), ("dock", "west")];
    let orders = held_up.into_iter().chain(free).enumerate();
    hall.submit(orders.map(|(k, (from, to))| delivery(&format!("d{k}"), from, to)));
    hall.until_done(free.len());
    for k in 0..held_up.len() {
        hall.until_prints(&format!("explain d{k}"), "spill");
    }
    assert_eq!(hall.status().tasks.open, held_up.len());
}

#[test]
fn a_robot_charges_at_a_charger_that_was_added_while_the_site_works() {
    let battery =
        "robot.charging_time = 1.0\nrobot.battery = { capacity = 1000, level = 0.6, per_metre = 1 }\n";
    let mut hall = Hall::open(
        "shift-charger",
        rooms,
        &format!("{QUICK}{battery}{TRAFFIC}robots = 1\n"),
    );
    start_robots(&mut hall, 1);
    until("grants have started", || hall.floor().started.then_some(()));
    hall.prints("settings set resource.plug={kind='charger',stops=['dock']} --why more");
    until_ok("r1 goes to charge", || {
        let output = hall.ctl("charge r1");
        output.status.success().then_some(()).ok_or(err(&output))
    });
    until_ok("r1 has charged at the dock", || {
        let battery = hall.status().robots[0].state.battery;
        (battery > Some(0.7)).then_some(()).ok_or(json!(battery))
    });
    assert!(
        hall.poses("r1")
            .iter()
            .any(|(_, [x, y])| (x - 3.5).hypot(y - 3.5) < 0.1)
    );
}
