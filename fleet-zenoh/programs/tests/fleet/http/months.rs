//! Nights, weekends, and orchestrators that are away or replaced. `tests/http/year.py` has the long run.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use fleet_core::journal::{FileStorage, Journal};
use fleet_core::ledger::Entry;
use serde_json::{Value, json};

use super::{CARRIES, Client, delivery};
use crate::clocks::library;
use crate::effort::is_left_to_long_run;
use crate::processes::{
    Fleet, Process, err, fed, folder, free_port, out, program, three_orchestrators, until, until_ok,
};

const SHORT: &str = "timing = { lease = 2.0, keep = 1.0, remember = 5.0 }\n";

/// Three orchestrators that serve HTTP, each with a folder of its own.
struct Site {
    running: [Option<Process>; 3],
    folder: PathBuf,
    endpoints: Vec<String>,
    addresses: [String; 3],
}

impl Site {
    fn new(name: &str, more: &str) -> Self {
        let folder = folder(name);
        let (endpoints, settings) = three_orchestrators(name, &folder);
        fs::write(folder.join("site.toml"), settings + more).unwrap();
        let addresses = [(); 3].map(|()| format!("127.0.0.1:{}", free_port()));
        let mut site = Site {
            running: [None, None, None],
            folder,
            endpoints,
            addresses,
        };
        (0..3).for_each(|k| site.start(k));
        (0..3).for_each(|k| site.until_ready(k));
        site
    }

    fn command(&self, k: usize) -> Command {
        let (mut command, name) = (program("orchestrator"), format!("o{}", k + 1));
        command
            .args(["--config", "site.toml", "--id", &name, "--data", &name])
            .current_dir(&self.folder);
        command
    }

    fn start(&mut self, k: usize) {
        let mut command = self.command(k);
        command.args(["--listen", &self.endpoints[k], "--http", &self.addresses[k]]);
        let log = fs::File::create(self.folder.join(format!("o{}.err", k + 1))).unwrap();
        self.running[k] = Some(Process(
            command.stdout(Stdio::null()).stderr(log).spawn().unwrap(),
        ));
    }

    fn client(&self, k: usize) -> Client {
        Client::at(&self.addresses[k])
    }

    fn ctl(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = program("fleetctl");
        command
            .args(["--config", "site.toml", "--timeout", "60"])
            .args(arguments);
        fed(command.current_dir(&self.folder), input)
    }

    /// The status of orchestrator `k` by itself.
    fn status(&self, k: usize) -> Value {
        let all: Vec<Value> =
            serde_json::from_slice(&self.ctl(&["status", "--json"], "").stdout).unwrap_or_default();
        all.into_iter()
            .find(|one| one["orchestrator"] == format!("o{}", k + 1))
            .unwrap_or_default()
    }

    fn until_ready(&self, k: usize) {
        until("it is ready", || (self.status(k)["ready"] == true).then_some(()));
    }

    fn submit(&self, names: impl Iterator<Item = String>, x: f64) -> Output {
        let tasks = Value::from_iter(names.map(|name| json!({ "id": name, "stops": [{ "x": x, "y": 0 }] })));
        self.ctl(&["submit"], &tasks.to_string())
    }

    fn cancel(&self, names: &[String]) {
        let arguments = Vec::from_iter(["cancel"].into_iter().chain(names.iter().map(String::as_str)));
        let output = self.ctl(&arguments, "");
        assert!(output.status.success(), "{}", err(&output));
    }
}

/// All events after `cursor` up to the present end, and the cursor there.
fn read_all(client: &Client, what: &str, mut cursor: String) -> (Vec<Value>, String) {
    let mut events = Vec::new();
    loop {
        let mut page = client.get(&format!("events?{what}limit=1000&after={cursor}"));
        cursor = page["cursor"].as_str().unwrap().to_owned();
        match page["events"].as_array_mut().unwrap() {
            more if more.is_empty() => return (events, cursor),
            more => events.append(more),
        }
    }
}

#[test]
fn an_ended_task_is_forgotten_although_its_orchestrator_restarts_all_the_time() {
    if is_left_to_long_run() {
        return;
    }
    let mut fleet = Fleet::with("months-restarts", 0, SHORT);
    let submit = |fleet: &Fleet, x: u8| {
        fleet
            .ctl_with(&["submit"], &format!("id,x,y\none,{x},1\n"))
            .status
            .success()
    };
    assert!(submit(&fleet, 1) && fleet.ctl(&["cancel", "one"]).status.success() && !submit(&fleet, 2));
    let size = |fleet: &Fleet| {
        fs::metadata(fleet.folder.join("data/orchestrator-1.journal"))
            .unwrap()
            .len()
    };
    let is_forgotten = (0..30).any(|_| {
        fleet.orchestrator = None;
        fleet.start_orchestrator();
        let is_new = submit(&fleet, 2);
        // Each start works only for two marks of its journal, which is a fifth of `remember`.
        for _ in 0..2 * u8::from(!is_new) {
            let before = size(&fleet);
            until("it writes, or has forgotten", || {
                (size(&fleet) != before || submit(&fleet, 2)).then_some(())
            });
        }
        is_new
    });
    assert!(is_forgotten);

    fleet.orchestrator = None;
    let storage = FileStorage::open(fleet.folder.join("data/orchestrator-1.journal")).unwrap();
    let entries = Journal::open(storage).unwrap().1.entries;
    assert!(
        entries
            .iter()
            .any(|entry| matches!(Entry::decode(entry), Ok(Entry::Uptime(_))))
    );
    fleet.start_orchestrator();
    assert_eq!(fleet.task("one").0, "open");
}

#[test]
fn two_orchestrators_work_on_without_the_third_and_restore_it_when_it_is_back() {
    if is_left_to_long_run() {
        return;
    }
    let mut site = Site::new("months-away", &format!("max_tasks = 3\n{SHORT}"));
    let names = ["a", "b", "stays"].map(String::from);
    assert!(site.submit(names.iter().cloned(), 1.0).status.success());
    until("the first has them", || {
        (site.status(0)["tasks"]["open"] == 3).then_some(())
    });
    site.running[0] = None;
    site.cancel(&names[..2]);
    let next = || site.submit(["next".to_owned()].into_iter(), 1.0);
    assert!(out(&next()).contains("0 of 1"));
    until("there is room again", || next().status.success().then_some(()));
    assert!(out(&site.ctl(&["status"], "")).contains("o1 was away for too long"));

    site.running[1] = None;
    (0..2).for_each(|k| site.start(k));
    until_ok("the first leads again, with the tasks of the others", || {
        let status = site.status(0);
        let is_back =
            status["leads"] == true && status["left_behind"].is_null() && status["tasks"]["open"] == 2;
        is_back.then_some(()).ok_or(status)
    });
    for k in 0..3 {
        let history = site.client(k).get("history?task=a")["events"].take();
        let kinds = history
            .as_array()
            .unwrap()
            .iter()
            .map(|event| event["what"].as_str().unwrap());
        assert_eq!(
            Vec::from_iter(kinds.filter(|what| *what != "order")),
            ["submitted", "cancelled"]
        );
    }
}

#[test]
fn a_history_that_all_have_lost_is_made_again_from_the_tasks() {
    let mut site = Site::new("months-listing", "");
    let names = BTreeSet::from_iter((0..700).map(|k| format!("WMS-2027-order-{k:06}")));
    assert!(site.submit(names.iter().cloned(), 1.0).status.success());
    site.running = [None, None, None];
    for k in 0..3 {
        fs::remove_file(site.folder.join(format!("o{0}/o{0}.history", k + 1))).unwrap();
        site.start(k);
    }
    until_ok("each task has its event", || {
        let page = site.client(0).get("events?what=submitted&limit=1000");
        let events = page["events"].as_array().unwrap().iter();
        let mut tasks = Vec::from_iter(events.map(|event| event["task"].as_str().unwrap()));
        tasks.sort_unstable();
        tasks.iter().eq(&names).then_some(()).ok_or(tasks.len())
    });
}

#[test]
fn cursors_reach_into_the_encrypted_archive_and_a_replaced_orchestrator_adds_no_event() {
    const TASKS: usize = 3_000;
    if is_left_to_long_run() {
        return;
    }
    let keys = folder("months-keys").join("keys");
    assert!(
        program("fleetctl")
            .args(["keys", "new"])
            .arg(&keys)
            .output()
            .unwrap()
            .status
            .success()
    );
    let mut site = Site::new(
        "months-archive",
        &format!("key_file = {keys:?}\ntiming = {{ lease = 2.0, keep = 5.0 }}\n"),
    );
    let first = read_all(&site.client(0), "what=cancelled&", "now".into()).1;
    let names = Vec::from_iter((0..TASKS).map(|k| format!("WMS-2027-delivery-to-the-loading-ramp-{k:06}")));
    for part in names.chunks(250) {
        assert!(site.submit(part.iter().cloned(), 1.0).status.success());
        site.cancel(part);
    }
    let has_all = |client: &Client| {
        until_ok("each end is read once", || {
            let events = read_all(client, "what=cancelled&", first.clone()).0;
            let tasks = BTreeSet::from_iter(events.iter().map(|event| event["task"].as_str().unwrap()));
            (events.len() == TASKS && tasks.into_iter().eq(&names))
                .then_some(())
                .ok_or(events.len())
        });
    };
    has_all(&site.client(0));
    let files = fs::read_dir(site.folder.join("o1/o1.archive")).unwrap();
    let files = Vec::from_iter(files.map(|file| fs::read(file.unwrap().path()).unwrap()));
    assert!(
        files.len() >= 2
            && files
                .iter()
                .all(|file| !file.windows(9).any(|bytes| bytes == b"cancelled"))
    );

    until("only tombstones are left", || {
        (site.status(0)["tasks"]["cancelled"].as_u64().unwrap_or(0) == 0).then_some(())
    });
    let cursors = ["", "what=all&"].map(|what| (what, read_all(&site.client(1), what, "now".into()).1));
    site.running = [None, None, None];
    fs::remove_dir_all(site.folder.join("o3")).unwrap();
    (0..3).for_each(|k| site.start(k));
    site.until_ready(2);
    has_all(&site.client(2));
    assert!(site.submit(["last".to_owned()].into_iter(), 1.0).status.success());
    site.cancel(&["last".to_owned()]);
    for (what, cursor) in cursors {
        let events = until("the last one has ended", || {
            let events = read_all(&site.client(2), what, cursor.clone()).0;
            events
                .iter()
                .any(|event| event["what"] == "cancelled")
                .then_some(events)
        });
        assert!(
            events.iter().all(|event| event["task"] == "last"),
            "{what}: {:?}",
            events[0]
        );
    }
    let story = site.client(2).get(&format!("history?task={}", names[0]))["events"].take();
    assert_eq!(story.as_array().unwrap().len(), 4, "{story}");
}

#[test]
fn a_delivery_is_in_the_history_once_and_on_its_day_after_a_weekend() {
    let Some(library) = library() else { return };
    let mut fleet = Fleet::with("months-weekend", 1, CARRIES);
    let client = Client::of(&mut fleet, &[]);
    client.answer("PUT", "tasks/friday", &delivery());
    let cursor = client.events(String::new(), 3).1;
    let story = |client: &Client| client.get("history?task=friday")["events"].take();
    let before = until("the history has all", || {
        let story = story(&client);
        let count = |what| {
            story
                .as_array()
                .unwrap()
                .iter()
                .filter(|event| event["what"] == what)
                .count()
        };
        (count("load") == 2 && count("done") == 1).then_some(story)
    });

    (fleet.robots, fleet.orchestrator) = (Vec::new(), None);
    let mut monday = fleet.command("orchestrator");
    monday.args([
        "--id",
        "orchestrator-1",
        "--listen",
        &fleet.endpoint,
        "--http",
        client.address(),
    ]);
    monday.env("LD_PRELOAD", library).env("FAKETIME", "+3d");
    monday
        .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        .env("NO_FAKE_STAT", "1");
    fleet.orchestrator = Some(Process(monday.spawn().unwrap()));
    let client = Client::at(client.address());
    client.answer("PUT", "tasks/monday", &delivery());
    client.answer("POST", "tasks/monday/cancel", &Value::Null);
    let (events, _) = client.events(cursor, 1);
    assert!(events.iter().all(|event| event["task"] == "monday"), "{events:?}");
    assert!(events[0]["at"].as_f64() > before[0]["at"].as_f64().map(|at| at + 2.0 * 86_400.0));
    until("the history has Monday", || {
        client.get("events?what=cancelled")["events"].get(0).map(drop)
    });
    assert_eq!(story(&client), before);
}
