//! `robot --body ros2`. The test plays the robot's servers and topics.

use std::fs;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use fleet_core::{Place, Point};
use fleet_deploy::body::{Body, Doing, Ros2, Target};
use fleet_deploy::setup::Settings;
use fleet_zenoh::ros2::message::{BatteryState, Message, Pose, PoseStamped, SpeedLimit, StringMessage};
use serde_json::Value;
use zenoh::Wait;

use super::server::{ABORTED, CANCELED, NAVIGATE, SUCCEEDED, Server, outcome, reply, service, target};
use super::{
    AMCL, Site, amcl, client, reopen_after_failure, settings, status_of_robot, submit, wait_for_phase,
};
use crate::processes::{Fleet, LONG, Process, err, folder, free_port, program, until};
use crate::stock;

/// A field of all lines of this kind in the robot's log.
pub(super) fn logged(fleet: &Fleet, what: &str, field: &str) -> Vec<String> {
    let log = fs::read_to_string(fleet.log(7)).unwrap();
    let lines = log
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let lines = lines.filter(|line| line["what"] == what);
    lines
        .map(|line| line[field].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn ten_tasks_end_once_despite_a_refusal_an_abort_a_cancellation_and_a_dead_server() {
    let site = Site::new("ros2-ten", "");
    let (fleet, mut server) = (&site.fleet, Server::new(&site.endpoint, NAVIGATE));
    // Each after the one before, so that the order of the goals is known. None can follow the cancelled one.
    let chain = |tasks: std::ops::RangeInclusive<u32>| {
        let first = *tasks.start();
        let rows: String = tasks
            .skip(1)
            .map(|k| format!("t{k},{k},0,t{}\n", k - 1))
            .collect();
        submit(fleet, &format!("id,x,y,after\nt{first},{first},0,\n{rows}"));
    };
    chain(1..=6);
    for k in 1..=10 {
        let next = |server: &Server, accepts| {
            let goal = server.next(accepts);
            assert_eq!(target(&goal), [f64::from(k), 0.0, 0.0]);
            goal
        };
        match k {
            2 => drop(next(&server, false)),
            4 => server.end(&next(&server, true), ABORTED, "a wall"),
            6 => {
                let goal = next(&server, true);
                assert!(fleet.ctl(&["cancel", "t6"]).status.success());
                server.agree_to_cancel(&goal);
                server.end(&goal, CANCELED, "");
                chain(7..=10);
                continue;
            }
            8 => {
                let _open = server.result_request(&next(&server, true));
                drop(server);
                server = Server::new(&site.endpoint, NAVIGATE);
            }
            _ => {}
        }
        server.end(&next(&server, true), SUCCEEDED, "");
    }
    for k in 1..=10 {
        wait_for_phase(fleet, &format!("t{k}"), if k == 6 { "cancelled" } else { "done" });
    }
    assert!(server.goals.try_recv().is_err());
    assert_eq!(
        logged(fleet, "end", "task"),
        [1, 2, 3, 4, 5, 7, 8, 9, 10].map(|k| format!("t{k}"))
    );
    assert_eq!(
        logged(fleet, "failed", "why"),
        [""; 0],
        "the aborted drive is only tried again"
    );
}

#[test]
fn the_fleet_knows_the_pose_at_rest_and_the_charge_and_stops_the_robot_at_the_end() {
    let site = Site::without_pose(
        "ros2-rest",
        "robot.battery.capacity = 1e6\nrobot.drain_within = 0",
    );
    let (ros, server) = (client(&site.endpoint), Server::new(&site.endpoint, NAVIGATE));
    amcl(&ros, 3.0, 4.0);
    let battery = BatteryState {
        percentage: 0.6,
        ..BatteryState::default()
    };
    until("both are known", || {
        ros.put("0/robot_7/battery_state/any/RIHS01_0", battery.encode())
            .wait()
            .unwrap();
        let robot = status_of_robot(&site.fleet);
        (robot["x"] == 3.0 && (robot["battery"].as_f64()? - 0.6).abs() < 1e-3).then_some(())
    });

    // A pose of another frame changes nothing: the robot heads from where it was.
    let mut pose = PoseStamped::default();
    (pose.header.frame_id, pose.pose) = ("odom".into(), Pose::on_floor(9.0, 9.0, 0.0));
    ros.put(AMCL, pose.encode()).wait().unwrap();
    submit(&site.fleet, "id,x,y\nt,3,9\n");
    let goal = server.next(true);
    assert_eq!(target(&goal), [3.0, 9.0, 90.0]);

    site.robot.signal("TERM");
    server.agree_to_cancel(&goal);
    server.end(&goal, CANCELED, "");
    let (code, said) = site.robot.end();
    assert!(code == Some(0) && said.contains("the frame \"odom\""), "{said}");
}

#[test]
fn the_goal_for_a_named_place_has_its_heading_and_the_coordinates_of_its_level() {
    let map = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../fleet-core/maps/tests/data/floors.toml"
    );
    let site = Site::new("ros2-map", &format!("map = {map:?}\nrobot.level = 'upper'"));
    let server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,site\nt,Büro\n");
    let goal = server.next(true);
    let [x, y, degrees] = target(&goal);
    assert_eq!([x, y, degrees.round()], [-4.25, 0.75, -115.0]);
    server.end(&goal, SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
}

#[test]
fn a_door_hears_the_slot_and_the_epoch_of_the_robot_even_if_it_listens_late() {
    let door = "resources = [{ name = 'gate', kind = 'door', regions = [[0.5, -2, 2, 2]] }]";
    let site = Site::new("ros2-door", door);
    let server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,x,y\nt,9,0\n");
    let _goal = server.next(true);
    let ros = client(&site.endpoint);
    let grants = ros
        .declare_subscriber("0/robot_7/resource_grants/**")
        .wait()
        .unwrap();
    let sample = grants.recv_timeout(LONG).unwrap().unwrap();
    let message = StringMessage::decode(&sample.payload().to_bytes()).unwrap();
    let epoch = until("the witness lists the holder", || {
        site.fleet.json(&["resources"])[0]["holders"][0]["epoch"].as_u64()
    });
    assert_eq!(
        serde_json::from_str::<Value>(&message.data).unwrap(),
        serde_json::json!({ "robot": "robot-7", "resource": "gate", "slot": 0, "epoch": epoch })
    );
}

#[test]
fn the_controller_hears_the_speed_limit_even_if_it_listens_late() {
    let site = Site::new("ros2-speed", "");
    site.fleet
        .json(&["settings", "set", "speed=0.3", "--why", "wet floor"]);
    until("the robot runs it", || {
        (site.fleet.json(&["settings", "status"])[0]["runs"] == 1).then_some(())
    });
    let ros = client(&site.endpoint);
    let limits = ros.declare_subscriber("0/robot_7/speed_limit/**").wait().unwrap();
    let next = || {
        let sample = limits.recv_timeout(LONG).unwrap().unwrap();
        let limit = SpeedLimit::decode(&sample.payload().to_bytes()).unwrap();
        (limit.percentage, limit.speed_limit)
    };
    assert_eq!(next(), (false, 0.3));
    site.fleet
        .json(&["settings", "set", "--unset", "speed", "--why", "dry"]);
    until("the limit is lifted", || (next() == (false, 0.0)).then_some(()));
}

#[test]
fn an_action_does_the_work_at_each_stop() {
    let site = Site::new("ros2-action", "ros2.work_action = 'work'");
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    let arrive = || drive.end(&drive.next(true), SUCCEEDED, "");
    let stop = r#"{"x": 1, "y": 0, "service": 900}"#;
    submit(
        &site.fleet,
        &format!(r#"{{"id": "t", "note": "lift", "on_loss": "retry", "stops": [{stop}, {stop}]}}"#),
    );
    arrive();
    work.end(&work.next(true), ABORTED, "no pallet");
    reopen_after_failure(&site.fleet, "t", "no pallet");
    arrive();
    let _open = work.result_request(&work.next(true));
    drop(work);
    let work = Server::new(&site.endpoint, "work");
    reopen_after_failure(&site.fleet, "t", "restarted during the work");
    for stop in 0..2 {
        arrive();
        let goal = work.next(true);
        let told: Value = serde_json::from_slice(&goal[24..goal.len() - 1]).unwrap();
        assert!(told["stop"] == stop && told["task"]["note"] == "lift", "{told}");
        work.end(&goal, SUCCEEDED, "");
    }
    wait_for_phase(&site.fleet, "t", "done");
    assert_eq!(
        logged(&site.fleet, "failed", "why"),
        [
            "the robot gave up the work: no pallet",
            "the server was restarted during the work"
        ]
    );

    // The robot does not drive off while cancelled work goes on.
    submit(&site.fleet, "id,x,y\nu,2,0\n");
    arrive();
    let goal = work.next(true);
    assert!(site.fleet.ctl(&["cancel", "u"]).status.success());
    work.agree_to_cancel(&goal);
    submit(&site.fleet, "id,x,y\nv,3,0\n");
    until("it starts", || {
        logged(&site.fleet, "start", "task")
            .contains(&"v".into())
            .then_some(())
    });
    assert!(drive.goals.recv_timeout(Duration::from_millis(500)).is_err());
    work.end(&goal, CANCELED, "");
    arrive();
}

#[test]
fn the_goal_names_the_action_of_the_stop_and_its_result_is_kept() {
    let site = Site::new(
        "ros2-result",
        "robot.actions = ['inspect']\nros2.work_action = 'work'",
    );
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    submit(
        &site.fleet,
        "id,x,y,to_x,to_y,to_action,to_parameters\nt,1,0,1,0,inspect,gauge=3\n",
    );
    for (action, gauge) in [(None, None), (Some("inspect"), Some(3))] {
        drive.end(&drive.next(true), SUCCEEDED, "");
        let goal = work.next(true);
        let told: Value = serde_json::from_slice(&goal[24..goal.len() - 1]).unwrap();
        assert_eq!(
            (told["action"].as_str(), told["parameters"]["gauge"].as_u64()),
            (action, gauge)
        );
        work.end(&goal, SUCCEEDED, "4.2 bar");
    }
    wait_for_phase(&site.fleet, "t", "done");
    let results = &site.fleet.json(&["explain", "t"])["results"];
    assert_eq!(*results, serde_json::json!([{ "stop": 1, "text": "4.2 bar" }]));
}

#[test]
fn a_service_does_the_work_or_fails_or_takes_too_long() {
    let site = Site::new(
        "ros2-service",
        "ros2.work_service = '/robot_7/lift'\nros2.work_timeout = 3",
    );
    let (ros, drive) = (client(&site.endpoint), Server::new(&site.endpoint, NAVIGATE));
    let calls = service(&ros, "lift");
    let next_call = || {
        drive.end(&drive.next(true), SUCCEEDED, "");
        calls.recv_timeout(LONG).unwrap()
    };
    submit(&site.fleet, "id,x,y,service,on_loss\nt,1,0,900,retry\n");
    reply(&next_call(), &outcome(0, "too heavy"));
    reopen_after_failure(&site.fleet, "t", "too heavy");
    let _unanswered = next_call();
    reopen_after_failure(&site.fleet, "t", "ros2.work_timeout");
    reply(&next_call(), &outcome(1, ""));
    wait_for_phase(&site.fleet, "t", "done");
    assert_eq!(
        logged(&site.fleet, "failed", "why"),
        [
            "the robot gave up the work: too heavy",
            "the work took longer than ros2.work_timeout"
        ]
    );
}

#[test]
fn a_place_has_the_pose_that_the_body_was_told_and_work_is_a_time_by_default() {
    let (_router, endpoint) = stock::router(free_port);
    let server = Server::new(&endpoint, NAVIGATE);
    let text = settings(
        &endpoint,
        "robot.id = 'r'\nros2.namespace = 'robot_7/'\nros2.domain = 0",
    );
    let settings = Settings::parse(&text).unwrap();
    let body = Ros2::open(
        settings.ros2.as_ref().unwrap(),
        &settings.as_robot().unwrap(),
        &AtomicBool::new(false),
    );
    let dock = Target {
        point: Point::new(5.0, 6.0),
        heading: Some(-std::f64::consts::FRAC_PI_2),
    };
    let mut body = body
        .unwrap()
        .unwrap()
        .with_places(move |place| (place == Place::Site(1)).then_some(dock));
    let mut drive = |site| {
        body.drive(Place::Site(site), Instant::now());
        until("the drive ends", || {
            Some(body.look(Instant::now())).filter(|doing| *doing != Doing::Busy)
        })
    };
    assert_eq!(
        drive(2),
        Doing::Failed("the robot has no map with the place 2".into())
    );
    std::thread::scope(|scope| {
        let driving = scope.spawn(|| drive(1));
        let goal = server.next(true);
        server.end(&goal, SUCCEEDED, "");
        assert_eq!(
            (target(&goal), driving.join().unwrap()),
            ([5.0, 6.0, -90.0], Doing::Finished)
        );
    });

    let task = serde_json::json!({ "id": "t", "stops": [{ "x": 5, "y": 6, "service": 10 }] });
    let (task, now) = (fleet_site::tasks::task(&task).unwrap(), Instant::now());
    body.execute(&task, &task.stops()[0], now);
    let after = [9, 10].map(|seconds| body.look(now + Duration::from_secs(seconds)));
    assert_eq!(after, [Doing::Busy, Doing::Finished]);
}

#[test]
fn a_wrong_setting_is_named_before_the_robot_waits_for_its_router() {
    let folder = folder("ros2-wrong");
    // It accepts connections, and never answers.
    let router = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = router.local_addr().unwrap().to_string();
    let robot = |line: &str| {
        fs::write(
            folder.join("robot.toml"),
            format!("[ros2]\nconnect = ['tcp/{address}']\n{line}"),
        )
        .unwrap();
        let mut robot = program("robot");
        robot
            .current_dir(&folder)
            .args(["--id", "r", "--body", "ros2", "--config", "robot.toml"]);
        robot
    };
    for (line, expected) in [
        (
            "namespace = '/robot-7'",
            "ros2.namespace: ROS does not accept '/robot-7'",
        ),
        (&format!("namespace = '{}'", "a".repeat(240)), "247 bytes"),
        ("distribution = 'noetic'", "ros2.distribution: must be humble"),
        ("bridge = 'site a'", "ros2.bridge: "),
        ("pose_topic = '~/pose'", "ros2.pose_topic: "),
        ("work_action = 'a'\nwork_service = 'b'", "not both"),
        ("work_timeout = inf", "ros2.work_timeout: "),
        ("battery_timeout = 0", "ros2.battery_timeout: "),
        ("goal_tolerance = nan", "ros2.goal_tolerance: "),
    ] {
        let said = err(&robot(line).output().unwrap());
        assert!(said.contains(expected), "{line}: {said}");
    }
    let said = err(&robot("").args(["--ros2", &address]).output().unwrap());
    assert!(said.contains("takes tcp/HOST:PORT"), "{said}");

    let waiting = Process(
        robot("lease = 1")
            .stderr(std::process::Stdio::piped())
            .spawn()
            .unwrap(),
    );
    router.set_nonblocking(true).unwrap();
    until("it connects", || router.accept().ok());
    waiting.signal("INT");
    let (code, said) = waiting.end();
    assert!(code == Some(0) && said.contains("waits for a router"), "{said}");
}

#[test]
fn without_its_checks_a_robot_in_another_domain_is_a_warning_and_then_a_failure() {
    let site = Site::new(
        "ros2-domain",
        "ros2.domain = 5\nros2.patience = 7\nrobot.drain_within = 0\n\
         health.checks = { pose.effect = 'none', navigation.effect = 'none' }",
    );
    let _server = Server::new(&site.endpoint, NAVIGATE);
    submit(&site.fleet, "id,x,y\nt,1,0\n");
    let why = until("it fails", || logged(&site.fleet, "failed", "why").pop());
    assert!(why.contains("answers at 5/robot_7/navigate_to_pose"), "{why}");
    site.robot.signal("TERM");
    let (_, said) = site.robot.end();
    assert!(said.contains(&format!("WARN ros2: {why}")), "{said}");
}

#[test]
fn a_pick_that_succeeds_although_it_is_cancelled_is_not_repeated() {
    let site = Site::new("ros2-crossed", "robot.capacity = [10]\nros2.work_action = 'work'");
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    let stops = r#"[{"x": 1, "y": 0, "load": [4]}, {"x": 2, "y": 0, "load": [-4]}]"#;
    submit(&site.fleet, &format!(r#"{{"id": "crossed", "stops": {stops}}}"#));
    drive.end(&drive.next(true), SUCCEEDED, "");
    let pick = work.next(true);
    std::thread::scope(|scope| {
        let halt = scope.spawn(|| site.fleet.ctl(&["halt", "robot-7"]));
        work.agree_to_cancel(&pick);
        work.end(&pick, SUCCEEDED, "");
        assert!(halt.join().unwrap().status.success());
    });
    assert!(site.fleet.ctl(&["resume", "--robot", "robot-7"]).status.success());
    drive.end(&drive.next(true), SUCCEEDED, "");
    assert_eq!(target(&drive.next(true))[0], 2.0);
    assert!(work.goals.try_recv().is_err());
}

#[test]
fn a_load_may_be_aboard_after_work_whose_outcome_nobody_knows() {
    let more = "robot.capacity = [10]\nros2.work_action = 'work'\nros2.work_timeout = 3";
    let site = Site::new("ros2-doubt", more);
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    let pick = |work: &Server| {
        drive.end(&drive.next(true), SUCCEEDED, "");
        work.next(true)
    };
    let order = |id: &str| {
        let stops = r#"[{"x": 1, "y": 0, "load": [4]}, {"x": 2, "y": 0, "load": [-4]}]"#;
        submit(
            &site.fleet,
            &format!(r#"{{"id": "{id}", "on_loss": "ask", "stops": {stops}}}"#),
        );
    };
    let until_in_doubt = |id: &str| {
        let load = until("the load is stranded", || {
            site.fleet.json(&["explain", id])["stranded"].get(0).cloned()
        });
        assert!(load["certain"] == false && load["load"][0] == 4.0, "{load}");
    };
    order("slow");
    // The robot knows that it has nothing, and so it can try again without being cleared.
    work.end(&pick(&work), ABORTED, "no pallet");
    reopen_after_failure(&site.fleet, "slow", "no pallet");
    let goal = pick(&work);
    work.agree_to_cancel(&goal);
    work.end(&goal, CANCELED, "");
    until_in_doubt("slow");

    order("forgotten");
    let _open = work.result_request(&pick(&work));
    drop(work);
    let _work = Server::new(&site.endpoint, "work");
    until_in_doubt("forgotten");
    assert_eq!(
        logged(&site.fleet, "failed", "why"),
        ["the robot gave up the work: no pallet"]
    );
}

#[test]
fn by_default_an_aborted_goal_is_not_sent_again_until_a_person_reopens_the_task() {
    let site = Site::new("ros2-aborted", "ros2.work_action = 'work'");
    let [drive, work] = [NAVIGATE, "work"].map(|action| Server::new(&site.endpoint, action));
    submit(&site.fleet, "id,x,y,service\nt,1,0,900\n");
    drive.end(&drive.next(true), SUCCEEDED, "");
    work.end(&work.next(true), ABORTED, "the arm is stuck");
    reopen_after_failure(&site.fleet, "t", "the arm is stuck");
    drive.end(&drive.next(true), SUCCEEDED, "");
    work.end(&work.next(true), SUCCEEDED, "");
    wait_for_phase(&site.fleet, "t", "done");
}
