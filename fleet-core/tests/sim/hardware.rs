//! The checks of the simulator see what hardware really does.

use std::time::Duration;

use fleet_core::sim::{Arrivals, Direction, Hardware, Invariants, Partition, Setup, Sim};
use fleet_core::{
    Body, Config, Euclidean, Node, NodeId, Place, Pose, Progress, Robot, RobotId, RobotSpec, Stop, Task,
    TaskId, TaskSpec, Time,
};

const HERE: Place = Place::at(0.0, 0.0);

/// An arm that works where it stands. It is its own hardware.
#[derive(Clone, Copy, Default)]
struct Arm {
    ignores_halt: bool,
    now: Time,
    until: Time,
}

impl Body for Arm {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn drive(&mut self, _: Place) {}

    fn work(&mut self, task: &Task, _: usize) {
        self.until = self.now + task.service();
    }

    fn halt(&mut self) {
        if !self.ignores_halt {
            self.until = self.now;
        }
    }

    fn look(&mut self, now: Time) -> Progress {
        self.now = now;
        if now < self.until {
            Progress::Busy
        } else {
            Progress::Finished
        }
    }

    fn pose(&self) -> Pose {
        HERE.into()
    }
}

impl Hardware for Arm {
    type Body = Arm;

    fn start(&mut self) -> Arm {
        *self
    }

    fn advance(&mut self, _: Time, _: Option<(&mut Arm, &Node)>) {}

    fn pose(&self) -> Pose {
        HERE.into()
    }

    fn is_working(&self, body: &Arm) -> bool {
        body.now < body.until
    }
}

#[test]
fn the_checks_fail_for_a_body_that_works_on_after_a_halt() {
    for ignores_halt in [false, true] {
        let (config, ids) = (
            Config::new(NodeId::from_u128(100)),
            [1, 2].map(RobotId::from_u128),
        );
        let robots = Vec::from(ids.map(|id| Robot::new(RobotSpec::new(id, HERE)).unwrap()));
        let long = TaskSpec::new(
            TaskId::from_u128(1),
            vec![Stop::at(HERE).lasting(Duration::from_secs(60))],
        );
        let tasks = Arrivals::Timed(vec![(Duration::from_secs(5), Task::new(long).unwrap())]);
        let mut checks = Invariants::of(&config, &robots, Time::NEVER);
        let mut sim = Sim::new(Setup::new(config, Box::new(Euclidean), robots, tasks)).unwrap();
        for id in ids {
            sim.set_hardware(
                id,
                Arm {
                    ignores_halt,
                    ..Arm::default()
                },
            )
            .unwrap();
        }
        sim.run(Time::from_secs(15), &mut checks);
        let worker = ids
            .into_iter()
            .find(|id| sim.task_in_hand(*id).is_some())
            .unwrap();
        sim.add_partition(Partition {
            from: sim.now(),
            until: Time::NEVER,
            nodes: [worker.node()].into(),
            direction: Direction::Both,
        });
        while sim.step(Time::from_secs(60), &mut checks) {
            checks.look(&sim);
        }
        assert_eq!(
            checks.violations().is_empty(),
            !ignores_halt,
            "{:?}",
            checks.violations()
        );
    }
}
