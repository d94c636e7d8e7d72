//! A scenario of the first builds that fleets were run with, and the robots and tasks that they read from it, in JSON.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_core::{Robot, Task};
use fleet_simulator::scenario::Scenario;
use serde_json::Value;

use crate::readers::common::open;

fn recorded(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/formats")
        .join(name)
}

fn read(name: &str) -> Value {
    serde_json::from_str(&fs::read_to_string(recorded(name)).unwrap()).unwrap()
}

fn scenario() -> Scenario {
    open(recorded("small.toml")).unwrap()
}

#[test]
fn a_recorded_scenario_has_the_robots_and_tasks_that_it_had() {
    let scenario = scenario();
    let robots: Vec<Robot> = serde_json::from_value(read("robots.json")).unwrap();
    // The scenario names no `on_loss`, so its tasks get today's default.
    let tasks = read("tasks.json")
        .to_string()
        .replace(r#""on_loss":"retry""#, r#""on_loss":"resume""#);
    let tasks: Vec<Task> = serde_json::from_str(&tasks).unwrap();
    assert_eq!((robots.len(), tasks.len()), (4, 32));
    assert!(scenario.robots.iter().map(|named| &named.robot).eq(&robots));
    assert!(scenario.tasks.iter().map(|timed| &timed.task).eq(&tasks));
}

#[test]
#[ignore = "runs only by hand: it writes the recorded robots and tasks anew"]
fn record() {
    let scenario = scenario();
    let robots: Vec<_> = scenario.robots.iter().map(|named| &named.robot).collect();
    let tasks: Vec<_> = scenario.tasks.iter().map(|timed| &timed.task).collect();
    fs::write(
        recorded("robots.json"),
        serde_json::to_string(&robots).unwrap() + "\n",
    )
    .unwrap();
    fs::write(
        recorded("tasks.json"),
        serde_json::to_string(&tasks).unwrap() + "\n",
    )
    .unwrap();
}
