//! `fleet-etcd` with a real server.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use serde_json::Value;

use super::{Source, layers_stages_and_mistakes, runs};
use crate::processes::{Fleet, Process, err, free_port, leave_out, outside_of_fleets, path, until, until_ok};

struct Etcd {
    folder: PathBuf,
    url: String,
    peer: String,
}

fn free_url() -> String {
    format!("http://127.0.0.1:{}", free_port())
}

impl Etcd {
    /// The options that a server and a restore have in common.
    fn member(&self, data: &str) -> [String; 3] {
        [
            format!("--data-dir={data}"),
            format!("--initial-cluster=default={}", self.peer),
            format!("--initial-advertise-peer-urls={}", self.peer),
        ]
    }

    fn start(&self, data: &str) -> Process {
        let mut command = Command::new("etcd");
        command
            .args(self.member(data))
            .args(["--listen-peer-urls", &self.peer]);
        command.args([
            "--listen-client-urls",
            &self.url,
            "--advertise-client-urls",
            &self.url,
        ]);
        Process(
            command
                .current_dir(&self.folder)
                .stderr(Stdio::null())
                .spawn()
                .unwrap(),
        )
    }

    fn ctl(&self, arguments: &[&str]) -> Value {
        let mut command = Command::new("etcdctl");
        command
            .current_dir(&self.folder)
            .args(["--endpoints", &self.url, "-w", "json"])
            .args(arguments);
        until_ok("etcdctl succeeds", || {
            let output = command.output().unwrap();
            let answer = serde_json::from_slice(&output.stdout).unwrap_or_default();
            output
                .status
                .success()
                .then_some(answer)
                .ok_or_else(|| err(&output))
        })
    }

    fn bridge(&self, program: &OsStr) -> Process {
        let mut command = outside_of_fleets(Command::new(program));
        command.args(["--endpoints", &self.url, "--fleetctl", path("fleetctl")]);
        command.args(["--", "--config", "fleet.toml", "--as", "etcd"]);
        let log = File::create(self.folder.join("bridge.err")).unwrap();
        Process(command.current_dir(&self.folder).stderr(log).spawn().unwrap())
    }

    fn warns(&self, fleet: &Fleet, text: &str) {
        until(text, || {
            self.errors(fleet).lines().last()?.contains(text).then_some(())
        });
    }
}

impl Source for Etcd {
    fn put(&self, _: &Fleet, name: &str, text: &str) {
        self.ctl(&["put", &format!("/fleet/settings/hall/{name}"), text]);
    }

    fn errors(&self, _: &Fleet) -> String {
        fs::read_to_string(self.folder.join("bridge.err")).unwrap()
    }
}

#[test]
fn settings_come_from_a_server_that_hangs_and_is_killed_compacted_and_restored() {
    let Some(program) = std::env::var_os("FLEET_ETCD_BRIDGE") else {
        return leave_out(
            "FLEET_REQUIRE_ETCD",
            "FLEET_ETCD_BRIDGE does not name the program fleet-etcd",
        );
    };
    let mut fleet = Fleet::new("settings-etcd", 2);
    let etcd = Etcd {
        folder: fleet.folder.clone(),
        url: free_url(),
        peer: free_url(),
    };
    let (server, bridge) = (etcd.start("etcd"), etcd.bridge(&program));
    layers_stages_and_mistakes(&fleet, &etcd);
    etcd.ctl(&["snapshot", "save", "backup"]);

    // Neither a restart nor a mistake that is taken back undoes the rollback.
    bridge.signal("TERM");
    assert_eq!(bridge.end().0, Some(0));
    let bridge = etcd.bridge(&program);
    etcd.warns(&fleet, "the fleet has had these settings");
    etcd.put(&fleet, "values", "fleet.sped = 1");
    etcd.warns(&fleet, "is unknown");
    etcd.put(&fleet, "values", "fleet.speed = 1.5");
    etcd.warns(&fleet, "follows etcd again");
    assert_eq!(fleet.json(&["settings", "history"]).as_array().unwrap().len(), 5);

    server.signal("STOP");
    etcd.warns(&fleet, "no answer");
    drop(server);
    let server = etcd.start("etcd");
    etcd.put(&fleet, "values", "fleet.speed = 0.6");
    runs(&fleet, [(6, 0.6); 2]);

    // The bridge misses two changes, and the server forgets its history.
    bridge.signal("STOP");
    drop(server);
    let server = etcd.start("etcd");
    etcd.put(&fleet, "values", "fleet.speed = 0.1");
    etcd.put(&fleet, "values", "fleet.speed = 0.7");
    etcd.ctl(&[
        "compact",
        &etcd.ctl(&["put", "other", "1"])["header"]["revision"].to_string(),
    ]);
    bridge.signal("CONT");
    runs(&fleet, [(7, 0.7); 2]);

    drop(server);
    let server = etcd.start("empty");
    etcd.warns(&fleet, "no key begins with");
    drop(server);
    let [data, cluster, peer] = etcd.member("restored");
    etcd.ctl(&["snapshot", "restore", "backup", &data, &cluster, &peer]);
    let server = etcd.start("restored");
    runs(&fleet, [(8, 1.5); 2]);

    lose_settings(&mut fleet);
    runs(&fleet, [(1, 1.5); 2]);
    etcd.put(&fleet, "values", "fleet.speed = 0.8");
    runs(&fleet, [(2, 0.8); 2]);

    // Only the bridge's disk is left, as after a crash between its two renames.
    bridge.signal("TERM");
    assert_eq!(bridge.end().0, Some(0));
    drop(server);
    let disk = fleet.folder.join("fleet-data/etcd");
    fs::rename(disk.join("good"), disk.join("next")).unwrap();
    File::create(disk.join("doubt")).unwrap();
    lose_settings(&mut fleet);
    let _bridge = etcd.bridge(&program);
    runs(&fleet, [(1, 0.8); 2]);
}

fn lose_settings(fleet: &mut Fleet) {
    fleet.orchestrator = None;
    fs::remove_file(fleet.folder.join("data/orchestrator-1.journal")).unwrap();
    fleet.start_orchestrator();
}
