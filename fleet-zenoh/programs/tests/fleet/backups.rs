//! A site comes back from copies of its data folders, with all that they hold.

use std::fs;
use std::path::PathBuf;
use std::process::Output;

use fleet_deploy::answers;
use serde_json::{Value, json};

use crate::operator_errors::{says, start};
use crate::processes::{Process, copy, err, fed, folder, out, program, three_orchestrators, until_ok};
use crate::restores::halt_in;

const NAMES: [&str; 3] = ["o1", "o2", "o3"];
const TASKS: usize = 200;

/// Three orchestrators, each with a data folder of its own.
struct Site {
    folder: PathBuf,
    endpoints: Vec<String>,
    settings: String,
    running: Vec<Process>,
}

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let (endpoints, settings) = three_orchestrators(name, &folder);
        let mut site = Site {
            folder,
            endpoints,
            settings: settings + "timing.lease = 3.0\n",
            running: Vec::new(),
        };
        site.start();
        site.until_all_have(0);
        site
    }

    /// With open tasks that no robot can do.
    fn with_tasks(name: &str) -> Self {
        let site = Site::new(name);
        let task = |k| json!({ "id": format!("t{k}"), "stops": [{ "x": k, "y": 1 }], "needs": ["crane"] });
        site.succeeds(&["submit"], &(0..TASKS).map(task).collect::<Value>().to_string());
        site.until_all_have(TASKS);
        site
    }

    fn start(&mut self) {
        self.running.clear();
        for (name, endpoint) in NAMES.iter().zip(&self.endpoints) {
            let arguments = ["--id", name, "--listen", endpoint];
            let (process, _) = start("orchestrator", &self.folder, name, &self.settings, &arguments);
            self.running.push(process);
        }
    }

    fn path(&self, name: &str, end: &str) -> PathBuf {
        self.folder.join(format!("{name}.{end}"))
    }

    /// Runs `orchestrator` with the settings and the data folder of `name`.
    fn run(&self, name: &str, arguments: &[&str]) -> Output {
        let mut command = program("orchestrator");
        command.arg("--config").arg(self.path(name, "toml"));
        command
            .args(["--id", name, "--data"])
            .arg(self.path(name, "data"));
        command
            .current_dir(&self.folder)
            .args(arguments)
            .output()
            .unwrap()
    }

    fn ctl(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = program("fleetctl");
        command.arg("--config").arg(self.path("o1", "toml"));
        fed(command.args(["--timeout", "30", "--json"]).args(arguments), input)
    }

    #[track_caller]
    fn succeeds(&self, arguments: &[&str], input: &str) {
        let output = self.ctl(arguments, input);
        assert!(output.status.success(), "{arguments:?}: {}", err(&output));
    }

    /// Waits until the status of each orchestrator has been seen to fit.
    #[track_caller]
    fn until_each(&self, what: &str, fits: impl Fn(&Value) -> bool) {
        let mut missing = NAMES.to_vec();
        until_ok(what, || {
            let status: Vec<Value> =
                serde_json::from_slice(&self.ctl(&["status"], "").stdout).unwrap_or_default();
            for one in status.iter().filter(|one| fits(one)) {
                missing.retain(|name| one["orchestrator"] != *name);
            }
            missing.is_empty().then_some(()).ok_or(Value::from(status))
        });
    }

    /// Waits until each orchestrator is ready, and its number of open tasks is `tasks`.
    #[track_caller]
    fn until_all_have(&self, tasks: usize) {
        self.until_each(&format!("all have {tasks} tasks"), |one| {
            one["ready"] == true && one["tasks"]["open"] == tasks
        });
    }

    /// Waits until each orchestrator has this many halts of restores.
    #[track_caller]
    fn until_halts(&self, count: usize) {
        until_ok(&format!("all have {count} halts"), || {
            let status: Vec<Value> =
                serde_json::from_slice(&self.ctl(&["status"], "").stdout).unwrap_or_default();
            let has_them = |one: &&Value| one["restore"]["halts"].as_array().map_or(0, Vec::len) == count;
            (status.iter().filter(has_them).count() == NAMES.len())
                .then_some(())
                .ok_or(Value::from(status))
        });
    }

    /// Ends the halts of a restore with one order.
    #[track_caller]
    fn resume(&self, halts: &[String]) {
        self.until_halts(halts.len());
        self.succeeds(&["resume", "--halt", &halts.join(",")], "");
        self.until_halts(0);
    }

    /// Returns the name of the halt.
    #[track_caller]
    fn trust(&self, name: &str) -> String {
        let said = self.run(name, &["--trust-copy"]);
        assert!(
            out(&said).contains("with 200 open tasks"),
            "{}{}",
            out(&said),
            err(&said)
        );
        assert!(out(&said).contains(", and 100 more"), "{}", out(&said));
        halt_in(&out(&said))
    }
}

#[test]
fn a_site_whose_folders_are_all_copies_waits_for_a_person_and_loses_nothing() {
    let mut site = Site::with_tasks("all-copies");
    site.running.clear();
    for name in NAMES {
        let (data, former) = (site.path(name, "data"), site.path(name, "former"));
        fs::rename(&data, &former).unwrap();
        copy(&former, &data);
    }
    site.start();
    NAMES
        .iter()
        .for_each(|name| says(&site.path(name, "err"), "--trust-copy"));
    until_ok("its health says why it waits", || {
        let health = out(&site.ctl(&["health", "o1"], ""));
        health.contains("with --trust-copy").then_some(()).ok_or(health)
    });
    until_ok("the list says why its tasks wait", || {
        let mut list = program("fleetctl");
        list.arg("--config").arg(site.path("o1", "toml")).arg("list");
        let warning = err(&list.output().unwrap());
        warning.contains("with --trust-copy").then_some(()).ok_or(warning)
    });
    assert!(err(&site.run("o1", &["--trust-copy"])).contains("in use"));

    site.running.clear();
    let halts = NAMES.map(|name| site.trust(name));
    site.start();
    site.until_all_have(TASKS);
    site.resume(&halts);
}

#[test]
fn a_site_comes_back_from_one_backup_that_was_taken_while_it_ran() {
    let mut site = Site::with_tasks("one-backup");
    let robot = format!(
        "{}robot = {{ id = 'r1', at = [0.0, 0.0], speed = 20.0 }}\n",
        site.settings
    );
    let (_robot, robot_says) = start("robot", &site.folder, "r1", &robot, &[]);
    says(&robot_says, "ready");
    let taken = site.run("o2", &["--backup", "backup"]);
    assert!(out(&taken).contains("has 200 open tasks"), "{}", err(&taken));
    for taken in ["backup", "o1.data", "o1.toml"] {
        assert!(err(&site.run("o2", &["--backup", taken])).contains("exists already"));
    }
    // The robot runs on, and learns of restart counts that the backup does not know.
    for _ in 0..2 {
        site.start();
        site.until_all_have(TASKS);
    }

    site.running.clear();
    NAMES
        .iter()
        .for_each(|name| fs::remove_dir_all(site.path(name, "data")).unwrap());
    assert!(err(&site.run("o2", &["--trust-copy"])).contains("has no journal of o2"));
    // People forget --trust-copy, or take the folder of another orchestrator.
    for name in ["o1", "o2"] {
        copy(&site.folder.join("backup"), &site.path(name, "data"));
        let (_refused, said) = start(
            "orchestrator",
            &site.folder,
            name,
            &site.settings,
            &["--id", name],
        );
        says(&said, "is a backup of o2");
    }
    for task in ["new", "newer"] {
        site.running.clear();
        NAMES
            .iter()
            .for_each(|name| drop(fs::remove_dir_all(site.path(name, "data"))));
        copy(&site.folder.join("backup"), &site.path("o2", "data"));
        let halt = site.trust("o2");
        site.start();
        site.until_all_have(TASKS);
        // `resume` fails for a robot that has not reported since the start.
        site.until_each("all hear the robot", |one| answers::alive(one) == 1);
        site.resume(&[halt]);
        site.succeeds(
            &["submit"],
            &json!({"id": task, "stops": [{"x": 1, "y": 1}]}).to_string(),
        );
        until_ok("the robot has done a new task", || {
            let explained = out(&site.ctl(&["explain", task], ""));
            let answer: Value = serde_json::from_str(&explained).unwrap_or_default();
            (answer["phase"] == "done").then_some(()).ok_or(explained)
        });
    }
}
