//! Programs of release 0.1 meet those of this one. Its recorded frames and its way of asking stand in for them.

use std::fs::{self, File};
use std::sync::mpsc;

use fleet_core::NodeId;
use fleet_core::transport::{Class, Destination, Outgoing, Transport};
use fleet_deploy::names;
use fleet_zenoh::{Seat, ZenohSettings, ZenohTransport};
use serde_json::{Value, json};
use zenoh::query::Query;
use zenoh::{Session, Wait};

use crate::processes::{Fleet, Process, err, fed, free_port, program, until};
use crate::scheduler::Log;
use crate::stock;

const FRAMES: &str = include_str!("../../../../fleet-core/tests/formats/frames-1.txt");
const REFUSAL: &str = concat!(
    "is refused: it speaks wire format 1 of release 0.1, and this is release ",
    env!("CARGO_PKG_VERSION"),
    " with wire format 2"
);

fn session(fleet: &Fleet) -> Session {
    let mut settings = ZenohSettings::default();
    settings.connect = vec![fleet.endpoint.clone()];
    settings.open().unwrap()
}

/// Starts a program, and sends it the frames of `old-1` until it says that it refuses this node.
fn assert_refuses_frames(kind: &str, name: &str, settings: &str) {
    let folder = crate::processes::folder(&format!("format-{name}"));
    let (said, endpoint) = (folder.join("said"), format!("tcp/127.0.0.1:{}", free_port()));
    let text = format!("fleet = 'formats'\nlink.listen = [{endpoint:?}]\n{settings}");
    fs::write(folder.join("fleet.toml"), text).unwrap();
    let mut command = program(kind);
    command.current_dir(&folder).stderr(File::create(&said).unwrap());
    let _process = Process(
        command
            .args(["--config", "fleet.toml", "--id", name])
            .spawn()
            .unwrap(),
    );

    let mut link = ZenohSettings::default();
    link.connect = vec![endpoint];
    let session = until("it listens", || link.open().ok());
    let id = |name| NodeId::from_u128(names::id(name).unwrap());
    let mut old =
        ZenohTransport::join(&session, Seat::node("formats".parse().unwrap(), id("old-1"))).unwrap();
    until("it names the node and both versions", || {
        for line in FRAMES.lines() {
            let (to, class) = (Destination::Node(id(name)), Class::Control);
            let frame = hex::decode(line).unwrap().into();
            let _ = old.send(Outgoing { to, class, frame });
        }
        let said = fs::read_to_string(&said).unwrap();
        assert!(!said.contains("old-1 has joined"), "{said}");
        said.contains(&format!("old-1 {REFUSAL}")).then_some(())
    });
}

#[test]
fn an_orchestrator_refuses_a_node_of_release_0_1() {
    assert_refuses_frames("orchestrator", "orchestrator-1", "");
}

#[test]
fn a_robot_without_servers_refuses_a_witness_of_release_0_1() {
    assert_refuses_frames("robot", "r1", "witnesses = ['r1', 'old-1', 'r3']\n");
}

#[test]
fn the_fleetctl_of_release_0_1_is_refused_and_other_clients_need_state_no_format() {
    let fleet = Fleet::new("format-asks", 0);
    let session = session(&fleet);
    let submit = |key: &str, id: &str| -> Value {
        let tasks = json!({ "tasks": [{ "id": id, "stops": [{ "x": 1, "y": 1 }] }] });
        until("it answers for good", || {
            let query = session
                .get(format!("fleet/format-asks/{key}"))
                .payload(tasks.to_string());
            let reply = query.wait().unwrap().recv().ok()?;
            let answer: Value = serde_json::from_slice(&reply.result().ok()?.payload().to_bytes()).unwrap();
            (answer["error"]["again"] != true).then_some(answer)
        })
    };
    for key in [
        "ask/submit/fleetctl",
        "page/ask/submit/anna",
        "ask/submit/wms?wire=1",
    ] {
        let answer = submit(key, "refused");
        assert!(
            answer["error"]["message"].to_string().contains(REFUSAL),
            "{key}: {answer}"
        );
    }
    assert_eq!(submit("ask/submit/wms", "taken")["accepted"], json!(["taken"]));
    assert_eq!(fleet.json(&["list"]).as_array().unwrap().len(), 1);
}

#[test]
fn fleetctl_refuses_an_orchestrator_of_release_0_1_before_it_gives_an_order() {
    let (session, endpoint) = stock::router(free_port);
    let (tell, asked) = mpsc::channel();
    let answer = move |query: Query| {
        tell.send(query.key_expr().to_string()).unwrap();
        let status = json!({ "leads": true }).to_string();
        query.reply(query.key_expr().clone(), status).wait().unwrap();
    };
    let queryable = session.declare_queryable("fleet/old/ask/*/*");
    queryable.callback(answer).background().wait().unwrap();
    for arguments in [&["status"][..], &["cancel", "box-1"]] {
        let mut command = program("fleetctl");
        command.args(["--fleet", "old", "--connect", &endpoint, "--timeout", "20"]);
        let output = fed(command.args(arguments), "");
        assert!(
            !output.status.success() && err(&output).contains(REFUSAL),
            "{}",
            err(&output)
        );
    }
    assert!(asked.try_iter().all(|key| key == "fleet/old/ask/status/fleetctl"));
}

#[test]
fn an_orchestrator_refuses_a_scheduler_of_release_0_1() {
    let mut fleet = Fleet::new("format-plans", 0);
    let session = session(&fleet);
    let key = "fleet/format-plans/plan/old/map";
    let answer = move |query: Query| query.reply(key, 0_u64.to_be_bytes()).wait().unwrap();
    session
        .declare_queryable(key)
        .callback(answer)
        .background()
        .wait()
        .unwrap();
    Log::of(&mut fleet).wait_for(&format!("scheduler old {REFUSAL}"));
}
