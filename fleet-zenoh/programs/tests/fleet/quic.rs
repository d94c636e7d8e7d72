//! Listed QUIC addresses, between machines of their own.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::closed::Machines;
use crate::processes::{Process, err, out, until};
use crate::python;

const SERVER: &str = "orchestrator-1";
const THERE: &str = "--fleet depot --connect quic/10.0.0.1:7447";

/// Starts an orchestrator on the first machine.
fn serve(site: &Machines, address: &str, flags: &str) -> Process {
    site.start(
        1,
        SERVER,
        &format!("orchestrator --fleet depot --listen quic/{address}:7447 {flags}"),
    )
}

fn issue(site: &Machines, hosts: &str) {
    let holders = format!("--orchestrator {SERVER}={hosts} --operator anna --submitter wms");
    site.succeed(1, &format!("fleetctl certs fleet --fleet depot {holders}"));
}

/// Runs `command` on the first machine, where `boss` has an IPv6 address and then an IPv4 address.
fn with_names(site: &Machines, command: &Command) -> Output {
    fs::write(
        site.folder.join("hosts"),
        "::1 boss other\n127.0.0.1 boss other\n",
    )
    .unwrap();
    // `ip netns exec` gives the shell mounts of its own.
    let mut shell = site.network.on(1, Path::new("sh"));
    shell.args(["-c", "mount --bind hosts /etc/hosts && exec \"$@\"", "sh"]);
    shell.arg(command.get_program()).args(command.get_args());
    shell.current_dir(&site.folder).output().unwrap()
}

fn status_at(site: &Machines, host: &str, flags: &str) -> Output {
    let line = format!("fleetctl status --fleet depot --connect quic/{host}:7447 {flags}");
    with_names(site, &site.command(1, &line))
}

#[test]
fn a_robot_that_cannot_hear_or_dies_meanwhile_delays_no_halt_and_nor_does_a_dead_address() {
    let Some(site) = Machines::new("deaf", 3) else {
        return;
    };
    let _server = serve(&site, "0.0.0.0", "--trusted-network");
    site.until_alive(3, THERE, 0);
    site.succeed(3, &format!("fleetctl {THERE} halt --all --timeout 60"));
    let halts = |dead: &str| {
        for _ in 0..3 {
            sleep(Duration::from_secs(1));
            let began = Instant::now();
            site.succeed(3, &format!("fleetctl {dead}{THERE} halt --all --timeout 10"));
            println!("halted after {:.2?}", began.elapsed());
            assert!(began.elapsed() < Duration::from_secs(5), "{:?}", began.elapsed());
        }
    };
    site.network.deafen(2, 1, true);
    let robot = site.start(2, "r1", &format!("robot {THERE}"));
    halts("");
    drop(robot);
    halts("--connect quic/10.0.0.99:7447 ");

    let _robot = site.start(2, "r1", &format!("robot {THERE}"));
    site.network.deafen(2, 1, false);
    site.until_alive(3, THERE, 1);
}

#[test]
fn a_link_comes_back_after_an_outage_a_new_address_and_a_restart() {
    let Some(site) = Machines::new("back", 2) else {
        return;
    };
    let _robot = site.start(2, "r1", &format!("robot {THERE}"));
    let mut _server = serve(&site, "0.0.0.0", "--trusted-network");
    site.until_alive(1, THERE, 1);
    site.network.drop_packets(2, true);
    site.until_alive(1, THERE, 0);
    site.network.renumber(2, 22);
    site.network.drop_packets(2, false);
    site.until_alive(1, THERE, 1);
    drop(_server);
    _server = serve(&site, "0.0.0.0", "--trusted-network");
    site.until_alive(1, THERE, 1);
    site.succeed(1, &format!("fleetctl {THERE} halt r1 --timeout 60"));
}

#[test]
fn a_client_takes_the_next_address_when_its_link_is_lost() {
    let Some(site) = Machines::new("next", 3) else {
        return;
    };
    let router = |k| {
        let mut command = site.command(
            k,
            "router --fleet depot --listen quic/0.0.0.0:7447 --trusted-network",
        );
        Process(command.stderr(Stdio::null()).spawn().unwrap())
    };
    let first = router(1);
    site.write(
        "fleet.toml",
        "link.mode = 'client'\nlink.connect = ['quic/10.0.0.1:7447', 'quic/10.0.0.2:7447']",
    );
    let _server = site.start(3, SERVER, "orchestrator --config fleet.toml");
    let _robot = site.start(3, "r1", "robot --config fleet.toml");
    site.until_alive(3, "--config fleet.toml", 1);
    let _second = router(2);
    drop(first);
    until("the robot confirms a halt through the second router", || {
        site.run(3, "fleetctl --config fleet.toml halt r1")
            .status
            .success()
            .then_some(())
    });
}

#[test]
fn a_name_with_two_addresses_and_an_ipv6_address_lead_to_the_listener() {
    let Some(site) = Machines::new("six", 1) else {
        return;
    };
    issue(&site, "boss,::1");
    for (listens, host) in [("0.0.0.0", "boss"), ("[::]", "[::1]")] {
        for (server, caller) in [
            ("--trusted-network", "--timeout 20"),
            ("--certs certs/orchestrator-1", "--timeout 20 --certs certs/anna"),
        ] {
            let _server = serve(&site, listens, server);
            let output = status_at(&site, host, caller);
            assert!(output.status.success(), "{host} {caller}: {}", err(&output));
        }
    }
}

#[test]
fn a_certificate_for_another_host_is_refused_and_both_hosts_are_named() {
    let Some(site) = Machines::new("host", 1) else {
        return;
    };
    issue(&site, "boss.example");
    let _server = serve(&site, "0.0.0.0", "--certs certs/orchestrator-1");
    site.until_alive(1, "--connect quic/127.0.0.1:7447 --certs certs/anna", 0);
    // Zenoh checks a host with one address, and our own handshake one with several.
    for host in ["10.0.0.1", "other"] {
        let output = status_at(&site, host, "--timeout 3 --certs certs/anna");
        let says = format!("is for boss.example, 127.0.0.1, not for {host}: connect to a host that it names");
        assert_eq!(output.status.code(), Some(3), "{}", out(&output));
        assert!(err(&output).contains(&says), "{}", err(&output));
    }
}

#[test]
fn the_python_client_takes_quic_addresses_seeds_and_the_certificate_of_a_submitter() {
    let Some(site) = Machines::new("pyquic", 1).filter(|_| python::is_there()) else {
        return;
    };
    issue(&site, "10.0.0.1");
    fs::write(
        site.folder.join("t.json"),
        r#"{"id": "t", "stops": [{"x": 1, "y": 1}]}"#,
    )
    .unwrap();
    site.write("seeds.toml", "link.seeds = ['127.0.0.1']");
    site.write("multicast.toml", "link.discover = true");
    let ask = |line: &str| {
        let output = with_names(
            &site,
            python::client().args(format!("--timeout 20 {line}").split(' ')),
        );
        assert!(output.status.success(), "{line}: {}", err(&output));
        out(&output)
    };
    let server = serve(&site, "127.0.0.1", "--config seeds.toml");
    ask("--fleet depot --connect quic/boss:7447 --connect quic/10.0.0.99:7447 status");
    ask("--config seeds.toml status");
    drop(server);

    let _server = serve(
        &site,
        "0.0.0.0",
        "--config multicast.toml --certs certs/orchestrator-1",
    );
    ask("--config seeds.toml --certs certs/anna status");
    ask("--config multicast.toml --certs certs/anna status");
    assert!(ask(&format!("{THERE} --certs certs/wms submit t.json")).contains("\"t\""));
}
