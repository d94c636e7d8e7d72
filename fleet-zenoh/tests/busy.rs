//! A fleet over TLS that works while its robots send bulk data.

#[allow(dead_code)]
use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::drive::Driver;
use fleet_core::ledger::Phase;
use fleet_core::travel::Euclidean;
use fleet_core::{Config, Event, Node, NodeId, Place, Report, ReportError, Robot, RobotId, RobotSpec};
use fleet_core::{Stop, Task, TaskId, TaskSpec};
use fleet_zenoh::certs::Role;
use fleet_zenoh::{FleetId, Runner, Seat, Turn, ZenohTransport, monotonic};
use zenoh::qos::{CongestionControl, Priority};
use zenoh::{Session, Wait};

use crate::loopback::LONG;
use crate::secure::Fleet;

const CHIEF: NodeId = NodeId::from_u128(0xc0);
const ROBOTS: u128 = 3;
/// Tasks that are open at a time.
const OPEN: usize = 6;
const BULK: usize = 1_000_000;
/// Time between two messages of a robot.
const PERIOD: Duration = Duration::from_millis(100);

/// Does its tasks at once, and says which it has begun.
fn robot(session: &Session, fleet: &FleetId, k: u128, begun: Sender<TaskId>) -> Runner<ZenohTransport> {
    let robot = Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(k as f64, 0.0))).unwrap();
    let transport = ZenohTransport::join(session, Seat::robot(fleet.clone(), robot.id())).unwrap();
    let driver = Driver::new(Node::robot(Config::new(CHIEF), robot, 1).unwrap(), transport);
    let body = move |event, turn: &mut Turn<'_>| {
        let Event::Start { task, .. } = event else { return };
        match turn.report(task.id(), Report::Begun) {
            Ok(()) => begun.send(task.id()).unwrap(),
            // The coordinator may call a task back until it has begun.
            Err(error) => return assert_eq!(error, ReportError::NotOwned),
        }
        turn.report(task.id(), Report::StopDone).unwrap();
    };
    Runner::spawn(driver, Euclidean, monotonic(), body).unwrap()
}

fn task(number: u128) -> Task {
    let place = Place::at((number % 5) as f64, 1.0);
    Task::new(TaskSpec::new(TaskId::from_u128(number), vec![Stop::at(place)])).unwrap()
}

/// Sends messages of 1 MB with their number until it is told to stop, and returns how many.
fn send_bulk(session: &Session, key: &str, stop: &AtomicBool) -> u32 {
    let publisher = session
        .declare_publisher(key.to_owned())
        .congestion_control(CongestionControl::Block)
        .priority(Priority::Background)
        .wait()
        .unwrap();
    let (mut number, mut next) = (0_u32, Instant::now());
    while !stop.load(Ordering::Relaxed) {
        let mut message = vec![number as u8; BULK];
        message[..4].copy_from_slice(&number.to_le_bytes());
        publisher.put(message).wait().unwrap();
        number += 1;
        next += PERIOD;
        thread::sleep(next.saturating_duration_since(Instant::now()));
    }
    number
}

/// `BUSY_SECONDS` says for how long.
#[test]
fn no_task_is_lost_or_done_twice_while_robots_send_bulk_over_tls() {
    let seconds = env::var("BUSY_SECONDS").map_or(3, |seconds| seconds.parse().unwrap());
    let mut fleet = Fleet::new("busy");
    fleet.issue(Role::Orchestrator, &CHIEF.to_string());
    let names: Vec<String> = (1..=ROBOTS).map(|k| NodeId::from_u128(k).to_string()).collect();
    for name in &names {
        fleet.issue(Role::Robot, name);
    }
    let id = fleet.authority.fleet().clone();
    let (center, endpoint) = fleet.listening(&CHIEF.to_string());
    let sessions: Vec<Session> = names
        .iter()
        .map(|name| fleet.connected(name, &endpoint))
        .collect();

    let (hear, heard) = channel();
    center
        .declare_subscriber(format!("fleet/{id}/news/log/**"))
        .callback(move |sample| {
            let message = sample.payload().to_bytes();
            let number = u32::from_le_bytes(message[..4].try_into().unwrap());
            let is_whole = message.len() == BULK && message[4..].iter().all(|byte| *byte == number as u8);
            hear.send((sample.key_expr().to_string(), number, is_whole))
                .unwrap();
        })
        .background()
        .wait()
        .unwrap();

    let transport = ZenohTransport::join(&center, Seat::node(id.clone(), CHIEF)).unwrap();
    let node = Node::coordinator(Config::new(CHIEF), CHIEF, 1).unwrap();
    let (tell, told) = channel();
    let chief = Runner::spawn(
        Driver::new(node, transport),
        Euclidean,
        monotonic(),
        move |event, _| {
            let _ = tell.send(event);
        },
    );
    let chief = chief.unwrap();
    let (begin, begun) = channel();
    let robots: Vec<_> = (1..)
        .zip(&sessions)
        .map(|(k, session)| robot(session, &id, k, begin.clone()))
        .collect();

    let (stop, end) = (
        AtomicBool::new(false),
        Instant::now() + Duration::from_secs(seconds),
    );
    let (mut submitted, mut done) = (0_u128, BTreeSet::new());
    let sent = thread::scope(|scope| {
        let senders: Vec<_> = names
            .iter()
            .zip(&sessions)
            .map(|(name, session)| {
                let (key, stop) = (format!("fleet/{id}/news/log/{name}/*"), &stop);
                scope.spawn(move || (key.clone(), send_bulk(session, &key, stop)))
            })
            .collect();
        while Instant::now() < end || done.len() < submitted as usize {
            if Instant::now() < end && (submitted as usize) < done.len() + OPEN {
                submitted += 1;
                let task = task(submitted);
                let asked = chief
                    .handle()
                    .ask(move |turn| turn.node.turn(turn.now, turn.travel).submit(task));
                asked.wait(LONG).unwrap().unwrap();
                continue;
            }
            match told.recv_timeout(LONG).expect("the fleet goes on") {
                Event::Task { task, phase, .. } if phase.is_terminal() => {
                    assert_eq!(phase, Phase::Done, "{task}");
                    assert!(done.insert(task), "{task} has ended twice");
                }
                _ => {}
            }
        }
        stop.store(true, Ordering::Relaxed);
        senders
            .into_iter()
            .map(|sender| sender.join().unwrap())
            .collect::<BTreeMap<_, _>>()
    });
    let mut started: Vec<TaskId> = begun.try_iter().collect();
    started.sort_unstable();
    assert!(
        started.iter().eq(&done),
        "{} tasks were begun, and {} done",
        started.len(),
        done.len()
    );

    let mut arrived = BTreeMap::new();
    while arrived != sent {
        let (key, number, is_whole) = heard.recv_timeout(LONG).expect("all bulk arrives");
        // Zenoh drops what is sent before it knows that somebody listens.
        let next = arrived.entry(key).or_insert(number);
        assert_eq!((number, is_whole), (*next, true));
        *next += 1;
    }
    println!(
        "{} tasks done, {} MB sent",
        done.len(),
        sent.values().sum::<u32>()
    );
    for runner in robots {
        runner.stop(LONG).unwrap();
    }
    chief.stop(LONG).unwrap();
}
