//! What a witness without memory must not spoil: majorities that it was part of before its restart, and that still form.

use fleet_core::Epoch;
use fleet_core::ledger::{Entry, Phase, Said, Witness};
use fleet_core::message::News;

use crate::ledger::amnesia::{accepted, claim, first, is_ready, promise};
use crate::ledger::fleet::{Fleet, id, millis, robot, rules, secs, terms, witness};

/// A grant from before the restart, and one that is on its way, are a majority whose promise nobody tells of if the
/// witness asks too early.
#[test]
fn it_asks_for_promises_when_the_leases_from_before_its_restart_have_run_out() {
    let mut fleet = accepted(3, 1);
    assert_eq!(claim(&mut fleet, 2, 0, first()), Ok(()));
    let asked = fleet.now;
    fleet.restart(2, false);
    fleet.run(terms().length() - millis(100));
    assert_eq!(
        claim(&mut fleet, 1, 0, first()),
        Ok(()),
        "what was asked then arrives"
    );
    assert!(fleet.now < asked + terms().length());
    fleet.run(secs(3));
    assert!(is_ready(&fleet, 2));
    assert_eq!(promise(&fleet, 2, id(0)), first());
}

/// Before its restart it promised witness 0 an epoch above one under which witness 1 has taken an end. It must not add its
/// voice to that end now.
#[test]
fn it_does_not_agree_to_an_end_below_what_it_promised_before_its_restart() {
    let mut fleet = accepted(3, 1);
    let is_terminal = |fleet: &Fleet, k| fleet.phase(k, id(0)).is_some_and(|phase| phase.is_terminal());
    // Witness 1 takes an end, which nobody hears of.
    fleet.side = vec![1, 0, 0];
    fleet.rule(1, id(0), Phase::Failed("b".into()));
    fleet.run_till(secs(1), "to take an end", |fleet| is_terminal(fleet, 1));
    // Witness 2 promises more to witness 0, which does not hear of it yet.
    fleet.side = vec![0, 1, 0];
    fleet.rule(0, id(0), Phase::Cancelled);
    let promised = |fleet: &Fleet| promise(fleet, 2, id(0)) > promise(fleet, 1, id(0));
    fleet.run_till(secs(1), "to promise more", promised);
    let yes = fleet.hold(2, 0);
    assert_eq!(yes.len(), 1);
    // If it asks at once, it hears of the end first, then of the promise.
    fleet.side = vec![1, 0, 0];
    fleet.restart(2, false);
    fleet.run(millis(20));
    fleet.side = vec![0, 1, 0];
    fleet.run(millis(135));
    fleet.side = vec![1, 0, 0];
    fleet.run_while(secs(1), |fleet| fleet.end_of(id(0)).is_none());
    // Now the old promise arrives, and what witness 0 decides then reaches witness 1.
    fleet.side = vec![0, 1, 0];
    yes.into_iter().for_each(|mail| fleet.deliver(mail));
    fleet.side = vec![0, 0, 1];
    fleet.run(secs(5));
    fleet.heal();
    fleet.run(secs(20));
    assert!((0..3).all(|k| fleet.state(k, id(0)).unwrap().settled));
}

/// Witnesses 1 and 2 have told a robot that they keep its end. Witness 0 has not heard of the end, and has promised more.
#[test]
fn it_keeps_an_end_that_it_took_before_its_restart_whoever_answers_first() {
    let (with_0, with_1) = (vec![0, 1, 0], vec![1, 0, 0]);
    for sides in [[&with_0, &with_1], [&with_1, &with_0]] {
        let mut fleet = accepted(3, 1);
        fleet.side = vec![0, 1, 2];
        for k in [1, 2] {
            assert_eq!(claim(&mut fleet, k, 0, first()), Ok(()));
            let said = fleet.with(k, |witness, now| {
                witness.report(robot(0), id(0), first(), &News::Done, now)
            });
            assert_eq!(said, Some(Said::Kept));
        }
        let higher = first().next(2, robot(1).node());
        assert_eq!(claim(&mut fleet, 0, 1, higher), Ok(()));
        fleet.restart(2, false);
        fleet.run(terms().guard());
        for side in sides {
            fleet.side.clone_from(side);
            fleet.run_while(secs(3), |fleet| !is_ready(fleet, 2));
        }
        let again = claim(&mut fleet, 2, 1, higher.next(2, robot(1).node()));
        assert!(again.is_err(), "a task that is done is granted: {sides:?}");
        fleet.heal();
        fleet.run(secs(5));
        fleet.rule(0, id(0), Phase::Open);
        fleet.run(secs(20));
        assert_eq!(fleet.end_of(id(0)), Some(&Phase::Done), "{sides:?}");
        assert!(is_ready(&fleet, 2));
    }
}

/// Of five, witness 4 has one promise of witness 0 from before its restart and gets another later. Witness 0 must not vote
/// before it has asked witness 4 too.
#[test]
fn it_asks_everybody_who_may_count_on_what_it_said_before_its_restart() {
    let mut fleet = accepted(5, 1);
    fleet.side = vec![0, 1, 1, 1, 0];
    fleet.rule(4, id(0), Phase::Cancelled);
    fleet.run(millis(50));
    assert_ne!(promise(&fleet, 0, id(0)), Epoch::ZERO);
    fleet.restart(0, false);
    fleet.side = vec![0, 0, 0, 0, 1];
    fleet.run(terms().guard() + millis(300));
    fleet.side = vec![0, 1, 0, 0, 1];
    fleet.rule(3, id(0), Phase::Failed("d".into()));
    fleet.run_while(secs(2), |fleet| fleet.end_of(id(0)).is_none());
    fleet.side = vec![0, 0, 1, 2, 0];
    fleet.run(secs(10));
    fleet.heal();
    fleet.run(secs(20));
    assert!((0..5).all(|k| fleet.state(k, id(0)).unwrap().settled));
}

/// A torn write has left the record of a higher epoch in the journal, and not the promise.
#[test]
fn an_end_below_the_epoch_of_the_record_is_late_though_the_promise_is_lost() {
    let fleet = accepted(3, 1);
    let mut record = fleet.at(0).ledger().get(id(0)).unwrap().record.clone();
    record.state.epoch = first().next(1, witness(1));
    let mut torn = Witness::recovered(witness(0), 2, rules(3), [Entry::Record(record)]);
    let said = torn.report(robot(0), id(0), first(), &News::Done, fleet.now);
    assert_eq!(said, Said::Late);
}
