//! Orchestrators whose disks are slow or full. `tests/http/slow_disk.py` measures what that costs.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::json;

use super::Served;
use crate::operator_errors::start;
use crate::processes::{Process, err, fed, folder, out, program, three_orchestrators, until_ok};

const NAMES: [&str; 3] = ["o1", "o2", "o3"];

struct Site {
    _robot: Process,
    orchestrators: Vec<Served>,
    folder: PathBuf,
    tasks: usize,
}

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let (source, library) = (
            concat!(env!("CARGO_MANIFEST_DIR"), "/tests/http/sick_disk.c"),
            folder.join("disk.so"),
        );
        let built = Command::new("cc")
            .args(["-shared", "-fPIC", source, "-o"])
            .arg(&library)
            .output()
            .unwrap();
        assert!(built.status.success(), "{}", err(&built));
        let (endpoints, settings) = three_orchestrators(name, &folder);
        let settings = settings + "timing.lease = 3.0\n";
        fs::write(folder.join("site.toml"), &settings).unwrap();
        let orchestrator = |(name, endpoint): (&&str, &String)| {
            let mut command = program("orchestrator");
            command.args(["--config", "site.toml", "--id", name, "--listen", endpoint]);
            command
                .env("LD_PRELOAD", &library)
                .env("SICK_DISK", format!("{name}.disk"));
            command.current_dir(&folder).stdout(Stdio::null());
            Served::start(&mut command, &folder.join(format!("{name}.err")))
        };
        let orchestrators = Vec::from_iter(NAMES.iter().zip(&endpoints).map(orchestrator));
        let (_robot, _) = start("robot", &folder, "robot", &settings, &["--id", "r"]);
        for orchestrator in &orchestrators {
            orchestrator.shows("ready", &[], 1.0);
            orchestrator.shows("robots", &["idle"], 1.0);
        }
        Site {
            _robot,
            orchestrators,
            folder,
            tasks: 0,
        }
    }

    fn set(&self, name: &str, disk: &str) {
        fs::write(self.folder.join(format!("{name}.disk")), disk).unwrap();
    }

    fn ctl(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = program("fleetctl");
        command
            .args(["--config", "site.toml"])
            .args(arguments)
            .current_dir(&self.folder);
        fed(&mut command, input)
    }

    /// Keeps the disks busy until `status` says all these `words`.
    #[track_caller]
    fn work_until(&mut self, words: &[&str]) {
        until_ok(&format!("status says {words:?}"), || {
            self.tasks += 1;
            let task = json!({ "id": format!("t{}", self.tasks), "stops": [{ "x": 0, "y": 0 }] });
            self.ctl(&["submit", "--timeout", "2"], &task.to_string());
            let status = Vec::from_iter(out(&self.ctl(&["status"], "")).split_whitespace()).join(" ");
            words
                .iter()
                .all(|word| status.contains(word))
                .then_some(())
                .ok_or(status)
        });
    }
}

#[test]
fn a_leader_with_a_slow_disk_is_named_and_hands_over_until_it_is_well() {
    let mut site = Site::new("slow-disk");
    site.set("o1", "200");
    site.work_until(&["o1: the disk of", "is slow: a sync takes", "o2 leads"]);
    let (code, text) = site.orchestrators[0].get("/readyz");
    assert!(code == 200 && text.contains("is slow"), "{code} {text}");
    site.orchestrators[1].shows("health_check_level", &["o1", "disk-sync"], 1.0);
    site.set("o1", "0");
    site.work_until(&["o1 leads"]);
}

#[test]
fn full_disks_are_named_by_status_by_the_probe_and_by_a_halt() {
    let mut site = Site::new("full-disks");
    site.set("o1", "full");
    site.work_until(&["o1 disk fails", "o2 leads"]);
    NAMES.iter().for_each(|name| site.set(name, "full"));
    site.work_until(&["o1 disk fails", "o2 disk fails", "o3 disk fails", "No space left"]);
    for orchestrator in &site.orchestrators {
        let (code, text) = orchestrator.get("/readyz");
        assert!(
            code == 503 && text.contains("the disk of") && text.contains("No space left"),
            "{code} {text}"
        );
        orchestrator.shows("leader", &[], 0.0);
    }
    site.orchestrators[0].shows("health_check_level", &["o3", "disk-sync"], 2.0);
    let halt = site.ctl(&["halt", "r", "--timeout", "3"], "");
    assert!(
        !halt.status.success() && err(&halt).contains("the disk of"),
        "{}",
        err(&halt)
    );

    NAMES.iter().for_each(|name| site.set(name, "0"));
    site.work_until(&["o1 leads", "r halted"]);
}
