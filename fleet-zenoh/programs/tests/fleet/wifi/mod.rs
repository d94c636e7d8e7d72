//! A site over links with gaps: real TCP and QUIC between machines of their own, with and without certificates.
//!
//! These tests take minutes, and a busy machine has gaps of its own. So they run in `.ci/release wifi`.

mod handshake;
mod leader;
mod storage;

use std::fs;
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use fleet_deploy::{answers, log};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::chaos::{ORCHESTRATORS, certificates, orchestrator, robot};
use crate::namespaces::Network;
use crate::processes::{err, folder, until};
use crate::site::{Member, Site};
use crate::traffic::TRAFFIC;
use crate::traffic::hall::{delivery, rooms};

/// The longest outage that the manual promises with the default settings, at a round trip of 40 ms.
const PROMISED: Duration = Duration::from_millis(2_430);

/// Returns the kinds of links, or those that `FLEET_LINKS` names. Programs find their QUIC links through seeds, but with
/// `listed-quic` and `listed-quic-tls` they have a list of addresses.
fn protocols() -> Vec<String> {
    let named = std::env::var("FLEET_LINKS")
        .unwrap_or_else(|_| "tcp,tls,quic,quic-tls,listed-quic,listed-quic-tls".into());
    named.split(',').map(str::to_owned).collect()
}

/// Runs `test` over each kind of link, two at a time.
fn over_all(test: impl Fn(&str) + Sync) {
    for pair in protocols().chunks(2) {
        thread::scope(|scope| {
            for protocol in pair {
                scope.spawn(|| test(protocol));
            }
        });
    }
}

/// Starts three orchestrators and `robots` robots, with `more` in their settings. `prepare` sets up the network and each robot.
fn site(
    (name, protocol): (&str, &str),
    robots: usize,
    more: &str,
    prepare: impl Fn(&mut Network, Member) -> Member,
) -> Option<Site> {
    let name = format!("{name}-{protocol}");
    let mut network = Network::new(&name, ORCHESTRATORS + robots)?;
    let names: Vec<String> = (1..=ORCHESTRATORS).map(orchestrator).collect();
    let hosts = || (1..=ORCHESTRATORS).map(|k| format!("10.0.0.{k}"));
    let (link, scheme) = match protocol {
        "quic" | "quic-tls" => (format!("seeds = {:?}", Vec::from_iter(hosts())), "quic"),
        _ => {
            let scheme = if protocol.starts_with("listed-") {
                "quic"
            } else {
                protocol
            };
            let endpoints = Vec::from_iter(hosts().map(|host| format!("{scheme}/{host}:7447")));
            (format!("connect = {endpoints:?}"), scheme)
        }
    };
    let certs = protocol.ends_with("tls").then(|| certificates(&name, robots));
    let mut text = format!("fleet = {name:?}\norchestrators = {names:?}\nlink.{link}\n");
    text.extend(
        certs
            .iter()
            .map(|certs| format!("tls.folder = {:?}\n", certs.join("anna"))),
    );
    let file = folder(&format!("{name}-settings")).join("fleet.toml");
    fs::write(&file, text + more).unwrap();
    let member = |program, machine, name: String| {
        let own = certs
            .iter()
            .map(|certs| ("FLEET_CERTS", certs.join(&name).display().to_string()));
        Member::new(program, machine, &name, &file).in_environment(own)
    };
    let listen = || [("FLEET_LISTEN", format!("{scheme}/0.0.0.0:7447"))];
    let orchestrators =
        (1..=ORCHESTRATORS).map(|k| member("orchestrator", k, orchestrator(k)).in_environment(listen()));
    let robots = (1..=robots).map(|k| prepare(&mut network, member("robot", ORCHESTRATORS + k, robot(k))));
    let members = orchestrators.chain(robots).collect();
    Some(Site::on(network, &name, members, (None, file)))
}

#[track_caller]
fn submit(site: &Site, tasks: impl Iterator<Item = Value>) {
    let file = site.folder.join("tasks.json");
    fs::write(&file, tasks.collect::<Value>().to_string()).unwrap();
    let output = site
        .ctl(&["submit", &file.display().to_string()])
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", err(&output));
}

/// How often robot `k` has written down `what`.
fn count(site: &Site, k: usize, what: &str) -> usize {
    let lines = log::read(&[site.log(&robot(k))]).unwrap();
    lines.iter().filter(|line| line.what == what).count()
}

/// An orchestrator renews no lease that was granted while it was still getting its memory.
fn until_all_are_ready(site: &Site) {
    until("all have their memory", || {
        let ready = site.status().into_iter().filter(|one| one["ready"] == true);
        (ready.count() == ORCHESTRATORS).then_some(())
    });
}

/// Gives each robot an hour of work, and waits until all have begun.
fn put_to_work(site: &Site, robots: usize) {
    until_all_are_ready(site);
    let task = |k| json!({ "id": format!("long-{k}"), "robot": robot(k), "stops": [{ "x": k, "y": 1, "service": 3600 }] });
    submit(site, (1..=robots).map(task));
    until("all robots work", || {
        (1..=robots).all(|k| count(site, k, "begin") > 0).then_some(())
    });
}

#[track_caller]
fn assert_no_halt(site: &Site, robots: impl Iterator<Item = usize>) {
    let halted: Vec<usize> = robots.filter(|k| count(site, *k, "stop") > 0).collect();
    assert!(
        halted.is_empty(),
        "robots {halted:?} have halted: see {}",
        site.folder.display()
    );
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn robots_that_are_cut_off_or_get_new_addresses_halt_no_others() {
    for protocol in protocols() {
        let Some(site) = site(("half", &protocol), 8, "", |_, robot| robot) else {
            return;
        };
        put_to_work(&site, 8);
        let half = || (1..=4).map(|k| site.machine(&robot(k)));
        half().for_each(|machine| site.network.renumber(machine, 100 + machine));
        let moved = Instant::now();
        if protocol.contains("quic") {
            // No tool shows QUIC links. If they were not back soon, these robots would halt.
            site.is_whole(moved);
        } else {
            until("their links are back", || {
                half()
                    .all(|machine| site.network.connections(machine, 100 + machine) == ORCHESTRATORS)
                    .then_some(())
            });
            let back = moved.elapsed();
            println!("{protocol}: robots with new addresses are back after {back:.2?}");
            assert!(back < Duration::from_secs(2), "{back:?}");
        }
        sleep(Duration::from_secs(12)); // a link that ends badly blocks others for 10 s
        assert_no_halt(&site, 1..=8);

        half().for_each(|machine| site.network.drop_packets(machine, true));
        sleep(Duration::from_secs(15));
        half().for_each(|machine| site.network.drop_packets(machine, false));
        site.is_whole(Instant::now());
        assert_no_halt(&site, 5..=8);
        assert!(
            (1..=4).all(|k| count(&site, k, "stop") > 0),
            "the cut has not stopped them"
        );
    }
}

/// Three robots have ten gaps each, on links with a round trip of 40 ms that lose 1 % of the packets.
fn thirty_gaps(name: (&str, &str), settings: &str, gap: Duration) {
    let wireless = |network: &mut Network, robot: Member| {
        network.degrade(robot.machine, Duration::from_millis(20), 1);
        robot
    };
    let Some(site) = site(name, 3, settings, wireless) else {
        return;
    };
    put_to_work(&site, 3);
    for robot in answers::items(&site.status()[0]["robots"]) {
        assert!(
            robot["link"]["round_trip"].as_f64() >= Some(0.04),
            "the link is too good: {robot}"
        );
    }
    thread::scope(|scope| {
        for k in 1..=3 {
            let (network, machine) = (&site.network, site.machine(&robot(k)));
            scope.spawn(move || {
                let mut random = Xoshiro256PlusPlus::seed_from_u64(k as u64);
                for _ in 0..10 {
                    // Gaps begin at any moment between two heartbeats.
                    sleep(Duration::from_millis(random.random_range(3_000..4_000)));
                    network.drop_packets(machine, true);
                    sleep(gap);
                    network.drop_packets(machine, false);
                }
            });
        }
    });
    site.is_whole(Instant::now());
    assert_no_halt(&site, 1..=3);
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn gaps_of_the_promised_length_cost_no_lease() {
    over_all(|protocol| thirty_gaps(("gaps", protocol), "", PROMISED));
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn gaps_of_the_stated_length_cost_no_lease() {
    let settings = "link.assumed = { round_trip = 0.05, loss = 0.01, outage = 5.0 }\n";
    over_all(|protocol| thirty_gaps(("stated", protocol), settings, Duration::from_secs(5)));
}

/// Four robots on wireless links, in two rooms with traffic control.
fn two_rooms(name: &str, protocol: &str) -> Option<Site> {
    let map = rooms(&folder(&format!("{name}-{protocol}-map")));
    let settings = format!(
        "map = {map:?}\nrobot.capacity = [1]\n{TRAFFIC}parking = ['p1', 'p2', 'p3', 'p4']\nrobots = 4\n"
    );
    let parked = |network: &mut Network, robot: Member| {
        network.degrade(robot.machine, Duration::from_millis(20), 1);
        let place = format!("p{}", robot.machine - ORCHESTRATORS);
        robot.at(&place).in_environment([("ROBOT_SPEED", "2".to_owned())])
    };
    site((name, protocol), 4, &settings, parked)
}

/// The delivery with the number `k` in the two rooms.
fn trip(k: usize) -> Value {
    let places = ["west", "east", "dock", "store"];
    delivery(&format!("d{k}"), places[k % 4], places[(k + 1) % 4])
}

/// Waits until the four robots have done this many `tasks`, each once.
#[track_caller]
fn assert_each_done_once(site: &Site, tasks: usize) {
    until("all is done", || (site.done() == tasks).then_some(()));
    let logs: Vec<_> = (1..=4).map(|k| site.log(&robot(k))).collect();
    let verdict = log::judge(&log::read(&logs).unwrap());
    assert_eq!((verdict.overlaps, verdict.repeated), (vec![], vec![]));
    assert_eq!(verdict.finished.len(), tasks);
}

/// Each robot loses its link for up to 12 s, again and again, with or without its carrier.
fn deliver_through_drawn_gaps(protocol: &str) {
    let Some(site) = two_rooms("drawn", protocol) else {
        return;
    };
    let (end, mut tasks) = (Instant::now() + Duration::from_secs(600), 0);
    thread::scope(|scope| {
        for k in 1..=4 {
            let (network, machine) = (&site.network, site.machine(&robot(k)));
            scope.spawn(move || {
                let mut random = Xoshiro256PlusPlus::seed_from_u64(k as u64);
                while Instant::now() < end {
                    sleep(Duration::from_millis(random.random_range(5_000..40_000)));
                    let cut = [Network::drop_packets, Network::cut][random.random_range(0..2)];
                    cut(network, machine, true);
                    sleep(Duration::from_millis(random.random_range(200..12_000)));
                    cut(network, machine, false);
                }
            });
        }
        while Instant::now() < end {
            let wanted = tasks..tasks.max(site.done() + 6);
            tasks = wanted.end;
            if !wanted.is_empty() {
                submit(&site, wanted.map(trip));
            }
            sleep(Duration::from_secs(5));
        }
    });
    assert_each_done_once(&site, tasks);
    let halts: usize = (1..=4).map(|k| count(&site, k, "stop")).sum();
    println!("{protocol}: {tasks} deliveries, {halts} halts");
    assert!(halts > 0, "no gap has outlasted a lease");
}

#[test]
#[ignore = "runs in `.ci/release wifi`"]
fn ten_minutes_of_drawn_gaps_with_traffic_control_need_no_person() {
    over_all(deliver_through_drawn_gaps);
}
