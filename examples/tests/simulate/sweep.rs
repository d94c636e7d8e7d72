//! Sweeps, on sites whose answers can be worked out by hand.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::sizes::{files, json, simulate};
use crate::effort::is_left_to_long_run;

/// A robot does one of these orders in little more than 20 s, so about 170 in an hour.
fn site(test: &str, keys: &str, robot: &str, orders: &[String]) -> PathBuf {
    let orders: Vec<_> = orders
        .iter()
        .map(|keys| format!("{{ service = 20, {keys} }}"))
        .collect();
    let text = format!(
        "open_floor = {{ width = 4, height = 4 }}\n{keys}\ntasks = [{}]\n[[robots]]\nspeed = 4\n{robot}",
        orders.join(", ")
    );
    files(&format!("sweep-{test}"), &[("s.toml", &text)])
}

/// Work for 2.5 robots, in waves of this many orders.
fn waves(size: usize) -> Vec<String> {
    (0..60 / size)
        .map(|k| format!("count = {size}, arrivals.start = {}", 8 * size * k))
        .collect()
}

fn keeps_up(results: &Value) -> Value {
    results["rows"]
        .as_array()
        .unwrap()
        .iter()
        .map(|row| row["keeps_up"].clone())
        .collect()
}

fn says(text: impl ToString, words: &str) {
    let text = text.to_string();
    assert!(text.contains(words), "no {words:?} in {text}");
}

#[test]
fn a_stream_needs_the_fleet_whose_backlog_does_not_grow() {
    for size in [1, 15] {
        let results = json(
            &site("stream", "", "", &waves(size)),
            "s.toml --robots 2..4 --seeds 2",
        );
        assert_eq!(keeps_up(&results), json!([false, true, true]), "waves of {size}");
        assert_eq!(results["verdict"]["smallest"]["robots"], 3);
        assert_eq!(results["rows"][0]["misses"][0]["kind"], "backlog");
    }
}

#[test]
fn a_fleet_that_stands_still_near_the_end_does_not_keep_up() {
    let outage = "partition = [{ robots = 'all', from = 420, until = 2000 }]";
    for (keys, verdict) in [("", true), (outage, false)] {
        let results = json(
            &site("stalled", keys, "", &waves(1)),
            "s.toml --robots 4 --seeds 1 --duration 1000",
        );
        assert_eq!(keeps_up(&results), json!([verdict]), "{keys}");
    }
}

#[test]
fn a_dead_fleet_has_no_good_rate_and_no_fleet_beats_its_orders() {
    let folder = site(
        "dead",
        "",
        "battery = { capacity = 200, per_second = 1 }",
        &waves(1),
    );
    let dead = &json(&folder, "s.toml --robots 4 --seeds 1")["rows"][0]["runs"][0];
    assert_eq!(dead["throughput"]["until"], 472.0);
    says(&dead["unfinished_by_cause"], "run empty");
    let ended = simulate(
        &site("target", "", "", &waves(1)),
        "s.toml --robots 4 --seeds 1 --target 900",
    );
    says(ended.out, "Only 450 orders arrive");
}

#[test]
fn orders_after_the_end_are_not_owed() {
    let orders = ["count = 18", "count = 2, arrivals.start = 900"].map(String::from);
    let results = json(
        &site("later", "", "", &orders),
        "s.toml --robots 4 --seeds 1 --duration 300",
    );
    assert_eq!(keeps_up(&results), json!([true]));
}

#[test]
fn a_batch_must_meet_its_due_times_or_its_duration() {
    for (orders, flags, robots) in [
        ("due = 140", "", 4),
        ("due = 140, arrivals.uniform = 5", "", 4),
        ("due = 140", " --max-late 0.3", 3),
        ("deadline = 140", "", 4),
        ("kind = 'visit'", " --duration 190", 3),
    ] {
        let folder = site("batch", "", "", &[format!("count = 24, {orders}")]);
        let results = json(&folder, &format!("s.toml --robots 2..4 --seeds 1{flags}"));
        assert_eq!(
            results["verdict"]["smallest"]["robots"], robots,
            "{orders}{flags}"
        );
    }
}

#[test]
fn many_punctual_orders_do_not_hide_a_late_critical_one() {
    let orders = [
        "count = 30, due = 900",
        "count = 1, due = 5, priority = 'critical'",
    ]
    .map(String::from);
    let ended = simulate(&site("critical", "", "", &orders), "s.toml --robots 4 --sweep");
    says(&ended.out, "None of these fleets keeps up");
    says(&ended.out, "1 of 1 orders of critical priority were late");
}

#[test]
fn a_pool_keeps_up_only_with_a_target() {
    let folder = site("pool", "pool = 2\nduration = 400", "", &["count = 200".into()]);
    let sweep = |flags: &str| json(&folder, &format!("s.toml --robots 1..5:2 --seeds 1{flags}"));
    let open = sweep("");
    assert_eq!(keeps_up(&open), json!([null, null, null]));
    says(&open["verdict"]["why"], "--target");
    assert_eq!(keeps_up(&sweep(" --target 420")), json!([false, true, true]));
    says(&sweep(" --target 1000")["verdict"]["why"], "try more robots");
    says(
        &sweep(" --duration 1000")["verdict"]["cautions"],
        "5 robots the pool ran out",
    );
}

#[test]
fn too_few_chargers_are_named_and_enough_are_found() {
    // A step out of a charger's place takes much of this battery, and only the reserve covers it.
    let robot = "count = 4\ncharging_time = 110\nbattery = { capacity = 10, level = 0.4, reserve = 0.3, per_metre = 1 }";
    let sweep = |chargers: &str, flags: &str| {
        let keys = format!("pool = 8\nduration = 1500\nchargers = [{chargers}]");
        json(
            &site("chargers", &keys, robot, &["count = 400".into()]),
            &format!("s.toml --target 190 --seeds 1{flags}"),
        )
    };
    let one = sweep("{ x = 0, y = 0 }", "");
    assert_eq!(one["verdict"]["smallest"], Value::Null);
    says(&one["verdict"]["why"], "The chargers are the limit");
    let four = sweep(
        "{ x = 0, y = 0 }, { x = 4, y = 0 }, { x = 0, y = 4 }, { x = 4, y = 4 }",
        " --chargers 1,3,4",
    );
    assert_eq!(four["verdict"]["smallest"], json!({ "robots": 4, "chargers": 3 }));
}

#[test]
fn a_run_on_its_first_charge_gets_a_caution() {
    let folder = site(
        "first",
        "chargers = [{ x = 0, y = 0 }]",
        "battery = { capacity = 10000, per_second = 1 }",
        &waves(15),
    );
    let out = simulate(&folder, "s.toml --robots 3 --seeds 1").out;
    says(&out, "100 % of the energy was never charged back");
    says(&out, "3 robots and 1 charger. But its batteries have not settled");
}

#[test]
fn a_fleet_that_keeps_up_only_on_its_first_charge_is_not_named() {
    // The orders are over before a robot has to charge. But the one charger only makes up for what two robots use.
    let folder = site(
        "settle",
        "chargers = [{ x = 0, y = 0 }]",
        "battery = { capacity = 800, per_second = 1 }\ncharging_time = 400",
        &waves(1),
    );
    let results = json(&folder, "s.toml --robots 3 --seeds 1");
    let run = &results["rows"][0]["runs"][0];
    assert_eq!(keeps_up(&results), json!([false]), "{run}");
    assert!(run["passes"].as_u64().unwrap() > 1, "{run}");
}

#[test]
fn a_queue_for_the_charger_is_shown_as_waiting_and_not_as_idle() {
    let folder = site(
        "queue",
        "chargers = [{ x = 0, y = 0 }]\npool = 8\nduration = 1500",
        "battery = { capacity = 1000, level = 0.5, per_metre = 20 }\ncharging_time = 600",
        &["count = 900".into()],
    );
    let results = json(&folder, "s.toml --robots 4 --seeds 1");
    let time = &results["rows"][0]["runs"][0]["robot_time"];
    let seconds = |part: &str| time[part].as_f64().unwrap();
    assert!(seconds("waiting") > 500.0 && seconds("idle") < 100.0, "{time}");
}

#[test]
fn a_slow_station_is_named_when_no_fleet_keeps_up() {
    let text = "map = 'hall.map'\npool = 8\nduration = 400\nzones.desk = [[4, 3, 4, 3]]\ntraffic = {}\nrobots = [{ count = 4 }]
                tasks = [{ count = 99, kind = 'delivery', to = 'desk', service = 15 }]";
    let ended = simulate(
        &files("station", &[("s.toml", text)]),
        "s.toml --robots 3,6 --target 300 --seeds 1",
    );
    says(&ended.out, "None of these fleets keeps up");
    says(&ended.out, "add a station");
}

#[test]
fn each_run_is_that_of_the_single_command_on_any_number_of_threads() {
    let folder = site(
        "same",
        "name = '<b>&\u{9b}'",
        "",
        &["count = 30, due = 60, arrivals.poisson = 0.1".into()],
    );
    let [one, three] = [1, 3].map(|threads| {
        json(
            &folder,
            &format!("s.toml --robots 3,2,3 --seed 5 --threads {threads}"),
        )
    });
    assert_eq!(one, three);
    assert_eq!(one["seeds"], json!([5, 6, 7]));
    let (row, single) = (&one["rows"][1], json(&folder, "s.toml --robots 3 --seed 6"));
    for key in ["throughput", "lateness", "makespan"] {
        assert_eq!(row["runs"][1][key], single[key]);
    }
    assert!(row["orders_per_hour"]["min"].as_f64() < row["orders_per_hour"]["max"].as_f64());
    let plot = fs::read_to_string(folder.join("fleet-sweep.svg")).unwrap();
    for words in [
        "&lt;b&gt;&amp;",
        "Orders late",
        "<polygon",
        one["verdict"]["text"].as_str().unwrap(),
    ] {
        says(&plot, words);
    }
    assert!(!plot.contains('\u{9b}'));
}

#[test]
fn a_fleet_that_cannot_run_costs_only_its_row() {
    let folder = site(
        "row",
        "",
        "[[robots]]\nabilities = ['lift']",
        &["count = 2, due = 99, needs = ['lift']".into()],
    );
    let ended = simulate(&folder, "s.toml --robots 1,2 --no-report");
    says(&ended.out, "no robot has the ability \"lift\"");
    says(&ended.out, "keeps up: 2 robots.");
    assert!(!folder.join("fleet-sweep.svg").exists());
}

#[test]
fn mistakes_are_refused_before_the_first_run() {
    let folder = site(
        "mistakes",
        "chargers = [{ x = 0, y = 0 }]",
        "battery.capacity = 9",
        &waves(15),
    );
    for (arguments, code, words) in [
        ("s.toml --robots 4-8", 2, "1..4"),
        ("s.toml --robots 4,", 2, "no count"),
        ("s.toml --robots 8..4", 2, "upwards"),
        ("s.toml --robots 4..8:0", 2, "upwards"),
        ("s.toml --robots 1..99999999999", 2, "take steps"),
        ("s.toml --robots 0..4", 1, "at least one robot"),
        ("s.toml --robots 1..50 --seeds 1000", 1, "50000 runs"),
        ("s.toml --seeds 0", 2, "--seeds"),
        ("s.toml --max-late 5", 2, "from 0 to 1"),
        ("s.toml --target NaN", 2, "orders an hour"),
        ("s.toml --chargers 1..4", 1, "has places for 1"),
        ("hall.map --chargers 1,2", 1, "no robot has a `battery`"),
        ("hall.map --tasks 0 --sweep", 1, "no orders"),
        ("s.toml --robots 2,3 --trace t", 2, "--trace"),
        ("hall.map --robots 2,3 --lockstep", 2, "--lockstep"),
        ("s.toml --plot s.toml", 2, ".svg"),
        ("s.toml --plot no/p.svg", 1, "no folder"),
        ("typo.toml --robots 2,3", 1, "no such file"),
    ] {
        let ended = simulate(&folder, arguments);
        assert_eq!((ended.code, ended.out.as_str()), (Some(code), ""), "{arguments}");
        assert!(ended.err.starts_with("error: "), "{ended:?}");
        says(ended.err, words);
    }
}

#[cfg(unix)]
#[test]
fn an_interrupt_keeps_the_runs_that_have_ended() {
    use crate::program::{start, wait_for};

    let folder = site(
        "interrupt",
        "pool = 2\nduration = 3000",
        "",
        &["count = 20000".into()],
    );
    let running = start(
        "simulate",
        &folder,
        &["s.toml", "--robots=1,150", "--seeds=1", "--threads=1", "--json"],
    );
    let log = folder.with_extension("err");
    wait_for("a run", || fs::read_to_string(&log).ok()?.find("1 of 2 runs"));
    crate::signal::send("INT", &running, &log);
    let ended = running.end();
    assert_eq!(ended.code, Some(130), "{}", ended.err);
    let results: Value = serde_json::from_str(&ended.out).unwrap();
    assert_eq!(
        (&results["interrupted"], keeps_up(&results)),
        (&json!(true), json!([null]))
    );
    says(
        fs::read_to_string(folder.join("fleet-sweep.svg")).unwrap(),
        "Interrupted",
    );
}

/// The whole sweep takes minutes. This runs its answer, and the sizes just below, with the seed that decides.
#[test]
fn the_store_of_the_manual_needs_what_the_page_says() {
    if is_left_to_long_run() {
        return;
    }
    let page = include_str!("../../../docs/src/simulator.md");
    let (source, folder) = (
        Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/sizing"),
        files("store", &[]),
    );
    for name in ["site.toml", "floor.toml", "floor.map", "orders.csv"] {
        fs::copy(source.join(name), folder.join(name)).unwrap();
    }
    says(page, &fs::read_to_string(source.join("site.toml")).unwrap());
    let results = json(
        &folder,
        "site.toml --tasks orders.csv --at-release --robots 3,4 --chargers 2,3 --seeds 1 --seed 1",
    );
    says(page, results["verdict"]["text"].as_str().unwrap());
    assert_eq!(
        results["verdict"]["cautions"],
        json!(["One seed can be lucky. Confirm the answer with several."])
    );
}
