//! Updates and staged settings whose canaries prove something.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

use crate::processes::{Fleet, Process, err, out, until, until_ok};

const ROBOT: &str = r#"
health.checks.safety = { file = "safety" }

[update]
keys = ["KEY"]
source = ".."
version = ["cat", "version"]
install = ["sh", "-c", "cp \"$0\" app && echo {version} > version", "{file}"]
revert = ["sh", "-c", "echo old > app && echo {version} > version"]
"#;

/// A fleet whose robots `r1`, `r2` and so on run version 1.0, each in a folder of its own.
struct Site {
    fleet: Fleet,
    robots: Vec<Process>,
}

impl Site {
    /// Each robot has its reading of the check `safety`.
    fn new(name: &str, safety: &[&str], plan: &str) -> Self {
        let mut site = Site {
            fleet: Fleet::new(name, 0),
            robots: Vec::new(),
        };
        let key = site.ctl("rollout key signing.key");
        site.write(
            "robot.toml",
            &(site.read("fleet.toml") + &ROBOT.replace("KEY", key.trim())),
        );
        site.write("plan.toml", plan);
        for (k, safety) in (1..).zip(safety) {
            fs::create_dir(site.path(&format!("r{k}"))).unwrap();
            for (file, text) in [("version", "1.0"), ("app", "old"), ("safety", safety)] {
                site.write(&format!("r{k}/{file}"), text);
            }
            site.robots.push(site.start(k));
        }
        until("all robots report a version", || {
            (site.column("version") == vec!["1.0"; safety.len()]).then_some(())
        });
        site
    }

    fn start(&self, k: usize) -> Process {
        let mut command = crate::processes::program("robot");
        command.current_dir(self.path(&format!("r{k}")));
        command.args(["--config", "../robot.toml", "--id", &format!("r{k}")]);
        command.args(["--data", "fleet-data"]);
        Process(command.spawn().unwrap())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.fleet.folder.join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    fn ctl(&self, arguments: &str) -> String {
        let mut command = self.fleet.command("fleetctl");
        command.current_dir(&self.fleet.folder).arg("--timeout=100");
        let output = command.args(arguments.split(' ')).output().unwrap();
        out(&output) + &err(&output)
    }

    /// Rolls a file out as version 2.0, and returns the status when the rollout has ended or needs a person.
    fn roll_out(&self, content: &str) -> String {
        self.write("app", content);
        self.ctl("rollout sign app --version 2.0 --key signing.key");
        let started = self.ctl("rollout start app.manifest --plan plan.toml");
        assert!(started.contains("running"), "{started}");
        self.ctl("rollout status --wait")
    }

    fn column(&self, key: &str) -> Vec<Value> {
        let status = self.fleet.json(&["rollout", "status"]);
        let robots = status["robots"].as_array().unwrap().iter();
        robots.map(|robot| robot[key].clone()).collect()
    }
}

#[test]
fn a_robot_whose_check_failed_before_is_passed_over_and_catches_up() {
    let plan = "groups = [{ robots = 1 }, { percent = 100 }]\nhealthy_for = 1\ntimeout = 20";
    let site = Site::new("ill-before", &["OK", "OK", "ERROR pressed"], plan);
    let status = site.roll_out("new");
    assert!(
        status.contains("completed") && status.contains("a health check fails"),
        "{status}"
    );
    assert_eq!(site.column("version"), ["2.0", "2.0", "1.0"]);
    site.write("r3/safety", "OK");
    until("the robot catches up", || {
        (site.column("outcome") == ["updated"; 3]).then_some(())
    });
}

#[test]
fn a_mended_file_under_the_same_version_reaches_the_canary_first() {
    let plan = "groups = [{ robots = 1 }, { percent = 100, approve = true }]\nhealthy_for = 0";
    let mut site = Site::new("mended", &["OK"; 2], plan);
    let files = |site: &Site| ["r1/app", "r2/app"].map(|file| site.read(file));
    assert!(site.roll_out("faulty").contains("paused"));
    let canary = files(&site).iter().position(|file| file == "faulty").unwrap();
    assert!(site.roll_out("half mended").contains("paused"));
    assert_eq!(files(&site)[canary], "half mended");
    drop(site.robots.remove(canary));
    site.robots.push(site.start(canary + 1));
    until("the canary is back", || {
        let status = site.fleet.json(&["status"]);
        (status[0]["robots"][canary]["boot"] == 2).then_some(())
    });
    assert!(site.roll_out("mended").contains("paused"));
    assert_eq!(files(&site).iter().filter(|file| *file == "mended").count(), 1);
    site.ctl("rollout resume");
    assert!(site.ctl("rollout status --wait").contains("completed"));
    assert_eq!(files(&site), ["mended"; 2]);
}

#[test]
fn speed_slows_the_robot_and_only_a_group_with_robots_is_staged_to() {
    let fleet = Fleet::new("speed-limit", 1);
    let set = |more: &str| {
        let words: Vec<_> = "settings set --why test"
            .split(' ')
            .chain(more.split(' '))
            .collect();
        fleet.ctl(&words)
    };
    assert!(
        set("parameter.speed={default=60.0} speed=0.1 members.canary=['nobody']")
            .status
            .success()
    );
    until("the robot runs it", || {
        (fleet.json(&["settings", "status"])[0]["runs"] == 1).then_some(())
    });
    let refused = set("--stage canary speed=2");
    assert!(
        !refused.status.success() && err(&refused).contains("no robot of canary"),
        "{refused:?}"
    );

    // Without the limit, the robot drives these 100 m in two seconds.
    let began = std::time::Instant::now();
    fleet.ctl_with(&["submit"], r#"{"id": "far", "stops": [{"x": 101, "y": 0}]}"#);
    let driven = until("the robot drives", || {
        let x = fleet.status()["robots"][0]["x"].as_f64()?;
        (x > 1.1).then_some(x - 1.0)
    });
    assert!(driven <= 0.1 * began.elapsed().as_secs_f64(), "{driven} m");
    assert!(set("--unset speed").status.success());
    until("the robot arrives", || {
        (fleet.task("far").0 == "done").then_some(())
    });
}

#[test]
fn cancel_says_that_a_task_was_done_long_ago() {
    let fleet = Fleet::with("cancel-done", 1, "timing.keep = 1");
    fleet.ctl_with(&["submit"], r#"{"id": "near", "stops": [{"x": 2, "y": 0}]}"#);
    // The status counts the task only for the second that it is kept. The robot's log lasts.
    until("the task is done", || {
        fs::read_to_string(fleet.log(1)).ok()?.find(r#""what":"end""#)
    });
    until_ok("only its end is remembered", || {
        let list = out(&fleet.ctl(&["list", "--json"]));
        if list.contains("near") { Err(list) } else { Ok(()) }
    });
    let answer: Value = serde_json::from_slice(&fleet.ctl(&["cancel", "near", "--json"]).stdout).unwrap();
    assert!(
        answer["done"][0] == "near" && answer["cancelled"][0].is_null(),
        "{answer}"
    );
}
