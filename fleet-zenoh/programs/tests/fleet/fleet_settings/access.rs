//! Access lists and certificates change while the fleet works.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use fleet_zenoh::Tls;
use fleet_zenoh::certs::Authority;
use ureq::tls::{Certificate, RootCerts, TlsConfig};

use super::fails;
use crate::processes::{Fleet, Process, program, until};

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
fn a_stolen_key_is_out_at_once_although_its_holder_has_another() {
    let fleet = Fleet::secured("stolen-key", 0);
    let authority = fleet.folder.join("authority").display().to_string();
    let certs = |more: &[&str]| fleet.json(&[&["certs", "--authority", &authority], more].concat());
    let stolen = fleet.certs("bob");
    let serial = Tls::open(stolen.as_ref(), SystemTime::now().into())
        .unwrap()
        .identity()
        .serial();
    certs(&["rotate", "observer", "bob", "--into", &fleet.certs("bob-2")]);
    certs(&["publish"]);
    assert!(fleet.ctl(&["status", "--certs", &stolen]).status.success());
    certs(&["revoke", "observer", "bob", "--serial", &serial.to_string()]);
    certs(&["publish"]);
    until("the key is refused", || {
        let said = fleet.ctl(&["status", "--certs", &stolen]).stderr;
        String::from_utf8_lossy(&said).find("is revoked")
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

    // A folder takes the place of the file. Unlike a lack of permission, this stops root too.
    let old = fs::read(&list).unwrap();
    fs::remove_file(&list).unwrap();
    fs::create_dir(&list).unwrap();
    fs::File::open(&list)
        .unwrap()
        .set_modified(SystemTime::UNIX_EPOCH)
        .unwrap();
    certs(&fleet, &["revoke", "observer", "carol"]);
    certs(&fleet, &["publish"]);
    until("the list is kept", || {
        let mut files = fs::read_dir(fleet.folder.join("data")).unwrap().flatten();
        files.find(|file| file.file_name().to_string_lossy().ends_with(".access.json"))
    });
    // Kubernetes writes the same file anew for each pod.
    fs::remove_dir(&list).unwrap();
    fs::write(&list, old).unwrap();
    restart(&mut fleet);
    assert!(!is_admitted(&fleet));
}

#[test]
fn a_certificate_is_renewed_after_its_end_unless_it_is_revoked() {
    let mut fleet = Fleet::secured("expiry", 1);
    fleet.robots.clear();
    let (authority, own) = (fleet.folder.join("authority"), fleet.certs("robot-1"));
    let (now, day) = (SystemTime::now(), Duration::from_secs(86_400));
    let install = |from: &str| {
        for file in ["node.key", "node.pem"] {
            fs::copy(
                Path::new(&fleet.certs(from)).join(file),
                Path::new(&own).join(file),
            )
            .unwrap();
        }
    };
    let identity = Tls::open(own.as_ref(), now.into()).unwrap().identity().clone();
    let valid_from = |from: SystemTime, into: &str| {
        let mut authority = Authority::open(&authority).unwrap();
        authority
            .renew(&identity, Some(day), from.into(), fleet.certs(into).as_ref())
            .unwrap();
        install(into);
    };
    let certs = |arguments: &[&str]| {
        fleet.ctl(&[&["certs", "--authority", authority.to_str().unwrap()], arguments].concat())
    };

    // To a robot whose clock is a week behind, its certificate is like this one.
    valid_from(now + 7 * day, "early");
    let mut robot = fleet.start_robot(1);
    let mut said = BufReader::new(robot.0.stderr.take().unwrap())
        .lines()
        .map(Result::unwrap);
    assert!(said.any(|line| line.contains("it is valid from") && line.contains("set the clock")));
    drop(robot);

    valid_from(now - 3 * day, "expired");
    let (_, said) = fleet.start_robot(1).end();
    assert!(
        said.contains("has expired on") && said.contains("clock shows") && said.contains("renew it"),
        "{said}"
    );
    // A list from the time in between must not lock the robot out.
    assert!(certs(&["publish"]).status.success());
    assert!(
        certs(&["renew", "robot", "robot-1", "--into", &fleet.certs("renewed")])
            .status
            .success()
    );
    install("renewed");
    let _robot = fleet.start_robot(1);
    assert!(fleet.ctl_with(&["submit"], "id,x,y\nt,1,0\n").status.success());
    until("the robot works", || (fleet.task("t").0 == "done").then_some(()));

    valid_from(now - 3 * day, "expired-again");
    assert!(certs(&["revoke", "robot", "robot-1"]).status.success());
    for verb in ["renew", "rotate"] {
        let refused = certs(&[verb, "robot", "robot-1", "--into", &fleet.certs("refused")]);
        assert_eq!(refused.status.code(), Some(1), "{refused:?}");
    }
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

#[test]
fn a_new_person_and_a_new_robot_get_in_while_the_orchestrator_runs() {
    let mut fleet = Fleet::secured("new-holders", 0);
    let (folder, authority) = (fleet.folder.clone(), fleet.folder.join("authority"));
    let certs = |fleet: &Fleet, more: &[&str]| {
        fleet.json(&[&["certs", "--authority", authority.to_str().unwrap()], more].concat());
    };
    let copy_list = |to: &str| {
        fs::copy(
            authority.join("access.json"),
            folder.join(format!("certs/{to}/access.json")),
        )
    };
    let start = |name: &str, holder: &str, settings: String| {
        let file = folder.join(format!("{holder}.toml"));
        let common = format!("fleet = 'new-holders'\ntls.folder = 'certs/{holder}'\ndata = 'data'\n");
        fs::write(&file, common + &settings).unwrap();
        let log = fs::File::create(file.with_extension("log")).unwrap();
        let mut command = program(name);
        command.current_dir(&folder);
        command
            .arg("--config")
            .arg(file)
            .stdout(Stdio::null())
            .stderr(log);
        Process(command.env("FLEET_HTTP", "127.0.0.1:0").spawn().unwrap())
    };
    let said = |holder: &str, words: &str| {
        until(words, || {
            let log = fs::read_to_string(folder.join(format!("{holder}.log"))).ok()?;
            Some(log.split_once(words)?.1.split_once('\n')?.0.to_owned())
        })
    };
    certs(
        &fleet,
        &[
            "issue",
            "router",
            "hub",
            "--host=127.0.0.1",
            "--into",
            &fleet.certs("hub"),
        ],
    );
    copy_list("orchestrator-1").unwrap();
    copy_list("anna").unwrap();
    // The router takes the orchestrator's address, and all others are its clients.
    fleet.orchestrator = None;
    let listen = format!("link.listen = [{:?}]", fleet.endpoint);
    let client = format!("link.mode = 'client'\nlink.connect = [{:?}]\n", fleet.endpoint);
    fs::write(
        folder.join("fleet.toml"),
        format!("fleet = 'new-holders'\n{client}"),
    )
    .unwrap();
    let start_router = || start("router", "hub", listen.clone());
    let router = start_router();
    let settings = format!("orchestrator = 'orchestrator-1'\n{client}");
    fleet.orchestrator = Some(start("orchestrator", "orchestrator-1", settings));
    let url = said("orchestrator-1", "live page: ");

    for (role, name) in [("operator", "carol"), ("robot", "robot-9")] {
        certs(&fleet, &["issue", role, name, "--into", &fleet.certs(name)]);
    }
    let token = fleet.json(&["token", "--certs", &fleet.certs("carol")])["token"].take();
    let is_carol_in = || {
        let root = Certificate::from_pem(&fs::read(authority.join("authority.pem")).unwrap()).unwrap();
        let tls = TlsConfig::builder()
            .unversioned_rustls_crypto_provider(crate::http::provider())
            .root_certs(RootCerts::new_with_certs(&[root]));
        let agent = ureq::config::Config::builder()
            .tls_config(tls.build())
            .proxy(None)
            .build()
            .new_agent();
        let request = agent.get(format!("{}/api/site", url.trim().trim_end_matches('/')));
        match request
            .header("Authorization", format!("Bearer {}", token.as_str().unwrap()))
            .call()
        {
            Err(ureq::Error::StatusCode(401)) => false,
            answer => answer.unwrap().status().is_success(),
        }
    };
    assert!(!is_carol_in());
    certs(&fleet, &["publish"]);
    until("carol is in", || is_carol_in().then_some(()));

    let _robot = start("robot", "robot-9", format!("robot.id = 'robot-9'\n{client}"));
    said(
        "robot-9",
        "access.json at the other end of the link lacks robot-9",
    );
    drop(router);
    copy_list("hub").unwrap();
    let _router = start_router();
    said("robot-9", "orchestrator-1 is heard again");
    until("the robot is in", || (fleet.alive() == 1).then_some(()));

    certs(&fleet, &["revoke", "operator", "carol"]);
    certs(&fleet, &["revoke", "robot", "robot-9"]);
    certs(&fleet, &["publish"]);
    until("both are out", || {
        (fleet.alive() == 0 && !is_carol_in()).then_some(())
    });
}
