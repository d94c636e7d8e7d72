//! Fleets on maps: ways around walls, named places, levels, and one map for all nodes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::time::{Duration, Instant};

use fleet_core::{Place, Pose, Stop, Task};
use fleet_deploy::body::{Body, Doing, Target};
use fleet_deploy::map::RobotMap;
use fleet_deploy::setup::Settings;
use serde_json::{Value, json};

use crate::left_out;
use crate::processes::{Fleet, Process, err, folder, out, program, three_orchestrators, until, until_ok};

/// A battery that lasts for 2 km, and so tells how far the robot drove. Heartbeats round that to 3 cm.
const ODOMETER: &str =
    "robot.battery = { capacity = 2e3, level = 1.0, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }\n";

fn sample(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../fleet-core/maps/tests/data")
        .join(name)
}

/// A fleet without robots in which only the orchestrator has read `map`.
pub(crate) fn fleet_on(name: &str, map: &Path) -> Fleet {
    let line = format!("map = {map:?}\n");
    let fleet = Fleet::with(name, 0, &format!("{ODOMETER}{line}"));
    edit_settings(&fleet, &line, "");
    fleet
}

fn edit_settings(fleet: &Fleet, old: &str, new: &str) {
    let file = fleet.folder.join("fleet.toml");
    fs::write(&file, fs::read_to_string(&file).unwrap().replace(old, new)).unwrap();
}

fn add_robot(fleet: &mut Fleet, id: &str, flags: &[&str]) {
    let process = fleet.command("robot").args(["--id", id]).args(flags).spawn();
    fleet.robots.push(Process(process.unwrap()));
    until("it has joined", || {
        (fleet.alive() == fleet.robots.len()).then_some(())
    });
}

/// The robot that does the task.
#[track_caller]
fn done_by(fleet: &Fleet, task: &str) -> String {
    until("it is done", || {
        Some(fleet.task(task)).filter(|(phase, _)| phase == "done")?.1
    })
}

/// The first robot, when it has driven this far.
#[track_caller]
fn after_driving(fleet: &Fleet, metres: f64) -> Value {
    until_ok(&format!("it has driven {metres} m"), || {
        let robot = fleet.status()["robots"][0].take();
        let driven = 2e3 * (1.0 - robot["battery"].as_f64().unwrap());
        if (driven - metres).abs() < 0.04 {
            Ok(robot)
        } else {
            Err(robot)
        }
    })
}

#[test]
fn a_robot_gets_the_map_and_drives_around_the_wall() {
    let mut fleet = fleet_on("map-wall", &sample("hall.yaml"));
    add_robot(&mut fleet, "a", &["--at", "-0.25,-2.75", "--speed", "4"]);
    fleet.submit("id,x,y\nbehind,0.75,-2.75");
    until("it is done", || {
        let status = &fleet.status();
        let [x, y] = ["x", "y"].map(|axis| status["robots"][0][axis].as_f64().unwrap());
        assert!(y > 1.0 || !(0.0..0.5).contains(&x), "in the wall: {x}, {y}");
        (status["tasks"]["done"] == 1).then_some(())
    });
    after_driving(&fleet, 4.0 + 1.0 + 4.0);

    // In a straight line, `a` is nearer.
    add_robot(&mut fleet, "b", &["--at", "-4.25,-2.75", "--speed", "4"]);
    fleet.submit("id,x,y\nbefore,-0.25,-2.75");
    assert_eq!(done_by(&fleet, "before"), "b");
    let said = err(&fleet.ctl_with(&["submit"], "id,x,y\nwall,0.25,0"));
    assert!(said.contains("is on an obstacle"), "{said}");
}

/// Lets a fleet of its own drive each trip: the map, the robot's start, the stop, and the metres.
fn drive(prefix: &str, trips: &[(PathBuf, &str, Value, f64)]) {
    std::thread::scope(|scope| {
        for (k, (map, start, stop, metres)) in trips.iter().enumerate() {
            scope.spawn(move || {
                let mut fleet = fleet_on(&format!("{prefix}-{k}"), map);
                add_robot(&mut fleet, "a", &[start, "--speed", "1000"]);
                fleet.submit(&json!({ "id": "t", "stops": [stop] }).to_string());
                done_by(&fleet, "t");
                after_driving(&fleet, *metres);
            });
        }
    });
}

#[test]
fn fleets_follow_the_lanes_of_each_format() {
    let trips = [
        ("ring.geojson", "--site=8", json!(7), 8.0),
        ("roads.json", "--site=0", json!(2), 7.5),
        ("curve.lif.json", "--site=a", json!("press"), 15.7),
        ("tower.building.yaml", "--site=door", json!("007"), 34.0),
        ("tower.graph.yaml", "--site=door", json!("007"), 34.0),
    ];
    drive(
        "map-lanes",
        &trips.map(|(map, start, site, metres)| (sample(map), start, json!({ "site": site }), metres)),
    );
}

/// The tests of `fleet-maps` hold the distances on these maps against a search of their own.
#[test]
fn fleets_drive_the_shortest_ways_of_published_maps() {
    let data = std::env::var_os("FLEET_DATA").map(PathBuf::from);
    let Some(data) = data.filter(|data| data.join("maps").exists()) else {
        return left_out::say("FLEET_DATA names no folder with published maps");
    };
    let trips = [
        ("maps/nav2/depot.yaml", "--at=2.025,7.025", "28.525,4.525"),
        ("maps/nav2/depot_graph.geojson", "--site=0", "25"),
        ("maps/lif/example.lif.json", "--site=Node A", "station-002"),
        ("maps/rmf/office.building.yaml", "--site=pantry", "coe"),
        ("movingai/maze-32-32-4.map", "--at=1.5,30.5", "28.5,3.5"),
    ];
    let trips = trips.map(|(map, start, to)| {
        let from = start.split_once('=').unwrap().1;
        let facts = check(&data.join(map), &["--no-picture", "--from", from, "--to", to]);
        let stop = match serde_json::from_str::<[f64; 2]>(&format!("[{to}]")) {
            Ok([x, y]) => json!({ "x": x, "y": y }),
            Err(_) => json!({ "site": to }),
        };
        (data.join(map), start, stop, facts["distance"].as_f64().unwrap())
    });
    drive("map-real", &trips);
}

#[test]
fn tasks_name_places_and_levels_and_lists_show_them() {
    let mut fleet = fleet_on("map-names", &sample("floors.toml"));
    add_robot(&mut fleet, "a", &["--site", "dock"]);
    fleet.submit("id;site;to_x;to_y;to_level\nup;BÜRO;-3,25;0,75;upper");
    done_by(&fleet, "up");
    let robot = after_driving(&fleet, 2.0 + 7.0 + 3.0 + 1.0);
    assert_eq!(json!([robot["level"], robot["x"]]), json!(["upper", -3.25]));
    let list = out(&fleet.ctl(&["list"]));
    assert!(list.contains("Büro (-3.25, 0.75, upper)"), "{list}");
    fleet.submit(&fleet.json(&["list"]).to_string());
    assert_eq!(
        fleet.json(&["halt", "--region=-4,0,-3,1"])["robots"],
        json!(["a"])
    );

    let map = sample("floors.toml").display().to_string();
    for (tasks, cause) in [
        ("id,site\nt,dok", "no place 'dok'; it has dock, "),
        ("id,x,y,level\nt,1,1,roof", "no level 'roof'"),
        ("id,site,level\nt,dock,upper", "is on level ground"),
        ("id,x,y\nt,30,0", "is outside the map"),
    ] {
        let said = err(&fleet.ctl_with(&["submit"], tasks));
        assert!(said.contains(cause), "{said}");
        let said = err(&fleet.ctl_with(&["submit", "--dry-run", "--map", &map], tasks));
        assert!(said.contains("line 2: ") && said.contains(cause), "{said}");
    }
    let lost = fleet
        .command("robot")
        .args(["--id", "b", "--site", "roof"])
        .spawn();
    let (code, said) = Process(lost.unwrap()).end();
    assert!(
        code == Some(1) && said.contains("robot.site: the map has no"),
        "{said}"
    );
}

#[test]
fn robots_with_certificates_follow_the_orchestrator_to_a_large_map() {
    let mut fleet = Fleet::secured_with("map-change", 1, &format!("{ODOMETER}# map"));
    let said = err(&fleet.ctl_with(&["submit"], "id,site\nt,dock"));
    assert!(said.contains("start the orchestrators with --map"), "{said}");
    // So many vertices need several pieces.
    let vertices: Vec<_> = (1..9_000).map(|k| [f64::from(k).sqrt(), 0.0]).collect();
    let roads = json!({ "vertices": vertices, "edges": [{ "from": 0, "to": 8_000, "length": 33 }] });
    fs::write(fleet.folder.join("roads.json"), roads.to_string()).unwrap();
    edit_settings(&fleet, "# map", "map = 'roads.json'");
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    let kept = fleet.folder.join("data/robot-1.map");
    until("the robot has the map", || {
        fs::read(&kept).ok().filter(|bytes| bytes.len() > 50_000)
    });
    fleet.submit("id,site\nt,8000");
    done_by(&fleet, "t");
    after_driving(&fleet, 33.0);
}

#[test]
fn an_orchestrator_with_another_map_is_kept_out() {
    let folder = folder("map-differs");
    let (endpoints, text) = three_orchestrators("map-differs", &folder);
    fs::write(folder.join("fleet.toml"), text).unwrap();
    let command = |name| {
        let mut command = program(name);
        command.arg("--config").arg(folder.join("fleet.toml"));
        command
    };
    let _running = [(0, "ring.geojson"), (1, "hall.yaml"), (2, "hall.yaml")].map(|(k, map)| {
        let mut command = command("orchestrator");
        command.args(["--id", &format!("o{}", k + 1), "--listen", &endpoints[k], "--map"]);
        Process(command.arg(sample(map)).stderr(Stdio::null()).spawn().unwrap())
    });
    until_ok("only o1 is kept out", || {
        let said = out(&command("fleetctl").arg("status").output().unwrap());
        let is_so = ["o1 is kept out", "map is ", "leads"]
            .iter()
            .all(|words| said.contains(words));
        if is_so && said.matches("is kept out").count() == 1 {
            Ok(())
        } else {
            Err(said)
        }
    });
}

/// A body that is at once wherever it is sent, and tells where that is.
struct Own(Place, RobotMap, Sender<Option<Target>>);

impl Body for Own {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn drive(&mut self, to: Place, _: Instant) {
        self.0 = to;
        self.2.send(self.1.target(to)).unwrap();
    }
    fn execute(&mut self, _: &Task, _: &Stop, _: Instant) {}
    fn charge(&mut self, _: f64, _: Instant) {}
    fn halt(&mut self, _: Instant) {}
    fn look(&mut self, _: Instant) -> Doing {
        Doing::Finished
    }
    fn pose(&self) -> Pose {
        self.0.into()
    }
    fn battery(&self) -> Option<f64> {
        None
    }
}

#[test]
fn a_body_of_ones_own_stays_on_its_level_and_gets_headings() {
    static STOP: AtomicBool = AtomicBool::new(false);
    let fleet = fleet_on("map-own", &sample("floors.toml"));
    let mut settings = Settings::open(fleet.folder.join("fleet.toml")).unwrap();
    settings.robot.id = Some("own".into());
    settings.robot.level = Some("upper".into());
    settings.data = fleet.folder.join("data");
    let (map, (tell, goals)) = (RobotMap::of(&settings).unwrap(), channel());
    let body = Own(Place::at(-2.0, 0.0), map.clone(), tell);
    let robot =
        std::thread::spawn(move || fleet_deploy::robot::serve(&settings, &map, |_| body, None, &STOP));
    until("it has joined", || (fleet.alive() == 1).then_some(()));
    fleet.submit("id,site\ndown,dock\nup,Büro");
    let goal = goals.recv_timeout(Duration::from_secs(60)).unwrap().unwrap();
    assert_eq!(
        (goal.point.x(), goal.point.y(), goal.heading),
        (-4.25, 0.75, Some(-2.0))
    );
    done_by(&fleet, "up");
    let down = fleet.json(&["explain", "down"]);
    assert_eq!(json!([down["phase"], down["award"]]), json!(["open", null]));
    STOP.store(true, Ordering::Relaxed);
    robot.join().unwrap().unwrap();
}

fn check(map: &Path, flags: &[&str]) -> Value {
    let output = program("fleetctl")
        .args(["--json", "map", "check"])
        .arg(map)
        .args(flags)
        .output()
        .unwrap();
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", err(&output)))
}

#[test]
fn map_check_counts_measures_and_draws() {
    let picture = folder("map-check").join("levels.svg").display().to_string();
    let facts = check(
        &sample("floors.toml"),
        &[
            "--picture",
            &picture,
            "--from",
            "dock",
            "--to",
            "-4.25,0.75,upper",
        ],
    );
    assert_eq!(facts["distance"], 12.0);
    assert_eq!(facts["levels"][1]["cells"], json!([20, 12]));
    assert_eq!(facts["parts"].as_array().unwrap().len(), 3);
    assert_eq!(
        facts["unreached"],
        json!([{ "name": "vault <1>", "why": "no way leads there" }])
    );
    assert!(
        fs::read_to_string(picture)
            .unwrap()
            .contains(">vault &lt;1&gt;</text>")
    );
    let facts = check(&sample("roads.json"), &["--no-picture"]);
    assert_eq!(facts["unreached"][0]["why"], "no way leads back");
}

#[test]
fn map_check_shows_the_roadmap_only_when_asked() {
    let (map, picture) = (sample("floors.toml"), folder("map-roadmap").join("levels.svg"));
    let flags = [
        "--roadmap",
        "--robot-radius=0.3",
        "--picture",
        picture.to_str().unwrap(),
    ];
    let facts = check(&map, &flags);
    assert_eq!(facts["roadmap"]["core_vertices"], 62);
    assert_eq!(facts["roadmap"]["robots"], 61);
    assert_eq!(facts["roadmap"]["unreached"][0]["name"], "vault <1>");
    assert!(fs::read_to_string(&picture).unwrap().contains(">dead end</text>"));
    assert_eq!(check(&map, &["--no-picture"]).get("roadmap"), None);

    let run = |radius: &str| {
        let mut command = program("fleetctl");
        command.args([
            "map",
            "check",
            "--no-picture",
            "--roadmap",
            "--robot-radius",
            radius,
        ]);
        command.arg(&map).output().unwrap()
    };
    let said = out(&run("0.3"));
    assert!(said.contains("make way for each other: 61"), "{said}");
    let refused = run("-1");
    assert!(!refused.status.success());
    assert!(err(&refused).contains("radius: must be from 0.01 to 100, but is -1"));
}

#[test]
fn an_orchestrator_refuses_a_wrong_map_and_a_charger_in_a_wall() {
    let folder = folder("map-wrong");
    for (map, cause) in [
        ("hall.pgm", "name the YAML file"),
        ("hall.yaml", "chargers[0]: is on an obstacle"),
    ] {
        fs::write(
            folder.join("fleet.toml"),
            format!("map = {:?}\nchargers = [[0.25, 0]]", sample(map)),
        )
        .unwrap();
        let mut command = program("orchestrator");
        command.args([
            "--id=orchestrator-1",
            "--config=fleet.toml",
            "--listen=tcp/127.0.0.1:0",
        ]);
        let (code, said) = Process(
            command
                .current_dir(&folder)
                .stderr(Stdio::piped())
                .spawn()
                .unwrap(),
        )
        .end();
        assert!(code == Some(1) && said.contains(cause), "{said}");
    }
}

#[test]
fn maps_beyond_the_limits_are_refused_under_a_cap_on_memory() {
    let file = folder("map-limits").join("map");
    let model = |content: String| format!("<model>{content}</model>");
    let tables = |key: &str| format!("{{{key}, \"x\": [{}0]}}", "{\"a\":0},".repeat(3_000_000));
    let attributes: String = ('a'..='z').map(|key| format!(" {key}=''")).collect();
    for (text, cause) in [
        (model("<p a=''/>".repeat(2_000_000)), "200000 XML elements"),
        (
            model(format!("<p{attributes}/>").repeat(50_000)),
            "1000000 XML attributes",
        ),
        (model("<p>".repeat(1_000_000)), "64 XML elements within"),
        (tables("\"format_version\": \"0.1\""), "1000000 values"),
        (tables("\"feature_type\": \"rmf_lane\""), "1000000 values"),
    ] {
        fs::write(&file, text).unwrap();
        let mut capped = std::process::Command::new("sh");
        capped.args([
            "-c",
            "ulimit -v 1000000 && exec \"$0\" map check --no-picture \"$1\"",
        ]);
        let output = capped
            .arg(crate::processes::path("fleetctl"))
            .arg(&file)
            .output()
            .unwrap();
        assert!(
            output.status.code().is_some() && err(&output).contains(cause),
            "{}",
            err(&output)
        );
    }
}
