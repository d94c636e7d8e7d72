//! An order that only one witness has taken reaches the fleet, although that witness is replaced.

use std::collections::BTreeMap;

use fleet_deploy::answers;

use super::Site;
use crate::effort::is_left_to_long_run;
use crate::processes::{Process, err, fed, until_ok};

fn start(name: &str) -> (Site, BTreeMap<usize, Process>, Process) {
    let site = Site::new(name, 5, false, "succession.after = 2.0");
    let robots = BTreeMap::from_iter((1..=5).map(|k| (k, site.start_robot(k))));
    let laptop = site.start_laptop(&[]);
    site.until_status("it sees all robots", |status| answers::alive(status) == 5);
    (site, robots, laptop)
}

/// Gives a locked halt and a task while the laptop hears only `r1`.
fn order_without_majority(site: &Site) {
    let ctl = |arguments: &[&str], input| {
        let mut command = site.command("fleetctl", "anna");
        err(&fed(command.args(arguments).args(["--timeout", "3"]), input))
    };
    until_ok("r1 takes the halt", || {
        let said = ctl(
            &[
                "halt",
                "--all",
                "--lock",
                "--why",
                "a spill",
                "--order-id",
                "spill",
            ],
            "",
        );
        let is_halted = site.said("r1").contains("stops, as people ordered");
        (is_halted && said.contains("no majority"))
            .then_some(())
            .ok_or(said)
    });
    site.until_status("the status says who may lack it", |status| {
        status["halts"][0]["lacks_majority"] == true
    });
    // On a busy machine, three seconds may pass without any answer.
    until_ok("the task is kept", || {
        let said = ctl(&["submit"], "id,x,y\nkept,1,5\n");
        said.contains("is kept").then_some(()).ok_or(said)
    });
}

fn assert_that_the_fleet_has_both(site: &Site) {
    (2..=5).for_each(|k| site.until_says(&format!("r{k}"), "stops, as people ordered"));
    let status = site.until_status("a majority has both", |status| {
        let halt = &status["halts"][0];
        halt["why"] == "a spill" && halt["lacks_majority"].is_null() && status["tasks"]["open"] == 1
    });
    let halt = &status["halts"][0];
    assert!(halt["locked"] == true && halt["all"] == true, "{halt}");
    site.ctl(&["resume", "--halt", halt["name"].as_str().unwrap()], "");
    site.until_status("the task is done", |status| status["tasks"]["done"] == 1);
}

#[test]
fn a_laptop_halts_the_site_while_it_is_cut_off_with_one_witness() {
    let (site, mut robots, laptop) = start("alone-halt-apart");
    robots.retain(|k, _| *k == 1);
    order_without_majority(&site);
    robots[&1].signal("STOP");
    laptop.signal("STOP");
    robots.extend((2..=5).map(|k| (k, site.start_robot(k))));
    site.until_says("r2", "the witnesses are now");
    robots[&1].signal("CONT");
    laptop.signal("CONT");
    assert_that_the_fleet_has_both(&site);
}

#[test]
fn a_laptop_halts_the_site_through_a_former_witness_that_starts_first() {
    if is_left_to_long_run() {
        return;
    }
    let (site, mut robots, laptop) = start("alone-halt-morning");
    drop((robots.remove(&1), laptop));
    site.until_says("r2", "the witnesses are now");
    robots.clear();
    robots.insert(1, site.start_robot(1));
    let _laptop = site.start_laptop(&[]);
    order_without_majority(&site);
    robots.extend((2..=5).map(|k| (k, site.start_robot(k))));
    assert_that_the_fleet_has_both(&site);
}
