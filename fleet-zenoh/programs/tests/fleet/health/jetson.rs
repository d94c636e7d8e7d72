//! A robot on a Jetson, whose sensors are in a folder that stands for `/sys`.

use std::fs;
use std::process::Command;

use super::{Site, reported};
use crate::processes::until;

#[test]
fn zones_and_load_come_from_sysfs_and_a_sensor_that_sleeps_restricts_nothing() {
    let site = Site::new(
        "jetson",
        "health.sysfs = 'sys'\nhealth.checks.temperature.recover_after = 0\n\
         health.checks.bumper = { file = 'sys/bumper', effect = 'abort', recover_after = 0 }\n\
         health.checks.dla = { file = 'sys/class/thermal/thermal_zone3/temp', loses = ['gpu'] }",
    );
    let folder = &site.fleet.folder;
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/inputs/asleep.c");
    let built = Command::new("cc")
        .args(["-shared", "-fPIC", "-o", "asleep.so", source])
        .current_dir(folder)
        .status();
    assert!(built.unwrap().success());
    let write = |file: &str, text: &str| {
        let path = folder.join("sys").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, format!("{text}\n")).unwrap();
    };
    let zones = [
        ("PMIC-Die", "150000"),
        ("cpu-thermal", "103000"),
        ("GPU-therm", "asleep"),
        ("cv0-thermal", "asleep"),
    ];
    for (k, (kind, temp)) in zones.into_iter().enumerate() {
        write(&format!("class/thermal/thermal_zone{k}/type"), kind);
        write(&format!("class/thermal/thermal_zone{k}/temp"), temp);
    }
    write("bumper", "OK");
    write("class/devfreq/15340000.vic/device/load", "990");
    write("class/devfreq/17000000.ga10b/device/load", "425");
    let mut robot = site.fleet.command("robot");
    let near = site.start(robot.env("LD_PRELOAD", folder.join("asleep.so")));

    let hot = reported(&site.fleet, "near", "temperature", "ERROR");
    assert_eq!(hot, "103 °C, limit 100");
    near.shows("health_check_value", &["gpu"], 42.5);
    for check in ["gpu-temperature", "dla"] {
        assert_eq!(reported(&site.fleet, "near", check, "OK"), "the sensor is asleep");
    }
    site.submit("inspect", &["gpu"], 0.0);
    site.expect("inspect", "done", "near");

    write("class/thermal/thermal_zone2/temp", "95500");
    site.orchestrator
        .shows("health_ability_lost", &["near", "gpu"], 1.0);
    let count = || {
        let said = fs::read_to_string(folder.join("near.err")).unwrap();
        said.matches("no source for gpu-memory:").count()
    };
    assert_eq!(
        until("it says what it lacks", || Some(count())
            .filter(|count| *count > 0)),
        1
    );

    write("bumper", "asleep");
    let silent = reported(&site.fleet, "near", "bumper", "STALE");
    assert!(silent.contains("unavailable"), "{silent}");
}
