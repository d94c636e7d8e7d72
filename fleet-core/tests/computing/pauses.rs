//! A node does not take its own pause for the silence of others.

use std::time::Duration;

use fleet_core::{Config, Euclidean, Event, NodeId};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id};

const SECOND: NodeId = NodeId::from_u128(1001);

fn fleet() -> Fleet {
    let config = Config {
        witnesses: vec![CHIEF, SECOND, NodeId::from_u128(1002)],
        ..Config::new(CHIEF)
    };
    let mut fleet = Fleet::with(config, [robot(1, 0.0), robot(2, 9.0)]);
    fleet.run(3.0);
    fleet.told.clear();
    fleet
}

/// What the second witness has said of others that it misses.
fn missed(fleet: &Fleet) -> Vec<Event> {
    let own = fleet.told.iter().filter(|(_, node, _)| *node == SECOND);
    let is_missed = |event: &Event| {
        matches!(
            event,
            Event::RobotLost(_) | Event::WitnessSilent(_) | Event::Leader(_)
        )
    };
    own.map(|(.., event)| event.clone()).filter(is_missed).collect()
}

/// The second witness is not called for ten seconds, and what is sent to it meanwhile is lost.
fn pause(fleet: &mut Fleet) {
    let paused = fleet.nodes.remove(&SECOND).unwrap();
    fleet.run(10.0);
    fleet.nodes.insert(SECOND, paused);
}

#[test]
fn a_witness_that_has_paused_loses_no_robot_and_takes_no_lead() {
    let mut fleet = fleet();
    for _ in 0..2 {
        pause(&mut fleet);
        fleet.run(5.0);
        assert_eq!(missed(&fleet), []);
    }
}

#[test]
fn who_has_gone_during_the_pause_is_lost_two_heartbeats_after_it() {
    let mut fleet = fleet();
    fleet.leave(2);
    pause(&mut fleet);
    fleet.run(2.1);
    assert_eq!(missed(&fleet), [Event::RobotLost(robot_id(2))]);
}

#[test]
fn a_witness_that_is_always_late_still_finds_out_who_is_gone() {
    let mut fleet = fleet();
    let mut now = fleet.now;
    for _ in 0..3 {
        now = now + Duration::from_millis(2_500);
        fleet.node(SECOND).handle_timeout(now, &mut Euclidean);
    }
    assert!(fleet.node(SECOND).leads(now));
    assert!(fleet.node(SECOND).members().all(|member| !member.is_alive()));
}
