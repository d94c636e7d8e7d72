//! Event logs of real orchestrators: report, MCAP and replay.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::{env, fs};

use fleet_deploy::answers;
use fleet_live::report::{Fact, Report, TaskOutcome};
use serde_json::{Value, json};

use crate::processes::{Process, err, fed, folder, leave_out, out, program, three_orchestrators, until};
use crate::reports::stopped;

/// Three orchestrators and a robot.
pub(crate) struct Trio {
    pub(crate) folder: PathBuf,
    endpoints: Vec<String>,
    pub(crate) processes: Vec<Process>,
}

impl Trio {
    pub(crate) fn start(name: &str, settings: &str) -> Self {
        let folder = folder(name);
        let (endpoints, text) = three_orchestrators(name, &folder);
        fs::write(
            folder.join("fleet.toml"),
            format!("{text}robot.speed = 20.0\n{settings}"),
        )
        .unwrap();
        let mut trio = Trio {
            folder,
            endpoints,
            processes: Vec::new(),
        };
        trio.processes = (0..3).map(|k| trio.orchestrator(k)).collect();
        trio.processes
            .push(trio.spawn("robot", &["--id", "r1", "--at", "2,0"]));
        trio.until_all(|status| answers::alive(status) == 1);
        trio
    }

    fn command(&self, name: &str, arguments: &[&str]) -> Command {
        let mut command = program(name);
        command
            .current_dir(&self.folder)
            .args(["--config", "fleet.toml"])
            .args(arguments);
        command
    }

    fn spawn(&self, name: &str, arguments: &[&str]) -> Process {
        Process(
            self.command(name, arguments)
                .stderr(Stdio::piped())
                .spawn()
                .unwrap(),
        )
    }

    pub(crate) fn orchestrator(&self, k: usize) -> Process {
        self.spawn(
            "orchestrator",
            &["--id", &format!("o{}", k + 1), "--listen", &self.endpoints[k]],
        )
    }

    pub(crate) fn ctl(&self, line: &str) -> Output {
        let arguments: Vec<&str> = line.split(' ').chain(["--timeout", "30", "--json"]).collect();
        self.command("fleetctl", &arguments).output().unwrap()
    }

    pub(crate) fn until_all(&self, holds: impl Fn(&Value) -> bool) {
        until("all orchestrators agree", || {
            let all: Vec<Value> = serde_json::from_slice(&self.ctl("status").stdout).ok()?;
            (all.len() == self.processes.len() - 1 && all.iter().all(&holds)).then_some(())
        });
    }

    pub(crate) fn submit(&self, id: &str, needs: &[&str]) {
        let task = json!({ "id": id, "needs": needs, "stops": [{ "x": -3, "y": -1, "service": 0.5 }] });
        let output = fed(
            &mut self.command("fleetctl", &["submit", "--timeout", "60"]),
            &task.to_string(),
        );
        assert!(output.status.success(), "{}", err(&output));
    }

    pub(crate) fn stop(&mut self) {
        self.processes.drain(..).rev().for_each(stopped);
    }
}

#[track_caller]
fn lines(output: &Output) -> Vec<Value> {
    assert!(output.status.success(), "{}", err(output));
    out(output)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

fn awards(output: &Output) -> Vec<Value> {
    let awards = lines(output).into_iter().filter(|line| line["bids"].is_array());
    awards
        .map(|line| json!([line["task"], line["robot"], line["opened"], line["bids"]]))
        .collect()
}

#[test]
fn a_fleet_that_lost_its_leader_is_replayed_reported_and_exported() {
    let map = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fleet-core/maps/tests/data/hall.yaml");
    let mut trio = Trio::start("events", &format!("map = {map:?}\nevents.record = true\n"));
    trio.submit("a", &[]);
    trio.submit("b", &["fly"]);
    trio.until_all(|status| status["tasks"]["done"] == 1);
    for order in ["pause b", "resume b", "halt r1", "resume --robot r1", "cancel b"] {
        let output = trio.ctl(order);
        assert!(output.status.success(), "{order}: {}", err(&output));
    }
    until("the log of a running leader has it all", || {
        out(&trio.ctl("events data/o1.events"))
            .contains("cancelled")
            .then_some(())
    });
    drop(trio.processes.remove(0));
    trio.submit("c", &[]);
    trio.until_all(|status| status["tasks"]["done"] == 2);
    trio.processes.insert(0, trio.orchestrator(0));
    trio.until_all(|status| status["tasks"]["done"] == 2);
    trio.stop();

    let endings: Value = lines(&trio.ctl("replay"))
        .iter()
        .map(|run| run["ending"].clone())
        .collect();
    assert_eq!(endings, json!(["open", "stopped", "stopped", "stopped"]));
    let logged = awards(&trio.ctl("events"));
    assert!(logged.len() >= 2);
    assert_eq!(awards(&trio.ctl("replay --awards")), logged);
    check_report(&trio);
    check_mcap(&trio);
    check_mistakes(&trio);
}

fn check_report(trio: &Trio) {
    let report: Report = serde_json::from_value(report_in(&trio.folder)).unwrap();
    let outcomes: Vec<_> = report
        .tasks
        .iter()
        .map(|task| (&*task.name, task.outcome, !task.auctions.is_empty()))
        .collect();
    assert_eq!(
        outcomes,
        [
            ("a", TaskOutcome::Done, true),
            ("b", TaskOutcome::Cancelled, false),
            ("c", TaskOutcome::Done, true)
        ]
    );
    assert_eq!(
        report.tasks[2]
            .log
            .iter()
            .filter(|line| line.text == "Done.")
            .count(),
        1
    );
    assert!(report.map.is_some() && report.events.iter().any(|event| event.text == "o2: o2 leads"));
    assert_eq!(report.robots[0].keyframes.last().unwrap()[1..], [-3.0, -1.0]);
    assert_eq!(report.tasks[2].stops, [[-3.0, -1.0]]);
    assert_eq!([report.bounds.min_x, report.bounds.min_y], [-7.0, -5.0]);
}

fn check_mcap(trio: &Trio) {
    let written = lines(&trio.ctl("events --mcap day.mcap"));
    let python = || Command::new(env::var("FLEET_PYTHON").unwrap_or_else(|_| "python3".into()));
    if !python()
        .args(["-c", "import mcap, jsonschema"])
        .output()
        .is_ok_and(|output| output.status.success())
    {
        return leave_out(
            "FLEET_REQUIRE_PYPI",
            "reading MCAP: pip install -r fleet-zenoh/programs/tests/events/requirements.txt",
        );
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/events/read_mcap.py");
    let messages = lines(
        &python()
            .arg(script)
            .arg(trio.folder.join("day.mcap"))
            .output()
            .unwrap(),
    );
    assert_eq!(
        written[0]["events"],
        messages
            .iter()
            .filter(|message| message["body"]["what"].is_string())
            .count()
    );
    let pose = messages
        .iter()
        .rfind(|message| message["topic"] == "/robots/r1/pose")
        .unwrap();
    assert_eq!(pose["schema"], "foxglove.PoseInFrame");
    assert_eq!(
        pose["body"]["pose"]["position"],
        json!({ "x": -3.0, "y": -1.0, "z": 0.0 })
    );
    assert_eq!(
        pose["body"]["timestamp"]["sec"],
        pose["time"].as_u64().unwrap() / 1_000_000_000
    );
}

fn check_mistakes(trio: &Trio) {
    for kind in ["replay", "jsonl"] {
        let file = trio.folder.join(format!("data/o2.events/000001-000001.{kind}"));
        let mut bytes = fs::read(&file).unwrap();
        *bytes.iter_mut().nth_back(500).unwrap() ^= 1;
        fs::write(file, bytes).unwrap();
    }
    for (line, code, text) in [
        ("replay", 1, "o2.events/000001-000001.replay: damaged"),
        ("report --out rest.html", 1, "o2.events/000001-000001.jsonl:"),
        ("replay --run 9", 2, "no such recording"),
        ("report .", 2, "--events"),
        ("report data/o1.audit.jsonl", 2, "is no event"),
        (
            "report data/o1.events --until 2001-01-01T00:00",
            2,
            "no events in this period",
        ),
        ("events --from yesterday", 2, "--from"),
    ] {
        let output = trio.ctl(line);
        assert!(
            output.status.code() == Some(code) && err(&output).contains(text),
            "{line}: {}",
            err(&output)
        );
    }
    assert!(trio.folder.join("rest.html").exists());
}

/// The data of the report that `fleetctl` makes of the logs in the data folder below `folder`.
fn report_in(folder: &Path) -> Value {
    let mut command = program("fleetctl");
    lines(
        &command
            .current_dir(folder)
            .args(["report", "data", "--json"])
            .output()
            .unwrap(),
    );
    let page = fs::read_to_string(folder.join("fleet-report.html")).unwrap();
    let data = page.split_once("id=\"data\">").unwrap().1;
    serde_json::from_str(data.split_once("</script>").unwrap().0).unwrap()
}

/// Checks the logs of `demo --update`.
pub(crate) fn check_health_and_rollouts(folder: &Path) {
    let report: Report = serde_json::from_value(report_in(folder)).unwrap();
    let texts: Vec<_> = report.events.iter().map(|event| &event.text).collect();
    for part in [
        "self-test is ERROR",
        "Rollout of 2.0: running",
        "to 2.0: failed",
        "to 2.1: updated",
    ] {
        assert!(texts.iter().any(|text| text.contains(part)), "{part}: {texts:#?}");
    }
    let rollouts = report
        .summary
        .iter()
        .find(|group| group.title == "Rollouts")
        .unwrap();
    assert_eq!(
        rollouts.rows,
        [Fact::new("2.0", "rolled back"), Fact::new("2.1", "completed")]
    );
}

/// Checks that the robot has waited for the bay while a forklift held it, across a change of the leader.
pub(crate) fn check_queues(trio: &mut Trio) {
    trio.stop();
    let resources = report_in(&trio.folder)["resources"].take();
    assert_eq!(resources["all"][0]["areas"], json!([[10, -2, 14, 2]]));
    let first = |robot: Value| {
        let mut requests = answers::items(&resources["requests"]);
        requests
            .find(|it| it["robot"] == robot && it["wanted"][0] == "bay")
            .unwrap()
    };
    let (forklift, robot) = (first("forklift".into()), first(0.into()));
    let time = |value: &Value| value.as_f64().unwrap();
    let hold = time(&forklift["asked"])..time(&forklift["ended"]);
    assert!(
        forklift["granted"].is_number() && hold.contains(&time(&robot["asked"])),
        "{resources}"
    );
}
