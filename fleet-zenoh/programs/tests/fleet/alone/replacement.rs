//! All robots of a fleet are replaced while it works.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;

use fleet_deploy::log;

use super::Site;
use crate::effort::{is_left_to_long_run, pick};
use crate::processes::{until, until_ok};

const BATCH: usize = 4;

/// The witnesses, by the last line about them that the robot has logged. `None` during a change.
fn witnesses(site: &Site, k: usize) -> Option<Vec<String>> {
    let said = site.said(&format!("r{k}"));
    let Some(last) = said.lines().rfind(|line| line.contains(": the witnesses ")) else {
        return Some(["r1", "r2", "r3"].map(str::to_owned).into());
    };
    Some(
        last.split_once("are now ")?
            .1
            .split(", ")
            .map(str::to_owned)
            .collect(),
    )
}

fn replace_all(name: &str, is_secured: bool) {
    let tasks = pick(60, 200);
    let among = Vec::from_iter((4..=10).map(|k| format!("r{k}")));
    let more = format!("strategy = 'distributed'\nsuccession = {{ after = 3.0, among = {among:?} }}");
    let site = Site::new(name, 10, is_secured, &more);
    let mut robots = BTreeMap::from_iter((1..=5).map(|k| (k, site.start_robot(k))));
    let _laptop = site.start_laptop(&[]);
    let (allowed, accepted) = (AtomicUsize::new(0), AtomicUsize::new(0));
    thread::scope(|scope| {
        scope.spawn(|| {
            for first in (0..tasks).step_by(BATCH) {
                until("more tasks may come", || {
                    (first < allowed.load(Relaxed)).then_some(())
                });
                let rows = (first..first + BATCH).map(|k| format!("t{k},{},{},0.8\n", k % 13, k % 7));
                site.ctl(
                    &["submit"],
                    &format!("id,x,y,service\n{}", String::from_iter(rows)),
                );
                accepted.fetch_add(BATCH, Relaxed);
                // This pace spreads the tasks over the changes. Nothing depends on it.
                thread::sleep(std::time::Duration::from_millis(500));
            }
        });
        for old in 1..=5 {
            allowed.store(old * tasks / 5, Relaxed);
            robots.insert(old + 5, site.start_robot(old + 5));
            // On a busy machine, a robot may be ready before any witness has answered, and then never logs that it takes part.
            site.until_says(&format!("r{}", old + 5), ": ready, start 1");
            let under_way = (old - 1) * tasks / 5 + 3 * BATCH;
            until("tasks arrive", || {
                (accepted.load(Relaxed) >= under_way).then_some(())
            });
            let leaver = robots.remove(&old).unwrap();
            leaver.signal(if old % 2 == 0 { "TERM" } else { "KILL" });
            leaver.end();
            until_ok("the fleet has replaced it", || {
                let set = witnesses(&site, old + 5).filter(|set| !set.contains(&format!("r{old}")));
                set.ok_or_else(|| site.said(&format!("r{}", old + 5)))
            });
        }
    });
    site.until_status("all is done", |status| status["tasks"]["done"] == tasks);
    let logs = Vec::from_iter((1..=10).map(|k| site.file(&format!("r{k}"), "jsonl")));
    let verdict = log::judge(&log::read(&logs).unwrap());
    assert_eq!(verdict.overlaps, [""; 0]);
    let finished: BTreeSet<String> = verdict.finished.into_keys().collect();
    assert_eq!(finished, (0..tasks).map(|k| format!("t{k}")).collect());
    let file = site.file("r2", "toml");
    std::fs::write(
        &file,
        std::fs::read_to_string(&file).unwrap().replace("'r1'", "'r9'"),
    )
    .unwrap();
    let edited = crate::processes::err(&site.command("robot", "r2").output().unwrap());
    assert!(edited.contains("witnesses: were r1, r2, r3 when"), "{edited}");
    assert!(site.said("r2").contains("hand over to"), "{}", site.said("r2"));
}

#[test]
fn all_five_robots_are_replaced_while_tasks_arrive() {
    replace_all("alone-replaced", false);
}

#[test]
fn all_five_robots_with_certificates_are_replaced_while_tasks_arrive() {
    if is_left_to_long_run() {
        return;
    }
    replace_all("alone-replaced-tls", true);
}

#[test]
fn the_witnesses_name_a_robot_that_holds_up_all_replacements() {
    let site = Site::new("alone-holdout", 4, false, "");
    site.write(
        "r4",
        &site.addresses[1..4],
        "robot.id = 'r4'\nsuccession.enabled = false",
    );
    let _robots = Vec::from_iter((1..=4).map(|k| site.start_robot(k)));
    site.until_says("r1", "with succession.enabled: r4");
}
