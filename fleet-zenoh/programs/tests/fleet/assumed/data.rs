//! Programs that start from another working folder.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Stdio;

use serde_json::Value;

use crate::processes::{Process, err, fed, folder, free_port, program, until, until_ok};

/// A settings file in the folder `site`, and two more working folders.
struct Site(PathBuf);

impl Site {
    fn new(name: &str, more: &str) -> Self {
        let site = Site(folder(name));
        for folder in ["site", "old", "home"] {
            fs::create_dir(site.0.join(folder)).unwrap();
        }
        let port = free_port();
        let text = format!("orchestrator = 'orchestrator-1'\nlink.listen = ['tcp/127.0.0.1:{port}']\n{more}");
        fs::write(site.settings(), text).unwrap();
        site
    }

    fn settings(&self) -> PathBuf {
        self.0.join("site/site.toml")
    }

    fn start(&self, name: &str, working_folder: &str, arguments: &[&str]) -> Process {
        let mut command = program(name);
        command.arg("--config").arg(self.settings()).args(arguments);
        command
            .current_dir(self.0.join(working_folder))
            .stdout(Stdio::null());
        Process(
            command
                .stderr(File::create(self.0.join("said")).unwrap())
                .spawn()
                .unwrap(),
        )
    }

    fn said(&self) -> String {
        fs::read_to_string(self.0.join("said")).unwrap()
    }

    fn ctl(&self, arguments: &[&str], input: &str) -> Value {
        until_ok("the site answers", || {
            let mut command = program("fleetctl");
            command.arg("--config").arg(self.settings()).arg("--json");
            let output = fed(command.args(arguments), input);
            let answer = serde_json::from_slice(&output.stdout).ok();
            answer.filter(|_| output.status.success()).ok_or(err(&output))
        })
    }

    /// Starts the orchestrator, gives it a task and a locked halt, and kills it.
    fn work(&self, working_folder: &str, arguments: &[&str]) {
        let _orchestrator = self.start("orchestrator", working_folder, arguments);
        self.ctl(&["submit"], r#"{"id": "t", "stops": [{"x": 1, "y": 1}]}"#);
        self.ctl(&["halt", "--all", "--lock"], "");
        until("it has its memory", || {
            (self.ctl(&["status"], "")[0]["ready"] == true).then_some(())
        });
    }

    #[track_caller]
    fn goes_on_from(&self, working_folder: &str) {
        let _orchestrator = self.start("orchestrator", working_folder, &[]);
        let status = until("it is ready", || {
            Some(self.ctl(&["status"], "")[0].take()).filter(|status| status["ready"] == true)
        });
        assert_eq!(status["tasks"]["open"], 1, "{status}");
        assert_eq!(status["halts"].as_array().map(Vec::len), Some(1), "{status}");
    }

    #[track_caller]
    fn refuses(&self, working_folder: &str, arguments: &[&str], words: &str) {
        let (code, _) = self.start("orchestrator", working_folder, arguments).end();
        assert!(
            code == Some(1) && self.said().contains(words),
            "{code:?} {}",
            self.said()
        );
    }
}

#[test]
fn a_site_keeps_its_tasks_and_its_halt_in_any_working_folder() {
    for (name, more, data) in [
        ("default", "", "fleet-data"),
        ("named", "data = 'state'", "state"),
    ] {
        let site = Site::new(&format!("other-folder-{name}"), more);
        site.work("site", &[]);
        site.goes_on_from("home");
        assert!(site.0.join("site").join(data).is_dir());
        assert_eq!(fs::read_dir(site.0.join("home")).unwrap().count(), 0);
    }
}

#[test]
fn a_robot_keeps_its_journal_beside_its_settings() {
    let site = Site::new("other-folder-robot", "");
    let _robot = site.start("robot", "home", &["--id", "amr-1"]);
    let journal = site.0.join("site/fleet-data/amr-1.journal");
    until("it has a journal", || journal.exists().then_some(()));
    assert_eq!(fs::read_dir(site.0.join("home")).unwrap().count(), 0);
}

#[test]
fn data_in_the_working_folder_is_still_found_and_then_from_anywhere() {
    let site = Site::new("former-folder", "");
    site.work("old", &["--data", "fleet-data"]);
    site.goes_on_from("old");
    let line = format!("`data = {:?}`", site.0.join("old/fleet-data"));
    assert!(site.said().contains(&line), "{}", site.said());
    site.goes_on_from("home");

    fs::rename(site.0.join("old"), site.0.join("away")).unwrap();
    site.refuses("home", &[], "is gone");
    fs::rename(site.0.join("away"), site.0.join("old")).unwrap();
    let journal = |folder: &str| site.0.join(folder).join("fleet-data/orchestrator-1.journal");
    fs::copy(journal("old"), journal("site")).unwrap();
    site.refuses("home", &[], "both");
}

#[test]
fn an_orchestrator_does_not_start_empty_beside_its_journal() {
    let site = Site::new("beside-data", "");
    site.work("site", &[]);
    site.refuses("home", &["--data", "fleet-data"], "give --data");
    let text = fs::read_to_string(site.settings()).unwrap();
    fs::write(site.settings(), format!("{text}data = 'new'")).unwrap();
    site.refuses("home", &[], "site/fleet-data\"` in the settings file");
}

#[test]
fn an_orchestrator_whose_flag_was_forgotten_names_the_folder_that_it_has_had() {
    let site = Site::new("forgotten-flag", "");
    site.work("site", &["--data", "data-2"]);
    site.refuses("site", &[], "data-2 has");
    fs::rename(site.0.join("site/data-2"), site.0.join("site/aside")).unwrap();
    site.work("site", &[]);
}
