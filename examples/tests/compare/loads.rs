//! `--loads`: its rows, its marks, its files and its refusals.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::runs::compared;
use crate::program::{Ended, folder, run};

const SMALL: &str = "--robots 3 --tasks-per-robot 4 --seeds 1";

fn words(text: &str) -> Vec<&str> {
    text.split(' ').collect()
}

fn loads(folder: &Path, arguments: &str) -> (Ended, Vec<Value>) {
    let (ended, results) = compared(folder, &words(arguments));
    (ended, results["rows"].as_array().expect("rows").clone())
}

fn cells(row: &Value) -> impl Iterator<Item = &Value> {
    let strategies = row["strategies"].as_array().expect("strategies");
    [&row["nearest"], &row["assignment"]]
        .into_iter()
        .chain(strategies)
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

#[test]
fn every_load_is_done_and_nobody_beats_the_bound() {
    let arguments = format!("--loads {SMALL} --objectives minisum --strategies auction-based --details");
    let (ended, rows) = loads(&folder("every-load"), &arguments);
    assert_eq!(rows.len(), 26);
    assert!(ended.out.contains("critical wait s"), "{}", ended.out);
    for row in rows
        .iter()
        .filter(|row| !row["load"].as_str().unwrap().ends_with("deadlines"))
    {
        for run in cells(row).map(|cell| &cell["runs"][0]) {
            assert_eq!(run["done"], 12, "{row}");
            for key in ["metres", "empty_metres", "last_end"] {
                assert!(
                    number(&row["bounds"][0][key]) <= number(&run[key]) + 1e-3,
                    "{key}: {row}"
                );
            }
        }
    }
}

#[test]
fn teams_end_sooner_and_cost_less_than_by_the_rule() {
    let arguments =
        "--loads teams --tasks-per-robot 3 --seeds 2 --objectives balanced --strategies auction-based,hybrid";
    let (_, rows) = loads(&folder("teams"), arguments);
    let ends = |cell: &Value| [0, 1].map(|seed| number(&cell["runs"][seed]["last_end"]));
    let by_rule = ends(&rows[0]["nearest"]);
    for cell in rows[0]["strategies"].as_array().expect("strategies") {
        assert!(number(&cell["ratio"]["mean"]) < 1.0, "{cell}");
        assert_eq!(number(&cell["more_done"]["mean"]), 0.0, "{cell}");
        let is_sooner = ends(cell)
            .into_iter()
            .zip(by_rule)
            .all(|(ours, theirs)| ours < theirs);
        assert!(is_sooner, "{by_rule:?}: {cell}");
    }
}

#[test]
fn a_written_scenario_is_the_same_load() {
    let folder = folder("written");
    let names = [
        "overload",
        "warehouse",
        "due",
        "deadlines",
        "batteries",
        "abilities",
        "visits",
    ];
    let named = format!("--loads {} {SMALL}", names.join(","));
    let written = run(
        "compare",
        &folder,
        &words(&format!("{named} --write-scenarios .")),
    );
    assert_eq!(written.code, Some(0), "{}", written.err);
    let files = names.map(|name| format!("{name}-3-12-1.toml")).join(",");
    let columns = "--objectives balanced --strategies plan-based";
    let (_, drawn) = loads(&folder, &format!("{named} {columns}"));
    let (_, read) = loads(&folder, &format!("--loads {files} --seeds 1 {columns}"));
    assert_eq!(read.len(), names.len());
    for (drawn, read) in drawn.iter().zip(&read) {
        let [a, b] = [drawn, read].map(|row| number(&row["nearest"]["cost"]));
        assert!((a - b).abs() < 0.01, "{drawn}\n{read}");
    }
}

#[test]
fn a_ratio_has_the_standard_error_of_paired_seeds() {
    let arguments =
        "--loads busy --robots 3 --tasks-per-robot 4 --seeds 2 --objectives minisum --strategies plan-based";
    let (_, rows) = loads(&folder("error"), arguments);
    let metres = |cell: &Value| [0, 1].map(|seed| number(&cell["runs"][seed]["metres"]));
    let cell = &rows[0]["strategies"][0];
    let ([a, b], [c, d]) = (metres(cell), metres(&rows[0]["nearest"]));
    let ratio = (a + b) / (c + d);
    assert!((number(&cell["ratio"]["mean"]) - ratio).abs() < 1e-9, "{cell}");
    let error = (a - ratio * c).abs() / ((c + d) / 2.0);
    assert!(
        error > 0.0 && (number(&cell["ratio"]["error"]) - error).abs() < 1e-9,
        "{cell}"
    );
}

#[test]
fn check_fails_only_if_a_centralized_strategy_is_worse() {
    let folder = folder("check");
    // The fleet takes the far task first, as it is due first. Nothing in the objective pays for that.
    let scenario = "open_floor = { width = 200.0, height = 10.0 }\n\
        [[robots]]\nat = [{ x = 0.0, y = 0.0 }]\n\
        [[task]]\nat = 20.0\nstops = [{ x = 10.0, y = 0.0 }]\nservice = 50.0\ndue = 900.0\n\
        [[task]]\nat = 20.0\nstops = [{ x = 100.0, y = 0.0 }]\nservice = 5.0\ndue = 130.0\n";
    fs::write(folder.join("case.toml"), scenario).expect("the folder is there");
    let checked = |more: &str| {
        let arguments =
            format!("--loads case.toml --seeds 1 --priority earliest-due --check --markdown table.md {more}");
        run("compare", &folder, &words(&arguments))
    };
    let worse = checked("--objectives minisum --strategies plan-based");
    assert_eq!(worse.code, Some(1), "{worse:?}");
    assert!(worse.out.contains("! 1.900"), "{}", worse.out);
    assert!(
        worse.err.contains("plan-based in case (2 tasks) under minisum"),
        "{}",
        worse.err
    );
    let table = fs::read_to_string(folder.join("table.md")).expect("it was written");
    assert!(table.contains("| `case` | 1 | 2 | 1.00 / **1.90** |"), "{table}");
    assert_eq!(checked("--objectives minisum --strategies hybrid").code, Some(0));
    assert_eq!(
        checked("--objectives punctual --strategies plan-based").code,
        Some(0)
    );
}

#[test]
fn the_faults_of_a_file_are_not_left_out_in_silence() {
    let folder = folder("loads-faults");
    let calm = "open_floor = { width = 9.0, height = 9.0 }\n[[robots]]\n[[tasks]]\ncount = 2\n";
    for (faults, notes) in [
        ("", 0),
        ("[network]\nloss = 0.1", 1),
        (
            "[[partition]]\nfrom = 1.0\nuntil = 2.0\nrobots = [\"robot-1\"]",
            1,
        ),
        ("[[breakdown]]\nrobot = \"robot-1\"\nat = 1.0", 1),
    ] {
        fs::write(folder.join("case.toml"), format!("{calm}{faults}")).expect("the folder is there");
        let arguments = "--loads case.toml --seeds 2 --objectives minisum --strategies plan-based";
        let ended = run("compare", &folder, &words(arguments));
        assert_eq!(ended.code, Some(0), "{faults}: {}", ended.err);
        let said = ended.err.matches("use `simulate --strategy`").count();
        assert_eq!(said, notes, "{faults}: {}", ended.err);
    }
}

#[test]
fn a_sweep_has_a_row_for_each_size_and_a_plot() {
    let folder = folder("sweep");
    let arguments =
        "--loads --sweep 2,5 --robots 2 --seeds 1 --objectives minisum --strategies hybrid --svg .";
    let (_, rows) = loads(&folder, arguments);
    assert_eq!(
        rows.iter().map(|row| number(&row["tasks"])).collect::<Vec<_>>(),
        [4.0, 10.0]
    );
    let plot = fs::read_to_string(folder.join("compare-wave-2.svg")).expect("it was written");
    // Two sizes of the strategy and of both baselines.
    assert_eq!(plot.matches("<circle").count(), 6, "{plot}");
}

#[test]
fn options_that_make_no_sense_with_loads_are_named() {
    let folder = folder("loads-refused");
    let pool = "pool = 1\nopen_floor = { width = 9.0, height = 9.0 }\n[[robots]]\n[[tasks]]\ncount = 2\n";
    fs::write(folder.join("pool.toml"), pool).expect("the folder is there");
    for (arguments, code, says) in [
        ("--loads storm", 2, "calm, busy"),
        ("--loads --objectives best", 2, "minisum"),
        ("--loads --objective energy=1", 2, "does not measure energy"),
        ("--loads --losses 0.1", 2, "cannot be used with"),
        ("--loads --sweep 0", 2, "--sweep"),
        ("--loads --sweep --tasks-per-robot 5", 2, "cannot be used with"),
        ("--loads --svg .", 2, "give --sweep"),
        (
            "--loads --robots 500 --tasks-per-robot 500",
            2,
            "at most 200000 tasks",
        ),
        (
            "--loads --markdown nowhere/table.md",
            2,
            "there is no folder nowhere",
        ),
        ("--loads --write-scenarios nowhere", 2, "no such folder"),
        ("--loads pool.toml --robots 3", 2, "not for files"),
        ("--check", 2, "--loads"),
        ("--tasks-per-robot 101", 2, "1..=100"),
        ("--loads missing.toml", 1, "missing.toml"),
        ("--loads pool.toml", 1, "cannot run a scenario with `pool`"),
    ] {
        let ended = run("compare", &folder, &words(arguments));
        assert_eq!(
            (ended.code, ended.out.as_str()),
            (Some(code), ""),
            "{arguments}: {}",
            ended.err
        );
        assert!(ended.err.contains(says), "{arguments}: {}", ended.err);
    }
}
