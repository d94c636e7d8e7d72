//! The halt and the cursors of a restored site. `traffic::restore` has its robots.

use std::fs;

use serde_json::{Value, json};

use crate::http::Client;
use crate::operator_errors::start;
use crate::processes::{
    Fleet, copy, err, folder, free_port, out, program, three_orchestrators, until, until_ok,
};

/// The halt that `--trust-copy` or `fleetctl status` tells people to end.
#[track_caller]
pub(crate) fn halt_in(printed: &str) -> String {
    let (_, rest) = printed.rsplit_once("`fleetctl resume --halt ").expect(printed);
    rest.split('`').next().unwrap().to_owned()
}

fn halts(client: &Client) -> Value {
    client.get("status")["restore"]["halts"].clone()
}

/// Ends the one halt of a restore.
pub(crate) fn go_on(client: &Client) {
    let names = halts(client);
    assert_eq!(names.as_array().map(Vec::len), Some(1), "{names}");
    let (status, answer) = client.answer("POST", "orders/resume", &json!({ "halts": names }));
    assert_eq!(status, 200, "{answer}");
    assert_eq!(halts(client), Value::Null);
}

/// The two feeds, as the starts of requests.
const FEEDS: [&str; 2] = ["events?after=", "events?what=cancelled&after="];

/// Submits and cancels `task`. Returns the cursors after that event.
fn add_event(client: &Client, task: &str) -> [String; 2] {
    client.answer(
        "PUT",
        &format!("tasks/{task}"),
        &json!({"stops": [{"x": 1, "y": 1}], "needs": ["crane"]}),
    );
    client.answer("POST", "orders/cancel", &json!({ "tasks": [task] }));
    FEEDS.map(|feed| read_until(client, feed, task))
}

fn read_until(client: &Client, path: &str, task: &str) -> String {
    until_ok(&format!("{path} has {task}"), || {
        let page = client.get(path);
        let has_it = page["events"]
            .as_array()
            .unwrap()
            .iter()
            .any(|event| event["task"] == task);
        has_it
            .then(|| page["cursor"].as_str().unwrap().to_owned())
            .ok_or(page)
    })
}

fn assert_lead_to(client: &Client, cursors: &[String; 2], task: &str) {
    for (feed, cursor) in FEEDS.iter().zip(cursors) {
        read_until(client, &format!("{feed}{cursor}"), task);
    }
}

#[track_caller]
fn assert_refused(client: &Client, cursors: &[String; 2]) {
    for (feed, cursor) in FEEDS.iter().zip(cursors) {
        let (status, answer) = client.answer("GET", &format!("{feed}{cursor}"), &Value::Null);
        assert_eq!(status, 409, "{feed}: {answer}");
        assert!(answer.to_string().contains("from after the backup"), "{answer}");
    }
}

/// Goes back twice to one copy of the only orchestrator's folder.
fn restore_twice(mut fleet: Fleet, is_trusted: bool) {
    let (data, saved) = (fleet.folder.join("data"), fleet.folder.join("saved"));
    let before = add_event(&Client::of(&mut fleet, &[]), "before");
    // For its first lease, the journal of a new site does not count as whole.
    until("a backup can be taken", || {
        let mut command = fleet.command("orchestrator");
        command
            .args(["--id", "orchestrator-1", "--backup"])
            .arg(fleet.folder.join("backup"));
        command.output().unwrap().status.success().then_some(())
    });
    fleet.orchestrator = None;
    copy(&data, &saved);
    let client = Client::of(&mut fleet, &[]);
    assert_eq!(halts(&client), Value::Null);
    let (mut lost, mut former) = (add_event(&client, "lost"), Value::Null);
    for _ in 0..2 {
        fleet.orchestrator = None;
        fs::remove_dir_all(&data).unwrap();
        copy(&saved, &data);
        let printed = is_trusted.then(|| {
            let mut command = fleet.command("orchestrator");
            halt_in(&out(&command
                .args(["--id", "orchestrator-1", "--trust-copy"])
                .output()
                .unwrap()))
        });
        let client = Client::of(&mut fleet, &[]);
        let names = halts(&client);
        assert_ne!(names, former);
        assert!(printed.is_none_or(|name| names == json!([name])), "{names}");
        assert_refused(&client, &lost);
        client.answer("POST", "orders/resume", &json!({ "all": true }));

        let client = Client::of(&mut fleet, &[]);
        assert_eq!(halts(&client), names);
        go_on(&client);

        let client = Client::of(&mut fleet, &[]);
        assert_eq!(halts(&client), Value::Null);
        let later = add_event(&client, "later");
        assert_refused(&client, &lost);
        assert_lead_to(&client, &before, "later");
        (lost, former) = (later, names);
    }
}

#[test]
fn each_restore_of_an_encrypted_folder_halts_once_and_refuses_later_cursors() {
    let file = folder("restore-keys").join("keys");
    let made = program("fleetctl")
        .args(["keys", "new"])
        .arg(&file)
        .output()
        .unwrap();
    assert!(made.status.success(), "{}", err(&made));
    restore_twice(
        Fleet::with("restore-trusted", 0, &format!("key_file = {file:?}\n")),
        true,
    );
}

#[test]
fn the_only_orchestrator_takes_an_untrusted_copy_for_a_restore() {
    restore_twice(Fleet::new("restore-untrusted", 0), false);
}

#[test]
fn a_copy_stays_halted_when_a_robot_knows_of_later_starts() {
    let mut fleet = Fleet::new("restore-outdated", 1);
    let (data, saved) = (fleet.folder.join("data"), fleet.folder.join("saved"));
    let until_robot_is = |fleet: &Fleet, halt: &str| {
        until_ok(halt, || {
            let status = fleet.status();
            (status["ready"] == true && status["robots"][0]["halt"] == halt)
                .then_some(())
                .ok_or(status)
        });
    };
    until_robot_is(&fleet, "free");
    fleet.orchestrator = None;
    fs::create_dir(&saved).unwrap();
    for file in ["orchestrator-1.journal", "orchestrator-1.folder"] {
        fs::copy(data.join(file), saved.join(file)).unwrap();
    }
    for _ in 0..2 {
        fleet.start_orchestrator();
        until_robot_is(&fleet, "free");
        fleet.orchestrator = None;
    }
    fs::rename(&data, fleet.folder.join("former")).unwrap();
    fs::rename(&saved, &data).unwrap();
    fleet.start_orchestrator();
    until_robot_is(&fleet, "halted");
    go_on(&Client::of(&mut fleet, &[]));
}

#[test]
fn orchestrators_that_start_empty_refuse_a_cursor_from_after_the_backup_too() {
    let folder = folder("restore-three");
    let (endpoints, settings) = three_orchestrators("restore-three", &folder);
    let settings = settings + "timing.lease = 3.0\n";
    let start_all = || {
        [0, 1, 2].map(|k| {
            let (name, address) = (format!("o{}", k + 1), format!("127.0.0.1:{}", free_port()));
            let arguments = ["--id", &name, "--listen", &endpoints[k], "--http", &address];
            let (process, _) = start("orchestrator", &folder, &name, &settings, &arguments);
            (Client::at(&address), process)
        })
    };
    let run = |arguments: &[&str]| {
        let mut command = program("orchestrator");
        command.args(["--config", "o1.toml", "--id", "o1", "--data", "o1.data"]);
        let output = command.current_dir(&folder).args(arguments).output().unwrap();
        output.status.success().then_some(()).ok_or(err(&output))
    };
    let site = start_all();
    let before = add_event(&site[0].0, "before");
    until_ok("a backup can be taken", || run(&["--backup", "backup"]));
    let lost = add_event(&site[2].0, "lost");
    drop(site);
    (1..=3).for_each(|k| fs::remove_dir_all(folder.join(format!("o{k}.data"))).unwrap());
    copy(&folder.join("backup"), &folder.join("o1.data"));
    run(&["--trust-copy"]).unwrap();

    let site = start_all();
    site.iter().for_each(|(client, _)| assert_refused(client, &lost));
    let later = add_event(&site[1].0, "later");
    add_event(&site[2].0, "last");
    for (client, _) in &site {
        assert_refused(client, &lost);
        assert_lead_to(client, &before, "later");
        assert_lead_to(client, &later, "last");
    }
}
