//! Under traffic control, a new plan halts a body at most once.

use fleet_core::drive::Executor;
use fleet_core::{
    Config, Driver, Euclidean, MemoryNetwork, Node, Priority, RobotId, StopReason, Task, TaskId, TaskSpec,
    Time,
};

use super::rig::{Cart, Site, TICK, robot, task};
use super::traffic::{corridor, rules};

/// A cart has just passed 5 m, on its way to a task at 20 m.
fn under_way(extends: bool) -> Site {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).extends = extends;
    site.submit(task(1, &[20.0]));
    site.until("it drives", |site| site.cart(0).x > 5.0);
    site
}

fn critical(id: u128, x: f64) -> TaskSpec {
    let mut spec = task(id, &[x]);
    spec.priority = Priority::Critical;
    spec
}

#[test]
fn a_series_of_new_goals_halts_only_a_body_with_a_stretch_and_that_once() {
    for extends in [true, false] {
        let mut site = under_way(extends);
        for (id, x) in [(2, 18.0), (3, 16.0), (4, 14.0), (5, 12.0)] {
            site.submit(task(id, &[x]));
            (0..3).for_each(|_| site.tick());
        }
        site.until("all is done", |site| (1..=5).all(|id| site.is_done(id)));
        let cart = site.cart(0);
        assert!(cart.stopped().len() > 1, "{:?}", cart.stopped());
        assert_eq!(cart.worked_at, [12.0, 14.0, 16.0, 18.0, 20.0]);
        assert_eq!(cart.halts, usize::from(!extends));
    }
}

#[test]
fn a_critical_task_ends_a_stretch_at_once_unless_it_is_at_the_same_place() {
    for (x, halts) in [(1.0, 1), (20.0, 0)] {
        let mut site = under_way(false);
        site.submit(critical(2, x));
        site.until("it has the task", |site| {
            site.robots[0].pilot.task() == Some(TaskId::from_u128(2))
        });
        assert_eq!(site.cart(0).halts, halts);
        site.until("the task is done", |site| site.is_done(2));
        assert_eq!(site.cart(0).halts, halts);
    }
}

#[test]
fn people_and_a_failed_safety_check_still_halt_a_body_that_drives_on() {
    let causes: [fn(&mut Site); 3] = [
        |site| site.halt(0, true),
        |site| site.cart_mut(0).is_unsafe = true,
        |site| assert!(site.chief_turn().cancel(TaskId::from_u128(2)).is_ok()),
    ];
    for cause in causes {
        let mut site = under_way(true);
        site.submit(critical(2, 15.0));
        site.until("it has left its task", |site| !site.cart(0).stopped().is_empty());
        assert_eq!(site.cart(0).halts, 0);
        cause(&mut site);
        (0..3).for_each(|_| site.tick());
        assert_eq!(site.cart(0).halts, 1);
    }
}

#[test]
fn a_body_drives_on_although_its_node_is_ahead_of_its_events() {
    let id = RobotId::from_u128(10).node();
    let mut node = Node::robot(Config::new(id), robot(10, &Cart::at(0.0)), 1).unwrap();
    node.control_movement(rules(1)).unwrap();
    let mut driver = Driver::new(node, MemoryNetwork::new().join(id));
    let (mut executor, mut map) = (Executor::new(Cart::at(0.0)), Euclidean);
    executor.body_mut().extends = true;
    let mut tasks = vec![(5.0, critical(2, 15.0)), (0.0, task(1, &[20.0]))];
    for now in (0..250).map(|tick| Time::ZERO + TICK * tick) {
        if let Some((_, spec)) = tasks.pop_if(|(x, _)| executor.body().x >= *x) {
            driver
                .turn(now, &mut map)
                .submit(Task::new(spec).unwrap())
                .unwrap();
        }
        driver.step(now, &mut map);
        executor.step(now, &mut driver.turn(now, &mut map));
        while let Some(event) = driver.next_event() {
            executor.handle_event(now, &event);
        }
    }
    let cart = executor.body();
    assert_eq!(cart.stopped(), [Some(StopReason::Later)]);
    assert_eq!((cart.halts, &cart.worked_at[..]), (0, &[15.0][..]));
}

#[test]
fn a_robot_plans_from_the_end_of_its_granted_way() {
    let mut site = corridor([Cart::at(0.0)], 1);
    site.cart_mut(0).extends = true;
    site.submit(task(1, &[10.0]));
    site.until("it has all its way", |site| {
        site.cart(0).target.get() == Some(10.0)
    });
    // This stop is nearer, but the body will pass it.
    site.submit(task(2, &[9.0]));
    site.until("both are done", |site| site.is_done(1) && site.is_done(2));
    assert_eq!(site.cart(0).worked_at, [10.0, 9.0]);
}

#[test]
fn a_task_leaves_a_moving_robot_only_if_that_pays_for_the_turn() {
    for (x, moves) in [(12.0, false), (18.0, true)] {
        let mut site = corridor([Cart::at(0.0), Cart::at(20.0)], 2);
        site.cart_mut(0).speed = 0.05;
        site.robots[1].pilot.driver_mut().node_mut().take_tasks(false);
        site.submit(task(1, &[x]));
        site.wait(5);
        site.robots[1].pilot.driver_mut().node_mut().take_tasks(true);
        site.wait(5);
        assert_eq!(site.robots[1].pilot.task().is_some(), moves, "{x}");
    }
}
