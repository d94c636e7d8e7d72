//! What `--help` lists, and what programs take all the same.

use std::fs;
use std::process::Command;

use crate::processes::{err, folder, out, outside_of_fleets, path, program};

/// The flags that every program takes, each with a value.
const FLAGS: [(&str, &str); 14] = [
    ("config", "fleet.toml"),
    ("fleet", "depot"),
    ("size", "3"),
    ("strategy", "hybrid"),
    ("algorithm", "plan-based"),
    ("priority", "slack"),
    ("orchestrators", "a,b,c"),
    ("connect", "tcp/127.0.0.1:1"),
    ("listen", "tcp/127.0.0.1:2"),
    ("data", "data"),
    ("key-file", "keys"),
    ("map", "hall.toml"),
    ("zone", "UTC"),
    ("certs", "certs"),
];

/// Returns the help of a program, or of one of its commands, that is given all `FLAGS` first.
fn help(line: &str) -> String {
    let mut words = line.split(' ');
    let program = match words.next().unwrap() {
        "offload" => env!("CARGO_BIN_EXE_offload"),
        "scheduler" => env!("CARGO_BIN_EXE_scheduler"),
        name => path(name),
    };
    let mut command = outside_of_fleets(Command::new(program));
    // The parser refuses an unknown flag before it comes to `--help`.
    command
        .args(words)
        .args(FLAGS.map(|(flag, value)| format!("--{flag}={value}")));
    let output = command.arg("--help").output().unwrap();
    assert!(output.status.success(), "{line}: {}", err(&output));
    out(&output)
}

#[test]
fn a_program_lists_the_flags_that_it_uses_and_takes_all() {
    let all = FLAGS.map(|(flag, _)| flag);
    for (line, expected) in [
        ("orchestrator", all.join(" ").as_str()),
        (
            "robot",
            "config fleet strategy algorithm priority orchestrators connect listen data key-file map certs",
        ),
        ("robot doctor", ""),
        ("router", "config fleet connect listen certs"),
        ("scheduler", "config fleet connect map certs"),
        ("offload send", "config fleet connect listen data key-file certs"),
        ("demo", "fleet size strategy algorithm priority map"),
        ("fleetctl", "config fleet connect certs"),
        ("fleetctl status", "config fleet connect certs"),
        ("fleetctl submit", "config fleet connect map zone certs"),
        ("fleetctl keys list", "config data key-file"),
        ("fleetctl manifests", "fleet strategy algorithm priority zone"),
        ("fleetctl place", ""),
    ] {
        let help = help(line);
        let listed = all
            .into_iter()
            .filter(|flag| help.contains(&format!("  --{flag} <")));
        assert_eq!(listed.collect::<Vec<_>>().join(" "), expected, "{line}");
    }
    let unknown = program("router")
        .args(["--colour=red", "--help"])
        .output()
        .unwrap();
    assert_eq!(unknown.status.code(), Some(2));
}

#[test]
fn a_command_lists_its_options_under_one_heading() {
    let help = help("fleetctl unload");
    assert_eq!(help.matches("Options:").count(), 1, "{help}");
}

#[test]
fn the_daily_commands_come_first_and_each_has_its_man_page() {
    let (help, folder) = (help("fleetctl"), folder("man-pages"));
    let groups = help
        .split_once("Daily work:\n")
        .unwrap()
        .1
        .split_once("Options:")
        .unwrap()
        .0;
    let lines = groups.lines().filter_map(|line| line.strip_prefix("  "));
    let mut listed: Vec<&str> = lines.filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(listed[..2], ["status", "list"]);

    let written = program("fleetctl")
        .arg("--man-pages")
        .arg(&folder)
        .status()
        .unwrap();
    assert!(written.success());
    let pages = fs::read_dir(&folder)
        .unwrap()
        .map(|file| file.unwrap().file_name().into_string().unwrap());
    let name = |page: String| Some(page.strip_prefix("fleetctl-")?.split('.').next()?.to_owned());
    let names = Vec::from_iter(pages.filter_map(name));
    let mut commands = names.clone();
    // The page of a subcommand begins with the name of its command.
    commands.retain(|name| !names.iter().any(|other| name.starts_with(&format!("{other}-"))));
    commands.sort();
    listed.sort_unstable();
    assert_eq!(listed, commands);
}
