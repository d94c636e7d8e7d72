//! The auction in one call, with its reasons.

use fleet_core::allocate::{Awards, Problem, Rule, auction, sequential_auction};
use fleet_core::urgency::Scheme;
use fleet_core::{
    Action, Euclidean, Objective, Place, Priority, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec,
    UtcTime,
};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const NOW: UtcTime = UtcTime::from_secs(0);

fn robot(id: u128, x: f64, y: f64) -> Robot {
    Robot::new(RobotSpec::new(RobotId::from_u128(id), Place::at(x, y))).unwrap()
}

fn spec(id: u128, x: f64, y: f64) -> TaskSpec {
    TaskSpec::new(TaskId::from_u128(id), vec![Stop::at(Place::at(x, y))])
}

#[test]
fn each_decision_names_the_winner_the_next_bid_and_the_obstacles() {
    let urgent = TaskSpec {
        priority: Priority::High,
        ..spec(8, 70.0, 0.0)
    };
    let own = spec(9, 5.0, 0.0).only_for(RobotId::from_u128(2));
    let mut tasks = [spec(7, 10.0, 0.0), urgent, own, spec(6, 0.0, 0.0)].map(|spec| Task::new(spec).unwrap());
    tasks[3] = tasks[3]
        .clone()
        .with_action(0, Action::new("weld").unwrap())
        .unwrap();
    let robots = vec![robot(1, 0.0, 0.0), robot(2, 100.0, 0.0)];
    let problem = Problem::new(
        robots,
        tasks.into(),
        Objective::minisum(),
        &Scheme::FixedClasses,
        NOW,
    );
    let awards = Awards::of(&problem, Rule::LowestBid, &mut Euclidean).unwrap();
    // The urgent task also pays 8 for each second until its end.
    let said = awards
        .decisions()
        .iter()
        .map(|it| it.describe(&|id| id.as_u128().to_string()));
    assert_eq!(
        Vec::from_iter(said),
        [
            "task 8 goes to robot 2 for 270.0; robot 1 asks 630.0",
            "task 7 goes to robot 1 for 10.0; robot 2 asks 60.0",
            "task 9 goes to robot 2 for 65.0; robot 1: the task is only for 2",
            "no robot takes task 6; robot 1 and another: does not have the action weld",
        ]
    );
    assert_eq!(awards.route(RobotId::from_u128(2)), [8, 9].map(TaskId::from_u128));
    assert_eq!(awards.route(RobotId::from_u128(3)), []);
}

#[test]
fn the_reasons_are_those_of_the_plan_that_the_auction_has_made() {
    for (seed, objective) in (0..40).zip([Objective::minisum(), Objective::balanced()].into_iter().cycle()) {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut metres = || random.random_range(0.0..100.0);
        let robots = Vec::from_iter((0..5).map(|k| robot(50 - k, metres(), metres())));
        let task = |k: u128| {
            let priority = Priority::ALL[k as usize % 2];
            Task::new(TaskSpec {
                priority,
                ..spec(100 + k, metres(), metres())
            })
            .unwrap()
        };
        let problem = Problem::new(
            robots,
            (0..20).map(task).collect(),
            objective,
            &Scheme::FixedClasses,
            NOW,
        );
        let plan = sequential_auction(&problem, Rule::LowestBid, &mut Euclidean);
        let awards = Awards::of(&problem, Rule::LowestBid, &mut Euclidean).unwrap();
        let mut travel = 0.0;
        for decision in awards.decisions() {
            let ((robot, bid), (_, next)) = decision.winner.zip(decision.runner_up).unwrap();
            assert!(bid.cost() <= next.cost() + 1e-6, "seed {seed}: {decision}");
            assert!(awards.route(robot).contains(&decision.task), "seed {seed}");
            travel += bid.terms.travel;
        }
        assert_eq!(awards.decisions().len(), 20);
        assert!((travel - plan.terms(&problem).travel).abs() < 1e-6, "seed {seed}");
    }
}

#[test]
fn what_the_auction_would_get_wrong_is_refused() {
    let refusal = |robots: &[u128], specs: Vec<TaskSpec>| {
        let robots = Vec::from_iter(robots.iter().map(|id| robot(*id, 0.0, 0.0)));
        let tasks = Vec::from_iter(specs.into_iter().map(|spec| Task::new(spec).unwrap()));
        auction(&robots, &tasks, NOW, &mut Euclidean)
            .err()
            .map(|invalid| invalid.field)
    };
    let (first, after) = (spec(1, 1.0, 0.0), vec![TaskId::from_u128(1)]);
    let second = TaskSpec {
        after,
        ..spec(2, 2.0, 0.0)
    };
    assert_eq!(refusal(&[1, 1], vec![]).unwrap(), "robots");
    assert_eq!(
        refusal(&[1], vec![first.clone(), first.clone()]).unwrap(),
        "tasks"
    );
    assert_eq!(refusal(&[1], vec![first.clone(), second]).unwrap(), "tasks[1]");
    assert_eq!(refusal(&[], vec![first]), None);
}
