use std::fs;

use serde_json::Value;

use crate::program::{folder, run};

const SITE: &str = "open_floor = { width = 30, height = 30 }\ntasks = [{ count = 20, service = 3 }]\n[[robots]]\ncount = 2\n";

/// Seconds until 20 tasks are done by two sound robots, and by `more`.
fn seconds(more: &str, choice: &str) -> f64 {
    let folder = folder("own-prices");
    fs::write(folder.join("site.toml"), format!("{SITE}{more}")).unwrap();
    let ended = run(
        "simulate",
        &folder,
        &["site.toml", "--json", "--no-report", choice],
    );
    let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
    assert_eq!(summary["tasks"]["done"], 20, "{choice}");
    summary["makespan"].as_f64().unwrap()
}

#[test]
fn a_robot_that_states_its_slowness_is_that_slow_and_holds_nobody_up() {
    for choice in [
        "--algorithm=auction-based",
        "--algorithm=plan-based",
        "--strategy=distributed",
        "--strategy=hybrid",
    ] {
        let without = seconds("", choice);
        assert!(seconds("prices.slowness = 3", choice) > 2.0 * without, "{choice}");
        let with = seconds("[[robots]]\nprices.slowness = 20", choice);
        assert!(with <= 1.25 * without, "{choice}: {with} s for {without} s");
    }
}

#[test]
fn wrong_prices_are_refused_under_their_key() {
    let folder = folder("wrong-prices");
    for (prices, says) in [
        ("slowness = 0.5", "robots[0].prices.slowness"),
        ("time = -1.0", "robots[0].prices.time"),
        ("actions.pick.cost = 1.0", "not among the robot's `actions`"),
    ] {
        fs::write(folder.join("site.toml"), format!("{SITE}prices.{prices}")).unwrap();
        let ended = run("simulate", &folder, &["site.toml", "--no-report"]);
        assert!(ended.out.is_empty() && ended.err.contains(says), "{}", ended.err);
    }
}
