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
fn each_help_begins_with_an_example_and_the_short_one_fits_on_a_screen() {
    // `simulate` looks for the task list of its example while it reads its flags.
    let folder = folder("examples-of-help");
    fs::write(folder.join("tasks.csv"), "").unwrap();
    for (name, path, says) in [
        ("orchestrator", path("orchestrator"), "only orchestrator-1"),
        ("robot", path("robot"), "`simulated`, the default"),
        ("router", path("router"), "--listen <"),
        ("fleetctl", path("fleetctl"), "Control a running fleet"),
        ("demo", path("demo"), "--stay"),
        ("offload", env!("CARGO_BIN_EXE_offload"), "--placement <"),
        ("scheduler", env!("CARGO_BIN_EXE_scheduler"), "--connect <"),
        ("simulate", env!("CARGO_BIN_EXE_simulate"), "Random seed"),
        ("solve", env!("CARGO_BIN_EXE_solve"), "Random seed"),
    ] {
        let run = |words: &[&str]| {
            outside_of_fleets(Command::new(path))
                .current_dir(&folder)
                .args(words)
                .output()
                .unwrap()
        };
        let [short, long] = ["-h", "--help"].map(|flag| out(&run(&[flag])));
        assert!(short.lines().count() <= 40, "{short}");
        assert!(long.contains("--man-pages"), "{long}");
        for help in [short, long] {
            assert!(help.contains(says), "{help}");
            let head = help.split_once("Usage:").unwrap().0;
            assert!(head.contains(&format!("Examples:\n  {name} ")), "{help}");
            for example in head
                .lines()
                .filter(|line| line.starts_with(&format!("  {name} ")))
            {
                // The parser refuses an unknown flag or command before it comes to `--help`.
                let command = example.trim().split("  ").next().unwrap();
                let words = Vec::from_iter(command.split(' ').skip(1).chain(["--help"]));
                assert!(run(&words).status.success(), "{example}");
            }
        }
    }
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
