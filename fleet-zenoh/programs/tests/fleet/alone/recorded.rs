//! The data of fleets in which `r4` has taken the place of the witness `r1`. `record.py` has recorded it.

use fleet_core::journal::{FileStorage, Journal};
use fleet_core::ledger::Entry;
use serde_json::{Value, json};

use super::Site;
use crate::processes::{copy, err, until_ok};
use crate::recorded::{answered, assert_is_lock, recorded, text};

const WITNESSES: &str = "89a0a581/witnesses";
/// In this fleet, `r5` has died with a load, and Anna has locked the site. Later, Bob gave a halt and a task to `r1` alone,
/// which has yet to hand them over. `r6` has the folder of another fleet.
const FOUNDED: &str = "8cea1adc/founded";

#[test]
fn robots_go_by_the_witnesses_that_they_had_stored() {
    let site = Site::new("recorded-witnesses", 4, false, "");
    copy(&recorded(WITNESSES).join("data"), &site.folder.join("data"));
    // These two are a majority of the stored witnesses, but not of those in the settings.
    let _robots = [3, 4].map(|k| site.start_robot(k));
    let _laptop = site.start_laptop(&[]);
    let then = answered(WITNESSES, "status");
    site.until_status("it has the task and the halt", |status| {
        status["tasks"]["open"] == 1 && status["halts"] == then["halts"]
    });

    site.ctl(&["resume", "--all"], "");
    site.ctl(&["submit"], r#"{"id": "new", "stops": [{"x": 2, "y": 2}]}"#);
    site.until_status("a new task is done", |status| status["tasks"]["done"] == 1);
}

fn the_tasks_are_as_they_were(site: &Site) {
    for (id, phase) in [("errand", "done"), ("crate", "running"), ("count", "open")] {
        let then = answered(FOUNDED, &format!("tasks/{id}"));
        assert_eq!(then["phase"], phase);
        until_ok(id, || {
            let now = site.json(&["explain", id]);
            let keys = [
                "phase",
                "robot",
                "stops",
                "stops_done",
                "needs",
                "on_loss",
                "stranded",
            ];
            let is_same = keys.iter().all(|key| now[key] == then[key]);
            is_same.then_some(()).ok_or(now)
        });
    }
    assert_eq!(site.json(&["explain", "count"])["interruptible"], 2);
    let load = site.json(&["explain", "crate"])["stranded"][0].take();
    assert_eq!(
        json!([load["robot"], load["load"], load["certain"]]),
        json!(["r5", [5.0], true])
    );
}

/// Whether the journal of a stopped `robot` has something that it has not handed over yet.
fn must_hand_over(site: &Site, robot: &str) -> bool {
    let path = site.folder.join(format!("data/{robot}.journal"));
    let (_, kept) = Journal::open(FileStorage::open(path).unwrap()).unwrap();
    let entries = Vec::from_iter(kept.entries.iter().map(|bytes| Entry::decode(bytes).unwrap()));
    let parcels = entries.iter().filter(|entry| matches!(entry, Entry::Parcel(_)));
    parcels.count()
        > entries
            .iter()
            .filter(|entry| **entry == Entry::HandedOver)
            .count()
}

/// Waits until the fleet has the halt that `author` gave, and returns it.
#[track_caller]
fn halt_of(site: &Site, author: &str) -> Value {
    until_ok(author, || {
        let status = site.json(&["status"])[0].take();
        let mut halts = status["halts"].as_array().into_iter().flatten();
        let halt = halts.find(|halt| halt["by"] == author && halt["lacks_majority"].is_null());
        halt.cloned().ok_or(status)
    })
}

#[test]
fn a_founded_fleet_has_its_identity_tasks_load_and_halts_and_ends_a_handover() {
    let site = Site::new(
        "recorded-founded",
        6,
        false,
        &text(&format!("{FOUNDED}/settings.toml")),
    );
    copy(&recorded(FOUNDED).join("data"), &site.folder.join("data"));
    let _witnesses = [2, 3, 4].map(|k| site.start_robot(k));
    let _laptop = site.start_laptop(&[]);
    let first = halt_of(&site, "anna");
    assert_is_lock(&first, "anna", "a robot has died");
    the_tasks_are_as_they_were(&site);
    let status = site.json(&["status"])[0].take();
    assert_eq!(status["halts"], answered(FOUNDED, "status")["halts"]);
    assert_eq!(status["tasks"]["open"], 1, "{status}");

    let mut found = site.command("fleetctl", "anna");
    let said = err(&found.arg("found").output().unwrap());
    assert!(said.contains("the fleet exists already"), "{said}");
    let _foreign = site.start_robot(6);
    site.until_says("r6", "its data folder is of another fleet");

    assert!(must_hand_over(&site, "r1"));
    let _former_witness = site.start_robot(1);
    let second = halt_of(&site, "bob");
    assert_is_lock(&second, "bob", "a spill");
    site.until_status("the fleet has the task too", |status| {
        status["tasks"]["open"] == 2
    });
    assert_eq!(site.json(&["explain", "late"])["needs"], json!(["welder"]));

    let _carrier = site.start_robot(5);
    site.until_says("r5", "stops, as people ordered");
    for halt in [first, second] {
        site.ctl(&["resume", "--halt", halt["name"].as_str().unwrap()], "");
    }
    site.until_status("the load is delivered", |status| status["tasks"]["done"] == 2);
}
