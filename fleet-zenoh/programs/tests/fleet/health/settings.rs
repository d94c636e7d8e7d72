//! What people write in settings and in readings, and what other programs send.

use std::fs;

use zenoh::Wait;

use super::reported;
use crate::processes::{Fleet, err, folder, out, program, until};
use crate::stock;

#[test]
fn health_flows_with_certificates_and_only_a_killed_robot_is_stale() {
    let mut fleet = Fleet::secured("secured-health", 2);
    for (node, check) in [
        ("robot-1", "certificate"),
        ("robot-2", "tasks"),
        ("orchestrator-1", "security"),
    ] {
        reported(&fleet, node, check, "OK");
    }
    let observer = fleet.ctl(&["health", "robot-1", "--certs", &fleet.certs("bob")]);
    assert!(out(&observer).contains("days left"), "{}", err(&observer));
    fleet.robots.pop();
    fleet.robots[0].signal("TERM");
    reported(&fleet, "robot-2", "report", "STALE");
    until("robot-1 has left", || {
        (fleet.json(&["health"])["unreported"][0] == "robot-1").then_some(())
    });
    assert!(err(&fleet.ctl(&["health", "robot-1"])).contains("robot-1 reports no health"));
}

#[test]
fn readings_are_understood_or_the_message_says_why_not() {
    let cases: [(&str, &[u8], &str, &str); 5] = [
        ("utf-16", b"\xff\xfe7\x00\r\x00\n\x00", "WARN", "7, limit 5"),
        (
            "bom",
            b"\xef\xbb\xbf Error\tbelt slips\r\n",
            "ERROR",
            "belt slips",
        ),
        ("comma", b"3,5", "ERROR", "but got: 3,5"),
        ("nan", b"nan", "ERROR", "NaN"),
        ("empty", b"", "STALE", "no reading yet"),
    ];
    let folder = folder("reading-files");
    let mut text =
        "[health.checks]\nonce.command = ['echo', '4']\ntypo.command = ['./no-such-program']\n".to_owned();
    for (name, bytes, ..) in cases {
        fs::write(folder.join(name), bytes).unwrap();
        text += &format!("{name} = {{ file = {:?}, warn = 5 }}\n", folder.join(name));
    }
    let fleet = Fleet::with("readings", 0, &text);
    let commands = [("once", "OK", "4"), ("typo", "STALE", "./no-such-program: ")];
    for (name, level, message) in cases
        .map(|case| (case.0, case.2, case.3))
        .into_iter()
        .chain(commands)
    {
        until(message, || {
            reported(&fleet, "orchestrator-1", name, level).find(message)
        });
    }
}

#[test]
fn a_wrong_setting_is_named() {
    let folder = folder("health-settings");
    for (text, expected) in [
        (
            "health.checks.cpus.warn = 5",
            "one of these names: availability, bandwidth, battery, ",
        ),
        (
            "health.checks.cpu = { warn = 90, error = 80 }",
            "health.checks.cpu.warn: must not be above",
        ),
        (
            "health.checks.disk = { warn = 80, error = 95 }",
            "low values are bad",
        ),
        (
            "health.checks.cpu.hysteresis = -1",
            "hysteresis: must not be negative",
        ),
        ("health.checks.cpu.effect = 'halt'", "drain"),
        ("health.checks.Lidar.body = true", "lower-case"),
        ("health.checks.a = { body = true, file = 'a' }", "only one of"),
        ("health.checks.a.command = []", "must name a program"),
        ("health.every = 0", "health.every: "),
        ("metrics = 'yes'", "metrics: 'yes' is no address"),
    ] {
        fs::write(folder.join("r.toml"), text).unwrap();
        let output = program("robot")
            .args(["--id", "r", "--config", "r.toml", "--with-parent"])
            .current_dir(&folder)
            .output()
            .unwrap();
        assert!(
            !output.status.success() && err(&output).contains(expected),
            "{text}: {}",
            err(&output)
        );
    }
}

#[test]
fn a_report_of_format_1_is_read_and_others_are_dropped() {
    // The report must still be valid when a slow `fleetctl` asks for it.
    let recorded =
        include_str!("../../formats/health-1.json").replace(r#""valid_for":2.2"#, r#""valid_for":600.0"#);
    let fleet = Fleet::new("formats", 0);
    let session = stock::open("client", "connect/endpoints", &fleet.endpoint).unwrap();
    let newer = recorded.replace(r#""version":1"#, r#""version":2"#);
    let table = until("the report arrives", || {
        for (sender, text) in [
            ("newer", &newer[..]),
            ("damaged", &recorded[..50]),
            ("recorded", &recorded[..]),
        ] {
            session
                .put(format!("fleet/formats/health/{sender}/*"), text)
                .wait()
                .unwrap();
        }
        Some(out(&fleet.ctl(&["health"]))).filter(|table| table.contains("disk: 3 MB free"))
    });
    assert!(
        table.contains("s behind the orchestrator; takes no tasks"),
        "{table}"
    );
    assert!(!table.contains("newer") && !table.contains("damaged"), "{table}");
}

#[test]
fn heartbeats_keep_the_report_of_a_steady_robot_valid() {
    let mut fleet = Fleet::with("steady", 1, "health.every = 600");
    let session = stock::open("client", "connect/endpoints", &fleet.endpoint).unwrap();
    let report = include_str!("../../formats/health-1.json")
        .replace(r#""valid_for":2.2"#, r#""valid_for":0,"extension":1000"#);
    let shows = |fleet: &Fleet, text: &str| {
        until(text, || {
            session
                .put("fleet/steady/health/robot-1/*", &report)
                .wait()
                .unwrap();
            out(&fleet.ctl(&["health", "robot-1"])).find(text)
        })
    };
    shows(&fleet, " 3 MB free");
    fleet.robots.clear();
    shows(&fleet, "no report for");
}
