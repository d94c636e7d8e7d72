//! Access lists and certificates change while the fleet works.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use fleet_zenoh::Tls;
use fleet_zenoh::certs::Authority;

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

#[test]
fn the_data_folder_keeps_a_revocation_if_access_json_cannot_be_replaced() {
    let mut fleet = Fleet::secured("kept-access", 0);
    let [own, carol] = ["orchestrator-1", "carol"].map(|name| fleet.certs(name));
    let (list, authority) = (
        Path::new(&own).join("access.json"),
        fleet.folder.join("authority"),
    );
    // Unlike a read-only folder, this stops root too.
    fs::create_dir(Path::new(&own).join("access.json.new")).unwrap();
    let certs = |fleet: &Fleet, more: &[&str]| {
        let output = fleet.ctl(&[&["certs", "--authority", authority.to_str().unwrap()], more].concat());
        assert!(output.status.success(), "{output:?}");
    };
    let restart = |fleet: &mut Fleet| {
        fleet.orchestrator = None;
        fleet.start_orchestrator();
        until("it answers", || {
            fleet.ctl(&["status"]).status.success().then_some(())
        });
    };
    let is_admitted = |fleet: &Fleet| fleet.ctl(&["status", "--certs", &carol]).status.success();
    certs(&fleet, &["issue", "observer", "carol", "--into", &carol]);
    fs::copy(authority.join("access.json"), &list).unwrap();
    restart(&mut fleet);
    assert!(is_admitted(&fleet));

    certs(&fleet, &["revoke", "observer", "carol"]);
    certs(&fleet, &["publish"]);
    until("the list is kept", || {
        let mut files = fs::read_dir(fleet.folder.join("data")).unwrap().flatten();
        files.find(|file| file.file_name().to_string_lossy().ends_with(".access.json"))
    });
    // Kubernetes writes the same file anew for each pod.
    fs::write(&list, fs::read(&list).unwrap()).unwrap();
    restart(&mut fleet);
    assert!(!is_admitted(&fleet));
}

#[test]
fn an_orchestrator_shows_a_renewed_certificate_without_a_restart() {
    let mut fleet = Fleet::secured("renewal", 0);
    let authority = fleet.folder.join("authority");
    let [own, renewed, expired] = ["orchestrator-1", "renewed", "expired"].map(|name| fleet.certs(name));
    let renew = ["renew", "orchestrator", "orchestrator-1", "--into", &renewed];
    let output = fleet.ctl(&[&["certs", "--authority", authority.to_str().unwrap()], &renew[..]].concat());
    assert!(output.status.success(), "{output:?}");
    let (now, day) = (SystemTime::now(), Duration::from_secs(86_400));
    let first = Tls::open(own.as_ref(), now.into()).unwrap();
    Authority::open(&authority)
        .unwrap()
        .renew(
            first.identity(),
            Some(day),
            (now - 2 * day).into(),
            expired.as_ref(),
        )
        .unwrap();
    let install = |from: &str, file: &str| {
        fs::copy(Path::new(from).join(file), Path::new(&own).join(file)).unwrap();
    };

    install(&expired, "node.key");
    install(&expired, "node.pem");
    assert!(first.reload().unwrap().expires() < now.into());
    let refused = fleet.command("fleetctl").arg("status").output().unwrap();
    assert_eq!(refused.status.code(), Some(3), "{refused:?}");

    install(&renewed, "node.key");
    install(&renewed, "node.pem");
    fleet.json(&["status"]);

    // Half a renewal: the key is not that of the certificate.
    install(&expired, "node.key");
    for _ in 0..2 {
        fleet.json(&["status"]);
    }
    let orchestrator = fleet.orchestrator.take().unwrap();
    orchestrator.signal("TERM");
    let (code, said) = orchestrator.end();
    assert_eq!(code, Some(0), "{said}");
    assert_eq!(
        said.matches("keeps its previous certificate").count(),
        1,
        "{said}"
    );
}
