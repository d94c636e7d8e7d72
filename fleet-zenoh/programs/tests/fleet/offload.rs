//! Robots that offload, and follow their links.

use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, mpsc};
use std::time::Duration;

use fleet_core::NodeId;
use fleet_deploy::setup::Settings;
use fleet_deploy::{names, placement};
use fleet_zenoh::offload::{Deadline, MAX_REQUEST, Server, Source, WhyLocal};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::place::{RECORDED, succeeds};
use crate::processes::{LONG, Process, err, folder, free_port, outside_of_fleets, path, until, until_ok};
use crate::relay::{Conditions, Relay};

const OFFLOAD: &str = env!("CARGO_BIN_EXE_offload");

fn node(name: &str) -> NodeId {
    NodeId::from_u128(names::id(name).unwrap())
}

fn free_endpoint() -> String {
    format!("tcp/127.0.0.1:{}", free_port())
}

/// A folder with settings, and an image with a large and a small object.
fn prepare(name: &str) -> PathBuf {
    let folder = folder(name);
    fs::write(
        folder.join("fleet.toml"),
        format!("placement = {{ site = {RECORDED:?}, restore = 1.0 }}"),
    )
    .unwrap();
    let pixels = (0..256).map(|k| {
        if (k % 16 < 6 && k / 16 < 5) || k == 170 {
            0
        } else {
            255
        }
    });
    fs::write(
        folder.join("a.pgm"),
        b"P5\n# a test\n16 16\n255\n"
            .iter()
            .copied()
            .chain(pixels)
            .collect::<Vec<u8>>(),
    )
    .unwrap();
    folder
}

fn command(folder: &Path, program: &str, arguments: &str) -> Command {
    let mut command = outside_of_fleets(Command::new(program));
    command
        .current_dir(folder)
        .env("FLEET_CONFIG", "fleet.toml")
        .args(arguments.split(' '));
    command
}

fn start(folder: &Path, name: &str, program: &str, arguments: &str) -> Process {
    let log = fs::File::create(folder.join(name)).unwrap();
    Process(command(folder, program, arguments).stderr(log).spawn().unwrap())
}

#[track_caller]
fn until_said(log: &Path, words: &str) {
    until_ok(words, || {
        let said = fs::read_to_string(log).unwrap();
        said.contains(words).then_some(()).ok_or(said)
    });
}

fn serve(folder: &Path, machine: &str, endpoint: &str) -> Process {
    let server = start(
        folder,
        machine,
        OFFLOAD,
        &format!("serve --machine {machine} --listen {endpoint}"),
    );
    until_said(&folder.join(machine), "ready");
    server
}

#[track_caller]
fn until_vision_on(folder: &Path, robot: &str, machine: &str) {
    until(machine, || {
        let state = fs::read(folder.join(format!("fleet-data/{robot}.placement.json"))).ok()?;
        (serde_json::from_slice::<Value>(&state).unwrap()["components"][1]["machine"] == machine)
            .then_some(())
    });
}

#[test]
fn a_robot_follows_lost_and_slow_links() {
    let (folder, edge, cloud) = (prepare("offload-follow"), free_endpoint(), free_endpoint());
    let (_edge, cloud_server) = (serve(&folder, "edge-1", &edge), serve(&folder, "cloud-1", &cloud));
    let slow = Relay::with(
        &edge,
        Conditions {
            delay: Duration::from_millis(1_100),
            one_lost_of: 0,
        },
    );
    let fast = Relay::new(&edge);
    let robot = |name: &str, relay: &Relay| {
        start(
            &folder,
            name,
            path("robot"),
            &format!("--id {name} --connect {},{cloud}", relay.endpoint()),
        )
    };
    let _robots = [robot("robot-1", &fast), robot("robot-2", &slow)];
    until("the robot measures", || {
        fast.has_heard(b"probe/link").then_some(())
    });
    until_vision_on(&folder, "robot-1", "edge-1");
    fast.set_open(false);
    until_vision_on(&folder, "robot-1", "cloud-1");
    until_said(
        &folder.join("robot-1"),
        "edge-1 does not answer within 2s; fallback: vision on cloud-1",
    );
    drop(cloud_server);
    until_vision_on(&folder, "robot-1", "robot-1");
    fast.set_open(true);
    until_vision_on(&folder, "robot-1", "edge-1");
    until_vision_on(&folder, "robot-2", "robot-2");
}

#[test]
fn the_server_answers_in_full_and_the_robot_roughly() {
    let (folder, edge) = (prepare("offload-ask"), free_endpoint());
    let server = serve(&folder, "edge-1", &edge);
    let ask = |what: &str| {
        command(
            &folder,
            OFFLOAD,
            &format!("ask --id robot-2 --connect {edge} --deadline 60 {what}"),
        )
        .output()
        .unwrap()
    };
    let line = || serde_json::from_str::<Value>(&succeeds(ask("a.pgm"))).unwrap();
    let full = until("the server answers", || {
        Some(line()).filter(|line| line["server"] == "edge-1")
    });
    assert_eq!(full["answer"]["objects"], json!([[0, 0, 5, 4], [10, 10, 10, 10]]));
    for (what, said) in [
        ("fleet.toml", "PGM"),
        ("a.pgm --component sight", "no component sight"),
        ("a.pgm --machine r", "no robot r"),
    ] {
        assert!(err(&ask(what)).contains(said), "{what}");
    }
    server.signal("TERM");
    assert_eq!(server.end().0, Some(0));
    assert_eq!(line()["answer"]["objects"], json!([[0, 0, 4, 4]]));
}

#[test]
fn a_large_file_waits_in_the_spool_through_an_outage_and_a_crash() {
    let (folder, edge) = (prepare("offload-send"), free_endpoint());
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let scan: Vec<u8> = (0..2_500_000).map(|_| random.random()).collect();
    fs::write(folder.join("scan.bin"), &scan).unwrap();
    let send = format!("send --id robot-2 --connect {edge}");
    let sender = start(&folder, "sender", OFFLOAD, &format!("{send} scan.bin"));
    until_said(&folder.join("sender"), "the files wait");
    drop(sender);
    let _server = serve(&folder, "edge-1", &edge);
    assert_eq!(start(&folder, "sender", OFFLOAD, &send).end().0, Some(0));
    let parts = fs::read_dir(folder.join(format!("fleet-data/uploads/fleet/{}", node("robot-2")))).unwrap();
    let mut parts: Vec<_> = parts.map(|entry| entry.unwrap().path()).collect();
    parts.sort();
    let mut arrived = Vec::new();
    for part in parts {
        flate2::read::GzDecoder::new(fs::File::open(part).unwrap())
            .read_to_end(&mut arrived)
            .unwrap();
    }
    assert!(arrived == scan);
}

#[test]
fn each_failure_of_a_service_ends_in_the_local_fallback() {
    let edge = free_endpoint();
    let settings = |link: &str| {
        let text = format!(
            "robot.id = 'robot-2'\nlink = {{ {link} = [{edge:?}], lease = 60.0 }}\nplacement = {{ site = {RECORDED:?}, degrade = 600.0 }}"
        );
        Settings::parse(&text).unwrap()
    };
    let (there, here) = (settings("listen"), settings("connect"));
    let session = there.session_of_service(node("edge-1")).unwrap().open().unwrap();
    let mut server = Server::start(&session, &there.fleet, node("edge-1")).unwrap();
    let (release, held) = mpsc::channel::<()>();
    let held = Mutex::new(held);
    let service = move |request: &[u8]| match request {
        b"hang" => Err(held.lock().unwrap().recv().unwrap_err().to_string()),
        b"fail" => Err("no model".to_owned()),
        b"panic" => panic!("on purpose"),
        _ => Ok(b"remote".to_vec()),
    };
    server.serve("vision", 1, service).unwrap();
    assert!(server.serve("**", 1, |_| Ok(Vec::new())).is_err());
    let client = placement::connect(
        &here,
        &here.session_of_robot(node("robot-2")).unwrap().open().unwrap(),
    )
    .unwrap();
    let ask = |component, request: &[u8], within| {
        client.request(component, request, Deadline::new(within, within / 2), |_| {
            Ok(b"local".to_vec())
        })
    };
    let remote = (Ok(b"remote".to_vec()), Source::Server("edge-1".to_owned()));
    until("the server answers", || {
        (ask("vision", b"", LONG) == remote).then_some(())
    });
    for (component, request, within, why) in [
        ("brake", &b""[..], LONG, WhyLocal::Placement),
        ("vision", &vec![0; MAX_REQUEST + 1], LONG, WhyLocal::TooLarge),
        ("vision", b"", Duration::ZERO, WhyLocal::SlowLink),
        ("vision", b"fail", LONG, WhyLocal::Refused("no model".to_owned())),
        (
            "vision",
            b"panic",
            LONG,
            WhyLocal::Refused("the service has panicked".to_owned()),
        ),
        ("vision", b"hang", Duration::from_secs(4), WhyLocal::NoAnswer),
    ] {
        assert_eq!(
            ask(component, request, within),
            (Ok(b"local".to_vec()), Source::Local(why))
        );
    }
    drop(release);
    assert_eq!(ask("vision", &vec![0; MAX_REQUEST], LONG), remote);
}
