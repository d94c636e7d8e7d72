//! What the leader's plan gains, whether it awards the tasks or advises them.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::sim::{Arrivals, Doing, Happening, Observer, Setup, Sim};
use fleet_core::{
    Ability, Config, Euclidean, NodeId, Place, Priority, Robot, RobotId, RobotSpec, Stop, Strategy, Task,
    TaskId, TaskSpec, Time,
};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

const WITH_A_PLAN: [Strategy; 2] = [Strategy::Centralized, Strategy::Hybrid];
/// By then all robots have joined.
const START: u64 = 15;

/// A task, and the second at which it is submitted.
type Timed = (u64, TaskSpec);

fn robot(k: u128, x: f64) -> RobotSpec {
    RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))
}

fn visit(k: u128, place: Place, seconds: u64) -> TaskSpec {
    TaskSpec::new(
        TaskId::from_u128(k),
        vec![Stop::at(place).lasting(Duration::from_secs(seconds))],
    )
}

/// The team of the tasks `k` and `k + 1`.
fn pair(k: u128, x: f64, seconds: u64) -> [Timed; 2] {
    [(k, k + 1), (k + 1, k)].map(|(own, other)| {
        let mut spec = visit(own, Place::at(x, 0.0), seconds);
        spec.team = vec![TaskId::from_u128(other)];
        (START, spec)
    })
}

fn fleet(strategy: Strategy, robots: impl IntoIterator<Item = RobotSpec>, tasks: &[Timed]) -> Sim {
    let config = Config {
        strategy,
        ..Config::new(NodeId::from_u128(1_000))
    };
    let robots = robots.into_iter().map(|spec| Robot::new(spec).unwrap());
    let timed = |(at, spec): &Timed| (Duration::from_secs(*at), Task::new(spec.clone()).unwrap());
    let tasks = Arrivals::Timed(tasks.iter().map(timed).collect());
    Sim::new(Setup::new(config, Box::new(Euclidean), robots.collect(), tasks)).unwrap()
}

/// For each task, the seconds from [`START`] until its work began.
#[derive(Default, Debug)]
struct Begun(BTreeMap<u128, f64>);

impl Observer for Begun {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        if let Happening::Body {
            doing: Doing::Working(task),
            ..
        } = happening
        {
            let seconds = now.as_secs_f64() - START as f64;
            self.0.entry(task.uuid().as_u128()).or_insert(seconds);
        }
    }
}

fn run(sim: &mut Sim, seconds: u64) -> Begun {
    let mut begun = Begun::default();
    while !sim.is_over() && sim.step(Time::from_secs(START + seconds), &mut begun) {}
    begun
}

impl Begun {
    /// Each of these tasks began at its second, or after the few that messages take.
    #[track_caller]
    fn assert_at(&self, wanted: &[(u128, f64)], strategy: Strategy) {
        let is_near =
            |(task, at): &(u128, f64)| self.0.get(task).is_some_and(|it| (*at..at + 4.0).contains(it));
        assert!(wanted.iter().all(is_near), "{strategy:?}: {self:?}");
    }
}

#[test]
fn in_a_long_overload_advised_robots_drive_no_further_than_those_that_get_awards() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut place = || Place::at(random.random_range(0.0..80.0), random.random_range(0.0..50.0));
    let tasks: Vec<Timed> = (1..=300)
        .map(|k| (START + 3 * k as u64, visit(k, place(), 5)))
        .collect();
    let [awarded, advised] = WITH_A_PLAN.map(|strategy| {
        let mut sim = fleet(strategy, [robot(1, 20.0), robot(2, 60.0)], &tasks);
        assert_eq!(run(&mut sim, 5_000).0.len(), tasks.len(), "{strategy:?}");
        sim.robots().map(|robot| robot.metres).sum::<f64>()
    });
    assert!(advised < 1.1 * awarded, "{advised} m and {awarded} m");
}

#[test]
fn teams_go_in_the_order_that_suits_their_robots() {
    let tasks = [pair(1, 90.0, 10), pair(3, 30.0, 10), pair(5, 60.0, 10)].concat();
    for strategy in WITH_A_PLAN {
        let begun = run(&mut fleet(strategy, [robot(1, 0.0), robot(2, 0.0)], &tasks), 600);
        begun.assert_at(&[(3, 30.0), (5, 70.0), (1, 110.0)], strategy);
    }
}

#[test]
fn a_more_urgent_team_goes_first_whatever_it_costs() {
    let mut tasks = [pair(1, 30.0, 10), pair(3, 60.0, 10), pair(5, 90.0, 10)].concat();
    tasks[5].1.priority = Priority::Normal;
    tasks[..5]
        .iter_mut()
        .for_each(|(_, spec)| spec.priority = Priority::Low);
    for strategy in WITH_A_PLAN {
        let begun = run(&mut fleet(strategy, [robot(1, 0.0), robot(2, 0.0)], &tasks), 600);
        begun.assert_at(&[(5, 90.0), (3, 130.0), (1, 170.0)], strategy);
    }
}

#[test]
fn a_team_waits_for_robots_that_are_soon_free_and_leaves_far_ones_alone() {
    let tasks = [pair(1, 30.0, 10), pair(3, 40.0, 10)].concat();
    for strategy in WITH_A_PLAN {
        let robots = [robot(1, 0.0), robot(2, 0.0), robot(3, 300.0), robot(4, 300.0)];
        let mut sim = fleet(strategy, robots, &tasks);
        run(&mut sim, 600).assert_at(&[(1, 30.0), (3, 50.0)], strategy);
        let metres: f64 = sim.robots().map(|robot| robot.metres).sum();
        assert!(metres < 81.0, "{strategy:?}: {metres} m");
    }
}

#[test]
fn a_single_task_is_done_while_its_robot_would_wait_for_a_fellow() {
    // For the robot alone, it is cheaper to do the team first.
    let tasks = [
        &pair(1, 10.0, 10)[..],
        &[(START, visit(3, Place::at(-20.0, 0.0), 30))],
    ]
    .concat();
    for strategy in WITH_A_PLAN {
        let begun = run(
            &mut fleet(strategy, [robot(1, 0.0), robot(2, 110.0)], &tasks),
            600,
        );
        assert!(
            begun.0.values().all(|at| *at < 125.0) && begun.0[&3] < 24.0,
            "{strategy:?}: {begun:?}"
        );
    }
}

#[test]
fn a_stream_of_single_tasks_does_not_keep_a_team_from_its_robots() {
    let single = |k: u128| {
        (
            10 + 2 * k as u64,
            visit(10 + k, Place::at((k % 7) as f64, 0.0), 10),
        )
    };
    let mut tasks: Vec<Timed> = (0..100).map(single).collect();
    tasks.extend(pair(1, 20.0, 10).map(|(_, spec)| (START + 60, spec)));
    tasks.sort_by_key(|(at, _)| *at);
    for strategy in WITH_A_PLAN {
        let begun = run(
            &mut fleet(strategy, [robot(1, 0.0), robot(2, 0.0)], &tasks),
            1_000,
        );
        assert_eq!(begun.0.len(), tasks.len(), "{strategy:?}");
        assert!(begun.0[&1] < 220.0, "{strategy:?}: {}", begun.0[&1]);
    }
}

#[test]
fn thousands_of_teams_stop_neither_the_leader_nor_a_team_that_needs_other_robots() {
    let kind = |is_rare: bool| Ability::new(if is_rare { "rare" } else { "usual" }).unwrap();
    let robots = (1..=10).map(|k| {
        let mut spec = robot(k, 0.0);
        spec.abilities.insert(kind(k > 8));
        spec
    });
    let mut tasks: Vec<Timed> = (0..2_000)
        .flat_map(|k| pair(2 * k + 1, (k % 50) as f64, 10))
        .collect();
    for (k, (_, spec)) in tasks.iter_mut().enumerate() {
        spec.needs.insert(kind(k >= 3_998));
    }
    let mut sim = fleet(Strategy::Centralized, robots, &tasks);
    sim.set_slowness(1.0).unwrap();
    let begun = run(&mut sim, 70);
    assert!(begun.0.contains_key(&4_000) && begun.0.len() >= 30, "{begun:?}");
    let longest = sim.longest_pause().map(|(_, pause)| pause);
    assert!(longest < Some(Duration::from_millis(50)), "{longest:?}");
}
