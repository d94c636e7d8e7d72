//! Checks of the clock.

use std::process::Command;

use super::{Host, Verdict};

const SOURCES: &str = "/sys/devices/system/clocksource/clocksource0";
const SLOW_SOURCES: [&str; 5] = ["hpet", "acpi_pm", "pit", "jiffies", "refined-jiffies"];
/// Time services, by the first 15 characters that the kernel keeps of a name.
const SERVICES: [&str; 6] = [
    "chronyd",
    "ntpd",
    "ntp-daemon",
    "phc2sys",
    "ptp4l",
    "systemd-timesyn",
];

pub(super) fn source(host: &Host) -> Result<Verdict, String> {
    let file = format!("{SOURCES}/current_clocksource");
    let current = host.text(&file)?;
    if !SLOW_SOURCES.contains(&current.as_str()) {
        return Ok(Verdict::Good(current));
    }
    let available = host
        .text(&format!("{SOURCES}/available_clocksource"))
        .unwrap_or_default();
    // The name goes into a command, and the files may come from another machine.
    let is_name = |name: &str| {
        name.chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
    };
    let fix = match available
        .split_whitespace()
        .find(|name| is_name(name) && !SLOW_SOURCES.contains(name))
    {
        Some(fast) => format!("echo {fast} | sudo tee {file} # until the next boot"),
        None => "sudo dmesg | grep -i clocksource # shows why the kernel has no faster source".to_owned(),
    };
    Ok(Verdict::Bad(current, vec![fix]))
}

pub(super) fn synchronisation(host: &Host) -> Result<Verdict, String> {
    let bad = |found: &str, fix: &str| Ok(Verdict::Bad(found.to_owned(), vec![fix.to_owned()]));
    match (is_synchronised(host), service(host)) {
        (Some(true), _) => Ok(Verdict::Good("the clock is synchronised".to_owned())),
        (None, Some(service)) => Err(format!(
            "{service} runs, but timedatectl does not tell whether the clock follows"
        )),
        (Some(false), Some(service)) => bad(
            &format!("{service} runs, but the clock is not synchronised"),
            &format!("sudo journalctl -b _COMM={service} # shows whether a time server answers"),
        ),
        (_, None) => bad(
            "no time service is visible; in a container, check the host",
            "sudo apt-get install chrony && sudo systemctl enable --now chrony",
        ),
    }
}

/// The kernel's own flag is in no file, and reading it takes `unsafe`. `timedatectl` reads it for any time service.
fn is_synchronised(host: &Host) -> Option<bool> {
    let ask = || {
        Command::new("timedatectl")
            .args(["show", "--property=NTPSynchronized", "--value"])
            .output()
    };
    let answer = host.is_this_machine().then(ask).and_then(Result::ok);
    match answer.as_ref().map(|answer| answer.stdout.trim_ascii()) {
        Some(b"yes") => Some(true),
        Some(b"no") => Some(false),
        _ => host.exists("/run/systemd/timesync/synchronized").then_some(true),
    }
}

fn service(host: &Host) -> Option<String> {
    let processes = host.entries("/proc").into_iter();
    let mut names = processes.filter_map(|process| host.text(&format!("{process}/comm")).ok());
    names.find(|name| SERVICES.contains(&name.as_str()))
}
