//! A node without a vote sees the fleet and halts it.

use fleet_core::halt::Halt;
use fleet_core::membership::HaltState;
use fleet_core::orders::{Command, Order, Rights, Stage};
use fleet_core::output::Outside;
use fleet_core::{Euclidean, Event, Phase, RobotId, SubmitError, TaskId, wire};

use super::rig::{Fleet, LAPTOP, submit, task};

fn phase(fleet: &mut Fleet, task: u128) -> Option<Phase> {
    let record = fleet.node(LAPTOP).record(TaskId::from_u128(task));
    record.map(|record| record.state.phase.clone())
}

#[test]
fn an_observer_comes_sees_halts_and_goes() {
    let mut fleet = Fleet::new().with_robots(5);
    assert!(fleet.does_task(5, 1));
    fleet.kill(1);
    fleet.run(50);
    fleet.start(LAPTOP);
    fleet.run(8);
    assert!(fleet.node(LAPTOP).is_ready());
    assert_eq!(
        (fleet.witnesses(LAPTOP), phase(&mut fleet, 1)),
        (vec![2, 3, 4], Some(Phase::Done))
    );
    assert_eq!(
        fleet.node(LAPTOP).results(TaskId::from_u128(1))[0].text(),
        "clean"
    );
    assert_eq!(fleet.node(LAPTOP).members().count(), 4);

    for order in [
        Order::new(7, Command::Halt(Halt::of_site().by("anna", "a spill"))),
        submit(task(2)),
    ] {
        let done = fleet.ask(LAPTOP, |node, now| {
            Some(node.give_order(now, &order, &mut Euclidean)).filter(|it| it.stage == Stage::Done)
        });
        assert_eq!(done.unwrap().outcome.refusal, None);
    }
    fleet.run(3);
    for k in 2..=5 {
        assert!(fleet.is_halted(k));
        assert_eq!(
            fleet.node(LAPTOP).halt_of(RobotId::from_u128(k)),
            HaltState::Halted
        );
    }
    let mut halts = |k| {
        Vec::from_iter(
            fleet
                .node(k)
                .halts()
                .iter()
                .map(|halt| (halt.id(), halt.reason().to_owned())),
        )
    };
    assert_eq!((halts(LAPTOP).len(), halts(LAPTOP)), (1, halts(2)));
    assert_eq!(phase(&mut fleet, 2), Some(Phase::Open));
    fleet.kill(LAPTOP);
    fleet.run(60);
    assert!(fleet.is_halted(5));
    let to_laptop = |fleet: &Fleet| {
        fleet
            .sent
            .iter()
            .filter(|(_, sent)| sent.frame.starts_with(&[wire::VERSION, 85]))
            .count()
    };
    let before = to_laptop(&fleet);
    fleet.run(5);
    assert_eq!(to_laptop(&fleet), before);
}

#[test]
fn an_observer_has_no_vote_and_never_leads() {
    let mut fleet = Fleet::new().with_robots(3);
    fleet.start(LAPTOP);
    fleet.run(8);
    fleet.kill(1);
    fleet.kill(2);
    let now = fleet.now;
    assert_eq!(
        fleet.node(LAPTOP).turn(now, &mut Euclidean).submit(task(1)),
        Err(SubmitError::NotCoordinator)
    );
    fleet.node(3).turn(now, &mut Euclidean).submit(task(1)).unwrap();
    fleet.run(60);
    assert!(
        fleet
            .events
            .iter()
            .all(|(_, event)| !matches!(event, Event::Accepted(_)))
    );
    fleet.kill(3);
    fleet.run(10);
    let now = fleet.now;
    assert!(!fleet.node(LAPTOP).leads(now) && !fleet.node(LAPTOP).is_ready());
}

#[test]
fn an_observer_that_is_not_trusted_is_told_so_and_sees_nothing() {
    let mut fleet = Fleet::new();
    fleet.rights = Rights::default();
    let mut fleet = fleet.with_robots(3);
    let now = fleet.now;
    fleet.node(1).turn(now, &mut Euclidean).submit(task(1)).unwrap();
    fleet.start(LAPTOP);
    fleet.run(8);
    assert_eq!(
        (phase(&mut fleet, 1), fleet.node(LAPTOP).members().count()),
        (None, 0)
    );
    let is_told =
        |(k, event): &(u128, Event)| *k == LAPTOP && matches!(event, Event::KeptOut(Outside::Unfit { .. }));
    assert!(fleet.events.iter().any(is_told));
}

#[test]
fn an_observer_that_learns_late_of_a_restart_sees_that_the_robot_has_resumed() {
    let (mut fleet, robot) = (Fleet::new().with_robots(4), RobotId::from_u128(4));
    fleet.start(LAPTOP);
    fleet.run(8);
    for halt in [true, false] {
        let now = fleet.now;
        fleet.node(1).turn(now, &mut Euclidean).halt(robot, halt).unwrap();
        fleet.run(3);
    }
    assert_eq!(fleet.node(LAPTOP).halt_of(robot), HaltState::Free);

    // The laptop misses how the robot confirms the end of its halt anew, and hears of its restart only afterwards.
    fleet.is_linked = Box::new(|from, to| from != LAPTOP && to != LAPTOP);
    fleet.kill(4);
    fleet.start(4);
    fleet.run(10);
    assert_eq!(fleet.node(1).halt_of(robot), HaltState::Free);
    fleet.is_linked = Box::new(|_, _| true);
    fleet.run(20);
    assert_eq!(fleet.node(LAPTOP).halt_of(robot), HaltState::Free);
}
