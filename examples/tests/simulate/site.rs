//! `simulate` on the files of a site.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::program::{Ended, folder, run};

/// The command of the manual.
const DEPOT: &str = "orchestrator.toml --tasks tasks.csv --robot forklift.toml cart.toml --robots 4";

fn repository() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()
}

/// A copy of the depot of the manual.
fn depot(test: &str) -> PathBuf {
    let folder = folder(&format!("site-{test}"));
    for entry in fs::read_dir(repository().join("examples/scenarios/depot")).unwrap() {
        let entry = entry.unwrap();
        fs::copy(entry.path(), folder.join(entry.file_name())).unwrap();
    }
    folder
}

fn change(folder: &Path, file: &str, old: &str, new: &str) {
    let text = fs::read_to_string(folder.join(file)).unwrap();
    assert!(text.contains(old), "{file} has no {old}");
    fs::write(folder.join(file), text.replacen(old, new, 1)).unwrap();
}

fn simulate(folder: &Path, arguments: &str) -> Ended {
    let arguments: Vec<&str> = arguments.split(' ').chain(["--json"]).collect();
    run("simulate", folder, &arguments)
}

/// The summary, without what differs from run to run, and the data of the report.
fn results(folder: &Path, arguments: &str) -> (Value, Value) {
    let ended = simulate(folder, arguments);
    assert_eq!(ended.code, Some(0), "{arguments}: {}", ended.err);
    let mut summary: Value = serde_json::from_str(&ended.out).unwrap();
    (summary["wall"], summary["compute"]) = (Value::Null, Value::Null);
    let page = fs::read_to_string(folder.join("fleet-report.html")).unwrap();
    let data = page.split("type=\"application/json\"").nth(1).unwrap();
    let data = data.split_once('>').unwrap().1.split("</script").next().unwrap();
    (summary, serde_json::from_str(data).unwrap())
}

fn named<'a>(report: &'a Value, list: &str, name: &str) -> &'a Value {
    let found = report[list]
        .as_array()
        .unwrap()
        .iter()
        .find(|item| item["name"] == name);
    found.unwrap_or_else(|| panic!("the report has no {name}"))
}

#[test]
fn the_depot_of_the_manual_runs_as_it_is() {
    let manual = fs::read_to_string(repository().join("docs/src/simulator.md")).unwrap();
    assert!(manual.contains(&format!("simulate {DEPOT}\n")));
    let folder = depot("manual");
    for file in ["orchestrator.toml", "tasks.csv", "forklift.toml"] {
        assert!(
            manual.contains(&fs::read_to_string(folder.join(file)).unwrap()),
            "{file}"
        );
    }
    let (summary, report) = results(&folder, &format!("{DEPOT} --events log"));
    assert_eq!(
        (&summary["scenario"], &summary["robots"]),
        (&"depot".into(), &4.into())
    );
    assert_eq!(
        summary["tasks"]["done"],
        3 + 6,
        "the list, and a round every ten minutes"
    );
    assert_eq!(summary["broken"], Value::Null);
    assert_eq!(summary["resources"][0]["name"], "door");
    assert!(summary["resources"][0]["grants"].as_u64() >= Some(3), "{summary}");
    assert_eq!(report["chargers"], serde_json::json!([[1.5, 1.5]]));

    let [first, second, count] = ["pallet-1", "pallet-2", "count"].map(|name| named(&report, "tasks", name));
    let seconds = |task: &Value, key: &str| task[key].as_f64().unwrap();
    assert_eq!(
        [seconds(second, "release"), seconds(second, "due")],
        [300.0, 900.0]
    );
    assert_eq!(second["stops"], serde_json::json!([[1.5, 3.5], [18.5, 1.5]]));
    let forklift = &report["robots"][first["robot"].as_u64().unwrap() as usize];
    assert_eq!(forklift["name"], "forklift");
    // 19 m at 0.8 m/s, and 20 s of work.
    assert!(seconds(first, "finished") > 43.0, "{first}");
    assert!(seconds(count, "finished") >= seconds(first, "finished") + 30.0);
    assert_eq!(
        named(&report, "robots", "robot-3")["abilities"],
        serde_json::json!([])
    );

    let log = fs::read_to_string(folder.join("log/000001-000001.jsonl")).unwrap();
    assert!(log.lines().next().unwrap().contains("\"north\""), "{log:.300}");
    assert_eq!(results(&folder, DEPOT).0, summary);
}

#[test]
fn rounds_follow_the_calendar_of_the_site() {
    let folder = depot("rounds");
    let (summary, report) = results(
        &folder,
        "orchestrator.toml --robots 1 --start 2026-07-01T21:35 --duration 7200",
    );
    assert_eq!(summary["tasks"]["total"], 2, "at 21:40 and 21:50");
    assert_eq!(
        named(&report, "tasks", "patrol.20260701T195000Z.look")["submitted"],
        900.0
    );
}

#[test]
fn the_choices_and_timings_are_those_of_the_site() {
    let folder = depot("choices");
    let arguments = "orchestrator.toml --robots 2 --start 2026-07-01T06:00 --duration 300";
    let sent = |summary: &Value| summary["messages"]["sent"].as_f64().unwrap();
    let usual = results(&folder, arguments).0;
    change(
        &folder,
        "orchestrator.toml",
        "zone",
        "timing.heartbeat = 0.1\nzone",
    );
    assert!(sent(&results(&folder, arguments).0) > 2.0 * sent(&usual));
    let choices = "strategy = 'hybrid'\nalgorithm = 'auction-regret'\npriority = 'slack'\nzone";
    change(&folder, "orchestrator.toml", "zone", choices);
    let chosen = |arguments: &str| {
        let summary = results(&folder, arguments).0;
        ["strategy", "algorithm", "priority"].map(|key| summary["settings"][key].clone())
    };
    assert_eq!(chosen(arguments), ["hybrid", "auction-regret", "slack"]);
    assert_eq!(
        chosen(&format!("{arguments} --strategy centralized"))[0],
        "centralized"
    );
}

#[test]
fn a_map_with_another_origin_gives_the_same_run() {
    let moved_by = |shift: i32| {
        let folder = folder(&format!("site-origin{shift}"));
        let x = |x: i32| f64::from(x + shift) + 0.5;
        let pixels = "P2 20 8 255 ".to_owned() + &"254 ".repeat(160);
        let map = format!(
            "image: hall.pgm\nresolution: 1.0\norigin: [{shift}, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n"
        );
        let settings = format!(
            "chargers = [[{}, 2]]\nresources = [{{ name = 'door', kind = 'door', regions = [[{}, 0, {}, 8]] }}]\nrobot = {{ id = 'cart', at = [{}, 4.5] }}",
            x(3),
            x(9),
            x(11),
            x(2)
        );
        let tasks = format!("x,y\n{},4.5\n", x(17));
        for (name, text) in [
            ("hall.pgm", pixels),
            ("hall.yaml", map),
            ("site.toml", settings),
            ("tasks.csv", tasks),
        ] {
            fs::write(folder.join(name), text).unwrap();
        }
        let [on_map, open] = [" --map hall.yaml", ""]
            .map(|map| results(&folder, &format!("site.toml --tasks tasks.csv{map}")));
        for (summary, report) in [&on_map, &open] {
            assert_eq!(
                (&summary["robots"], &summary["resources"][0]["grants"]),
                (&1.into(), &1.into())
            );
            assert!(
                (summary["travel"].as_f64().unwrap() - 15.0).abs() < 1.0,
                "{summary}"
            );
            assert_eq!(named(report, "tasks", "line-2")["outcome"], "done");
            // The report has the coordinates of the site.
            assert_eq!(named(report, "tasks", "line-2")["stops"][0][0], x(17));
            assert_eq!(report["robots"][0]["keyframes"][0][1], x(2));
            assert_eq!(report["chargers"][0][0], x(3));
            assert_eq!(report["resources"]["all"][0]["areas"][0][2], x(11));
        }
        // The picture of a map has a border of 2 m.
        assert_eq!(on_map.1["bounds"]["min_x"], shift - 2);
        on_map.0
    };
    assert_eq!(moved_by(-64), moved_by(0));
}

#[test]
fn the_report_names_the_robot_that_a_task_is_only_for() {
    let folder = depot("only-for");
    let task = r#"{"id": "t", "robot": "forklift", "stops": [{"site": "dock"}]}"#;
    fs::write(folder.join("tasks.csv"), task).unwrap();
    fs::rename(folder.join("tasks.csv"), folder.join("tasks.json")).unwrap();
    let report = results(&folder, &DEPOT.replace("tasks.csv", "tasks.json"))
        .1
        .to_string();
    assert!(report.contains("the task is only for forklift"), "{report}");
}

#[test]
fn a_battery_charges_as_fast_as_its_robot_says() {
    let done_at = |charging_time: u32| {
        let folder = folder("site-battery");
        let battery =
            "{ capacity = 1000.0, level = 0.15, reserve = 0.1, per_metre = 10.0, per_second = 0.0 }";
        let settings = format!(
            "chargers = [[1, 0]]\n[robot]\nid = 'cart'\nat = [0, 0]\nbattery = {battery}\ncharging_time = {charging_time}"
        );
        fs::write(folder.join("site.toml"), settings).unwrap();
        fs::write(folder.join("tasks.json"), r#"{ "stops": [{ "x": 30, "y": 0 }] }"#).unwrap();
        results(&folder, "site.toml --tasks tasks.json").0["makespan"]
            .as_f64()
            .unwrap()
    };
    assert!(done_at(400) > done_at(100) + 100.0);
}

#[test]
fn the_settings_that_come_with_the_programs_run() {
    let folder = folder("site-shipped");
    fs::write(folder.join("tasks.csv"), "id,x,y\na,3,4\nb,-2,8\n").unwrap();
    let mut sites = 0;
    for entry in fs::read_dir(repository().join("fleet-zenoh/programs/configs")).unwrap() {
        for file in fs::read_dir(entry.unwrap().path()).unwrap() {
            let path = file.unwrap().path();
            let name = path
                .file_name()
                .unwrap()
                .to_str()
                .unwrap()
                .replace("robot-1", "robot");
            fs::copy(&path, folder.join(name)).unwrap();
        }
        let summary = results(&folder, "orchestrator.toml --tasks tasks.csv --robot robot.toml").0;
        assert_eq!(summary["tasks"]["done"], 2, "{summary}");
        match summary["scenario"].as_str().unwrap() {
            "single" => assert_eq!(summary["robots"], 1),
            "cloud" => assert_eq!(summary["settings"]["loss"], 0.1),
            "sites" => assert_eq!(summary["settings"]["strategy"], "hybrid"),
            _ => assert_eq!(summary["robots"], 20),
        }
        sites += 1;
    }
    assert!(sites >= 6);
    let drawn = results(&folder, "orchestrator.toml --tasks 3 --robots 2").0;
    assert_eq!(
        (&drawn["tasks"]["done"], &drawn["robots"]),
        (&3.into(), &2.into())
    );
}

#[test]
fn a_mistake_in_a_file_is_named_with_its_line() {
    for (file, old, new, says) in [
        ("tasks.csv", "shelf-2", "shelf-3", "tasks.csv:3: to_site: "),
        ("tasks.csv", "06:05", "five past", "tasks.csv:3: release: "),
        (
            "tasks.csv",
            ",pallet-1",
            ",pallet-9",
            "tasks.csv:4: after: there is no task 'pallet-9'",
        ),
        (
            "tasks.csv",
            "300,lift",
            "300,crane",
            "tasks.csv:2: needs: no robot has the ability \"crane\": give",
        ),
        ("tasks.csv", "250", "2500", "tasks.csv:3: load: "),
        (
            "tasks.csv",
            ",after",
            ",robot",
            "tasks.csv:4: robot: there is no robot 'pallet-1'",
        ),
        (
            "tasks.csv",
            "id,site,to_site",
            "id,x,y",
            "\ntasks.csv:4: x: must be a number",
        ),
        (
            "patrol.csv",
            "shelf-2",
            "roof",
            "round[0].tasks: patrol.csv: line 2: site: ",
        ),
        (
            "orchestrator.toml",
            "chargers",
            "charger",
            "unknown field `charger`",
        ),
        (
            "orchestrator.toml",
            "[1.5, 1.5]",
            "[10.5, 1.5]",
            "orchestrator.toml:5:13: chargers[0]: ",
        ),
        (
            "orchestrator.toml",
            "floor.toml",
            "flor.toml",
            "orchestrator.toml:4:7: map: ",
        ),
        (
            "orchestrator.toml",
            "Berlin",
            "Berln",
            "orchestrator.toml:3:8: zone: ",
        ),
        ("orchestrator.toml", "\"depot\"", "depot", "line 1"),
        (
            "forklift.toml",
            "\"dock\"",
            "\"duck\"",
            "forklift.toml:5:8: robot.site: ",
        ),
        (
            "forklift.toml",
            "site = \"dock\"",
            "at = [10.5, 1.5]",
            "the place of forklift is on an obstacle",
        ),
        ("forklift.toml", "0.8", "-1", "forklift.toml:6:9: robot.speed: "),
        (
            "forklift.toml",
            "\"forklift\"",
            "\"west\"",
            "robot.id: another robot or an orchestrator",
        ),
        (
            "cart.toml",
            "speed",
            "id = 'forklift'\nspeed",
            "cart.toml:4:6: robot.id: another robot",
        ),
        (
            "cart.toml",
            "depot",
            "yard",
            "cart.toml:1:9: fleet: is 'yard', but 'depot' in orchestrator.toml",
        ),
    ] {
        let folder = depot("mistakes");
        change(&folder, file, old, new);
        let ended = simulate(&folder, DEPOT);
        assert!(
            ended.code == Some(1) && ended.err.contains(says),
            "{new}: {ended:?}"
        );
    }
}

#[test]
fn a_mistake_on_the_command_line_says_what_to_do() {
    let folder = depot("flags");
    fs::write(folder.join("empty.csv"), "id,x,y\n").unwrap();
    for (arguments, code, says) in [
        ("orchestrator.toml --tasks task.csv", 2, "there is no such file"),
        (
            "orchestrator.toml --tasks empty.csv",
            1,
            "empty.csv: has no tasks",
        ),
        ("orchestrator.toml --tasks tasks.csv", 1, "with --robot FILE"),
        (
            "orchestrator.toml --robot cart.toml forklift.toml --robots 1",
            1,
            "less than the number of robots' files",
        ),
        ("orchestrator.toml --robots 0", 1, "at least one robot"),
        (
            "orchestrator.toml --start 2026-07-01",
            1,
            "--start: '2026-07-01' is a day",
        ),
        ("orchestrator.toml --map none.yaml", 1, "--map: "),
        (
            "orchestrators.toml --tasks tasks.csv",
            1,
            "orchestrators.toml: there is no such file",
        ),
        ("cart.toml --tasks tasks.csv", 1, "tasks.csv:2: site: needs a map"),
        ("floor.map --tasks tasks.csv", 1, "go with the settings of a site"),
        ("--tasks tasks.csv", 1, "go with the settings of a site"),
    ] {
        let ended = simulate(&folder, arguments);
        assert!(
            ended.code == Some(code) && ended.err.contains(says),
            "{arguments}: {ended:?}"
        );
    }
}
