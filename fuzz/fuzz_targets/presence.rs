//! Witnesses and robots survive any messages about the bodies in resources, and keep a bounded number of them.
#![no_main]

use std::collections::BTreeMap;

use fleet_core::{Euclidean, Node, NodeId, Place, Pose, RobotId, Time};
use fleet_fuzz::Input;
use fleet_fuzz::cluster::{Part, run};
use libfuzzer_sys::fuzz_target;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
enum Message {
    Report(Stamp, Option<BTreeMap<String, bool>>, Option<Stall>),
    Ask(Stamp),
    Copy(NodeId, Presence),
    Copied(u32, NodeId, Presence),
    AskVersion,
    Version(u32, u64),
    AskSlots,
    Slots(Stamp, BTreeMap<String, u64>),
}

#[derive(Serialize, Deserialize)]
enum Stall {
    Stands,
    NoPath,
}

/// The robot's restart count, and its clock.
type Stamp = (u32, Time);
/// The latest report. For each resource: its stamp, that of a person's order, the slots, and whether the robot is inside.
type Presence = (Stamp, BTreeMap<String, (Stamp, Stamp, u64, bool)>);

struct Bodies;

impl Part for Bodies {
    const KIND: u8 = 71;
    type Message = Message;

    fn command(node: &mut Node, now: Time, input: &mut Input<'_>) -> Option<()> {
        let travel = &mut Euclidean;
        let mut turn = node.turn(now, travel);
        let (what, number) = (input.byte()?, input.byte()?);
        let place = Place::at(f64::from(number % 32), 0.0);
        match what % 4 {
            0 => {
                let (robot, resource): (RobotId, Option<String>) = input.value()?;
                turn.free_resources(robot, resource.as_deref()).ok().map(drop)
            }
            1 => turn.moved(Pose::new(place, 0.0)).ok(),
            what => {
                turn.next_move((what == 2).then_some(place));
                Some(())
            }
        }
    }

    fn check(node: &Node, now: Time) {
        for usage in node.resource_usage(now) {
            let bodies = usage.holders.iter().filter(|holder| holder.slot.is_none());
            assert!(bodies.count() <= node.config().limits.robots, "{usage:?}");
        }
    }
}

fuzz_target!(|bytes: &[u8]| run::<Bodies>(bytes));
