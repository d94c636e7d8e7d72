//! Each fault shows in the metrics, and changes who gets tasks. `--nocapture` prints how long that took.

use std::process::Command;
use std::{fs, io};

use super::{Site, reported};
use crate::processes::{folder, leave_out, out, outside_of_fleets, until};
use crate::relay::Relay;

#[test]
#[cfg(target_os = "linux")]
fn a_robot_with_a_hot_gpu_hands_over_only_the_tasks_that_need_it() {
    let site = Site::new("hot-gpu", "health.checks.gpu-temperature.recover_after = 0");
    let (folder, source) = (
        &site.fleet.folder,
        concat!(env!("CARGO_MANIFEST_DIR"), "/tests/inputs/nvml.c"),
    );
    let built = Command::new("cc")
        .args(["-shared", "-fPIC", "-o", "libnvidia-ml.so.1", source])
        .current_dir(folder)
        .status();
    assert!(built.unwrap().success());
    site.write("gpu", "60");
    let near = site.start(
        site.fleet
            .command("robot")
            .env("LD_LIBRARY_PATH", folder)
            .env("GPU_FILE", "gpu"),
    );
    near.shows("health_check_value", &["gpu"], 42.0);
    site.submit("inspect", &["gpu"], 1_000.0);
    site.expect("inspect", "running", "near");

    site.write("gpu", "95");
    site.orchestrator
        .shows("health_ability_lost", &["near", "gpu"], 1.0);
    site.expect("inspect", "held", "far");
    site.submit("carry", &[], 0.0);
    site.expect("carry", "done", "near");
    let output = site.fleet.ctl(&["health", "--check"]);
    assert_eq!(output.status.code(), Some(1));
    for text in [
        "fleet: ERROR",
        "gpu-temperature: 95 °C, limit 90",
        "takes no tasks that need gpu",
    ] {
        assert!(out(&output).contains(text), "{}", out(&output));
    }

    assert!(site.fleet.ctl(&["cancel", "inspect"]).status.success());
    site.write("gpu", "60");
    site.orchestrator
        .shows("health_check_level", &["near", "gpu-temperature"], 0.0);
    site.submit("again", &["gpu"], 0.0);
    site.expect("again", "done", "near");
    fs::remove_file(folder.join("gpu")).unwrap();
    assert!(reported(&site.fleet, "near", "gpu-temperature", "ERROR").contains("bus"));
}

#[test]
fn a_robot_with_a_full_disk_gets_no_tasks() {
    let disk = folder("disk-image");
    // The mount ends with the last process of its namespace.
    let unshared = |script: &str| {
        let mut command = outside_of_fleets(Command::new("unshare"));
        command
            .args(["--mount", "sh", "-ec", script])
            .arg(disk.join("image"))
            .current_dir(&disk);
        command
    };
    let made = unshared(r#"mkfs.ext4 -q "$0" 32M; mount -o loop "$0" ."#).output();
    if !made.as_ref().is_ok_and(|output| output.status.success()) {
        return leave_out(
            "FLEET_REQUIRE_MOUNTS",
            &format!("no disk image can be mounted: {made:?}"),
        );
    }
    let site = Site::new("full-disk", "health.checks.disk.recover_after = 0");
    let robot = site.fleet.command("robot");
    let near = site.start(
        unshared(r#"mount -o loop "$0" data; exec "$@""#)
            .arg(robot.get_program())
            .args(robot.get_args()),
    );
    site.orchestrator
        .shows("health_check_level", &["near", "disk"], 1.0);
    site.submit("before", &[], 0.0);
    site.expect("before", "done", "near");

    let filler = format!("/proc/{}/cwd/data/filler", near.process.0.id());
    let filled = fs::write(&filler, vec![1; 32 << 20]);
    assert_eq!(filled.unwrap_err().kind(), io::ErrorKind::StorageFull);
    site.orchestrator
        .shows("health_check_level", &["near", "disk"], 2.0);
    site.orchestrator.shows("robots", &["unfit"], 1.0);
    site.submit("during", &[], 0.0);
    site.expect("during", "held", "far");

    fs::remove_file(filler).unwrap();
    site.orchestrator.shows("robots", &["unfit"], 0.0);
    site.submit("after", &[], 0.0);
    site.expect("after", "done", "near");
}

#[test]
fn a_robot_without_its_collector_gets_no_tasks_until_that_runs_again() {
    let site = Site::new(
        "collector",
        "health.checks.lidar = { command = ['sh', 'lidar.sh'], recover_after = 0 }",
    );
    let script = "echo $$ >pid; while echo ok: spinning; do sleep 0.2; done";
    // The loop runs in a child process, which the kill below does not reach.
    site.write("lidar.sh", &format!("{script} & echo $! >child; wait"));
    let near = site.start(&mut site.fleet.command("robot"));
    assert_eq!(reported(&site.fleet, "near", "lidar", "OK"), "spinning");
    let kill = |signal: &str| {
        let pid = fs::read_to_string(site.fleet.folder.join("pid")).unwrap();
        Command::new("kill")
            .args([signal, pid.trim()])
            .output()
            .unwrap()
            .status
            .success()
    };

    site.write("lidar.sh", "exit 3");
    assert!(kill("-KILL"));
    site.orchestrator
        .shows("health_check_level", &["near", "lidar"], 3.0);
    site.submit("during", &[], 0.0);
    site.expect("during", "held", "far");
    let child = fs::read_to_string(site.fleet.folder.join("child")).unwrap();
    until("the collector's child has ended", || {
        fs::read_link(format!("/proc/{}/exe", child.trim())).err()
    });

    site.write("lidar.sh", script);
    site.orchestrator.shows("health_unfit", &["near"], 0.0);
    site.submit("after", &[], 0.0);
    site.expect("after", "done", "near");

    assert!(kill("-STOP"));
    site.orchestrator.shows("health_unfit", &["near"], 1.0);
    near.process.signal("TERM");
    assert_eq!(near.process.end().0, Some(0));
    assert!(!kill("-0"), "the collector has outlived the robot");
}

#[test]
fn a_robot_without_a_network_is_stale_and_loses_its_task() {
    let site = Site::new("no-network", "");
    let relay = Relay::new(&site.fleet.endpoint);
    let near =
        site.start(
            site.fleet
                .command("robot")
                .args(["--connect", relay.endpoint(), "--cell", "yard"]),
        );
    site.submit("long", &[], 1_000.0);
    site.expect("long", "running", "near");
    site.orchestrator.shows("health_unfit", &["near"], 0.0);

    relay.set_open(false);
    site.orchestrator.shows("health_cell_level", &["yard"], 3.0);
    site.orchestrator.shows("health_fleet_level", &[], 2.0);
    near.shows("health_check_level", &["network"], 2.0);
    site.expect("long", "held", "far");
    near.shows("lease_losses_total", &[], 1.0);
    site.orchestrator.shows("lease_losses_total", &[], 1.0);
    assert_eq!(near.get("/healthz").0, 200);
}
