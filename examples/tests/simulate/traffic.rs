//! Traffic control, and the count of overlaps.

use std::fs;
use std::path::{Path, PathBuf};

use fleet_simulator::simulate::Simulation;
use serde_json::{Value, json};

use crate::program::{Ended, folder, run};

/// A loop of single lanes, with a dead end below its middle.
const LOOP: &str = "type octile\nheight 6\nwidth 9\nmap
.........
.@@@@@@@.
.........
@@@@.@@@@
@@@@.@@@@
@@@@.@@@@
";
/// Two robots that meet head-on.
const HEAD_ON: &str = "robots = [{ name = 'west', at = [[0, 0]] }, { name = 'east', at = [[8, 0]] }]
task = [{ stops = [[8, 0]], robot = 'west' }, { stops = [[0, 0]], robot = 'east' }]\n";
/// A robot breaks down in the dead end, and the other has a task behind it.
const WRECK: &str = "robots = [{ name = 'cart', at = [[0, 0]] }, { name = 'wreck', at = [[4, 4]] }]
task = [
  { name = 'stay', stops = [[4, 4]], service = 100, robot = 'wreck', deadline = 200 },
  { name = 'fetch', at = 40, stops = [[4, 5]], robot = 'cart' },
]
breakdown = [{ robot = 'wreck', at = 30 }]
traffic = { remove_after = 120 }\n";

fn on_the_loop(test: &str, keys: &str) -> PathBuf {
    let folder = folder(&format!("traffic-{test}"));
    fs::write(folder.join("loop.map"), LOOP).unwrap();
    fs::write(folder.join("hall.toml"), format!("map = 'loop.map'\n{keys}")).unwrap();
    folder
}

pub(super) fn simulate(folder: &Path, arguments: &str) -> Ended {
    run("simulate", folder, &arguments.split(' ').collect::<Vec<_>>())
}

pub(super) fn summary(folder: &Path, arguments: &str) -> Value {
    let ended = simulate(folder, &format!("{arguments} --json"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    serde_json::from_str(&ended.out).expect("JSON")
}

/// The data in the report of the last run.
pub(super) fn report(folder: &Path) -> Value {
    let page = fs::read_to_string(folder.join("fleet-report.html")).expect("a report");
    let (_, data) = page.split_once(r#"id="data">"#).expect("its data");
    serde_json::from_str(data.split_once("</script>").expect("their end").0).expect("JSON")
}

fn done_and_overlaps(summary: &Value) -> (Option<u64>, Option<u64>) {
    (summary["tasks"]["done"].as_u64(), summary["overlaps"].as_u64())
}

#[test]
fn overlaps_are_the_first_answer_and_the_bundled_warehouse_has_none() {
    let first = |flags: &str| {
        let text = simulate(&folder("first-answer"), flags).out;
        let rows = text.lines().skip_while(|line| !line.starts_with(' ')).take(2);
        Vec::from_iter(rows.flat_map(str::split_whitespace)).join(" ")
    };
    let plain = first("--no-report --duration 30");
    assert_eq!(plain, "Collisions overlaps 0 traffic control on");
    let ghosts = first("--no-report --duration 30 --no-traffic");
    assert!(ghosts.ends_with("traffic control off"), "{ghosts}");
    assert!(
        ghosts.starts_with("Collisions overlaps ") && !ghosts.contains(" 0 "),
        "{ghosts}"
    );
}

#[test]
fn the_report_has_the_size_and_the_room_of_each_robot() {
    let keys = HEAD_ON.replacen("at = [[8, 0]]", "at = [[8, 0]], radius = 0.2", 1);
    let folder = on_the_loop("rooms", &keys);
    summary(&folder, "hall.toml");
    let ghosts = report(&folder)["site"]["rooms"].take();
    assert_eq!(
        ghosts,
        json!({ "radii": [0.35, 0.2], "changes": [[], []], "until": null })
    );
    summary(&folder, "hall.toml --traffic");
    let report = report(&folder);
    for (robot, radius, room) in [(0, 0.35, 0.4), (1, 0.2, 0.25)] {
        let changes = report["site"]["rooms"]["changes"][robot].as_array().unwrap();
        let start = &report["robots"][robot]["keyframes"][0];
        assert_eq!(changes[0][2][0], json!([start[1], start[2], room]));
        assert!(changes.iter().all(|change| change[1] == radius), "{changes:?}");
        assert!(
            changes.iter().any(|change| change[2][1].is_array()),
            "{changes:?}"
        );
    }
}

#[test]
fn robots_pass_through_each_other_only_without_control() {
    let folder = on_the_loop("head-on", HEAD_ON);
    let ghosts = summary(&folder, "hall.toml");
    assert_eq!(done_and_overlaps(&ghosts), (Some(2), Some(1)));
    assert_eq!(ghosts.get("traffic"), None);
    let controlled = summary(&folder, "hall.toml --traffic");
    assert_eq!(done_and_overlaps(&controlled), (Some(2), Some(0)));
    assert_eq!(controlled["traffic"]["unfinished"], json!([]));
    assert!(controlled["travel"].as_f64() > ghosts["travel"].as_f64());
    let text = simulate(&folder, "hall.toml --traffic").out;
    assert!(
        text.contains("overlaps") && text.contains("lost waiting"),
        "{text}"
    );
}

#[test]
fn the_table_turns_control_on_unless_something_says_otherwise() {
    for (table, flags, overlaps) in [
        ("", "", 0),
        ("", " --no-traffic", 1),
        ("control = false", "", 1),
        ("control = false", " --traffic", 0),
    ] {
        let folder = on_the_loop("table", &format!("{HEAD_ON}[traffic]\n{table}"));
        let summary = summary(&folder, &format!("hall.toml{flags}"));
        assert_eq!(summary["overlaps"], overlaps, "{table}{flags}");
    }
}

#[test]
fn the_radius_decides_what_overlaps() {
    let apart = "robots = [{ name = 'a', at = [[0, 0]] }, { name = 'b', at = [[7, 2]] }]
        task = [{ stops = [[7, 0]], robot = 'a' }, { stops = [[0, 2]], robot = 'b' }]";
    let folder = on_the_loop("radius", apart);
    assert_eq!(summary(&folder, "hall.toml --radius 0.9")["overlaps"], 0);
    assert_eq!(summary(&folder, "hall.toml --radius 1.1")["overlaps"], 1);
}

#[test]
fn a_wreck_blocks_a_task_until_a_person_removes_it() {
    let folder = on_the_loop("wreck", WRECK);
    let removed = summary(&folder, "hall.toml --duration 400");
    assert_eq!(done_and_overlaps(&removed), (Some(1), Some(0)));
    assert!(removed["makespan"].as_f64() > Some(150.0), "{removed}");

    let left = summary(&folder, "hall.toml --duration 400 --no-removal");
    assert_eq!(done_and_overlaps(&left), (Some(0), Some(0)));
    let mut unfinished = left["traffic"]["unfinished"].as_array().expect("a list").iter();
    let fetch = unfinished.find(|one| one["task"] == "fetch").expect("the task");
    assert!(fetch["why"].as_str().unwrap().contains("wreck"), "{fetch}");
    assert_eq!(report(&folder)["tasks"][1]["reason"], fetch["why"]);
}

#[test]
fn a_run_that_is_blocked_for_good_ends_and_says_why() {
    let ended = simulate(&on_the_loop("for-good", WRECK), "hall.toml --no-removal");
    assert_eq!(ended.code, Some(3), "{ended:?}");
    let line = ended
        .out
        .lines()
        .find(|line| line.starts_with("fetch is unfinished: "));
    assert!(line.is_some_and(|line| line.contains("wreck")), "{}", ended.out);
}

#[test]
fn the_report_shows_who_makes_way_and_where_time_is_lost() {
    let keys = "robots = [{ name = 'cart', at = [[0, 0]] }, { name = 'worker', at = [[4, 4]] }]
        task = [{ stops = [[4, 4]], service = 60, robot = 'worker' }, { at = 20, stops = [[4, 5]], robot = 'cart' }]";
    let folder = on_the_loop("report", keys);
    let summary = summary(&folder, "hall.toml --traffic");
    assert_eq!(done_and_overlaps(&summary), (Some(2), Some(0)));
    let report = report(&folder);
    let list = |pointer: &str| report.pointer(pointer).and_then(Value::as_array).expect(pointer);
    let worked_until = list("/robots/1/bars").last().unwrap()[2].as_f64();
    let makes_way = |state: &Value| state[2] == "travel" && state[0].as_f64() >= worked_until;
    assert!(
        list("/robots/1/states").iter().any(makes_way),
        "{}",
        report["robots"][1]
    );
    // It has left the dead end, which lies below y = 3.
    assert!(list("/robots/1/keyframes").last().unwrap()[2].as_f64() > Some(3.0));
    // The cart takes nine steps or more, and they are one bar.
    let bars = list("/robots/0/bars");
    assert_eq!(
        bars.iter().filter(|bar| bar[3] == "travel").count(),
        1,
        "{bars:?}"
    );
    let drawn: f64 = list("/site/waits")
        .iter()
        .filter_map(|wait| wait[2].as_f64())
        .sum();
    let lost = summary["traffic"]["time_lost"].as_f64().unwrap();
    assert!(
        lost > 20.0 && (lost - drawn).abs() < 0.5,
        "{lost} s, and {drawn} s are drawn"
    );
}

#[test]
fn an_idle_robot_parks() {
    let keys = "robots = [{ at = [[0, 0]] }]\ntask = [{ at = 90, stops = [[4, 3]] }]
        traffic = { parking = [[4, 5]] }";
    // Nine metres to the parking place, and two back.
    let travel = summary(&on_the_loop("parking", keys), "hall.toml")["travel"].as_f64();
    assert_eq!(travel.map(f64::round), Some(11.0));
}

#[test]
fn robots_in_one_place_start_apart() {
    let keys = "robots = [{ name = 'first', at = [[0, 0]] }, { name = 'second', at = [[0, 0]] }]
        tasks = [{ count = 4 }]";
    let ended = simulate(&on_the_loop("apart", keys), "hall.toml --traffic --json");
    assert!(ended.err.contains("second for first"), "{}", ended.err);
    let summary = serde_json::from_str(&ended.out).expect("JSON");
    assert_eq!(done_and_overlaps(&summary), (Some(4), Some(0)));
}

#[test]
fn the_map_of_a_site_keeps_its_coordinates() {
    let folder = folder("traffic-site");
    let mut picture = b"P5\n80 60\n255\n".to_vec();
    let is_wall = |k: usize| (30..50).contains(&(k % 80)) && (25..35).contains(&(k / 80));
    picture.extend((0..80 * 60).map(|k| if is_wall(k) { 0 } else { 254 }));
    fs::write(folder.join("hall.pgm"), picture).unwrap();
    let keys =
        "resolution: 0.1\norigin: [-104.0, 50.0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.25";
    fs::write(folder.join("hall.yaml"), format!("image: hall.pgm\n{keys}\n")).unwrap();
    let summary = summary(
        &folder,
        "hall.yaml --traffic --robots 5 --tasks 20 --kind delivery",
    );
    assert_eq!(done_and_overlaps(&summary), (Some(20), Some(0)));
    let report = report(&folder);
    let waits = report["site"]["waits"].as_array().expect("robots have waited");
    let is_on_map = |wait: &Value| (-104.5..-95.5).contains(&wait[0].as_f64().unwrap());
    assert!(waits.iter().all(is_on_map), "{waits:?}");
}

#[test]
fn the_settings_of_a_site_bring_their_traffic_control() {
    let folder = on_the_loop("settings", "");
    let places = "file = 'loop.map'\n[places]\nbay = { x = 4.5, y = 0.5 }\ndock = { x = 0.5, y = 5.5 }";
    let settings =
        "fleet = 'depot'\nzone = 'UTC'\nmap = 'floor.toml'\nrobot.site = 'dock'\ntraffic.parking = ['bay']
        round = [{ name = 'patrol', when = '2 6 * * *', tasks = 'tasks.csv' }]";
    fs::write(folder.join("floor.toml"), places).unwrap();
    fs::write(folder.join("site.toml"), settings).unwrap();
    fs::write(folder.join("tasks.csv"), "id,site\nlook,dock\n").unwrap();
    let travel = |flags: &str| {
        let arguments = format!("site.toml --robots 1 --start 2026-12-18T06:00{flags}");
        summary(&folder, &format!("{arguments} --duration 200"))["travel"]
            .as_f64()
            .map(f64::round)
    };
    // Before the round, the robot parks nine metres from the dock.
    assert_eq!((travel(""), travel(" --no-traffic")), (Some(18.0), Some(0.0)));
}

#[test]
fn robots_ride_lifts_and_share_a_door() {
    let upstairs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/upstairs.toml");
    let door = "resources = [{ name = 'gate', kind = 'door', regions = [[3, 0, 4, 0]] }]";
    let folder = on_the_loop("lifts", &format!("{HEAD_ON}{door}"));
    for file in [upstairs.to_str().unwrap(), "hall.toml"] {
        let ended = run("simulate", &folder, &[file, "--traffic", "--json"]);
        let summary: Value = serde_json::from_str(&ended.out).expect("JSON");
        let (done, overlaps) = done_and_overlaps(&summary);
        assert!(done > Some(0) && overlaps == Some(0), "{summary}");
        assert_eq!(summary["traffic"]["unfinished"], json!([]));
    }
}

#[test]
fn what_traffic_control_cannot_do_is_refused() {
    for (keys, arguments, code, says) in [
        ("", &["open.toml"][..], 1, "needs a map, but the floor is open"),
        ("", &["hall.toml", "--radius=0.5"], 1, "fit into a cell of 1 m"),
        ("", &["hall.toml", "--radius=0"], 2, "no number from 0.01 to 50"),
        ("", &["loop.map", "--lockstep"], 2, "cannot be used with"),
        (
            "traffic.radius = -1",
            &["hall.toml"],
            1,
            "traffic.radius: must be from 0.01",
        ),
        (
            "traffic.parking = [[1, 1]]",
            &["hall.toml"],
            1,
            "traffic.parking[0]: ",
        ),
        ("traffic.remove = 1", &["hall.toml"], 1, "unknown field `remove`"),
    ] {
        let folder = on_the_loop("refused", &format!("{HEAD_ON}{keys}"));
        let open = "open_floor = { width = 9, height = 9 }\nrobots = [{}]\ntasks = [{ count = 1 }]";
        fs::write(folder.join("open.toml"), open).unwrap();
        let ended = run("simulate", &folder, &[arguments, &["--traffic"]].concat());
        assert_eq!(ended.code, Some(code), "{says}: {ended:?}");
        assert!(ended.err.contains(says), "{says}: {}", ended.err);
    }
}

#[test]
fn waits_beside_idle_robots_are_not_judged() {
    let scenario = on_the_loop("promises", HEAD_ON).join("hall.toml");
    let unchecked = |flag: &str| {
        let simulation = Simulation::read([scenario.clone().into(), flag.into()]).unwrap();
        let outcome = simulation.run(None, &mut || false).unwrap().unwrap();
        assert!(outcome.broken.is_empty(), "{:?}", outcome.broken);
        outcome.unchecked.into_keys().collect::<Vec<_>>()
    };
    assert_eq!(unchecked("--no-traffic"), [""; 0]);
    assert_eq!(unchecked("--traffic"), ["L5"]);
}

#[test]
fn a_scenario_has_bodies_that_brake_and_pallets_that_stop_them() {
    let trip = "robots = [{ at = [[0, 0]] }]\ntask = [{ stops = [[8, 0]] }]\n";
    let seconds = |test: &str, keys: &str, flags: &str| {
        let folder = on_the_loop(test, &format!("{trip}{keys}"));
        let summary = summary(&folder, &format!("hall.toml --no-report {flags}"));
        assert_eq!(summary["tasks"]["done"], 1, "{test}");
        summary["makespan"].as_f64().unwrap()
    };
    let braking = seconds("braking", "bodies = {}", "--no-traffic") - seconds("ideal", "", "--no-traffic");
    assert!((braking - 2.0).abs() < 0.01, "{braking}");
    let pallet = "pallet = [{ at = [4, 0], until = 5000 }]";
    assert!(seconds("pallet-waits", pallet, "--no-traffic") > 5000.0);
    assert!(seconds("pallet-around", pallet, "--traffic") < 60.0);

    let folder = on_the_loop("pallet-stays", &format!("{trip}pallet = [{{ at = [8, 0] }}]"));
    let ended = simulate(&folder, "hall.toml --no-report");
    assert_eq!(ended.code, Some(3), "{ended:?}");
    let folder = on_the_loop(
        "pallet-wrong",
        &format!("{trip}pallet = [{{ at = [8, 0], radius = -1 }}]"),
    );
    let ended = simulate(&folder, "hall.toml --no-report");
    assert!(format!("{ended:?}").contains("pallet[0].radius"), "{ended:?}");
}

#[test]
fn work_that_the_lanes_make_impossible_names_the_place_as_the_map_has_it() {
    let folder = folder("traffic-impossible");
    let roads = json!({
        "vertices": [{ "x": 100, "y": 50 }, { "x": 104, "y": 50 }, { "x": 104, "y": 56 }],
        "edges": [{ "from": 0, "to": 1 }, { "from": 1, "to": 2, "one_way": true }],
    });
    fs::write(folder.join("roads.json"), roads.to_string()).unwrap();
    let said = |keys: &str| {
        fs::write(
            folder.join("hall.toml"),
            format!("map = 'roads.json'\nduration = 120\n{keys}"),
        )
        .unwrap();
        let ended = simulate(&folder, "hall.toml --traffic --no-report");
        ended.out + &ended.err
    };
    for (stops, words) in [
        ("'2', '0'", "no way leads from 2 (104.0, 56.0) to 0 (100.0, 50.0)"),
        (
            "'0', '2'",
            "no way leads back from 2 (104.0, 56.0) to 0 (100.0, 50.0)",
        ),
    ] {
        let said = said(&format!(
            "robots = [{{ at = ['0'] }}]\ntask = [{{ stops = [{stops}] }}]"
        ));
        assert!(said.contains(words), "{said}");
    }
    let said = said(
        "robots = [{ name = 'west', at = ['0'] }, { name = 'east', at = ['1'] }]
        task = [{ stops = ['1'], robot = 'west' }, { stops = ['0'], robot = 'east' }]",
    );
    assert!(
        said.contains("no room to get past east at (10") && said.contains(", 50.0): move"),
        "{said}"
    );
}

/// Runs a scenario with traffic control in an empty hall of 14 x 6 cells.
fn in_a_hall(test: &str, keys: &str) -> Ended {
    let folder = folder(&format!("traffic-{test}"));
    let rows = format!("{}\n", ".".repeat(14)).repeat(6);
    fs::write(
        folder.join("hall.map"),
        format!("type octile\nheight 6\nwidth 14\nmap\n{rows}"),
    )
    .unwrap();
    fs::write(folder.join("hall.toml"), format!("map = 'hall.map'\n{keys}")).unwrap();
    simulate(&folder, "hall.toml --traffic --json")
}

#[test]
fn as_many_robots_work_in_a_bay_as_its_capacity_allows() {
    let seconds = |capacity: u32| {
        let ended = in_a_hall(
            "bay",
            &format!(
                "resources = [{{ name = 'bay', kind = 'bay', capacity = {capacity}, regions = [[10, 0, 13, 5]] }}]
                robots = [{{ at = [[0, 0], [0, 1], [0, 2], [0, 3], [0, 4], [0, 5]] }}]
                task = [{}]",
                String::from_iter((0..6).map(|row| format!("{{ stops = [[12, {row}]], service = 100, robot = 'robot-{}' }},", row + 1)))
            ),
        );
        let summary: Value = serde_json::from_str(&ended.out).expect("JSON");
        assert_eq!(done_and_overlaps(&summary), (Some(6), Some(0)), "{ended:?}");
        summary["makespan"].as_f64().unwrap()
    };
    let (three, one) = (seconds(3), seconds(1));
    assert!(
        (200.0..300.0).contains(&three) && one > 600.0,
        "{three} and {one}"
    );
}

#[test]
fn robots_of_a_scenario_have_their_own_size() {
    let passing = |keys: &str| {
        let robots = format!(
            "robots = [{{ name = 'cart', at = [[1, 2]], {keys} }}, {{ name = 'idle', at = [[6, 3]] }}]"
        );
        in_a_hall(
            "sizes",
            &format!("{robots}\ntask = [{{ stops = [[12, 2]], robot = 'cart' }}]"),
        )
    };
    let metres = |keys| {
        let summary: Value = serde_json::from_str(&passing(keys).out).expect("JSON");
        assert_eq!(done_and_overlaps(&summary), (Some(1), Some(0)));
        summary["travel"].as_f64().unwrap()
    };
    assert!(metres("radius = 0.3") < 11.5 && metres("radius = 0.8") > 11.5);
    let refused = passing("leeway = 9").err;
    assert!(
        refused.contains("robots[0].leeway: must be from 0 to 5"),
        "{refused}"
    );
}
