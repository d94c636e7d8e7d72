//! A task goes on at its first unfinished stop, or waits if that could repeat a pick, a drop or an action (B5).

use fleet_core::sim::Wish;
use fleet_core::{Assurance, Config, OnLoss, Phase, Priority, RobotId, Task, TaskSpec};

use crate::line::{A, B, CHIEF, Site, id, load, spec, stop, with_actions};
use crate::strategies::configs;

/// It fetches a blank, loads a lathe, waits beside it, unloads it and delivers the part.
fn lathe() -> TaskSpec {
    let work = |x, amount| stop(x, 10).loading(load(amount));
    let stops = [
        work(0.0, 1.0),
        work(10.0, -1.0),
        stop(11.0, 60),
        work(10.0, 1.0),
        work(20.0, -1.0),
    ];
    spec(1, Priority::Normal, &stops)
}

/// Stops of 30 seconds, five metres apart.
fn round(stops: u32, on_loss: OnLoss) -> TaskSpec {
    let stops = Vec::from_iter((0..stops).map(|k| stop(f64::from(5 * k), 30)));
    TaskSpec {
        on_loss,
        ..spec(1, Priority::Normal, &stops)
    }
}

fn built(spec: TaskSpec) -> Task {
    Task::new(spec).unwrap()
}

/// Robot A has the task, and dies at this second. Robot B stands farther away.
fn killed_at(config: &Config, task: Task, second: u64, restart: Option<u64>) -> Site {
    let mut site = Site::new(config.clone(), &[0.0, 40.0], vec![(0, task)]);
    site.run_to(second);
    site.kill(A, restart);
    site.run_to(second + 400);
    site
}

#[track_caller]
fn assert_work(site: &Site, of_a: &[f64], of_b: &[f64], is_done: bool) {
    let by = |robot: RobotId, places: &[f64]| Vec::from_iter(places.iter().map(|x| (robot, *x)));
    assert_eq!(
        site.stops_of(1),
        [by(A, of_a), by(B, of_b)].concat(),
        "{}",
        site.way
    );
    assert_eq!(site.phase(1) == Phase::Done, is_done, "{}", site.way);
}

#[test]
fn another_robot_goes_on_where_the_first_had_empty_hands() {
    for config in configs(CHIEF) {
        let site = killed_at(&config, built(lathe()), 60, None);
        assert_work(&site, &[0.0, 10.0, 11.0], &[11.0, 10.0, 20.0], true);
    }
}

#[test]
fn a_task_that_says_retry_starts_again() {
    for config in configs(CHIEF) {
        let on_loss = OnLoss::Retry;
        let site = killed_at(&config, built(TaskSpec { on_loss, ..lathe() }), 60, None);
        assert_work(&site, &[0.0, 10.0, 11.0], &[0.0, 10.0, 11.0, 10.0, 20.0], true);
    }
}

#[test]
fn a_task_waits_for_the_robot_that_carries_its_load() {
    for config in configs(CHIEF) {
        let mut site = killed_at(&config, built(lathe()), 18, None);
        site.order(Wish::Reopen(id(1)));
        site.run_to(500);
        assert_work(&site, &[0.0], &[], false);

        let site = killed_at(&config, built(lathe()), 18, Some(100));
        assert_work(&site, &[0.0, 10.0, 11.0, 10.0, 20.0], &[], true);
    }
}

#[test]
fn a_task_that_waits_for_a_person_holds_up_no_other_work() {
    for config in configs(CHIEF) {
        let others = (2..6).map(|k| (60, built(spec(k, Priority::Low, &[stop(40.0, 10)]))));
        let mut site = Site::new(
            config,
            &[0.0, 40.0],
            others.chain([(0, built(lathe()))]).collect(),
        );
        site.run_to(18);
        site.kill(A, None);
        site.run_to(115);
        assert!(
            (2..6).all(|k| site.phase(k) == Phase::Done),
            "{}: {:?}",
            site.way,
            site.begun.work
        );
    }
}

#[test]
fn a_task_waits_if_nobody_knows_whether_a_pick_or_an_action_has_happened() {
    for config in configs(CHIEF) {
        for task in [built(lathe()), with_actions(built(round(3, OnLoss::Independent)))] {
            for restart in [None, Some(8)] {
                assert_work(&killed_at(&config, task.clone(), 8, restart), &[0.0], &[], false);
            }
        }
    }
}

#[test]
fn after_an_action_another_robot_goes_on_only_if_the_stops_are_independent_or_a_person_says_so() {
    for config in configs(CHIEF) {
        let between_stops = |on_loss| {
            let stops = [stop(0.0, 10), stop(30.0, 10), stop(35.0, 10)];
            let task = built(TaskSpec {
                on_loss,
                ..spec(1, Priority::Normal, &stops)
            });
            killed_at(&config, with_actions(task), 25, None)
        };
        assert_work(&between_stops(OnLoss::Independent), &[0.0], &[30.0, 35.0], true);

        let mut site = between_stops(OnLoss::default());
        assert_work(&site, &[0.0], &[], false);
        site.order(Wish::Reopen(id(1)));
        site.run_to(600);
        assert_work(&site, &[0.0], &[30.0, 35.0], true);
    }
}

#[test]
fn a_link_that_fails_for_8_seconds_in_400_slows_a_round_by_less_than_a_fifth() {
    let plain = round(20, OnLoss::default());
    let best_effort = TaskSpec {
        assurance: Assurance::BestEffort,
        ..plain.clone()
    };
    let tasks = [
        built(best_effort),
        built(plain.clone()),
        with_actions(built(plain)),
    ];
    for config in configs(CHIEF) {
        for (task, places) in tasks
            .iter()
            .flat_map(|task| [(task, &[0.0][..]), (task, &[0.0, 10.0])])
        {
            let seconds_with = |outages: &[u64]| {
                let mut site = Site::new(config.clone(), places, vec![(0, task.clone())]);
                for from in outages {
                    site.cut_off(A, *from..from + 8);
                }
                let is_done_at = |second: &u64| {
                    site.run_to(*second);
                    site.phase(1) == Phase::Done
                };
                (600..2_000).find(is_done_at).unwrap_or(u64::MAX) as f64
            };
            let calm = seconds_with(&[]);
            // The first outages come during the work at a stop, and the others on the way.
            for outages in [[200, 600], [278, 678]] {
                let ratio = seconds_with(&outages) / calm;
                assert!(
                    ratio <= 1.2,
                    "{ratio}: {:?}, {places:?}, {outages:?}, {task:?}",
                    config.strategy
                );
            }
        }
    }
}
