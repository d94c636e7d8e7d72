//! `/v1`, as a warehouse system uses it. `tests/http` has the long run with a generated client, and the fuzzing.

mod connections;
mod months;
mod stock;

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::Agent;
use ureq::tls::{Certificate, RootCerts, TlsConfig};

use crate::page::until_served;
use crate::processes::{Fleet, Process, err, folder, free_port, out, until, until_ok};

#[expect(deprecated, reason = "the programs use `ring` too")]
pub(crate) fn provider() -> Arc<rustls::crypto::CryptoProvider> {
    rustls::crypto::ring::default_provider().into()
}

/// A name that does not fit into an id.
const ORDER: &str = "WMS-2026-12-26-000417";
const CARRIES: &str = "robot.capacity = [1.0]";
const NOTE: &str = "<b>\"x\"\n\ndata: \u{1b}[2J";

#[derive(Clone)]
pub(crate) struct Client {
    agent: Agent,
    url: String,
    token: String,
    /// The header `Idempotency-Key`. An empty one counts as none.
    order_id: &'static str,
}

impl Client {
    /// Restarts the orchestrator with HTTP and these flags, and waits until it serves events.
    pub(crate) fn of(fleet: &mut Fleet, flags: &[&str]) -> Self {
        let (certs, is_secured) = (fleet.certs("orchestrator-1"), fleet.endpoint.starts_with("tls"));
        fleet.orchestrator = None;
        let address = format!("127.0.0.1:{}", free_port());
        let mut command = fleet.command("orchestrator");
        command.args(["--id", "orchestrator-1", "--listen", &fleet.endpoint]);
        command
            .args(["--http", &address])
            .args(flags)
            .envs(is_secured.then_some(("FLEET_CERTS", &certs)));
        until_served(fleet.orchestrator.insert(Process(command.spawn().unwrap())));
        let authority = fs::read(format!("{certs}/authority.pem")).unwrap_or_default();
        let roots = RootCerts::new_with_certs(&Vec::from_iter(Certificate::from_pem(&authority)));
        let tls = TlsConfig::builder()
            .root_certs(roots)
            .unversioned_rustls_crypto_provider(provider());
        let config = Agent::config_builder()
            .tls_config(tls.build())
            .max_idle_connections(0) // the server may close an idle one just as a request sets out
            .http_status_as_error(false)
            .proxy(None);
        let client = Client {
            agent: config
                .timeout_global(Some(Duration::from_secs(60)))
                .build()
                .into(),
            url: format!("{}://{address}/v1/", if is_secured { "https" } else { "http" }),
            token: if is_secured {
                token(fleet, "anna", "1")
            } else {
                String::new()
            },
            order_id: "",
        };
        client.answer("GET", "events", &Value::Null);
        client
    }

    /// For an orchestrator without certificates that serves HTTP at `address`.
    pub(crate) fn at(address: &str) -> Self {
        until("it listens", || TcpStream::connect(address).ok());
        let config = Agent::config_builder()
            .max_idle_connections(0)
            .http_status_as_error(false)
            .proxy(None);
        Client {
            agent: config
                .timeout_global(Some(Duration::from_secs(60)))
                .build()
                .into(),
            url: format!("http://{address}/v1/"),
            token: String::new(),
            order_id: "",
        }
    }

    /// The host and the port.
    pub(crate) fn address(&self) -> &str {
        self.url.split('/').nth(2).unwrap()
    }

    pub(crate) fn with(&self, token: String) -> Self {
        Client {
            token,
            ..self.clone()
        }
    }

    pub(crate) fn with_order_id(&self, order_id: &'static str) -> Self {
        Client {
            order_id,
            ..self.clone()
        }
    }

    fn send(&self, method: &str, path: &str, body: &Value) -> (u16, Value) {
        let request = ureq::http::Request::builder()
            .method(method)
            .uri(format!("{}{path}", self.url));
        let request = request.header("authorization", format!("Bearer {}", self.token));
        let request = request.header("idempotency-key", self.order_id);
        let request = request.header("content-type", "application/json");
        let mut response = match body {
            Value::Null => self.agent.run(request.body(()).unwrap()),
            body => self.agent.run(request.body(body.to_string()).unwrap()),
        }
        .unwrap();
        let text = response.body_mut().read_to_string().unwrap();
        (response.status().as_u16(), serde_json::from_str(&text).unwrap())
    }

    /// Sends the request again while the answer says so.
    pub(crate) fn answer(&self, method: &str, path: &str, body: &Value) -> (u16, Value) {
        until_ok(path, || match self.send(method, path, body) {
            (_, answer) if answer["error"]["again"] == true => Err(answer),
            answer => Ok(answer),
        })
    }

    pub(crate) fn get(&self, path: &str) -> Value {
        let (status, answer) = self.answer("GET", path, &Value::Null);
        assert_eq!(status, 200, "{path}: {answer}");
        answer
    }

    /// Reads this many events after `cursor`, and returns the next cursor too.
    fn events(&self, mut cursor: String, count: usize) -> (Vec<Value>, String) {
        let mut events = Vec::new();
        until("the events have come", || {
            let page = self.get(&format!("events?wait=1&limit=2&after={cursor}"));
            events.extend(page["events"].as_array().unwrap().clone());
            cursor = page["cursor"].as_str().unwrap().to_owned();
            (events.len() >= count).then_some(())
        });
        (events, cursor)
    }
}

pub(crate) fn token(fleet: &Fleet, holder: &str, hours: &str) -> String {
    let output = fleet.ctl(&["token", "--certs", &fleet.certs(holder), "--hours", hours]);
    assert!(output.status.success(), "{}", err(&output));
    out(&output).trim().to_owned()
}

fn delivery() -> Value {
    json!({ "stops": [{ "x": 2, "y": 0, "load": [1] }, { "x": 4, "y": 0, "load": [-1] }], "note": NOTE })
}

fn steps(events: &[Value]) -> Value {
    events
        .iter()
        .map(|event| json!([event["task"], event["what"], event["stop"]]))
        .collect()
}

fn steps_of(task: &str) -> Value {
    json!([[task, "stop", 0], [task, "stop", 1], [task, "done", null]])
}

#[test]
fn a_task_is_submitted_by_its_name_and_a_cursor_outlasts_a_crash() {
    let mut fleet = Fleet::with("http-tasks", 1, CARRIES);
    let (client, path) = (Client::of(&mut fleet, &[]), format!("tasks/{ORDER}"));
    assert!([200, 201].contains(&client.answer("PUT", &path, &delivery()).0));
    assert_eq!(
        client.answer("PUT", &path, &delivery()),
        (200, json!({ "id": ORDER }))
    );
    let (status, other) = client.answer("PUT", &path, &json!({ "stops": [{ "x": 9, "y": 9 }] }));
    assert_eq!((status, &other["error"]["field"]), (409, &json!("id")), "{other}");

    let (events, cursor) = client.events(String::new(), 3);
    assert_eq!(steps(&events), steps_of(ORDER));
    assert_eq!(
        json!([events[1]["robot"], events[1]["x"], events[1]["load"]]),
        json!(["robot-1", 4.0, [-1.0]])
    );
    let task = client.get(&path);
    assert_eq!(
        json!([task["id"], task["phase"], task["note"]]),
        json!([ORDER, "done", NOTE])
    );

    let client = Client::of(&mut fleet, &[]);
    client.answer("PUT", "tasks/second", &delivery());
    assert_eq!(steps(&client.events(cursor.clone(), 3).0), steps_of("second"));

    let stream = client
        .agent
        .get(format!("{}events", client.url))
        .header("accept", "text/event-stream");
    let stream = stream
        .header("last-event-id", &cursor)
        .call()
        .unwrap()
        .into_body()
        .into_reader();
    let data =
        |line: std::io::Result<String>| serde_json::from_str(line.unwrap().strip_prefix("data: ")?).ok();
    let streamed = Vec::from_iter(BufReader::new(stream).lines().filter_map(data).take(3));
    assert_eq!(steps(&streamed), steps_of("second"));

    let change = |path| client.answer("PATCH", path, &json!({ "priority": "high" })).0;
    assert_eq!([change("tasks/second"), change("tasks/third")], [409, 404]);

    let first = client.get("tasks?limit=1&phase=done");
    let second = client.get(&format!(
        "tasks?limit=1&after={}",
        first["next"].as_str().unwrap()
    ));
    let mut names = [&first, &second].map(|page| page["tasks"][0]["id"].as_str());
    names.sort();
    assert_eq!(
        (names, &second["next"]),
        ([Some(ORDER), Some("second")], &Value::Null)
    );
    assert_eq!(client.get("robots")["robots"][0]["robot"], "robot-1");
}

#[test]
fn a_retry_is_harmless_and_events_keep_their_site_after_a_place_has_moved() {
    let map = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../fleet-core/maps/tests/data/hall.yaml"
    );
    let mut fleet = Fleet::with("http-moved", 1, &format!("map = {map:?}\n"));
    let client = Client::of(&mut fleet, &[]);
    let set = |what: &[&str]| fleet.json(&[&["settings", "set", "--why", "a test"], what].concat());
    let put = |id: &str| {
        client
            .answer("PUT", id, &json!({ "stops": [{ "site": "gate" }] }))
            .0
    };
    let order = |path: &str| client.answer("POST", path, &json!({ "robots": ["robot-1"] })).0;
    until("the robot is halted", || {
        (order("orders/halt") == 200).then_some(())
    });
    set(&["place.gate = { x = 2, y = -1 }"]);
    assert!([200, 201].contains(&put("tasks/first")));
    set(&["place.gate = { x = 3, y = -1 }"]);
    assert_eq!(put("tasks/first"), 200);
    set(&["--unset", "place.gate"]);
    assert_eq!([put("tasks/first"), put("tasks/second")], [200, 409]);

    assert_eq!(order("orders/resume"), 200);
    let stop = &client.events(String::new(), 2).0[0];
    assert_eq!(json!([stop["site"], stop["x"]]), json!(["gate", 2.0]));
}

#[test]
fn mistakes_get_their_status_and_name_their_field() {
    let mut fleet = Fleet::new("http-mistakes", 0);
    let client = Client::of(&mut fleet, &[]);
    let stop = |stop| json!({ "stops": [stop] });
    for (method, path, body, status, field) in [
        ("PUT", "tasks/a%20b", delivery(), 400, "id"),
        ("PUT", "tasks/a", json!({}), 400, "stops"),
        (
            "PUT",
            "tasks/a",
            stop(json!({ "x": "1", "y": 0 })),
            400,
            "stops[0].x",
        ),
        (
            "PUT",
            "tasks/a",
            stop(json!({ "place": "dock" })),
            400,
            "stops[0].place",
        ),
        (
            "PUT",
            "tasks/a",
            stop(json!({ "site": "dock" })),
            409,
            "stops[0].site",
        ),
        (
            "PUT",
            "tasks/a",
            json!({ "id": "b", "stops": [{ "x": 1, "y": 0 }] }),
            409,
            "id",
        ),
        (
            "POST",
            "orders/halt",
            json!({ "robots": ["robot1"] }),
            409,
            "robots",
        ),
        ("GET", "tasks/a", Value::Null, 404, "id"),
        ("POST", "tasks/a/cancel", Value::Null, 404, "id"),
        ("DELETE", "tasks/a", Value::Null, 405, ""),
        ("GET", "tasks?phase=ready", Value::Null, 400, "phase[0]"),
        ("GET", "tasks?limit=1001", Value::Null, 400, "limit"),
        ("GET", "tasks?limit=1&limit=2", Value::Null, 400, "limit"),
        ("GET", "history?newest=1", Value::Null, 400, "newest"),
        ("GET", "status?colour=red", Value::Null, 400, "colour"),
        ("PUT", "tasks/a", json!({ "stops": [] }), 400, "stops"),
        ("POST", "orders/halt", json!([null, [], null, true]), 400, ""),
        ("POST", "orders/halt", json!({ "al": true }), 400, "al"),
        (
            "POST",
            "orders/submit",
            json!({ "tasks": [{}] }),
            400,
            "tasks[0].stops",
        ),
        // These fit their schemas.
        ("POST", "orders/cancel", json!({ "tasks": [] }), 409, "tasks"),
        (
            "POST",
            "orders/update",
            json!({ "id": 1, "command": "dance" }),
            409,
            "command",
        ),
        ("GET", "events?after=00000001-1", Value::Null, 409, "after"),
        ("POST", "orders/steal", json!({}), 404, ""),
    ] {
        let (got, answer) = client.answer(method, path, &body);
        assert_eq!(
            (got, answer["error"]["field"].as_str()),
            (status, Some(field)),
            "{path}: {answer}"
        );
    }
    assert_eq!(client.get("tasks")["tasks"], json!([]));

    // The refusal comes without the body.
    let mut stream = TcpStream::connect(client.url.split('/').nth(2).unwrap()).unwrap();
    let head = "PUT /v1/tasks/a HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: 1048577\r\n\r\n";
    stream.write_all(head.as_bytes()).unwrap();
    assert!(
        BufReader::new(stream)
            .lines()
            .next()
            .unwrap()
            .unwrap()
            .contains("413")
    );
}

#[test]
fn tokens_roles_and_the_rate_are_held_but_a_halt_passes() {
    let mut fleet = Fleet::secured_with("http-tokens", 1, CARRIES);
    let anna = Client::of(&mut fleet, &["--http-rate", "2"]);
    let bob = anna.with(token(&fleet, "bob", "1"));
    let expired = anna.with(token(&fleet, "anna", "0.0001"));
    for stranger in [
        anna.with(String::new()),
        anna.with(anna.token.replacen('.', ".A", 1)),
    ] {
        assert_eq!(stranger.send("PUT", "tasks/a", &delivery()).0, 401);
        assert_eq!(stranger.send("GET", "events", &Value::Null).0, 401);
        assert_eq!(stranger.get("openapi.json")["openapi"], "3.1.0");
    }
    until_ok("the token has expired", || {
        match expired.send("GET", "events", &Value::Null) {
            (401, answer) if answer.to_string().contains("expired") => Ok(()),
            (_, answer) => Err(answer),
        }
    });
    assert_eq!(bob.answer("PUT", "tasks/a", &delivery()).0, 403);
    assert_eq!(bob.answer("POST", "orders/halt", &json!({ "all": true })).0, 403);
    assert_eq!(bob.get("tasks")["tasks"], json!([]));

    anna.answer("PUT", "tasks/a", &delivery());
    until("the robot has done it", || {
        (bob.get("tasks/a")["phase"] == "done").then_some(())
    });
    until("the audit names both", || {
        let audit = fs::read_to_string(fleet.folder.join("data/orchestrator-1.audit.jsonl")).ok()?;
        let has = |who, what| {
            audit
                .lines()
                .any(|line| line.contains(who) && line.contains(what))
        };
        (has("operator.anna", "submit") && has("observer.bob", "halt")).then_some(())
    });

    assert!((0..1_000).any(|_| anna.send("GET", "events", &Value::Null).0 == 429));
    for _ in 0..8 {
        assert_ne!(anna.send("POST", "orders/halt", &json!({ "all": true })).0, 429);
    }
}

/// Reads a whole request or answer, and returns its head and its body.
fn read_message(stream: &mut impl BufRead) -> (String, Vec<u8>) {
    let lines = stream.lines().map(Result::unwrap);
    let head = Vec::from_iter(lines.take_while(|line| !line.is_empty())).join("\n");
    assert!(!head.is_empty(), "the other end has closed the connection");
    let length = head
        .lines()
        .find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).unwrap();
    (head, body)
}

/// Answers each request with the next status, and passes on its head and its event.
fn receive(
    listener: &TcpListener,
    mut statuses: impl Iterator<Item = u16>,
    got: &mpsc::Sender<(String, Value)>,
) {
    for mut stream in listener.incoming().flatten().map(BufReader::new) {
        let (head, body) = read_message(&mut stream);
        let status = statuses.next().unwrap_or(200);
        let retry = if status == 429 { "retry-after: 2\r\n" } else { "" };
        let answer = format!(
            "HTTP/1.1 {status} X\r\nlocation: /elsewhere\r\n{retry}connection: close\r\ncontent-length: 0\r\n\r\n"
        );
        stream.get_mut().write_all(answer.as_bytes()).unwrap();
        if got.send((head, serde_json::from_slice(&body).unwrap())).is_err() {
            return;
        }
    }
}

#[test]
fn a_webhook_gets_an_event_again_until_it_takes_it() {
    let (listener, secret) = (
        TcpListener::bind("127.0.0.1:0").unwrap(),
        folder("http-secret").join("secret"),
    );
    fs::write(&secret, format!("whsec_{}\n", "A".repeat(32))).unwrap();
    let url = format!("http://{}/hook", listener.local_addr().unwrap());
    let (to, got) = mpsc::channel();
    thread::spawn(move || receive(&listener, [200, 500, 307].into_iter(), &to));
    let fleet = Fleet::with(
        "http-webhook",
        1,
        &format!("{CARRIES}\n[[webhook]]\nurl = {url:?}\nsecret_file = {secret:?}"),
    );
    let mut task = delivery();
    task["id"] = "t".into();
    assert!(fleet.ctl_with(&["submit"], &task.to_string()).status.success());

    let (heads, mut events): (Vec<_>, Vec<_>) = (0..5)
        .map(|_| got.recv_timeout(Duration::from_secs(60)).unwrap())
        .unzip();
    for (head, event) in heads.iter().zip(&events) {
        assert!(
            head.starts_with("POST /hook ") && head.contains("webhook-signature: v1,"),
            "{head}"
        );
        assert!(
            head.contains(&format!("webhook-id: {}", event["id"].as_str().unwrap())),
            "{head}"
        );
    }
    events.dedup();
    assert_eq!(steps(&events), steps_of("t"));
}

#[test]
fn a_webhook_waits_15_s_for_an_answer() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let secret = folder("http-slow-secret").join("secret");
    fs::write(&secret, "A".repeat(32)).unwrap();
    let url = format!("http://{}/hook", listener.local_addr().unwrap());
    let hook = format!("[[webhook]]\nurl = {url:?}\nsecret_file = {secret:?}");
    let fleet = Fleet::with("http-webhook-slow", 1, &format!("{CARRIES}\n{hook}"));
    assert!(fleet.ctl_with(&["submit"], "id,x,y\nt,1,0\n").status.success());
    listener.set_nonblocking(true).unwrap();
    let (stream, _) = until("an event comes", || listener.accept().ok());
    stream.set_nonblocking(false).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(15))).unwrap();
    let mut stream = BufReader::new(stream);
    read_message(&mut stream);
    assert!(stream.fill_buf().is_err(), "the sender has hung up");
}

#[test]
fn a_webhook_is_signed_with_two_secrets_waits_as_it_is_asked_and_ends_at_410() {
    let (listener, secrets) = (TcpListener::bind("127.0.0.1:0").unwrap(), folder("http-secrets"));
    let [new, old] = ["A", "B"].map(|letter| {
        fs::write(secrets.join(letter), letter.repeat(32)).unwrap();
        secrets.join(letter)
    });
    let url = format!("http://{}/hook", listener.local_addr().unwrap());
    let (to, got) = mpsc::channel();
    thread::spawn(move || receive(&listener, [429, 410].into_iter(), &to));
    let hook = format!("[[webhook]]\nurl = {url:?}\nsecret_file = {new:?}\nold_secret_file = {old:?}");
    let mut fleet = Fleet::with("http-webhook-rules", 1, &format!("{CARRIES}\n{hook}"));
    let mut task = delivery();
    task["id"] = "t".into();
    assert!(fleet.ctl_with(&["submit"], &task.to_string()).status.success());

    let next = || got.recv_timeout(Duration::from_secs(60)).unwrap();
    let header = |head: &str, name| {
        head.lines()
            .find_map(|line| line.strip_prefix(name))
            .unwrap()
            .to_owned()
    };
    let [(first, event), (second, _)] = [next(), next()];
    let [sent, again] =
        [&first, &second].map(|head| header(head, "webhook-timestamp: ").parse::<u64>().unwrap());
    assert!(again >= sent + 2, "{sent}, {again}");
    let signatures = header(&first, "webhook-signature: ");
    assert_eq!(
        BTreeSet::from_iter(signatures.split(' ').filter(|one| one.starts_with("v1,"))).len(),
        2
    );
    until("it warns", || {
        out(&fleet.ctl(&["health"])).contains("410 Gone").then_some(())
    });
    assert!(got.try_recv().is_err());

    fleet.orchestrator = None;
    fleet.start_orchestrator();
    assert_eq!(next().1, event);
}

#[test]
fn an_order_that_is_sent_again_under_its_key_undoes_no_later_one() {
    let mut fleet = Fleet::new("http-key", 1);
    let client = Client::of(&mut fleet, &[]);
    until("the robot has reported", || (fleet.alive() == 1).then_some(()));
    let keyed = Client {
        order_id: "\"a;b?c=d\"",
        ..client.clone()
    };
    let drain = |client: &Client, undo: bool| {
        client.answer(
            "POST",
            "orders/drain",
            &json!({ "robots": ["robot-1"], "undo": undo }),
        )
    };
    let mut first = drain(&keyed, true);
    assert_eq!((first.0, drain(&client, false).0), (200, 200));
    first.1["repeated"] = true.into();
    assert_eq!(drain(&keyed, true), first);
    assert_eq!(client.get("robots")["robots"][0]["drain"], "reassign");
    let other = keyed.answer("POST", "orders/resume", &json!({ "robots": ["robot-1"] }));
    assert_eq!(other.0, 409);
    // An order to stand is never refused for its id.
    assert_eq!(drain(&keyed, false).0, 200);
}
