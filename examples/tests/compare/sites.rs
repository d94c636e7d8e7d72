//! `--sites`: what a seed gives, how the laws are judged, and that `simulate` repeats a run.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::runs::compared;
use crate::effort::is_left_to_long_run;
use crate::program::{Ended, folder, run};

fn words(text: &str) -> Vec<&str> {
    text.split_whitespace().collect()
}

fn compare(folder: &Path, arguments: &str) -> Ended {
    run("compare", folder, &words(arguments))
}

fn delivered(run: &Value) -> u64 {
    let thirds = run["delivered"].as_array().unwrap();
    thirds.iter().map(|third| third.as_u64().unwrap()).sum()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    paths.sort();
    paths
}

/// A run of site 1 that keeps all laws, but for these `changes`.
fn record(robots: u32, seconds: u32, changes: &Value) -> Value {
    let mut run = json!({
        "site": 1, "mode": "fleet", "robots": robots, "seconds": seconds, "delivered": [100, 100, 100],
        "not_charging": [2, 2, 2], "blocked": 0, "in_time": 10, "overdue": 0, "set_out": 5, "ran_empty": 0,
        "stranded": 0, "failed": 0, "overlaps": 0, "metres": 1000, "cost": 1000,
    });
    run.as_object_mut()
        .unwrap()
        .extend(changes.as_object().unwrap().clone());
    run
}

/// Stores the runs of 2 and 4 robots. The larger fleet differs by `short` in the first pass, and by `long` after it.
fn store(path: &Path, short: &Value, long: &Value) {
    let sound = json!({});
    let runs = [
        record(2, 60, &sound),
        record(2, 180, &sound),
        record(4, 60, short),
        record(4, 180, long),
    ];
    fs::write(path, json!({ "version": 1, "runs": runs }).to_string()).unwrap();
}

const STORED: &str = "--sites 1 --robots 2,4 --duration 60 --json runs.json --resume --check";

#[test]
fn the_sites_of_the_baseline_never_change() {
    let hash = hash_of_files("sites-written", "--sites");
    assert_eq!(
        hash, 7_433_548_545_488_537_677,
        "benches/sites.json rests on these files"
    );
}

#[test]
fn the_scans_of_the_baseline_never_change() {
    let hash = hash_of_files("scans-written", "--sites 0..11 --scan");
    assert_eq!(
        hash, 59_619_002_266_712_085,
        "benches/scans.json rests on these files"
    );
}

#[test]
fn robots_deliver_on_a_scan_and_its_runs_are_not_mixed_up_with_others() {
    let folder = folder("sites-scanned");
    let (_, results) = compared(
        &folder,
        &words("--sites 4 --scan 2 --robots 4 --duration 200 --one-pass"),
    );
    let run = &results["runs"][0];
    assert!(
        run["scan"] == 2 && delivered(run) > 0 && run["overlaps"] == 0,
        "{run}"
    );
    fs::write(folder.join("scan.json"), results.to_string()).unwrap();
    let ended = compare(
        &folder,
        "--sites 4 --scan --robots 4 --duration 200 --baseline scan.json",
    );
    assert!(ended.err.contains("lacks the run of site 4, scan 1"), "{ended:?}");
}

fn hash_of_files(test: &str, sites: &str) -> u64 {
    let folder = folder(test);
    let ended = compare(
        &folder,
        &format!("{sites} --robots 50 --duration 60 --write-scenarios ."),
    );
    assert_eq!(ended.code, Some(0), "{}", ended.err);
    let files = entries(&folder).into_iter().flat_map(|site| entries(&site));
    let fnv = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    files
        .flat_map(|file| fs::read(file).unwrap())
        .fold(0xcbf2_9ce4_8422_2325, fnv)
}

#[test]
fn robots_deliver_on_each_kind_of_floor_and_simulate_repeats_the_run() {
    let folder = folder("sites-run");
    let sites = "--sites 25..30 --robots 4 --duration 200";
    let (ended, results) = compared(&folder, &words(&format!("{sites} --one-pass --ghosts --nearest")));
    for shown in words("hall racks rooms corridors lanes levels ghosts nearest") {
        assert!(ended.out.contains(shown), "{shown}: {}", ended.out);
    }
    compare(&folder, &format!("{sites} --write-scenarios ."));
    let of_mode = |mode: &str| {
        let runs = results["runs"].as_array().unwrap().iter();
        Vec::from_iter(runs.filter(|run| run["mode"] == mode && run["seconds"] == 200))
    };
    let [fleet, ghosts, nearest] = ["fleet", "ghosts", "nearest"].map(of_mode);
    assert_eq!([fleet.len(), ghosts.len(), nearest.len()], [6; 3]);
    for one in fleet.iter().chain(&nearest) {
        assert!(delivered(one) > 0 && one["overlaps"] == 0, "{one}");
    }
    assert!(ghosts.iter().any(|run| run["overlaps"] != 0));
    assert!(fleet.iter().zip(nearest).any(|(a, b)| a["metres"] != b["metres"]));
    for one in fleet {
        let arguments = format!("site-{}/4-robots-200-s.toml --json --no-report", one["site"]);
        let summary: Value = serde_json::from_str(&run("simulate", &folder, &words(&arguments)).out).unwrap();
        assert_eq!(summary["tasks"]["done"], delivered(one), "{one}");
        assert_eq!(summary["travel"].as_f64().map(f64::round), one["metres"].as_f64());
    }
}

#[test]
fn each_law_holds_up_to_its_limit_and_a_failing_site_is_written() {
    for (changes, law) in [
        (json!({ "delivered": [90, 90, 90] }), None),
        (json!({ "delivered": [89, 90, 90] }), Some(1)),
        (json!({ "delivered": [100, 100, 85] }), None),
        (json!({ "delivered": [100, 100, 84] }), Some(2)),
        (
            json!({ "delivered": [150, 100, 50], "not_charging": [4, 4, 2] }),
            None,
        ),
        (json!({ "blocked": 1 }), Some(2)),
        (json!({ "in_time": 9, "overdue": 1 }), None),
        (json!({ "in_time": 8, "overdue": 1 }), Some(3)),
        (json!({ "ran_empty": 1 }), Some(4)),
        (json!({ "stranded": 1 }), Some(4)),
        (json!({ "failed": 1 }), Some(4)),
    ] {
        let folder = folder("sites-laws");
        store(&folder.join("runs.json"), &changes, &changes);
        let ended = compare(&folder, STORED);
        let missed = (1..=4).filter(|law| ended.err.contains(&format!("site 1 misses law {law}")));
        assert_eq!(
            Vec::from_iter(missed),
            Vec::from_iter(law),
            "{changes}: {ended:?}"
        );
        assert_eq!(ended.code, Some(law.is_some().into()), "{ended:?}");
        assert_eq!(
            folder.join("failing-sites/site-1/map.toml").exists(),
            law.is_some()
        );
    }
}

#[test]
fn a_longer_run_clears_a_miss_but_no_empty_battery_or_overlap() {
    let folder = folder("sites-longer");
    for (key, code) in [("blocked", 0), ("overdue", 0), ("ran_empty", 1), ("overlaps", 1)] {
        store(&folder.join("runs.json"), &json!({ key: 3 }), &json!({}));
        assert_eq!(compare(&folder, STORED).code, Some(code), "{key}");
    }
}

#[test]
fn a_collapse_for_good_is_no_rate_that_lasts() {
    let folder = folder("sites-collapse");
    let [short, long] = [[200, 200, 50], [450, 150, 150]].map(|thirds| json!({ "delivered": thirds }));
    store(&folder.join("runs.json"), &short, &long);
    let ended = compare(&folder, STORED);
    assert!(ended.out.contains("0.33 of the first third"), "{ended:?}");
}

#[test]
fn a_baseline_excuses_its_own_misses_and_finds_a_loss() {
    let folder = folder("sites-baseline");
    let blocked = json!({ "blocked": 1 });
    store(&folder.join("runs.json"), &blocked, &blocked);
    for (third, mean, code) in [(10, "3.000", 0), (111, "0.901", 0), (112, "0.893", 1)] {
        let before = json!({ "blocked": 1, "delivered": [third, third, third] });
        store(&folder.join("before.json"), &before, &before);
        let ended = compare(&folder, &format!("{STORED} --baseline before.json"));
        assert!(ended.code == Some(code) && ended.out.contains(mean), "{ended:?}");
    }
}

#[test]
fn mistakes_are_refused_before_any_run() {
    let folder = folder("sites-refused");
    store(&folder.join("runs.json"), &json!({}), &json!({}));
    fs::write(folder.join("other.json"), "[]").unwrap();
    for (arguments, why) in [
        ("--sites 5..2", "as in 3,7 or 0..23"),
        ("--sites 0..4000000000", "at most 1000"),
        ("--sites --robots 51", "room for 50"),
        ("--sites --duration 5", "whole seconds"),
        ("--sites --loads", "cannot be used with"),
        ("--ghosts", "--sites"),
        ("--sites --baseline runs.json", "lacks the run of site 0"),
        (
            "--sites --baseline runs.json --json ./runs.json",
            "overwrite the baseline",
        ),
        ("--sites --json other.json --resume", "is no file of"),
    ] {
        let ended = compare(&folder, arguments);
        assert!(
            ended.code != Some(0) && ended.err.contains(why),
            "{arguments}: {ended:?}"
        );
    }
}

#[test]
fn a_shift_has_three_classes_and_due_times_and_bids_are_judged() {
    if is_left_to_long_run() {
        return;
    }
    let folder = folder("sites-shift");
    let (ended, results) = compared(
        &folder,
        &words("--sites 2 --robots 6 --duration 200 --one-pass --shift"),
    );
    let runs = results["runs"].as_array().unwrap();
    let shift = runs.iter().find(|run| run["mode"] == "shift").unwrap();
    assert_eq!(shift["seconds"], 2400);
    assert!(
        delivered(shift) >= 40 && shift["in_time"].as_u64() >= Some(2),
        "{shift}"
    );
    assert!(
        (1.0..20.0).contains(&shift["bid_error"].as_f64().unwrap()),
        "{shift}"
    );
    for shown in [
        "0 of 4 critical orders late; nobody is needed",
        "the median bid missed its time by",
    ] {
        assert!(ended.out.contains(shown), "{}", ended.out);
    }
}

#[test]
fn a_shift_fails_with_over_two_percent_late_or_if_it_needs_a_person() {
    for (changes, why) in [
        (json!({ "in_time": 98, "overdue": 2 }), None),
        (
            json!({ "in_time": 97, "overdue": 3 }),
            Some("3 of 100 critical orders late"),
        ),
        (json!({ "ran_empty": 1 }), Some("empty batteries: 1")),
        (json!({ "blocked": 1 }), Some("1 blocked at the end")),
    ] {
        let (folder, mut shift) = (folder("sites-shift-stored"), record(2, 720, &changes));
        shift["mode"] = "shift".into();
        let stored = json!({ "version": 1, "runs": [record(2, 60, &json!({})), shift] });
        fs::write(folder.join("runs.json"), stored.to_string()).unwrap();
        let arguments =
            "--sites 1 --robots 2 --duration 60 --one-pass --shift --json runs.json --resume --check";
        let ended = compare(&folder, arguments);
        assert_eq!(ended.code == Some(0), why.is_none(), "{}", ended.err);
        assert!(ended.err.contains(why.unwrap_or_default()), "{}", ended.err);
    }
}
