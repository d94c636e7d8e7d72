//! `fleetctl place`, with the built-in patterns and with changed copies.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use serde_json::Value;

use crate::processes::{err, folder, out, program};

pub(crate) const PATTERNS: [&str; 4] = ["single-robot", "robot-edge", "robot-cloud", "fleet"];
pub(crate) const RECORDED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/formats/site.toml");

pub(crate) fn fleetctl(folder: &Path, arguments: &[&str]) -> Output {
    program("fleetctl")
        .current_dir(folder)
        .args(arguments)
        .output()
        .unwrap()
}

#[track_caller]
pub(crate) fn succeeds(output: Output) -> String {
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    out(&output)
}

/// A folder with a copy of `pattern`.
pub(crate) fn copied(name: &str, pattern: &str) -> PathBuf {
    let folder = folder(name);
    succeeds(fleetctl(&folder, &["place", pattern, "--copy", "."]));
    folder
}

pub(crate) fn edit(file: &Path, old: &str, new: &str) {
    let text = fs::read_to_string(file).unwrap();
    assert!(text.contains(old), "{old}");
    fs::write(file, text.replacen(old, new, 1)).unwrap();
}

#[test]
fn the_patterns_put_each_layer_on_its_tier() {
    let folder = folder("place-patterns");
    for (k, pattern) in PATTERNS.into_iter().enumerate() {
        let answer: Value =
            serde_json::from_str(&succeeds(fleetctl(&folder, &["place", pattern, "--json"]))).unwrap();
        for (component, tiers) in [
            ("emergency-response", ["robot"; 4]),
            ("collision-avoidance", ["robot"; 4]),
            ("motion-planning", ["robot", "edge", "robot", "edge"]),
            ("long-term-planning", ["robot", "edge", "cloud", "cloud"]),
            ("vision", ["robot", "edge", "cloud", "edge"]),
            ("monitoring", ["robot", "edge", "cloud", "cloud"]),
            ("orchestrator", ["robot", "edge", "cloud", "edge"]),
        ] {
            let decisions = answer["decisions"].as_array().unwrap().iter();
            let machines: Vec<_> = decisions
                .filter(|one| one["component"] == component)
                .map(|one| one["machine"].as_str().unwrap())
                .collect();
            assert!(
                !machines.is_empty() && machines.iter().all(|name| name.starts_with(tiers[k])),
                "{pattern}: {component}: {machines:?}"
            );
        }
    }
}

#[test]
fn a_recorded_site_gives_reasons_and_fallbacks_in_any_encoding() {
    let folder = folder("place-recorded");
    let place = |arguments: &[&str]| {
        succeeds(fleetctl(&folder, arguments))
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    let table = place(&["place", RECORDED]);
    assert!(
        table.contains("brake 2 the robot safety-critical")
            && table.contains("vision 2 edge-1 the robot: not enough cpu"),
        "{table}"
    );
    let lost = place(&["place", RECORDED, "--lose", "edge-1"]);
    assert!(
        lost.ends_with("store 1 nothing: stopped vision 1 cloud-1 vision 1 the robot, reduced"),
        "{lost}"
    );
    assert!(place(&["place", RECORDED, "--lose", "edge-1,robot-1"]).ends_with("TO vision 1 cloud-1"));
    let windows = format!(
        "\u{feff}{}",
        fs::read_to_string(RECORDED).unwrap().replace('\n', "\r\n")
    );
    fs::write(
        folder.join("SITE.TOML"),
        windows
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<_>>(),
    )
    .unwrap();
    assert_eq!(place(&["place", "SITE.TOML"]), table);
}

#[test]
fn mistakes_in_a_site_are_named() {
    for (file, old, new, code, said) in [
        ("site", "version = 1", "version = 2", 2, "reads version 1"),
        ("site", "hardware.toml", "hardwear.toml", 2, "hardwear.toml"),
        ("site", "edge-double", "edge-triple", 2, "machines.edge.hardware"),
        ("site", "count = 1", "count = 60000", 2, "at most 1000 robots"),
        (
            "site",
            "latency = 0.005",
            "latency = 5",
            2,
            "links[robot-1, edge-1].latency",
        ),
        ("site", "\"edge\"]", "\"egde\"]", 2, "names egde"),
        (
            "site",
            "scheduler.",
            "sheduler.",
            2,
            "services.sheduler.placement",
        ),
        (
            "site",
            "robot-recommended",
            "robot-minimum",
            2,
            "too small for the safety-critical",
        ),
        (
            "site",
            "edge-double",
            "edge-server",
            1,
            "no machine was found for",
        ),
        (
            "components",
            "rate = 50",
            "rat = 50",
            2,
            "components.collision-avoidance",
        ),
        (
            "services",
            "rate = 1000",
            "rate = 10",
            2,
            "services.motion-control.placement.rate",
        ),
        ("services", "[2, 4]", "[4, 2]", 2, "services.robot.cpu"),
        (
            "services",
            "\"512M\"",
            "512",
            2,
            "services.actuator-control.memory",
        ),
        (
            "services",
            "services.planning",
            "services.'../x'",
            2,
            "lower-case",
        ),
    ] {
        let folder = copied("place-mistakes", "robot-edge");
        edit(&folder.join(format!("{file}.toml")), old, new);
        let output = fleetctl(&folder, &["place", "site.toml"]);
        assert!(
            output.status.code() == Some(code) && err(&output).contains(said),
            "{new}: {}",
            err(&output)
        );
        assert_eq!(
            fleetctl(&folder, &["manifests", "site.toml"]).status.code(),
            Some(2)
        );
        assert!(err(&fleetctl(&folder, &["place", "fleet", "--copy", "."])).contains("exists"));
    }
}
