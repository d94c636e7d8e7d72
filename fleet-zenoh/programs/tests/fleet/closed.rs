//! Without certificates, a fleet stays on its machine until its owner declares the network trusted.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use fleet_deploy::answers;
use serde_json::Value;

use crate::namespaces::Network;
use crate::processes::{Process, err, folder, out, path, until, until_ok};

/// Machines with one folder between them, whose programs get no setting that the test has not written.
pub(crate) struct Machines {
    pub(crate) folder: PathBuf,
    pub(crate) network: Network,
}

impl Machines {
    pub(crate) fn new(name: &str, machines: usize) -> Option<Self> {
        let network = Network::new(name, machines)?;
        let folder = folder(name);
        Some(Machines { folder, network })
    }

    /// Writes a settings file of the fleet `depot`.
    pub(crate) fn write(&self, file: &str, text: &str) {
        fs::write(
            self.folder.join(file),
            format!("fleet = 'depot'\ntiming.lease = 3.0\n{text}\n"),
        )
        .unwrap();
    }

    /// A program with its arguments, on machine `k`.
    pub(crate) fn command(&self, k: usize, line: &str) -> Command {
        let mut words = line.split(' ');
        let mut command = self.network.on(k, Path::new(path(words.next().unwrap())));
        command.env_remove("FLEET_TRUSTED_NETWORK").args(words);
        command.current_dir(&self.folder).stdin(Stdio::null());
        command
    }

    pub(crate) fn run(&self, k: usize, line: &str) -> Output {
        self.command(k, line).output().unwrap()
    }

    #[track_caller]
    pub(crate) fn succeed(&self, k: usize, line: &str) -> String {
        let output = self.run(k, line);
        assert!(output.status.success(), "{line}: {}", err(&output));
        out(&output)
    }

    /// Starts the node `name`, with a data folder and a log of that name.
    pub(crate) fn start(&self, k: usize, name: &str, line: &str) -> Process {
        let log = File::create(self.folder.join(format!("{name}.log"))).unwrap();
        let mut command = self.command(k, &format!("{line} --id {name} --data data-{name}"));
        Process(command.stdout(Stdio::null()).stderr(log).spawn().unwrap())
    }

    pub(crate) fn said(&self, name: &str) -> String {
        fs::read_to_string(self.folder.join(format!("{name}.log"))).unwrap()
    }

    /// Waits until `fleetctl`, run with these `flags`, reports `robots` robots as alive.
    #[track_caller]
    pub(crate) fn until_alive(&self, k: usize, flags: &str, robots: usize) {
        until_ok("the robots report", || {
            let output = self.run(k, &format!("fleetctl {flags} status --json"));
            let status: Value = serde_json::from_slice(&output.stdout).map_err(|_| err(&output))?;
            (answers::alive(&status[0]) == robots)
                .then_some(())
                .ok_or(status.to_string())
        });
    }

    /// The addresses of all sockets of machine `k` that take datagrams or connections.
    fn sockets(&self, k: usize) -> Vec<String> {
        let listed = self
            .network
            .on(k, Path::new("ss"))
            .arg("-Hlntu")
            .output()
            .unwrap();
        let address = |line: &str| line.split_whitespace().nth(4).unwrap().to_owned();
        out(&listed).lines().map(address).collect()
    }
}

#[test]
fn whatever_other_machines_could_reach_is_refused_with_both_ways_out() {
    let Some(site) = Machines::new("shut", 1) else {
        return;
    };
    for (line, settings) in [
        (
            "orchestrator --id orchestrator-1",
            "link.listen = ['quic/0.0.0.0:7447']",
        ),
        (
            "orchestrator --id orchestrator-1",
            "link.listen = ['tcp/10.0.0.1:7447']",
        ),
        (
            "orchestrator --id orchestrator-1 --http 0.0.0.0:8080",
            "link.listen = ['quic/127.0.0.1:7447']",
        ),
        ("robot --id r1", "link.discover = true"),
        ("robot --id r1", "link.multicast = true"),
        ("robot --id r1", "link.seeds = ['127.0.0.1', '10.0.0.2']"),
        ("router", "link.listen = ['quic/[::]:7447']"),
        ("fleetctl status", "link.discover = true"),
    ] {
        site.write("fleet.toml", settings);
        let mut command = site.command(1, &format!("{line} --config fleet.toml --data data"));
        let (code, said) = Process(command.stderr(Stdio::piped()).spawn().unwrap()).end();
        let refusal = if line.starts_with("fleetctl") { 2 } else { 1 };
        assert_eq!(code, Some(refusal), "{line}, {settings}: {said}");
        assert!(!(line.starts_with("orchestrator") && site.folder.join("data").exists()));
        for way in ["fleetctl certs fleet", "link.trusted_network = true"] {
            assert!(said.contains(way), "{line}, {settings}: {said}");
        }
    }
}

#[test]
fn a_refused_site_goes_on_with_its_halt_once_it_has_the_line_that_it_was_told() {
    let Some(site) = Machines::new("told", 2) else {
        return;
    };
    let (serve, ctl) = (
        "orchestrator --config fleet.toml",
        "--fleet depot --connect quic/10.0.0.1:7447",
    );
    let settings = "metrics = '0.0.0.0:9100'\n[link]\nlisten = ['quic/0.0.0.0:7447']";
    site.write("fleet.toml", settings);
    let open = site.start(1, "orchestrator-1", &format!("{serve} --trusted-network"));
    site.until_alive(2, ctl, 0);
    site.succeed(
        2,
        &format!("fleetctl {ctl} halt --all --lock --why cell --timeout 60"),
    );
    drop(open);

    assert_eq!(site.start(1, "orchestrator-1", serve).end().0, Some(1));
    assert!(
        site.said("orchestrator-1")
            .contains("`trusted_network = true` under [link]")
    );
    site.write("fleet.toml", &format!("{settings}\ntrusted_network = true"));
    let _open = site.start(1, "orchestrator-1", serve);
    until("the halt is back", || {
        out(&site.run(2, &format!("fleetctl {ctl} status")))
            .contains("cell")
            .then_some(())
    });
}

#[test]
fn settings_that_name_only_loopback_stay_there_but_for_a_stated_address_of_metrics() {
    let Some(site) = Machines::new("near", 2) else {
        return;
    };
    site.write(
        "fleet.toml",
        "link.seeds = ['127.0.0.1']\nsuccession.require_founding = true",
    );
    let _robots = [1, 2, 3].map(|k| site.start(1, &format!("amr-{k}"), "robot --config fleet.toml"));
    let _laptop = site.start(
        1,
        "laptop",
        "orchestrator --config fleet.toml --observer --metrics 0.0.0.0:9100",
    );
    until("it is founded", || {
        site.run(1, "fleetctl --config fleet.toml found")
            .status
            .success()
            .then_some(())
    });
    site.until_alive(1, "--config fleet.toml", 3);
    let mut beyond = site.sockets(1);
    beyond.retain(|address| !address.starts_with("127."));
    assert_eq!(beyond, ["0.0.0.0:9100"]);

    site.write(
        "other.toml",
        "link.seeds = ['10.0.0.1']\nlink.trusted_network = true",
    );
    let neighbour = site.run(2, "fleetctl --config other.toml status --timeout 3");
    assert_eq!(neighbour.status.code(), Some(3), "{}", out(&neighbour));
}

#[test]
fn one_command_makes_the_folders_of_a_fleet_that_no_stranger_reaches() {
    let Some(site) = Machines::new("keys", 3) else {
        return;
    };
    let certs = "fleetctl certs fleet --fleet depot --orchestrator orchestrator-1=10.0.0.1 --operator anna --robot r1";
    site.succeed(1, certs);
    let added = site.succeed(1, &format!("{certs} r2"));
    assert!(
        added.contains("certs/r2") && !added.contains("certs/r1"),
        "{added}"
    );
    site.write(
        "server.toml",
        "link.listen = ['quic/0.0.0.0:7447']\nlink.discover = true",
    );
    site.write("listed.toml", "link.connect = ['quic/10.0.0.1:7447']");
    site.write("found.toml", "link.discover = true");
    let _all = [
        (1, "orchestrator-1", "orchestrator --config server.toml"),
        (2, "r1", "robot --config listed.toml"),
        (3, "r2", "robot --config found.toml"),
    ]
    .map(|(k, name, line)| site.start(k, name, &format!("{line} --certs certs/{name}")));
    site.until_alive(2, "--config listed.toml --certs certs/anna", 2);
    for name in ["r1", "r2"] {
        assert!(!site.said(name).contains("tls.folder"), "{}", site.said(name));
    }
    let stranger = site.run(3, "fleetctl --config listed.toml status --timeout 2");
    assert_eq!(stranger.status.code(), Some(3));
    // Its attempt has left no handshake behind.
    site.succeed(
        2,
        "fleetctl --config listed.toml --certs certs/anna status --timeout 10",
    );
}

#[test]
fn both_ends_tell_of_a_robot_that_lacks_the_certificates_of_its_fleet() {
    let Some(site) = Machines::new("misfit", 2) else {
        return;
    };
    site.succeed(
        1,
        "fleetctl certs fleet --fleet depot --orchestrator orchestrator-1",
    );
    site.write(
        "server.toml",
        "link.seeds = ['127.0.0.1']\ntls.folder = 'certs/orchestrator-1'",
    );
    site.write(
        "robot.toml",
        "link.seeds = ['10.0.0.1']\nlink.trusted_network = true",
    );
    let _server = site.start(1, "orchestrator-1", "orchestrator --config server.toml");
    let _robot = site.start(2, "r1", "robot --config robot.toml");
    for (name, says) in [
        ("orchestrator-1", "at 10.0.0.2 has no certificate"),
        ("r1", "at 10.0.0.1 has a certificate"),
    ] {
        until(says, || site.said(name).contains(says).then_some(()));
        assert_eq!(site.said(name).matches(says).count(), 1);
    }
}
