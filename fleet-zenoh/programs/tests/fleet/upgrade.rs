//! Fleets that are upgraded from an earlier build to this one, and taken back, program by program while they work.
//!
//! `FLEET_OLD_BIN` names the folder with the programs of the earlier build; without it this is left out.

mod halts;
mod maps;

use std::fs;
use std::path::Path;
use std::time::Instant;

use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::SliceRandom;
use serde_json::Value;

use crate::chaos::{ORCHESTRATORS, certificates, fleet_of, fleet_over};
use crate::processes::{Build, err, until};
use crate::site::{Member, Site};

/// Tasks that are submitted before each restart.
const TASKS: usize = 8;

/// Each program of a fleet is restarted as the other build has it, one after the other, once for each seed, which draws the
/// order. People have the one `fleetctl` and the other in turn.
fn roll(fleet: &mut Site, earlier: &Build, seeds: std::ops::Range<u64>) {
    for seed in seeds {
        let mut names = fleet.names();
        names.shuffle(&mut Xoshiro256PlusPlus::seed_from_u64(seed));
        println!("seed {seed}: {names:?}");
        for (k, name) in names.iter().enumerate() {
            fleet.people_have = if k % 2 == 0 { Build::This } else { earlier.clone() };
            fleet.submit(TASKS);
            let other = match fleet.build(name) {
                Build::This => earlier.clone(),
                Build::Earlier(_) => Build::This,
            };
            fleet.restart_as(name, other);
            fleet.is_whole(Instant::now());
        }
    }
}

/// What people say with this `fleetctl`, whichever build answers.
#[track_caller]
fn commands_work(fleet: &mut Site, build: &Build, id: &str) {
    fleet.people_have = build.clone();
    let ask = |arguments: &[&str]| -> Value {
        let output = fleet.ctl(arguments).output().unwrap();
        assert!(
            output.status.success(),
            "{build:?}: {arguments:?}: {}",
            err(&output)
        );
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let file = fleet.folder.join("late.json");
    let task = format!(r#"{{"id": "{id}", "stops": [{{"x": 1, "y": 1}}], "release": 4e9}}"#);
    fs::write(&file, task).unwrap();
    ask(&["submit", &file.display().to_string()]);
    assert_eq!(ask(&["explain", id])["phase"], "open");
    assert_eq!(ask(&["cancel", id])["cancelled"][0], id);
    let cancelled = ask(&["list", "--phase", "cancelled"]);
    let mut cancelled = cancelled.as_array().unwrap().iter();
    assert!(cancelled.any(|task| task["id"] == id), "{cancelled:?}");
    ask(&["drain", "robot-1", "--wait"]);
    ask(&["drain", "robot-1", "--undo"]);
    // `fleetctl` waits only half a second for the others.
    until("all orchestrators answer", || {
        (ask(&["status"]).as_array().unwrap().len() == ORCHESTRATORS).then_some(())
    });
}

#[test]
fn no_task_is_lost_while_programs_change_their_build_one_by_one() {
    let Some(earlier) = Build::earlier() else { return };
    // Every second orchestrator and every second robot begins as the earlier build.
    let every_second = |member: Member| match member.name.ends_with(['1', '3']) {
        true => member.of_build(earlier.clone()),
        false => member,
    };
    let Some(mut fleet) = fleet_of("upgrade", ORCHESTRATORS, every_second) else {
        return;
    };
    roll(&mut fleet, &earlier, 0..3);
    commands_work(&mut fleet, &Build::This, "late-1");
    commands_work(&mut fleet, &earlier, "late-2");
    fleet.ends_well();
}

/// The processes are of this build: those of the first one may crash over TLS, whatever they talk to.
#[test]
fn a_fleet_goes_on_with_the_certificates_of_the_earlier_build() {
    let Some(earlier) = Build::earlier() else { return };
    let certs = certificates("upgrade-tls", 4, &earlier);
    let of = |folder: &Path, name: &str| folder.join(name).display().to_string();
    let more = format!("tls.folder = {:?}\n", of(&certs, "anna"));
    let certified = |member: Member| {
        let own = of(&certs, &member.name);
        member.in_environment([("FLEET_CERTS", own)])
    };
    let fleet = fleet_over("tls", "upgrade-tls", ORCHESTRATORS, &more, certified);
    let Some(mut fleet) = fleet else { return };
    fleet.submit(TASKS);
    fleet.ends_well();
}
