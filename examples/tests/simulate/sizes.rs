//! One run with another number of robots or chargers, and with the bodies that the files state.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_simulator::readers::{self, Options};
use fleet_simulator::scenario::{Reveal, Scenario};
use serde_json::Value;

use crate::program::{Ended, folder, run};

const MIXED: &str = "map = 'hall.map'
pool = 12
zones.home = [[0, 0, 4, 0]]
robots = [
  { name = 'cart', count = 4, at = 'home', speed = [1.0, 2.0] },
  { name = 'fork', at = [[0, 5], [2, 5]], abilities = ['lift'] },
]
task = [{ name = 'own', stops = [[3, 3]], robot = 'fork-2' }]
tasks = [{ count = 8 }, { count = 2, needs = ['lift'] }]
breakdown = [{ robot = 'cart-4', at = 5, repair_after = 5 }]
partition = [{ from = 1, until = 2, robots = ['cart-3'] }, { from = 3, until = 4, robots = 'all' }]
settings = [{ at = 2, robot.cart-2.charge_below = 0.3 }]
";
const LOW: &str = "battery = { capacity = 1000, level = 0.1 }";

/// A folder with an empty hall of 8 by 6 m, and these files.
pub(super) fn files(test: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = folder(&format!("sizes-{test}"));
    let hall = format!("type octile\nheight 6\nwidth 8\nmap\n{}", "........\n".repeat(6));
    for (name, text) in files.iter().chain(&[("hall.map", hall.as_str())]) {
        fs::write(folder.join(name), text).unwrap();
    }
    folder
}

pub(super) fn simulate(folder: &Path, arguments: &str) -> Ended {
    run("simulate", folder, &arguments.split(' ').collect::<Vec<_>>())
}

pub(super) fn json(folder: &Path, arguments: &str) -> Value {
    let ended = simulate(folder, &format!("{arguments} --json"));
    assert_eq!(ended.code, Some(0), "{arguments}: {}", ended.err);
    serde_json::from_str(&ended.out).unwrap()
}

fn names(scenario: &Scenario) -> Vec<&str> {
    scenario.robots.iter().map(|named| named.name.as_str()).collect()
}

#[test]
fn groups_keep_their_proportions_and_the_orders_stay() {
    let path = files("groups", &[("s.toml", MIXED)]).join("s.toml");
    let [written, same, small, large] = [None, Some(6), Some(3), Some(12)].map(|robots| {
        readers::open(
            &path,
            &Options {
                robots,
                ..Options::default()
            },
        )
        .unwrap()
    });
    assert_eq!(written, same);
    assert_eq!(names(&small), ["cart-1", "cart-4", "fork-2"]);
    assert_eq!(
        names(&large)[7..],
        ["cart-8", "fork-1", "fork-2", "fork-3", "fork-4"]
    );
    assert!(written.robots.iter().all(|robot| large.robots.contains(robot)));
    for (other, size) in [(&small, 6), (&large, 24)] {
        assert_eq!(
            (&other.tasks, &other.breakdowns),
            (&written.tasks, &written.breakdowns)
        );
        assert_eq!(other.reveal, Reveal::Pool { size });
        assert_eq!(other.partitions.last().unwrap().robots.len(), other.robots.len());
    }
    assert!(small.notes[0].contains("spared 1 of the 3"), "{:?}", small.notes);
}

#[test]
fn a_scenario_runs_with_any_fleet_that_can_do_its_tasks() {
    let folder = files("any", &[("s.toml", MIXED)]);
    for robots in [2, 9] {
        let summary = json(&folder, &format!("s.toml --traffic --robots {robots}"));
        assert_eq!(
            (&summary["robots"], &summary["tasks"]["done"]),
            (&robots.into(), &11.into())
        );
    }
    assert_eq!(json(&folder, "--robots 7 --duration 5")["robots"], 7);
    for (robots, says) in [
        (0, "at least one"),
        (1, "too small for task \"own\""),
        (60, "no room"),
        (100_001, "more than"),
    ] {
        let ended = simulate(&folder, &format!("s.toml --robots {robots}"));
        assert!(ended.code == Some(1) && ended.err.contains(says), "{ended:?}");
    }
}

#[test]
fn a_counted_charger_serves_one_robot_at_a_time() {
    let fleet = format!(
        "robots = [{{ count = 2, {LOW}, charging_time = 1000 }}]\ntasks = [{{ count = 1, arrivals.start = 500 }}]"
    );
    let marked = "levels:\n  L1:\n    vertices:\n    - [0, 0, {name: a, is_charger: true}]\n    - [4, 0, {name: b, is_charger: true}]\n    lanes:\n    - [0, 1, {}]\n    - [1, 0, {}]\nbuilding_name: hall\n";
    for chargers in [
        "map = 'hall.map'\nchargers = [[0, 0], [4, 0]]",
        "map = 'hall.map'\nchargers = [[0, 0]]\nresources = [{ name = 'charger-1', kind = 'charger', stops = [[4, 0]] }]",
        "map = 'marked.yaml'",
    ] {
        let folder = files(
            "chargers",
            &[
                ("s.toml", &format!("{chargers}\n{fleet}")),
                ("marked.yaml", marked),
            ],
        );
        for count in 0..=2 {
            let summary = json(&folder, &format!("s.toml --duration 200 --chargers {count}"));
            let at_once = summary["robot_time"]["charging"].as_f64().unwrap() / 200.0;
            assert_eq!(at_once.round(), f64::from(count), "{chargers}");
        }
    }
}

#[test]
fn each_kind_of_robot_has_its_own_charging_time() {
    let scenario = format!(
        "map = 'hall.map'\nchargers = [[0, 0]]\ntasks = [{{ count = 1, arrivals.start = 500 }}]
         robots = [{{ {LOW}, at = [[0, 0]], charging_time = 50 }}, {{ {LOW}, at = [[0, 0]], charging_time = 250 }}]"
    );
    let [quick, slow] = [50, 250].map(|time| format!("[robot]\nat = [1, 1]\n{LOW}\ncharging_time = {time}"));
    let folder = files(
        "time",
        &[
            ("s.toml", &scenario),
            ("site.toml", "chargers = [[1, 1]]"),
            ("a.toml", &quick),
            ("b.toml", &slow),
            ("t.csv", "x,y,service\n1,1,0\n"),
        ],
    );
    let seconds = json(&folder, "s.toml")["robot_time"]["charging"]
        .as_f64()
        .unwrap();
    // Without work, both stay until they are full.
    assert!((seconds - 0.9 * 300.0).abs() < 5.0, "{seconds}");
    // The quick one is back first, though its file comes last.
    let end = json(&folder, "site.toml --robot b.toml a.toml --tasks t.csv")["makespan"]
        .as_f64()
        .unwrap();
    assert!((40.0..80.0).contains(&end), "{end}");
    for (old, new) in [
        ("= 250", "= 0"),
        ("= 250", "= -1"),
        ("= 250", "= '1 h'"),
        (LOW, "speed = 1"),
    ] {
        fs::write(folder.join("s.toml"), scenario.replace(old, new)).unwrap();
        let ended = simulate(&folder, "s.toml");
        assert!(
            ended.code == Some(1) && ended.err.contains("].charging_time: "),
            "{ended:?}"
        );
    }
}

#[test]
fn each_robot_of_a_site_brakes_as_its_file_says() {
    let end = |first: &str, second: &str| {
        let folder = files(
            "brakes",
            &[
                ("site.toml", "fleet = 'hall'"),
                ("a.toml", &format!("[robot]\nid = 'a'\n{first}")),
                ("b.toml", &format!("[robot]\nid = 'b'\nat = [0, 0]\n{second}")),
                ("t.csv", "x,y,robot\n20,0,b\n"),
            ],
        );
        json(&folder, "site.toml --robot a.toml b.toml --tasks t.csv")["makespan"]
            .as_f64()
            .unwrap()
    };
    // Starting and stopping cost the speed divided by the acceleration.
    let lost = end("acceleration = 2.0", "acceleration = 0.1") - end("", "");
    assert!((lost - 10.0).abs() < 0.5, "{lost}");
}

#[test]
fn nobody_sets_out_for_an_order_that_is_not_known_yet() {
    let list = "id,x,y,release,after\na,0,0,06:00,\nb,30,0,06:02,\nc,30,0,,b\n";
    let folder = files(
        "release",
        &[("site.toml", "[robot]\nid = 'a'\nat = [0, 0]"), ("t.csv", list)],
    );
    for (flag, expected) in [("", 120.0), (" --at-release", 150.0)] {
        let summary = json(&folder, &format!("site.toml --tasks t.csv{flag}"));
        let end = summary["makespan"].as_f64().unwrap();
        assert!(
            summary["tasks"]["done"] == 3 && (end - expected).abs() < 10.0,
            "{flag}: {end}"
        );
    }
}
