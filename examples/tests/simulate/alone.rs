//! Scenarios without a server, and links with a bit rate.

use std::fs;

use serde_json::Value;

use crate::effort::is_left_to_long_run;
use crate::program::{Ended, folder, run};

const FLEET: &str = "pattern = 'fleet'\nservers = 0\nstrategy = 'distributed'\n";
const TWO_GO: &str = "duration = 700.0\nopen_floor = { width = 30.0, height = 30.0 }\n\
    robots = [{ name = 'r', count = 7 }]\ntasks = [{ count = 30, arrivals = { uniform = 300.0 } }]\n\
    breakdown = [{ robot = 'r-2', at = 20.0 }, { robot = 'r-3', at = 100.0 }]\n";
const FAR: &str = "duration = 1200.0\nopen_floor = { width = 120.0, height = 120.0 }\n\
    zones.base = [[55.0, 55.0, 65.0, 65.0]]\nrobots = [{ count = 6, at = 'base' }]\n\
    tasks = [{ count = 30, arrivals = { poisson = 0.1 } }]\nnetwork.topology = { range = 35.0 }\n";

fn simulate(test: &str, text: &str) -> Ended {
    let folder = folder(test);
    fs::write(folder.join("alone.toml"), format!("{FLEET}{text}")).unwrap();
    run("simulate", &folder, &["alone.toml", "--json", "--no-report"])
}

fn done(test: &str, text: &str) -> u64 {
    let ended = simulate(test, text);
    let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
    assert_eq!(summary["broken"], Value::Null);
    summary["tasks"]["done"].as_u64().unwrap()
}

#[test]
fn a_fleet_without_servers_replaces_its_witnesses_unless_the_file_forbids_that() {
    assert_eq!(done("alone-default", TWO_GO), 30);
    assert_eq!(
        done(
            "alone-among",
            &format!("succession.among = ['r-6', 'r-7']\n{TWO_GO}")
        ),
        30
    );
    for key in ["enabled = false", "after = 200.0", "among = []"] {
        assert!(
            done("alone-fixed", &format!("succession.{key}\n{TWO_GO}")) < 15,
            "{key}"
        );
    }
}

#[test]
fn robots_that_return_to_their_link_do_more_than_those_that_stay() {
    if is_left_to_long_run() {
        return;
    }
    let (stay, come) = (
        done("alone-stay", FAR),
        done("alone-come", &format!("cut_off.returns = true\n{FAR}")),
    );
    assert!(come >= 2 * stay.max(5), "{stay} and {come}");
}

#[test]
fn a_link_that_is_wide_enough_works_and_another_is_refused_with_the_reason() {
    assert_eq!(
        done("alone-wide", &format!("network.bit_rate = 100_000\n{TWO_GO}")),
        30
    );
    for (keys, words) in [
        ("network.bit_rate = 2_000", "is below the "),
        ("network.queue = 8", "needs network.bit_rate"),
        ("succession.among = ['r-8']", "succession.among"),
        ("cut_off.work = true", "`work`"),
    ] {
        let ended = simulate("alone-refused", &format!("{keys}\n{TWO_GO}"));
        assert!(
            ended.code != Some(0) && ended.err.contains(words),
            "{}",
            ended.err
        );
    }
}
