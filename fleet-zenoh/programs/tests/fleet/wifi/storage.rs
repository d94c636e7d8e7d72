//! Orchestrators on machines of their own whose folders are all copies, or whose journals are full.

use std::fs;
use std::ops::Range;
use std::process::Output;
use std::time::Instant;

use fleet_deploy::answers::items;
use serde_json::{Value, json};

use super::{count, over_all, put_to_work, site, submit};
use crate::chaos::{ORCHESTRATORS, orchestrator, robot};
use crate::processes::{copy, err, fed, out, until, until_ok};
use crate::site::Site;

const TASKS: usize = 200;

fn until_all_have_the_tasks(site: &Site) {
    until_ok("all are ready, and have the tasks", || {
        let status = site.status();
        let has_them = |one: &&Value| one["ready"] == true && one["tasks"]["open"] == TASKS;
        let all = status.iter().filter(has_them).count() == ORCHESTRATORS;
        all.then_some(()).ok_or(Value::from(status))
    });
}

fn come_back_from_copies(protocol: &str) {
    let Some(mut site) = site(("copies", protocol), 1, "", |_, robot| robot) else {
        return;
    };
    let names: Vec<String> = (1..=ORCHESTRATORS).map(orchestrator).collect();
    let task = |k| json!({ "id": format!("t{k}"), "stops": [{ "x": k, "y": 1 }], "needs": ["crane"] });
    submit(&site, (0..TASKS).map(task));
    until_all_have_the_tasks(&site);
    names.iter().for_each(|name| site.kill(name));
    for name in &names {
        let (data, former) = (site.data(name), site.data(name).with_extension("former"));
        fs::rename(&data, &former).unwrap();
        copy(&former, &data);
        site.start(name);
    }
    for name in &names {
        until("it says what to do", || {
            site.said(name).contains("--trust-copy").then_some(())
        });
    }
    assert!(site.status().iter().all(|one| one["ready"] == false));
    names.iter().for_each(|name| site.kill(name));
    let mut halts = Vec::new();
    for name in &names {
        let trusted = site.command(name).arg("--trust-copy").output().unwrap();
        assert!(out(&trusted).contains("with 200 open tasks"), "{}", err(&trusted));
        halts.push(crate::restores::halt_in(&out(&trusted)));
    }
    names.iter().for_each(|name| site.start(name));
    until_all_have_the_tasks(&site);
    until("each has all halts", || {
        let has_all = |one: &Value| one["restore"]["halts"][ORCHESTRATORS - 1].is_string();
        site.status().iter().all(has_all).then_some(())
    });
    // `resume` fails for a robot that has not reported since the start.
    site.is_whole(Instant::now());
    succeeds(&site, &["resume", "--halt", &halts.join(",")]);
    put_to_work(&site, 1);
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn a_site_whose_folders_are_all_copies_waits_for_a_person_and_loses_nothing() {
    over_all(come_back_from_copies);
}

/// Submits tasks of about 8 kB for a later day.
fn submit_large(site: &Site, numbers: Range<usize>) -> Output {
    let stop = json!({ "x": 1, "y": 1, "action": "print", "parameters": { "label": "x".repeat(990) } });
    let task = |k| json!({ "id": format!("t{k}"), "release": 4e9, "stops": vec![&stop; 8] });
    fed(
        &mut site.ctl(&["submit"]),
        &numbers.map(task).collect::<Value>().to_string(),
    )
}

#[track_caller]
fn succeeds(site: &Site, arguments: &[&str]) {
    let output = site.ctl(arguments).output().unwrap();
    assert!(output.status.success(), "{}: {}", arguments[0], err(&output));
}

fn fill(protocol: &str) {
    let Some(site) = site(("full", protocol), 1, "", |_, robot| robot) else {
        return;
    };
    put_to_work(&site, 1);
    let mut batches = (0..40).map(|k| submit_large(&site, k * 500..(k + 1) * 500));
    let refused = batches.find(|output| !output.status.success());
    let refused = refused.expect("no task is refused");
    assert!(out(&refused).contains("no room"), "{}", err(&refused));
    until_ok("an orchestrator raises the alarm", || {
        let said = out(&site.ctl(&["health", &orchestrator(1)]).output().unwrap());
        let health: Value = serde_json::from_str(&said).unwrap_or_default();
        let has_failed = |check: &Value| check["name"] == "journal" && check["level"] == "ERROR";
        items(&health["checks"]).any(has_failed).then_some(()).ok_or(said)
    });
    succeeds(&site, &["halt", &robot(1)]);
    until("the robot has stopped", || {
        (count(&site, 1, "stop") > 0).then_some(())
    });
    let first: Vec<String> = (0..2_000).map(|k| format!("t{k}")).collect();
    for ids in first.chunks(1_000) {
        let ids = ids.iter().map(String::as_str);
        succeeds(&site, &Vec::from_iter(["cancel"].into_iter().chain(ids)));
    }
    until_ok("there is room again", || {
        let output = submit_large(&site, 30_000..30_001);
        output.status.success().then_some(()).ok_or_else(|| out(&output))
    });
}

#[test]
#[ignore = "runs in `.ci/release wifi`: it writes 100 MiB into each of three journals, twice"]
fn a_full_site_refuses_tasks_says_why_and_goes_on_working() {
    super::protocols().iter().for_each(|protocol| fill(protocol));
}
