//! Health checks, and their effect on who gets tasks.

use std::time::Duration;

use fleet_core::health::{Effect, Level, Monitor, Restriction, Rule, Status, Summary, Threshold};
use fleet_core::message::Message;
use fleet_core::{Ability, Euclidean, Report, Strategy, TaskSpec, Time};

use crate::node::fleet::{CHIEF, Fleet, Order, robot, task, task_id};
use crate::strategies::configs;

fn gpu() -> Ability {
    Ability::new("gpu").unwrap()
}

fn gpu_task(k: u128) -> TaskSpec {
    let mut spec = task(k, 0.0);
    spec.needs.insert(gpu());
    spec
}

/// For each way to decide: a fleet in which robot 1 is at the tasks, and robot 2 is far away.
fn fleets() -> impl Iterator<Item = Fleet> {
    configs(CHIEF).into_iter().map(|config| {
        println!("{:?}", (config.strategy, config.scheduling));
        let mut robots = [robot(1, 0.0), robot(2, 500.0)];
        robots
            .iter_mut()
            .for_each(|robot| robot.abilities.extend([gpu()]));
        let mut fleet = Fleet::with(config, robots);
        fleet.exclusive = vec![1, 2, 3];
        fleet
    })
}

fn restrict(fleet: &mut Fleet, k: u128, effect: Effect, lost: Option<Ability>) {
    let (now, restriction) = (fleet.now, Restriction::new(effect, lost));
    fleet
        .robot(k)
        .turn(now, &mut Euclidean)
        .restrict(restriction)
        .unwrap();
    fleet.settle();
}

/// Robot 1 has begun task 1, which needs the GPU, and holds task 2.
fn occupy(fleet: &mut Fleet) {
    fleet.submit(gpu_task(1));
    fleet.wait(10.0, |fleet| fleet.orders(1) == [Order::Start(1)]);
    fleet.report(1, 1, Report::Begun);
    fleet.submit(task(2, 0.0));
    fleet.wait(10.0, |fleet| fleet.owner(2) == Some(1));
}

#[test]
fn a_robot_hands_over_what_its_restriction_forbids() {
    for (effect, lost, owners) in [
        (Effect::None, Some(gpu()), [2, 1]),
        (Effect::Drain, None, [1, 2]),
        (Effect::Abort, None, [2, 2]),
    ] {
        for mut fleet in fleets() {
            occupy(&mut fleet);
            restrict(&mut fleet, 1, effect, lost.clone());
            let has_stopped = fleet
                .orders(1)
                .iter()
                .any(|order| matches!(order, Order::Stop(1, _)));
            assert_eq!(has_stopped, owners[0] == 2);
            fleet.wait(3.0, |fleet| [fleet.owner(1), fleet.owner(2)] == owners.map(Some));
            assert_eq!(fleet.state(1).failures, 0);
        }
    }
}

#[test]
fn a_task_waits_until_a_robot_recovers() {
    for (effect, lost, reason) in [
        (Effect::None, Some(gpu()), "cannot gpu"),
        (Effect::Drain, None, "in bad health"),
    ] {
        for mut fleet in fleets() {
            restrict(&mut fleet, 1, effect, lost.clone());
            restrict(&mut fleet, 2, effect, lost.clone());
            fleet.submit(gpu_task(1));
            fleet.run(100.5);
            assert_eq!(fleet.owner(1), None);
            if fleet.config.strategy == Strategy::Centralized {
                let now = fleet.now;
                let why = fleet
                    .chief()
                    .why_waiting(now, task_id(1))
                    .unwrap()
                    .describe(&|id| id.to_string());
                assert!(why.contains(reason), "{why}");
            }
            fleet.lose_one("hello");
            restrict(&mut fleet, 2, Effect::None, None);
            fleet.wait(5.0, |fleet| fleet.owner(1) == Some(2));
        }
    }
}

#[test]
fn a_restriction_holds_though_the_coordinator_does_not_know_it() {
    for (effect, lost) in [(Effect::None, Some(gpu())), (Effect::Drain, None)] {
        for mut fleet in fleets() {
            fleet.lose = Box::new(|_, _, message| matches!(message, Message::Hello { .. }));
            restrict(&mut fleet, 1, effect, lost.clone());
            fleet.submit(gpu_task(1));
            fleet.wait(30.0, |fleet| fleet.owner(1) == Some(2));
            assert_eq!(fleet.orders(1), []);
        }
    }
}

#[test]
fn a_restarted_coordinator_learns_the_restriction() {
    let mut fleet = fleets().next().unwrap();
    restrict(&mut fleet, 1, Effect::Abort, Some(gpu()));
    fleet.replace_chief(2);
    fleet.run(5.0);
    let member = fleet.chief().members().next().unwrap();
    assert!(!member.is_fit() && member.robot().abilities().is_empty());
    assert_eq!(*member.lost_abilities(), [gpu()].into());
}

fn monitor(change: impl FnOnce(&mut Rule)) -> Monitor {
    let (mut monitor, mut rule) = (Monitor::new(), Rule::new());
    rule.threshold = Threshold::above(Some(80.0), Some(90.0), 5.0).ok();
    rule.on_error.effect = Effect::Drain;
    change(&mut rule);
    monitor.add("heat", rule).unwrap();
    monitor
}

/// The first letter of the level after each reading. Readings are a second apart.
fn levels(monitor: &mut Monitor, from: u64, readings: &[f64]) -> String {
    let level = |(second, value): (u64, &f64)| {
        let now = Time::from_secs(second);
        monitor.observe(now, Status::measured("heat", *value)).unwrap();
        let level = monitor.statuses(now)[0].level;
        assert_eq!(monitor.restriction(now).is_none(), level < Level::Error);
        &level.name()[..1]
    };
    (from..).zip(readings).map(level).collect()
}

#[test]
fn noise_around_a_limit_changes_the_level_once() {
    let readings = [
        79.0,
        80.0,
        76.0,
        89.0,
        90.0,
        85.0,
        91.0,
        84.0,
        89.0,
        74.0,
        f64::NAN,
    ];
    assert_eq!(levels(&mut monitor(|_| {}), 0, &readings), "OWWWEEEWWOE");
    let mut mirrored = monitor(|rule| rule.threshold = Threshold::below(Some(-80.0), Some(-90.0), 5.0).ok());
    assert_eq!(
        levels(&mut mirrored, 0, &readings.map(|value| -value)),
        "OWWWEEEWWOE"
    );
}

#[test]
fn short_spikes_and_short_recoveries_are_ignored() {
    let mut monitor =
        monitor(|rule| [rule.raise_after, rule.recover_after] = [1, 2].map(Duration::from_secs));
    let readings = [99.0, 0.0, 99.0, 99.0, 0.0, 0.0, 99.0, 0.0, 0.0, 0.0];
    assert_eq!(levels(&mut monitor, 0, &readings), "OOOEEEEEEO");
}

#[test]
fn a_source_that_reports_no_reading_counts_like_a_silent_one() {
    for (required, last, is_restricted) in [(true, 0.0, true), (false, 0.0, false), (false, 99.0, true)] {
        let (mut monitor, now) = (monitor(|rule| rule.required = required), Time::from_secs(1));
        levels(&mut monitor, 0, &[last]);
        let gap = Status::new("heat", Level::Stale, "no such file");
        monitor.observe(now, gap.clone()).unwrap();
        assert_eq!(monitor.statuses(now), [gap]);
        assert_eq!(monitor.restriction(now).is_none(), !is_restricted);
        // This value is within the hysteresis of the error limit, which only 99 has reached.
        assert_eq!(
            levels(&mut monitor, 2, &[89.0]),
            if last > 0.0 { "E" } else { "W" }
        );
    }
}

#[test]
fn silence_fails_a_required_check_and_clears_no_error() {
    for (required, last, is_restricted) in [(true, 0.0, true), (false, 0.0, false), (false, 99.0, true)] {
        let mut monitor =
            monitor(|rule| (rule.required, rule.recover_after) = (required, Duration::from_secs(1)));
        assert_eq!(monitor.restriction(Time::ZERO).is_none(), !required);
        levels(&mut monitor, 0, &[last]);
        let now = Time::from_secs(3);
        assert_eq!(monitor.statuses(now)[0].level, Level::Stale);
        assert_eq!(monitor.restriction(now).is_none(), !is_restricted);
        assert_eq!(
            levels(&mut monitor, 3, &[0.0, 0.0]).find('O'),
            Some(is_restricted.into())
        );
    }
}

#[test]
fn a_group_is_stale_only_if_all_members_are() {
    for a in Level::ALL {
        for b in Level::ALL {
            let expected = if a == b { a } else { a.max(b).min(Level::Error) };
            assert_eq!(Summary::from_iter([a, b]).level(), expected);
        }
    }
}
