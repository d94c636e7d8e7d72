//! What the page calls an incident is a metric.

use std::fs;

use serde_json::json;

use super::Served;
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, folder};

#[test]
fn a_wait_at_a_gate_a_halt_and_a_jam_are_metrics() {
    if is_left_to_long_run() {
        return;
    }
    let map = folder("incident-map").join("hall.map");
    fs::write(
        &map,
        format!("type octile\nheight 5\nwidth 8\nmap\n{}", "........\n".repeat(5)),
    )
    .unwrap();
    let more = format!("map = {map:?}\nrobot.speed = 4.0\nrobot.capacity = [1]\ntraffic.robots = 2\n");
    let mut fleet = Fleet::with("incident-metrics", 0, &more);
    fleet.orchestrator = None;
    fs::remove_dir_all(fleet.folder.join("data")).unwrap();
    let mut command = fleet.command("orchestrator");
    command.args(["--id", "orchestrator-1", "--listen", &fleet.endpoint]);
    let orchestrator = Served::start(&mut command, &fleet.folder.join("orchestrator.err"));
    let _robots = [("a", "0.5,0.5"), ("b", "0.5,4.5")].map(|(robot, at)| {
        Process(
            fleet
                .command("robot")
                .args(["--id", robot, "--at", at])
                .spawn()
                .unwrap(),
        )
    });
    let send = |robot: &str, y: f64| {
        // With a load aboard, a robot does not give its task back.
        let stops =
            json!([{ "x": 0.5, "y": y, "load": [1] }, { "x": 6.5, "y": 2.5, "load": [-1], "service": 600 }]);
        let task = json!({ "id": robot, "robot": robot, "stops": stops });
        fleet.submit(&task.to_string());
    };
    orchestrator.shows("robots", &["idle"], 2.0);
    send("a", 0.5);
    orchestrator.shows("robots", &["working"], 1.0);
    orchestrator.shows("robots_at_gates", &[], 0.0);
    orchestrator.shows("incidents", &["blocked"], 0.0);
    send("b", 4.5);
    orchestrator.shows("robots_at_gates", &[], 1.0);
    fleet.json(&["halt", "a"]);
    orchestrator.shows("incidents", &["halted"], 1.0);
    orchestrator.shows("incidents", &["blocked"], 1.0);
    orchestrator.shows("robots", &["blocked"], 1.0);
    orchestrator.shows("robots", &["travelling"], 0.0);
}
