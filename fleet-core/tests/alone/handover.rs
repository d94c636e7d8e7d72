//! An order that a minority has taken reaches the fleet, whatever becomes of that minority.

use fleet_core::halt::{Halt, Resume};
use fleet_core::message::Drain;
use fleet_core::orders::{Command, Order, Stage};
use fleet_core::{Euclidean, Phase, RobotId, Succession, TaskId};

use super::rig::{Fleet, LAPTOP, id, submit, task};

fn locked_halt() -> Order {
    let halt = Halt::of_site().by("anna", "a person is in the cell");
    Order::new(7, Command::Halt(halt.locked(true)))
}

/// Gives `order` at `k` for two seconds, as a command does before it gives up.
fn give_briefly(fleet: &mut Fleet, k: u128, order: &Order) {
    for _ in 0..40 {
        let now = fleet.now;
        let progress = fleet.node(k).give_order(now, order, &mut Euclidean);
        assert_ne!(progress.stage, Stage::Done);
        fleet.tick();
    }
}

/// Five robots and the laptop, which is cut off together with the witness 3.
fn in_a_corner() -> Fleet {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.start(LAPTOP);
    fleet.run(8);
    let is_in_corner = |k| k == 3 || k == LAPTOP;
    fleet.is_linked = Box::new(move |from, to| is_in_corner(from) == is_in_corner(to));
    fleet.run(5);
    fleet
}

#[track_caller]
fn assert_halts_the_site(fleet: &mut Fleet, robots: &[u128], witness: u128) {
    assert!(robots.iter().all(|k| fleet.is_halted(*k)));
    let [halt] = &fleet.node(witness).halts()[..] else {
        panic!("the fleet has one halt");
    };
    assert!(halt.is_of_site() && halt.is_locked() && halt.author() == "anna");
}

fn phase(fleet: &mut Fleet, k: u128, task: u128) -> Option<Phase> {
    let state = fleet.node(k).state(TaskId::from_u128(task));
    state.map(|state| state.phase.clone())
}

#[test]
fn the_orders_of_a_corner_arrive_if_the_laptop_or_the_replaced_witness_returns() {
    for (gone, robots) in [(LAPTOP, &[1, 2, 3, 4, 5][..]), (3, &[1, 2, 4, 5])] {
        let mut fleet = in_a_corner();
        give_briefly(&mut fleet, LAPTOP, &locked_halt());
        give_briefly(&mut fleet, LAPTOP, &submit(task(1)));
        fleet.run(50);
        assert_eq!(fleet.witnesses(1), [1, 2, 4]);
        fleet.kill(gone);
        fleet.is_linked = Box::new(|_, _| true);
        fleet.run(10);
        assert_halts_the_site(&mut fleet, robots, 1);
        assert_eq!(phase(&mut fleet, 1, 1), Some(Phase::Open));
    }
}

#[test]
fn a_former_witness_hands_over_drains_and_cancels_also_after_a_restart() {
    let mut fleet = Fleet::new().with_robots(5);
    let halt = fleet.order(5, &locked_halt()).outcome.given.unwrap();
    fleet.order(5, &submit(task(1)));
    fleet.is_linked = Box::new(|from, to| (from == 3) == (to == 3));
    fleet.run(50);
    let (now, robot) = (fleet.now, RobotId::from_u128(5));
    let witness = fleet.node(3);
    assert!(
        witness
            .turn(now, &mut Euclidean)
            .cancel(TaskId::from_u128(1))
            .is_ok()
    );
    assert!(
        witness
            .turn(now, &mut Euclidean)
            .drain(robot, Some(Drain::Finish))
            .is_ok()
    );
    // It learns from a plain robot that it has lost its seat, and reaches no witness before it restarts.
    fleet.is_linked = Box::new(|from, to| (from == 3) == (to == 3) || from == 5 || to == 5);
    fleet.run(10);
    assert_eq!(fleet.witnesses(3), [1, 2, 4]);
    fleet.compact(3);
    fleet.start(3);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(15);
    assert_eq!(phase(&mut fleet, 1, 1), Some(Phase::Cancelled));
    assert_eq!(fleet.node(1).drain_of(robot), Some(Drain::Finish));
    fleet.order(5, &Order::new(8, Command::Resume(Resume::halts([halt.id()]))));
    assert!(fleet.does_task(3, 2));
}

#[test]
fn a_halt_holds_that_a_former_witness_takes_because_it_starts_first() {
    let mut fleet = Fleet::new().with_robots(5);
    for k in [1, 2] {
        fleet.kill(k);
        fleet.run(50);
    }
    (3..=5).for_each(|k| fleet.kill(k));
    fleet.start(2);
    fleet.start(LAPTOP);
    fleet.run(15);
    give_briefly(&mut fleet, LAPTOP, &locked_halt());
    fleet.kill(LAPTOP);
    (3..=5).for_each(|k| fleet.start(k));
    fleet.run(20);
    assert_halts_the_site(&mut fleet, &[2, 3, 4, 5], 3);
}

#[test]
fn the_laptop_stops_showing_a_halt_that_is_gone_with_its_only_witness() {
    let mut fleet = in_a_corner();
    give_briefly(&mut fleet, 3, &locked_halt());
    fleet.run(3);
    assert_eq!(fleet.node(LAPTOP).halts().len(), 1);
    fleet.kill(3);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(10);
    assert_eq!(fleet.node(LAPTOP).halts(), []);
}

#[test]
fn a_resume_that_waits_for_its_link_ends_the_earlier_halts_and_no_later_one() {
    let mut fleet = Fleet::new().with_robots(5);
    let robots = [4, 5].map(RobotId::from_u128);
    fleet.order(1, &Order::new(1, Command::Halt(Halt::of_robots(robots))));
    fleet.run(1);
    fleet.is_linked = Box::new(|from, to| from != 5 && to != 5);
    let resume = Order::new(2, Command::Resume(Resume::robots(robots)));
    let later = Order::new(3, Command::Halt(Halt::of_robots([robots[1]])));
    for tick in 0..60 {
        let now = fleet.now;
        fleet.node(5).send_order(now, &resume, &mut Euclidean);
        if tick >= 10 {
            fleet.node(1).give_order(now, &later, &mut Euclidean);
        }
        fleet.tick();
    }
    fleet.is_linked = Box::new(|_, _| true);
    fleet.order(5, &resume);
    fleet.run(3);
    assert_eq!((fleet.is_halted(4), fleet.is_halted(5)), (false, true));
}

#[test]
fn a_robot_that_halts_again_and_again_leaves_room_for_the_halt_of_a_person() {
    let mut fleet = Fleet::new();
    fleet.config.limits.frame = 2_560;
    let mut fleet = fleet.with_robots(4);
    fleet.start(LAPTOP);
    fleet.run(8);
    let halt = |id| Order::new(id, Command::Halt(Halt::of_site().locked(true)));
    let is_full = (100..200).any(|id| fleet.order(4, &halt(id)).outcome.refusal.is_some());
    assert!(is_full);
    assert_eq!(fleet.order(LAPTOP, &locked_halt()).outcome.refusal, None);
}

#[test]
fn a_first_witness_hands_over_although_it_may_not_get_a_seat_again() {
    let mut fleet = Fleet::new();
    fleet.succession = Some(Succession::default().among([id(4)]));
    let mut fleet = fleet.with_robots(5);
    fleet.is_linked = Box::new(|from, to| from != 3 && to != 3);
    fleet.run(5);
    give_briefly(&mut fleet, 3, &locked_halt());
    fleet.run(50);
    assert_eq!(fleet.witnesses(1), [1, 2, 4]);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(10);
    assert_halts_the_site(&mut fleet, &[1, 2, 3, 4, 5], 1);
}
