//! A robot holds the resource that it stands in, and lets go of one that it cannot reach.

use std::fs;

use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, out, until, until_ok};

/// With the robots' start at `k,0`, the stop at 10 is in the aisle, and the one at 20 behind it.
const AISLE: &str = "resources = [{ name = 'aisle', kind = 'zone', regions = [[5, -1, 15, 1]] }]\n";

impl Fleet {
    #[track_caller]
    fn send(&self, robot: usize, x: f64, service: f64) {
        let stops = [json!({ "x": x, "y": 0, "service": service })];
        let task = json!({ "id": format!("t{robot}"), "robot": format!("robot-{robot}"), "stops": stops });
        let output = self.ctl_with(&["submit"], &task.to_string());
        assert!(output.status.success(), "{}", err(&output));
    }

    fn robot_number(&self, robot: usize) -> Value {
        let status = self.status();
        let mut robots = status["robots"].as_array().unwrap().iter();
        let found = robots.find(|it| it["robot"] == format!("robot-{robot}"));
        found.cloned().unwrap_or_default()
    }

    /// Waits until robot 2 has stood in the queue for 3 s, behind this only holder.
    #[track_caller]
    fn until_kept_by(&self, holder: &str, has_lease: bool) {
        until_ok("robot 2 waits", || {
            assert_ne!(self.task("t2").0, "done", "robot 2 has driven in");
            let resource = self.json(&["resources"])[0].take();
            let is_held = matches!(&resource["holders"].as_array().unwrap()[..],
                [one] if one["robot"] == holder && one["slot"].is_null() != has_lease);
            let waiting = &resource["waiting"][0];
            let waits = waiting["robot"] == "robot-2" && waiting["seconds"].as_u64() >= Some(3);
            (is_held && waits).then_some(()).ok_or(resource)
        });
    }

    #[track_caller]
    fn until_done(&self, task: &str) {
        until(task, || (self.task(task).0 == "done").then_some(()));
    }

    fn until_at_work_in_aisle(&self) {
        self.send(1, 10.0, 600.0);
        until("robot 1 works", || (self.task("t1").0 == "running").then_some(()));
    }
}

#[test]
fn a_halted_robot_holds_the_aisle_after_an_outage_has_ended_its_lease() {
    let mut fleet = Fleet::with("halted-inside", 2, AISLE);
    fleet.until_at_work_in_aisle();
    fleet.json(&["halt", "robot-1"]);
    fleet.orchestrator = None;
    let mut said = std::io::BufRead::lines(std::io::BufReader::new(fleet.robots[0].0.stderr.take().unwrap()));
    assert!(said.any(|line| line.unwrap().contains("the lease on a resource has run out")));
    std::thread::spawn(move || said.for_each(drop));
    fleet.start_orchestrator();
    fleet.send(2, 20.0, 0.0);
    fleet.until_kept_by("robot-1", false);

    let refused = fleet.ctl(&["resources", "free", "aisle", "--robot", "robot-1"]);
    assert!(err(&refused).contains("robot-1 is heard"), "{}", err(&refused));
    fleet.json(&["cancel", "t1"]);
    fleet.json(&["resume", "--robot", "robot-1"]);
    fleet.until_done("t2");
}

#[test]
fn a_dead_robot_holds_the_aisle_until_an_operator_frees_it() {
    let mut fleet = Fleet::secured_with("dead-inside", 2, AISLE);
    fleet.until_at_work_in_aisle();
    fleet.robots.remove(0);
    fleet.send(2, 20.0, 0.0);
    fleet.until_kept_by("robot-1", false);
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    fleet.until_kept_by("robot-1", false);
    assert!(out(&fleet.ctl(&["resources"])).contains("without a lease"));

    let free = ["resources", "free", "aisle", "--robot", "robot-1"];
    let observer = fleet.ctl(&[&free[..], &["--certs", &fleet.certs("bob")]].concat());
    assert!(!observer.status.success(), "{}", out(&observer));
    assert_eq!(
        fleet.json(&free),
        json!({ "robot": "robot-1", "name": "robot-1", "resources": ["aisle"] })
    );
    fleet.until_done("t2");
    assert!(err(&fleet.ctl(&free)).contains("robot-1 does not hold aisle"));
    until("the audit names who freed the aisle", || {
        let has_line = |text: String| {
            let words = [r#""what":"free""#, "operator.anna", "aisle of robot-1"];
            text.lines()
                .any(|line| words.iter().all(|word| line.contains(word)))
        };
        let files = fs::read_dir(fleet.folder.join("data")).ok()?.flatten();
        let mut texts = files.filter_map(|file| fs::read_to_string(file.path()).ok());
        texts.any(has_line).then_some(())
    });
}

#[test]
fn a_robot_that_runs_empty_on_its_way_leaves_the_charger_to_the_next() {
    // The charge is enough for 20 m.
    let settings = "resources = [{ name = 'plug', kind = 'charger', stops = [[0, 0]] }]\nrobot.charging_time = 1.0\n\
        robot.battery = { capacity = 1000, level = 0.2, per_metre = 10 }\n";
    let fleet = Fleet::with("empty-on-the-way", 0, settings);
    let mut far = fleet.command("robot");
    let _far = Process(far.args(["--id", "robot-1", "--at", "30,0"]).spawn().unwrap());
    until("robot 1 is empty", || {
        (fleet.robot_number(1)["battery"] == 0.0).then_some(())
    });
    let _near = fleet.start_robot(2);
    until("robot 2 has charged", || {
        (fleet.robot_number(2)["battery"].as_f64() > Some(0.85)).then_some(())
    });
}

#[test]
fn a_held_charger_keeps_a_task_out() {
    let settings = "resources = [{ name = 'plug', kind = 'charger', stops = [[10, 0]] }]\n";
    let fleet = Fleet::with("held-charger", 2, settings);
    fleet.json(&[
        "resources",
        "hold",
        "plug",
        "--for",
        "forklift",
        "--seconds",
        "600",
    ]);
    fleet.send(2, 10.0, 0.0);
    fleet.until_kept_by("forklift", true);
    fleet.json(&["resources", "release", "plug", "--for", "forklift"]);
    fleet.until_done("t2");
}
