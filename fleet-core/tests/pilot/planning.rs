//! A robot that leads its fleet plans in slices, so its control loop goes on.

use std::time::Duration;

use fleet_core::{Config, Driver, MemoryNetwork, Node, NodeId, Pilot, RobotId, Strategy, Time};

use super::rig::{Cart, robot, task, utc};
use crate::computing::{Costly, orders};

#[test]
fn a_halt_reaches_the_body_of_a_planning_robot_at_once() {
    for strategy in [Strategy::Centralized, Strategy::Distributed] {
        let (network, id) = (MemoryNetwork::new(), NodeId::from_u128(10));
        let config = Config {
            strategy,
            ..Config::new(id)
        };
        let cart = Cart::at(0.0);
        let node = Node::robot(config, robot(10, &cart), 1).unwrap();
        let map = Costly::new(Duration::from_millis(5));
        let spent = map.spent.clone();
        let mut pilot = Pilot::new(Driver::new(node, network.join(id)), map, cart);
        // The clock goes on by the searches of the map, and by a millisecond in each step.
        let mut ticks = Duration::ZERO;
        let mut step = |pilot: &mut Pilot<_, _, _>| {
            ticks += Duration::from_millis(1);
            let (before, clock) = (spent.get(), || Time::ZERO + ticks + spent.get());
            pilot.step(clock, utc(clock()));
            assert!(spent.get() - before <= Duration::from_millis(100), "{strategy:?}");
            clock()
        };

        let far = fleet_core::Task::new(task(9_999, &[1e4])).unwrap();
        pilot.turn(Time::ZERO).submit(far).unwrap();
        let mut now = Time::ZERO;
        while pilot.body().target.get().is_none() {
            now = step(&mut pilot);
            assert!(now < Time::from_secs(20), "the robot sets out");
        }
        orders(500).for_each(|task| pilot.turn(now).submit(task).unwrap());
        let before = spent.get();
        while spent.get() - before < Duration::from_millis(30) {
            now = step(&mut pilot);
            assert!(now < Time::from_secs(30), "the robot plans");
        }
        assert!(
            pilot.wake() <= now + Duration::from_millis(1),
            "it has more to compute"
        );

        pilot.turn(now).halt(RobotId::from_u128(10), true).unwrap();
        step(&mut pilot);
        assert_eq!(pilot.body().target.get(), None, "{strategy:?}");
    }
}
