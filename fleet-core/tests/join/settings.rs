//! Settings that differ.

use std::time::Duration;

use fleet_core::ledger::LeaseTerms;
use fleet_core::output::Outside;
use fleet_core::planted::{Bug, plant};
use fleet_core::{Config, Event, Node, NodeId, Place};

use crate::join::site::{Site, config, robot, task_id};

fn lease(seconds: u64) -> LeaseTerms {
    LeaseTerms::new(Duration::from_secs(seconds), 0.001).unwrap()
}

#[test]
fn a_robot_takes_over_the_lease_of_its_fleet() {
    let fleet = config(1);
    let mut site = Site::of(&fleet, 1);
    let mut own = fleet.clone();
    own.lease = lease(30);
    let place = site.start(Node::robot(own, robot(2, 5.0), 1).unwrap().joining(2));
    site.run(5.0);
    assert_eq!(site.node(place).config().lease, fleet.lease);
    let adopted = site.told.iter().find_map(|(k, event)| match event {
        Event::Adopted { differences, .. } if *k == place => Some(differences.clone()),
        _ => None,
    });
    let adopted = adopted.unwrap();
    assert_eq!(adopted.len(), 1);
    assert_eq!(
        adopted[0].to_string(),
        "lease: 30s (drift 0.001) here, 5s (drift 0.001) there"
    );
    // Its link falls silent: it stops before another robot gets its task.
    site.submit(0, 7, 5.0, 60);
    site.wait(3.0, |site| site.at_work(place) == Some(task_id(7)));
    site.cut(place, true);
    site.run(20.0);
    assert_eq!(site.at_work(1), Some(task_id(7)));
    assert_eq!(site.doubles, []);
}

#[test]
fn a_robot_that_joined_alone_works_only_by_the_lease_of_its_fleet() {
    let fleet = config(1);
    let mut site = Site::of(&fleet, 0);
    let mut own = fleet.clone();
    own.lease = lease(30);
    let place = site.start(Node::robot(own, robot(1, 0.0), 1).unwrap().joining(1));
    site.cut(place, true);
    site.wait(5.0, |site| site.is_inside(place));
    assert_eq!(site.node(place).config().lease, lease(30));
    site.cut(place, false);
    site.submit(0, 7, 5.0, 60);
    site.wait(5.0, |site| site.at_work(place) == Some(task_id(7)));
    assert_eq!(site.node(place).config().lease, fleet.lease);
}

/// One of three orchestrators, the one at `odd`, has them in another order.
fn another_order(odd: usize) -> Site {
    let fleet = config(3);
    let mut other = fleet.clone();
    other.witnesses.reverse();
    let mut site = Site::new();
    for (k, id) in fleet.witnesses.iter().enumerate() {
        let config = if k == odd { &other } else { &fleet };
        let node = Node::coordinator(config.clone(), *id, 1).unwrap();
        site.start(node.joining(k as u64));
    }
    site.start(Node::robot(fleet.clone(), robot(1, 0.0), 1).unwrap().joining(9));
    site.run(8.0);
    site
}

#[test]
fn it_would_be_seen_if_the_order_did_not_matter() {
    plant(Some(Bug::NoSettingsCheck));
    let mut site = another_order(1);
    site.kill(0);
    site.run(5.0);
    let leads = |site: &mut Site, k: usize| {
        let now = site.now;
        site.node(k).leads(now)
    };
    let leaders = [1, 2].map(|k| leads(&mut site, k));
    plant(None);
    assert_eq!(leaders, [false; 2], "each takes the other one for the leader");
}

#[test]
fn the_orchestrator_with_another_order_is_kept_out_and_the_others_lead() {
    let mut site = another_order(0);
    let kept_out = site.kept_out(0);
    let Some(Outside::Settings { differences, .. }) = kept_out.last() else {
        panic!("{kept_out:?}");
    };
    assert_eq!(differences[0].key, "witnesses");
    assert!(!site.is_inside(0) && site.is_inside(1) && site.is_inside(2));
    site.submit(1, 7, 0.0, 60);
    site.wait(5.0, |site| site.at_work(3) == Some(task_id(7)));
}

#[test]
fn of_two_orchestrators_that_differ_neither_takes_part() {
    let fleet = config(3);
    let mut other = fleet.clone();
    other.lease = lease(7);
    let mut site = Site::new();
    for (k, config) in [&fleet, &other].into_iter().enumerate() {
        let node = Node::coordinator(config.clone(), fleet.witnesses[k], 1).unwrap();
        site.start(node.joining(k as u64));
    }
    site.run(8.0);
    assert!(!site.is_inside(0) && !site.is_inside(1));
    // The third one decides it.
    site.start(
        Node::coordinator(fleet.clone(), fleet.witnesses[2], 1)
            .unwrap()
            .joining(2),
    );
    site.run(8.0);
    assert!(site.is_inside(0) && !site.is_inside(1) && site.is_inside(2));
}

#[test]
fn a_newcomer_needs_to_know_nothing_of_its_fleet() {
    let mut fleet = config(3);
    fleet.chargers = vec![Place::at(3.0, 4.0)];
    fleet.heartbeat = Duration::from_millis(500);
    let mut site = Site::of(&fleet, 0);
    let unknown = Config::new(NodeId::from_u128(5));
    let place = site.start(Node::robot(unknown, robot(1, 0.0), 1).unwrap().newcomer(9));
    assert!(site.wait(5.0, |site| site.is_inside(place)) < 1.0);
    assert_eq!(site.node(place).config(), &fleet);
    site.submit(0, 7, 5.0, 1);
    site.wait(3.0, |site| site.at_work(place) == Some(task_id(7)));
}
