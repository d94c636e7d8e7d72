//! When a witness wants to be called, which is all that a driver goes by.

use fleet_core::Time;
use fleet_core::ledger::{Entry, Phase, TaskRecord, Witness};

use crate::ledger::fleet::{Fleet, UTC, id, rules, secs, task, witness};

/// Found by fuzzing, as the bytes `0a 0a 0a`: an empty frame, and nothing else that tells the time.
#[test]
fn a_witness_that_was_never_called_wants_to_be_at_once() {
    for n in [1, 3] {
        let new = Witness::new(witness(0), 1, rules(n));
        assert_eq!(new.next_timeout(), Some(Time::ZERO), "of {n}");
    }
}

/// It stopped between writing a task down and accepting it, which takes nobody else.
#[test]
fn a_single_witness_goes_on_by_itself_after_a_restart() {
    let mut fleet = Fleet::of(1);
    let journal = vec![Entry::Record(TaskRecord::new(task(0), UTC))];
    fleet.seats[0].journal = journal.clone();
    fleet.seats[0].witness = Some(Witness::recovered(witness(0), 2, rules(1), journal));
    fleet.run(secs(1));
    assert_eq!(fleet.phase(0, id(0)), Some(Phase::Open));
}
