//! A door that checks the epoch, and so never obeys a robot that has lost its turn.
//!
//! Two robots want through one door. The first gets it, and then its process hangs. Its lease runs out, and the second
//! robot gets the door. When the first one wakes up and sends its old command, the door refuses.

use std::error::Error;

use fleet_core::resource::{Fence, Grant, Kind, Move, Purpose, Region, Resource};
use fleet_core::{
    Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Place, Point, Robot, RobotId, RobotSpec, Time,
};

const DOOR: &str = "cold-store";

/// The controller needs no node and no clock. A real one stores its fence before it moves.
#[derive(Default)]
struct Door(Fence);

impl Door {
    fn obey(&mut self, robot: usize, command: &str, grant: &Grant) -> bool {
        let obeys = grant
            .slot(DOOR)
            .is_some_and(|slot| self.0.admit(slot.number, grant.epoch));
        let answer = if obeys { "done" } else { "refused" };
        println!("robot {robot}, epoch {}: {command}: {answer}", grant.epoch);
        obeys
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let (witness, network) = (NodeId::from_u128(100), MemoryNetwork::new());
    let mut resource = Resource::new(DOOR, Kind::Door);
    resource
        .regions
        .push(Region::between(Point::new(1.0, -1.0), Point::new(2.0, 1.0)));
    let config = Config {
        resources: vec![resource],
        ..Config::new(witness)
    };
    let mut server = Driver::new(
        Node::coordinator(config.clone(), witness, 1)?,
        network.join(witness),
    );
    let (mut door, mut grants) = (Door::default(), Vec::new());
    let mut clock = (0..600).map(|tick| Time::from_micros(tick * 100_000));

    for number in [1, 2] {
        let id = RobotId::from_u128(number as u128);
        let body = Robot::new(RobotSpec::new(id, Place::at(0.0, 0.0)))?;
        let mut robot = Driver::new(Node::robot(config.clone(), body, 1)?, network.join(id.node()));
        let may_drive = |now: &Time| {
            server.step(*now, &mut Euclidean);
            robot.step(*now, &mut Euclidean);
            robot
                .turn(*now, &mut Euclidean)
                .next_move(Some(Place::at(9.0, 0.0)))
                != Move::Wait
        };
        let now = clock.find(may_drive).ok_or("no grant within a minute")?;
        println!("robot {number} holds the door after {:.1} s", now.as_secs_f64());
        let grant = robot
            .node()
            .resource_permit(&Purpose::Way, now)
            .ok_or("no lease")?;
        assert!(door.obey(number, "open", grant));
        grants.push(grant.clone());
        // From here on this robot is not stepped, as if its process hung.
    }
    assert!(!door.obey(1, "close", &grants[0]));
    assert!(door.obey(2, "close", &grants[1]));
    Ok(())
}
