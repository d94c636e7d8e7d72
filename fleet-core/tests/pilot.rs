//! A pilot moves its body only when that is safe.

mod blocked;
mod closures;
mod falls;
mod misses;
mod new_plans;
mod new_resources;
mod planning;
mod poses;
mod rig;
mod safety;
mod stops;
mod traffic;
mod velocity;
mod wind_down;

use std::time::Duration;

use fleet_core::drive::{Executor, NodeAccess, Notice, Outcome, Standstill};
use fleet_core::journal::MemoryStorage;
use fleet_core::output::Outside;
use fleet_core::resource::{Change, Kind};
use fleet_core::{
    Config, Driver, Euclidean, Event, Journal, Load, MemoryNetwork, Node, Pilot, Place, Progress, RobotId,
    StartError, StopReason, TaskId, TaskSpec, Time, Turn,
};
use rig::{CHIEF, Cart, Site, TICK, config, door, robot, task, utc};

#[test]
fn a_robot_joins_and_does_each_stop_of_its_task() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[3.0, 1.0]));
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).worked_at, [3.0, 1.0]);
    assert!(matches!(
        site.cart(0).notices[..],
        [Notice::Started { .. }, Notice::Begun, Notice::Done]
    ));
    site.wait(3);
    let member = site.chief.node().members().next().unwrap();
    assert_eq!(member.robot().pose().place, Place::at(1.0, 0.0));
}

#[test]
fn a_robot_that_starts_low_is_sent_to_its_charger_once() {
    let mut site = Site::with_charger(config(), 3.0, 0.1);
    let mut orders = 0;
    for _ in 0..20 {
        let now = site.now;
        site.chief.step(now, &mut Euclidean);
        let events = site.robots[0].pilot.step(|| now, utc(now));
        orders += events
            .iter()
            .filter(|event| matches!(event, Event::Charge { .. }))
            .count();
        site.now = now + TICK;
    }
    assert_eq!(orders, 1);
}

#[test]
fn a_robot_waits_at_a_held_door() {
    let mut site = Site::with_door([Cart::at(0.0)]);
    site.hold_door(40);
    site.submit(task(1, &[9.0]));
    site.wait(30);
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::Resource));
    assert!(site.cart(0).x < 5.0 && site.cart(0).grants.is_empty());
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).grants.len(), 1);
}

#[test]
fn a_robot_that_becomes_idle_in_a_bay_leaves_it() {
    let mut config = config();
    config.resources = vec![door()];
    config.resources[0].kind = Kind::Bay;
    let mut site = Site::new(config, [Cart::at(0.0)]);
    site.submit(task(1, &[5.5]));
    site.until("the task is done", |site| site.is_done(1));
    site.until("the bay is free", |site| site.holders() == 0);
    assert!(!(5.0..=6.0).contains(&site.cart(0).x));
}

#[test]
fn a_braking_robot_keeps_its_door() {
    let mut site = Site::with_door([Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it holds the door", |site| !site.cart(0).grants.is_empty());
    site.cart_mut(0).brakes_for = Duration::from_secs(3);
    site.robots[0].pilot.give_back();
    site.chief_turn().cancel(TaskId::from_u128(1)).unwrap();
    site.wait(2);
    assert_eq!(site.holders(), 1);
    site.until("the door is free", |site| site.holders() == 0);
}

#[test]
fn an_idle_robot_that_brakes_waits_for_nothing() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is on its way", |site| site.cart(0).x > 1.0);
    site.cart_mut(0).brakes_for = Duration::from_secs(3);
    site.chief_turn().cancel(TaskId::from_u128(1)).unwrap();
    site.wait(2);
    assert_eq!(site.robots[0].pilot.standstill(), None);
}

#[test]
fn a_robot_that_rolls_into_a_bay_while_it_brakes_leaves_it() {
    let mut config = config();
    config.resources = vec![door()];
    config.resources[0].kind = Kind::Bay;
    let mut site = Site::new(config, [Cart::at(0.0)]);
    site.submit(task(1, &[3.0]));
    site.until("it is on its way", |site| site.cart(0).x > 1.0);
    site.cart_mut(0).brakes_for = Duration::from_secs(3);
    site.chief_turn().cancel(TaskId::from_u128(1)).unwrap();
    site.wait(2);
    site.cart_mut(0).x = 5.5;
    site.until("it has left", |site| !(5.0..=6.0).contains(&site.cart(0).x));
}

#[test]
fn a_lost_door_is_told_while_the_journal_fails() {
    let mut site = Site::with_door([Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is in the door", |site| site.cart(0).x > 5.2);
    site.disk(0).set_capacity(Some(0));
    site.halt(0, true);
    let mut events = Vec::new();
    for _ in 0..300 {
        let now = site.now;
        site.chief.step(now, &mut Euclidean);
        events.extend(site.robots[0].pilot.step(|| now, utc(now)));
        site.now = now + TICK;
    }
    assert!(site.robots[0].pilot.driver().journal_failure().is_some());
    let is_lost = |event: &Event| {
        matches!(
            event,
            Event::Resource {
                change: Change::Lost,
                ..
            }
        )
    };
    assert!(events.iter().any(is_lost), "{events:?}");
}

#[test]
fn a_robot_takes_tasks_again_although_the_node_answered_late_while_it_had_no_pose() {
    let id = RobotId::from_u128(10);
    let node = Node::robot(Config::new(id.node()), robot(10, &Cart::at(0.0)), 1).unwrap();
    let mut driver = Driver::new(node, MemoryNetwork::new().join(id.node()));
    let (mut executor, mut map) = (Executor::new(Cart::at(0.0)), Euclidean);
    for (is_lost, answers) in [(true, 0), (false, usize::MAX)] {
        executor.body_mut().is_lost = is_lost;
        let turn = driver.turn(Time::ZERO, &mut map);
        executor.step(Time::ZERO, &mut Remote { turn, answers });
    }
    let task = fleet_core::Task::new(task(1, &[3.0])).unwrap();
    driver.turn(Time::ZERO, &mut map).submit(task).unwrap();
    for tick in 0..100 {
        driver.step(Time::ZERO + TICK * tick, &mut map);
    }
    let mut events = std::iter::from_fn(|| driver.next_event());
    assert!(events.any(|event| matches!(event, Event::Start { .. })));
}

#[test]
fn a_halted_robot_stands_and_then_goes_on_with_its_task() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is on its way", |site| site.cart(0).x > 2.0);
    site.halt(0, true);
    site.wait(1);
    site.assert_stands(0, Standstill::Halted);
    assert_eq!(site.cart(0).stopped(), [Some(StopReason::Paused)]);
    site.halt(0, false);
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_robot_that_lost_its_lease_stands_before_another_one_begins() {
    let mut site = Site::new(config(), [Cart::at(0.0), Cart::at(3.0)]);
    site.submit(task(1, &[1.0]));
    site.until("the near robot works", |site| site.cart(0).works());
    site.robots[0].is_cut.set(true);
    site.until("the other one has the task", |site| {
        site.robots[1].pilot.task().is_some()
    });
    assert!(!site.cart(0).works());
    assert!(matches!(site.cart(0).stopped()[..], [Some(StopReason::Lost(_))]));
}

/// Cuts the robot off, and checks that each `renew` names the moment at which the robot then halts its body.
fn assert_renewals_end_at_the_halt(site: &mut Site, is_active: impl Fn(&Cart) -> bool) {
    site.robots[0].is_cut.set(true);
    site.tick();
    let mut ends = Vec::new();
    while is_active(site.cart(0)) {
        let left = site.cart_mut(0).renewed.take().expect("each step renews");
        assert!(left < config().lease.length());
        ends.push(site.now + left);
        site.tick();
    }
    assert!(ends.len() > 20);
    assert!(ends.iter().all(|end| *end <= site.now && site.now <= *end + TICK));
}

#[test]
fn a_body_is_told_how_long_the_lease_of_its_task_lasts() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[1.0]));
    site.until("it works", |site| site.cart(0).works());
    assert_renewals_end_at_the_halt(&mut site, Cart::works);
}

#[test]
fn a_body_without_a_task_is_told_how_long_it_holds_its_door() {
    let mut config = config();
    config.resources = vec![door()];
    let mut site = Site::with_charger(config, 20.0, 0.2);
    site.cart_mut(0).speed = 0.1;
    site.until("it is in the door", |site| site.cart(0).x > 5.0);
    assert_renewals_end_at_the_halt(&mut site, |cart| cart.target.get().is_some());
}

#[test]
fn a_failed_drive_back_to_a_halted_pick_leaves_the_load_in_doubt() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(delivery());
    site.until("it picks", |site| site.cart(0).works());
    site.cart_mut(0).is_lost = true;
    site.wait(1);
    (site.cart_mut(0).is_lost, site.cart_mut(0).is_stuck) = (false, true);
    site.wait(75);
    assert!(site.cart(0).notices.contains(&Notice::Failed("stuck".into())));
    let stranded = site.chief.node().stranded_loads();
    assert!(
        matches!(&stranded[..], [one] if !one.is_certain()),
        "{stranded:?}"
    );
}

fn delivery() -> TaskSpec {
    let mut delivery = task(1, &[1.0, 2.0]);
    delivery.stops[0].load = Load::new(&[1.0]).unwrap();
    delivery.stops[1].load = Load::new(&[-1.0]).unwrap();
    delivery
}

#[test]
fn a_halted_pick_is_repeated_only_if_the_body_knows_that_it_is_not_done() {
    for (record, worked_at) in [
        (Outcome::NotDone, &[1.0, 1.0, 2.0][..]),
        (Outcome::Done, &[1.0, 2.0]),
        (Outcome::Unknown, &[1.0]),
    ] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.cart_mut(0).record = Some(record);
        site.submit(delivery());
        site.until("it picks", |site| site.cart(0).works());
        site.cart_mut(0).is_lost = true;
        site.wait(1);
        site.cart_mut(0).is_lost = false;
        site.wait(60);
        assert_eq!(site.cart(0).worked_at, worked_at);
        assert_eq!(site.is_done(1), record != Outcome::Unknown);
    }
}

#[test]
fn a_halt_in_the_same_step_hides_no_doubt_about_a_pick() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(delivery());
    site.until("it picks", |site| site.cart(0).works());
    let cart = site.cart_mut(0);
    (cart.work_ends, cart.is_lost) = (Some(Progress::InDoubt("lost".into())), true);
    site.wait(1);
    let cart = site.cart_mut(0);
    (cart.work_ends, cart.is_lost) = (None, false);
    site.wait(30);
    assert_eq!(site.cart(0).worked_at, [1.0]);
    assert!(site.cart(0).notices.contains(&Notice::InDoubt("lost".into())));
}

#[test]
fn work_in_doubt_strands_a_load_and_only_fails_where_the_task_may_be_retried() {
    let retried = TaskSpec {
        on_loss: fleet_core::OnLoss::Retry,
        ..task(1, &[1.0])
    };
    for (spec, loads, fails) in [
        (delivery(), 1, false),
        (task(1, &[1.0]), 0, false),
        (retried, 0, true),
    ] {
        let mut site = Site::new(config(), [Cart::at(0.0)]);
        site.submit(spec);
        site.until("it works", |site| site.cart(0).works());
        site.cart_mut(0).work_ends = Some(Progress::InDoubt("lost".into()));
        site.wait(3);
        let stranded = site.chief.node().stranded_loads();
        assert_eq!(stranded.iter().filter(|one| !one.is_certain()).count(), loads);
        let has_failed = site.cart(0).notices.contains(&Notice::Failed("lost".into()));
        assert_eq!(has_failed, fails);
    }
}

#[test]
fn a_panic_in_the_work_of_a_body_costs_only_that_task() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.cart_mut(0).panics_at_work = true;
    site.submit(task(1, &[1.0]));
    let doubt = Notice::InDoubt("the body has panicked: no such tool".into());
    site.until("its work is in doubt", |site| {
        site.cart(0).notices.contains(&doubt)
    });
    site.cart_mut(0).panics_at_work = false;
    site.submit(task(2, &[2.0]));
    site.until("the next task is done", |site| site.is_done(2));
    assert!(!site.is_done(1));
}

#[test]
fn a_machine_that_sleeps_in_a_step_does_not_act_after_its_lease() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is on its way", |site| site.cart(0).x > 2.0);
    let (now, before, mut readings) = (site.now, site.cart(0).x, 0..);
    let clock = || match readings.next() {
        Some(0) => now,
        _ => now + Duration::from_secs(60),
    };
    site.robots[0].pilot.step(clock, utc(now));
    assert_eq!(site.cart(0).x, before);
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::Permit));
}

#[test]
fn a_robot_without_a_pose_stands_and_takes_no_task_until_it_has_one() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[1.0]));
    site.until("it works", |site| site.cart(0).works());
    site.cart_mut(0).is_lost = true;
    site.wait(1);
    site.submit(task(2, &[2.0]));
    site.assert_stands(0, Standstill::Pose);
    assert_eq!(site.robots[0].pilot.driver().node().plan().count(), 1);
    site.cart_mut(0).is_lost = false;
    site.until("both are done", |site| site.is_done(1) && site.is_done(2));
    assert_eq!(site.cart(0).worked_at, [1.0, 1.0, 2.0]);
}

#[test]
fn a_robot_stands_while_its_journal_fails() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is on its way", |site| site.cart(0).x > 2.0);
    site.disk(0).set_capacity(Some(0));
    // The robot hears only the second order, which it must write down but which stops nothing.
    site.robots[0].is_cut.set(true);
    site.halt(0, true);
    site.tick();
    site.robots[0].is_cut.set(false);
    site.halt(0, false);
    site.wait(1);
    assert_eq!(site.cart(0).stopped(), [], "the lease still holds");
    site.assert_stands(0, Standstill::Node);
    site.disk(0).set_capacity(None);
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_dropped_pilot_halts_its_body() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    site.submit(task(1, &[9.0]));
    site.until("it is on its way", |site| site.cart(0).x > 2.0);
    let motor = site.cart(0).target.clone();
    assert!(motor.get().is_some());
    site.robots.clear();
    assert_eq!(motor.get(), None);
}

#[test]
fn a_robot_charges_when_it_is_low_and_then_works_again() {
    let mut site = Site::with_charger(config(), -4.0, 0.2);
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    assert_eq!((site.cart(0).x, site.cart(0).charges_to), (-4.0, Some(0.9)));
    site.submit(task(1, &[2.0]));
    site.until("it has the task", |site| site.robots[0].pilot.task().is_some());
    assert!(site.cart(0).level >= Some(0.9));
    site.until("the task is done", |site| site.is_done(1));
}

#[test]
fn a_robot_that_cannot_get_to_its_charger_tries_another_and_never_gives_up() {
    let plug = |(name, x): (&str, f64)| {
        let mut plug = fleet_core::resource::Resource::new(name, Kind::Charger);
        plug.stops = vec![Place::at(x, 0.0)];
        plug
    };
    let (mut plain, mut shared) = (config(), config());
    plain.chargers = vec![Place::at(-4.0, 0.0), Place::at(9.0, 0.0)];
    shared.resources = [("near", -4.0), ("far", 9.0)].map(plug).into();
    for (config, failures, x) in [
        (&plain, 1, 9.0),
        (&plain, 4, -4.0),
        (&shared, 1, 9.0),
        (&shared, 4, -4.0),
    ] {
        let mut cart = Cart::at(0.0);
        (cart.level, cart.is_stuck) = (Some(0.2), true);
        let mut site = Site::new(config.clone(), [cart]);
        site.until("it has failed", |site| site.cart(0).notices.len() == failures);
        site.wait(1);
        assert_eq!(site.holders(), 0);
        site.cart_mut(0).is_stuck = false;
        site.until("it charges", |site| site.cart(0).charges_to.is_some());
        assert_eq!(site.cart(0).x, x);
    }
}

#[test]
fn a_low_robot_waits_at_a_held_door_and_obeys_a_halt_behind_it() {
    let mut config = config();
    config.resources = vec![door()];
    let mut site = Site::with_charger(config, 20.0, 0.5);
    site.hold_door(30);
    site.cart_mut(0).level = Some(0.2);
    site.wait(20);
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::Resource));
    assert!(site.cart(0).x < 5.0);
    site.until("it is through the door", |site| site.cart(0).x > 10.0);
    site.halt(0, true);
    site.wait(1);
    site.assert_stands(0, Standstill::Halted);
    site.halt(0, false);
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
    assert_eq!(site.cart(0).x, 20.0);
}

#[test]
fn a_robot_that_is_cut_off_in_a_door_stands_before_its_lease_ends_and_keeps_the_door() {
    let mut config = config();
    config.resources = vec![door()];
    let mut site = Site::with_charger(config, 20.0, 0.2);
    site.cart_mut(0).speed = 0.1;
    site.until("it is in the door", |site| site.cart(0).x > 5.0);
    site.robots[0].is_cut.set(true);
    site.until("its lease has ended", |site| {
        let mut usages = site.chief.node().resource_usage(site.now);
        usages.all(|usage| usage.holders.iter().all(|holder| holder.slot.is_none()))
    });
    assert_eq!(site.holders(), 1);
    assert!(site.cart(0).x < 6.0);
    site.assert_stands(0, Standstill::Resource);
}

#[test]
fn a_robot_waits_for_the_release_by_the_calendar_that_it_is_given() {
    let mut site = Site::new(config(), [Cart::at(0.0)]);
    let mut spec = task(1, &[1.0]);
    spec.release = Some(utc(Time::from_secs(30)));
    site.submit(spec);
    site.wait(27);
    assert_eq!(site.robots[0].pilot.standstill(), Some(Standstill::Release));
    site.until("it works", |site| site.cart(0).works());
    assert!((30.0..30.3).contains(&site.now.as_secs_f64()), "{:?}", site.now);
}

#[test]
fn the_robots_of_a_team_begin_together() {
    let mut site = Site::new(config(), [Cart::at(0.0), Cart::at(30.0)]);
    for (id, x, fellow) in [(1, 1.0, 2), (2, 16.0, 1)] {
        let mut spec = task(id, &[x]);
        spec.team = [TaskId::from_u128(fellow)].into();
        site.submit(spec);
    }
    let waits = |site: &Site| site.robots[0].pilot.standstill() == Some(Standstill::Team);
    site.until("the near robot waits", waits);
    site.until("one works", |site| site.cart(0).works() || site.cart(1).works());
    site.wait(1);
    assert!(site.cart(0).works() && site.cart(1).works());
}

#[test]
fn a_task_that_one_body_cannot_do_goes_to_another() {
    let mut site = Site::new(config(), [Cart::at(0.0), Cart::at(9.0)]);
    site.cart_mut(0).is_stuck = true;
    // A more urgent task would go to the other robot before the body has given up.
    let mut spec = task(1, &[1.0]);
    spec.priority = fleet_core::Priority::Low;
    site.submit(spec);
    site.until("the task is done", |site| site.is_done(1));
    assert_eq!(site.cart(0).notices.last(), Some(&Notice::Failed("stuck".into())));
    assert_eq!(site.cart(1).worked_at, [1.0]);
}

#[test]
fn a_robot_with_another_map_stands_until_it_has_that_of_the_fleet() {
    let mut site = Site::with_charger(config(), 40.0, 0.2);
    site.chief.node_mut().set_map(7);
    site.robots[0].pilot.set_map(site.now, Euclidean, 8);
    site.wait(20);
    site.assert_stands(0, Standstill::Outside);
    site.robots[0].pilot.set_map(site.now, Euclidean, 7);
    site.until("it charges", |site| site.cart(0).charges_to.is_some());
}

/// A node on another thread, which can hang. Its answer can also come too late.
struct Remote<'a> {
    turn: Turn<'a>,
    answers: usize,
}

impl NodeAccess for Remote<'_> {
    fn with_turn<R: Send + 'static>(
        &mut self,
        call: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Option<R> {
        let result = call(&mut self.turn);
        self.answers = self.answers.checked_sub(1)?;
        Some(result)
    }
}

#[test]
fn a_task_is_done_once_whichever_answer_of_the_node_is_lost() {
    let run = |lossy_tick: u32, answers: usize| {
        let id = RobotId::from_u128(10);
        let node = Node::robot(Config::new(id.node()), robot(10, &Cart::at(0.0)), 1).unwrap();
        let mut driver = Driver::new(node, MemoryNetwork::new().join(id.node()));
        let (mut executor, mut map) = (Executor::new(Cart::at(0.0)), Euclidean);
        let mut spec = task(1, &[0.3, 0.6]);
        spec.stops.iter_mut().for_each(|stop| stop.service = TICK * 2);
        let task = fleet_core::Task::new(spec).unwrap();
        driver.turn(Time::ZERO, &mut map).submit(task).unwrap();
        let mut has_stood = false;
        for tick in 0..150 {
            let now = Time::ZERO + TICK * tick;
            driver.step(now, &mut map);
            while let Some(event) = driver.next_event() {
                executor.handle_event(now, &event);
            }
            let answers = if tick == lossy_tick { answers } else { usize::MAX };
            let (turn, had_task) = (driver.turn(now, &mut map), executor.task().is_some());
            executor.step(now, &mut Remote { turn, answers });
            if had_task && executor.standstill() == Some(Standstill::Node) {
                assert!(executor.body().target.get().is_none() && !executor.body().works());
                has_stood = true;
            }
        }
        let record = driver.node().record(TaskId::from_u128(1)).unwrap();
        let notices = &executor.body().notices;
        let done = notices.iter().filter(|notice| **notice == Notice::Done).count();
        assert_eq!(
            (record.state.phase.name(), done),
            ("done", 1),
            "{lossy_tick} {answers}"
        );
        assert_eq!(executor.body().worked_at.last(), Some(&0.6));
        assert!(executor.is_at_rest());
        has_stood
    };
    let cases = (0..100).flat_map(|tick| [(tick, 0), (tick, 1)]);
    assert!(cases.filter(|(tick, answers)| run(*tick, *answers)).count() >= 10);
}

#[test]
fn a_restarted_robot_counts_its_start_joins_again_and_stays_halted() {
    let folder = tempfile::tempdir().unwrap();
    let (file, network, id) = (
        folder.path().join("journal"),
        MemoryNetwork::new(),
        RobotId::from_u128(10),
    );
    let open = |process, network: &MemoryNetwork| {
        let (me, link) = (robot(10, &Cart::at(0.0)), network.join(id.node()));
        Pilot::open(&file, config(), me, process, link, Euclidean, Cart::at(0.0)).unwrap()
    };
    let node = Node::coordinator(config(), CHIEF, 1).unwrap();
    let (mut chief, mut pilot) = (Driver::new(node, network.join(CHIEF)), open(1, &network));
    assert!(!pilot.driver().node().takes_part());
    for now in (0..100).map(|tick| Time::ZERO + TICK * tick) {
        chief.turn(now, &mut Euclidean).halt(id, true).unwrap();
        chief.step(now, &mut Euclidean);
        pilot.step(|| now, utc(now));
    }
    assert!(pilot.driver().node().takes_part());
    drop(pilot);

    // Nobody on this network could tell it again.
    let mut pilot = open(2, &MemoryNetwork::new());
    assert!(
        pilot
            .step(|| Time::ZERO, utc(Time::ZERO))
            .contains(&Event::Halted)
    );
    assert_eq!(pilot.standstill(), Some(Standstill::Halted));
    assert_eq!(pilot.driver().node().boot(), 2);
}

#[test]
fn a_pilot_refuses_a_robot_with_the_number_of_a_witness() {
    let folder = tempfile::tempdir().unwrap();
    let (file, cart) = (folder.path().join("journal"), Cart::at(0.0));
    let (me, link) = (robot(100, &cart), MemoryNetwork::new().join(CHIEF));
    let error = Pilot::open(&file, config(), me, 1, link, Euclidean, cart)
        .err()
        .unwrap();
    assert!(matches!(error, StartError::Witness(CHIEF)), "{error}");
    assert!(
        error.to_string().contains("a number that no robot has"),
        "{error}"
    );
}

#[test]
fn a_coordinator_with_the_number_of_a_robot_is_refused_while_that_runs() {
    let folder = tempfile::tempdir().unwrap();
    let (file, network) = (folder.path().join("journal"), MemoryNetwork::new());
    let node = Node::robot(config(), robot(100, &Cart::at(0.0)), 1).unwrap();
    let (journal, _) = Journal::open(MemoryStorage::new()).unwrap();
    let robot = Driver::with_journal(node, network.join(CHIEF), journal);
    let coordinator = |boot| Node::coordinator(config(), CHIEF, boot);

    let error = Driver::open(&file, network.join(CHIEF), coordinator).unwrap_err();
    assert!(matches!(error, StartError::SameNumber(CHIEF)), "{error}");
    assert!(
        error.to_string().contains("a robot and a coordinator both"),
        "{error}"
    );

    let mut chief = Driver::new(coordinator(1).unwrap(), network.join(CHIEF));
    (0..100).for_each(|second| chief.step(Time::from_secs(second), &mut Euclidean));
    let events: Vec<Event> = std::iter::from_fn(|| chief.next_event()).collect();
    assert_eq!(events, [Event::KeptOut(Outside::SameNumber(CHIEF))]);

    drop(robot);
    Driver::open(&file, network.join(CHIEF), coordinator).unwrap();
}
