//! No robot reaches the leader, although the other orchestrators do.

use std::time::Instant;

use fleet_deploy::answers;

use super::{assert_each_done_once, assert_no_halt, count, over_both, submit, trip, two_rooms};
use crate::chaos::{ORCHESTRATORS, orchestrator, robot};
use crate::processes::until;

const TASKS: usize = 6;

fn work_goes_on(protocol: &str) {
    let Some(site) = two_rooms("leader", protocol) else {
        return;
    };
    // An orchestrator renews no lease that was granted while it was still getting its memory.
    until("all have their memory", || {
        let ready = site.status().into_iter().filter(|one| one["ready"] == true);
        (ready.count() == ORCHESTRATORS).then_some(())
    });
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
    assert_no_halt(&site, 1..=4);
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
    over_both(work_goes_on);
}
