//! Actions at stops: from a task file to the robot's body, and the results back.

use std::fs;
use std::io::{BufRead, BufReader};

use fleet_deploy::log;
use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, out, until};

const ORDER: &str = "WMS-2026-12-26-000417";
const TABLE: &str = "id,x,y,action,parameters,to_x,to_y,to_action\n\
    WMS-2026-12-26-000417,1,0,pick,item=box-7; force=2.5,2,0,inspect\n";

/// Starts `robot-K` far from the tasks, with these actions.
fn start_robot(fleet: &Fleet, k: usize, actions: &str) -> Process {
    let mut command = fleet.command("robot");
    command.args([
        "--id",
        &format!("robot-{k}"),
        "--at",
        "40,0",
        "--actions",
        actions,
    ]);
    Process(command.arg("--log").arg(fleet.log(k)).spawn().unwrap())
}

fn submit(fleet: &Fleet, table: &str) {
    let output = fleet.ctl_with(&["submit", "-"], table);
    assert!(output.status.success(), "{}", err(&output));
}

fn restart_orchestrator(fleet: &mut Fleet) {
    fleet.orchestrator = None;
    fleet.start_orchestrator();
}

fn results() -> Value {
    json!([
        { "stop": 0, "text": "simulated pick force=2.5; item=box-7" },
        { "stop": 1, "text": "simulated inspect" },
    ])
}

#[test]
fn only_a_robot_with_all_actions_does_them_and_actions_and_results_outlast_the_orchestrator() {
    let mut fleet = Fleet::new("actions", 1);
    let _picker = start_robot(&fleet, 2, "pick");
    until("both are there", || (fleet.alive() == 2).then_some(()));
    submit(&fleet, TABLE);
    until("it says why it waits", || {
        out(&fleet.ctl(&["explain", ORDER]))
            .contains("the action inspect")
            .then_some(())
    });
    restart_orchestrator(&mut fleet);

    let mut watch = fleet.command("fleetctl");
    let mut watch = Process(
        watch
            .args(["--json", "--timeout", "60", "watch"])
            .spawn()
            .unwrap(),
    );
    let mut news = BufReader::new(watch.0.stdout.take().unwrap()).lines();
    news.next().expect("the state, once it listens").unwrap();
    let _able = start_robot(&fleet, 3, "pick,inspect");
    let mut news = news.filter_map(|line| serde_json::from_str::<Value>(&line.unwrap()).ok());
    let done = news.find(|news| news["what"] == "done").expect("news of the end");
    assert_eq!(
        (&done["robot"], &done["results"]),
        (&json!("robot-3"), &results())
    );

    restart_orchestrator(&mut fleet);
    let listed = fleet.json(&["list"]);
    assert_eq!(listed[0]["results"], results());
    assert_eq!(
        listed[0]["stops"][0]["parameters"],
        json!({ "item": "box-7", "force": 2.5 })
    );
    let explained = out(&fleet.ctl(&["explain", ORDER]));
    for line in [
        "stop 1: pick force=2.5; item=box-7",
        "result of stop 2: simulated inspect",
    ] {
        assert!(explained.lines().any(|other| other == line), "{explained}");
    }
    submit(&fleet, &listed.to_string());
    assert!(
        !fleet
            .ctl_with(&["submit", "-"], &TABLE.replace("box-7", "box-8"))
            .status
            .success()
    );

    let lines = until("the robot has logged the end", || {
        let text = fs::read_to_string(fleet.log(3))
            .ok()
            .filter(|text| text.contains("\"end\""))?;
        text.lines()
            .map(|line| serde_json::from_str(line).ok())
            .collect::<Option<Vec<Value>>>()
    });
    let kinds: Vec<&str> = lines.iter().filter_map(|line| line["what"].as_str()).collect();
    assert_eq!(kinds.join(" "), "up start begin action result action result end");
    assert_eq!(
        (&lines[3]["action"], &lines[3]["parameters"]["item"]),
        (&json!("pick"), &json!("box-7"))
    );
    let verdict = log::judge(&log::read(&[fleet.log(3)]).unwrap());
    assert_eq!(Vec::from_iter(verdict.finished.into_values()), [1]);
}

#[test]
fn the_tasks_of_a_round_have_the_actions_of_its_file() {
    let file = crate::processes::folder("actions-round-file").join("patrol.csv");
    fs::write(&file, "id,x,y,action,parameters\ngauge,1,0,inspect,meter=3\n").unwrap();
    let round = format!(
        "zone = 'UTC'\nrobot.actions = ['inspect']\n[[round]]\nname = 'patrol'\nwhen = '*/3 * * * * *'\ntasks = {file:?}\n"
    );
    let fleet = Fleet::with("actions-round", 1, &round);
    let done = until("a round is done", || {
        fleet.json(&["list", "--phase", "done"]).get(0).cloned()
    });
    assert_eq!(done["results"][0]["text"], "simulated inspect meter=3");
}
