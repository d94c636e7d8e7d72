//! A site with traffic control is upgraded from an earlier build, and taken back.
//!
//! `FLEET_OLD_BIN` names the folder with the programs of the earlier build; without it this is left out.

use super::hall::{Hall, delivery, rooms};
use super::{PARKING, TRAFFIC, assert_apart, errand, tour};
use crate::processes::{Build, until, until_ok};

const ORCHESTRATORS: [&str; 3] = ["o1", "o2", "o3"];
/// It closes the southern corridor.
const CLOSE: &str = "traffic close spill 5,-1 7,2";

fn earlier() -> Option<Build> {
    let earlier = Build::earlier()?;
    let has_traffic = earlier.has_command("traffic");
    if !has_traffic {
        crate::left_out::say("the earlier build has no traffic control");
    }
    has_traffic.then_some(earlier)
}

/// Whether `build` reads the table that this one stores. Format 2 came in the same release as `fleetctl retire`.
fn reads_the_table(build: &Build) -> bool {
    build.has_command("retire")
}

/// A site of this `build` that grants floor to two robots.
fn site(name: &str, build: &Build) -> Hall {
    let settings = format!("robot.speed = 4.0\n{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open_as(build, name, rooms, &settings);
    super::start_robots(&mut hall, 2);
    until("grants have started", || hall.floor().started.then_some(()));
    hall
}

/// Stops all these orchestrators, and then starts them as `build`.
fn restart(hall: &mut Hall, names: &[&str], build: &Build) {
    names.iter().for_each(|name| hall.kill(name));
    hall.build = build.clone();
    names.iter().for_each(|name| hall.start_orchestrator(name));
}

/// Two deliveries for each robot, whose ways cross.
fn submit_work(hall: &Hall, prefix: &str) {
    let trips = [
        ("west", "east"),
        ("east", "dock"),
        ("dock", "east"),
        ("east", "west"),
    ];
    hall.submit(trips.iter().enumerate().map(|(k, (from, to))| {
        let mut task = delivery(&format!("{prefix}{k}"), from, to);
        task["robot"] = ["r1", "r2"][k % 2].into();
        task
    }));
}

#[test]
fn granted_floor_and_a_closure_are_kept_and_earlier_robots_go_on() {
    let Some(earlier) = earlier() else { return };
    let mut hall = site("upgrade-floor", &earlier);
    hall.prints(CLOSE);
    hall.submit([errand("long", "r1", "gate", 600.0)]);
    let holds_only_the_gate = |hall: &Hall| {
        let way = hall.floor().robots.swap_remove(0).way;
        (serde_json::json!(way)[0]["site"] == "gate" && way.len() == 1).then_some(way)
    };
    let way = until("r1 is at the gate", || holds_only_the_gate(&hall));
    // Only the table knows of a dead robot.
    hall.kill("r1");
    let closures = hall.floor().closures;

    restart(&mut hall, &ORCHESTRATORS, &Build::This);
    hall.until_whole();
    until("grants go on", || hall.floor().started.then_some(()));
    assert_eq!(hall.floor().closures, closures);
    assert_eq!(holds_only_the_gate(&hall), Some(way));

    hall.start_robot("r3", "p3", &[]);
    hall.submit([
        tour("old", "r2", &["east", "west", "east"]),
        tour("new", "r3", &["west", "east", "west"]),
    ]);
    hall.until_done(2);
    hall.submit([tour("behind", "r2", &["east", "store"])]);
    hall.until_prints("list --phase open", "r1 stands in the way");
    assert_apart(&hall);
    let is_closed = |(_, [x, y]): &(f64, [f64; 2])| (5.0..7.0).contains(x) && *y < 2.0;
    assert!(!hall.poses("r3").iter().any(is_closed));
}

/// Waits until `minority` is kept out, and then until `done` tasks are done. Only the others may lead meanwhile.
fn works_without(hall: &Hall, minority: &str, done: usize) {
    until_ok("the minority is kept out", || {
        let all = hall.statuses();
        let kept_out = all.iter().filter(|status| status.kept_out.is_some());
        let kept_out = Vec::from_iter(kept_out.map(|status| status.orchestrator.clone()));
        (all.len() == 3 && kept_out == [minority])
            .then_some(())
            .ok_or(kept_out.join(" "))
    });
    submit_work(hall, minority);
    until("the majority gets the work done", || {
        let all = hall.statuses();
        for status in all.iter().filter(|status| status.orchestrator == minority) {
            assert!(status.kept_out.is_some() && !status.leads, "{status:?}");
        }
        let mut leaders = all.iter().filter(|status| status.leads);
        leaders.any(|status| status.tasks.done >= done).then_some(())
    });
}

/// Gets `done` tasks done while `absent` is down, and starts it again as `build`.
/// The other two are of different builds, and each grant needs both.
fn works_together(hall: &mut Hall, absent: &str, build: &Build, done: usize) {
    hall.until_whole();
    hall.kill(absent);
    submit_work(hall, absent);
    hall.until_done(done);
    for status in hall.statuses() {
        assert!(status.kept_out.is_none(), "{status:?}");
    }
    hall.build = build.clone();
    hall.start_orchestrator(absent);
    hall.until_whole();
}

#[test]
fn in_each_mix_of_orchestrators_only_the_majority_grants() {
    let Some(earlier) = earlier() else { return };
    let mut hall = site("upgrade-mixes", &earlier);
    // Robots drive during each change, so that a second table would show in their poses.
    submit_work(&hall, "a");
    hall.until_done(1);
    restart(&mut hall, &["o3"], &Build::This);
    match reads_the_table(&earlier) {
        true => works_together(&mut hall, "o2", &earlier, 8),
        false => works_without(&hall, "o3", 8),
    }

    submit_work(&hall, "b");
    hall.until_done(9);
    restart(&mut hall, &["o2"], &Build::This);
    match reads_the_table(&earlier) {
        true => works_together(&mut hall, "o3", &Build::This, 16),
        false => works_without(&hall, "o1", 16),
    }

    restart(&mut hall, &["o1"], &Build::This);
    hall.until_whole();
    assert_apart(&hall);
}

#[test]
fn the_earlier_build_keeps_the_table_or_takes_it_for_lost_and_waits_for_a_person() {
    let Some(earlier) = earlier() else { return };
    let mut hall = site("upgrade-back", &Build::This);
    hall.prints(CLOSE);
    submit_work(&hall, "a");
    hall.until_done(4);
    let closures = hall.floor().closures;

    for (build, prefix, done) in [(&earlier, "b", 8), (&Build::This, "c", 12)] {
        restart(&mut hall, &ORCHESTRATORS, build);
        hall.until_whole();
        until("both robots have reported", || {
            (hall.floor().robots.len() == 2).then_some(())
        });
        if reads_the_table(build) {
            until("grants go on", || hall.floor().started.then_some(()));
            assert_eq!(hall.floor().closures, closures);
        } else {
            let floor = hall.floor();
            assert!(!floor.started && floor.closures.is_empty(), "{floor:?}");
            hall.prints(CLOSE);
            hall.prints("traffic start");
        }
        submit_work(&hall, prefix);
        hall.until_done(done);
        assert_eq!(hall.floor().closures.len(), 1);
    }
    assert_apart(&hall);
}
