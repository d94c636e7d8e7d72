//! People found a fleet, bring robots with empty or foreign data folders, and recover it.

use std::collections::BTreeMap;
use std::fs;

use fleet_deploy::{answers, log};
use serde_json::json;

use super::Site;
use crate::effort::is_left_to_long_run;
use crate::processes::{Process, err, out, until_ok};

const FOUNDED: &str = "succession = { require_founding = true, after = 2.0 }";
const TASKS: &str = "id,x,y\na,1,5\nb,2,5\nc,3,5\nd,4,5\n";

/// Starts and founds a fleet of these `robots`. The laptop is the process 0.
fn found(site: &Site, robots: &[usize]) -> BTreeMap<usize, Process> {
    let mut all = BTreeMap::from_iter(robots.iter().map(|k| (*k, site.start_robot(*k))));
    all.insert(0, site.start_laptop(&[]));
    site.until_says("r1", "its data folder is empty");
    let said = out(&site.ctl(&["found"], ""));
    assert_eq!(said, "the fleet is founded, with the witnesses r1, r2, r3\n");
    site.until_status("all robots take part", |status| {
        answers::alive(status) == robots.len()
    });
    all
}

/// Replaces the files of robot `k` with those that it has at the `other` site, or with none.
fn replace_disk(site: &Site, k: usize, other: Option<&Site>) {
    let files = |site: &Site| {
        let all = fs::read_dir(site.folder.join("data"))
            .unwrap()
            .map(Result::unwrap);
        Vec::from_iter(all.filter(|file| file.file_name().to_string_lossy().starts_with(&format!("r{k}."))))
    };
    files(site)
        .iter()
        .for_each(|file| fs::remove_file(file.path()).unwrap());
    for file in other.into_iter().flat_map(files) {
        fs::copy(file.path(), site.folder.join("data").join(file.file_name())).unwrap();
    }
}

/// Switches all robots off under a locked halt, changes the disks of some, and starts them in this `order`.
fn survive_a_night(name: &str, empty: [usize; 2], foreign: usize, order: [usize; 6]) {
    let other = Site::new(&format!("{name}-other"), 5, false, FOUNDED);
    let running = found(&other, &[1, 2, 3, 4, 5]);
    other.ctl(&["halt", "--all"], "");
    other.ctl(&["submit"], "id,x,y\nforeign,9,9\n");
    drop(running);

    let site = Site::new(name, 6, false, FOUNDED);
    let mut running = found(&site, &[1, 2, 3, 4, 5, 6]);
    site.ctl(&["halt", "--all", "--lock", "--why", "a spill"], "");
    site.ctl(&["submit"], TASKS);
    until_ok("the witness that keeps its folder is up to date", || {
        let journal = fs::read(site.folder.join("data/r3.journal")).unwrap();
        let has = |words: &[u8]| journal.windows(words.len()).any(|it| it == words);
        has(b"a spill").then_some(()).ok_or("r3 lacks the halt")
    });
    running.retain(|k, _| *k == 0);
    empty.into_iter().for_each(|k| replace_disk(&site, k, None));
    replace_disk(&site, foreign, Some(&other));
    for k in order {
        running.insert(k, site.start_robot(k));
        site.until_says(&format!("r{k}"), &format!("r{k}"));
    }
    if empty.iter().chain([&foreign]).filter(|k| **k <= 3).count() >= 2 {
        site.until_says("r3", "fleetctl recover");
        let said = out(&site.ctl(&["recover", "--from", "r3"], ""));
        assert!(
            said.contains("This may be lost") && said.contains("resume --halt"),
            "{said}"
        );
    }
    site.until_says(&format!("r{foreign}"), "its data folder is of another fleet");
    let status = site.until_status("the fleet has its tasks and robots", |status| {
        let is_named = status["foreign_folders"][0]["robot"] == format!("r{foreign}");
        is_named
            && status["tasks"]["open"] == 4
            && answers::alive(status) == 5
            && status["halts"][0]["why"] == "a spill"
    });
    let logs = Vec::from_iter((1..=6).map(|k| site.file(&format!("r{k}"), "jsonl")));
    let begun = log::judge(&log::read(&logs).unwrap()).begun;
    assert!(begun.is_empty(), "{begun:?}");
    for robot in status["robots"].as_array().unwrap() {
        assert_eq!(json!([robot["x"], robot["y"]]), json!([0.0, 0.0]));
    }

    for halt in status["halts"].as_array().unwrap() {
        assert_eq!(halt["locked"], true);
        site.ctl(&["resume", "--halt", halt["name"].as_str().unwrap()], "");
    }
    site.until_status("all is done", |status| status["tasks"]["done"] == 4);
    let finished = log::judge(&log::read(&logs).unwrap()).finished;
    assert!(finished.keys().eq(["a", "b", "c", "d"]));
    assert!(finished.values().all(|times| *times == 1), "{finished:?}");
}

#[test]
fn two_witnesses_with_empty_disks_start_first() {
    if is_left_to_long_run() {
        return;
    }
    survive_a_night("alone-empty-first", [1, 2], 4, [1, 2, 4, 5, 6, 3]);
}

#[test]
fn a_witness_with_a_foreign_folder_starts_first() {
    survive_a_night("alone-foreign-first", [1, 5], 2, [2, 1, 5, 3, 6, 4]);
}

#[test]
fn a_majority_that_keeps_its_folders_needs_no_order() {
    survive_a_night("alone-kept-first", [1, 4], 5, [3, 6, 5, 4, 1, 2]);
}

#[test]
fn a_fleet_is_recovered_when_two_witnesses_never_return() {
    let site = Site::new(
        "alone-two-gone",
        5,
        true,
        &FOUNDED.replace(" }", ", among = ['r4', 'r5'] }"),
    );
    let mut running = found(&site, &[1, 2, 3, 4, 5]);
    let refusal = |arguments: &[&str]| err(&site.try_ctl(arguments, ""));
    let said = refusal(&["found"]);
    assert!(said.contains("the fleet exists already"), "{said}");
    let said = refusal(&["recover", "--from", "r3"]);
    assert!(said.contains("needs no recovery"), "{said}");

    running.retain(|k, _| ![1, 2].contains(k));
    site.until_says("r3", "fleetctl recover");
    let said = refusal(&["recover", "--from", "r4"]);
    assert!(
        said.contains("These witnesses have kept their folders: r3"),
        "{said}"
    );
    let answer = site.json(&["recover", "--from", "r3"]);
    assert_eq!(answer["witnesses"], json!(["r3", "r4", "r5"]));
    site.ctl(&["submit"], TASKS);
    running.insert(1, site.start_robot(1));
    site.until_says("r1", "the fleet was recovered without this witness");
    site.ctl(
        &["resume", "--halt", answer["halt"]["name"].as_str().unwrap()],
        "",
    );
    site.until_status("all is done", |status| status["tasks"]["done"] == 4);
}

#[test]
fn a_first_witness_that_never_starts_is_replaced() {
    let site = Site::new("alone-third-absent", 5, false, FOUNDED);
    let mut running = found(&site, &[1, 2, 4, 5]);
    site.until_says("r2", "the witnesses are now r1, r2, r");
    running.remove(&1);
    site.ctl(&["submit"], TASKS);
    site.until_status("all is done", |status| status["tasks"]["done"] == 4);
}

#[test]
fn two_empty_witnesses_begin_no_second_fleet_although_founding_is_not_required() {
    let site = Site::new("alone-unfounded", 3, false, "");
    let _laptop = site.start_laptop(&[]);
    let running = [1, 2, 3].map(|k| site.start_robot(k));
    site.until_status("all robots take part", |status| answers::alive(status) == 3);
    site.ctl(&["halt", "--all", "--lock", "--why", "a spill"], "");
    site.ctl(&["submit"], TASKS);
    until_ok("the witness that keeps its folder has the halt", || {
        let journal = fs::read(site.folder.join("data/r3.journal")).unwrap();
        let has_it = journal.windows(7).any(|it| it == b"a spill");
        has_it.then_some(()).ok_or("r3 lacks it")
    });
    drop(running);
    [1, 2].into_iter().for_each(|k| replace_disk(&site, k, None));
    let _empty = [1, 2].map(|k| site.start_robot(k));
    site.until_says("r1", "its data folder is empty, so it waits for r3");

    let _third = site.start_robot(3);
    site.until_says("r1", "fleetctl recover");
    site.ctl(&["recover", "--from", "r3"], "");
    site.until_status("the fleet has its halt and its robots", |status| {
        answers::alive(status) == 3 && status["halts"][0]["why"] == "a spill"
    });
    let logs = Vec::from_iter((1..=3).map(|k| site.file(&format!("r{k}"), "jsonl")));
    assert!(log::judge(&log::read(&logs).unwrap()).begun.is_empty());
}

#[test]
fn a_robot_is_retired_from_the_laptop() {
    let site = Site::new("alone-retired", 4, false, FOUNDED);
    let mut running = found(&site, &[1, 2, 3, 4]);
    running.remove(&4);
    site.until_status("it is lost", |status| answers::alive(status) == 3);
    running.remove(&0);
    let _laptop = site.start_laptop(&[]);
    site.until_status("a laptop that has never heard it misses it", |status| {
        status["robots"][3]["robot"] == "r4"
    });
    site.ctl(&["retire", "r4"], "");
    site.until_status("it is gone", |status| {
        status["robots"].as_array().map(Vec::len) == Some(3)
    });
}
