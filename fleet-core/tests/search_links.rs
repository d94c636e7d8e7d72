//! The improvement search where tasks wait for others, or begin together: against all solutions of small problems.

use fleet_core::allocate::search::{
    Allocator, BundleAuction, Improve, Model, NearestRobot, PairwiseExchange, Robot, Rounds, Search,
    SequentialAuction, Solution, Stop, Task, Ways, Weights,
};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use crate::effort::tenth;

/// Robots and tasks on a square; tasks of one stop.
#[derive(Clone, Debug)]
struct Case {
    points: Vec<(f64, f64)>,
    robots: usize,
    tasks: Vec<Task>,
    weights: Weights,
}

type Routes = Vec<Vec<(u32, u32)>>;

impl Case {
    fn model(&self) -> Model {
        let robots = (0..self.robots as u32).map(Robot::new).collect();
        Model::new(
            Ways::straight(&self.points),
            robots,
            self.tasks.clone(),
            self.weights,
        )
        .unwrap()
    }

    fn way(&self, from: u32, to: u32) -> f64 {
        let (a, b) = (self.points[from as usize], self.points[to as usize]);
        ((a.0 - b.0).powi(2) + (a.1 - b.1).powi(2)).sqrt()
    }

    fn mates(&self, task: u32) -> Vec<u32> {
        let team = self.tasks[task as usize].team;
        let of_team = |other: &u32| team.is_some() && self.tasks[*other as usize].team == team;
        (0..self.tasks.len() as u32).filter(of_team).collect()
    }

    /// When each task begins and ends, as early as can be; `None` if they wait for each other, or one waits for nobody.
    fn times(&self, routes: &Routes) -> Option<Vec<(f64, f64)>> {
        let mut times = vec![(0.0, 0.0); self.tasks.len()];
        let done = |task: u32| routes.iter().flatten().any(|stop| stop.0 == task);
        let robot = |task: u32| routes.iter().position(|route| route.contains(&(task, 0)));
        for (task, _) in routes.iter().flatten() {
            let mates = self.mates(*task);
            let alone = |mate: &u32| mate == task || (done(*mate) && robot(*mate) != robot(*task));
            if !self.tasks[*task as usize].after.iter().all(|other| done(*other)) || !mates.iter().all(alone)
            {
                return None;
            }
        }
        for _ in 0..50 {
            let before = times.clone();
            for (robot, route) in routes.iter().enumerate() {
                let (mut place, mut now) = (robot as u32, 0.0_f64);
                for (task, _) in route {
                    let spec = &self.tasks[*task as usize];
                    let stop = &spec.stops[0];
                    now += self.way(place, stop.place.0);
                    let ends = spec.after.iter().map(|other| times[*other as usize].1);
                    let begins = self.mates(*task).into_iter().map(|mate| times[mate as usize].0);
                    now = ends.chain(begins).fold(now, f64::max);
                    times[*task as usize].0 = now;
                    now += stop.service[0];
                    times[*task as usize].1 = now;
                    place = stop.place.1;
                }
            }
            if times == before {
                return Some(times);
            }
        }
        None
    }

    fn cost(&self, routes: &Routes, absent: &[u32]) -> Option<f64> {
        let times = self.times(routes)?;
        let mut cost: f64 = absent.iter().map(|task| self.tasks[*task as usize].prize).sum();
        let mut last = 0.0_f64;
        for (robot, route) in routes.iter().enumerate() {
            let mut place = robot as u32;
            for (task, _) in route {
                let (spec, end) = (&self.tasks[*task as usize], times[*task as usize].1);
                cost += self.weights.travel * self.way(place, spec.stops[0].place.0) + spec.waiting * end;
                if end > spec.stops[0].finish + 1e-6 {
                    return None;
                }
                (place, last) = (spec.stops[0].place.1, last.max(end));
            }
        }
        Some(cost + self.weights.makespan * last)
    }

    fn optimum(&self, task: u32, routes: &mut Routes, absent: &mut Vec<u32>) -> f64 {
        if task as usize == self.tasks.len() {
            return self.cost(routes, absent).unwrap_or(f64::INFINITY);
        }
        absent.push(task);
        let mut best = self.optimum(task + 1, routes, absent);
        absent.pop();
        for robot in 0..routes.len() {
            for gap in 0..=routes[robot].len() {
                routes[robot].insert(gap, (task, 0));
                best = best.min(self.optimum(task + 1, routes, absent));
                routes[robot].remove(gap);
            }
        }
        best
    }

    fn solve(&self, rounds: u64) -> Solution {
        let model = self.model();
        let mut search = Search::new(&model, 1);
        search.run(|done| done as f64 / rounds as f64);
        search.best()
    }
}

/// Service, deadline, prize, whether it waits and for whom, its team, and what its waiting costs.
type Draw = (f64, f64, f64, Option<prop::sample::Index>, Option<u32>, f64);

fn case(tasks: usize, robots: usize) -> impl Strategy<Value = Case> {
    let points = prop::collection::vec((0.0..20.0, 0.0..20.0), robots + tasks);
    let one = (
        0.0..5.0,
        prop_oneof![3 => Just(f64::INFINITY), 1 => 20.0..60.0],
        prop_oneof![3 => Just(1e6), 1 => Just(20.0)],
        prop::option::weighted(0.4, any::<prop::sample::Index>()),
        prop::option::weighted(0.3, 0..2_u32),
        prop_oneof![Just(0.0), 0.2..1.0],
    );
    let weights = prop_oneof![
        Just(Weights::TRAVEL),
        Just(Weights {
            makespan: 1.0,
            ..Weights::TRAVEL
        }),
    ];
    (points, prop::collection::vec(one, tasks), weights, any::<bool>()).prop_map(
        move |(points, tasks, weights, timed)| {
            let task = |(k, one): (usize, &Draw)| {
                let mut stop = Stop::new((robots + k) as u32);
                (stop.service, stop.finish) = (vec![one.0], one.1);
                let mut task = Task::new(vec![stop]);
                task.prize = one.2;
                task.waiting = if timed { one.5 } else { 0.0 };
                // Teams do not wait, so that no circle can be.
                match (one.3, one.4) {
                    (Some(before), None) if k > 0 => task.after = vec![before.index(k) as u32],
                    (None, team) => task.team = team,
                    _ => {}
                }
                task
            };
            Case {
                points,
                robots,
                tasks: tasks.iter().enumerate().map(task).collect(),
                weights,
            }
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(tenth(300)) })]

    #[test]
    fn all_allocators_keep_order_and_teams_together(case in case(10, 4)) {
        let model = case.model();
        let all: [&dyn Allocator; 5] =
            [&NearestRobot, &SequentialAuction::default(), &BundleAuction::default(), &Improve::default(), &PairwiseExchange::default()];
        for allocator in all {
            let solution = allocator.allocate(&model, None, &mut Rounds(1_000)).unwrap();
            let cost = case.cost(&solution.routes, &solution.absent);
            prop_assert!(cost.is_some(), "{allocator:?}: {solution:?} breaks a rule");
            prop_assert!((cost.unwrap() - solution.cost).abs() < 1e-5, "{allocator:?}: {cost:?} is not {}", solution.cost);
        }
    }

    #[test]
    fn pairs_that_share_out_anew_leave_linked_tasks_where_they_are(case in case(14, 4)) {
        let model = case.model();
        let plan = NearestRobot.allocate(&model, None, &mut Rounds(1_000)).unwrap();
        let pairs = PairwiseExchange { rounds: 64, ..PairwiseExchange::default() };
        let found = pairs.allocate(&model, Some(&plan), &mut Rounds(5_000)).unwrap();
        let cost = case.cost(&found.routes, &found.absent);
        prop_assert!(cost.is_some(), "{found:?} breaks a rule");
        prop_assert!((cost.unwrap() - found.cost).abs() < 1e-5, "{cost:?} is not {}", found.cost);
        prop_assert!(found.cost <= plan.cost + 1e-6, "{} after {}", found.cost, plan.cost);
        let waits = |task: u32| case.tasks.iter().any(|other| other.after.contains(&task));
        let linked = |task: u32| {
            let spec = &case.tasks[task as usize];
            !spec.after.is_empty() || waits(task) || spec.team.is_some()
        };
        for (before, after) in plan.routes.iter().zip(&found.routes) {
            let stay: Vec<_> = before.iter().filter(|stop| linked(stop.0)).collect();
            let stayed: Vec<_> = after.iter().filter(|stop| stay.contains(stop)).collect();
            prop_assert_eq!(stay, stayed);
        }
    }

    #[test]
    fn larger_ones_keep_order_and_teams_together(case in case(14, 4), rounds in 0..150_u64) {
        let solution = case.solve(rounds);
        let cost = case.cost(&solution.routes, &solution.absent);
        prop_assert!(cost.is_some(), "{solution:?} breaks a rule");
        prop_assert!((cost.unwrap() - solution.cost).abs() < 1e-5, "{cost:?} is not {}", solution.cost);
        let model = case.model();
        let again = Search::resume(&model, 1, &solution).unwrap();
        prop_assert!(again.best().cost <= solution.cost + 1e-6);
    }
}

/// A heuristic: five in a thousand are left a little above.
#[test]
fn small_problems_with_order_and_teams_are_solved_to_the_optimum() {
    let mut runner = TestRunner::deterministic();
    let mut above = Vec::new();
    for _ in 0..tenth(500) {
        let case = case(4, 2).new_tree(&mut runner).unwrap().current();
        let solution = case.solve(5_000);
        let cost = case
            .cost(&solution.routes, &solution.absent)
            .expect("it breaks no rule");
        assert!(
            (cost - solution.cost).abs() < 1e-5,
            "{cost} is not {}",
            solution.cost
        );
        let optimum = case.optimum(0, &mut vec![Vec::new(); 2], &mut Vec::new());
        if cost > optimum + 1e-5 {
            above.push(cost / optimum);
        }
    }
    let far = above.iter().any(|part| *part > 1.15);
    assert!(above.len() <= 4 && !far, "{above:?}");
}

#[test]
fn a_circle_is_an_error() {
    let mut tasks = vec![Task::new(vec![Stop::new(0)]); 2];
    (tasks[0].after, tasks[1].after) = (vec![1], vec![0]);
    let ways = Ways::straight(&[(0.0, 0.0)]);
    let made = Model::new(ways, vec![Robot::new(0)], tasks, Weights::TRAVEL);
    assert_eq!(made.unwrap_err().field, "tasks.after");
}

#[test]
fn a_plan_without_what_a_task_waits_for_is_an_error() {
    let mut tasks = vec![Task::new(vec![Stop::new(0)]); 2];
    tasks[1].after = vec![0];
    let ways = Ways::straight(&[(0.0, 0.0)]);
    let model = Model::new(ways, vec![Robot::new(0)], tasks, Weights::TRAVEL).unwrap();
    let resumed = |routes: Routes| {
        let plan = Solution {
            routes,
            ..Solution::default()
        };
        Search::resume(&model, 1, &plan).is_ok()
    };
    assert!(resumed(vec![vec![(0, 0), (1, 0)]]));
    assert!(!resumed(vec![vec![(1, 0)]]));
}

/// What waits for a task is still for sale while another one that waits for it is given away: the task keeps its time.
#[test]
fn a_task_keeps_its_time_while_anybody_bids_for_what_waits_for_it() {
    let points = vec![
        (0.0, 15.041178678090919),
        (14.213065632187462, 0.0),
        (11.592983386865146, 13.18772378837234),
        (15.326862810263925, 0.0),
        (5.118248721180346, 0.0),
        (0.0, 0.0),
        (0.0, 0.0),
        (0.0, 0.0),
        (0.0, 0.0),
        (0.0, 9.41603038586273),
        (0.0, 6.223559744378504),
        (0.0, 0.0),
        (2.9347225205266696, 0.0),
        (0.0, 0.0),
    ];
    let mut tasks: Vec<Task> = (4..14).map(|place| Task::new(vec![Stop::new(place)])).collect();
    (tasks[1].after, tasks[8].after, tasks[8].waiting) = (vec![0], vec![0], 0.2);
    let case = Case {
        points,
        robots: 4,
        tasks,
        weights: Weights::TRAVEL,
    };
    let auction = SequentialAuction::default();
    let plan = auction.allocate(&case.model(), None, &mut Rounds(1_000)).unwrap();
    assert!(case.cost(&plan.routes, &plan.absent).is_some(), "{plan:?}");
}
