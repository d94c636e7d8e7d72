//! An orchestrator that is started again while robots work.

use std::time::Duration;

use fleet_core::Node;
use fleet_core::ledger::{Entry, LeaseTerms};

use crate::join::site::{CHIEF, Site, config, robot, task_id};

#[test]
fn work_goes_on_while_the_only_orchestrator_is_started_again() {
    for (k, pause) in [0.0, 0.5, 1.0, 2.0].into_iter().enumerate() {
        let mut config = config(1);
        // As the programs have it.
        config.heartbeat = Duration::from_millis(500);
        config.suspicion = Duration::from_millis(1_200);
        config.degrade = Duration::from_secs(5);
        let mut site = Site::of(&config, 1);
        site.submit(0, 1, 0.0, 600);
        site.wait(3.0, |site| site.at_work(1).is_some());
        site.run(2.0 + 0.13 * k as f64);
        let memory = site.journals[&0].clone();
        site.kill(0);
        site.run(pause);
        let chief = Node::coordinator(config, CHIEF, 2).unwrap();
        let chief = site.start(chief.with_memory(memory).unwrap().joining(5));
        site.wait(2.0, |site| site.is_inside(chief));
        site.run(10.0);
        assert_eq!(site.at_work(1), Some(task_id(1)), "{pause}");
    }
}

/// It numbers its messages from one again: under its former count, others would take them for old ones.
#[test]
fn a_robot_that_leaves_and_comes_back_has_a_new_restart_count_in_its_journal() {
    let fleet = config(1);
    let mut site = Site::of(&fleet, 0);
    let mut own = fleet.clone();
    own.lease = LeaseTerms::new(Duration::from_secs(30), 0.001).unwrap();
    let place = site.start(Node::robot(own, robot(1, 0.0), 1).unwrap().joining(1));
    site.cut(place, true);
    site.wait(5.0, |site| site.is_inside(place));
    site.cut(place, false);
    site.run(10.0); // it leaves to take over the lease of its fleet
    assert_eq!(site.node(place).config().lease, fleet.lease);
    assert_eq!(site.node(place).boot(), 2);
    let journal = Vec::from_iter(
        site.journals[&place]
            .iter()
            .map(|entry| Entry::decode(entry).unwrap()),
    );
    assert!(
        matches!(journal[..], [Entry::Fleet(_), Entry::Started(2)]),
        "{journal:?}"
    );
}
