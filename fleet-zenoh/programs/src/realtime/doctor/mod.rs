//! `robot doctor`: checks whether a machine is set up for real-time work. The doctor changes nothing.

mod clock;
mod isolation;
mod limits;
mod power;
mod sysctl;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use serde::Serialize;

use super::RealTime;
use super::host::Host;
use crate::out::outln;

/// The flags of `robot doctor`.
#[derive(clap::Args, Clone, Debug)]
#[group(skip)]
pub struct Args {
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
    /// Read proc, sys, etc, run, var and boot in this folder, for example a copy from another machine
    #[arg(long, value_name = "FOLDER", default_value = "/")]
    root: PathBuf,
}

/// How a check ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Status {
    /// The machine is set up well.
    Ok,
    /// The machine needs a change.
    Warn,
    /// The machine does not tell.
    Unknown,
}

/// The result of one check.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Finding {
    /// The name of the check.
    pub check: &'static str,
    /// How the check ended.
    pub status: Status,
    /// What the machine has.
    pub found: String,
    /// Why the check matters for a robot.
    pub why: &'static str,
    /// Lines for a shell that mend the machine.
    pub fix: Vec<String>,
}

/// What a check found, and the fix if one is needed.
enum Verdict {
    Good(String),
    Bad(String, Vec<String>),
}

/// Runs all checks on the machine whose files are in `root`, for the CPUs and the priority that the robot is to have.
pub fn examine(root: &Path, wanted: &RealTime) -> Vec<Finding> {
    let host = &Host::new(root);
    vec![
        finding(
            "scheduler",
            "Real-time tasks should get 95 % of the time: enough to work, and a runaway task cannot freeze the machine.",
            sysctl::scheduler(host),
        ),
        finding(
            "rtprio",
            "Without a real-time priority, any busy program can delay the robot's threads.",
            limits::rtprio(host, wanted.rt_priority.unwrap_or(99)),
        ),
        finding(
            "memlock",
            "Memory that is not locked can be paged out, and a thread then waits for the disk.",
            limits::memlock(host),
        ),
        finding(
            "isolated-cpus",
            "Other tasks, timer ticks and RCU callbacks interrupt a CPU that is not isolated.",
            isolation::check(host, wanted.cpus.as_ref()),
        ),
        finding(
            "swappiness",
            "The higher the value, the sooner the kernel swaps programs out to cache files.",
            sysctl::swappiness(host),
        ),
        finding(
            "network-buffers",
            "Small socket buffers drop bursts, such as images and point clouds.",
            sysctl::network_buffers(host),
        ),
        finding(
            "clock-source",
            "A slow or coarse clock source delays each reading of the time.",
            clock::source(host),
        ),
        finding(
            "clock-sync",
            "Deadlines, certificates and logs need the right time of day. Leases do not.",
            clock::synchronisation(host),
        ),
        finding(
            "cpu-frequency",
            "A CPU that saves power answers late after each pause.",
            power::frequency(host),
        ),
        finding(
            "power-mode",
            "A low power mode switches cores off or limits their clocks.",
            power::mode(host),
        ),
    ]
}

fn finding(check: &'static str, why: &'static str, verdict: Result<Verdict, String>) -> Finding {
    let (status, found, fix) = match verdict {
        Ok(Verdict::Good(found)) => (Status::Ok, found, Vec::new()),
        Ok(Verdict::Bad(found, fix)) => (Status::Warn, found, fix),
        Err(obstacle) => (Status::Unknown, obstacle, Vec::new()),
    };
    Finding {
        check,
        status,
        found,
        why,
        fix,
    }
}

/// Prints the findings. The exit code is 1 if there is a warning, and 2 if there is no Linux to check.
pub fn run(args: &Args, wanted: &RealTime) -> ExitCode {
    let proc = args.root.join("proc");
    if !proc.is_dir() {
        eprintln!(
            "error: there is no folder {}: run the doctor on Linux, or correct --root",
            proc.display()
        );
        return ExitCode::from(2);
    }
    let findings = examine(&args.root, wanted);
    let count = |status| findings.iter().filter(|finding| finding.status == status).count();
    let [ok, warnings, unknown] = [Status::Ok, Status::Warn, Status::Unknown].map(count);
    if args.json {
        outln!("{:#}", serde_json::json!({ "findings": findings }));
    } else {
        findings.iter().for_each(print);
        outln!("{ok} ok, {warnings} to mend, {unknown} unknown. Nothing was changed.");
    }
    ExitCode::from(u8::from(warnings > 0))
}

fn print(finding: &Finding) {
    let status = match finding.status {
        Status::Ok => "ok",
        Status::Warn => "WARN",
        Status::Unknown => "unknown",
    };
    outln!("{status:8}{}: {}", finding.check, finding.found);
    outln!("{:8}{}", "", finding.why);
    for line in &finding.fix {
        outln!("{:12}{line}", "");
    }
    outln!();
}
