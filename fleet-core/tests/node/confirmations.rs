//! A witness confirms that a majority has stored the effect of people's orders.

use fleet_core::ledger::Phase;
use fleet_core::membership::HaltState;
use fleet_core::travel::Euclidean;
use fleet_core::{ConfirmationId, Drain, OnLoss, Subject, SubmitError};

use crate::node::fleet::{CHIEF, Fleet, robot_id, task_id};
use crate::node::loads::loaded;
use crate::node::witnesses::witness;

/// Robot 1 is lost with its load, and the leader has just lost the other witnesses.
fn with_a_lone_leader() -> Fleet {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.leave(1);
    fleet.run(15.0);
    fleet.split([CHIEF]);
    fleet
}

fn begin(fleet: &mut Fleet, subjects: &[Subject]) -> ConfirmationId {
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .confirm_orders(subjects)
        .unwrap()
}

/// Confirms the orders about `subjects` with the help of the second witness. Then the leader dies, and that one restarts.
fn confirm_and_fail(fleet: &mut Fleet, subjects: &[Subject]) {
    let id = begin(fleet, subjects);
    fleet.run(1.0);
    assert_eq!(fleet.chief().confirmation(id), None);
    // Of the leader's frames only those of extensions pass, which count as empty releases.
    fleet.lose = Box::new(|from, to, message| {
        let is_extension = crate::node::fleet::name(message) == "release";
        (from == CHIEF || to == CHIEF) && !(is_extension && [from, to].contains(&witness(1)))
    });
    fleet.halt(1.0, |fleet| fleet.first().confirmation(id) == Some(true));
    fleet.crash(CHIEF);
    fleet.restart(witness(1), true);
    fleet.run(20.0);
}

#[test]
fn confirmed_orders_outlast_their_witness() {
    let (mut fleet, robot) = (with_a_lone_leader(), robot_id(1));
    let (now, mut map) = (fleet.now, Euclidean);
    let mut turn = fleet.chief().turn(now, &mut map);
    turn.halt(robot, true).unwrap();
    turn.drain(robot, Some(Drain::Finish)).unwrap();
    turn.pause(task_id(1), true).unwrap();
    assert_eq!(turn.clear_load(robot, None), Ok(true));
    confirm_and_fail(
        &mut fleet,
        &[
            Subject::Service(robot),
            Subject::Task(task_id(1)),
            Subject::Loads(robot),
        ],
    );
    let third = fleet.node(witness(2));
    assert_eq!(
        (third.halt_of(robot), third.drain_of(robot)),
        (HaltState::Halting, Some(Drain::Finish))
    );
    assert!(third.record(task_id(1)).unwrap().order.paused);
    assert_eq!(third.stranded_loads(), []);
}

#[test]
fn the_next_leader_reopens_a_task_whose_reopening_was_confirmed() {
    let mut fleet = with_a_lone_leader();
    let now = fleet.now;
    let cleared = fleet
        .chief()
        .turn(now, &mut Euclidean)
        .clear_load(robot_id(1), None);
    assert_eq!(cleared, Ok(true));
    assert_eq!(
        fleet.chief().turn(now, &mut Euclidean).reopen(task_id(1)),
        Ok(true)
    );
    confirm_and_fail(&mut fleet, &[Subject::Task(task_id(1))]);
    assert_eq!((fleet.owner(1), fleet.phase(1)), (Some(2), Phase::Held));
}

#[test]
fn a_witness_gives_up_without_a_majority_that_has_its_memory() {
    let mut fleet = with_a_lone_leader();
    fleet.crash(witness(2));
    fleet.restart(witness(1), false);
    fleet.heal();
    let id = begin(&mut fleet, &[Subject::Service(robot_id(1))]);
    fleet.run(15.0);
    assert_eq!(fleet.chief().confirmation(id), Some(false));
    let now = fleet.now;
    let at_a_robot = fleet.robot(2).turn(now, &mut Euclidean).confirm_orders(&[]);
    assert_eq!(at_a_robot, Err(SubmitError::NotCoordinator));
}
