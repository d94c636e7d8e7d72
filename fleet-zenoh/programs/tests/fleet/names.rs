//! What people have named keeps its name in all that the programs show, and messages say what to do.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use fleet_core::TaskId;
use fleet_deploy::{answers, names};
use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, fed, folder, free_port, out, program, until, until_ok};

const ORCHESTRATOR: &str = "orchestrator-north-hall";
const ROBOT: &str = "humanoid-line-a-07";
const ABSENT: &str = "humanoid.line-b.spare";
const FIRST: &str = "WMS-2026-12-26-000417";
const SECOND: &str = "WMS-2026-12-26-000418";
const PATROL: &str = "north-gate-camera-check";
const SHORT_LEASE: &str = "timing = { heartbeat = 0.2, lease = 1.5, suspicion = 1.0 }\n";

fn id(name: &str) -> String {
    names::name(names::id(name).unwrap())
}

fn said(output: &Output) -> String {
    out(output) + &err(output)
}

#[track_caller]
fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "'{part}' is not in:\n{text}");
    }
}

/// Fails if `text` has a UUID, a place in a source file, or the dump of an error.
#[track_caller]
fn is_plain(text: &str) {
    let is_uuid = |start: usize| {
        text.get(start..start + 36)
            .is_some_and(|part| part.parse::<TaskId>().is_ok())
    };
    assert!(!(0..text.len()).any(is_uuid), "a UUID is in:\n{text}");
    assert!(!text.contains(".rs:") && !text.contains("Err("), "{text}");
}

fn http(address: &str, request: &str, body: &str) -> String {
    let mut stream = until_ok("it listens", || TcpStream::connect(address));
    let head = format!(
        "Host: {address}\r\nContent-Type: application/json\r\nContent-Length: {}",
        body.len()
    );
    write!(stream, "{request} HTTP/1.0\r\n{head}\r\n\r\n{body}").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}

/// A site on a map whose corner is not at (0, 0). Its programs log into files.
struct Site {
    folder: PathBuf,
    /// Of the links, the page and the metrics.
    addresses: [String; 3],
}

impl Site {
    fn new(name: &str, more: &str) -> Self {
        let (folder, addresses) = (
            folder(name),
            [(); 3].map(|()| format!("127.0.0.1:{}", free_port())),
        );
        let hall = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fleet-core/maps/tests/data/hall.yaml");
        let places = "[places]\ndock = { x = -3.0, y = -1.0 }\npack = { x = 2.0, y = 0.0 }\n";
        fs::write(folder.join("map.toml"), format!("file = {hall:?}\n{places}")).unwrap();
        fs::write(folder.join("patrol.csv"), format!("id,site\n{PATROL},dock\n")).unwrap();
        let settings = format!(
            "orchestrators = ['{ORCHESTRATOR}']\nlink.listen = ['tcp/{}']\nmap = 'map.toml'\nzone = 'Asia/Kolkata'\n\
             events.log = true\n{SHORT_LEASE}{more}",
            addresses[0]
        );
        fs::write(folder.join("orchestrator.toml"), settings).unwrap();
        Site { folder, addresses }
    }

    fn command(&self, name: &str, line: &str) -> Command {
        let mut command = program(name);
        command.current_dir(&self.folder).args(line.split(' '));
        command
    }

    fn spawn(&self, name: &str, line: &str) -> Process {
        let log = File::options()
            .create(true)
            .append(true)
            .open(self.folder.join(format!("{name}.log")))
            .unwrap();
        let mut command = self.command(name, line);
        Process(
            command
                .stdin(Stdio::null())
                .stdout(log.try_clone().unwrap())
                .stderr(log)
                .spawn()
                .unwrap(),
        )
    }

    fn orchestrator(&self) -> Process {
        let [_, page, metrics] = &self.addresses;
        self.spawn(
            "orchestrator",
            &format!("--config orchestrator.toml --id {ORCHESTRATOR} --http {page} --metrics {metrics}"),
        )
    }

    /// The robot knows only the address.
    fn robot(&self) -> Process {
        let address = &self.addresses[0];
        let robot = self.spawn(
            "robot",
            &format!("--connect tcp/{address} --id {ROBOT} --at 2,0 --speed 20 --log robot.jsonl"),
        );
        self.until("status --json", r#""alive":true"#);
        robot
    }

    /// `fleetctl` has only the orchestrator's settings, which have no `link.connect`.
    fn ctl(&self, line: &str, input: &str) -> String {
        let line = format!("--config orchestrator.toml --timeout 20 {line}");
        said(&fed(&mut self.command("fleetctl", &line), input))
    }

    fn until(&self, line: &str, part: &str) -> String {
        until_ok(part, || {
            let text = self.ctl(line, "");
            if text.contains(part) { Ok(text) } else { Err(text) }
        })
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.folder.join(file)).unwrap_or_default()
    }

    fn until_logged(&self, file: &str, part: &str) {
        until_ok(part, || {
            Some(self.read(file))
                .filter(|text| text.contains(part))
                .ok_or_else(|| self.read(file))
        });
    }

    fn view(&self, query: &Value) -> String {
        http(&self.addresses[1], "POST /api/view", &query.to_string())
    }
}

fn stop(process: Process) {
    process.signal("TERM");
    let mut process = process;
    assert!(until("it ends", || process.0.try_wait().unwrap()).success());
}

#[test]
fn no_output_of_a_session_with_long_names_has_a_uuid() {
    let site = Site::new("names-session", "");
    let (orchestrator, robot) = (site.orchestrator(), site.robot());
    let watch = site.spawn("fleetctl", "--config orchestrator.toml watch --positions");
    site.until_logged("fleetctl.log", ROBOT);
    let tasks =
        format!("id,site,to_site,after,robot\n{FIRST},dock,pack,,\n{SECOND},dock,,{FIRST},{ABSENT}\n");
    let mut shown = site.ctl("submit --dry-run", &tasks);
    has(&shown, &[FIRST, SECOND, ABSENT]);
    has(&site.ctl("submit", &tasks), &["2 of 2 tasks accepted"]);
    site.until_logged("fleetctl.log", &format!("{FIRST} {ROBOT} done"));
    site.until_logged(
        "orchestrator.log",
        &format!("can do {SECOND}: the task is only for {ABSENT}"),
    );
    for (line, part) in [
        (
            format!("settings set robot.{ABSENT}.charge_below=0.4 --why test"),
            ABSENT,
        ),
        (format!("pause {SECOND}"), SECOND),
        (format!("resume {SECOND}"), SECOND),
        (format!("halt {ROBOT}"), ROBOT),
        (format!("resume --robot {ROBOT}"), ROBOT),
        (format!("explain {FIRST}"), ROBOT),
        (format!("explain {SECOND}"), ABSENT),
        (format!("health {ROBOT}"), ROBOT),
        ("health".to_owned(), ORCHESTRATOR),
        ("settings status".to_owned(), ROBOT),
    ] {
        let text = site.until(&line, part);
        assert!(!text.contains("error:"), "{line}: {text}");
        shown += &text;
    }
    shown += &site.view(&json!("fleet"));
    let metrics = http(&site.addresses[2], "GET /metrics", "");
    has(&metrics, &[ROBOT]);
    shown += &metrics;

    // Nobody is left who could tell the names again.
    drop((watch, robot));
    site.until_logged("orchestrator.log", &format!("{ROBOT} is lost"));
    stop(orchestrator);
    let orchestrator = site.orchestrator();
    let list = site.until("list", SECOND);
    has(&list, &[FIRST, ROBOT]);
    let settings = site.until("settings get", &format!("robot.\"{ABSENT}\".charge_below"));
    let found = site.view(&json!({ "tasks": { "text": "000418" } }));
    assert!(
        found.contains(SECOND) && !found.contains(&format!(r#""name":"{FIRST}""#)),
        "{found}"
    );
    let details = site.view(&json!({ "task": SECOND }));
    has(&details, &[FIRST, ABSENT]);
    shown += &[list, settings, found, details, site.until("status", ORCHESTRATOR)].concat();

    let first: Value = serde_json::from_str(&site.ctl(&format!("explain {FIRST} --json"), "")).unwrap();
    assert_eq!(
        [
            &first["id"],
            &first["name"],
            &first["robot"],
            &first["names"][id(ROBOT)]
        ],
        [&id(FIRST), FIRST, &id(ROBOT), ROBOT]
    );
    has(
        &site.ctl("submit", &site.ctl("list --json", "")),
        &["2 of 2 tasks accepted"],
    );
    stop(orchestrator);
    for log in ["orchestrator.log", "robot.log", "fleetctl.log"] {
        shown += &site.read(log);
    }
    is_plain(&shown);

    let audit = site.read(&format!("fleet-data/{}.audit.jsonl", id(ORCHESTRATOR)));
    has(
        &audit,
        &[
            &format!(r#""why":"{FIRST}""#),
            &format!(r#""why":"{ROBOT}: halt""#),
        ],
    );
    for lines in [site.ctl("events", ""), site.read("robot.jsonl")] {
        has(
            &lines,
            &[
                &format!(r#""task":"{}""#, id(FIRST)),
                &format!(r#""name":"{FIRST}""#),
                ROBOT,
            ],
        );
    }
    check_report(&site);
}

#[test]
fn order_numbers_in_a_sites_own_words_are_names_everywhere() {
    let more = "[lists]\ncolumns = { Order = 'id', Bin = 'site' }\nrows = 'stops'\n\
                [[round]]\nname = 'night'\nwhen = '0 3 * * *'\ntasks = 'patrol.csv'\n";
    let site = Site::new("names-orders", more);
    fs::write(site.folder.join("patrol.csv"), "Order,Bin\nP/1,dock\nP/1,pack\n").unwrap();
    has(&site.ctl("rounds", ""), &["night"]);
    let orchestrator = site.orchestrator();
    let line = format!(
        "--connect tcp/{} --id None --at 2,0 --speed 20",
        site.addresses[0]
    );
    let _robot = site.spawn("robot", &line);
    site.until("status --json", r#""alive":true"#);
    let api = |request: &str, body: &str| http(&site.addresses[1], request, body);

    let list = "Order,Bin,robot,after\nWH/OUT/00012,dock,NULL,None\nWH/OUT/00012,pack,NULL,None\n#1003,pack,None,WH/OUT/00012\n";
    let mut shown = site.ctl("submit", list);
    has(
        &shown,
        &[
            "2 of 2 tasks accepted",
            "robot: 'NULL' was read as empty",
            "after: 'None' was read as empty",
        ],
    );
    assert!(!shown.contains("robot: 'None'"), "{shown}");
    shown += &until_ok("it is done", || {
        let task = api("GET /v1/tasks/%231003", "");
        if task.contains(r#""phase":"done""#) {
            Ok(task)
        } else {
            Err(task)
        }
    });
    has(
        &shown,
        &[
            r##""id":"#1003""##,
            r#""after":["WH/OUT/00012"]"#,
            r#""only_for":"None""#,
        ],
    );

    let later = r#"{"stops":[{"site":"dock"}],"release":"2199-01-01T00:00Z"}"#;
    has(&api("PUT /v1/tasks/4711%3A10", later), &[" 201 ", "4711:10"]);
    has(&api("PUT /v1/tasks/WH%2FIN%2F1", later), &[" 201 ", "WH/IN/1"]);
    has(
        &api("PATCH /v1/tasks/WH%2FIN%2F1", r#"{"priority":"high"}"#),
        &[" 200 ", "WH/IN/1"],
    );
    has(
        &api("POST /v1/tasks/WH%2FIN%2F1/cancel", ""),
        &[r#""cancelled":["WH/IN/1"]"#],
    );
    has(&api("PUT /v1/tasks/NULL", later), &["'NULL' stands for nothing"]);
    let for_nobody = r#"{"stops":[{"site":"dock"}],"robot":"NULL"}"#;
    has(&api("PUT /v1/tasks/a", for_nobody), &["no robot has that name"]);
    for line in [
        "change 4711:10 priority=high",
        "pause 4711:10",
        "resume 4711:10",
        "explain 4711:10",
        "cancel 4711:10",
    ] {
        let text = site.ctl(line, "");
        assert!(
            text.contains("4711:10") && !text.contains("error:"),
            "{line}: {text}"
        );
        shown += &text;
    }
    has(&site.ctl("clear None #1003", ""), &["no stranded load of #1003"]);
    let events = until_ok("the events have it", || {
        let events = api("GET /v1/events", "");
        if events.contains(r##""task":"#1003""##) {
            Ok(events)
        } else {
            Err(events)
        }
    });
    has(&events, &[r#""task":"WH/OUT/00012""#]);

    stop(orchestrator);
    let _orchestrator = site.orchestrator();
    shown += &site.until("list", "WH/OUT/00012");
    has(&site.ctl("events", ""), &[r#""name":"WH/OUT/00012""#]);
    is_plain(&(shown + &site.read("orchestrator.log") + &site.read("robot.log")));
}

/// `fleetctl` gets no settings: the log has the map and the zone.
fn check_report(site: &Site) {
    let output = site
        .command("fleetctl", "report fleet-data --out day.html")
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", err(&output));
    let page = site.read("day.html");
    is_plain(&page);
    let data = page
        .split_once(r#"id="data">"#)
        .unwrap()
        .1
        .split_once("</script>")
        .unwrap()
        .0;
    let data: Value = serde_json::from_str(data).unwrap();
    let first = answers::items(&data["tasks"])
        .find(|task| task["name"] == FIRST)
        .unwrap();
    assert_eq!(first["stops"], json!([[-3, -1], [2, 0]]));
    assert_eq!(
        data["site"]["places"],
        json!([["dock", [-3, -1]], ["pack", [2, 0]]])
    );
    assert_eq!(data["robots"][0]["name"], ROBOT);
    let begun: Value = serde_json::from_str(site.ctl("events", "").lines().next().unwrap()).unwrap();
    let ahead = data["site"]["clock"][0][1].as_f64().unwrap() - begun["at"].as_f64().unwrap();
    assert!((ahead - 5.5 * 3_600.0).abs() < 60.0, "{ahead}");
}

#[test]
fn the_task_of_a_round_has_the_names_of_both() {
    let round = "[[round]]\nname = 'night-patrol-north'\nwhen = '*/2 * * * * *'\ntasks = 'patrol.csv'\n";
    let site = Site::new("names-round", round);
    let _orchestrator = site.orchestrator();
    let list = site.until("list", PATROL);
    let name = list
        .split_whitespace()
        .find(|word| word.ends_with(PATROL))
        .unwrap();
    assert!(name.starts_with("night-patrol-north.20"), "{list}");
    has(&site.view(&json!({ "tasks": { "text": "patrol" } })), &[name]);
    has(
        &site.ctl(&format!("cancel {name}"), ""),
        &[&format!("{name} is cancelled")],
    );
    is_plain(&list);
}

#[test]
fn a_mistaken_order_is_answered_with_names_and_what_to_do() {
    let fleet = Fleet::new("names-mistakes", 1);
    let order =
        |more: &str| format!(r#"{{"id": "order-1", "robot": "r2", "stops": [{{"x": 1, "y": 1}}]{more}}}"#);
    assert!(fleet.ctl_with(&["submit"], &order("")).status.success());
    let again = said(&fleet.ctl_with(&["submit"], &order(r#", "priority": "critical""#)));
    has(
        &again,
        &[
            r#"it has priority = "normal", not "critical""#,
            "fleetctl change order-1",
        ],
    );
    let noted = said(&fleet.ctl_with(&["submit"], &order(r#", "needs": ["crane"]"#)));
    has(&noted, &["fleetctl cancel order-1"]);
    is_plain(&again);
    for (line, part) in [
        ("cancel shelf-5", "there is no task shelf-5"),
        ("explain shelf-5", "there is no task shelf-5"),
        (
            "cancel WMS-2026-12-26-999999",
            "there is no task WMS-2026-12-26-999999",
        ),
        ("drain humanoid-line-z-99", "humanoid-line-z-99"),
        ("resume robot-1", "robot-1 may move again"),
        ("pause robot-1", "fleetctl pause --robot robot-1"),
        (
            "settings set robot.r-1.charge_below=0.4 --why test",
            "warning: no robot r-1",
        ),
        (
            "settings set members.canary=robot-1,robot-9 --why test",
            "warning: no robot robot-9",
        ),
    ] {
        let text = said(&fleet.ctl(&line.split(' ').collect::<Vec<_>>()));
        has(&text, &[part]);
        assert!(!text.contains("no robot robot-1"), "{text}");
        is_plain(&text);
    }
}

#[test]
fn a_wrong_address_is_named_without_the_words_of_zenoh() {
    let site = Site::new("names-addresses", "");
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = taken.local_addr().unwrap();
    for (name, line, part) in [
        (
            "fleetctl",
            format!("--connect {taken} status"),
            "write quic/HOST:PORT",
        ),
        (
            "fleetctl",
            "--connect tcp/127.0.0.1 status".to_owned(),
            "write quic/HOST:PORT",
        ),
        (
            "robot",
            format!("--id r2 --connect {taken}"),
            "write quic/HOST:PORT",
        ),
        (
            "orchestrator",
            format!("--id orchestrator-1 --listen tcp/{taken}"),
            "in use",
        ),
    ] {
        let text = said(&site.command(name, &line).output().unwrap());
        has(&text, &[part]);
        is_plain(&text);
    }
    let _robot = site.spawn("robot", "--id r2");
    site.until_logged("robot.log", "has no address of an orchestrator");
}

#[test]
fn certificates_are_explained_by_their_fleet_hosts_and_holders() {
    let fleet = Fleet::secured("names-certs", 0);
    let run = |name: &str, line: &str| {
        let mut command = program(name);
        command.current_dir(&fleet.folder).args(line.split(' '));
        command
    };
    let ctl = |line: &str| said(&run("fleetctl", line).output().unwrap());
    let endpoint = &fleet.endpoint;
    has(
        &ctl(&format!(
            "--certs certs/anna --connect {endpoint} --timeout 20 status"
        )),
        &["fleet names-certs"],
    );
    let by_name = endpoint.replace("127.0.0.1", "localhost");
    // On a busy machine the short time-out can end before the handshake.
    let mismatch = until_ok("the mismatch is named", || {
        let said = ctl(&format!(
            "--certs certs/anna --connect {by_name} --timeout 3 status"
        ));
        match said.contains("is for 127.0.0.1, not for localhost") {
            true => Ok(said),
            false => Err(said),
        }
    });

    let issued = ctl(&format!("certs --authority authority issue robot {ROBOT}"));
    let listed = ctl("certs --authority authority list");
    let other = said(
        &run("robot", &format!("--certs certs/{ROBOT} --id r2"))
            .output()
            .unwrap(),
    );
    has(
        &other,
        &[&format!("the certificate of the robot {ROBOT}, and this is r2")],
    );
    has(&listed, &[ROBOT]);
    is_plain(&[mismatch, issued, listed, other].concat());

    // The access rules let the name pass.
    let mut fleet = fleet;
    let list = Path::new(&fleet.certs("orchestrator-1")).join("access.json");
    fs::copy(fleet.folder.join("authority/access.json"), list).unwrap();
    fleet.orchestrator = None;
    fleet.start_orchestrator();
    let mut robot = fleet.command("robot");
    let _robot = Process(
        robot
            .env("FLEET_CERTS", fleet.certs(ROBOT))
            .args(["--id", ROBOT])
            .spawn()
            .unwrap(),
    );
    until("the robot has its name", || {
        out(&fleet.ctl(&["status"])).contains(ROBOT).then_some(())
    });
}

#[test]
fn a_robot_that_has_drained_is_not_logged_as_lost() {
    let site = Site::new("names-drained", "");
    let _orchestrator = site.orchestrator();
    let robot = site.robot();
    site.until_logged("robot.log", ": ready");
    stop(robot);
    site.until_logged("orchestrator.log", &format!("{ROBOT} has drained and left"));
    site.until("events", r#""what":"left""#);
    assert!(!site.read("orchestrator.log").contains("is lost"));
}

#[test]
fn the_simulator_ends_well_when_nobody_reads() {
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let mut command = Command::new(env!("CARGO_BIN_EXE_simulate"));
    command
        .current_dir(folder("names-pipe"))
        .args(["--scenario", "single-robot"]);
    let status = command
        .stdout(writer.try_clone().unwrap())
        .stderr(writer)
        .status();
    assert_eq!(status.unwrap().code(), Some(0));
}
