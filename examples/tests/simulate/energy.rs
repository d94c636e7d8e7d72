use std::fs;

use serde_json::Value;

use crate::program::{folder, run};

const FLOOR: &str =
    "duration = 6000\nchargers = [{ x = 2, y = 2 }]\nopen_floor = { width = 120, height = 8 }\n";

fn summary(test: &str, scenario: &str, choice: &str) -> Value {
    let folder = folder(test);
    fs::write(folder.join("site.toml"), format!("{FLOOR}{scenario}")).unwrap();
    let ended = run(
        "simulate",
        &folder,
        &["site.toml", "--json", "--no-report", choice],
    );
    serde_json::from_str(&ended.out).expect(&ended.err)
}

fn both_are_done(test: &str, scenario: &str) {
    for choice in [
        "--algorithm=auction-based",
        "--algorithm=plan-based",
        "--strategy=distributed",
    ] {
        let summary = summary(test, scenario, choice);
        assert_eq!(summary["tasks"]["done"], 2, "{choice}");
        assert_eq!(summary["ran_empty"], 0, "{choice}");
    }
}

#[test]
fn a_robot_charges_before_a_task_from_which_it_would_not_get_back() {
    let scenario = "task = [{ stops = [{ x = 72, y = 2 }] }, { at = 1500, stops = [{ x = 8, y = 2 }] }]
        robots = [{ at = [{ x = 2, y = 2 }], battery = { capacity = 2000, level = 0.5, reserve = 0.1, per_metre = 10 } }]";
    both_are_done("way-back", scenario);
}

#[test]
fn a_robot_leaves_a_queue_before_its_battery_is_empty() {
    let scenario = "resources = [{ name = 'press', kind = 'bay', regions = [[30, 0, 34, 4]] }]
        [[robots]]
        name = 'mains'
        at = [{ x = 28, y = 2 }]
        [[robots]]
        name = 'mobile'
        at = [{ x = 20, y = 2 }]
        battery = { capacity = 4e5, level = 0.4, reserve = 0.1, per_metre = 150, per_second = 100 }
        [[task]]
        robot = 'mains'
        stops = [{ x = 31, y = 2, service = 2400 }]
        [[task]]
        robot = 'mobile'
        at = 15
        stops = [{ x = 33, y = 2 }]";
    both_are_done("long-queue", scenario);
}

#[test]
fn the_summary_and_the_report_count_empty_robots_and_tasks_that_no_charge_allows() {
    let scenario = "task = [{ stops = [{ x = 110, y = 2 }] }]
        robots = [
            { at = [{ x = 2, y = 2 }], battery = { capacity = 1000, per_metre = 10 } },
            { at = [{ x = 60, y = 2 }], battery = { capacity = 1000, level = 0.2, per_metre = 10 } },
        ]";
    let folder = folder("ran-empty");
    fs::write(folder.join("site.toml"), format!("{FLOOR}{scenario}")).unwrap();
    let text = run("simulate", &folder, &["site.toml", "--duration=60"]).out;
    for label in ["ran empty", "no charge allows"] {
        let line = text.lines().find(|line| line.contains(label)).expect(&text);
        assert!(line.trim_end().ends_with(" 1"), "{line}");
    }
    let report = fs::read_to_string(folder.join("fleet-report.html")).unwrap();
    for words in ["ran empty", "stopped with an empty battery", "even when full"] {
        assert!(report.contains(words), "{words}");
    }
    let summary = summary("ran-empty-json", scenario, "--duration=60");
    assert_eq!([&summary["ran_empty"], &summary["out_of_range"]], [1, 1]);
}
