//! Who may read what the programs write.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use crate::processes::{Fleet, err, until, until_ok};

#[track_caller]
fn assert_private(path: &Path) {
    let mode = fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!(mode & 0o077, 0, "{} has the mode {mode:o}", path.display());
}

#[test]
fn new_data_folders_and_backups_are_private() {
    let fleet = Fleet::new("private-data", 1);
    fleet.submit(r#"{"id": "t", "note": "customer 4711", "stops": [{"x": 1, "y": 1}]}"#);
    until("it is done", || (fleet.task("t").0 == "done").then_some(()));
    let data = fleet.folder.join("data");
    assert_private(&data);
    // These protect themselves in a folder that a person has made.
    for file in ["journal", "history", "events", "audit.jsonl"] {
        assert_private(&data.join(format!("orchestrator-1.{file}")));
    }
    assert_private(&data.join("robot-1.journal"));

    let [new, empty] = ["new", "empty"].map(|name| fleet.folder.join(name));
    fs::create_dir(&empty).unwrap();
    fs::set_permissions(&empty, Permissions::from_mode(0o755)).unwrap();
    fs::set_permissions(data.join("orchestrator-1.journal"), Permissions::from_mode(0o644)).unwrap();
    for backup in [new, empty] {
        until_ok("there is a backup", || {
            let mut command = fleet.command("orchestrator");
            command.args(["--id", "orchestrator-1", "--backup"]).arg(&backup);
            let output = command.output().unwrap();
            output.status.success().then_some(()).ok_or(err(&output))
        });
        assert_private(&backup);
        assert_private(&backup.join("orchestrator-1.journal"));
        assert_private(&backup.join("orchestrator-1.history"));
    }
}

#[test]
fn a_file_that_gets_a_token_is_private() {
    let fleet = Fleet::secured("private-token", 0);
    let path = fleet.folder.join("wms.token");
    let file = File::create(&path).unwrap();
    file.set_permissions(Permissions::from_mode(0o644)).unwrap();
    let output = fleet
        .command("fleetctl")
        .arg("token")
        .stdout(file)
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", err(&output));
    assert_ne!(fs::read_to_string(&path).unwrap(), "");
    assert_private(&path);
}
