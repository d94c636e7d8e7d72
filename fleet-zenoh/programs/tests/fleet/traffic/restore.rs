//! A site comes back from a backup, while a dead robot stands where the backup does not have it.

use std::fs;

use serde_json::json;

use super::hall::{Hall, rooms};
use super::{PARKING, TRAFFIC, assert_apart, errand, tour};
use crate::processes::{copy, until, until_ok};
use crate::restores::halt_in;

/// The restored one starts first, and is not the one that leads.
const ORCHESTRATORS: [&str; 3] = ["o2", "o1", "o3"];
const LIVING: [(&str, &str); 2] = [("r1", "p1"), ("r2", "p2")];

/// In the backup, r3 is at `p3`, and r1 and r2 each have a load to pick where they stand. After it, r3 drives to the `dock`.
fn back_up_and_work(hall: &mut Hall) {
    for (robot, site) in LIVING.into_iter().chain([("r3", "p3")]) {
        hall.start_robot(robot, site, &[]);
    }
    until("all hold floor", || {
        (hall.floor().robots.len() == 3).then_some(())
    });
    // Nothing in the backup keeps the two from these tasks: they are only switched off for now.
    LIVING.iter().for_each(|(robot, _)| hall.kill(robot));
    let delivery = |id, robot, from, to| {
        let stops = json!([{ "site": from, "load": [1] }, { "site": to, "load": [-1] }]);
        json!({ "id": id, "robot": robot, "stops": stops })
    };
    hall.submit([
        delivery("a", "r1", "p1", "dock"),
        delivery("b", "r2", "p2", "west"),
    ]);
    until("all have the tasks", || {
        (hall.statuses().iter().filter(|one| one.tasks.open == 2).count() == 3).then_some(())
    });
    until_ok("a backup can be taken", || {
        hall.run_orchestrator("--id o2 --backup backup")
    });
    hall.prints("cancel a b");
    LIVING
        .iter()
        .for_each(|(robot, site)| hall.start_robot(robot, site, &[]));
    hall.submit([
        errand("c", "r3", "dock", 3600.0),
        tour("d", "r1", &["west", "p1"]),
    ]);
    hall.until_done(1);
    until("each stands at its place", || {
        let places = [("r1", [0.5, 0.5]), ("r2", [0.5, 6.5]), ("r3", [3.5, 3.5])];
        let is_there = |(robot, place)| hall.poses(robot).pop().is_some_and(|(_, at)| at == place);
        places.into_iter().all(is_there).then_some(())
    });
}

/// Returns what `--trust-copy` prints.
fn restore(hall: &Hall) -> String {
    let data = hall.folder.join("data");
    for entry in fs::read_dir(&data).unwrap().map(Result::unwrap) {
        if entry.file_name().to_string_lossy().starts_with('o') {
            fs::remove_file(entry.path())
                .or_else(|_| fs::remove_dir_all(entry.path()))
                .unwrap();
        }
    }
    copy(&hall.folder.join("backup"), &data);
    hall.run_orchestrator("--id o2 --trust-copy").unwrap()
}

fn stands_until_one_order(name: &str, restarted: &[(&str, &str)]) {
    let settings = format!("robot.speed = 4.0\ntiming.lease = 3.0\n{TRAFFIC}{PARKING}robots = 3\n");
    let mut hall = Hall::open(name, rooms, &settings);
    back_up_and_work(&mut hall);
    ORCHESTRATORS
        .iter()
        .chain(&["r3"])
        .for_each(|name| hall.kill(name));
    restarted.iter().for_each(|(robot, _)| hall.kill(robot));
    let logged = LIVING.map(|(robot, _)| (robot, hall.poses(robot).len()));

    let printed = restore(&hall);
    for words in ["silent robots: r1, r2, r3\n", "may have been done: a, b\n"] {
        assert!(printed.contains(words), "{printed}");
    }
    restarted
        .iter()
        .for_each(|(robot, site)| hall.start_robot(robot, site, &[]));
    ORCHESTRATORS
        .iter()
        .for_each(|name| hall.start_orchestrator(name));
    hall.until_whole();
    // A robot that has kept running shows that the grants are out of date. Otherwise r3 holds its old place.
    let keeps_grants = restarted.len() == LIVING.len();
    until_ok("the fleet has settled", || {
        let (status, floor) = (hall.status(), hall.floor());
        assert_eq!((status.tasks.running, status.tasks.done), (0, 0));
        let halted = status
            .robots
            .iter()
            .filter(|robot| robot.state.alive && robot.state.halt.as_deref() == Some("halted"));
        let has_settled = halted.count() == 2
            && floor.started == keeps_grants
            && floor.robots.len() == 2 + usize::from(keeps_grants);
        has_settled.then_some(()).ok_or(format!("{status:?} {floor:?}"))
    });
    hall.until_prints("status", "silent robots: r3\n");
    if keeps_grants {
        hall.until_prints("status", "`fleetctl traffic remove r3`");
    }
    // The next leader lets no robot go either.
    hall.kill("o1");
    let status = hall.status();
    let checks = status.restore.unwrap();
    assert_eq!(
        (status.tasks.open, checks.total_tasks, checks.loads.len()),
        (2, 2, 0)
    );
    for (robot, before) in logged {
        let poses = hall.poses(robot).split_off(before - 1);
        assert!(
            poses.iter().all(|(_, at)| *at == poses[0].1),
            "{robot}: {poses:?}"
        );
    }

    hall.take_off("r3");
    hall.prints(&format!("resume --halt {}", halt_in(&printed)));
    hall.until_done(2);
    assert_eq!(hall.status().restore, None);
    assert_apart(&hall);
}

#[test]
fn after_a_power_cut_no_robot_works_until_one_order() {
    stands_until_one_order("restore-restarted", &LIVING);
}

#[test]
fn a_robot_that_has_kept_running_stands_too_and_the_order_starts_the_grants() {
    stands_until_one_order("restore-running", &LIVING[1..]);
}
