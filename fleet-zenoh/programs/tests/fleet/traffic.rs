//! Traffic control with real processes. The robots' own logs of their poses say whether two have overlapped.

mod bodies;
mod closures;
pub(crate) mod hall;
mod large;
mod one_answer;
mod open_floor;
mod order_ids;
mod puppet;
mod restore;
mod shift;

use std::fs;
use std::path::Path;
use std::process::Stdio;

use serde_json::{Value, json};

use crate::bodies::{SocketPath, c_cart};
use crate::effort::is_left_to_long_run;
use crate::processes::{Fleet, Process, err, folder, out, program, until, until_ok};
use hall::{Hall, delivery, rooms};

const RADIUS: f64 = 0.3;
pub(crate) const TRAFFIC: &str = "[traffic]\nradius = 0.3\ntolerance = 0.1\n";
const PARKING: &str = "parking = ['p1', 'p2', 'p3', 'p4']\n";

/// A task of one stop, for one robot.
fn errand(id: &str, robot: &str, site: &str, service: f64) -> Value {
    json!({ "id": id, "robot": robot, "stops": [{ "site": site, "service": service }] })
}

/// A task of several stops, for one robot.
fn tour(id: &str, robot: &str, sites: &[&str]) -> Value {
    let stops = Vec::from_iter(sites.iter().map(|site| json!({ "site": site })));
    json!({ "id": id, "robot": robot, "stops": stops })
}

fn start_robots(hall: &mut Hall, count: usize) {
    for k in 1..=count {
        hall.start_robot(&format!("r{k}"), &format!("p{k}"), &[]);
    }
}

#[track_caller]
fn assert_apart(hall: &Hall) {
    let closest = hall.closest();
    assert!(closest.metres >= 2.0 * RADIUS, "{closest:?}");
}

#[test]
fn without_traffic_control_the_logs_show_an_overlap() {
    let mut hall = Hall::open("traffic-none", rooms, "robot.speed = 4.0\n");
    start_robots(&mut hall, 2);
    hall.submit([errand("a", "r1", "dock", 0.0), errand("b", "r2", "dock", 0.0)]);
    hall.until_done(2);
    assert!(hall.closest().metres < RADIUS, "{:?}", hall.closest());
    for line in ["traffic", "traffic start"] {
        let said = err(&hall.ctl(line));
        assert!(said.contains("add the table [traffic]"), "{said}");
    }
}

#[test]
fn robots_pass_each_other_in_corridors_while_the_leader_dies() {
    let settings = format!("robot.speed = 3.0\nevents.record = true\n{TRAFFIC}{PARKING}robots = 4\n");
    let mut hall = Hall::open("traffic-leader", rooms, &settings);
    start_robots(&mut hall, 4);
    let trips = [
        ("west", "east"),
        ("east", "dock"),
        ("dock", "store"),
        ("store", "west"),
    ];
    let deliveries = trips.iter().cycle().take(12).enumerate();
    hall.submit(deliveries.map(|(k, (from, to))| delivery(&format!("d{k}"), from, to)));
    hall.until_done(1);
    hall.kill_leader();
    hall.until_done(12);
    until_ok("all robots have parked", || {
        let status = hall.status();
        let sites = status.robots.iter().map(|robot| json!(robot.state.location.site));
        let mut sites = Vec::from_iter(sites.map(|site| site.as_str().unwrap_or("-").to_owned()));
        sites.sort();
        (sites == ["p1", "p2", "p3", "p4"])
            .then_some(())
            .ok_or(sites.join(" "))
    });
    assert_apart(&hall);

    // Robots have waited and got new ways hundreds of times.
    for name in ["o2", "r1", "r2", "r3", "r4"] {
        let said = hall.said(name);
        assert!(!said.contains("floor"), "{name}: {said}");
    }
    let replayed = hall.prints("replay data");
    assert_eq!(replayed.matches(": the same ").count(), 4, "{replayed}");
}

#[test]
fn a_dead_robot_keeps_its_corridor_until_a_person_removes_it() {
    if is_left_to_long_run() {
        return;
    }
    let settings = format!("robot.speed = 4.0\n{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open("traffic-dead", rooms, &settings);
    start_robots(&mut hall, 2);
    hall.submit([errand("long", "r1", "gate", 600.0)]);
    hall.until_prints("list --phase running", "long");
    let said = err(&hall.ctl("traffic remove r1"));
    assert!(said.contains("r1 may still move"), "{said}");

    // A robot would give back a task that it has not begun.
    hall.submit([tour("behind", "r2", &["p2", "store"])]);
    hall.until_prints("list --phase running", "behind");
    hall.kill("r1");
    until_ok("r2 waits for r1", || {
        let floor: Value = serde_json::from_str(&hall.prints("traffic --json")).unwrap();
        (floor["robots"][1]["behind"] == "r1").then_some(()).ok_or(floor)
    });
    let reason = hall.floor().robots[1].waits.clone().unwrap_or_default();
    assert!(reason.contains("r1"), "{reason}");
    for line in ["traffic", "status", "explain behind"] {
        hall.until_prints(line, &reason);
    }
    hall.until_prints("traffic", "silent: r1 keeps its floor");
    // The next leader knows of the dead robot only from the table.
    let leader = hall.status().orchestrator;
    hall.kill(&leader);
    hall.until_prints("traffic", &reason);

    hall.remove("r1");
    assert_eq!(
        Vec::from_iter(hall.floor().robots.iter().map(|one| &one.robot)),
        ["r2"]
    );
    hall.until_done(1);
    assert_apart(&hall);
}

#[test]
fn a_bid_includes_the_way_around_a_closure_and_explain_shows_it() {
    let settings = format!("robot.speed = 4.0\nevents.record = true\n{TRAFFIC}robots = 1\n");
    let mut hall = Hall::open("traffic-detour", rooms, &settings);
    start_robots(&mut hall, 1);
    until("grants have started", || hall.floor().started.then_some(()));
    // The way from `p1` to `p3` then leads through the northern corridor.
    hall.prints("traffic close spill 5,-1 7,2");
    hall.submit([errand("around", "r1", "p3", 0.0)]);
    hall.until_done(1);
    hall.until_prints("explain around", "with a detour of 8 m");
    hall.until_prints("explain around --json", "\"detour\"");
}

#[test]
fn nobody_drives_before_the_start_nor_into_a_closure() {
    let mut hall = Hall::open("traffic-closed", rooms, &format!("robot.speed = 4.0\n{TRAFFIC}"));
    start_robots(&mut hall, 1);
    // A robot would give back a task that it has not begun, when the door is closed.
    hall.submit([tour("there", "r1", &["p1", "east", "store"])]);
    hall.until_prints("list --phase running", "there");
    until("the robot waits", || hall.floor().robots.first()?.waits.clone());
    hall.until_prints("traffic", "grants have not started");
    assert_eq!(hall.poses("r1").len(), 1);

    // The way of the robot would lead through the southern corridor.
    assert_eq!(hall.prints("traffic close spill 5,-1 7,2"), "spill is closed\n");
    hall.prints("traffic close door 12.2,3 12.8,4");
    assert!(
        hall.prints("traffic")
            .contains("closed: spill, from (5.00, -1.00) to (7.00, 2.00)")
    );
    hall.prints("traffic start");
    assert!(hall.floor().started);
    hall.submit([errand("inside", "r1", "store", 0.0)]);
    hall.until_prints("list --phase open", "it waits until people open");
    until("the robot waits for the door", || {
        (hall.floor().robots[0].closure.as_deref() == Some("door")).then_some(())
    });
    for (_, [x, y]) in hall.poses("r1") {
        assert!(x < 12.0 && !((5.0..7.0).contains(&x) && y < 3.0), "({x}, {y})");
    }

    hall.prints("traffic open door");
    assert_eq!(
        Vec::from_iter(hall.floor().closures.iter().map(|one| &one.name)),
        ["spill"]
    );
    hall.until_done(2);
}

#[test]
fn a_robot_waits_for_a_door_that_a_forklift_holds() {
    let door = "resources = [{ name = 'door', kind = 'door', regions = [[12.2, 3, 12.8, 4]] }]\n";
    let settings = format!("robot.speed = 4.0\n{door}{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open("traffic-door", rooms, &settings);
    start_robots(&mut hall, 2);
    waits_for_the_forklift(&hall);
}

#[test]
fn a_door_that_is_added_while_the_site_works_is_used() {
    let settings = format!("robot.speed = 4.0\n{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open("traffic-new-door", rooms, &settings);
    start_robots(&mut hall, 2);
    until("grants have started", || hall.floor().started.then_some(()));
    hall.prints("settings set resource.door={kind='door',regions=[[12.2,3,12.8,4]]} --why new");
    hall.until_prints("resources", "door");
    waits_for_the_forklift(&hall);
}

#[test]
fn only_the_robot_that_a_door_admits_goes_through_it() {
    let door =
        "resources = [{ name = 'door', kind = 'door', regions = [[12.2, 3, 12.8, 4]], robots = ['r1'] }]\n";
    let settings = format!("robot.speed = 4.0\n{door}{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open("traffic-admits", rooms, &settings);
    hall.start_robot("r1", "p1", &[]);
    // This one is nearer.
    hall.start_robot("r2", "p3", &[]);
    until("grants have started", || hall.floor().started.then_some(()));
    hall.submit([delivery("box", "east", "store")]);
    hall.until_done(1);
    assert!(hall.poses("r1").iter().any(|(_, [x, _])| *x > 15.4));
    assert!(hall.poses("r2").iter().all(|(_, [x, _])| *x < 12.2));
}

#[test]
fn granted_floor_is_kept_on_a_new_map() {
    let mut hall = Hall::open(
        "traffic-new-map",
        rooms,
        &format!("{TRAFFIC}{PARKING}robots = 1\n"),
    );
    start_robots(&mut hall, 1);
    // An order is confirmed when a majority has stored the table.
    until("grants have started", || hall.floor().started.then_some(()));
    hall.prints("traffic close spill 5,-1 7,2");
    let (before, map) = (hall.floor(), hall.status().map);
    for name in ["r1", "o1", "o2", "o3"] {
        hall.kill(name);
    }
    let file = hall.folder.join("rooms.map");
    let wider = fs::read_to_string(&file).unwrap().replacen("@@@@", "....", 1);
    fs::write(file, wider).unwrap();
    for name in ["o1", "o2", "o3"] {
        hall.start_orchestrator(name);
    }
    hall.until_whole();
    assert_ne!(hall.status().map, map);
    until("grants go on", || hall.floor().started.then_some(()));
    let after = hall.floor();
    assert_eq!(after.closures, before.closures);
    assert_eq!(after.robots[0].way, before.robots[0].way);
}

fn waits_for_the_forklift(hall: &Hall) {
    hall.prints("resources hold door --for forklift --seconds 600");
    hall.submit([errand("a", "r1", "store", 0.0), errand("b", "r2", "store", 0.0)]);
    hall.until_prints("list", "held by forklift");
    for robot in ["r1", "r2"] {
        assert!(hall.poses(robot).iter().all(|(_, [x, _])| *x < 12.2), "{robot}");
    }
    hall.prints("resources release door --for forklift");
    hall.until_done(2);
    assert_apart(hall);
}

#[test]
fn robots_swap_levels_by_one_lift_and_a_closure_is_on_its_level() {
    let map = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fleet-core/maps/tests/data/floors.toml");
    let settings = format!("robot.speed = 4.0\n{TRAFFIC}robots = 2\n");
    let mut hall = Hall::open("traffic-lift", |_| map, &settings);
    hall.start_robot("r1", "dock", &[]);
    hall.start_robot("r2", "Büro", &[]);
    // On the ground, this would keep r2 from the dock.
    hall.prints("traffic close wet -2.4,-2.4 -2.1,-2.1 --level upper");
    hall.until_prints("traffic", "from (-2.40, -2.40) to (-2.10, -2.10) on upper");
    let said = err(&hall.ctl("traffic close wet 0,0 1,1 --level roof"));
    assert!(said.contains("no level 'roof'"), "{said}");
    hall.submit([errand("up", "r1", "Büro", 0.0), errand("down", "r2", "dock", 0.0)]);
    hall.until_done(2);
    assert_apart(&hall);
}

#[test]
fn a_body_on_a_socket_keeps_to_its_grants_in_a_frame_of_its_own() {
    let settings =
        format!("robot.speed = 3.0\nrobot.origin = [3.0, -2.0, 1.0]\n{TRAFFIC}{PARKING}robots = 2\n");
    let mut hall = Hall::open("traffic-socket", rooms, &settings);
    let socket = SocketPath::new("traffic");
    hall.start_robot("cart", "p1", &[&format!("--body=socket:{}", socket.0.display())]);
    let _cart = Process(c_cart().arg(&socket.0).stdout(Stdio::null()).spawn().unwrap());
    hall.start_robot("r2", "p3", &[]);
    hall.submit([
        errand("a", "cart", "store", 0.0),
        errand("b", "r2", "west", 0.0),
        errand("c", "cart", "dock", 0.0),
        errand("d", "r2", "dock", 0.0),
    ]);
    hall.until_done(4);
    assert_apart(&hall);
    assert!(hall.poses("cart").iter().any(|(_, [x, _])| *x > 15.4));
    assert!(
        !hall.said("cart").contains("left its granted floor"),
        "{}",
        hall.said("cart")
    );
}

#[test]
fn a_robot_that_is_its_own_witness_grants_itself_the_way_to_its_parking_place() {
    let folder = folder("traffic-witness");
    let settings = format!(
        "orchestrators = ['r1']\nrobot = {{ id = 'r1', at = [0.5, 3.5], speed = 4.0, pose_log = 'poses' }}\n{TRAFFIC}robots = 1\nparking = ['p3']"
    );
    fs::write(folder.join("robot.toml"), settings).unwrap();
    let start = |more: &[&str]| {
        let mut command = program("robot");
        command.current_dir(&folder).args(["--config", "robot.toml"]);
        Process(command.args(more).stderr(Stdio::piped()).spawn().unwrap())
    };
    let (_, said) = start(&[]).end();
    assert!(said.contains("traffic: needs a map"), "{said}");
    let _robot = start(&["--map", rooms(&folder).to_str().unwrap()]);
    until("the robot has parked", || {
        let poses = fs::read_to_string(folder.join("poses")).ok()?;
        poses.contains(r#""x":11.5,"y":0.5}"#).then_some(())
    });
}

#[test]
fn mistakes_in_orders_are_named_and_the_audit_has_each_order_once() {
    let settings = format!(
        "map = {:?}\n{TRAFFIC}reach = 0.2\n",
        rooms(&folder("traffic-orders-map"))
    );
    let fleet = Fleet::secured_with("traffic-orders", 0, &settings);
    let ctl = |line: &str| fleet.ctl(&Vec::from_iter(line.split(' ')));
    until("the spill is closed", || {
        ctl("traffic close spill 5,1 7,2").status.success().then_some(())
    });
    let observer = format!("--certs {}", fleet.certs("bob"));
    assert!(out(&ctl(&format!("traffic {observer}"))).contains("closed: spill"));
    for (line, code, words) in [
        ("traffic open spil", 1, "nothing is closed as 'spil'"),
        ("traffic remove nobody", 1, "nobody holds no floor"),
        ("traffic close door 1,2 3", 2, "give two numbers"),
        ("traffic close door 1,2 nan,3", 2, "give two numbers"),
        (&format!("traffic open spill {observer}"), 3, "bob is an observer"),
    ] {
        let output = ctl(line);
        assert!(err(&output).contains(words), "{line}: {}", err(&output));
        assert_eq!(output.status.code(), Some(code), "{line}");
    }
    assert_eq!(fleet.json(&["traffic", "open", "spill"])["closures"], json!([]));

    let output = fleet.ctl_with(&["submit"], "id,x,y\nbetween,1,1\non,1.5,1.5\n");
    let said = format!("{}{}", out(&output), err(&output));
    assert!(
        said.contains("1 of 2") && said.contains("is farther than traffic.reach"),
        "{said}"
    );

    let audit = fleet.folder.join("data/orchestrator-1.audit.jsonl");
    until_ok("the audit has the orders", || {
        let text = fs::read_to_string(&audit).unwrap();
        let lines = text
            .lines()
            .filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let lines = lines.filter(|line| line["what"] == "floor" && line["who"] == "operator.anna");
        let (allowed, refused): (Vec<_>, Vec<_>) = lines.partition(|line| line["allowed"] == true);
        let allowed = Vec::from_iter(allowed.iter().map(|line| &line["why"]));
        (allowed == ["close spill 5,1 7,2", "open spill"] && refused.len() == 2)
            .then_some(())
            .ok_or(text.clone())
    });
}

#[test]
fn mistakes_in_the_settings_are_named_before_a_file_is_written() {
    let folder = folder("traffic-settings");
    let map = format!("map = {:?}\n", rooms(&folder));
    for (text, words) in [
        (TRAFFIC.to_owned(), "traffic: needs a map"),
        (
            format!("{map}traffic.radius = -1.0"),
            "traffic.radius: must be from 0.01",
        ),
        (format!("{map}traffic.radius = 30.0"), "fits nowhere"),
        (
            format!("{map}traffic.tolerance = nan"),
            "traffic.tolerance: must be",
        ),
        (format!("{map}traffic.robots = 0"), "traffic.robots: must be"),
        (
            format!("{map}{TRAFFIC}parking = ['p1', 'p9']"),
            "traffic.parking[1]: ",
        ),
        (
            format!("{map}chargers = [[1, 1]]\n{TRAFFIC}"),
            "chargers[0]: is farther than traffic.reach",
        ),
    ] {
        fs::write(folder.join("bad.toml"), &text).unwrap();
        let mut command = program("orchestrator");
        command.args(["--id", "orchestrator-1", "--config", "bad.toml"]);
        let (code, said) = Process(
            command
                .current_dir(&folder)
                .stderr(Stdio::piped())
                .spawn()
                .unwrap(),
        )
        .end();
        assert!(code == Some(1) && said.contains(words), "{text}: {said}");
        assert!(!folder.join("fleet-data").exists(), "{text}");
    }
}

#[test]
fn an_orchestrator_warns_of_a_roadmap_that_lacks_room() {
    let folder = folder("traffic-remarks");
    let map = rooms(&folder);
    let remarks = |more: &str| {
        let settings = fleet_deploy::setup::Settings::parse(&format!("map = {map:?}\n{more}")).unwrap();
        let rules = settings.traffic_rules(settings.open_map().unwrap().as_ref());
        rules.unwrap().unwrap().remarks().join("\n")
    };
    assert_eq!(remarks(&format!("{TRAFFIC}robots = 4")), "");
    assert_eq!(remarks("[traffic]"), "");
    let wide = remarks("traffic.radius = 0.6");
    assert!(wide.contains("lacks") && wide.contains("dock"), "{wide}");

    let hall = Hall::open("traffic-crowded", rooms, &format!("{TRAFFIC}robots = 500\n"));
    assert!(
        hall.said("o1").contains("but traffic.robots is 500"),
        "{}",
        hall.said("o1")
    );
}
