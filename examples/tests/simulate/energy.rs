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
fn a_scenario_has_dead_chargers_batteries_that_stop_early_and_levels_of_its_own() {
    // The robot takes the task when it has charged, which takes a second for each percent.
    let done_at = |keys: &str, battery: &str| {
        let scenario = format!(
            "{keys}
            task = [{{ at = 5, stops = [{{ x = 3, y = 2 }}] }}]
            [[robots]]
            name = 'cart'
            at = [{{ x = 2, y = 2 }}]
            charging_time = 100
            battery = {{ capacity = 1e6, level = 0.2{battery} }}"
        );
        let summary = summary("charger-faults", &scenario, "--duration=600");
        summary["makespan"].as_f64().unwrap()
    };
    for (keys, battery, seconds) in [
        ("", "", 70.0),
        ("charge_to = 0.5", "", 30.0),
        ("charge_below = 0.1", "", 5.0),
        ("settings = [{ robot.cart.charge_to = 0.6 }]", "", 40.0),
        ("", ", stops_at = 0.8", 180.0),
        ("dead_charger = [{ charger = { x = 2, y = 2 } }]", "", 120.0),
        (
            "dead_charger = [{ charger = { x = 2, y = 2 }, at = 20, repair_after = 30 }]",
            "",
            100.0,
        ),
    ] {
        let late = done_at(keys, battery) - seconds;
        assert!((0.0..10.0).contains(&late), "{keys}{battery}: {late}");
    }
}

#[test]
fn a_dead_charger_must_be_a_charger_and_the_levels_must_fit() {
    for (keys, field) in [
        ("dead_charger = [{ charger = 'plug' }]", "dead_charger[0].charger"),
        (
            "dead_charger = [{ charger = { x = 5, y = 2 } }]",
            "dead_charger[0].charger",
        ),
        ("charge_to = 0.2", "charge_to"),
        ("charge_below = 2", "charge_below"),
    ] {
        let folder = folder("charger-mistakes");
        let scenario = format!("{FLOOR}{keys}\nrobots = [{{}}]\ntasks = [{{ count = 1 }}]");
        fs::write(folder.join("site.toml"), scenario).unwrap();
        let ended = run("simulate", &folder, &["site.toml", "--no-report"]);
        assert!(
            ended.code == Some(1) && ended.err.contains(field),
            "{}",
            ended.err
        );
    }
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
