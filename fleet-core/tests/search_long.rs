//! Long routes, and large problems with few rounds.

use fleet_core::Load;
use fleet_core::allocate::search::{
    Charger, Model, Partwise, Rate, Robot, Search, Solution, Stop, Task, Ways, Weights,
};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng, SeedableRng};

use crate::effort::pick;
use crate::routes::Case;

/// The same points for the same seed, spread over a square of a kilometre.
fn scattered(count: usize, seed: u64) -> Vec<(f64, f64)> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut next = || f64::from(random.next_u32() % 100_000) / 100.0;
    (0..count).map(|_| (next(), next())).collect()
}

/// The crossings of a square grid, a metre apart.
fn grid(side: u32) -> Vec<(f64, f64)> {
    let crossing = |k: u32| (f64::from(k % side), f64::from(k / side));
    (0..side * side).map(crossing).collect()
}

/// A task at each place but the first.
fn visits(places: usize) -> Vec<Task> {
    let visit = |place: u32| Task::new(vec![Stop::new(place)]);
    (1..places as u32).map(visit).collect()
}

fn returning() -> Robot {
    Robot {
        end: Some(0),
        ..Robot::new(0)
    }
}

fn tour(points: Vec<(f64, f64)>, robot: Robot) -> Case {
    Case {
        tasks: visits(points.len()),
        points,
        robots: vec![robot],
        weights: Weights::TRAVEL,
        chargers: Vec::new(),
    }
}

#[track_caller]
fn assert_valid(case: &Case, plan: &Solution) {
    assert!(case.is_whole(plan), "{plan:?}");
    let cost = case.cost(plan).expect("the plan keeps all rules");
    assert!(
        (cost - plan.cost).abs() < 1e-6 + 1e-12 * cost,
        "{cost} is not {}",
        plan.cost
    );
}

#[test]
fn a_tour_of_a_thousand_stops_is_soon_near_the_optimum() {
    for (robot, optimum) in [(returning(), 1_024.0), (Robot::new(0), 1_023.0)] {
        let case = tour(grid(32), robot);
        let plan = case.solve(500);
        assert_valid(&case, &plan);
        assert!(plan.cost < 1.02 * optimum, "{} for {optimum}", plan.cost);
        let model = case.model();
        let mut parts = Partwise::new(&model, 1, 1);
        parts.run(|rounds| rounds as f64 / 500.0);
        assert_valid(&case, &parts.best());
        assert!(
            parts.best().cost < 1.02 * optimum,
            "{} in parts",
            parts.best().cost
        );
    }
}

/// A plan round a circle of 200 places, in this order, and what the shortest one costs.
fn circle(order: impl Iterator<Item = u32>) -> (Case, Solution, f64) {
    let angle = |k: u32| f64::from(k) * std::f64::consts::TAU / 200.0;
    let points = (0..200).map(|k| (100.0 * libm::cos(angle(k)), 100.0 * libm::sin(angle(k))));
    let plan = Solution {
        routes: vec![order.map(|task| (task, 0)).collect()],
        ..Solution::default()
    };
    let optimum = 200.0 * 200.0 * libm::sin(angle(1) / 2.0);
    (tour(points.collect(), returning()), plan, optimum)
}

fn resumed(model: &Model, plan: &Solution, rounds: f64) -> Solution {
    let mut search = Search::resume(model, 1, plan).unwrap();
    search.run(|done| done as f64 / rounds);
    search.best()
}

#[test]
fn a_long_part_of_a_route_is_turned_round_also_with_deadlines() {
    let (mut case, crossed, optimum) = circle((0..50).chain((50..150).rev()).chain(150..199));
    for finish in [f64::INFINITY, 5_000.0] {
        case.tasks
            .iter_mut()
            .for_each(|task| task.stops[0].finish = finish);
        let plan = resumed(&case.model(), &crossed, 300.0);
        assert_valid(&case, &plan);
        assert!(plan.cost < optimum + 1e-6, "{} for {optimum}", plan.cost);
    }
}

#[test]
fn long_parts_of_a_route_change_places_where_the_way_back_is_longer() {
    let (case, swapped, optimum) = circle((0..40).chain(100..160).chain(40..100).chain(160..199));
    let way = |a: usize, b: usize| {
        let (from, to) = (case.points[a], case.points[b]);
        let against = (200 + a - b) % 200 < 10;
        libm::hypot(from.0 - to.0, from.1 - to.1) * if against { 5.0 } else { 1.0 }
    };
    let ways = Ways::new(200, (0..200 * 200).map(|k| way(k / 200, k % 200)).collect()).unwrap();
    let model = Model::new(ways, case.robots, case.tasks, Weights::TRAVEL).unwrap();
    let plan = resumed(&model, &swapped, 300.0);
    assert!((plan.cost - optimum).abs() < 1e-6, "{} for {optimum}", plan.cost);
}

#[test]
fn fixed_tasks_keep_their_order_in_a_long_route() {
    let (mut case, crossed, _) = circle((0..50).chain((50..150).rev()).chain(150..199));
    (case.tasks[70].fixed, case.tasks[130].fixed) = (true, true);
    let plan = resumed(&case.model(), &crossed, 300.0);
    let at = |task: u32| plan.routes[0].iter().position(|stop| stop.0 == task);
    assert!(at(130) < at(70), "{:?}", plan.routes);
}

/// Adds one kind of rule or cost to a problem of two robots.
fn restrict(case: &mut Case, rule: u64) {
    let load = |amount: f64| Load::new(&[amount]).unwrap();
    for (k, task) in (0_u32..).zip(&mut case.tasks) {
        let (stop, time) = (&mut task.stops[0], f64::from(k * 37 % 100) * 100.0);
        stop.service = vec![f64::from(k % 5)];
        match rule {
            0 if k % 6 == 0 => stop.windows = vec![(time, time + 3_000.0), (time + 5_000.0, time + 6_000.0)],
            1 if k % 6 == 0 => stop.finish = time + 2_000.0,
            2 if k % 4 == 0 => task.stops.push(Stop::new(k / 2)),
            3 => stop.load = load(if k % 2 == 0 { 1.0 } else { -1.0 }),
            4 => (stop.place.1, stop.metres) = (k / 2, 30.0),
            5 => task.waiting = 0.01,
            6 if k % 30 == 29 => task.after = vec![k - 7],
            7 => stop.load = load(1.0),
            _ => {}
        }
    }
    for robot in &mut case.robots {
        robot.capacity = load(if rule == 3 { 6.0 } else { 200.0 });
        match rule {
            8 => robot.shift.1 = 7_000.0,
            9 | 10 => {
                (robot.charge, robot.full) = (6_500.0, 6_500.0);
                robot.draw = Rate {
                    metre: 1.0,
                    second: 0.0,
                };
            }
            _ => {}
        }
    }
    match rule {
        10 => case.chargers.push(Charger {
            place: 5,
            docks: 1,
            power: 10.0,
        }),
        11 => case.weights.makespan = 1.0,
        _ => {}
    }
}

#[test]
fn long_routes_keep_every_kind_of_rule_and_cost_what_they_say() {
    for rule in (0..12).step_by(pick(4, 1)) {
        let mut case = tour(scattered(280, rule), returning());
        case.robots.push(Robot::new(1));
        restrict(&mut case, rule);
        assert_valid(&case, &case.solve(0));
        let plan = case.solve(96);
        assert_valid(&case, &plan);
        assert!(
            plan.routes.iter().any(|route| route.len() >= 100),
            "rule {rule}: no long route"
        );
        assert_eq!(case.solve(96), plan);
        let model = case.model();
        assert!(Search::resume(&model, 1, &plan).is_ok(), "rule {rule}");
    }
}

/// Robots that each carry the loads of 20 stops, from a corner.
fn deliveries() -> Case {
    let mut case = tour(grid(25), returning());
    let load = |amount: f64| Load::new(&[amount]).unwrap();
    case.tasks
        .iter_mut()
        .for_each(|task| task.stops[0].load = load(1.0));
    case.robots[0].capacity = load(20.0);
    case.robots = vec![case.robots[0].clone(); 40];
    case
}

#[test]
fn a_large_problem_has_a_good_first_plan_and_few_rounds_improve_it() {
    let case = deliveries();
    // Each stop takes its share of the way there and back (Haimovich & Rinnooy Kan 1985).
    let bound: f64 = case
        .points
        .iter()
        .map(|(x, y)| 2.0 * libm::hypot(*x, *y) / 20.0)
        .sum();
    let (first, plan) = (case.solve(0), case.solve(2_000));
    assert_valid(&case, &first);
    assert_valid(&case, &plan);
    assert!(first.cost < 1.55 * bound, "{} for at least {bound}", first.cost);
    assert!(
        plan.cost < 0.995 * first.cost,
        "{} after {}",
        plan.cost,
        first.cost
    );
}
