//! Access lists and certificates change while the fleet works.

use std::fs;

use super::fails;
use crate::processes::{Fleet, until};

#[test]
fn a_renewed_certificate_works_and_a_revoked_one_stops_working_without_a_restart() {
    let fleet = Fleet::secured("settings-access", 2);
    let certs = |authority: &str, more: &[&str]| {
        let authority = fleet.folder.join(authority).display().to_string();
        fleet.ctl(&[&["certs", "--authority", &authority], more].concat())
    };
    let authority = |more: &[&str]| {
        let output = certs("authority", more);
        assert!(output.status.success(), "{output:?}");
    };
    let bob = fleet.certs("bob-renewed");
    authority(&["renew", "observer", "bob", "--into", &bob]);
    fails(
        &fleet.ctl(&["settings", "set", "attempts=2", "--why", "test", "--certs", &bob]),
        3,
        "is an observer",
    );
    assert_eq!(fleet.json(&["settings", "get", "--certs", &bob])["version"], 0);

    assert!(certs("other", &["init"]).status.success());
    fails(&certs("other", &["publish"]), 1, "has not signed");

    authority(&["revoke", "observer", "bob"]);
    authority(&["revoke", "robot", "robot-2"]);
    authority(&["publish"]);
    until("the revoked robot is lost", || (fleet.alive() == 1).then_some(()));
    fails(&fleet.ctl(&["status", "--certs", &bob]), 1, "is revoked");
    let list = |folder: &str| fs::read(fleet.folder.join(folder).join("access.json")).unwrap();
    for folder in ["certs/orchestrator-1", "certs/robot-1"] {
        until("the list is saved", || {
            (list(folder) == list("authority")).then_some(())
        });
    }
    let audit = fleet.folder.join("data/orchestrator-1.audit.jsonl");
    until("the audit has it", || {
        fs::read_to_string(&audit).ok()?.find("\"access list\"")
    });
}
