//! A handshake that ends just as its attempt runs out. Zenoh then keeps a link that sends and never reads.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use fleet_deploy::ask::Client;
use fleet_zenoh::site::node;
use fleet_zenoh::{Tls, ZenohSettings};

use crate::processes::{Fleet, LONG, out};

const ATTEMPT: Duration = Duration::from_secs(1);
/// The number of clients. The race lasts about a millisecond, so the relay answers each one [`STEP`] earlier than the last.
const CLIENTS: u32 = 24;
const STEP: Duration = Duration::from_micros(250);

/// Forwards all connections to `target`. On the first one, it holds back the answer to the `last_flight` of the side that
/// connects, until the connection has this `age`.
fn relay(listener: &TcpListener, target: &str, last_flight: usize, age: Duration) -> io::Result<()> {
    for (k, near) in listener.incoming().enumerate() {
        let (began, near, far) = (Instant::now(), near?, TcpStream::connect(target)?);
        // It is odd after the side that connects has spoken, and even after the answer.
        let turn = Arc::new(AtomicUsize::new(0));
        let asked = turn.clone();
        forward(near.try_clone()?, far.try_clone()?, move || {
            asked.fetch_or(1, Ordering::SeqCst);
        });
        forward(far, near, move || {
            let before = turn.load(Ordering::SeqCst);
            turn.fetch_add(before % 2, Ordering::SeqCst);
            if k == 0 && before == 2 * last_flight - 1 {
                sleep(age.saturating_sub(began.elapsed()));
            }
        });
    }
    Ok(())
}

fn forward(mut from: TcpStream, mut to: TcpStream, before_each: impl Fn() + Send + 'static) {
    to.set_nodelay(true).unwrap();
    thread::spawn(move || {
        let mut buffer = [0; 16_384];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            before_each();
            if to.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    });
}

/// `certs` is the folder of an operator's certificate, if the `endpoint` needs one.
fn all_clients_get_an_answer(endpoint: &str, name: &str, certs: &str) {
    let (protocol, target) = endpoint.split_once('/').unwrap();
    let last_flight = if protocol == "tls" { 3 } else { 2 };
    let ask = |early: Duration| {
        let (listener, target) = (TcpListener::bind("127.0.0.1:0").unwrap(), target.to_owned());
        let mut link = ZenohSettings::default();
        link.connect = vec![format!("{protocol}/{}", listener.local_addr().unwrap())];
        // The orchestrator must bear the silence until the answer is passed on, so the lease outlasts the attempt.
        link.lease = 3 * ATTEMPT;
        link.tls = (protocol == "tls").then(|| Tls::open(Path::new(certs), node::utc()).unwrap());
        let mut config = link.config().unwrap();
        let attempt = ATTEMPT.as_millis().to_string();
        config
            .insert_json5("transport/unicast/open_timeout", &attempt)
            .unwrap();
        thread::spawn(move || relay(&listener, &target, last_flight, ATTEMPT - early));
        let client = Client {
            session: zenoh::Wait::wait(zenoh::open(config)).unwrap(),
            fleet: name.parse().unwrap(),
            caller: "anna".into(),
            within: LONG,
        };
        assert!(
            client.status().is_ok(),
            "no answer if the handshake ends {early:?} before its attempt"
        );
    };
    thread::scope(|scope| {
        for k in 0..CLIENTS {
            scope.spawn(move || ask(STEP * k));
            sleep(Duration::from_millis(100)); // so that they do not delay each other
        }
    });
}

#[test]
fn a_link_that_sends_and_never_reads_is_replaced() {
    let fleet = Fleet::new("half-link", 0);
    all_clients_get_an_answer(&fleet.endpoint, "half-link", "");
}

#[test]
fn a_link_with_certificates_that_sends_and_never_reads_is_replaced() {
    let fleet = Fleet::secured("half-link-tls", 0);
    all_clients_get_an_answer(&fleet.endpoint, "half-link-tls", &fleet.certs("anna"));
}

/// The clients are threads, so this test starts itself again in another namespace.
#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn such_links_are_replaced_between_machines() {
    const CLIENTS_OF: &str = "FLEET_TEST_CLIENTS_OF";
    if let Ok(settings) = std::env::var(CLIENTS_OF) {
        let settings: toml::Table = std::fs::read_to_string(settings).unwrap().parse().unwrap();
        let certs = settings.get("tls").and_then(|tls| tls["folder"].as_str());
        let (endpoint, name) = (&settings["link"]["connect"][0], &settings["fleet"]);
        return all_clients_get_an_answer(
            endpoint.as_str().unwrap(),
            name.as_str().unwrap(),
            certs.unwrap_or_default(),
        );
    }
    for protocol in super::protocols() {
        if protocol.contains("quic") {
            println!("left out: half-dead {protocol} links: no attempt over QUIC runs out");
            continue;
        }
        let Some(site) = super::site(("shake", &protocol), 0, "", |_, robot| robot) else {
            return;
        };
        let mut clients = site.network.in_the_middle(&std::env::current_exe().unwrap());
        clients.args(["--ignored", "such_links_are_replaced_between_machines"]);
        let output = clients
            .env(CLIENTS_OF, site.settings_of_people())
            .output()
            .unwrap();
        assert!(out(&output).contains("1 passed"), "{protocol}: {}", out(&output));
    }
}
