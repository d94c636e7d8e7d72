//! Nodes that find each other through a seed on this machine. The tests of the programs have those with multicast.

use std::thread;
use std::time::{Duration, Instant};

use fleet_core::transport::Destination;
use fleet_core::{NodeId, RobotId};
use fleet_zenoh::certs::Role;
use fleet_zenoh::key::Topic;
use fleet_zenoh::{Discovery, FleetId, Mode, Seat, ZenohSettings, ZenohTransport};
use zenoh::qos::CongestionControl;
use zenoh::{Session, Wait};

use crate::loopback::{LONG, new_fleet, until};
use crate::secure::{Fleet, now};
use crate::udp_port::Port;

impl Port {
    fn with_discovery(&self, mut settings: ZenohSettings, fleet: &FleetId) -> ZenohSettings {
        let mut discovery = Discovery::new(fleet.clone());
        (discovery.multicast, discovery.port) = (false, self.number());
        discovery.seeds = vec!["127.0.0.1".into()];
        settings.discovery = Some(discovery);
        settings
    }
}

fn links(session: &Session) -> usize {
    session.info().peers_zid().wait().count()
}

#[test]
fn nodes_that_know_one_seed_are_all_linked_and_those_of_another_fleet_are_not() {
    let (port, fleet) = (Port::new(), new_fleet());
    let open = |fleet: &FleetId| {
        port.with_discovery(ZenohSettings::default(), fleet)
            .open()
            .unwrap()
    };
    let stranger = open(&new_fleet());
    let mut sessions = Vec::from_iter((0..5).map(|_| open(&fleet)));
    until("all are linked", || {
        sessions.iter().all(|session| links(session) == 4)
    });

    sessions.remove(0);
    until("a dropped session ends its links", || {
        sessions.iter().all(|session| links(session) == 3)
    });
    sessions.push(open(&fleet));
    until("a new one is linked", || {
        sessions.iter().all(|session| links(session) == 4)
    });
    assert_eq!(links(&stranger), 0);
}

#[test]
fn discovery_admits_only_whom_the_certificates_admit() {
    let (port, mut fleet, mut foreign) = (Port::new(), Fleet::new("blue"), Fleet::new("blue"));
    let (name, blue) = (|k| NodeId::from_u128(k).to_string(), "blue".parse().unwrap());
    // A certificate need not name the address, and one end of a link may have a certificate without a host.
    fleet.issue_for(Role::Robot, &name(1), &["r1.example"]);
    fleet.issue_for(Role::Robot, &name(2), &[]);
    fleet.issue(Role::Robot, &name(3));
    fleet
        .authority
        .revoke(&format!("robot.{}", name(3)), now())
        .unwrap();
    foreign.issue(Role::Robot, &name(4));
    let settings = [foreign.settings(&name(4)), ZenohSettings::default()];
    let [of_other_authority, plain] = settings.map(|it| port.with_discovery(it, &blue).open().unwrap());
    let sessions = [3, 2, 1].map(|k| {
        port.with_discovery(fleet.settings(&name(k)), &blue)
            .open()
            .unwrap()
    });
    let join =
        |session, k| ZenohTransport::join(session, Seat::robot(blue.clone(), RobotId::from_u128(k))).unwrap();
    let [mut revoked, mut second, mut first] = [(0, 3), (1, 2), (2, 1)].map(|(at, k)| join(&sessions[at], k));
    let reaches = |from: &mut ZenohTransport, k| from.is_heard(Destination::Node(NodeId::from_u128(k)));
    until("the two with valid certificates hear each other", || {
        reaches(&mut first, 2) && reaches(&mut second, 1)
    });
    until("the revoked one has passed the handshake", || {
        links(&sessions[2]) == 2
    });
    thread::sleep(Duration::from_secs(2)); // the others have tried several times by then
    assert!(!reaches(&mut first, 3) && !reaches(&mut revoked, 1));
    assert_eq!([links(&of_other_authority), links(&plain)], [0, 0]);
}

#[test]
fn a_robot_whose_certificate_has_expired_is_linked_again_with_the_renewed_one() {
    let (port, mut fleet, blue) = (Port::new(), Fleet::new("blue"), "blue".parse().unwrap());
    let names = [1, 2].map(|k| NodeId::from_u128(k).to_string());
    let [_, second] = [0, 1].map(|k| fleet.issue(Role::Robot, &names[k]));
    let renew = |fleet: &mut Fleet, since, folder: &str| {
        let (validity, into) = (Some(Duration::from_secs(3_600)), fleet.folder.path(folder));
        fleet
            .authority
            .renew(&second.identity, validity, since, &into)
            .unwrap();
    };
    let open =
        |fleet: &Fleet, folder: &str| port.with_discovery(fleet.settings(folder), &blue).open().unwrap();
    let first = open(&fleet, &names[0]);
    renew(&mut fleet, now() - Duration::from_secs(3_592), "short");
    let short_lived = open(&fleet, "short");
    until("they are linked", || links(&first) == 1);
    until("the link ends with the certificate", || links(&first) == 0);

    drop(short_lived);
    renew(&mut fleet, now(), "renewed");
    let renewed = open(&fleet, "renewed");
    let mut ends = [(&first, 1), (&renewed, 2)].map(|(session, k)| {
        ZenohTransport::join(session, Seat::robot(blue.clone(), RobotId::from_u128(k))).unwrap()
    });
    until("the first robot takes it without a restart", || {
        ends[0].is_heard(Destination::Node(NodeId::from_u128(2)))
    });
}

/// Sends a thousand messages of 1 MB to the other robot, and checks as many that come from there.
fn flood(session: &Session, topic: &Topic, [own, other]: [NodeId; 2]) {
    let message = |number: u32| number.to_le_bytes().repeat(250_000);
    let samples = session.declare_subscriber(topic.key_of(other)).wait().unwrap();
    let publisher = session.declare_publisher(topic.key_of(own));
    let publisher = publisher
        .congestion_control(CongestionControl::Block)
        .wait()
        .unwrap();
    until("the other robot listens", || {
        publisher.matching_status().wait().unwrap().matching()
    });
    thread::scope(|scope| {
        scope.spawn(|| (0..1_000).for_each(|number| publisher.put(message(number)).wait().unwrap()));
        for number in 0..1_000 {
            let sample = samples.recv_timeout(LONG).unwrap().expect("the flood goes on");
            assert!(
                *sample.payload().to_bytes() == message(number),
                "message {number} is wrong"
            );
        }
    });
}

#[test]
#[ignore = "runs in `.ci/release quic`"]
fn two_robots_flood_each_other_with_two_gigabytes() {
    let (mut fleet, blue) = (Fleet::new("blue"), "blue".parse().unwrap());
    let (one, two) = (NodeId::from_u128(1), NodeId::from_u128(2));
    let topic = Topic::new(&blue, "flood").unwrap();
    for node in [one, two] {
        fleet.issue(Role::Robot, &node.to_string());
    }
    for settings in [
        [one, two].map(|node| fleet.settings(&node.to_string())),
        Default::default(),
    ] {
        let (port, began) = (Port::new(), Instant::now());
        let sessions = settings.map(|it| port.with_discovery(it, &blue).open().unwrap());
        thread::scope(|scope| {
            scope.spawn(|| flood(&sessions[0], &topic, [one, two]));
            flood(&sessions[1], &topic, [two, one]);
        });
        println!("2 GB have arrived after {:.0?}", began.elapsed());
    }
}

#[test]
fn a_router_with_discovery_closes_while_it_has_a_subscriber() {
    let mut settings = Port::new().with_discovery(ZenohSettings::default(), &new_fleet());
    settings.mode = Mode::Router;
    let session = settings.open().unwrap();
    let _subscriber = session.declare_subscriber("news").wait().unwrap();
    assert!(session.close().wait().is_ok());
}

#[test]
fn a_listed_quic_address_works_with_and_without_certificates() {
    let mut fleet = Fleet::new("blue");
    let names = [1, 2].map(|k| NodeId::from_u128(k).to_string());
    for name in &names {
        fleet.issue_for(Role::Robot, name, &["127.0.0.2"]);
    }
    for [mut listener, mut caller] in [names.map(|name| fleet.settings(&name)), Default::default()] {
        // Zenoh shares no UDP port. No other test binds this address, so the number is free there.
        let port = Port::new();
        let address = vec![format!("quic/127.0.0.2:{}", port.number())];
        (listener.listen, caller.connect) = (address.clone(), address);
        let sessions = [listener, caller].map(|settings| settings.open().unwrap());
        until("they are linked", || {
            sessions.iter().all(|session| links(session) == 1)
        });
    }
}

#[test]
fn settings_with_which_discovery_cannot_work_are_refused() {
    let refusal = |change: fn(&mut ZenohSettings)| {
        let mut settings = Port::new().with_discovery(ZenohSettings::default(), &new_fleet());
        change(&mut settings);
        settings.open().unwrap_err().to_string()
    };
    let seed = refusal(|it| it.discovery.as_mut().unwrap().seeds = vec!["tcp/10.0.0.1:7447".into()]);
    assert!(seed.contains("HOST or HOST:PORT"), "{seed}");
    assert!(refusal(|it| it.mode = Mode::Client).contains("a client has only one link"));
    let trusted = refusal(|it| (it.listen, it.trusted_network) = (vec!["quic/127.0.0.1:0".into()], true));
    assert!(trusted.contains("quic/0.0.0.0:PORT"), "{trusted}");
    assert!(refusal(|it| it.listen = vec!["quic/127.0.0.2:0".into()]).contains("quic/127.0.0.1:PORT"));
}
