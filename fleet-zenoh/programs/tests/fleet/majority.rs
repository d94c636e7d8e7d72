//! What people are told when nobody can do what they want.

use std::fs;
use std::process::{Command, Output, Stdio};

use fleet_deploy::answers;

use crate::processes::{
    Fleet, Process, err, fed, folder, free_port, out, program, three_orchestrators, until, until_ok,
};

/// Three orchestrators of which one is up, with `more` at the end of its settings file.
fn one_of_three(name: &str, more: &str) -> (std::path::PathBuf, Process) {
    let folder = folder(name);
    let (endpoints, text) = three_orchestrators(name, &folder);
    let file = folder.join("fleet.toml");
    fs::write(&file, text + more).unwrap();
    let mut first = program("orchestrator");
    let first = first
        .args(["--id", "o1", "--listen", &endpoints[0], "--config"])
        .arg(&file);
    let first = first.stdin(Stdio::null()).stderr(Stdio::null()).spawn();
    (file, Process(first.unwrap()))
}

/// The same of a site that has worked, and whose other two orchestrators have died since.
fn last_of_three(name: &str) -> (std::path::PathBuf, Process) {
    let (file, first) = one_of_three(name, "timing.lease = 3.0\n");
    let settings = fleet_deploy::setup::Settings::parse(&fs::read_to_string(&file).unwrap()).unwrap();
    let others = [1, 2].map(|k| {
        let mut other = program("orchestrator");
        other.args([
            "--id",
            &format!("o{}", k + 1),
            "--listen",
            &settings.link.connect[k],
            "--config",
        ]);
        Process(
            other
                .arg(&file)
                .stdin(Stdio::null())
                .stderr(Stdio::null())
                .spawn()
                .unwrap(),
        )
    });
    let until_first = |what: &str, fits: fn(&serde_json::Value) -> bool| {
        until(what, || {
            let printed = ctl(&file, &["status", "--json"]).output().unwrap().stdout;
            let all: Vec<serde_json::Value> = serde_json::from_slice(&printed).ok()?;
            all.iter()
                .any(|one| one["orchestrator"] == "o1" && fits(one))
                .then_some(())
        });
    };
    until_first("the site has begun", |status| status["ready"] == true);
    drop(others);
    until_first("the others are missed", |status| {
        status["silent_orchestrators"].as_array().map(Vec::len) == Some(2)
    });
    (file, first)
}

fn ctl(file: &std::path::Path, arguments: &[&str]) -> Command {
    let mut command = program("fleetctl");
    command.arg("--config").arg(file).args(arguments);
    command
}

/// What `fleetctl` does once it gets an answer. On a busy machine its short time-out can end before the first one.
#[track_caller]
fn answered(mut ask: impl FnMut() -> Output) -> Output {
    until("it is answered", || {
        Some(ask()).filter(|output| output.status.code() != Some(3))
    })
}

#[test]
fn without_a_majority_the_silent_orchestrators_are_named_and_a_retry_makes_no_new_tasks() {
    let (file, _first) = last_of_three("majority");
    until("it answers", || {
        let output = ctl(&file, &["status"]).output().unwrap();
        output.status.success().then_some(())
    });
    let tasks = r#"{"stops": [{"x": 1, "y": 1}]} {"stops": [{"x": 2, "y": 1}]}"#;
    let output = fed(&mut ctl(&file, &["submit"]), tasks);
    let said = err(&output);
    assert_eq!(output.status.code(), Some(4), "{said}");
    assert!(
        said.contains("no majority of the orchestrators yet: o2, o3 cannot be reached"),
        "{said}"
    );
    let id = said.split("--retry ").nth(1).unwrap().lines().next().unwrap();
    let output = answered(|| {
        fed(
            &mut ctl(&file, &["submit", "--timeout", "1", "--retry", id]),
            tasks,
        )
    });
    assert_eq!(output.status.code(), Some(4), "{}", err(&output));
    let output = ctl(&file, &["list", "--json"]).output().unwrap();
    let list: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let waits: Vec<&str> = answers::items(&list)
        .filter_map(|task| task["waits"].as_str())
        .collect();
    assert_eq!(waits, ["there is no majority: silent are o2, o3"; 2], "{list}");
}

#[test]
fn the_status_has_a_row_for_each_silent_orchestrator() {
    let (file, _first) = last_of_three("silent-rows");
    until_ok("o2 and o3 are silent", || {
        let printed = out(&ctl(&file, &["status"]).output().unwrap());
        let words = printed.split_whitespace().collect::<Vec<_>>().join(" ");
        words
            .contains(" 1 o2 silent - o3 silent - ROBOT")
            .then_some(())
            .ok_or(printed)
    });
}

#[test]
fn of_three_tasks_with_one_id_one_is_accepted_when_all_orchestrators_are_back() {
    let folder = folder("same-id");
    let (endpoints, text) = three_orchestrators("same-id", &folder);
    let file = folder.join("fleet.toml");
    fs::write(&file, text + "timing = { lease = 3.0, heartbeat = 0.5 }").unwrap();
    let start = |k: usize| {
        let mut command = program("orchestrator");
        command.args(["--id", &format!("o{}", k + 1), "--listen", &endpoints[k]]);
        command.arg("--config").arg(&file);
        Process(
            command
                .stdin(Stdio::null())
                .stderr(Stdio::null())
                .spawn()
                .unwrap(),
        )
    };
    let submit = |k: usize, timeout: &str| {
        fed(
            &mut ctl(&file, &["submit", "--timeout", timeout]),
            &format!("id,x,y\nleak,1.0{k},0\n"),
        )
    };
    let list = || out(&ctl(&file, &["list", "--json"]).output().unwrap());
    let (all, mut starting) = ([0, 1, 2].map(start), vec!["o1", "o2", "o3"]);
    let first = fed(
        &mut ctl(&file, &["submit", "--timeout", "60"]),
        "id,x,y\nfirst,1,0\n",
    );
    assert!(first.status.success(), "{}", err(&first));
    until("all take part", || {
        let status = ctl(&file, &["status", "--json"]).output().unwrap();
        let status: Vec<serde_json::Value> = serde_json::from_slice(&status.stdout).ok()?;
        for one in status
            .iter()
            .filter(|one| one["ready"] == true && one["tasks"]["open"] == 1)
        {
            starting.retain(|name| one["orchestrator"] != *name);
        }
        starting.is_empty().then_some(())
    });
    drop(all);
    for k in 0..3 {
        let _alone = start(k);
        until("it has its task", || {
            assert!(!submit(k, "1").status.success());
            list().contains("leak").then_some(())
        });
    }
    let _majority = [start(0), start(1)];
    until_ok("the reason names the conflict", || {
        let (list, reason) = (
            list(),
            "different tasks were submitted under this id: the choice waits for o3,",
        );
        list.contains(reason).then_some(()).ok_or(list)
    });
    let undecided = answered(|| submit(2, "1"));
    assert_eq!(undecided.status.code(), Some(4), "{}", err(&undecided));

    let _third = start(2);
    let mut codes = [0, 1, 2].map(|k| submit(k, "60").status.code());
    codes.sort_unstable();
    assert_eq!(codes, [Some(0), Some(1), Some(1)]);
}

#[test]
fn an_orchestrator_with_an_empty_disk_neither_leads_nor_says_that_all_is_done() {
    // It waits this long for the others before it joins.
    let (file, _first) = one_of_three("empty-disk", "timing = { suspicion = 600, lease = 900 }");
    let status = until("it answers", || {
        let output = ctl(&file, &["status"]).output().unwrap();
        output.status.success().then(|| out(&output))
    });
    assert!(status.contains("not ready"), "{status}");
    let mut watch = ctl(&file, &["watch", "--until-done", "--timeout", "3"]);
    let output = answered(|| watch.output().unwrap());
    assert_eq!(output.status.code(), Some(4), "{}", err(&output));
}

#[test]
fn who_names_another_fleet_is_told_which_there_are() {
    let fleet = Fleet::new("right", 0);
    let mut command = program("fleetctl");
    command.args([
        "status",
        "--timeout",
        "2",
        "--fleet",
        "left",
        "--connect",
        &fleet.endpoint,
    ]);
    // On a busy machine the short time-out can end before there is a link.
    until_ok("the other fleet is named", || {
        let output = command.output().unwrap();
        let said = err(&output);
        let is_named = said.contains("wrong fleet: ") && said.contains("right");
        (is_named && output.status.code() == Some(3))
            .then_some(())
            .ok_or(said)
    });
}

#[test]
fn a_task_may_come_after_one_that_was_submitted_earlier() {
    let fleet = Fleet::new("after", 1);
    let first = r#"{"id": "shelf-6", "stops": [{"x": 1, "y": 1, "service": 1}]}"#;
    assert!(fleet.ctl_with(&["submit"], first).status.success());
    // The task that the manual shows.
    let manual = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/src/interfaces.md");
    let text = fs::read_to_string(manual).unwrap();
    let example = text
        .split("```json\n")
        .nth(1)
        .unwrap()
        .split("```")
        .next()
        .unwrap();
    let output = fleet.ctl_with(&["submit"], example);
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    let output = fleet.ctl_with(
        &["submit"],
        r#"{"id": "x", "stops": [{"x": 1, "y": 1}], "after": ["nobody"]}"#,
    );
    assert_eq!(output.status.code(), Some(1), "{}", err(&output));

    // What has ended is not accepted once more.
    until("it is done", || (fleet.task("shelf-6").0 == "done").then_some(()));
    let output = fleet.ctl_with(&["submit"], first);
    assert!(
        output.status.success() && out(&output).contains("shelf-6 was done before"),
        "{}",
        out(&output)
    );
    assert!(fleet.ctl(&["cancel", "shelf-7"]).status.success());
    let output = fleet.ctl_with(&["submit"], example);
    assert!(
        output.status.code() == Some(1) && err(&output).contains("shelf-7: id: this task was cancelled"),
        "{}",
        err(&output)
    );
    // Who can do nothing about it is told why.
    let output = fleet.ctl_with(
        &["submit"],
        r#"{"id": "heavy", "stops": [{"x": 1, "y": 1}], "needs": ["lift"]}"#,
    );
    assert!(output.status.success(), "{}", err(&output));
    until("that is said", || {
        let text = out(&fleet.ctl(&["explain", "heavy"]));
        text.contains("no robot takes it: robot-1: cannot lift")
            .then_some(())
    });
}

#[test]
fn orchestrators_go_by_as_many_routers_as_they_are() {
    let folder = folder("routers");
    let endpoint = format!("tcp/127.0.0.1:{}", free_port());
    let file = folder.join("fleet.toml");
    let text = format!(
        "fleet = 'routers'\nlink = {{ mode = 'client', connect = [{endpoint:?}] }}\ndata = {:?}\n",
        folder.join("data")
    );
    fs::write(&file, text).unwrap();
    let mut router = program("router");
    let _router = Process(
        router
            .args(["--fleet", "routers", "--listen", &endpoint])
            .spawn()
            .unwrap(),
    );
    let mut orchestrator = program("orchestrator");
    orchestrator
        .args(["--id", "orchestrator-1", "--config"])
        .arg(&file);
    let _orchestrator = Process(orchestrator.spawn().unwrap());
    until("it answers", || {
        let output = ctl(&file, &["status"]).output().unwrap();
        output.status.success().then_some(())
    });
}
