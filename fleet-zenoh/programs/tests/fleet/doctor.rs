//! `robot doctor`, on this machine and on made-up ones.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::processes::{err, folder, out, program};

type Files<'a> = &'a [(&'a str, &'a str)];

const RUNTIME: &str = "proc/sys/kernel/sched_rt_runtime_us";
const PERIOD: &str = "proc/sys/kernel/sched_rt_period_us";
const SWAPPINESS: &str = "proc/sys/vm/swappiness";
const LIMITS: &str = "proc/self/limits";
const ONLINE: &str = "sys/devices/system/cpu/online";
const ISOLATED: &str = "sys/devices/system/cpu/isolated";
const TICKLESS: &str = "sys/devices/system/cpu/nohz_full";
const SOURCE: &str = "sys/devices/system/clocksource/clocksource0/current_clocksource";
const SOURCES: &str = "sys/devices/system/clocksource/clocksource0/available_clocksource";
const SYNCHRONISED: &str = "run/systemd/timesync/synchronized";
const GOVERNOR: &str = "sys/devices/system/cpu/cpufreq/policy4/scaling_governor";
const LOWEST: &str = "sys/devices/system/cpu/cpufreq/policy4/scaling_min_freq";
const PROFILE: &str = "sys/firmware/acpi/platform_profile";
const MODE: &str = "var/lib/nvpmodel/status";
/// As the content of a file: the machine has no such file.
const ABSENT: &str = "absent";

const LOW_RTPRIO: (&str, &str) = (
    LIMITS,
    "Max locked memory  unlimited  unlimited  bytes\nMax realtime priority  0  50",
);
const LOW_MEMLOCK: (&str, &str) = (
    LIMITS,
    "Max locked memory  65536  65536  bytes\nMax realtime priority  99  99",
);
const SYS_NICE: (&str, &str) = ("proc/self/status", "Name:\trobot\nCapEff:\t0000000000800000");
const IPC_LOCK: (&str, &str) = ("proc/self/status", "Name:\trobot\nCapEff:\t0000000000004000");
const JETSON: (&str, &str) = (
    "etc/nvpmodel.conf",
    "# < POWER_MODEL ID=9 NAME=MAXN >\n< POWER_MODEL ID=0 NAME=15W >\n< POWER_MODEL ID=2 NAME=MAXN_SUPER >\n< POWER_MODEL ID=1 NAME=25W >",
);

const TUNED: Files<'static> = &[
    (RUNTIME, "950000"),
    (PERIOD, "1000000"),
    (SWAPPINESS, "10"),
    ("proc/sys/net/core/rmem_max", "134217728"),
    ("proc/sys/net/core/wmem_max", "134217728"),
    ("proc/sys/net/core/rmem_default", "262144"),
    ("proc/sys/net/core/wmem_default", "262144"),
    (
        LIMITS,
        "Max locked memory  65536  unlimited  bytes\nMax realtime priority  0  99",
    ),
    ("proc/self/uid_map", "         0          0 4294967295"),
    (ONLINE, "0-7"),
    (ISOLATED, "1-3"),
    (TICKLESS, "1-3"),
    (SOURCE, "tsc"),
    (SOURCES, "tsc hpet acpi_pm "),
    (SYNCHRONISED, ""),
    ("sys/devices/system/cpu/cpufreq/boost", "1"),
    (
        "sys/devices/system/cpu/cpufreq/policy0/scaling_governor",
        "performance",
    ),
    (GOVERNOR, "performance"),
    (LOWEST, "115200"),
    (
        "sys/devices/system/cpu/cpufreq/policy4/scaling_max_freq",
        "2201600",
    ),
    (PROFILE, "performance"),
];

/// Changes to the tuned machine, flags, the one check that notices, its status, and words of its finding.
#[rustfmt::skip]
const CASES: &[(Files<'static>, &str, &str, &str, &str)] = &[
    (&[], "", "scheduler", "ok", "950000 of 1000000"),
    (&[(RUNTIME, "949999")], "", "scheduler", "warn", "sched_rt_runtime_us=950000 "),
    (&[(RUNTIME, "-1")], "", "scheduler", "warn", "no limit"),
    (&[(RUNTIME, "100000"), (PERIOD, "100000")], "", "scheduler", "warn", "sched_rt_runtime_us=95000 "),
    (&[(RUNTIME, ABSENT)], "", "scheduler", "unknown", RUNTIME),
    (&[LOW_RTPRIO, IPC_LOCK], "", "rtprio", "warn", "- rtprio 99"),
    (&[LOW_RTPRIO], "--rt-priority 50", "rtprio", "ok", "is 50"),
    (&[LOW_RTPRIO, SYS_NICE], "", "rtprio", "ok", "CAP_SYS_NICE"),
    (&[LOW_MEMLOCK, SYS_NICE], "", "memlock", "warn", "- memlock unlimited"),
    (&[LOW_MEMLOCK, IPC_LOCK], "", "memlock", "ok", "CAP_IPC_LOCK"),
    (&[LOW_MEMLOCK, IPC_LOCK, ("proc/self/uid_map", "0 1000 1")], "", "memlock", "warn", "64 KiB"),
    (&[(ISOLATED, "")], "", "isolated-cpus", "warn", "isolcpus=1-3 nohz_full=1-3 rcu_nocbs=1-3"),
    (&[(ISOLATED, ""), (ONLINE, "0-1")], "", "isolated-cpus", "warn", "isolcpus=1 "),
    (&[(ISOLATED, ""), (ONLINE, "0")], "", "isolated-cpus", "warn", "only CPU 0"),
    (&[(ISOLATED, ""), ("etc/default/grub.d/a.cfg", "")], "", "isolated-cpus", "warn", "update-grub"),
    (&[(TICKLESS, "(null)")], "", "isolated-cpus", "warn", "timer ticks"),
    (&[(ISOLATED, "6-7"), (TICKLESS, "6-7")], "", "isolated-cpus", "ok", "6-7"),
    (&[], "--cpus 3,5", "isolated-cpus", "warn", "isolcpus=1-3,5 "),
    (&[], "--cpus 8", "isolated-cpus", "warn", "only CPU 0-7"),
    (&[], "--cpus 0-7", "isolated-cpus", "warn", "leave one CPU"),
    (&[(SWAPPINESS, "11")], "", "swappiness", "warn", "vm.swappiness=10 "),
    (&[(SWAPPINESS, "many")], "", "swappiness", "unknown", "many"),
    (&[("proc/sys/net/core/rmem_max", "212992")], "", "network-buffers", "warn", "rmem_max=134217728 "),
    (&[("proc/sys/net/core/wmem_max", "212992")], "", "network-buffers", "warn", "wmem_max=134217728 "),
    (&[("proc/sys/net/core/rmem_default", "212992")], "", "network-buffers", "warn", "rmem_default=262144 "),
    (&[("proc/sys/net/core/wmem_default", "212992")], "", "network-buffers", "warn", "wmem_default=262144 "),
    (&[(SOURCE, "arch_sys_counter")], "", "clock-source", "ok", "arch_sys_counter"),
    (&[(SOURCE, "hpet")], "", "clock-source", "warn", "echo tsc |"),
    (&[(SOURCE, "hpet"), (SOURCES, "hpet a;b")], "", "clock-source", "warn", "dmesg"),
    (&[(SYNCHRONISED, ABSENT), ("proc/7/comm", "bash")], "", "clock-sync", "warn", "install chrony"),
    (&[(SYNCHRONISED, ABSENT), ("proc/7/comm", "chronyd")], "", "clock-sync", "unknown", "chronyd runs"),
    (&[(GOVERNOR, "powersave")], "", "cpu-frequency", "warn", "1 of 2"),
    (&[(GOVERNOR, "schedutil"), (LOWEST, "2201600")], "", "cpu-frequency", "ok", "no CPU"),
    (&[(GOVERNOR, "schedutil"), JETSON, (MODE, "pmode:0002")], "", "cpu-frequency", "warn", "jetson_clocks"),
    (&[JETSON, (MODE, "pmode:0000 fmode:quiet")], "", "power-mode", "warn", "nvpmodel -m 2"),
    (&[JETSON, (MODE, "pmode:0009")], "", "power-mode", "unknown", "names no mode"),
    (&[(PROFILE, "balanced")], "", "power-mode", "warn", "echo performance"),
    (&[(PROFILE, ABSENT)], "", "power-mode", "unknown", "neither"),
];

fn machine(name: &str, changes: Files<'_>) -> PathBuf {
    let root = folder(name);
    for (file, content) in TUNED.iter().chain(changes) {
        let path = root.join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        match *content {
            ABSENT => fs::remove_file(path).unwrap(),
            _ => fs::write(path, format!("{content}\n")).unwrap(),
        }
    }
    root
}

fn doctor(root: impl AsRef<Path>) -> Command {
    let mut command = program("robot");
    command.args(["doctor", "--root"]).arg(root.as_ref());
    command
}

/// The finding of `check`, and all others. The exit code must agree with them.
fn findings(doctor: &mut Command, check: &str) -> (Value, Vec<Value>) {
    let output = doctor.arg("--json").output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", err(&output)));
    let mut all = report["findings"].as_array().unwrap().clone();
    let warns = all.iter().any(|finding| finding["status"] == "warn");
    assert_eq!(output.status.code(), Some(warns.into()));
    let at = all.iter().position(|finding| finding["check"] == check).unwrap();
    (all.remove(at), all)
}

#[test]
fn each_fault_gives_its_own_finding_and_no_other() {
    for (changes, flags, check, status, words) in CASES {
        let root = machine("doctor-cases", changes);
        let (finding, others) = findings(doctor(root).args(flags.split_whitespace()), check);
        assert_eq!(finding["status"], *status, "{changes:?}: {finding}");
        assert!(finding.to_string().contains(words), "{changes:?}: {finding}");
        assert!(
            others.iter().all(|other| other["status"] == "ok"),
            "{changes:?}: {others:?}"
        );
        let fix = finding["fix"].as_array().unwrap();
        assert_eq!(fix.is_empty(), *status != "warn", "{finding}");
        for line in fix {
            let syntax = Command::new("sh").args(["-nc", line.as_str().unwrap()]).status();
            assert!(syntax.unwrap().success(), "{line}");
        }
    }
}

#[test]
fn the_fix_for_extlinux_replaces_earlier_parameters() {
    let file = "boot/extlinux/extlinux.conf";
    let root = machine(
        "doctor-extlinux",
        &[
            (TICKLESS, ""),
            (file, "LABEL a\n  APPEND isolcpus=1-3 quiet\n# APPEND b"),
        ],
    );
    let (finding, _) = findings(&mut doctor(&root), "isolated-cpus");
    let fix = finding["fix"][0].as_str().unwrap();
    let edit = fix
        .strip_prefix("sudo ")
        .unwrap()
        .strip_suffix(&format!("/{file}"))
        .unwrap();
    Command::new("sh")
        .args(["-c", &format!("{edit}{file}")])
        .current_dir(&root)
        .status()
        .unwrap();
    assert_eq!(
        fs::read_to_string(root.join(file)).unwrap(),
        "LABEL a\n  APPEND quiet isolcpus=1-3 nohz_full=1-3 rcu_nocbs=1-3\n# APPEND b\n"
    );
}

#[test]
fn the_doctor_reads_this_machine_by_default() {
    let text = out(&program("robot").arg("doctor").output().unwrap());
    let swappiness = fs::read_to_string(Path::new("/").join(SWAPPINESS)).unwrap();
    assert!(text.contains(&format!("vm.swappiness is {swappiness}")), "{text}");
    for check in ["scheduler", "rtprio", "memlock", "isolated-cpus"] {
        assert!(
            text.contains(check) && !text.contains(&format!("unknown {check}")),
            "{text}"
        );
    }
}

#[test]
fn timedatectl_decides_whether_the_clock_is_synchronised() {
    for (answer, status) in [("yes", "ok"), ("no", "warn")] {
        let path = folder("doctor-timedatectl");
        fs::write(path.join("script"), format!("#!/bin/sh\necho {answer}\n")).unwrap();
        fs::set_permissions(path.join("script"), fs::Permissions::from_mode(0o755)).unwrap();
        // Another test's child may still hold a file that this process wrote, and such a file cannot be run.
        Command::new("cp")
            .args(["script", "timedatectl"])
            .current_dir(&path)
            .status()
            .unwrap();
        let (finding, _) = findings(doctor("/").env("PATH", path), "clock-sync");
        assert_eq!(finding["status"], status);
    }
}

#[test]
fn a_wrong_root_is_an_error() {
    let output = doctor(folder("doctor-empty")).output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(err(&output).contains("--root"));
}
