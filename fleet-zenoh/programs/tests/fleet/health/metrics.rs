//! The probes, and the metrics in a real Prometheus.

use std::fs;
use std::process::Command;

use fleet_deploy::answers::items;
use serde_json::Value;

use super::{Served, Site};
use crate::processes::{Fleet, err, leave_out, out, outside_of_fleets, until, until_ok};

const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/monitoring");

fn shipped(name: &str) -> String {
    fs::read_to_string(format!("{FILES}/{name}")).unwrap()
}

/// Waits until the query has a result.
#[track_caller]
fn finds(prometheus: &Served, query: &str) {
    let encoded: String = query.bytes().map(|byte| format!("%{byte:02X}")).collect();
    until_ok(query, || {
        let answer = prometheus.get(&format!("/api/v1/query?query={encoded}")).1;
        answer.contains(r#""result":[{"#).then_some(()).ok_or(answer)
    });
}

fn start_prometheus(site: &Site, targets: [&Served; 4]) -> Served {
    let targets = format!("{:?}", targets.map(|target| &target.address));
    let config = shipped("prometheus.yml").replace(r#"["127.0.0.1:9464"]"#, &targets);
    site.write("prometheus.yml", &config.replace("5s", "1s"));
    site.write("alerts.yml", &shipped("alerts.yml"));
    let mut command = Command::new("prometheus");
    command.args([
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=tsdb",
        "--web.listen-address=127.0.0.1:0",
    ]);
    let folder = &site.fleet.folder;
    Served::listening(
        command.current_dir(folder),
        &folder.join("prometheus.err"),
        "\"Listening on\" address=",
    )
}

#[test]
fn prometheus_scrapes_all_programs_raises_alerts_and_fills_the_dashboard() {
    let tested = Command::new("promtool")
        .args(["test", "rules", "alerts.test.yml"])
        .current_dir(FILES)
        .output();
    let Ok(tested) = tested else {
        return leave_out("FLEET_REQUIRE_PROMETHEUS", "Prometheus is not installed");
    };
    assert!(tested.status.success(), "{}{}", out(&tested), err(&tested));
    let site = Site::new(
        "prometheus",
        "health.checks.temperature = { file = 'heat', scale = 0.001 }",
    );
    site.write("heat", "101500\n");
    let (fleet, cell) = (&site.fleet, "Hall \"Ä\" \\ }\n2");
    let near = site.start(fleet.command("robot").args(["--cell", cell]));
    let router = Served::start(
        fleet.command("router").args(["--listen", "tcp/127.0.0.1:0"]),
        &fleet.folder.join("router.err"),
    );
    let mut scheduler = outside_of_fleets(Command::new(env!("CARGO_BIN_EXE_scheduler")));
    let scheduler = Served::start(
        scheduler.args(fleet.command("router").get_args()),
        &fleet.folder.join("scheduler.err"),
    );
    let prometheus = start_prometheus(&site, [&site.orchestrator, &near, &router, &scheduler]);
    for task in ["a", "b"] {
        site.submit(task, &[], 0.2);
        site.expect(task, "done", "near");
    }

    for query in [
        "sum(fleet_ready) == 4",
        "count(fleet_health_level{program='orchestrator'}) == 5",
        "fleet_tasks{state='done',priority='normal'} == 2",
        "fleet_tasks_ended_total{state='done'} == 2",
        "fleet_task_wait_seconds_count{priority='normal'} == 2",
        "sum(fleet_awards_total) >= 2",
        "fleet_frames_total{direction='received'} > 0",
        "fleet_step_seconds_sum > 0",
        "fleet_plan_seconds_count",
        "fleet_stranded_loads == 0",
        "fleet_health_check_value{node='near',check='temperature'} == 101.5",
        "ALERTS{alertname='FleetCheckFailed',alertstate='firing',node='near',check='temperature'}",
        &format!("fleet_health_cell_level{{cell={cell:?}}} == 2"),
    ] {
        finds(&prometheus, query);
    }
    let rules = shipped("alerts.yml");
    let words = rules.split(|c: char| !c.is_alphanumeric() && c != '_');
    words
        .filter(|word| word.starts_with("fleet_"))
        .for_each(|metric| finds(&prometheus, metric));
    let dashboard = shipped("dashboard.json")
        .replace("$fleet", "prometheus")
        .replace("$__rate_interval", "1m");
    let dashboard: Value = serde_json::from_str(&dashboard).unwrap();
    for target in items(&dashboard["panels"]).flat_map(|panel| items(&panel["targets"])) {
        finds(&prometheus, target["expr"].as_str().unwrap());
    }
}

#[test]
fn a_robot_is_ready_from_joining_until_it_is_told_to_stop() {
    let mut fleet = Fleet::new("probes", 0);
    fleet.orchestrator = None;
    let robot = Served::start(
        fleet.command("robot").args(["--id", "r"]),
        &fleet.folder.join("r.err"),
    );
    robot.shows("health_check_level", &["node"], 0.0);
    assert_eq!(
        ["/healthz", "/readyz", "/"].map(|path| robot.get(path).0),
        [200, 503, 404]
    );
    let taken = fleet
        .command("robot")
        .args(["--id", "s", "--metrics", &robot.address])
        .output()
        .unwrap();
    assert!(
        err(&taken).contains("metrics: cannot listen on"),
        "{}",
        err(&taken)
    );

    fleet.start_orchestrator();
    until("the robot is ready", || {
        (robot.get("/readyz").0 == 200).then_some(())
    });
    assert!(
        fleet
            .ctl_with(&["submit"], "id,x,y,service\nt,0,0,1000\n")
            .status
            .success()
    );
    until("the robot works", || {
        (fleet.task("t").0 == "running").then_some(())
    });
    robot.process.signal("TERM");
    until("the robot drains", || robot.get("/readyz").1.find("stopping"));
}
