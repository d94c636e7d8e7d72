//! Urgency passes to predecessors, under each strategy.

use std::time::Duration;

use fleet_core::sim::{Arrivals, Setup, Sim};
use fleet_core::{
    Config, Euclidean, NodeId, Phase, Place, Priority, Robot, RobotId, RobotSpec, Stop, Strategy, Task,
    TaskId, TaskSpec, Time,
};

const STRATEGIES: [Strategy; 3] = [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid];
const CRITICAL: u128 = 3;

/// Ten seconds of work, submitted in the second `at`.
fn task(at: u64, id: u128, priority: Priority, after: Option<u128>) -> (Duration, Task) {
    let stop = Stop::at(Place::at(id as f64 / 10.0, 0.0)).lasting(Duration::from_secs(10));
    let mut spec = TaskSpec::new(TaskId::from_u128(id), vec![stop]);
    (spec.priority, spec.after) = (priority, Vec::from_iter(after.map(TaskId::from_u128)));
    (Duration::from_secs(at), Task::new(spec).unwrap())
}

/// One robot has `normal` tasks of that priority, and a chain of two low ones. A critical task for the end of that chain
/// comes in the second `at`. Returns how many seconds later it is done.
fn wait_of_critical(strategy: Strategy, normal: u128, at: u64) -> u64 {
    let mut tasks = vec![
        task(3, 1, Priority::Low, None),
        task(3, 2, Priority::Low, Some(1)),
    ];
    tasks.extend((0..normal).map(|k| task(3, 10 + k, Priority::Normal, None)));
    tasks.push(task(at, CRITICAL, Priority::Critical, Some(2)));
    let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), Place::at(0.0, 0.0))).unwrap();
    let config = Config {
        strategy,
        ..Config::new(NodeId::from_u128(100))
    };
    let mut sim = Sim::new(Setup::new(
        config,
        Box::new(Euclidean),
        vec![robot],
        Arrivals::Timed(tasks),
    ))
    .unwrap();
    let is_done = |sim: &Sim| {
        let mut records = sim.records();
        records.any(|record| {
            record.task.id() == TaskId::from_u128(CRITICAL) && record.state.phase == Phase::Done
        })
    };
    while !is_done(&sim) {
        assert!(sim.step(Time::from_secs(600), &mut ()), "{strategy:?}");
    }
    sim.now().since(Time::from_secs(at)).as_secs()
}

#[test]
fn low_predecessors_of_a_critical_task_pass_a_backlog() {
    for strategy in STRATEGIES {
        // Three tasks of the chain, and between them at most two others, which the robot has begun meanwhile.
        let wait = wait_of_critical(strategy, 20, 3);
        assert!(wait < 70, "{strategy:?}: {wait}");
    }
}

#[test]
fn a_predecessor_moves_up_in_the_plan_of_the_robot_that_has_it() {
    for strategy in STRATEGIES {
        let wait = wait_of_critical(strategy, 12, 30);
        assert!(wait < 70, "{strategy:?}: {wait}");
    }
}
