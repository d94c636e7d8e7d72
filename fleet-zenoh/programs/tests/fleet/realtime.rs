//! Locked memory, pinned threads and a real-time priority, as the kernel reports them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::processes::{Fleet, Process, err, leave_out, outside_of_fleets, path, program, until};

fn status(task: impl AsRef<Path>, label: &str) -> Option<String> {
    let text = fs::read_to_string(task.as_ref().join("status")).ok()?;
    text.lines()
        .find_map(|line| Some(line.strip_prefix(label)?.trim().to_owned()))
}

fn allowed_cpus() -> String {
    status("/proc/self", "Cpus_allowed_list:").unwrap()
}

fn last_cpu() -> String {
    allowed_cpus().rsplit([',', '-']).next().unwrap().to_owned()
}

fn is_root() -> bool {
    status("/proc/self", "Uid:").unwrap().starts_with("0\t")
}

/// `robot` with the limits of an ordinary user.
fn unprivileged() -> Command {
    let mut command = outside_of_fleets(Command::new("prlimit"));
    command.args(["--rtprio=0", "--memlock=65536"]);
    if is_root() {
        command.args(["setpriv", "--bounding-set=-sys_nice,-ipc_lock"]);
    }
    command.arg(path("robot"));
    command
}

/// Starts the robot, and waits until it has done a task. Returns its folder in `/proc` too.
fn at_work(fleet: &Fleet, robot: &mut Command) -> (Process, PathBuf) {
    robot
        .args(["--id", "robot-1", "--config", "fleet.toml"])
        .current_dir(&fleet.folder);
    let robot = Process(robot.stderr(Stdio::piped()).spawn().unwrap());
    until("the robot joins", || (fleet.alive() == 1).then_some(()));
    let submitted = fleet.ctl_with(&["submit", "-"], r#"[{"id": "a", "stops": [{"x": 1, "y": 1}]}]"#);
    assert!(submitted.status.success(), "{}", err(&submitted));
    until("the task is done", || (fleet.task("a").0 == "done").then_some(()));
    let folder = format!("/proc/{}", robot.0.id());
    (robot, folder.into())
}

/// The CPUs, the real-time priority and the policy of a thread, unless the thread has ended.
fn scheduling(thread: &Path) -> Option<[String; 3]> {
    let stat = fs::read_to_string(thread.join("stat")).ok()?;
    let mut fields = stat.rsplit(") ").next()?.split(' ').skip(37).map(str::to_owned);
    Some([
        status(thread, "Cpus_allowed_list:")?,
        fields.next()?,
        fields.next()?,
    ])
}

#[test]
fn all_threads_are_pinned_and_real_time_and_the_memory_is_locked() {
    let probe = Command::new("chrt").args(["--rr", "7", "true"]).output();
    if !(is_root() && probe.is_ok_and(|probe| probe.status.success())) {
        return leave_out("FLEET_REQUIRE_REALTIME", "real-time priorities need root");
    }
    let (fleet, cpu) = (Fleet::new("realtime", 0), last_cpu());
    let mut robot = program("robot");
    robot.args(["--cpus", &cpu, "--rt-priority", "7", "--require-realtime"]);
    let (robot, process) = at_work(&fleet, robot.env("ROBOT_LOCK_MEMORY", "1"));
    let threads = fs::read_dir(process.join("task")).unwrap().flatten();
    let threads: Vec<_> = threads.filter_map(|thread| scheduling(&thread.path())).collect();
    let round_robin = "2";
    assert!(
        threads.len() > 3 && threads.iter().all(|thread| *thread == [&cpu, "7", round_robin]),
        "{threads:?}"
    );
    assert_ne!(status(process, "VmLck:").unwrap(), "0 kB");
    robot.signal("TERM");
    let (code, log) = robot.end();
    assert_eq!((code, log.matches("is in effect").count()), (Some(0), 3), "{log}");
}

#[test]
fn a_refused_robot_says_why_and_works() {
    let fleet = Fleet::new("realtime-refused", 0);
    let flags = [
        "--lock-memory",
        "--rt-priority",
        "7",
        "--cpus",
        &format!("{},1023", last_cpu()),
    ];
    let (robot, process) = at_work(&fleet, unprivileged().args(flags));
    assert_eq!(scheduling(&process).unwrap(), [&allowed_cpus(), "0", "0"]);
    assert_eq!(status(process, "VmLck:").unwrap(), "0 kB");
    robot.signal("TERM");
    let (code, log) = robot.end();
    assert_eq!(code, Some(0), "{log}");
    for why in ["memlock is 64 KiB", "rtprio is 0", "CPU 1023 is not online"] {
        assert!(log.contains(&format!("is not in effect: {why}")), "{log}");
    }
}

#[test]
fn a_robot_that_requires_real_time_ends_when_refused() {
    let output = unprivileged()
        .args(["--lock-memory", "--require-realtime"])
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(
        err(&output).contains("--lock-memory is not in effect"),
        "{}",
        err(&output)
    );
}

#[test]
fn wrong_values_are_refused() {
    for flag in [
        "--cpus=3-1",
        "--cpus=",
        "--cpus=all",
        "--cpus=0-99999999999",
        "--rt-priority=0",
        "--rt-priority=100",
    ] {
        let output = program("robot").arg(flag).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{flag}");
        assert!(err(&output).contains("invalid value"), "{}", err(&output));
    }
}
