//! How the programs are set up.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use fleet_deploy::setup::Settings;

use crate::processes::{err, folder, program};

#[test]
fn an_unknown_choice_is_refused_with_those_there_are() {
    for (variable, known) in [
        (
            "COORDINATION_STRATEGY",
            ["centralized", "distributed", "hybrid"].as_slice(),
        ),
        ("SCHEDULING_ALGORITHM", &["auction-based", "auction-regret"]),
        (
            "PRIORITY_SCHEME",
            &["urgency-based", "fixed-classes", "earliest-due", "slack"],
        ),
    ] {
        let output = program("robot").env(variable, "chaotic").output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{variable}");
        let said = err(&output);
        assert!(
            said.contains(variable) && known.iter().all(|known| said.contains(known)),
            "{said}"
        );
    }
}

#[test]
fn a_flag_beats_the_environment_and_that_beats_the_file() {
    let file = folder("settings").join("fleet.toml");
    let refused = |text: &str, variable: Option<&str>, flag: Option<&str>| {
        fs::write(&file, text).unwrap();
        let mut command = program("orchestrator");
        command.arg("--config").arg(&file);
        if let Some(value) = variable {
            command.env("FLEET_ID", value);
        }
        if let Some(value) = flag {
            command.args(["--fleet", value]);
        }
        err(&command.output().unwrap())
    };
    let by_file = "fleet = 'in/file'";
    assert!(refused(by_file, None, None).contains("fleet: "));
    // Each is wrong in another way, so that it is seen which one was taken.
    assert!(refused(by_file, Some("in env"), None).contains("not ` `"));
    assert!(refused(by_file, Some("in env"), Some("in*flag")).contains("not `*`"));
    assert!(refused("fleet = 'fine'", None, None).contains("ORCHESTRATOR_ID"));
}

#[test]
fn the_files_of_the_manual_are_read() {
    let manual = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/src");
    for page in ["deploy.md", "settings.md", "security.md", "monitoring.md"] {
        let text = fs::read_to_string(manual.join(page)).unwrap();
        let files: Vec<&str> = text
            .split("```toml\n")
            .skip(1)
            .map(|rest| rest.split("```").next().unwrap())
            .filter(|file| !file.starts_with("[patch.")) // for Cargo
            .filter(|file| !file.starts_with("# placement.toml")) // for `fleetctl place`
            .filter(|file| !file.starts_with("# settings/")) // for `fleetctl settings apply`
            .collect();
        assert!(!files.is_empty(), "{page}");
        for file in files {
            let settings = Settings::parse(file);
            let settings = settings.unwrap_or_else(|wrong| panic!("{page}: {wrong}\n{file}"));
            assert!(
                settings.as_orchestrator().is_ok() || settings.as_robot().is_ok(),
                "{page}: {file}"
            );
        }
    }
}

/// The rows of all tables of the manual's page of settings, under the titles of their columns.
fn documented() -> Vec<Vec<(String, String)>> {
    let manual = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/src/settings.md");
    let text = fs::read_to_string(manual).unwrap();
    let cells = |line: &str| -> Vec<String> {
        let inner = line.split('|').skip(1).map(str::trim);
        inner.map(str::to_owned).collect()
    };
    let mut rows = Vec::new();
    let mut titles = None;
    for line in text.lines() {
        match (&titles, line.starts_with('|')) {
            (_, false) => titles = None,
            (None, true) => titles = Some(cells(line)),
            (Some(_), true) if line.starts_with("|--") => {}
            (Some(titles), true) => rows.push(titles.iter().cloned().zip(cells(line)).collect()),
        }
    }
    rows
}

fn cell<'a>(row: &'a [(String, String)], title: &str) -> Option<&'a str> {
    let found = row.iter().find(|(name, _)| name == title);
    found.map(|(_, cell)| cell.trim_matches('`'))
}

/// The headers of all tables of the settings file. The last line of each names the table.
const TABLES: &[&str] = &[
    "",
    "[bandwidth]",
    "[cut_off]",
    "[events]",
    "[health]",
    "[health.checks.NAME]",
    "[link]",
    "[link.assumed]",
    "[lists]",
    "[placement]",
    "[reports]",
    "[[resources]]",
    "[robot]",
    "[robot.battery]",
    "[robot.prices]",
    "[robot.prices.actions.NAME]",
    "[ros2]",
    "[[round]]",
    "[succession]",
    "[timing]",
    "[tls]",
    "[traffic]",
    "[update]",
    "[vda5050]",
    "[[vda5050.vehicles]]",
    "[[vda5050.vehicles]]\n[vda5050.vehicles.dialect]",
    "[[webhook]]",
];

/// What the full keys of the table with this header begin with, such as `link.`.
fn prefix(header: &str) -> String {
    let last = header.lines().last();
    last.map_or_else(String::new, |line| {
        format!("{}.", line.trim_matches(['[', ']', '`']))
    })
}

/// The full keys of a table of the settings file, as it lists them when it refuses one.
fn keys(header: &str) -> Vec<String> {
    let refusal = Settings::parse(&format!("{header}\nunknown = 1"));
    let refusal = refusal.expect_err("an unknown key").to_string();
    let known = refusal.split(", expected ").nth(1).expect(&refusal);
    let names = known.split('`').skip(1).step_by(2);
    names.map(|name| format!("{}{name}", prefix(header))).collect()
}

/// The full keys in a row of the manual. The title of their column is `key`, or `key in` and the header of a table.
fn keys_in(row: &[(String, String)]) -> Vec<String> {
    let mut found = Vec::new();
    for (title, cell) in row {
        let start = match title.strip_prefix("key in ") {
            Some(header) => prefix(header),
            None if title == "key" => String::new(),
            None => continue,
        };
        // A row may have two keys.
        let names = cell.trim_matches('`').split('`').step_by(2);
        found.extend(names.map(|name| format!("{start}{name}")));
    }
    found
}

/// The default in a row of the manual as TOML, if the row states a value.
fn stated_default(row: &[(String, String)]) -> Option<String> {
    let default = cell(row, "default")?;
    if ["none", "unknown", "must be given", "the system's"].contains(&default) || default.starts_with("none:")
    {
        return None;
    }
    let number = default.replace(',', "");
    Some(match number.parse::<f64>() {
        Ok(_) => number,
        Err(_) if default.starts_with(['[', '"']) || ["false", "true"].contains(&default) => {
            default.to_owned()
        }
        Err(_) => format!("'{default}'"),
    })
}

#[test]
fn the_manual_has_each_key_of_the_settings() {
    let tables = Vec::from_iter(TABLES.iter().copied().map(prefix));
    let is_table = |key: &str| tables.iter().any(|table| table.starts_with(&format!("{key}.")));
    let all = TABLES.iter().copied().flat_map(keys);
    let known: BTreeSet<String> = all.filter(|key| !is_table(key)).collect();
    let mut listed = BTreeSet::new();
    for key in documented().iter().flat_map(|row| keys_in(row)) {
        assert!(listed.insert(key.clone()), "{key} is there twice");
    }
    assert_eq!(listed, known);
}

#[test]
fn the_defaults_in_the_manual_change_nothing() {
    // What the programs make of a file.
    let read = |more: &str| {
        let text = format!("orchestrator = 'orchestrator-1'\nrobot.id = 'robot-1'\n{more}");
        let settings = Settings::parse(&text).expect(more);
        let robot = settings.as_robot().expect(more);
        let session = settings.session_of_robot(robot.id().node()).expect(more);
        let rest = (
            &settings.fleet,
            &settings.data,
            settings.drain_within(),
            &settings.lists,
        );
        format!("{:?} {robot:?} {session:?} {rest:?}", settings.config)
    };
    let mut tried = 0;
    for row in documented() {
        let (Some(key), Some(value)) = (cell(&row, "key"), stated_default(&row)) else {
            continue;
        };
        // The size of a batch is Zenoh's own.
        if !key.starts_with("reports.") && key != "link.batch" {
            assert_eq!(read(&format!("{key} = {value}")), read(""), "{key} = {value}");
            tried += 1;
        }
    }
    assert!(tried > 25, "{tried} defaults");
}

#[test]
fn the_defaults_of_batteries_and_dialects_in_the_manual_change_nothing() {
    let rows = documented();
    let vehicle = "[[vda5050.vehicles]]\nmanufacturer = 'acme'\nserials = ['1']";
    for (before, header, needed) in [
        ("", "[robot.battery]", "capacity = 1e6"),
        (vehicle, "[vda5050.vehicles.dialect]", ""),
    ] {
        let read = |more: &str| {
            let settings = Settings::parse(&format!("{before}\n{header}\n{needed}\n{more}"));
            format!("{:?}", settings.expect(more))
        };
        let title = format!("key in `{header}`");
        let mut tried = 0;
        for row in &rows {
            if let (Some(key), Some(value)) = (cell(row, &title), stated_default(row)) {
                assert_eq!(read(&format!("{key} = {value}")), read(""), "{key} = {value}");
                tried += 1;
            }
        }
        assert!(tried > 3, "{tried} defaults of {header}");
    }
}
