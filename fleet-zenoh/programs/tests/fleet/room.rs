//! What a site remembers of tasks: it refuses what it has no room for, and an id that another task has had.

use fleet_deploy::answers::items;
use serde_json::{Value, json};

use crate::processes::{Fleet, err, out, until, until_ok};

#[test]
fn another_task_under_a_used_id_is_refused_also_when_the_content_is_gone() {
    let mut fleet = Fleet::with("used-id", 1, "timing.keep = 1.0\n");
    let task = |x: u32| json!({ "id": "order-7", "stops": [{ "x": x, "y": 1 }] }).to_string();
    assert!(fleet.ctl_with(&["submit"], &task(1)).status.success());
    until("only its end is kept", || {
        (fleet.json(&["list"]) == json!([])).then_some(())
    });
    for _ in 0..2 {
        let other = fleet.ctl_with(&["submit"], &task(2));
        let said = out(&other) + &err(&other);
        assert!(
            !other.status.success() && said.contains("take another id"),
            "{said}"
        );
        let same = fleet.ctl_with(&["submit"], &task(1));
        assert!(same.status.success(), "{}", err(&same));
        fleet.orchestrator = None;
        fleet.start_orchestrator();
    }
}

/// A task of about 8 kB for a later day.
fn large(k: usize) -> Value {
    let stop = json!({ "x": 1, "y": 1, "action": "print", "parameters": { "label": "x".repeat(990) } });
    json!({ "id": format!("t{k}"), "release": 4e9, "stops": vec![stop; 8] })
}

#[test]
#[ignore = "runs in `.ci/release room`: it writes 100 MiB into each of three journals"]
fn a_full_site_refuses_tasks_says_why_and_goes_on_working() {
    let site = crate::backups::Site::new("full");
    let submit = |tasks: std::ops::Range<usize>| {
        site.ctl(&["submit"], &tasks.map(large).collect::<Value>().to_string())
    };
    let mut batches = (0..40).map(|k| submit(k * 500..(k + 1) * 500));
    let refused = batches
        .find(|output| !output.status.success())
        .expect("no task is refused");
    assert!(out(&refused).contains("no room"), "{}", err(&refused));
    until_ok("an orchestrator raises the alarm", || {
        let said = out(&site.ctl(&["health", "o1"], ""));
        let health: Value = serde_json::from_str(&said).unwrap_or_default();
        let has_failed = |check: &Value| check["name"] == "journal" && check["level"] == "ERROR";
        items(&health["checks"]).any(has_failed).then_some(()).ok_or(said)
    });
    let first: Vec<String> = (0..2_000).map(|k| format!("t{k}")).collect();
    for ids in first.chunks(1_000) {
        let ids = ids.iter().map(String::as_str);
        site.succeeds(&Vec::from_iter(["cancel"].into_iter().chain(ids)), "");
    }
    until_ok("there is room again", || {
        let output = submit(30_000..30_001);
        output.status.success().then_some(()).ok_or_else(|| out(&output))
    });
}
