//! Frames that a node does not use are counted by cause, with who sent them.

use fleet_core::message::{KINDS, Message};
use fleet_core::node::DropCause;
use fleet_core::wire::{FrameError, VERSION, encode};
use fleet_core::{Config, Epoch, Event, NodeId};

use crate::formats::frames_of_format_1;
use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task_id};

/// How often each cause has been counted, in their order.
fn drops(fleet: &mut Fleet, node: NodeId) -> Vec<(DropCause, u64, NodeId)> {
    let drops = fleet.node(node).drops();
    drops
        .map(|(cause, drops)| (cause, drops.frames, drops.latest_from))
        .collect()
}

#[test]
fn what_cannot_be_read_is_counted_by_cause() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    let (me, other) = (robot_id(1).node(), NodeId::from_u128(77));
    let noted = encode(&Message::Noted {
        task: task_id(1),
        epoch: Epoch::ZERO,
    });
    let long = vec![VERSION; fleet.config.limits.frame + 1];
    let frames: [(DropCause, Vec<u8>); 6] = [
        (DropCause::Empty, Vec::new()),
        (DropCause::TooLong, long),
        (DropCause::Version(9), vec![9, 0, 0]),
        (DropCause::UnknownKind, vec![VERSION, KINDS.len() as u8, 0]),
        (DropCause::Trailing, [noted.clone(), vec![0]].concat()),
        (DropCause::Damaged, noted[..5].to_vec()),
    ];
    for (_, frame) in &frames {
        fleet.deliver_frame(CHIEF, me, frame);
        fleet.deliver_frame(other, me, frame);
    }
    assert_eq!(
        drops(&mut fleet, me),
        frames.each_ref().map(|(cause, _)| (*cause, 2, other))
    );
    assert_eq!(fleet.robot(1).dropped(), 12);
    assert_eq!(DropCause::Version(9).name(), "version-9");
}

/// The nodes that were reported for their wire format, with its version.
fn refused(fleet: &Fleet) -> Vec<(NodeId, u8)> {
    let told = fleet.told.iter().filter_map(|(_, _, event)| match event {
        Event::OtherFormat { node, version } => Some((*node, *version)),
        _ => None,
    });
    told.collect()
}

#[test]
fn a_node_of_release_0_1_is_refused_and_reported_once() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    let (me, old) = (robot_id(1).node(), robot_id(5).node());
    for frame in frames_of_format_1() {
        fleet.deliver_frame(old, CHIEF, &frame);
        fleet.deliver_frame(CHIEF, me, &frame);
    }
    fleet.run(1.0);
    let mut reported = refused(&fleet);
    reported.sort_by_key(|(node, _)| *node == CHIEF);
    assert_eq!(reported, [(old, 1), (CHIEF, 1)]);
    assert_eq!(fleet.chief().members().count(), 1);
    let frames = frames_of_format_1().count() as u64;
    assert_eq!(drops(&mut fleet, CHIEF), [(DropCause::Version(1), frames, old)]);
    assert_eq!(drops(&mut fleet, me), [(DropCause::Version(1), frames, CHIEF)]);
    let text = FrameError::Version(1).to_string();
    let ours = format!("release {} with wire format {VERSION}", env!("CARGO_PKG_VERSION"));
    assert!(
        text.contains("wire format 1 of release 0.1") && text.contains(&ours),
        "{text}"
    );
}

#[test]
fn no_more_nodes_of_another_format_are_remembered_than_a_fleet_has() {
    let mut config = Config::new(CHIEF);
    config.limits.robots = 2;
    let mut fleet = Fleet::with(config, []);
    (1..=50).for_each(|k| fleet.deliver_frame(robot_id(k).node(), CHIEF, &[1, 0]));
    fleet.run(1.0);
    assert_eq!((refused(&fleet).len(), fleet.chief().dropped()), (3, 50));
}

#[test]
fn what_comes_to_the_wrong_node_or_from_the_wrong_one_is_counted_too() {
    let mut config = Config::new(CHIEF);
    config.limits.robots = 2;
    let mut fleet = Fleet::with(config, [robot(1, 0.0), robot(2, 0.0), robot(3, 0.0)]);
    let (me, stranger) = (robot_id(1).node(), NodeId::from_u128(77));
    let counted = drops(&mut fleet, CHIEF);
    assert!(
        matches!(counted[..], [(DropCause::TooManyRobots, 1.., from)] if from == robot_id(3).node()),
        "{counted:?}"
    );
    assert_eq!(drops(&mut fleet, me), []);
    let release = Message::Release(Vec::new());
    fleet.deliver(stranger, me, &release);
    fleet.deliver(stranger, me, &Message::Announce(Vec::new()));
    let expected = [
        (DropCause::WrongRole, 1, stranger),
        (DropCause::NotAWitness, 1, stranger),
    ];
    assert_eq!(drops(&mut fleet, me), expected);
    assert_eq!(fleet.robot(1).dropped(), 0, "they could be read");
}

#[test]
fn a_healthy_fleet_drops_nothing() {
    for strategy in [
        fleet_core::Strategy::Centralized,
        fleet_core::Strategy::Distributed,
        fleet_core::Strategy::Hybrid,
    ] {
        let config = Config {
            strategy,
            ..crate::node::witnesses::settings(3)
        };
        let mut fleet = Fleet::with(config, [robot(1, 0.0), robot(2, 9.0)]);
        fleet.work_by_themselves(1.0);
        (1..=5).for_each(|k| fleet.submit(crate::node::fleet::task(k, k as f64)));
        fleet.run(30.0);
        for node in fleet.nodes.values() {
            assert_eq!(
                node.drops().count(),
                0,
                "{strategy:?}: {:?}",
                node.drops().collect::<Vec<_>>()
            );
        }
    }
}
