//! The fleet replaces its witnesses.

use std::time::Duration;

use fleet_core::halt::{Halt, Resume};
use fleet_core::ledger::Entry;
use fleet_core::orders::{Command, Order};
use fleet_core::sim::{Arrivals, Breakdown, Invariants, Mishap, Sim, Trouble};
use fleet_core::{
    Assurance, Config, Euclidean, Event, Node, RobotId, Strategy, Succession, TaskId, Time, wire,
};

use super::rig::{Both, Fleet, Seen, config, id, place, setup, submit, task, task_at};
use crate::effort::pick;

#[test]
fn running_robots_take_the_places_of_witnesses_that_go_one_at_a_time() {
    let done = |rules: Option<Succession>| {
        let tasks = (1..=50).map(|k| (k as u64 * 6, task_at(k, place(k), Assurance::BestEffort)));
        let mut setup = setup(config(), 10, tasks);
        for (robot, at) in [(1, 30), (2, 120)] {
            let (robot, at, repair) = (RobotId::from_u128(robot), Time::from_secs(at), None);
            setup.breakdowns.push(Breakdown { robot, at, repair });
        }
        let (mut sim, mut seen) = (Sim::new(setup).unwrap(), Seen::default());
        rules
            .iter()
            .for_each(|rules| sim.manage_witnesses(rules).unwrap());
        sim.run(Time::from_secs(600), &mut seen);
        seen.done.len()
    };
    assert_eq!(done(Some(Succession::default())), 50);
    assert!(done(None) < 25);
}

#[test]
fn a_running_robot_becomes_a_witness_by_the_two_calls() {
    let mut fleet = Fleet::new();
    fleet.succession = None;
    let mut fleet = fleet.with_robots(5);
    assert!(fleet.does_task(5, 1));
    let (old, new) = ([1, 2, 3].map(id).to_vec(), [2, 3, 4].map(id).to_vec());
    for (edition, witnesses, successors) in [(2, old, new.clone()), (3, new, Vec::new())] {
        for k in 1..=5 {
            let now = fleet.now;
            let changed = fleet
                .node(k)
                .change_witnesses(now, edition, witnesses.clone(), successors.clone());
            assert_eq!(changed, Ok(()));
        }
        fleet.run(10);
    }
    assert!(fleet.node(4).record(TaskId::from_u128(1)).is_some());
    fleet.kill(1);
    fleet.kill(2);
    assert!(fleet.does_task(5, 2));
}

#[test]
fn a_witness_that_leaves_hands_over_first() {
    let mut fleet = Fleet::new().with_robots(4);
    fleet.node(1).hand_over();
    let began = fleet.now;
    assert!(fleet.node(1).is_handing_over(began));
    fleet
        .ask(1, |node, now| (!node.is_handing_over(now)).then_some(()))
        .unwrap();
    // It waits a heartbeat before the change, and three after it.
    assert!(fleet.now.since(began) < fleet.config.lease.guard() * 2 + fleet.config.heartbeat * 4);
    assert_eq!(fleet.witnesses(1), [2, 3, 4]);
    assert_eq!(
        fleet.node(1).records().count() + fleet.node(1).members().count(),
        0
    );
    assert!(fleet.node(4).is_ready());
    // Nobody is left to take over from the next one, so it need not wait.
    fleet.node(2).hand_over();
    fleet.run(2);
    let now = fleet.now;
    assert!(!fleet.node(2).is_handing_over(now));
    assert!(
        fleet
            .node(2)
            .change_witnesses(now, 4, vec![id(2)], vec![id(1)])
            .is_err()
    );
}

#[test]
fn a_short_silence_changes_nothing() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.kill(1);
    fleet.run(25);
    fleet.start(1);
    fleet.run(60);
    assert_eq!(
        (fleet.witnesses(5), fleet.node(5).config().edition),
        (vec![1, 2, 3], 1)
    );
}

/// Replaces the first witnesses by 4, 5 and 6.
fn replace_all(fleet: &mut Fleet) {
    for k in 1..=3 {
        fleet.kill(k);
        fleet.run(50);
    }
    assert_eq!(fleet.witnesses(4), [4, 5, 6]);
}

#[test]
fn a_newcomer_joins_when_none_of_the_first_witnesses_is_left() {
    let mut fleet = Fleet::new().with_robots(6);
    replace_all(&mut fleet);
    fleet.start(7);
    assert!(fleet.does_task(7, 1));
    assert_eq!(fleet.witnesses(7), [4, 5, 6]);
}

#[test]
fn the_journals_keep_the_witnesses_over_a_night() {
    let mut fleet = Fleet::new().with_robots(6);
    assert!(fleet.does_task(6, 1));
    replace_all(&mut fleet);
    fleet.compact(5);
    (4..=6).for_each(|k| fleet.kill(k));
    (4..=5).for_each(|k| fleet.start(k));
    assert!(fleet.does_task(4, 2));
    assert!(fleet.node(5).record(TaskId::from_u128(1)).is_some());
}

#[test]
fn former_witnesses_that_return_together_bring_nothing_back() {
    let mut fleet = Fleet::new().with_robots(6);
    let halt = fleet
        .order(6, &Order::new(1, Command::Halt(Halt::of_site())))
        .outcome
        .given
        .unwrap();
    fleet.order(6, &submit(task(1)));
    replace_all(&mut fleet);
    assert!(fleet.is_halted(6) && fleet.node(6).halts().len() == 1);
    fleet.order(6, &Order::new(2, Command::Resume(Resume::halts([halt.id()]))));
    fleet.run(10);
    (1..=3).for_each(|k| fleet.start(k));
    fleet.run(20);
    for k in 1..=3 {
        assert_eq!(
            (fleet.witnesses(k), fleet.node(k).records().count()),
            (vec![4, 5, 6], 0)
        );
        assert!(!fleet.is_halted(k) && fleet.node(k).halts().is_empty());
    }
    let starts = fleet
        .events
        .iter()
        .filter(|(_, event)| matches!(event, Event::Start { .. }));
    assert_eq!(starts.count(), 1);
    // One of them is chosen again, and restarts.
    fleet.kill(4);
    fleet.run(50);
    fleet.kill(1);
    fleet.start(1);
    fleet.kill(5);
    assert!(fleet.does_task(2, 2));
    assert_eq!(fleet.witnesses(2), [5, 6, 1]);
}

#[test]
fn a_successor_that_dies_between_the_steps_is_replaced_in_turn() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.kill(1);
    fleet
        .ask(4, |node, _| (node.config().edition == 2).then_some(()))
        .unwrap();
    fleet.kill(4);
    assert!(fleet.does_task(5, 1));
    fleet.run(60);
    assert_eq!(fleet.witnesses(5), [2, 3, 5]);
}

#[test]
fn nothing_changes_until_all_have_stated_that_they_follow() {
    let mut fleet = Fleet::new();
    let rules = fleet.succession.take();
    fleet.start(5);
    fleet.succession = rules;
    let mut fleet = fleet.with_robots(4);
    fleet.kill(1);
    fleet.run(60);
    let now = fleet.now;
    assert_eq!(fleet.node(2).succession_waits_for(now), [id(5)]);
    assert_eq!(fleet.witnesses(2), [1, 2, 3]);
    fleet.kill(5);
    fleet.start(5);
    fleet.run(30);
    assert!(matches!(fleet.witnesses(5)[..], [2, 3, 4 | 5]));
}

#[test]
fn only_allowed_robots_become_witnesses_or_are_believed() {
    let mut fleet = Fleet::new();
    fleet.succession = Some(Succession::default().among([5, 6].map(id)));
    let mut fleet = fleet.with_robots(5);
    fleet.kill(1);
    fleet.run(50);
    assert_eq!(fleet.witnesses(4), [2, 3, 5]);
    let is_edition = |frame: &[u8]| frame[7..].starts_with(&[wire::VERSION, 81, 2]); // after the tag
    let told = fleet.sent.iter().rev().find(|(_, sent)| is_edition(&sent.frame));
    let frame = told.unwrap().1.frame.clone();
    let (_, mut identity) = fleet.folder(4);
    identity.retain(|entry| matches!(Entry::decode(entry), Ok(Entry::Fleet(_))));
    fleet.set_folder(7, (0, identity));
    fleet.start(7);
    for (from, edition) in [(4, 1), (6, 3)] {
        fleet
            .node(7)
            .handle_frame(Time::ZERO, id(from), &frame, &mut Euclidean);
        assert_eq!(fleet.node(7).config().edition, edition);
    }
}

#[test]
fn a_majority_that_is_lost_at_once_needs_a_person_and_the_fleet_says_so() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.kill(1);
    fleet.kill(2);
    fleet.run(90);
    let lost = Event::MajorityLost(vec![id(1), id(2)]);
    let told = fleet.events.iter().filter(|(_, event)| *event == lost);
    assert_eq!(Vec::from_iter(told.map(|(k, _)| *k)).len(), 3);
    assert_eq!(fleet.witnesses(4), [1, 2, 3]);
    fleet.start(2);
    fleet.run(60);
    assert_eq!(fleet.witnesses(5), [2, 3, 4]);
}

#[test]
fn a_successor_that_restarts_before_it_has_learnt_needs_no_lost_witness() {
    for (knows_its_seat, is_compacted, pause) in [
        (true, false, 0),
        (true, true, 40),
        (false, false, 0),
        (false, true, 40),
    ] {
        let mut fleet = Fleet::new().with_robots(5);
        fleet.run(15);
        fleet.is_linked = Box::new(move |from, to| knows_its_seat || to != 4 || from == 4);
        fleet.node(1).hand_over();
        let has_begun = |node: &mut Node, _| (node.config().edition == 2).then_some(());
        fleet.ask(if knows_its_seat { 4 } else { 1 }, has_begun).unwrap();
        assert_eq!(fleet.witnesses(1), [1, 2, 3, 4]);
        if is_compacted {
            fleet.compact(4);
        }
        fleet.kill(3);
        fleet.kill(4);
        fleet.is_linked = Box::new(|_, _| true);
        fleet.run(pause);
        fleet.start(4);
        fleet.run(80);
        assert!(
            !fleet.witnesses(5).contains(&3),
            "{knows_its_seat}, {is_compacted}, {pause}"
        );
        assert!(fleet.does_task(5, 1));
    }
}

#[test]
fn a_successor_that_loses_its_journal_before_it_has_learnt_needs_all_others_and_the_fleet_says_so() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.node(1).hand_over();
    let has_begun = |node: &mut Node, _| (node.config().edition == 2).then_some(());
    fleet.ask(1, has_begun).unwrap();
    fleet.kill(3);
    fleet.wipe(4);
    fleet.start(4);
    fleet.run(60);
    assert!(fleet.events.contains(&(2, Event::MajorityLost(vec![id(3)]))));
    fleet.start(3);
    fleet.run(40);
    assert_eq!(fleet.witnesses(5), [2, 3, 4]);
    assert!(fleet.does_task(5, 1));
}

#[test]
fn a_witness_that_waits_for_its_memory_does_not_wake_ever_more_often() {
    let mut fleet = Fleet::new();
    (1..=3).for_each(|k| fleet.start(k));
    fleet.ask(1, |node, _| node.takes_part().then_some(())).unwrap();
    (2..=3).for_each(|k| fleet.kill(k));
    let (mut now, node) = (fleet.now, fleet.node(1));
    for _ in 0..5_000 {
        now = now + Duration::from_micros(9_973);
        node.handle_timeout(now, &mut Euclidean);
    }
    assert!(node.takes_part() && !node.is_ready());
    let (until, mut wakes) = (now + Duration::from_secs(10), 0);
    while let Some(at) = node.poll_timeout().filter(|at| *at < until && wakes < 1_000) {
        node.handle_timeout(at, &mut Euclidean);
        wakes += 1;
    }
    assert!(wakes < 200, "{wakes}");
}

#[test]
fn a_former_witness_takes_no_halts_or_documents_from_a_late_frame() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.node(1).hand_over();
    fleet.run(30);
    let halt = Command::Halt(Halt::of_robots([RobotId::from_u128(5)]));
    fleet.order(5, &Order::new(1, halt));
    let now = fleet.now;
    let write = fleet
        .node(2)
        .write_document(now, "doors", 0, vec![1], &mut Euclidean);
    fleet
        .ask(2, |node, _| node.write_outcome(write.unwrap()))
        .unwrap();
    let is_copy = |frame: &[u8]| frame.windows(5).any(|name| name == b"halts" || name == b"doors");
    let now = fleet.now;
    let copies = Vec::from_iter(
        fleet
            .sent
            .clone()
            .into_iter()
            .filter(|(_, it)| is_copy(&it.frame)),
    );
    assert!(!copies.is_empty());
    for (from, copy) in copies {
        fleet
            .node(1)
            .handle_frame(now, id(from), &copy.frame, &mut Euclidean);
    }
    assert_eq!((fleet.node(1).halts().len(), fleet.node(2).halts().len()), (0, 1));
    assert!(fleet.node(1).document("doors").is_none() && fleet.node(2).document("doors").is_some());
}

#[test]
fn a_former_witness_gets_no_seat_while_its_old_frames_may_be_under_way() {
    let mut fleet = Fleet::new().with_robots(4);
    fleet.is_linked = Box::new(|from, to| from != 1 && to != 1);
    fleet.run(60);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.node(2).hand_over();
    fleet.run(25);
    assert_eq!(fleet.witnesses(1), [2, 3, 4]);
    fleet.run(30);
    assert_eq!(fleet.witnesses(1), [3, 4, 1]);
}

#[test]
fn a_fleet_starts_whose_witnesses_hear_each_other_only_through_one() {
    let mut fleet = Fleet::new();
    fleet.is_linked = Box::new(|from, to| (from, to) != (1, 3) && (from, to) != (3, 1));
    let mut fleet = fleet.with_robots(5);
    assert!((1..=3).all(|k| Node::is_ready(fleet.node(k))));
    assert!(fleet.does_task(5, 1));
}

/// Returns the tasks that `robots` do in `minutes`, while a new one replaces the oldest each minute.
fn work_of_changing_fleet(config: Config, robots: u128, minutes: u128) -> usize {
    let has_servers = !config.witnesses.contains(&id(1));
    let mut setup = setup(config, robots + minutes, std::iter::empty());
    let tasks = (1..=400 * minutes).map(task).collect();
    setup.arrivals = Arrivals::Pool {
        open: 2 * robots as usize,
        tasks,
    };
    for k in 1..=minutes {
        let (minute, memory) = (Duration::from_secs(60 * k as u64), true);
        for (node, at, restart) in [
            (robots + k, Time::ZERO, Some(minute)),
            (k, Time::ZERO + minute, None),
        ] {
            let what = Trouble::Crash { restart, memory };
            setup.mishaps.push(Mishap {
                node: id(node),
                at,
                what,
            });
        }
    }
    let mut seen = Both(
        Seen::default(),
        Invariants::of(&setup.config, &setup.robots, Time::NEVER),
    );
    let mut sim = Sim::new(setup).unwrap();
    if !has_servers {
        sim.manage_witnesses(&Succession::default()).unwrap();
    }
    sim.run(Time::from_secs(60 * minutes as u64 + 60), &mut seen);
    assert_eq!(seen.1.violation(), None);
    let replaced = seen
        .0
        .count(|event| matches!(event, Event::Witnesses(it) if it.number() == 2 * minutes as u32 + 1));
    assert!(has_servers || replaced > 0, "each robot that went was a witness");
    seen.0.done.len()
}

#[test]
fn robots_of_which_one_is_replaced_each_minute_work_as_with_servers() {
    let robots = pick(8, 50);
    for strategy in [Strategy::Centralized, Strategy::Distributed] {
        let alone = Config { strategy, ..config() };
        let witnesses = [101, 102, 103].map(|k| id(k * 1_000)).into();
        let served = Config {
            witnesses,
            ..alone.clone()
        };
        let [alone, served] = [alone, served].map(|config| work_of_changing_fleet(config, robots, 4));
        println!("{strategy:?}: {alone} tasks without servers, {served} with");
        assert!(alone * 10 >= served * 9, "{strategy:?}: {alone} and {served}");
    }
}

#[test]
fn robots_that_follow_changes_say_nothing_of_that_to_witnesses_that_do_not() {
    let mut fleet = Fleet::new();
    let rules = fleet.succession.take();
    let mut fleet = fleet.with_robots(3);
    fleet.succession = rules;
    fleet.start(4);
    fleet.run(10);
    fleet.sent.clear();
    assert!(fleet.does_task(4, 1));
    fleet.run(20);
    assert!(
        fleet
            .sent
            .iter()
            .all(|(_, sent)| !sent.frame.starts_with(&[wire::VERSION, 81]))
    );
}

#[test]
fn first_witnesses_that_come_back_wiped_and_out_of_reach_stop_when_they_meet_the_fleet() {
    let mut fleet = Fleet::new().with_robots(6);
    for k in 1..=3 {
        fleet.kill(k);
        fleet.run(50);
    }
    fleet.is_linked = Box::new(|from, to| (from <= 3) == (to <= 3));
    for k in 1..=3 {
        fleet.wipe(k);
        fleet.start(k);
    }
    fleet.run(20);
    assert_eq!(fleet.witnesses(1), [1, 2, 3]);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(10);
    assert!((1..=6).all(|k| fleet.node(k).takes_part() == (k > 3)));
    for k in 1..=3 {
        fleet.wipe(k);
        fleet.start(k);
    }
    fleet.run(10);
    assert!((1..=3).all(|k| fleet.witnesses(k) == [4, 5, 6]));
}

#[test]
fn a_robot_that_has_taken_over_the_settings_is_not_chosen() {
    let mut fleet = Fleet::new().with_robots(3);
    fleet.config.reoffer *= 2;
    fleet.start(4);
    fleet.run(15);
    fleet.kill(1);
    fleet.run(60);
    assert_eq!(fleet.witnesses(2), [1, 2, 3]);
    assert!(fleet.does_task(4, 1));
}

#[test]
fn a_fleet_that_stops_as_a_whole_keeps_its_witnesses() {
    let mut fleet = Fleet::new().with_robots(4);
    (1..=3).for_each(|k| fleet.node(k).hand_over());
    (0..4).for_each(|_| fleet.tick());
    fleet.node(4).hand_over();
    fleet.run(3);
    let now = fleet.now;
    assert!((1..=4).all(|k| fleet.witnesses(k) == [1, 2, 3] && !fleet.node(k).is_handing_over(now)));
}
