//! A site with servers is one fleet for life, whatever happens to its data folders.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::Output;

use fleet_core::ledger::Entry;
use fleet_deploy::answers;
use serde_json::{Value, json};

use crate::operator_errors::{says, start};
use crate::processes::{Process, copy, err, fed, folder, free_port, out, program, until_ok};
use crate::recorded::recorded;
use crate::restores::halt_in;

/// Orchestrators and robots, each with a data folder of its own.
struct Site {
    folder: PathBuf,
    endpoints: BTreeMap<&'static str, String>,
    settings: String,
    running: BTreeMap<&'static str, Process>,
}

impl Site {
    fn new(name: &str, orchestrators: &[&'static str], more: &str) -> Self {
        let address = |name: &&'static str| (*name, format!("tcp/127.0.0.1:{}", free_port()));
        let endpoints = BTreeMap::from_iter(orchestrators.iter().map(address));
        let connect = Vec::from_iter(endpoints.values());
        let settings = format!(
            "orchestrators = {orchestrators:?}\nlink.connect = {connect:?}\ntiming.lease = 3.0\nrobot.speed = 50.0\n{more}\n"
        );
        let folder = folder(name);
        fs::write(folder.join("ctl.toml"), &settings).unwrap();
        Site {
            folder,
            endpoints,
            settings,
            running: BTreeMap::new(),
        }
    }

    fn start(&mut self, names: &[&'static str]) {
        for name in names {
            self.running.remove(name);
            let (program, more) = match self.endpoints.get(name) {
                Some(endpoint) => ("orchestrator", ["--listen", endpoint]),
                None => ("robot", ["--at", "4,2"]),
            };
            let arguments = [["--id", name], more].concat();
            let (process, _) = start(program, &self.folder, name, &self.settings, &arguments);
            self.running.insert(name, process);
        }
    }

    fn data(&self, name: &str) -> PathBuf {
        self.folder.join(format!("{name}.data"))
    }

    fn wipe(&mut self, names: &[&str]) {
        for name in names {
            self.running.remove(*name);
            fs::remove_dir_all(self.data(name)).unwrap();
        }
    }

    #[track_caller]
    fn says(&self, name: &str, words: &str) {
        says(&self.folder.join(format!("{name}.err")), words);
    }

    /// Lets a stopped orchestrator go on from its folder, and returns the name of the halt.
    fn trust(&self, name: &str) -> String {
        let mut command = program("orchestrator");
        command
            .current_dir(&self.folder)
            .args(["--config", "ctl.toml", "--id", name]);
        let said = command.arg("--data").arg(self.data(name)).arg("--trust-copy");
        let said = said.output().unwrap();
        halt_in(&(out(&said) + &err(&said)))
    }

    fn try_ctl(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = program("fleetctl");
        command.current_dir(&self.folder).args(["--config", "ctl.toml"]);
        fed(command.args(arguments), input)
    }

    /// Repeats a command until it succeeds, and returns its JSON.
    #[track_caller]
    fn ctl(&self, arguments: &[&str], input: &str) -> Value {
        until_ok(arguments[0], || {
            let output = self.try_ctl(&[arguments, &["--json", "--timeout", "20"]].concat(), input);
            let answer = serde_json::from_slice(&output.stdout).ok();
            answer.filter(|_| output.status.success()).ok_or(err(&output))
        })
    }

    /// Waits until the status of a ready orchestrator fits, and returns it.
    #[track_caller]
    fn until_status(&self, what: &str, fits: impl Fn(&Value) -> bool) -> Value {
        until_ok(what, || {
            let all = self.ctl(&["status"], "");
            let mut each = all.as_array().unwrap().iter();
            each.find(|one| one["ready"] == true && fits(one))
                .cloned()
                .ok_or(all)
        })
    }

    #[track_caller]
    fn does_task(&self, id: &str) {
        self.ctl(&["submit"], &format!("id,x,y\n{id},1,1\n"));
        until_ok("the task is done", || {
            let answer = self.ctl(&["explain", id], "");
            (answer["phase"] == "done").then_some(()).ok_or(answer)
        });
    }
}

const THREE: [&str; 3] = ["o1", "o2", "o3"];

#[test]
fn two_empty_orchestrators_of_three_begin_no_new_site() {
    let mut site = Site::new("identity-two-empty", &THREE, "");
    site.start(&THREE);
    site.until_status("the site has begun", |_| true);
    site.ctl(&["halt", "--all", "--lock", "--why", "people on the floor"], "");
    site.ctl(&["submit"], "id,x,y\nold,1,1\n");
    site.until_status("the third has both", |one| {
        one["orchestrator"] == "o3" && one["tasks"]["open"] == 1 && one["halts"][0]["locked"] == true
    });
    // In its first second, a site still takes empty orchestrators for those that it has begun with.
    let grown_up = Entry::Youth(Default::default()).encode();
    until_ok("the third knows that the site has worked", || {
        let journal = fs::read(site.data("o3").join("o3.journal")).unwrap();
        let has_entry = journal.windows(grown_up.len()).any(|bytes| bytes == grown_up);
        has_entry.then_some(()).ok_or("its journal does not say so")
    });
    site.running.clear();
    site.wipe(&["o1", "o2"]);
    site.start(&["o1", "o2", "amr-1"]);
    site.says("o1", "its data folder is empty, so it waits for o3");
    assert!(!site.try_ctl(&["submit"], "id,x,y\nnew,1,1\n").status.success());

    site.start(&["o3"]);
    site.says("o1", "run it once with --trust-copy");
    site.running.remove("o3");
    let halt = site.trust("o3");
    site.start(&["o3"]);
    site.until_status("the robot has joined", |one| answers::alive(one) == 1);
    site.ctl(&["resume", "--halt", &halt], "");
    let status = site.until_status("only the old halt is left", |one| {
        one["orchestrator"] == "o1" && one["halts"].as_array().unwrap().len() == 1 && answers::alive(one) == 1
    });
    assert_eq!(status["halts"][0]["why"], "people on the floor");
    assert_eq!(
        (&status["tasks"]["open"], &status["robots"][0]["x"]),
        (&json!(1), &json!(4.0))
    );
}

#[test]
fn a_site_that_requires_founding_waits_for_a_person_and_keeps_its_robots_when_it_is_founded_again() {
    let mut site = Site::new("identity-founded", &THREE, "succession.require_founding = true");
    site.start(&["o1", "o2", "o3", "amr-1"]);
    site.says("o2", "fleetctl found");
    assert_eq!(site.ctl(&["found"], "")["witnesses"], json!(THREE));
    site.does_task("first");

    site.wipe(&THREE);
    site.start(&THREE);
    site.says("o2", "amr-1 remembers a fleet");
    let halt = site.ctl(&["found"], "")["halt"]["name"].take();
    site.until_status("the robot stands", |one| one["robots"][0]["halt"] == "halted");
    site.ctl(&["resume", "--halt", halt.as_str().unwrap()], "");
    site.does_task("second");
}

#[test]
fn a_robot_stays_with_its_site_also_when_the_only_orchestrator_loses_its_folder() {
    let (mut site, mut other) = (
        Site::new("identity-own", &["o1"], ""),
        Site::new("identity-other", &["o1"], ""),
    );
    site.start(&["o1", "amr-1"]);
    other.start(&["o1", "amr-2"]);
    site.does_task("first");
    other.does_task("first");

    site.wipe(&["o1"]);
    site.start(&["o1"]);
    site.does_task("second");

    site.running.clear();
    copy(&site.data("amr-1"), &other.data("amr-1"));
    other.start(&["amr-1"]);
    other.says("amr-1", "its data folder is of another fleet");
    let status = other.until_status("it is named", |one| one["foreign_folders"][0]["robot"] == "amr-1");
    assert_eq!(status["robots"].as_array().map(Vec::len), Some(1), "{status}");
}

#[test]
fn a_site_with_a_door_stands_still_when_its_only_orchestrator_has_lost_its_folder() {
    let door = r#"resources = [{ name = "door", kind = "door", regions = [[9, 2, 12, 5]] }]"#;
    let mut site = Site::new("identity-door", &["o1"], door);
    site.start(&["o1", "amr-1"]);
    site.does_task("first");

    site.wipe(&["o1"]);
    site.start(&["o1", "amr-1"]);
    let status = site.until_status("the robot stands", |one| one["robots"][0]["halt"] == "halted");
    let halt = &status["halts"][0];
    let reason = halt["why"].as_str().unwrap_or_default();
    assert!(halt["locked"] == true && reason.contains("holds"), "{status}");
    site.ctl(&["resume", "--halt", halt["name"].as_str().unwrap()], "");
    site.does_task("second");
}

#[test]
fn a_start_of_the_only_orchestrator_on_an_empty_folder_costs_no_halt_and_no_task() {
    let mut site = Site::new("identity-unmounted", &["o1"], "");
    site.start(&["o1", "amr-1"]);
    site.does_task("first");
    site.ctl(&["halt", "--all", "--lock"], "");
    site.ctl(&["submit"], "id,x,y\nold,9,9\n");
    site.running.remove("o1");
    let aside = site.folder.join("unmounted/disk");
    fs::create_dir(aside.parent().unwrap()).unwrap();
    fs::rename(site.data("o1"), &aside).unwrap();
    site.start(&["o1", "amr-2"]);
    site.until_status("the new robot is halted too", |one| {
        [0, 1].iter().all(|k| one["robots"][k]["halt"] == "halted") && one["halts"][0]["all"] == true
    });

    site.wipe(&["o1"]);
    fs::rename(&aside, site.data("o1")).unwrap();
    site.start(&["o1"]);
    site.says("o1", "it has run with another data folder");
    site.running.remove("o1");
    site.trust("o1");
    site.start(&["o1"]);
    let status = site.until_status("both robots are back", |one| answers::alive(one) == 2);
    assert_eq!(status["tasks"]["open"], 1, "{status}");
}

#[test]
fn a_backup_of_release_0_1_keeps_the_robots_of_the_upgraded_site() {
    let (name, mut site) = (
        "orchestrator-1",
        Site::new("identity-backup", &["orchestrator-1"], ""),
    );
    for _ in 0..2 {
        site.running.remove(name);
        let _ = fs::remove_dir_all(site.data(name));
        copy(&recorded("8cea1adc/site/backup"), &site.data(name));
        site.trust(name);
        site.start(&[name, "amr-1"]);
        site.until_status("the robot has joined", |one| answers::alive(one) == 1);
    }
}

#[test]
fn silent_robots_stay_known_when_all_orchestrators_restart() {
    let mut site = Site::new("identity-roster", &THREE, "");
    site.start(&["o1", "o2", "o3", "amr-1", "amr-2"]);
    site.until_status("both robots are there", |one| answers::alive(one) == 2);
    site.running.remove("amr-2");
    site.until_status("one is lost", |one| {
        one["leads"] == true && answers::alive(one) == 1
    });
    // Once a majority has stored a later order, it has the roster too.
    site.does_task("first");
    site.start(&THREE);
    let status = site.until_status("the other one reports", |one| answers::alive(one) == 1);
    let silent = &status["robots"][1];
    let shown = json!([silent["robot"], silent["condition"], silent["x"], silent["y"]]);
    assert_eq!(shown, json!(["amr-2", "silent", 4.0, 2.0]), "{status}");

    site.ctl(&["retire", "amr-2"], "");
    site.start(&THREE);
    let status = site.until_status("the other one reports", |one| answers::alive(one) == 1);
    assert_eq!(status["robots"].as_array().map(Vec::len), Some(1), "{status}");
}

#[test]
fn programs_that_search_the_network_need_the_name_of_their_fleet() {
    let folder = folder("identity-unnamed");
    for key in ["discover", "multicast"] {
        let settings = format!("link.{key} = true\n");
        let (process, said) = start(
            "orchestrator",
            &folder,
            key,
            &settings,
            &["--id", "orchestrator-1"],
        );
        assert_ne!(process.end().0, Some(0));
        says(&said, "keeps its old one with `fleet = \"fleet\"`");
    }
}
