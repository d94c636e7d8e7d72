//! Folders that are lost.

use fleet_core::ledger::Phase;
use fleet_core::membership::HaltState;
use fleet_core::output::Outside;
use fleet_core::travel::Euclidean;
use fleet_core::{Event, Node};

use crate::join::site::{CHIEF, Site, config, robot, task_id};

#[test]
fn a_robot_that_lost_its_folder_is_let_in_with_a_higher_restart_count() {
    let config = config(1);
    let mut site = Site::of(&config, 0);
    let third = site.start(Node::robot(config.clone(), robot(1, 0.0), 3).unwrap().joining(3));
    site.run(5.0);
    site.kill(third);
    let next = site.start(Node::robot(config, robot(1, 0.0), 1).unwrap().joining(4));
    site.wait(5.0, |site| site.is_inside(next));
    assert_eq!(site.node(next).boot(), 4);
    site.submit(0, 7, 0.0, 1);
    site.wait(3.0, |site| site.at_work(next) == Some(task_id(7)));
}

#[test]
fn a_robot_that_people_halted_stands_still_also_when_it_was_let_in_again() {
    let config = config(1);
    let mut site = Site::of(&config, 1);
    let (now, halted) = (site.now, robot(1, 0.0));
    let chief = site.node(0);
    chief.turn(now, &mut Euclidean).halt(halted.id(), true).unwrap();
    site.run(1.0);
    let memory: Vec<Vec<u8>> = site.node(1).memory().collect();
    site.kill(1);
    site.kill(0); // with its folder: only the robot remembers the order
    let chief = site.start(Node::coordinator(config.clone(), CHIEF, 1).unwrap().joining(7));
    let anew = Node::robot(config, halted.clone(), 2).unwrap();
    let anew = site.start(anew.with_memory(memory).unwrap().joining(8));
    site.wait(10.0, |site| site.is_inside(chief) && site.is_inside(anew));
    site.submit(chief, 7, 0.0, 1);
    site.run(20.0);
    assert_eq!(
        (site.at_work(anew), site.node(chief).halt_of(halted.id())),
        (None, HaltState::Halted)
    );
}

#[test]
fn the_only_orchestrator_learns_from_robots_what_it_lost() {
    let config = config(1);
    let mut site = Site::of(&config, 2);
    // Each robot is at one task; others wait, and one is done.
    site.submit(0, 1, 0.0, 60);
    site.wait(3.0, |site| site.at_work(1).or(site.at_work(2)).is_some());
    let worker = if site.at_work(1).is_some() { 1 } else { 2 };
    site.finish(worker);
    for k in 2..12 {
        site.submit(0, k, 2.0 * k as f64, 60);
    }
    site.wait(5.0, |site| site.at_work(1).is_some() && site.at_work(2).is_some());
    let at_work = [site.at_work(1), site.at_work(2)];
    site.cut(2, true); // it goes on with its task for as long as its lease lasts
    site.kill(0);
    let chief = site.start(Node::coordinator(config.clone(), CHIEF, 50).unwrap().joining(5));
    site.wait(10.0, |site| {
        site.told
            .iter()
            .any(|(k, event)| *k == chief && matches!(event, Event::Recalled { .. }))
    });
    assert_eq!(site.at_work(1), at_work[0], "its lease was renewed all the time");
    let open = (2..12).filter(|k| site.phase(chief, *k).is_some_and(|phase| !phase.is_terminal()));
    assert!(
        open.count() >= 5,
        "no task is lost that the robot in reach knows of"
    );
    assert_eq!(site.phase(chief, 1), site.phase(chief, 1).and(Some(Phase::Done)));
    // People submit the task of the lost robot again: nobody gets it before that one has stopped.
    site.run(30.0);
    site.cut(2, false);
    site.run(10.0);
    let open = (2..12).filter(|k| site.phase(chief, *k).is_some_and(|phase| !phase.is_terminal()));
    assert_eq!(open.count(), 10, "the other one has told of the rest");
    assert_eq!(site.doubles, []);
}

#[test]
fn orchestrators_that_all_begin_without_memory_wait_for_leases_and_then_work() {
    let config = config(3);
    let mut site = Site::new();
    for (k, id) in config.witnesses.iter().enumerate() {
        site.start(
            Node::coordinator(config.clone(), *id, 1_000_000)
                .unwrap()
                .joining(k as u64),
        );
    }
    let place = site.start(Node::robot(config.clone(), robot(1, 0.0), 1).unwrap().joining(9));
    // Robots that are not heard yet may have it from an earlier start.
    site.wait(5.0, |site| (0..3).all(|k| site.is_inside(k)));
    // One of them dies before the fleet has worked.
    site.kill(2);
    site.run(4.0);
    site.submit(0, 7, 0.0, 1);
    site.run(3.0);
    assert_eq!(site.at_work(place), None);
    site.wait(7.0, |site| site.at_work(place) == Some(task_id(7)));
}

#[test]
fn an_orchestrator_that_ends_before_it_is_let_in_knows_later_that_it_forgot() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    site.kill(0);
    let anew = Node::coordinator(config.clone(), CHIEF, 1).unwrap();
    let anew = site.start(anew.joining(7));
    for _ in 0..100 {
        if site.node(anew).boot() == 1 {
            site.run(0.05);
        }
    }
    assert_eq!(
        (site.node(anew).boot(), site.is_inside(anew)),
        (2, false),
        "the others have told it that it was started before"
    );
    let memory: Vec<Vec<u8>> = site.node(anew).memory().collect();
    site.kill(anew);
    let next = Node::coordinator(config, CHIEF, 3).unwrap();
    let next = site.start(next.with_memory(memory).unwrap().joining(8));
    site.wait(5.0, |site| site.is_inside(next));
    assert!(!site.node(next).is_ready());
}

#[test]
fn one_orchestrator_of_three_that_lost_its_folder_gets_back_what_it_knew() {
    let config = config(3);
    let mut site = Site::of(&config, 1);
    site.submit(0, 7, 5.0, 60);
    site.wait(3.0, |site| site.at_work(3) == Some(task_id(7)));
    site.kill(0);
    let next = site.start(Node::coordinator(config, CHIEF, 1).unwrap().joining(5));
    site.run(12.0);
    assert!(site.node(next).boot() > 1);
    assert!(matches!(
        site.phase(next, 7),
        Some(Phase::Running(_) | Phase::Held)
    ));
    assert_eq!(site.at_work(3), Some(task_id(7)));
    assert_eq!(site.doubles, []);
}

#[test]
fn a_witness_with_a_copied_journal_takes_part_as_one_that_lost_its_memory() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    let memory: Vec<Vec<u8>> = site.node(0).memory().collect();
    site.kill(0);
    let copy = Node::coordinator(config, CHIEF, 2).unwrap();
    let copy = site.start(copy.with_memory(memory).unwrap().joining(9).copied());
    assert!(site.node(copy).is_copy());
    site.wait(15.0, |site| site.is_inside(copy));
    assert!(!site.node(copy).is_copy());
    assert_eq!(
        site.node(copy).boot(),
        3,
        "it counts as another one than the first"
    );
    site.run(20.0); // it waits for what may have been granted before
    assert!(site.node(copy).is_ready());
}

#[test]
fn a_witness_that_does_not_know_all_still_knows_what_has_ended() {
    let config = config(3);
    let mut site = Site::of(&config, 1);
    site.submit(0, 1, 0.0, 1);
    site.wait(5.0, |site| site.at_work(3).is_some());
    site.finish(3);
    site.run(2.0);
    let memory: Vec<Vec<u8>> = site.node(0).memory().collect();
    site.kill(0);
    let copy = Node::coordinator(config, CHIEF, 2).unwrap();
    let copy = site.start(copy.with_memory(memory).unwrap().joining(9).copied());
    site.wait(15.0, |site| site.is_inside(copy));
    assert!(!site.is_ready(copy));
    assert_eq!(site.phase(copy, 1), Some(Phase::Done));
}

/// A site that had the open task 7, and whose witnesses start again: each from a copy of its journal (`true`), or without one.
fn restored(copies: [bool; 3]) -> (Site, Vec<usize>) {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    site.submit(0, 7, 5.0, 60);
    site.run(1.0);
    let memories: Vec<Vec<Vec<u8>>> = (0..3).map(|k| site.node(k).memory().collect()).collect();
    (0..3).for_each(|k| site.kill(k));
    let start = |(k, memory): (usize, Vec<Vec<u8>>)| {
        let node = Node::coordinator(config.clone(), config.witnesses[k], 2).unwrap();
        site.start(match copies[k] {
            true => node.with_memory(memory).unwrap().joining(k as u64).copied(),
            false => node.joining(k as u64),
        })
    };
    let places = memories.into_iter().enumerate().map(start).collect();
    (site, places)
}

#[test]
fn copies_keep_their_tasks_and_wait_while_no_witness_has_a_memory_of_its_own() {
    for copies in [[true; 3], [true, true, false], [true, false, false]] {
        let (mut site, places) = restored(copies);
        site.run(60.0);
        for (place, is_copy) in places.into_iter().zip(copies) {
            let why = if is_copy {
                Outside::Copy
            } else {
                Outside::BesideCopy(CHIEF)
            };
            assert_eq!(site.node(place).kept_out(), Some(&why), "{copies:?}");
            assert_eq!(site.phase(place, 7), is_copy.then_some(Phase::Open), "{copies:?}");
            assert_eq!(site.node(place).is_copy(), is_copy);
        }
    }
}

#[test]
fn witnesses_without_memory_begin_no_empty_fleet_while_a_copy_is_away() {
    let (mut site, places) = restored([true, false, false]);
    site.run(10.0);
    site.cut(places[0], true);
    site.run(60.0);
    site.cut(places[0], false);
    site.run(10.0);
    assert_eq!(site.phase(places[0], 7), Some(Phase::Open));
}

#[test]
fn a_copy_that_has_waited_learns_from_the_first_witness_with_a_memory() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    let memory: Vec<Vec<u8>> = site.node(0).memory().collect();
    site.submit(0, 7, 5.0, 60);
    site.run(1.0);
    site.kill(0);
    let copy = Node::coordinator(config, CHIEF, 2).unwrap();
    let copy = site.start(copy.with_memory(memory).unwrap().joining(9).copied());
    site.cut(copy, true);
    site.run(30.0);
    assert_eq!(site.kept_out(copy), [Outside::Copy]);
    site.cut(copy, false);
    site.wait(20.0, |site| site.is_ready(copy));
    assert_eq!(site.phase(copy, 7), Some(Phase::Open));
}
