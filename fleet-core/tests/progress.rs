//! Robots that are overdue, that are early, and that may be interrupted, under each way of giving tasks.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::{
    Condition, Config, Load, OwnPrice, Phase, Pricing, Priority, Strategy, Task, UtcTime, Waiting,
};

use crate::line::{A, B, CHIEF, Site, id, spec, stop, task};
use crate::strategies::configs;

/// The work of task 1 takes ten minutes longer than it says.
#[derive(Debug)]
struct FirstOverruns;

impl Pricing for FirstOverruns {
    fn price(&self, task: &Task) -> OwnPrice {
        OwnPrice::new().with_time(Duration::from_secs(if task.id() == id(1) { 600 } else { 0 }))
    }
}

/// Robot A begins two seconds of work that will take ten minutes.
fn with_overrun(config: Config, places: &[f64], mut tasks: Vec<(u64, Task)>) -> Site {
    tasks.insert(0, (0, task(1, Priority::Normal, &[stop(0.0, 2)])));
    let mut site = Site::new(config, places, tasks);
    site.sim.slow_down(A, Arc::new(FirstOverruns));
    site
}

#[test]
fn new_tasks_go_to_an_idle_robot_while_the_nearer_one_overruns() {
    for config in configs(CHIEF) {
        let tasks = [(2, Priority::Normal), (3, Priority::High)];
        let tasks = tasks.map(|(k, priority)| (30, task(k, priority, &[stop(4.0, 1)])));
        let mut site = with_overrun(config, &[0.0, 26.0], tasks.into());
        site.run_to(90);
        site.assert_begun(2, B, 50.0..75.0);
        site.assert_begun(3, B, 50.0..60.0);
    }
}

#[test]
fn an_overdue_robot_gives_back_the_most_urgent_task_first() {
    for config in configs(CHIEF) {
        let queued = |k, priority| (10, task(k, priority, &[stop(1.0, 1)]));
        let tasks = vec![
            (0, task(1, Priority::Normal, &[stop(0.0, 20)])),
            queued(2, Priority::Low),
            queued(3, Priority::Normal),
            queued(4, Priority::Critical),
        ];
        let mut site = Site::new(config, &[0.0], tasks);
        site.sim.slow_down(A, Arc::new(FirstOverruns));
        let mut held_at = |second| {
            site.run_to(second);
            [2, 3, 4].map(|k| site.phase(k) == Phase::Held)
        };
        // A robot that chooses for itself claims only its next tasks.
        assert!(held_at(20)[2]);
        assert_eq!(held_at(45), [true, true, false]);
        assert_eq!(held_at(70), [true, false, false]);
        assert_eq!(held_at(100), [false; 3]);
        site.run_to(650);
        assert_eq!(site.order_of_work(), [1, 4, 3, 2], "{}", site.way);
    }
}

#[test]
fn the_overrun_is_named_and_counts_in_estimates() {
    for config in configs(CHIEF) {
        let mut site = with_overrun(config, &[0.0], Vec::new());
        site.run_to(28);
        let asked = task(2, Priority::Low, &[stop(4.0, 1)]);
        let asked = site.sim.begin_estimate(CHIEF, asked, &mut site.begun).unwrap();
        site.run_to(30);
        let (chief, now) = site.chief();
        let Some(Condition::Overdue(overrun)) = chief.condition(now, A) else {
            panic!("{}: {:?}", site.way, chief.condition(now, A));
        };
        let by = overrun.by().as_secs();
        assert!((18..28).contains(&by), "{}: {by}", site.way);
        let why = chief.why_waiting(now, id(1)).unwrap();
        assert!(matches!(why, Waiting::RobotHindered { robot: A, .. }));
        assert_eq!(
            why.describe(&|_| "a".into()),
            format!("its robot a has overrun its 2 s of work by {by} s")
        );
        let end = chief.estimate(asked).unwrap().unwrap().bids[0].end;
        let wait = end.as_secs_f64() - 28.0 - 5.0;
        assert!((wait - by as f64).abs() < 4.0, "{}: {wait} s", site.way);
        site.run_to(620);
        let (chief, now) = site.chief();
        assert_eq!(chief.condition(now, A), Some(Condition::Idle));
    }
}

#[test]
fn a_task_for_one_robot_stays_with_it_however_overdue_it_is() {
    for config in configs(CHIEF) {
        let own = Task::new(spec(2, Priority::Critical, &[stop(4.0, 1)]).only_for(A)).unwrap();
        let mut site = with_overrun(config, &[0.0, 26.0], vec![(60, own)]);
        site.run_to(100);
        assert_eq!(site.phase(2), Phase::Held, "{}", site.way);
    }
}

#[test]
fn another_robot_takes_over_from_one_that_cannot_move() {
    for config in configs(CHIEF) {
        let tasks = vec![
            (10, task(1, Priority::Normal, &[stop(5.0, 1)])),
            (120, task(2, Priority::Critical, &[stop(-5.0, 1)])),
        ];
        let mut site = Site::new(config, &[0.0, 30.0], tasks);
        site.sim.immobilise(A);
        site.run_to(45);
        let (chief, now) = site.chief();
        let condition = chief.condition(now, A).unwrap();
        assert!(
            matches!(condition, Condition::Overdue(it) if it.planned_work().is_none()),
            "{}: {condition:?}",
            site.way
        );
        assert_eq!(condition.name(), "travelling");
        site.run_to(200);
        site.assert_begun(1, B, 55.0..95.0);
        site.assert_begun(2, B, 130.0..132.0);
    }
}

#[test]
fn a_robot_that_cannot_move_keeps_trying_if_no_other_can_take_over() {
    for config in configs(CHIEF) {
        let mut site = Site::new(
            config,
            &[0.0],
            vec![(0, task(1, Priority::High, &[stop(5.0, 1)]))],
        );
        site.sim.immobilise(A);
        site.run_to(20);
        let before = site.chief().0.state(id(1)).cloned();
        site.run_to(300);
        assert_eq!(
            (site.phase(1), site.chief().0.state(id(1)).cloned()),
            (Phase::Held, before)
        );
    }
}

#[test]
fn an_early_robot_keeps_off_its_stop_and_arrives_in_time() {
    for (config, metres) in configs(CHIEF)
        .into_iter()
        .flat_map(|it| [(it.clone(), 10.0), (it, 100.0)])
    {
        let mut booked = spec(1, Priority::Normal, &[stop(metres, 5)]);
        booked.release = Some(UtcTime::from_secs(300));
        let mut site = Site::new(config, &[0.0], vec![(0, Task::new(booked).unwrap())]);
        site.run_to(281);
        assert!(site.x_of(A) < metres - 2.0, "{}: {}", site.way, site.x_of(A));
        site.run_to(310);
        site.assert_begun(1, A, 300.0..300.5);
    }
}

#[test]
fn a_robot_waits_aside_for_its_team_and_does_not_delay_it() {
    for config in configs(CHIEF) {
        let member = |k, fellow, x, robot| {
            let mut spec = spec(k, Priority::Normal, &[stop(x, 5)]).only_for(robot);
            spec.team = vec![id(fellow)];
            (10, Task::new(spec).unwrap())
        };
        let tasks = vec![member(1, 2, 20.0, A), member(2, 1, 22.0, B)];
        let mut site = Site::new(config, &[0.0, 222.0], tasks);
        site.run_to(190);
        assert!(site.x_of(A) < 18.0, "{}: {}", site.way, site.x_of(A));
        site.run_to(230);
        site.assert_begun(1, A, 210.0..214.0);
        site.assert_begun(2, B, 210.0..214.0);
    }
}

/// Robot A begins `slow` at once. A critical task comes after 30 s, and a low one just before.
fn with_urgent_task(config: Config, places: &[f64], slow: Task) -> Site {
    let tasks = vec![
        (0, slow),
        (29, task(3, Priority::Low, &[stop(3.0, 1)])),
        (30, task(2, Priority::Critical, &[stop(4.0, 1)])),
    ];
    let mut site = Site::new(config, places, tasks);
    site.run_to(3_000);
    assert!(site.sim.records().all(|record| record.state.phase == Phase::Done));
    site
}

#[test]
fn a_more_urgent_task_interrupts_work_that_allows_it_and_the_work_goes_on() {
    for config in configs(CHIEF) {
        let count = task(1, Priority::Low, &[stop(0.0, 5), stop(1.0, 600)]);
        let site = with_urgent_task(config, &[0.0], count.interruptible(2).unwrap());
        site.assert_begun(2, A, 33.0..36.0);
        let mut work = site.order_of_work();
        work.retain(|task| *task != 3);
        // The finished stop is not done again, and the task of equal priority has interrupted nothing.
        assert_eq!(work, [1, 1, 2, 1], "{}", site.way);
        site.assert_begun(3, A, 33.0..700.0);
    }
}

#[test]
fn the_leader_interrupts_a_near_robot_rather_than_wait_for_a_far_one() {
    for config in configs(CHIEF)
        .into_iter()
        .filter(|it| it.strategy != Strategy::Distributed)
    {
        let count = task(1, Priority::Low, &[stop(0.0, 600)]);
        let site = with_urgent_task(config, &[0.0, 300.0], count.interruptible(1).unwrap());
        site.assert_begun(2, A, 34.0..37.0);
    }
}

#[test]
fn work_that_overruns_is_interrupted_too() {
    for config in configs(CHIEF) {
        let slow = task(1, Priority::Low, &[stop(0.0, 35)]).interruptible(1).unwrap();
        let tasks = vec![(0, slow), (33, task(2, Priority::Critical, &[stop(4.0, 1)]))];
        let mut site = Site::new(config, &[0.0], tasks);
        site.sim.slow_down(A, Arc::new(FirstOverruns));
        site.run_to(100);
        site.assert_begun(2, A, 40.0..70.0);
    }
}

#[test]
fn work_goes_on_until_the_robot_must_set_out_and_a_stop_that_it_passes_meanwhile_counts() {
    for config in configs(CHIEF) {
        for (interruptible, begun) in [(2, 300.0..301.0), (1, 700.0..715.0)] {
            let count = task(1, Priority::Low, &[stop(0.0, 100), stop(1.0, 600)]);
            let mut booked = spec(2, Priority::High, &[stop(4.0, 1)]);
            booked.release = Some(UtcTime::from_secs(300));
            let tasks = vec![
                (0, count.interruptible(interruptible).unwrap()),
                (30, Task::new(booked).unwrap()),
            ];
            let mut site = Site::new(config.clone(), &[0.0], tasks);
            site.run_to(280);
            assert_eq!(site.phase(1), Phase::Running(1), "{}", site.way);
            site.run_to(800);
            site.assert_begun(2, A, begun);
        }
    }
}

#[test]
fn a_load_a_step_that_cannot_be_undone_and_a_plain_task_are_not_interrupted() {
    let load = |amount| Load::new(&[amount]).unwrap();
    let carries = [
        stop(0.0, 1).loading(load(1.0)),
        stop(0.0, 600),
        stop(0.0, 1).loading(load(-1.0)),
    ];
    let cases = [
        (&carries[..], 3),
        (&[stop(0.0, 1), stop(0.0, 600)], 1),
        (&[stop(0.0, 600)], 0),
    ];
    for config in configs(CHIEF) {
        for (stops, interruptible) in cases {
            let slow = task(1, Priority::Low, stops)
                .interruptible(interruptible)
                .unwrap();
            with_urgent_task(config.clone(), &[0.0], slow).assert_begun(2, A, 600.0..620.0);
        }
    }
}

#[test]
fn a_task_keeps_its_interruptible_stops_in_frames_and_in_text() {
    let plain = task(1, Priority::Low, &[stop(0.0, 1), stop(1.0, 1)]);
    for task in [plain.clone(), plain.clone().with_heading(1, 0.5).unwrap()] {
        let task = task.interruptible(1).unwrap();
        let bytes = postcard::to_vec(&task).unwrap();
        assert_eq!(postcard::from_bytes::<Task>(&bytes).unwrap(), task);
        let text = serde_json::to_string(&task).unwrap();
        assert_eq!(serde_json::from_str::<Task>(&text).unwrap(), task);
    }
    assert!(plain.clone().interruptible(3).is_err());
    let mut in_team = plain.into_spec();
    in_team.team = vec![id(2)];
    let refused = Task::new(in_team).unwrap().interruptible(1).unwrap_err();
    assert_eq!(
        refused.to_string(),
        "interruptible: is not possible for a task of a team"
    );
}
