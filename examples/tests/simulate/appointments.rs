//! Robots that are early, and tasks that may be interrupted, as a scenario file states them.

use std::fs;

use serde_json::Value;

use crate::program::{folder, run};

/// Asserts under each strategy that both tasks are done, and that none is late.
fn none_is_late(test: &str, scenario: &str) -> [Value; 3] {
    let (folder, hall) = (folder(test), format!("{}\n", ".".repeat(30)).repeat(9));
    fs::write(
        folder.join("hall.map"),
        format!("type octile\nheight 9\nwidth 30\nmap\n{hall}"),
    )
    .unwrap();
    fs::write(
        folder.join("site.toml"),
        format!("map = 'hall.map'\ntraffic.radius = 0.3\n{scenario}"),
    )
    .unwrap();
    ["centralized", "distributed", "hybrid"].map(|strategy| {
        let arguments = ["site.toml", "--json", "--no-report", "--strategy", strategy];
        let ended = run("simulate", &folder, &arguments);
        let summary: Value = serde_json::from_str(&ended.out).expect(&ended.err);
        assert_eq!(summary["tasks"]["done"], 2, "{strategy}");
        assert_eq!(summary["lateness"][0]["late"], 0, "{strategy}");
        summary
    })
}

#[test]
fn a_robot_that_is_early_leaves_the_station_to_a_critical_task() {
    let scenario = "robots = [{ name = 'r', at = [{ x = 8.5, y = 1.5 }, { x = 8.5, y = 7.5 }] }]
        [[task]]
        robot = 'r-1'
        release = 120
        stops = [{ x = 22.5, y = 4.5, service = 5 }]
        [[task]]
        robot = 'r-2'
        at = 30
        due = 70
        priority = 'critical'
        stops = [{ x = 22.5, y = 4.5, service = 5 }]";
    for summary in none_is_late("appointment", scenario) {
        assert!(summary["makespan"].as_f64().unwrap() < 126.0, "{summary}");
    }
}

#[test]
fn a_critical_task_interrupts_a_long_count() {
    let scenario = "robots = [{ at = [{ x = 8.5, y = 1.5 }] }]
        [[task]]
        priority = 'low'
        interruptible = true
        stops = [{ x = 9.5, y = 1.5, service = 600 }]
        [[task]]
        at = 30
        due = 70
        priority = 'critical'
        stops = [{ x = 22.5, y = 4.5, service = 5 }]";
    none_is_late("interruption", scenario);
}
