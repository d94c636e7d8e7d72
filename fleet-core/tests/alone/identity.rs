//! A fleet has an identity, and a person can found it and recover it.

use std::time::Duration;

use fleet_core::halt::{Halt, Resume};
use fleet_core::ledger::Entry;
use fleet_core::membership::HaltState;
use fleet_core::orders::{Command, Order, Outcome, Stage};
use fleet_core::output::Outside;
use fleet_core::{Edition, Euclidean, Event, Phase, RobotId, Succession, TaskId};

use super::rig::{Fleet, Folder, LAPTOP, id, submit, task};

fn give(fleet: &mut Fleet, k: u128, command: Command) -> Outcome {
    let order = Order::new(fleet.now.as_micros(), command);
    fleet.order(k, &order).outcome
}

#[track_caller]
fn assert_refused(outcome: &Outcome, words: &str) {
    let why = outcome.refusal.as_ref().expect("a refusal").to_string();
    assert!(why.contains(words), "{why}");
}

/// These robots and the laptop wait for a person.
fn unfounded(robots: impl IntoIterator<Item = u128>) -> Fleet {
    let mut fleet = Fleet::new();
    fleet.requires_founding = true;
    robots.into_iter().chain([LAPTOP]).for_each(|k| fleet.start(k));
    fleet
}

fn founded(robots: u128) -> Fleet {
    let mut fleet = unfounded(1..=robots);
    assert_eq!(give(&mut fleet, LAPTOP, Command::Found).refusal, None);
    fleet.run(10);
    fleet
}

fn replace(fleet: &mut Fleet, witnesses: impl IntoIterator<Item = u128>) {
    for k in witnesses {
        fleet.kill(k);
        fleet.run(50);
    }
}

fn halt_site(fleet: &mut Fleet, k: u128) {
    let halt = Halt::of_site().by("anna", "a person is in the cell");
    assert_eq!(give(fleet, k, Command::Halt(halt.locked(true))).refusal, None);
}

fn end_halts(fleet: &mut Fleet, witness: u128) {
    let halts = Vec::from_iter(fleet.node(witness).halts().iter().map(Halt::id));
    give(fleet, witness, Command::Resume(Resume::halts(halts)));
}

fn starts(fleet: &Fleet) -> usize {
    let events = fleet.events.iter();
    events
        .filter(|(_, event)| matches!(event, Event::Start { .. }))
        .count()
}

fn is_of_other_fleet(fleet: &mut Fleet, k: u128) -> bool {
    !fleet.node(k).takes_part() && matches!(fleet.node(k).kept_out(), Some(Outside::OtherFleet(_)))
}

/// The journal of the robot 6, which has become a witness in another fleet that had an open task and a halt.
fn old_folder(mut other: Fleet) -> Folder {
    other.run(3);
    replace(&mut other, 1..=3);
    halt_site(&mut other, 4);
    other.order(4, &submit(task(99)));
    other.run(3);
    other.folder(6)
}

#[test]
fn empty_folders_wait_until_a_person_founds_the_fleet_and_that_works_once() {
    let mut fleet = unfounded(1..=4);
    fleet.run(60);
    assert!((1..=4).all(|k| fleet.node(k).kept_out() == Some(&Outside::NotFounded)));
    let outcome = give(&mut fleet, 4, Command::Found);
    assert_eq!(outcome.robots, [1, 2, 3].map(RobotId::from_u128));
    assert!(fleet.does_task(4, 1));
    assert_refused(&give(&mut fleet, LAPTOP, Command::Found), "exists already");

    fleet.compact(2);
    (1..=4).for_each(|k| fleet.kill(k));
    fleet.start(2);
    assert_refused(
        &give(&mut fleet, LAPTOP, Command::Found),
        "has the data folder of a fleet",
    );
    [3, 5].into_iter().for_each(|k| fleet.start(k));
    assert!(fleet.does_task(5, 2));
}

/// Robots whose settings name no witnesses wait for a person.
fn unnamed(robots: impl IntoIterator<Item = u128>) -> Fleet {
    let mut fleet = Fleet::new();
    (fleet.requires_founding, fleet.config.witnesses) = (true, Edition::VACANT.into());
    robots.into_iter().chain([LAPTOP]).for_each(|k| fleet.start(k));
    fleet
}

#[test]
fn the_founding_chooses_witnesses_that_the_settings_do_not_name() {
    for founder in [9, 5, LAPTOP] {
        let mut fleet = unnamed(5..=9);
        fleet.run(60);
        assert!((5..=9).all(|k| fleet.node(k).kept_out() == Some(&Outside::NotFounded)));
        let outcome = give(&mut fleet, founder, Command::Found);
        assert_eq!(outcome.robots, [5, 6, 7].map(RobotId::from_u128));
        assert!(fleet.does_task(9, 1));
        assert_refused(&give(&mut fleet, 8, Command::Found), "exists already");

        halt_site(&mut fleet, 9);
        fleet.order(9, &submit(task(2)));
        fleet.compact(6);
        (5..=9).for_each(|k| fleet.kill(k));
        // Robots with empty folders do not take the seats that their settings call vacant.
        (1..=3).for_each(|k| fleet.start(k));
        fleet.run(60);
        assert!((1..=3).all(|k| !fleet.node(k).takes_part()));
        [5, 6].into_iter().for_each(|k| fleet.start(k));
        fleet.run(60);
        assert!((1..=3).all(|k| fleet.node(k).takes_part() && fleet.is_halted(k)));
        end_halts(&mut fleet, 5);
        assert!(fleet.does_task(1, 2));
        replace(&mut fleet, [5, 6]);
        assert!(fleet.does_task(1, 3));
    }
}

#[test]
fn two_robots_with_the_same_settings_can_found_a_fleet_and_the_third_seat_is_filled_later() {
    let mut fleet = unnamed([4]);
    let usual = fleet.config.clone();
    fleet.config.heartbeat /= 2;
    fleet.start(1);
    fleet.config = usual;
    let order = Order::new(1, Command::Found);
    let why = fleet.ask(4, |node, now| {
        let progress = node.give_order(now, &order, &mut Euclidean);
        (progress.stage == Stage::Hindered).then_some(progress.outcome)
    });
    assert_refused(&why.unwrap(), "needs 2, with the same settings");
    fleet.start(5);
    assert_eq!(fleet.order(4, &order).outcome.refusal, None);
    assert!(fleet.does_task(5, 1));
    fleet.start(6);
    fleet.run(60);
    assert_eq!(fleet.witnesses(6), [4, 5, 6]);
    fleet.kill(4);
    assert!(fleet.does_task(6, 2));
}

#[test]
fn one_order_founds_one_fleet_although_the_answers_of_its_witnesses_are_lost() {
    let (mut fleet, order) = (unnamed(1..=5), Order::new(1, Command::Found));
    let repeat = |fleet: &mut Fleet, span: Duration| {
        let end = fleet.now + span;
        fleet.ask(5, |node, now| {
            node.give_order(now, &order, &mut Euclidean);
            (now >= end).then_some(())
        });
    };
    // The founder has heard all robots, and is about to choose.
    let collecting = fleet.config.suspicion - Duration::from_millis(200);
    repeat(&mut fleet, collecting);
    fleet.is_linked = Box::new(|from, to| from > 3 || to <= 3);
    repeat(&mut fleet, Duration::from_secs(2));
    assert_eq!(fleet.witnesses(1), [1, 2, 3]);
    fleet.is_linked = Box::new(|from, to| (from > 3) == (to > 3));
    repeat(&mut fleet, Duration::from_secs(50));
    assert_eq!(
        [1, 4, 5].map(|k| fleet.node(k).takes_part()),
        [true, false, false]
    );
}

#[test]
fn founding_waits_for_most_first_witnesses_and_one_that_never_starts_is_replaced() {
    let mut fleet = unfounded([1, 4, 5]);
    let order = Order::new(1, Command::Found);
    let why = fleet.ask(LAPTOP, |node, now| {
        let progress = node.give_order(now, &order, &mut Euclidean);
        (progress.stage == Stage::Hindered).then_some(progress.outcome)
    });
    assert_refused(&why.unwrap(), &format!("start {}, {}", id(2), id(3)));
    fleet.start(2);
    assert_eq!(fleet.order(LAPTOP, &order).outcome.refusal, None);
    fleet.run(60);
    assert_eq!(fleet.witnesses(5), [1, 2, 4]);
    fleet.kill(1);
    assert!(fleet.does_task(5, 1));
}

#[test]
fn a_founded_fleet_refuses_a_node_of_release_0_1_for_its_format() {
    let (mut fleet, node) = (founded(3), id(9));
    let now = fleet.now;
    for frame in crate::formats::frames_of_format_1() {
        let witness = fleet.nodes.get_mut(&1).unwrap();
        witness.handle_frame(now, node, &frame, &mut Euclidean);
    }
    fleet.run(5);
    assert!(
        fleet
            .events
            .contains(&(1, Event::OtherFormat { node, version: 1 }))
    );
    assert_eq!(
        (fleet.node(1).strangers().count(), fleet.witnesses(1).contains(&9)),
        (0, false)
    );
}

#[test]
fn a_spare_with_an_old_folder_is_kept_out_until_the_folder_is_emptied() {
    let self_started = || Fleet::new().with_robots(6);
    let is_of_earlier_build = |entry: &Vec<u8>| !matches!(Entry::decode(entry), Ok(Entry::Fleet(_)));
    let mut of_earlier_build = old_folder(self_started());
    of_earlier_build.1.retain(is_of_earlier_build);
    of_earlier_build
        .1
        .retain(|entry| !entry.windows(8).any(|name| name == b"identity"));
    for folder in [
        old_folder(founded(6)),
        old_folder(self_started()),
        of_earlier_build,
    ] {
        for is_founded in [false, true] {
            let mut fleet = Fleet::new();
            // Another calendar gives the new fleet another identity.
            fleet.run(7);
            fleet.requires_founding = is_founded;
            let mut fleet = fleet.with_robots(4);
            if is_founded {
                give(&mut fleet, 1, Command::Found);
            }
            fleet.set_folder(6, folder.clone());
            fleet.start(6);
            fleet.run(20);
            let Some(Outside::OtherFleet(spare)) = fleet.node(6).kept_out().cloned() else {
                panic!("the spare is not kept out");
            };
            assert_eq!((spare.tasks, spare.halts), (1, 1));
            assert!(fleet.events.contains(&(1, Event::Stranger(spare))));
            let accuses = |(k, event): &(u128, Event)| *k == 6 && matches!(event, Event::Stranger(_));
            assert!(!fleet.events.iter().any(accuses));
            assert_eq!(fleet.witnesses(4), [1, 2, 3]);
            assert!(fleet.does_task(4, 1) && starts(&fleet) == 1);

            fleet.wipe(6);
            fleet.start(6);
            assert!(fleet.does_task(6, 2));
            assert_eq!(fleet.node(1).strangers().count(), 0);
        }
    }
}

#[test]
fn two_repaired_witnesses_start_no_second_fleet_if_it_must_be_founded() {
    let mut fleet = founded(5);
    replace(&mut fleet, [1, 2]);
    halt_site(&mut fleet, 3);
    [3, 4, 5, LAPTOP].into_iter().for_each(|k| fleet.kill(k));
    for k in [1, 2] {
        fleet.wipe(k);
        fleet.start(k);
    }
    fleet.run(60);
    assert!(!fleet.node(1).takes_part() && !fleet.node(2).takes_part());
    (3..=5).for_each(|k| fleet.start(k));
    fleet.order(1, &submit(task(1)));
    fleet.run(10);
    assert!((1..=5).all(|k| fleet.is_halted(k)) && starts(&fleet) == 0);
}

#[test]
fn of_two_fleets_that_meet_the_younger_one_stops_and_both_name_what_it_holds() {
    let mut fleet = Fleet::new().with_robots(6);
    replace(&mut fleet, 1..=3);
    (4..=6).for_each(|k| fleet.kill(k));
    for k in 1..=3 {
        fleet.wipe(k);
        fleet.start(k);
    }
    fleet.run(5);
    halt_site(&mut fleet, 1);
    (1..=2).for_each(|number| drop(fleet.order(1, &submit(task(number)))));
    fleet.start(LAPTOP);
    fleet.run(10);
    // The older fleet has no majority at first.
    for k in 4..=6 {
        fleet.start(k);
        fleet.run(10);
    }
    assert!((1..=3).all(|k| is_of_other_fleet(&mut fleet, k)));
    assert_eq!(
        (fleet.node(1).records().count(), fleet.node(1).halts().len()),
        (2, 1)
    );
    for k in [4, LAPTOP] {
        let strangers = Vec::from_iter(fleet.node(k).strangers().map(|it| (it.node, it.tasks, it.halts)));
        assert_eq!(strangers, [1, 2, 3].map(|k| (id(k), 2, 1)));
    }
    assert!(fleet.does_task(LAPTOP, 3));
}

#[test]
fn a_witness_with_an_empty_disk_learns_only_from_a_majority() {
    let mut fleet = founded(3);
    halt_site(&mut fleet, 1);
    fleet.wipe(1);
    fleet.start(1);
    fleet.ask(1, |node, _| node.takes_part().then_some(())).unwrap();
    fleet.wipe(2);
    fleet.start(2);
    fleet.run(60);
    assert!(!fleet.node(1).is_ready() && !fleet.node(2).is_ready());
    assert_eq!(give(&mut fleet, LAPTOP, Command::Recover(id(3))).refusal, None);
    fleet.run(30);
    assert!((1..=3).all(|k| fleet.node(k).is_ready() && fleet.node(k).halts().len() == 2));
}

#[test]
fn a_halt_that_an_empty_witness_takes_while_it_waits_reaches_the_fleet() {
    let mut fleet = founded(4);
    fleet.wipe(1);
    fleet.is_linked = Box::new(|from, to| from != 1 && to != 1);
    fleet.start(1);
    let (now, order) = (fleet.now, Order::new(1, Command::Halt(Halt::of_site())));
    let progress = fleet.node(1).give_order(now, &order, &mut Euclidean);
    assert!(progress.outcome.given.is_some());
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(30);
    assert!((1..=4).all(|k| fleet.is_halted(k)));
}

#[test]
fn empty_witnesses_that_restart_after_a_halt_begin_no_second_fleet() {
    let mut fleet = founded(4);
    fleet.is_linked = Box::new(|from, to| (from <= 2) == (to <= 2));
    for k in [1, 2] {
        fleet.wipe(k);
        fleet.start(k);
    }
    for k in [1, 2] {
        let robot = [RobotId::from_u128(k)];
        for (key, command) in [
            (1, Command::Halt(Halt::of_robots(robot))),
            (2, Command::Resume(Resume::robots(robot))),
        ] {
            let (now, mut order) = (fleet.now, Order::new(key, command));
            order.is_fresh = true;
            fleet.node(k).give_order(now, &order, &mut Euclidean);
            fleet.run(1);
        }
    }
    fleet.run(2);
    (1..=2).for_each(|k| fleet.start(k));
    fleet.run(30);
    for k in [1, 2] {
        assert_eq!(fleet.node(k).kept_out(), Some(&Outside::NotFounded));
    }
}

#[test]
fn two_empty_disks_during_a_change_are_restored_by_the_old_set() {
    let mut fleet = founded(5);
    halt_site(&mut fleet, 1);
    fleet.node(1).hand_over();
    fleet
        .ask(4, |node, _| (node.config().edition == 2).then_some(()))
        .unwrap();
    for k in [3, 4] {
        fleet.kill(k);
        fleet.wipe(k);
    }
    fleet.run(5);
    (3..=4).for_each(|k| fleet.start(k));
    fleet.run(60);
    assert!((2..=4).all(|k| fleet.node(k).is_ready() && fleet.node(k).halts().len() == 1));
}

#[test]
fn one_order_recovers_a_fleet_whatever_the_others_have_on_their_disks() {
    let folder = old_folder(founded(6));
    for order in [[1, 2, 3, 4, 5, 6], [6, 1, 2, 5, 4, 3], [3, 4, 6, 2, 5, 1]] {
        let mut fleet = unfounded(1..=6);
        fleet.run(7);
        give(&mut fleet, LAPTOP, Command::Found);
        halt_site(&mut fleet, LAPTOP);
        (1..=4).for_each(|number| drop(fleet.order(LAPTOP, &submit(task(number)))));
        fleet.run(3);
        (1..=6).for_each(|k| fleet.kill(k));
        [1, 2].into_iter().for_each(|k| fleet.wipe(k));
        fleet.set_folder(6, folder.clone());
        for k in order {
            fleet.start(k);
            fleet.run(10);
        }
        assert_refused(
            &give(&mut fleet, LAPTOP, Command::Recover(id(1))),
            &format!("{} with 4 open tasks", id(3)),
        );
        let outcome = give(&mut fleet, LAPTOP, Command::Recover(id(3)));
        assert_eq!(outcome.robots, [3, 1, 2].map(RobotId::from_u128));
        fleet.run(30);
        let halts = Vec::from_iter(fleet.node(LAPTOP).halts().iter().map(Halt::id));
        assert!(halts.len() == 2 && halts.contains(&outcome.given.unwrap().id()));
        assert!((1..=5).all(|k| fleet.is_halted(k)) && starts(&fleet) == 0);
        assert!(is_of_other_fleet(&mut fleet, 6));
        assert_eq!(fleet.node(LAPTOP).members().filter(|it| it.is_alive()).count(), 5);

        fleet.kill(3);
        end_halts(&mut fleet, 1);
        fleet.run(30);
        let phases = Vec::from_iter(fleet.node(1).records().map(|record| record.state.phase.clone()));
        assert_eq!((phases, starts(&fleet)), (vec![Phase::Done; 4], 4));
    }
}

#[test]
fn witnesses_that_return_after_a_recovery_are_kept_out_for_good() {
    for mut fleet in [founded(5), Fleet::new().with_robots(5)] {
        assert_refused(&give(&mut fleet, 4, Command::Recover(id(3))), "needs no recovery");
        halt_site(&mut fleet, 4);
        fleet.kill(3);
        fleet.order(4, &submit(task(1)));
        [1, 2].into_iter().for_each(|k| fleet.kill(k));
        fleet.start(3);
        fleet.run(10);
        let outcome = give(&mut fleet, 4, Command::Recover(id(3)));
        assert_eq!(outcome.robots, [3, 4, 5].map(RobotId::from_u128));
        [1, 2].into_iter().for_each(|k| fleet.start(k));
        fleet.run(30);
        end_halts(&mut fleet, 3);
        assert!(fleet.does_task(5, 2));
        assert!(fleet.node(3).state(TaskId::from_u128(1)).is_none());
        assert!(fleet.node(3).strangers().map(|it| it.tasks).eq([1, 1]));

        fleet.compact(1);
        (3..=5).for_each(|k| fleet.kill(k));
        [1, 2].into_iter().for_each(|k| fleet.start(k));
        fleet.run(30);
        assert!((1..=2).all(|k| matches!(fleet.node(k).kept_out(), Some(Outside::Superseded(_)))));
    }
}

#[test]
fn a_recovery_with_one_spare_robot_works_and_fills_the_last_seat_later() {
    let mut fleet = founded(3);
    [1, 2].into_iter().for_each(|k| fleet.kill(k));
    fleet.run(10);
    fleet.start(4);
    give(&mut fleet, 3, Command::Recover(id(3)));
    end_halts(&mut fleet, 3);
    assert!(fleet.does_task(4, 1));
    fleet.start(5);
    fleet.run(90);
    assert_eq!(fleet.witnesses(5), [3, 4, 5]);
}

#[test]
fn a_robot_that_may_not_be_a_witness_cannot_recover_the_fleet() {
    let mut fleet = Fleet::new();
    (fleet.succession, fleet.rights) = (
        Some(Succession::default().among([1, 2, 3, 4].map(id))),
        Default::default(),
    );
    let mut fleet = fleet.with_robots(5);
    [1, 2].into_iter().for_each(|k| fleet.kill(k));
    fleet.run(10);
    let order = Order::new(1, Command::Recover(id(3)));
    let is_done = |node: &mut fleet_core::Node, now| {
        (node.send_order(now, &order, &mut Euclidean).stage == Stage::Done).then_some(())
    };
    assert_eq!(fleet.ask(5, is_done), None);
    assert_eq!(fleet.witnesses(3), [1, 2, 3]);
}

#[test]
fn a_working_fleet_goes_on_when_its_settings_begin_to_require_founding() {
    let mut fleet = Fleet::new().with_robots(4);
    halt_site(&mut fleet, 4);
    fleet.requires_founding = true;
    (1..=5).for_each(|k| fleet.start(k));
    fleet.run(20);
    assert!((1..=5).all(|k| fleet.is_halted(k)));
    end_halts(&mut fleet, 1);
    assert!(fleet.does_task(5, 1));
}

#[test]
fn the_laptop_hears_a_robot_that_comes_back_with_an_empty_folder_after_a_night() {
    let mut fleet = founded(4);
    for k in [2, 4] {
        fleet.start(k);
        fleet.run(10);
    }
    (1..=4).for_each(|k| fleet.kill(k));
    fleet.run(30);
    [2, 4].into_iter().for_each(|k| fleet.wipe(k));
    (1..=4).for_each(|k| fleet.start(k));
    fleet.run(40);
    assert_eq!(fleet.node(LAPTOP).members().filter(|it| it.is_alive()).count(), 4);
    assert_eq!(fleet.node(LAPTOP).silent_witnesses().count(), 0);
}

#[test]
fn a_laptop_that_has_missed_the_end_of_a_halt_does_not_show_robots_as_resuming_for_ever() {
    let mut fleet = founded(4);
    halt_site(&mut fleet, 1);
    fleet.run(5);
    fleet.is_linked = Box::new(|from, to| from != LAPTOP && to != LAPTOP);
    end_halts(&mut fleet, 1);
    fleet.run(1);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(10);
    for robot in (1..=4).map(RobotId::from_u128) {
        assert_eq!(fleet.node(LAPTOP).halt_of(robot), HaltState::Free);
    }
}
