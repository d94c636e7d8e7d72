//! Whole fleets with grants beside ghosts, as the benchmark `paths` runs them.

use std::time::Duration;

use fleet_simulator::grants::{Comparison, Course, takeover};
use fleet_simulator::lockstep::Problem;
use fleet_simulator::readers::Options;

use crate::program::folder;

#[test]
fn the_plant_is_as_described() {
    let plant = Course::plant(12, 0).unwrap();
    let roadmap = plant.roadmap();
    // A vertex a metre: three lanes of 36 m, four of 20 m that share 12 crossings with them, and the dead ends.
    assert_eq!(roadmap.vertex_count(), 3 * 37 + 4 * 21 - 12 + 18 * 3);
    assert_eq!(roadmap.dead_end_count(), 18);
    assert_eq!(roadmap.capacity().flaws, []);
    assert!(Course::plant(183, 0).unwrap_err().contains("from 1 to 182"));
}

#[test]
fn grants_keep_robots_apart_and_cost_goals() {
    let plant = Course::plant(12, 0).unwrap();
    let runs = Comparison::run(&plant, Duration::from_secs(300), 0).unwrap();
    assert!(runs.ghosts.overlaps > 0 && runs.grants.overlaps == 0, "{runs:?}");
    assert!((0.4..1.0).contains(&runs.share()), "{runs:?}");
    assert!(runs.grants.longest_trip > runs.ghosts.longest_trip, "{runs:?}");
    let columns = |row: &str| row.lines().next().unwrap().matches('|').count();
    assert_eq!(columns(&runs.to_string()), columns(Comparison::HEAD));
}

#[test]
fn grants_go_on_soon_after_the_leader_is_missed() {
    let pause = takeover(&Course::plant(12, 0).unwrap(), 0).unwrap();
    // It is missed three seconds after its last heartbeat, and has one each second.
    assert!((2.0..4.0).contains(&pause.as_secs_f64()), "{pause:?}");
}

#[test]
fn each_goal_counts_once_also_beyond_the_first_task() {
    let folder = folder("shuttle");
    let keys = r#"{ "mapFile": "line.map", "agentFile": "line.agents", "teamSize": 1,
        "taskFile": "line.tasks", "numTasksReveal": 1 }"#;
    for (name, text) in [
        ("line.map", "type octile\nheight 1\nwidth 6\nmap\n......\n"),
        ("line.agents", "1\n0\n"),
        ("line.tasks", "3\n5\n5\n0\n"),
        ("line.json", keys),
    ] {
        std::fs::write(folder.join(name), text).unwrap();
    }
    let problem = Problem::open(&folder.join("line.json"), &Options::default()).unwrap();
    let runs = Comparison::run(&Course::of_problem(&problem), Duration::from_secs(500), 0).unwrap();
    // A trip takes 5 s, and each of three tasks a moment to begin.
    assert!((97..100).contains(&runs.ghosts.goals), "{runs:?}");
    assert!((65..100).contains(&runs.grants.goals), "{runs:?}");
}
