//! The topics of `orchestrator` and `robot`, as nodes with `rmw_zenoh` see them over a router with stock settings.

use std::fs;
use std::sync::mpsc::channel;

use fleet_zenoh::ros2::message::{
    DiagnosticArray, DiagnosticStatus, GoalState, GoalStatusArray, Level, Message, PoseStamped, StringMessage,
};
use zenoh::{Session, Wait};

use super::{client, settings, submit, wait_for_phase};
use crate::health::reported;
use crate::processes::{Fleet, free_port, until, until_ok};
use crate::relay::Relay;
use crate::stock;

/// Waits for a message that `is_it`.
#[track_caller]
fn hear<M: Message + std::fmt::Debug>(ros: &Session, topic: &str, hash: &str, is_it: impl Fn(&M) -> bool) {
    let (sender, samples) = channel();
    let subscriber = ros.declare_subscriber(format!("0/{topic}/{}/{hash}", M::dds_type()));
    let _subscriber = subscriber
        .callback(move |sample| drop(sender.send(sample)))
        .wait()
        .unwrap();
    let mut last = None;
    until_ok(topic, || {
        let mut messages = samples
            .try_iter()
            .map(|sample| M::decode(&sample.payload().to_bytes()).unwrap());
        let found = messages.any(|message| is_it(last.insert(message)));
        found.then_some(()).ok_or_else(|| format!("{last:?}"))
    });
}

/// Waits until the diagnostics have `text` in a line `name: key = value`.
#[track_caller]
pub(super) fn diagnosed(ros: &Session, text: &str) {
    hear(ros, "diagnostics", "*", |array: &DiagnosticArray| {
        array.status.iter().any(|status| {
            let mut values = status.values.iter();
            values.any(|value| format!("{}: {} = {}", status.name, value.key, value.value).contains(text))
        })
    });
}

pub(super) fn request(ros: &Session, task: &str) {
    let key = format!(
        "0/fleet/task_requests/{}/{}",
        StringMessage::dds_type(),
        StringMessage::HASH
    );
    ros.put(key, StringMessage { data: task.into() }.encode())
        .wait()
        .unwrap();
}

#[test]
fn ros_watches_a_fleet_with_certificates_and_gives_it_tasks() {
    let (_router, endpoint) = stock::router(free_port);
    let more = settings(&endpoint, "ros2.requests = true\nros2.distribution = 'kilted'");
    let (fleet, ros) = (Fleet::secured_with("ros2-secured", 1, &more), client(&endpoint));
    diagnosed(&ros, "task requests at orchestrator_1: taken = 0");
    let uuid = "9f2c1c1e-7a3b-4a51-8d3e-0d7d7f3c2a10";
    let spec = |more| {
        format!(r#"{{"id": "{uuid}", "stops": [{{"place": {{"Point": {{"x": 2, "y": 1}}}}}}]{more}}}"#)
    };
    for (task, expected) in [
        (
            r#"{"id": "a", "stops": [{"x": 2, "y": 1}]}"#,
            "task a = SUCCEEDED, robot_1",
        ),
        (&spec(r#", "deadline": 1900000000"#), "would be in the year 1970"),
        (&spec(""), &format!("task {uuid} = SUCCEEDED")),
        (r#"{"id": "a", "stops": [{"x": 3, "y": 1}]}"#, "= task a: id: "),
        (r#"{"stops": [{"x": 3, "y": 1}]}"#, "= id: is missing"),
        ("go to the dock", "no JSON"),
        (
            r#"{"id": "unload-5c01e7a0", "stops": [{"x": 3, "y": 1, "load": [-1]}]}"#,
            "id: is reserved",
        ),
    ] {
        request(&ros, task);
        diagnosed(&ros, expected);
    }
    for topic in ["fleet/robot_1/pose", "robot_1/pose"] {
        hear(&ros, topic, PoseStamped::HASH, |pose: &PoseStamped| {
            pose.pose.position.x == 2.0
        });
    }
    let audit = || fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).unwrap();
    until("the audit has it", || {
        audit().find(r#""who":"ros2-topic","why":"a""#)
    });

    // Of two tasks that a robot holds, only the one that it drives to is executing.
    submit(&fleet, "id,x,y\nfar,90000,0\nnear,80000,0\n");
    wait_for_phase(&fleet, "far", "held");
    wait_for_phase(&fleet, "near", "held");
    for topic in [
        "fleet/task_states",
        "fleet/robot_1/task_states",
        "robot_1/task_states",
    ] {
        hear(&ros, topic, GoalStatusArray::HASH, |array: &GoalStatusArray| {
            let state = |name: &[u8]| {
                let mut goals = array.status_list.iter();
                Some(
                    goals
                        .find(|goal| goal.goal_info.goal_id.uuid.starts_with(name))?
                        .status,
                )
            };
            (state(b"near"), state(b"far")) == (Some(GoalState::Executing), Some(GoalState::Accepted))
        });
    }
    assert!(
        !audit().contains("/current/"),
        "the access rules refuse it: {}",
        audit()
    );
}

#[test]
fn a_secured_fleet_works_without_the_router_and_takes_no_tasks_from_ros_by_default() {
    let (_router, endpoint) = stock::router(free_port);
    let relay = Relay::new(&endpoint);
    relay.set_open(false);
    let more = settings(relay.endpoint(), "ros2.distribution = 'humble'");
    let mut fleet = Fleet::secured_with("ros2-closed", 1, &more);
    submit(&fleet, "id,x,y\na,1,1\n");
    wait_for_phase(&fleet, "a", "done");

    relay.set_open(true);
    let ros = client(&endpoint);
    hear(
        &ros,
        "fleet/task_states",
        "TypeHashNotSupported",
        |array: &GoalStatusArray| {
            assert_eq!(array.status_list.len(), 1, "only the leader publishes it");
            true
        },
    );
    request(&ros, r#"{"id": "b", "stops": [{"x": 2, "y": 1}]}"#);
    diagnosed(&ros, "set ros2.requests = true");
    assert_eq!(fleet.json(&["list"]).as_array().unwrap().len(), 1);

    let orchestrator = fleet.orchestrator.take().unwrap();
    orchestrator.signal("TERM");
    assert_eq!(orchestrator.end().0, Some(0));
}

#[test]
fn health_comes_from_the_diagnostics_and_goes_there() {
    let (_router, endpoint) = stock::router(free_port);
    let more = settings(
        &endpoint,
        "health.checks.safety = { ros2 = 'base: E-Stop', stale_after = 600 }",
    );
    let (fleet, ros) = (Fleet::with("ros2-health", 1, &more), client(&endpoint));
    diagnosed(&ros, "health of robot-1: disk: total [MB] = ");
    submit(&fleet, "id,x,y,service\nt,1,0,1000\n");
    let key = format!(
        "0/diagnostics/{}/{}",
        DiagnosticArray::dds_type(),
        DiagnosticArray::HASH
    );
    for (level, phase) in [(Level::Ok, "running"), (Level::Error, "open")] {
        let (name, message) = ("base: E-Stop".into(), "front button".into());
        let status = vec![DiagnosticStatus {
            level,
            name,
            message,
            ..Default::default()
        }];
        let array = DiagnosticArray {
            status,
            ..Default::default()
        };
        until(phase, || {
            ros.put(&key, array.encode()).wait().unwrap();
            (fleet.task("t").0 == phase).then_some(())
        });
    }
    assert_eq!(reported(&fleet, "robot-1", "safety", "ERROR"), "front button");
    diagnosed(&ros, "health: cell default: ERROR = 2");
}
