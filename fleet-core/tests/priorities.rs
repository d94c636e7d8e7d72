//! What a priority means behind a backlog (L1), and which share of the work lower priorities get (L2).

use fleet_core::sim::Wish;
use fleet_core::urgency::RUN;
use fleet_core::{Phase, Priority, Task, UtcTime};

use crate::line::{A, B, CHIEF, Site, id, load, spec, stop, task};
use crate::strategies::configs;

/// A task of this many seconds, within two metres of the robot.
fn chore(k: u128, priority: Priority, seconds: u64) -> Task {
    task(k, priority, &[stop((k % 3) as f64, seconds)])
}

/// A hundred tasks of 20 seconds, of which another comes every 10 seconds.
fn flood(priority: Priority) -> impl Iterator<Item = (u64, Task)> {
    (0..100).map(move |k| {
        (
            u64::saturating_sub(10 * k, 30),
            chore(100 + u128::from(k), priority, 20),
        )
    })
}

#[test]
fn urgent_tasks_go_before_a_list_that_is_an_hour_old() {
    for config in configs(CHIEF) {
        for old in [Priority::Low, Priority::Normal] {
            let mut tasks = Vec::from_iter((10..80).map(|k| (0, chore(k, old, 60))));
            tasks.push((3_500, chore(1, Priority::Critical, 1)));
            tasks.push((3_700, chore(2, Priority::High, 1)));
            let mut site = Site::new(config.clone(), &[0.0], tasks);
            site.run_to(3_800);
            // Each waits only for the task that the robot has begun.
            site.assert_begun(1, A, 3_500.0..3_570.0);
            site.assert_begun(2, A, 3_700.0..3_770.0);
        }
    }
}

#[test]
fn a_task_that_was_submitted_early_is_no_older_for_that() {
    for config in configs(CHIEF) {
        let mut booked = spec(1, Priority::Low, &[stop(0.0, 1)]);
        booked.release = Some(UtcTime::from_secs(3_000));
        let tasks = vec![
            (0, Task::new(booked).unwrap()),
            (10, chore(2, Priority::Normal, 3_200)),
            (60, task(3, Priority::Low, &[stop(9.0, 1)])),
        ];
        let mut site = Site::new(config, &[0.0], tasks);
        site.run_to(3_300);
        assert_eq!(site.order_of_work(), [2, 3, 1], "{}", site.way);
    }
}

#[test]
fn lower_priorities_get_their_share_under_a_steady_overload_of_high_tasks() {
    for config in configs(CHIEF) {
        let normal = (1..=3).map(|k| (5, chore(k, Priority::Normal, 20)));
        let tasks = flood(Priority::High)
            .chain(normal)
            .chain([(5, chore(4, Priority::Low, 20))]);
        let mut site = Site::new(config, &[0.0], tasks.collect());
        site.run_to(1_000);
        let order = site.order_of_work();
        let runs = Vec::from_iter(order.split(|k| *k < 100).map(<[_]>::len));
        // Each of the four tasks ends a run, and high tasks do all the other work.
        assert_eq!(runs.len(), 5, "{}: {order:?}", site.way);
        let is_fair = |run: &usize| (RUN as usize - 1..=RUN as usize + 1).contains(run);
        assert!(runs[..4].iter().all(is_fair), "{}: {order:?}", site.way);
        assert!(site.begin_of(4) > site.begin_of(3), "{}", site.way);
        assert_eq!(site.begun.overloads, 0);
    }
}

#[test]
fn a_steady_overload_of_critical_tasks_is_not_interrupted_and_raises_an_alert() {
    for config in configs(CHIEF) {
        let tasks = flood(Priority::Critical)
            .take(30)
            .chain([(5, chore(1, Priority::High, 20))]);
        let mut site = Site::new(config, &[0.0], tasks.collect());
        let mut is_overloaded_at = |second| {
            site.run_to(second);
            let (chief, now) = site.chief();
            chief.is_overloaded(now)
        };
        let alerts = [100, 400, 800].map(&mut is_overloaded_at);
        assert_eq!(alerts, [false, true, false], "{}", site.way);
        assert_eq!(
            (site.order_of_work()[30], site.begun.overloads),
            (1, 1),
            "{}",
            site.way
        );
    }
}

#[test]
fn the_tasks_behind_a_paused_one_go_to_another_robot() {
    for config in configs(CHIEF) {
        let tasks = vec![
            (0, task(1, Priority::Normal, &[stop(0.0, 20)])),
            (8, task(2, Priority::Critical, &[stop(1.0, 1)])),
            (200, task(3, Priority::Normal, &[stop(1.0, 1)])),
        ];
        let mut site = Site::new(config, &[0.0, 60.0], tasks);
        site.run_to(10);
        site.order(Wish::Pause(id(1), true));
        site.run_to(300);
        site.assert_begun(2, B, 60.0..80.0);
        site.assert_begun(3, B, 200.0..210.0);
        site.order(Wish::Pause(id(1), false));
        site.run_to(340);
        assert_eq!(site.phase(1), Phase::Done, "{}", site.way);
    }
}

#[test]
fn the_only_robot_leaves_a_paused_task_that_is_interruptible() {
    for config in configs(CHIEF) {
        for second in [8, 30] {
            let slow = task(1, Priority::Low, &[stop(0.0, 15)]).interruptible(1).unwrap();
            let mut site = Site::new(
                config.clone(),
                &[0.0],
                vec![(0, slow), (second, chore(2, Priority::Critical, 1))],
            );
            site.run_to(10);
            site.order(Wish::Pause(id(1), true));
            site.run_to(100);
            site.assert_begun(2, A, 8.0..40.0);
            site.order(Wish::Pause(id(1), false));
            site.run_to(140);
            assert_eq!(site.phase(1), Phase::Done, "{}", site.way);
        }
    }
}

#[test]
fn a_robot_whose_hands_are_empty_again_is_interrupted() {
    for config in configs(CHIEF) {
        let stops = [
            stop(0.0, 1).loading(load(1.0)),
            stop(1.0, 1).loading(load(-1.0)),
            stop(2.0, 600),
        ];
        let tasks = vec![
            (0, task(1, Priority::Low, &stops).interruptible(3).unwrap()),
            (100, task(2, Priority::Critical, &[stop(4.0, 1)])),
        ];
        let mut site = Site::new(config, &[0.0], tasks);
        site.run_to(800);
        site.assert_begun(2, A, 100.0..106.0);
        assert_eq!(
            site.stops_of(1),
            [0.0, 1.0, 2.0, 2.0].map(|x| (A, x)),
            "{}",
            site.way
        );
        assert_eq!(site.phase(1), Phase::Done, "{}", site.way);
    }
}
