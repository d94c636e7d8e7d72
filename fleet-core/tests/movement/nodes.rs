//! Witnesses with traffic control, and nodes that do not fit them.

use std::time::Duration;

use fleet_core::movement::{FloorError, FloorOrder, Roadmap, Rules};
use fleet_core::node::Replay;
use fleet_core::output::Outside;
use fleet_core::travel::GridMap;
use fleet_core::{Config, Euclidean, Event, Node, NodeId, Place, Robot, RobotId, RobotSpec, Time};

use crate::testbed::Testbed;

fn rules(tolerance: f64) -> Rules {
    let grid = GridMap::from_fn(3, 3, |_| true).unwrap();
    Rules::new(Roadmap::of_grid(&grid, 0.4).unwrap(), tolerance).unwrap()
}

/// Runs the nodes for half a minute. Returns them, and all their events.
fn run(nodes: Vec<Node>) -> (Vec<Node>, Vec<Event>) {
    let mut bed = Testbed::lossless(nodes);
    (1..600).for_each(|_| bed.advance(Duration::from_millis(50)));
    let events = bed.script.events.into_iter().map(|(_, event)| event);
    (bed.nodes.into_values().collect(), events.collect())
}

#[test]
fn a_robot_with_a_loop_of_its_own_is_refused_by_name_and_that_replays() {
    let (id, robot) = (NodeId::from_u128(100), RobotId::from_u128(1));
    let mut chief = Node::recording_coordinator(Config::new(id), id, 1).unwrap();
    chief.control_movement(rules(0.1)).unwrap();
    let body = Robot::new(RobotSpec::new(robot, Place::at(0.5, 0.5))).unwrap();
    let (mut nodes, events) = run(vec![chief, Node::robot(Config::new(id), body, 1).unwrap()]);
    let refusals = events
        .iter()
        .filter(|event| **event == Event::RobotRefused(robot));
    assert_eq!((refusals.count(), nodes[0].members().count()), (1, 0));
    let now = Time::from_secs(30);
    assert_eq!(nodes[0].floor(now).unwrap().refused, [robot]);
    assert!(!events.iter().any(|event| matches!(event, Event::Document { .. })));
    let order = nodes[1].turn(now, &mut Euclidean).order_floor(FloorOrder::Start);
    assert_eq!(order, Err(FloorError::NoControl));

    let recording = nodes[0].take_recording().unwrap();
    assert!(Replay::default().play(&recording, &mut Euclidean).is_err());
    let mut replay = Replay::default().with_movement(rules(0.1));
    replay.play(&recording, &mut Euclidean).unwrap();
    assert_eq!(replay.node().unwrap().floor(now), nodes[0].floor(now));
}

#[test]
fn a_witness_with_other_rules_or_none_is_kept_out() {
    for (odd, says) in [
        (None, "traffic: off here, radius 0.300 m"),
        (Some(rules(0.2)), "tolerance 0.200 m"),
    ] {
        let witnesses: Vec<NodeId> = (1..=3).map(NodeId::from_u128).collect();
        let config = Config {
            witnesses: witnesses.clone(),
            ..Config::new(witnesses[0])
        };
        let node = |(id, rules): (NodeId, Option<Rules>)| {
            let mut node = Node::coordinator(config.clone(), id, 1)
                .unwrap()
                .joining(id.uuid().as_u128() as u64);
            rules
                .into_iter()
                .for_each(|rules| node.control_movement(rules).unwrap());
            node
        };
        let all = [odd, Some(rules(0.1)), Some(rules(0.1))];
        let (nodes, _) = run(witnesses.iter().copied().zip(all).map(node).collect());
        let Some(Outside::Settings { differences, .. }) = nodes[0].kept_out() else {
            panic!("{:?}", nodes[0].kept_out());
        };
        assert!(differences[0].to_string().contains(says), "{differences:?}");
        assert!(nodes[1].leads(Time::from_secs(30)));
    }
}
