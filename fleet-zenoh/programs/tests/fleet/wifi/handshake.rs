//! A handshake that ends just as its attempt runs out. Zenoh then keeps a link that sends and never reads.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use fleet_deploy::ask::Client;
use fleet_deploy::node;
use fleet_zenoh::{Tls, ZenohSettings};

use crate::processes::{Fleet, LONG};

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

fn all_clients_get_an_answer(fleet: &Fleet, name: &str, last_flight: usize) {
    let (protocol, target) = fleet.endpoint.split_once('/').unwrap();
    let ask = |early: Duration| {
        let (listener, target) = (TcpListener::bind("127.0.0.1:0").unwrap(), target.to_owned());
        let mut link = ZenohSettings::default();
        link.connect = vec![format!("{protocol}/{}", listener.local_addr().unwrap())];
        // The orchestrator must bear the silence until the answer is passed on, so the lease outlasts the attempt.
        link.lease = 3 * ATTEMPT;
        link.tls =
            (protocol == "tls").then(|| Tls::open(Path::new(&fleet.certs("anna")), node::utc()).unwrap());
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
    all_clients_get_an_answer(&Fleet::new("half-link", 0), "half-link", 2);
}

#[test]
fn a_link_with_certificates_that_sends_and_never_reads_is_replaced() {
    all_clients_get_an_answer(&Fleet::secured("half-link-tls", 0), "half-link-tls", 3);
}
