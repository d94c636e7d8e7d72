//! No robot reaches the leader, although the other orchestrators do.

use std::fs;
use std::time::Instant;

use fleet_deploy::answers;
use serde_json::Value;

use super::{assert_each_done_once, count, over_all, submit, trip, two_rooms, until_all_are_ready};
use crate::chaos::{ORCHESTRATORS, orchestrator, robot};
use crate::processes::until;

const TASKS: usize = 6;

fn work_goes_on(protocol: &str) {
    let Some(site) = two_rooms("leader", protocol) else {
        return;
    };
    until_all_are_ready(&site);
    let first = orchestrator(1);
    until("the first one leads", || (site.leader() == first).then_some(()));
    let separate = |drops| {
        for k in 1..=4 {
            site.network
                .separate(site.machine(&first), site.machine(&robot(k)), drops);
        }
    };
    submit(&site, (0..TASKS).map(trip));
    until("a robot has begun to load", || {
        (1..=4).any(|k| count(&site, k, "begin") > 0).then_some(())
    });
    separate(true);
    let cut = Instant::now();
    until("another one leads", || (site.leader() != first).then_some(()));
    println!(
        "{protocol}: another orchestrator leads after {:.1?}",
        cut.elapsed()
    );
    assert_each_done_once(&site, TASKS);
    for k in 1..=4 {
        for line in fs::read_to_string(site.log(&robot(k))).unwrap().lines() {
            let Ok(line) = serde_json::from_str::<Value>(line) else {
                continue; // the robot is still writing it
            };
            // With `Later` a robot only turns to another of its tasks.
            assert!(line["what"] != "stop" || line["why"] == "Later", "{line}");
        }
    }
    for status in site.status() {
        assert_eq!(answers::alive(&status), 4, "{status}");
    }
    for name in (1..=ORCHESTRATORS).map(orchestrator) {
        let said = site.said(&name);
        for words in ["is lost", "fleetctl reopen", "fleetctl clear"] {
            assert!(!said.contains(words), "{name}: {said}");
        }
    }
    separate(false);
    site.is_whole(Instant::now());
    until("the first one leads again", || {
        (site.leader() == first).then_some(())
    });
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn a_leader_that_no_robot_reaches_hands_over_and_work_goes_on() {
    over_all(work_goes_on);
}
