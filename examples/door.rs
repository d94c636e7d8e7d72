//! A door that checks the epoch, and so never obeys a robot that has lost its turn.
//!
//! Two robots want through one door. The first gets it, and then its process hangs. Its lease runs out, and the second
//! robot gets the door. When the first one wakes up and sends its old command, the door refuses.

use std::error::Error;

use fleet_core::resource::{Fence, Grant, Kind, Region, Resource};
use fleet_core::{
    Body, Config, Driver, Euclidean, MemoryNetwork, Node, NodeId, Pilot, Place, Point, Pose, Progress,
};
use fleet_core::{Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time, UtcTime};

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

/// A body that needs no time to drive or work. It keeps the grant that it must show to the door.
struct Visitor {
    at: Place,
    grant: Option<Grant>,
}

impl Body for Visitor {
    fn enter(&mut self, grant: &Grant) {
        self.grant = Some(grant.clone());
    }

    fn drive(&mut self, to: Place) {
        self.at = to;
    }

    fn work(&mut self, _: &Task, _: usize) {}

    fn halt(&mut self) {}

    fn look(&mut self, _: Time) -> Progress {
        Progress::Finished
    }

    fn pose(&self) -> Pose {
        self.at.into()
    }

    fn stops_by_itself(&self) -> bool {
        true // it is simulated by this program. A real body needs a watchdog for that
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
    let behind_the_door = TaskSpec::new(TaskId::from_u128(7), vec![Stop::at(Place::at(9.0, 0.0))]);
    server
        .turn(Time::ZERO, &mut Euclidean)
        .submit(Task::new(behind_the_door)?)?;
    let (mut door, mut grants) = (Door::default(), Vec::new());
    let mut clock = (0..600).map(|tick| tick * 100_000);

    for number in [1, 2] {
        let (id, at) = (RobotId::from_u128(number as u128), Place::at(0.0, 0.0));
        let node = Node::robot(config.clone(), Robot::new(RobotSpec::new(id, at))?, 1)?;
        let driver = Driver::new(node, network.join(id.node()));
        let mut pilot = Pilot::new(driver, Euclidean, Visitor { at, grant: None });
        let granted = clock.find_map(|micros: u32| {
            let now = Time::from_micros(micros.into());
            if number == 2 {
                // A person has seen that robot 1 is not in the door. The node refuses this while it still hears that robot.
                let _ = server
                    .turn(now, &mut Euclidean)
                    .free_resources(RobotId::from_u128(1), None);
            }
            server.step(now, &mut Euclidean);
            pilot.step(|| now, UtcTime::from_micros(micros.into()));
            Some((now, pilot.body().grant.clone()?))
        });
        let (now, grant) = granted.ok_or("no grant within a minute")?;
        println!("robot {number} holds the door after {:.1} s", now.as_secs_f64());
        assert!(door.obey(number, "open", &grant));
        grants.push(grant);
        // From here on this robot is not stepped, as if its process hung.
    }
    assert!(!door.obey(1, "close", &grants[0]));
    assert!(door.obey(2, "close", &grants[1]));
    Ok(())
}
