//! The server of the live page. `fleet-core/live/browser` tests the page itself.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;

use fleet_core::{Config, NodeId};
use fleet_live::http::{Server, address};
use fleet_live::{Backend, Credentials, Query, Site, User};
use serde_json::{Value, json};

use crate::processes::{Fleet, Process, err, free_port, program, until, until_ok};

pub(crate) const HOST: &str = "Host: fleet.example";

/// Restarts the orchestrator with a page, as behind a proxy, and returns its address.
pub(crate) fn serve(fleet: &mut Fleet) -> String {
    fleet.orchestrator = None;
    let address = format!("127.0.0.1:{}", free_port());
    let mut command = fleet.command("orchestrator");
    command.args(["--id", "orchestrator-1", "--listen", &fleet.endpoint]);
    command
        .args(["--http-url", "https://Fleet.example:443/"])
        .env("FLEET_HTTP", &address);
    until_served(fleet.orchestrator.insert(Process(command.spawn().unwrap())));
    address
}

/// Waits until an orchestrator says that it serves the page.
#[track_caller]
pub(crate) fn until_served(orchestrator: &mut Process) {
    let mut said = String::new();
    let mut stderr = BufReader::new(orchestrator.0.stderr.as_mut().unwrap());
    while !said.contains("live page") {
        let bytes = stderr.read_line(&mut said).unwrap();
        assert!(bytes > 0, "the orchestrator has ended: {said}");
    }
}

pub(crate) fn post(address: &str, path: &str, headers: &str, body: &Value) -> (u16, Value) {
    post_to(address, &format!("/api/{path}"), headers, body)
}

pub(crate) fn post_to(address: &str, path: &str, headers: &str, body: &Value) -> (u16, Value) {
    let (mut stream, body) = (TcpStream::connect(address).unwrap(), body.to_string());
    let request = format!(
        "POST {path} HTTP/1.0\r\n{headers}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(request.as_bytes()).unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    let (head, body) = response.split_once("\r\n\r\n").unwrap();
    (head[9..12].parse().unwrap(), serde_json::from_str(body).unwrap())
}

/// Names the token that it was shown.
struct Echo(Site);

impl Backend for Echo {
    fn admit(&self, credentials: Credentials<'_>) -> Result<User, String> {
        Err(credentials.token.unwrap_or("no token").to_owned())
    }

    fn site(&self) -> &Site {
        &self.0
    }

    fn view(&self, _: &Query) -> Result<Value, String> {
        Err("nobody is admitted".into())
    }

    fn order(&self, _: &User, _: &str, _: &Value) -> Result<Value, String> {
        Err("nobody is admitted".into())
    }
}

#[test]
fn the_scheme_of_a_token_may_have_any_case() {
    let site = Site::new("fleet", "o1", &Config::new(NodeId::from_u128(1)), &[]);
    let server = Server::start(address("0").unwrap(), fleet_live::router(Arc::new(Echo(site)))).unwrap();
    for (header, token) in [
        ("Bearer aB", "aB"),
        ("bearer aB", "aB"),
        ("BEARER  aB", "aB"),
        ("Basic aB", "no token"),
    ] {
        let headers = format!("Host: 127.0.0.1\r\nAuthorization: {header}");
        let answer = post(&server.address().to_string(), "view", &headers, &json!({}));
        assert_eq!(answer, (401, json!({ "error": token })));
    }
}

#[test]
fn the_robot_says_why_it_has_a_task_that_no_auction_gave_it() {
    for (name, setting, chooses) in [
        ("page-distributed", "strategy = 'distributed'", true),
        ("page-hybrid", "strategy = 'hybrid'", true),
        ("page-plan", "algorithm = 'plan-based'", false),
    ] {
        let mut fleet = Fleet::with(name, 0, setting);
        let address = serve(&mut fleet);
        let _robot = fleet.start_robot(1);
        let output = fleet.ctl_with(
            &["submit"],
            r#"{"id": "t", "stops": [{"x": 11, "y": 0, "service": 0.1}]}"#,
        );
        assert!(output.status.success(), "{}", err(&output));
        let task = until_ok("the ended task has a reason", || {
            let (_, task) = post(&address, "view", HOST, &json!({ "task": "t" }));
            match task["phase"] == "done" && task["detour"].is_object() {
                true => Ok(task),
                false => Err(task),
            }
        });
        let [metres, seconds] = ["metres", "seconds"].map(|key| task["detour"][key].as_f64().unwrap());
        assert!(metres == 10.0 && (seconds - 0.3).abs() < 1e-3, "{task}");
        assert_eq!(task["choice"]["cost"].as_f64() > Some(0.0), chooses, "{task}");
    }
}

#[test]
fn many_tasks_are_paged_by_urgency_and_counted() {
    let mut fleet = Fleet::new("page-tasks", 0);
    let address = serve(&mut fleet);
    let task = |k| json!({ "id": format!("t{k}"), "stops": [{ "x": k, "y": 0 }], "priority": if k == 777 { "high" } else { "low" } });
    fleet.submit(&(0..1_010).map(task).collect::<Value>().to_string());
    let view = |query| {
        until("it answers", || {
            Some(post(&address, "view", HOST, &query)).filter(|answer| answer.0 == 200)
        })
        .1
    };
    let length = |list: &Value| list.as_array().unwrap().len();

    let overview = view(json!("fleet"));
    assert_eq!(overview["active"], 1_010);
    assert_eq!(length(&overview["next_stops"]), 1_000);
    assert_eq!(view(json!({ "tasks": {} }))["rows"][0]["name"], "t777");
    assert_eq!(
        length(&view(json!({ "tasks": { "page": u32::MAX } }))["rows"]),
        10
    );
    assert_eq!(
        view(json!({ "tasks": { "text": " T77", "priority": "low" } }))["total"],
        10
    );
    assert_eq!(view(json!({ "task": "<none>" })), Value::Null);
    assert_eq!(view(json!({ "robot": "none" })), Value::Null);
}

#[test]
fn only_the_pages_own_url_may_give_orders() {
    let mut fleet = Fleet::new("page-url", 0);
    let address = serve(&mut fleet);
    let order = json!({ "tasks": [{ "id": "t", "stops": [{ "x": 1, "y": 0 }] }] });
    let submit = |host, origin| {
        post(
            &address,
            "order/submit",
            &format!("Host: {host}\r\nOrigin: {origin}"),
            &order,
        )
        .0
    };
    assert_eq!(submit("fleet.example.org", "https://fleet.example.org"), 421);
    assert_eq!(submit("fleet.example", "https://fleet.example.org"), 403);
    assert_eq!(fleet.json(&["list"]), json!([]));
    until("it is accepted", || {
        (submit(&address, "https://fleet.example") == 200).then_some(())
    });
    assert_eq!(fleet.task("t").0, "open");
}

#[test]
fn mistakes_in_flags_are_named() {
    for (name, arguments, message) in [
        ("orchestrator", "--http 80800", "write a port"),
        (
            "orchestrator",
            "--http --http-url https://fleet.example/page",
            "without a path",
        ),
        ("fleetctl", "token", "--certs: is missing"),
        ("fleetctl", "token --hours nan", "above 0"),
    ] {
        let output = program(name).args(arguments.split(' ')).output().unwrap();
        assert_eq!(output.status.code(), Some(2));
        assert!(err(&output).contains(message), "{}", err(&output));
    }
}
