//! A halt waits for no other question or order.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, RwLock};

use fleet_core::{Config, NodeId};
use fleet_live::http::{Server, address};
use fleet_live::{Backend, Credentials, Query, Site, User};
use serde_json::{Value, json};
use zenoh::Wait;

use crate::processes::{Fleet, LONG, err, until};
use crate::stock;

#[test]
fn an_orchestrator_that_is_too_busy_for_questions_takes_a_halt() {
    let fleet = Fleet::new("halt-busy", 1);
    let session = stock::open("client", "connect/endpoints", &fleet.endpoint).unwrap();
    let (tell, told) = channel();
    let ask = |verb: &'static str, question: &str| {
        let tell = tell.clone();
        let query = session.get(format!("fleet/halt-busy/ask/{verb}/anna"));
        let note = move |reply: zenoh::query::Reply| {
            let answer = reply
                .result()
                .map(|sample| sample.payload().to_bytes().into_owned());
            drop(tell.send((verb, String::from_utf8(answer.unwrap_or_default()))));
        };
        query
            .payload(question)
            .timeout(LONG)
            .callback(note)
            .wait()
            .unwrap();
    };
    // Each submission keeps the node busy for longer than all the questions after it take to arrive.
    for round in 0..4 {
        let task =
            |k| json!({ "id": format!("t-{round}-{k}"), "needs": ["wings"], "stops": [{ "x": k, "y": 0 }] });
        ask(
            "submit",
            &json!({ "tasks": (0..500).map(task).collect::<Vec<_>>() }).to_string(),
        );
    }
    (0..200).for_each(|_| ask("status", "{}"));
    ask("halt", r#"{"robots": ["robot-1"]}"#);
    let mut was_busy = false;
    let halted = until("the halt is answered", || {
        told.try_iter().find_map(|(verb, answer)| {
            let answer = answer.unwrap();
            was_busy |= answer.contains("too many questions");
            (verb == "halt").then_some(answer)
        })
    });
    assert!(
        was_busy && halted.contains(r#""robots":["robot-1"]"#),
        "{was_busy}: {halted}"
    );
}

/// Orders about tasks wait at `gate`, as they do without a majority.
struct Stuck {
    site: Site,
    gate: RwLock<()>,
    begun: Sender<()>,
}

impl Backend for Stuck {
    fn admit(&self, _: Credentials<'_>) -> Result<User, String> {
        Ok(User::ANYBODY)
    }

    fn site(&self) -> &Site {
        &self.site
    }

    fn view(&self, _: &Query) -> Result<Value, String> {
        Err("there is nothing to see".into())
    }

    fn order(&self, _: &User, _: &str, order: &Value) -> Result<Value, String> {
        if order.get("tasks").is_some() {
            self.begun.send(()).unwrap();
            drop(self.gate.read());
        }
        Ok(order.clone())
    }
}

#[test]
fn the_page_passes_a_halt_on_while_other_orders_wait() {
    let (begun, has_begun) = channel();
    let backend = Arc::new(Stuck {
        site: Site::new(
            "fleet",
            "o1",
            &Config::new(NodeId::from_u128(1)),
            &["pause", "halt", "resume"],
        ),
        gate: RwLock::default(),
        begun,
    });
    let server = Server::start(address("0").unwrap(), fleet_live::router(backend.clone())).unwrap();
    let post = |verb: &str, body: &str| {
        let mut stream = TcpStream::connect(server.address()).unwrap();
        let head = "Host: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length";
        write!(
            stream,
            "POST /api/order/{verb} HTTP/1.0\r\n{head}: {}\r\n\r\n{body}",
            body.len()
        )
        .unwrap();
        stream.set_read_timeout(Some(LONG)).unwrap();
        stream
    };
    let _closed = backend.gate.write().unwrap();
    let _waiting = [(); 12].map(|()| post("pause", r#"{"tasks": ["t"]}"#));
    (0..8).for_each(|_| has_begun.recv_timeout(LONG).unwrap());
    for verb in ["halt", "pause", "resume"] {
        let mut answer = String::new();
        post(verb, r#"{"robots": ["r1"]}"#)
            .read_to_string(&mut answer)
            .unwrap();
        assert!(answer.ends_with(r#"{"robots":["r1"]}"#), "{answer}");
    }
}

#[test]
fn an_order_to_resume_that_a_halt_has_overtaken_is_refused() {
    let fleet = Fleet::new("halt-overtakes", 2);
    let session = stock::open("client", "connect/endpoints", &fleet.endpoint).unwrap();
    let ask = |verb: &str, parameters: &str, robot: &str| {
        let query = session.get(format!("fleet/halt-overtakes/ask/{verb}/anna{parameters}"));
        let query = query
            .payload(json!({ "robots": [robot] }).to_string())
            .timeout(LONG);
        let reply = query.wait().unwrap().recv().ok();
        reply.map_or_else(String::new, |reply| {
            reply.result().unwrap().payload().try_to_string().unwrap().into()
        })
    };
    let is_resumed = |robot| ask("resume", "", robot).contains(r#""how":"resume""#);
    // They arrive as they do if the order of an earlier build has waited behind submissions.
    until("it is halted", || {
        ask("halt", "?order=1", "robot-1")
            .contains("robot-1")
            .then_some(())
    });
    let answer = ask("resume", "", "robot-1");
    assert!(answer.contains("robot-1 stays halted"), "{answer}");
    assert!(is_resumed("robot-2"));
    until("it stands", || {
        (fleet.status()["robots"][0]["halt"] == "halted").then_some(())
    });
    ask("status", "?order=1", "");
    assert!(is_resumed("robot-1"));

    // The client sends the marker before it asks who has confirmed.
    fleet.json(&["halt", "robot-1"]);
    assert!(is_resumed("robot-1"));
}

#[test]
fn a_forgotten_flag_is_named() {
    let fleet = Fleet::new("halt-flags", 1);
    for (line, hint) in [
        (["halt", "all"], "halt --all"),
        (["resume", "halt-0123456789"], "resume --halt halt-0123456789"),
    ] {
        let output = fleet.ctl(&line);
        assert!(
            !output.status.success() && err(&output).contains(hint),
            "{}",
            err(&output)
        );
    }
}
