//! Halts hold while the programs of a fleet are upgraded one by one.

use std::time::Instant;

use serde_json::Value;

use crate::chaos::{ORCHESTRATORS, fleet_of};
use crate::processes::{Build, err, until_ok};
use crate::site::Site;

#[track_caller]
fn order(fleet: &Site, line: &str) -> Value {
    let output = fleet.ctl(&Vec::from_iter(line.split(' '))).output().unwrap();
    assert!(output.status.success(), "{line}: {}", err(&output));
    serde_json::from_slice(&output.stdout).unwrap()
}

/// Waits until each orchestrator has exactly these robots for halted, and all others for free.
#[track_caller]
fn wait_for_halted(fleet: &Site, is_halted: impl Fn(&Value) -> bool) {
    until_ok("the robots have confirmed", || {
        let statuses = fleet.status();
        let mut robots = statuses
            .iter()
            .flat_map(|status| status["robots"].as_array().unwrap());
        let is_right = |robot: &Value| {
            robot["halt"]
                == if is_halted(&robot["robot"]) {
                    "halted"
                } else {
                    "free"
                }
        };
        (statuses.len() == ORCHESTRATORS && robots.all(is_right))
            .then_some(())
            .ok_or_else(|| format!("{statuses:?}"))
    });
}

#[test]
fn a_halt_holds_through_an_upgrade_and_earlier_robots_obey_a_locked_one() {
    let Some(earlier) = Build::earlier() else { return };
    let Some(mut fleet) = fleet_of("upgrade-halts", ORCHESTRATORS, |member| {
        member.of_build(earlier.clone())
    }) else {
        return;
    };
    fleet.people_have = earlier;
    let obeys = fleet.ctl(&["halt", "--help"]).output().unwrap().status.success();
    if obeys {
        order(&fleet, "halt --all");
        fleet.submit(4);
    }
    let orchestrators = fleet
        .names()
        .into_iter()
        .filter(|name| name.starts_with("orchestrator"));
    for name in orchestrators.chain(["robot-1".into()]) {
        fleet.restart_as(&name, Build::This);
        fleet.is_whole(Instant::now());
        if obeys {
            wait_for_halted(&fleet, |_| true);
        }
    }
    fleet.people_have = Build::This;
    if !obeys {
        let output = fleet.ctl(&["halt", "--all"]).output().unwrap();
        assert!(
            output.status.code() == Some(4) && err(&output).contains("robot-2"),
            "{}",
            err(&output)
        );
        fleet.submit(4);
        fleet.restart_as("robot-1", Build::This);
        fleet.is_whole(Instant::now());
        assert_eq!(fleet.status()[0]["tasks"]["open"], 4);
        return;
    }
    assert_eq!(fleet.status()[0]["tasks"]["open"], 4);

    let lock = order(&fleet, "halt robot-1 robot-2 --lock")["halt"]["name"].take();
    fleet.ctl(&["resume", "--all"]).output().unwrap();
    wait_for_halted(&fleet, |robot| robot == "robot-1" || robot == "robot-2");
    order(&fleet, &format!("resume --halt {}", lock.as_str().unwrap()));
    wait_for_halted(&fleet, |_| false);

    // A halt that only the upgraded orchestrators have given.
    order(&fleet, "halt --all");
    wait_for_halted(&fleet, |_| true);
    order(&fleet, "resume --all");
    fleet.ends_well();
}
