//! Bodies that are not where the fleet believes, and what people see and do then.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::hall::{Hall, rooms};
use super::open_floor::empty;
use super::puppet::{Puppet, SPEED, distance};
use super::{TRAFFIC, errand, start_robots};
use crate::health::reported;
use crate::http::{Client, token};
use crate::processes::{Fleet, err, folder, free_port, out, until, until_ok};

const A: [f64; 2] = [2.1, 4.9];
const B: [f64; 2] = [7.7, 3.5];
const DOUBT: &str = "cannot have reached its pose";

#[track_caller]
fn until_prints(fleet: &Fleet, line: &str, words: &str) {
    until_ok(&format!("`{line}` says '{words}':"), || {
        let printed = out(&fleet.ctl(&Vec::from_iter(line.split(' '))));
        printed.contains(words).then_some(()).ok_or(printed)
    });
}

/// Two puppets in an empty hall.
struct Site {
    a: Puppet,
    b: Puppet,
    http: Client,
    metrics: String,
    fleet: Fleet,
}

impl Site {
    fn open(name: &str) -> Self {
        let settings = format!(
            "map = {:?}\non_loss_with_load = 'ask'\ntiming.lease = 5.0\ntiming.stopping = 1.5\nrobot.speed = {SPEED:?}\n\
             robot.capacity = [1]\nrobot.silence = 10.0\ntraffic = {{ radius = 0.4, robots = 2 }}\n",
            empty(&folder(&format!("{name}-map")))
        );
        let (mut fleet, metrics) = (
            Fleet::with(name, 0, &settings),
            format!("127.0.0.1:{}", free_port()),
        );
        let http = Client::of(&mut fleet, &["--metrics", &metrics]);
        let (a, b) = (Puppet::start(&fleet, "a", A), Puppet::start(&fleet, "b", B));
        until_prints(&fleet, "traffic", "grants have started");
        Site {
            a,
            b,
            http,
            metrics,
            fleet,
        }
    }

    #[track_caller]
    fn shows(&self, line: &str, words: &str) {
        until_prints(&self.fleet, line, words);
    }

    fn submit(&self, id: &str, robot: &str, stops: &Value) {
        let task = json!({"id": id, "robot": robot, "stops": stops});
        self.fleet.submit(&task.to_string());
    }

    fn send(&self, id: &str, robot: &str, [x, y]: [f64; 2], service: f64) {
        self.submit(id, robot, &json!([{"x": x, "y": y, "service": service}]));
    }

    #[track_caller]
    fn until_done(&self, task: &str) {
        until_ok(&format!("{task} is done:"), || {
            let state = self.http.get(&format!("tasks/{task}"));
            (state["phase"] == "done").then_some(()).ok_or(state)
        });
    }

    /// Waits until these are all incidents, each with its first alert. Those of a busy machine do not count.
    #[track_caller]
    fn until_incidents(&self, expected: &[(&str, &str)]) -> Vec<Value> {
        let is_of_machine = |id: &str| {
            ["cpu", "memory", "disk", "network"]
                .iter()
                .any(|check| id.starts_with(&format!("check:{check}:")))
        };
        until_ok(&format!("the incidents are {expected:?}:"), || {
            let mut all = self.http.get("alerts")["incidents"].as_array().unwrap().clone();
            all.retain(|one| !is_of_machine(one["id"].as_str().unwrap()));
            let found = Value::from_iter(all.iter().map(|one| json!([one["id"], one["alerts"][0]["id"]])));
            (found == json!(expected)).then_some(all).ok_or(found)
        })
    }

    fn counts_one(&self, condition: &str) -> bool {
        let (mut stream, mut text) = (TcpStream::connect(&self.metrics).unwrap(), String::new());
        stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").unwrap();
        stream.read_to_string(&mut text).unwrap();
        text.lines().any(|line| {
            line.starts_with("fleet_bodies{") && line.contains(condition) && line.ends_with(" 1.0")
        })
    }

    fn log_of_b(&self) -> String {
        fs::read_to_string(self.fleet.folder.join("b.said")).unwrap()
    }
}

#[test]
fn a_robot_goes_round_one_that_falls_across_its_way() {
    let (site, lies) = (Site::open("bodies-fall"), [7.7, 4.6]);
    site.send("work", "b", B, 600.0);
    site.b.until("b works", |b| b.count("work") == 1);
    site.send("pass", "a", [11.9, 4.9], 0.0);
    site.a.until("a is on its way", |a| a.at[0] > 4.5);
    {
        let mut b = site.b.body();
        (b.at, b.says) = (lies, json!({"radius": 0.8}));
    }
    site.until_done("pass");
    let metres = site.a.nearest_to(lies);
    assert!(metres >= 0.4 + 0.8, "{metres}");
    for line in ["status", "traffic", "explain work"] {
        site.shows(line, "has fallen");
    }
    reported(&site.fleet, "b", "pose", "WARN");
    site.until_incidents(&[("robot:b", "fallen")]);
    assert!(site.counts_one("fallen"));

    site.shows("halt b", "b stands still");
    site.shows("status", "has fallen");
    site.until_incidents(&[("robot:b", "fallen")]);
    site.b.body().says = json!({"radius": 0.4});
    site.until_incidents(&[("halted", "halted")]);
    site.shows("resume --robot b", "b ");
    site.b.until("b works again", |b| {
        b.count("work") == 2 && distance(b.at, B) < 0.15
    });
    site.until_incidents(&[]);
    assert_eq!(
        site.log_of_b()
            .matches("stands still: the body has fallen")
            .count(),
        1,
        "{}",
        site.log_of_b()
    );
}

#[test]
fn rooms_that_overlap_are_an_alert_unless_a_fall_explains_them() {
    let site = Site::open("bodies-near");
    site.send("come", "a", [6.3, 3.5], 0.0);
    site.until_done("come");
    site.shows("halt --all", "b stands still");
    site.until_incidents(&[("halted", "halted")]);
    site.b.body().says = json!({"radius": 1.2});
    site.until_incidents(&[("too-near", "too-near"), ("halted", "halted")]);
    site.b.body().says["fallen"] = true.into();
    site.until_incidents(&[("robot:b", "fallen"), ("halted", "halted")]);
}

#[test]
fn after_a_jump_both_places_stay_taken_until_the_pose_is_back() {
    let (site, stop) = (Site::open("bodies-jump"), [10.5, 3.5]);
    site.b.body().bias = [5.0, 4.0];
    site.shows("status", "pose in doubt");
    site.send("onto", "a", B, 0.0);
    site.send("away", "b", stop, 0.0);
    for line in ["status", "traffic", "explain away"] {
        site.shows(
            line,
            "was at (7.7, 3.5), and cannot have reached its pose (12.7, 7.5)",
        );
    }
    site.shows("traffic", "around (12.70, 7.50), where b may be");
    site.shows("explain onto", "no robot can reach");
    assert!(reported(&site.fleet, "b", "pose", "WARN").contains(DOUBT));
    site.until_incidents(&[("robot:b", "doubted-pose")]);
    assert!(site.counts_one("pose in doubt"));
    let data = site.fleet.folder.join("data");
    until("the event log has it", || {
        out(&site.fleet.ctl(&["events", data.to_str().unwrap()]))
            .contains(DOUBT)
            .then_some(())
    });
    assert!(site.a.nearest_to(B) >= 0.8 && site.b.body().commands.is_empty());

    site.b.body().bias = [0.0; 2];
    site.until_done("away");
    site.until_done("onto");
    assert!(distance(site.b.body().worked[0], stop) < 0.15);
    reported(&site.fleet, "b", "pose", "OK");
    site.until_incidents(&[]);
}

#[test]
fn a_new_localisation_or_one_order_ends_a_doubt() {
    let site = Site::open("bodies-ends");
    site.b.body().at = [13.3, 7.7];
    site.until_incidents(&[("robot:b", "doubted-pose")]);
    site.b.body().says = json!({"localised": true});
    site.until_incidents(&[]);

    site.b.body().at = B;
    let incidents = site.until_incidents(&[("robot:b", "doubted-pose")]);
    let said = err(&site.fleet.ctl(&["confirm-pose", "b", "a"]));
    assert!(said.contains("names a, which reports no doubted pose"), "{said}");
    let order = &incidents[0]["steps"][3]["orders"][0];
    let path = format!("orders/{}", order["verb"].as_str().unwrap());
    let confirm = || {
        site.http
            .with_order_id("first")
            .answer("POST", &path, &order["body"])
    };
    assert_eq!(confirm(), (200, json!({"robots": ["b"]})));
    site.until_incidents(&[]);

    (site.a.body().at, site.b.body().at) = ([2.1, 8.4], [13.3, 2.1]);
    site.until_incidents(&[("robot:a", "doubted-pose"), ("robot:b", "doubted-pose")]);
    // A repeated order must not vouch for a later jump.
    assert_eq!(confirm().0, 200);
    let printed = out(&site.fleet.ctl(&["confirm-pose", "--all"]));
    assert_eq!(printed.matches("is confirmed").count(), 2, "{printed}");
    site.until_incidents(&[]);
    site.send("on", "b", [11.9, 2.1], 0.0);
    site.until_done("on");
}

#[test]
fn work_is_halted_when_the_body_leaves_its_room() {
    let site = Site::open("bodies-roam");
    site.b.body().roam = 0.2;
    site.send("work", "b", B, 6.0);
    site.until_done("work");
    assert!(distance(site.b.body().worked[0], B) < 0.15);
    assert!(
        site.log_of_b().contains("has left its granted floor"),
        "{}",
        site.log_of_b()
    );
}

#[test]
fn a_miss_is_tried_again_with_pauses_and_strands_no_load() {
    let (site, [x, y]) = (Site::open("bodies-miss"), [4.9, 4.9]);
    site.submit(
        "box",
        "a",
        &json!([{"x": A[0], "y": A[1], "load": [1]}, {"x": x, "y": y, "load": [-1]}]),
    );
    site.a.until("a has the load", |a| a.worked.len() == 1);
    site.a.body().short = 0.4;
    site.a.until("a is near", |a| distance(a.at, [x, y]) < 0.4);
    let (before, began) = (site.a.body().count("drive"), Instant::now());
    site.a
        .until("a has tried again", |a| a.count("drive") >= before + 4);
    assert!(began.elapsed() > Duration::from_secs(2));
    site.a.body().short = 0.0;
    site.until_done("box");
    assert!(distance(site.a.body().worked[1], [x, y]) < 0.15);
    site.until_incidents(&[]);
}

#[test]
fn a_body_that_is_unavailable_or_steered_by_hand_makes_no_way() {
    let site = Site::open("bodies-manual");
    site.b.body().says = json!({"unavailable": "its hand is being changed"});
    site.shows("status", "b reports: its hand is being changed");
    site.send("onto", "a", B, 0.0);
    site.shows("explain onto", "no robot can reach");
    site.b.body().says = json!({"manual": true});
    site.shows("status", "in manual mode");
    reported(&site.fleet, "b", "availability", "WARN");
    site.until_incidents(&[("manual", "manual")]);
    assert!(site.counts_one("in manual mode"));
    assert_eq!(site.b.body().count("drive"), 0);
    site.b.body().says = json!({});
    site.until_done("onto");
}

#[test]
fn a_halted_robot_that_restarts_at_another_place_keeps_its_floor() {
    let mut hall = Hall::open(
        "bodies-restart",
        rooms,
        &format!("robot.speed = 4.0\n{TRAFFIC}robots = 2\n"),
    );
    start_robots(&mut hall, 2);
    hall.submit([errand("stay", "r1", "dock", 600.0)]);
    hall.until_prints("list --phase running", "stay");
    hall.prints("halt r1");
    hall.prints("cancel stay");
    hall.kill("r1");
    hall.start_robot("r1", "p1", &[]);
    hall.until_prints("status", DOUBT);
    hall.submit([errand("onto", "r2", "dock", 0.0)]);
    hall.until_prints("explain onto", "no robot can reach");
    assert!(
        hall.poses("r2")
            .iter()
            .all(|(_, at)| distance(*at, [3.5, 3.5]) >= 0.6)
    );
    let (leader, warning) = (hall.status().orchestrator, "r1 was at (3.5, 3.5)");
    until("the leader warns", || {
        hall.said(&leader).contains(warning).then_some(())
    });

    assert_eq!(hall.prints("confirm-pose r1"), "the pose of r1 is confirmed\n");
    hall.until_done(1);
    for (name, words) in [(&*leader, warning), ("r1", "fleetctl confirm-pose")] {
        assert_eq!(hall.said(name).matches(words).count(), 1, "{}", hall.said(name));
    }
}

#[test]
fn only_an_operator_confirms_a_pose_and_the_audit_has_it() {
    let map = rooms(&folder("bodies-roles-map"));
    let settings = format!(
        "map = {map:?}\nrobot.site = 'p1'\nrobot.speed = 6.0\n{TRAFFIC}robots = 1\nparking = ['p3']\n"
    );
    let mut fleet = Fleet::secured_with("bodies-roles", 1, &settings);
    let anna = Client::of(&mut fleet, &[]);
    until("it has parked", || {
        (anna.get("traffic")["robots"][0]["way"][0]["site"] == "p3").then_some(())
    });
    fleet.robots.clear();
    let _robot = fleet.start_robot(1);
    until_prints(&fleet, "status", DOUBT);

    let bob = anna.with(token(&fleet, "bob", "1"));
    for (who, order, code) in [
        (&bob, json!({"all": true}), 403),
        (&anna, json!({}), 409),
        (&anna, json!({"all": true, "robots": ["robot-1"]}), 409),
    ] {
        assert_eq!(
            who.answer("POST", "orders/confirm-pose", &order).0,
            code,
            "{order}"
        );
    }
    let said = err(&fleet.ctl(&["confirm-pose", "--all", "--certs", &fleet.certs("bob")]));
    assert!(said.contains("bob is an observer"), "{said}");
    for words in [
        "the pose of robot-1 is confirmed\n",
        "no robot reports a doubted pose\n",
    ] {
        assert_eq!(out(&fleet.ctl(&["confirm-pose", "--all"])), words);
    }
    until_ok("the audit has the order once", || {
        let text = fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).unwrap();
        let is_it =
            |line: &&str| line.contains("operator.anna") && line.contains("robot-1: is where its pose says");
        (text.lines().filter(is_it).count() == 1)
            .then_some(())
            .ok_or(text.clone())
    });
}

#[test]
fn a_robot_faces_the_heading_of_its_stop_with_and_without_traffic_control() {
    for (name, traffic) in [
        ("heading-free", String::new()),
        ("heading-lanes", format!("{TRAFFIC}robots = 1\n")),
    ] {
        let own = folder(&format!("{name}-map"));
        let (map, poses) = (rooms(&own), own.join("poses"));
        let settings = format!(
            "map = {map:?}\nrobot.site = 'p1'\nrobot.speed = 6.0\nrobot.pose_log = {poses:?}\n{traffic}"
        );
        let mut fleet = Fleet::with(name, 1, &settings);
        let http = Client::of(&mut fleet, &[]);
        let task =
            |heading: f64| json!({"stops": [{"x": 2.5, "y": 1.5, "heading": heading, "service": 600}]});
        let (_, refusal) = http.answer("PUT", "tasks/bin", &task(90.0));
        assert_eq!(refusal["error"]["field"], "stops[0].heading", "{refusal}");
        assert!(http.answer("PUT", "tasks/bin", &task(-2.0)).0 < 300);
        until_prints(&fleet, "list --phase running", "(2.5, 1.5)@-2.00");
        assert_eq!(fleet.json(&["list"])[0]["stops"][0]["heading"], -2.0);
        let poses = fs::read_to_string(poses).unwrap();
        assert!(
            poses.ends_with("\"heading\":-2.0,\"x\":2.5,\"y\":1.5}\n"),
            "{poses}"
        );
    }
}

#[test]
fn a_pose_outside_the_map_cannot_be_confirmed() {
    let site = Site::open("bodies-off-map");
    site.b.body().bias = [40.0, 0.0];
    until_prints(&site.fleet, "status", DOUBT);
    let said = err(&site.fleet.ctl(&["confirm-pose", "--all"]));
    assert!(said.contains("the pose of b is outside the map"), "{said}");
}
