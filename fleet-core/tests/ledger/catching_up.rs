//! Witnesses that were apart find what they know differently with little talk, and with none if there is nothing.

use fleet_core::ledger::Phase;
use fleet_core::{Epoch, UtcTime};

use crate::effort::pick;
use crate::ledger::fleet::{Fleet, Traffic, id, millis, robot, rules, secs, task, witness};

/// Witnesses with the same `n` tasks.
fn alike(seats: usize, n: usize) -> Fleet {
    let mut fleet = Fleet::of(seats);
    for k in 0..n {
        fleet.submit(0, task(k));
    }
    fleet.run(secs(3));
    assert!(fleet.is_in_step());
    assert_eq!(fleet.at(1).ledger().len(), n);
    fleet.traffic = Traffic::default();
    fleet
}

/// Changes `d` of `n` tasks at witness 0, in all the ways there are.
fn change(fleet: &mut Fleet, n: usize, d: usize) {
    let epoch = Epoch::ZERO.next(1, witness(0));
    for k in 0..d {
        let old = k * (n / d).max(1);
        match k % 4 {
            0 => fleet.submit(0, task(n + k)),
            1 => drop(fleet.rule(0, id(old), Phase::Cancelled)),
            2 => drop(fleet.with(0, |witness, now| {
                witness.holds(robot(0), id(old), epoch, Some(1), now)
            })),
            _ => drop(fleet.with(0, |witness, now| witness.order(id(old), true, UtcTime::MIN, now))),
        }
    }
}

/// What it takes until all are in step again after the last of three was away while `d` of `n` tasks changed.
fn catch_up(n: usize, d: usize) -> Traffic {
    let mut fleet = alike(3, n);
    fleet.side[2] = 1;
    fleet.run(millis(100));
    change(&mut fleet, n, d);
    fleet.run(secs(2));
    assert_eq!(fleet.is_in_step(), d == 0);
    fleet.traffic = Traffic::default();
    fleet.side[2] = 0;
    fleet.run_till(secs(60), "to be in step", Fleet::is_in_step);
    fleet.run(secs(5));
    assert!(fleet.is_in_step());
    fleet.traffic
}

/// A difference costs the one who was away, with each of the two others, a part of at most eight tasks told, as many
/// answered, and at most four digests on the way to it, which differences that are close share. Measured: at most 29
/// records and 8 messages for one of 2,000 tasks, 13 and 4 each for many.
#[test]
fn catching_up_costs_as_much_as_there_is_to_catch_up_with() {
    for n in [16, 100, pick(400, 2_000)] {
        for d in [1, 2, 4, 16, 64, 256] {
            if d <= n {
                let Traffic {
                    messages, records, ..
                } = catch_up(n, d);
                assert!(records <= 20 * d + 40, "{records} records for {d} of {n} tasks");
                assert!(messages <= 6 * d + 30, "{messages} messages for {d} of {n} tasks");
            }
        }
    }
}

#[test]
fn without_a_difference_there_are_only_signs_of_life() {
    let mut fleet = alike(3, 2_000);
    fleet.side[2] = 1;
    fleet.run(secs(10));
    fleet.side[2] = 0;
    fleet.traffic = Traffic::default();
    fleet.run(secs(10));
    let signs = 3 * 2 * 10_000 / 500;
    let Traffic {
        messages, records, ..
    } = fleet.traffic;
    assert_eq!((messages, records), (0, 0));
    assert!(fleet.traffic.signs.abs_diff(signs) <= 6, "{:?}", fleet.traffic);
}

/// All that the others have of it has ended, so that their sums are those of nothing: they are told of the task
/// without being asked how it stands with them, and say so.
#[test]
fn a_witness_that_missed_the_last_end_hears_of_it() {
    for away in 0..3 {
        let mut fleet = alike(3, 1);
        fleet.side[away] = 1;
        fleet.rule((away + 1) % 3, id(0), Phase::Cancelled);
        fleet.run(secs(5));
        fleet.side[away] = 0;
        fleet.run(secs(5));
        assert!(fleet.state(away, id(0)).unwrap().settled, "witness {away}");
    }
}

/// However few tasks fit into a message.
#[test]
fn all_is_found_in_small_messages() {
    for (batch, away) in [(1, 0), (2, 2), (5, 0), (8, 2), (15, 0), (16, 0)] {
        let mut rules = rules(3);
        rules.batch = batch;
        let mut fleet = Fleet::new(rules, 1);
        (0..90).for_each(|k| fleet.submit(0, task(k)));
        fleet.run(secs(30));
        fleet.side[away] = 1;
        (90..180).for_each(|k| fleet.submit(1, task(k)));
        let epoch = Epoch::ZERO.next(1, witness(0));
        for k in 0..90 {
            let at = [1, away][k % 2];
            fleet.with(at, |witness, now| {
                witness.holds(robot(0), id(k), epoch, None, now)
            });
        }
        fleet.run(secs(5));
        fleet.side[away] = 0;
        fleet.run_till(secs(300), &format!("{batch} in a message"), Fleet::is_in_step);
        assert_eq!(fleet.at(away).ledger().len(), 180);
    }
}

#[test]
fn what_began_and_ended_meanwhile_is_told() {
    let mut fleet = alike(3, 1);
    fleet.side[2] = 1;
    (1..200).for_each(|k| fleet.submit(0, task(k)));
    fleet.run(secs(1));
    (1..200).for_each(|k| {
        fleet.rule(0, id(k), Phase::Cancelled);
    });
    fleet.run(secs(1));
    fleet.side[2] = 0;
    fleet.run(secs(5));
    for k in 1..200 {
        assert_eq!(fleet.phase(2, id(k)), Some(Phase::Cancelled));
    }
    fleet.traffic = Traffic::default();
    fleet.run(secs(5));
    assert_eq!(fleet.traffic.messages, 0, "it is not told again");
}
