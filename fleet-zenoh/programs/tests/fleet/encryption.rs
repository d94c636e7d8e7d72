//! A site turns encryption on, forgets its key, rotates it, and turns encryption off.

use std::fs;
use std::path::Path;
use std::process::Output;

use fleet_encryption::key_of;
use fleet_zenoh::spool::{Keep, Spool, SpoolError};

use crate::processes::{Fleet, err, folder, out, program, until};
use crate::reports::{items, stopped, task, unpacked};

fn keys(verb: &str, file: &Path) -> Output {
    program("fleetctl")
        .args(["keys", verb])
        .arg(file)
        .output()
        .unwrap()
}

fn restart(fleet: &mut Fleet) {
    fleet.orchestrator.take().into_iter().for_each(stopped);
    fleet.start_orchestrator();
    until("it remembers", || {
        out(&fleet.ctl(&["list"])).contains("top-secret").then_some(())
    });
}

#[test]
fn a_data_folder_is_encrypted_rotated_and_decrypted() {
    let outside = folder("keys");
    let (file, mount) = (outside.join("keys"), outside.join("mount"));
    fs::write(&mount, "reports cannot be sent, so they wait").unwrap();
    assert!(keys("new", &file).status.success());
    assert!(err(&keys("new", &file)).contains("exists"));
    let old = fs::read_to_string(&file).unwrap();
    let settings =
        format!("key_file = {file:?}\nevents.record = true\nreports = {{ to = {mount:?}, every = 0.1 }}\n");
    let mut fleet = Fleet::with("encrypted", 1, &settings);
    let data = fleet.folder.join("data");
    let (journal, spool) = (
        data.join("orchestrator-1.journal"),
        data.join("orchestrator-1.reports"),
    );
    task(&fleet, "top-secret");
    let read = |verb| {
        program("fleetctl")
            .arg(verb)
            .arg(&data)
            .env("FLEET_KEY", &old)
            .output()
            .unwrap()
    };
    until("it is logged", || {
        out(&read("events")).contains("top-secret").then_some(())
    });
    let item = until("a report waits", || items(&spool).pop());
    (fleet.orchestrator, fleet.robots) = (None, Vec::new());

    let logs = fs::read_dir(data.join("orchestrator-1.events"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    for path in logs.chain([journal.clone(), data.join("robot-1.journal"), item]) {
        let bytes = fs::read(&path).unwrap();
        assert!(
            key_of(&bytes).is_some() && !String::from_utf8_lossy(&bytes).contains("top-secret"),
            "{path:?}"
        );
    }
    check_wrong_keys(&fleet, &journal);
    assert!(matches!(
        Spool::open(&spool, Keep::default()),
        Err(SpoolError::Key { .. })
    ));

    fs::remove_file(&mount).unwrap();
    assert!(keys("rotate", &file).status.success());
    restart(&mut fleet);
    until("the reports arrive", || {
        unpacked(&mount.join("encrypted/orchestrator-1"))
            .contains("top-secret")
            .then_some(())
    });
    let both = fs::read_to_string(&file).unwrap();
    assert_eq!(
        key_of(&fs::read(&journal).unwrap()),
        both.parse::<fleet_encryption::Keys>().unwrap().current_id()
    );
    assert_eq!(
        read("replay").status.code(),
        Some(2),
        "the old key alone does not open the new run"
    );

    // As an editor on Windows saves it.
    let plain = format!("\u{feff}plain\r\n{both}");
    fs::write(
        &file,
        plain
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<_>>(),
    )
    .unwrap();
    restart(&mut fleet);
    stopped(fleet.orchestrator.take().unwrap());
    assert_eq!(key_of(&fs::read(&journal).unwrap()), None);
    let data = data.to_str().unwrap();
    assert_eq!(out(&fleet.ctl(&["replay", data])).matches("the same").count(), 3);
    assert_eq!(fleet.json(&["keys", "list", "--data", data])[0]["files"], 2);
}

fn check_wrong_keys(fleet: &Fleet, journal: &Path) {
    let (before, other) = (fs::read(journal).unwrap(), "d".repeat(64));
    let needed = format!("encrypted with key {}", key_of(&before).unwrap());
    for (variable, text) in [
        (None, &*needed),
        (Some(("FLEET_KEY", &*other)), &needed),
        (Some(("FLEET_KEY", "")), "FLEET_KEY: holds no key"),
        (Some(("FLEET_KEY", &other[1..])), "64 hexadecimal digits"),
        (Some(("FLEET_KEY_FILE", &other)), "must name a file"),
    ] {
        let mut command = program("orchestrator");
        command.args([
            "--id",
            "orchestrator-1",
            "--with-parent",
            "--listen",
            &fleet.endpoint,
            "--data",
        ]);
        let said = err(&command
            .arg(fleet.folder.join("data"))
            .envs(variable)
            .output()
            .unwrap());
        assert!(
            said.contains(text) && !said.contains("damaged") && !said.contains(&other[1..]),
            "{said}"
        );
    }
    assert_eq!(fs::read(journal).unwrap(), before);
}

#[test]
fn a_journal_of_the_first_release_opens_with_a_key() {
    let data = folder("first-encrypted");
    crate::processes::copy(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/formats/first/data"),
        &data,
    );
    let open = |keys: &str| {
        fleet_zenoh::site::node::journal_with_keys(&data, "orchestrator-1", keys.parse().unwrap())
            .map(|(_, kept)| kept.entries)
    };
    let entries = open(&"e".repeat(64)).unwrap();
    assert!(!entries.is_empty() && open("plain").is_err());
    assert_eq!(open(&"e".repeat(64)).unwrap(), entries);
    let spool = Spool::open_with_keys(
        &data.join("robot-1.reports"),
        Keep::default(),
        "e".repeat(64).parse().unwrap(),
    );
    let mut spool = spool.unwrap();
    let item = spool.first().unwrap().0.clone();
    assert!(spool.take(&item).unwrap().is_some());
}
