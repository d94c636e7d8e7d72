//! Robots that stand still because people want it so.

use fleet_core::ledger::Entry;
use fleet_core::membership::HaltState;
use fleet_core::message::Message;
use fleet_core::output::StopReason;
use fleet_core::travel::Euclidean;
use fleet_core::{BatterySpec, Config, Event, Node, NodeId, Place, Report, Robot, Time};

use crate::node::fleet::{CHIEF, Fleet, Order, robot, robot_id, task, task_id};
use crate::node::witnesses::witness;

fn halt_at(fleet: &mut Fleet, at: NodeId, k: u128, halt: bool) {
    let now = fleet.now;
    fleet
        .node(at)
        .turn(now, &mut Euclidean)
        .halt(robot_id(k), halt)
        .unwrap();
}

fn state(fleet: &mut Fleet, k: u128) -> HaltState {
    fleet.chief().halt_of(robot_id(k))
}

/// What the application on robot `k` was told of standing still.
pub(super) fn told(fleet: &Fleet, k: u128) -> Vec<Event> {
    let of_it = fleet
        .told
        .iter()
        .filter(|(_, node, _)| *node == robot_id(k).node());
    let events = of_it.map(|(_, _, event)| event.clone());
    events
        .filter(|event| matches!(event, Event::Halted | Event::Resumed))
        .collect()
}

#[test]
fn a_halted_robot_stops_at_once_keeps_its_task_and_takes_no_other() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    fleet.submit(task(1, 0.0));
    fleet.wait(2.0, |fleet| fleet.owner(1) == Some(1));
    fleet.report(1, 1, Report::Begun);
    halt_at(&mut fleet, CHIEF, 1, true);
    assert_eq!(state(&mut fleet, 1), HaltState::Halting);
    fleet.settle(); // no time passes
    assert_eq!(state(&mut fleet, 1), HaltState::Halted);
    assert_eq!(
        (fleet.orders(1).last(), told(&fleet, 1), fleet.permit(1, 1)),
        (
            Some(&Order::Stop(1, StopReason::Paused)),
            vec![Event::Halted],
            None
        )
    );
    fleet.submit(task(2, 0.0));
    fleet.run(30.0);
    assert_eq!((fleet.owner(1), fleet.owner(2)), (Some(1), None));

    halt_at(&mut fleet, CHIEF, 1, false);
    fleet.settle();
    assert_eq!(state(&mut fleet, 1), HaltState::Free);
    assert_eq!(fleet.orders(1).last(), Some(&Order::Start(1)));
    fleet.work(1, 1);
    fleet.wait(10.0, |fleet| fleet.owner(2) == Some(1));
}

#[test]
fn an_order_to_halt_is_repeated_until_it_is_confirmed() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    // Neither the first order nor the first confirmation arrives.
    let mut lost = 2;
    fleet.lose = Box::new(move |_, _, message| {
        let hit = lost > 0 && matches!(message, Message::Halts(_));
        lost -= i32::from(hit);
        hit
    });
    halt_at(&mut fleet, CHIEF, 1, true);
    fleet.settle();
    assert_eq!(told(&fleet, 1), []);
    let took = fleet.wait(2.0, |fleet| {
        fleet.first().halt_of(robot_id(1)) == HaltState::Halted
    });
    assert!(took < 1.0, "{took}");
    assert_eq!(told(&fleet, 1), [Event::Halted]);
    let said = fleet.count("halts");
    fleet.heal();
    fleet.run(0.4);
    // What goes on is the robot's reminder with its heartbeats.
    assert!(fleet.count("halts") <= said + 1, "{}", fleet.count("halts"));
}

#[test]
fn orders_are_repeated_no_more_often_the_more_there_were() {
    let frames_after = |orders: u32| {
        let mut fleet = Fleet::replicated(3, [robot(1, 0.0)]);
        // The robot is heard, and never confirms.
        fleet.lose =
            Box::new(|_, to, message| to == robot_id(1).node() && matches!(message, Message::Halts(_)));
        for _ in 0..orders {
            halt_at(&mut fleet, witness(0), 1, true);
            fleet.run(0.013);
        }
        fleet.run(2.0);
        fleet.said.clear();
        fleet.run(10.0);
        fleet.count("halts")
    };
    let (one, many) = (frames_after(1), frames_after(10));
    assert!(one > 0 && many < one * 3 / 2, "{one}, {many}");
}

#[test]
fn a_robot_out_of_reach_is_told_when_it_is_heard_again() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    fleet.cut_off(1);
    halt_at(&mut fleet, CHIEF, 1, true);
    fleet.run(60.0);
    assert_eq!(
        (state(&mut fleet, 1), told(&fleet, 1)),
        (HaltState::Halting, vec![])
    );
    fleet.heal();
    fleet.wait(2.0, |fleet| {
        fleet.first().halt_of(robot_id(1)) == HaltState::Halted
    });
}

#[test]
fn a_robot_that_is_to_stand_does_not_drive_to_a_charger() {
    let mut config = Config::new(CHIEF);
    config.chargers = vec![Place::at(50.0, 0.0)];
    let mut spec = robot(1, 0.0);
    spec.battery = Some(BatterySpec {
        capacity: 1e6,
        level: 0.9,
        reserve: 0.1,
        per_metre: 1.0,
        per_second: 0.0,
    });
    let mut fleet = Fleet::with(config, [spec]);
    let now = fleet.now;
    let charged = |fleet: &mut Fleet, level| fleet.robot(1).charged(now, level, &mut Euclidean).unwrap();
    charged(&mut fleet, 0.2);
    fleet.settle();
    assert_eq!(fleet.orders(1), [Order::Charge]);
    halt_at(&mut fleet, CHIEF, 1, true);
    fleet.settle();
    charged(&mut fleet, 0.15);
    fleet.run(5.0);
    assert_eq!(fleet.orders(1), [Order::Charge]);
    halt_at(&mut fleet, CHIEF, 1, false);
    fleet.settle();
    assert_eq!(fleet.orders(1), [Order::Charge, Order::Charge]);
}

#[test]
fn a_robot_that_may_move_again_goes_on_to_its_refuge() {
    let mut config = Config::new(CHIEF);
    let refuge = Place::at(50.0, 0.0);
    config.refuges = vec![refuge];
    let mut fleet = Fleet::with(config, [robot(1, 0.0)]);
    let mut spec = task(1, 0.0);
    spec.alone = fleet_core::Alone::Retreat;
    fleet.submit(spec);
    fleet.wait(2.0, |fleet| fleet.owner(1) == Some(1));
    fleet.report(1, 1, Report::Begun);
    fleet.cut_off(1);
    fleet.run(20.0); // it loses its task, for it is alone
    let retreats = |fleet: &Fleet| {
        let told = fleet.told.iter().map(|(_, _, event)| event);
        told.filter(|event| **event == Event::Retreat { at: refuge })
            .count()
    };
    assert_eq!(retreats(&fleet), 1);
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .cancel(task_id(1))
        .unwrap();
    fleet.heal();
    halt_at(&mut fleet, CHIEF, 1, true);
    fleet.run(5.0);
    assert_eq!((retreats(&fleet), told(&fleet, 1)), (1, vec![Event::Halted]));
    halt_at(&mut fleet, CHIEF, 1, false);
    fleet.run(1.0);
    assert_eq!(retreats(&fleet), 2);
}

#[test]
fn all_witnesses_know_who_stands_and_any_of_them_lets_it_go_on() {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0)]);
    halt_at(&mut fleet, witness(2), 1, true);
    fleet.run(0.1);
    for k in 0..3 {
        assert_eq!(fleet.node(witness(k)).halt_of(robot_id(1)), HaltState::Halted);
    }
    fleet.crash(witness(2));
    // One that has lost its memory hears of it again.
    fleet.restart(witness(1), false);
    fleet.run(2.0);
    assert_eq!(fleet.node(witness(1)).halt_of(robot_id(1)), HaltState::Halted);
    halt_at(&mut fleet, witness(1), 1, false);
    fleet.run(0.1);
    assert_eq!(told(&fleet, 1), [Event::Halted, Event::Resumed]);
    assert_eq!(fleet.node(witness(0)).halt_of(robot_id(1)), HaltState::Free);
}

#[test]
fn a_robot_that_begins_anew_stands_still() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    halt_at(&mut fleet, CHIEF, 1, true);
    fleet.settle();
    // By its journal, before it has heard anybody.
    let memory: Vec<Vec<u8>> = fleet.robot(1).memory().collect();
    let anew = || Node::robot(Config::new(CHIEF), Robot::new(robot(1, 0.0)).unwrap(), 2).unwrap();
    let mut node = anew().with_memory(&memory).unwrap();
    assert_eq!(node.poll_output(), Some(fleet_core::Output::Event(Event::Halted)));
    assert!(matches!(Entry::decode(&memory[0]), Ok(Entry::Halt(_))));

    // Without it, as soon as a witness has heard it.
    fleet.told.clear();
    fleet.join(robot(1, 0.0), 2);
    fleet.run(1.1);
    assert_eq!(told(&fleet, 1), [Event::Halted]);
    assert_eq!(state(&mut fleet, 1), HaltState::Halted);
    fleet.submit(task(1, 0.0));
    fleet.run(5.0);
    assert!(!fleet.is_owned(1), "{:?}", fleet.state(1));
    assert!(fleet.chief().record(task_id(1)).is_some());
}

#[test]
fn a_robot_that_is_its_own_witness_can_be_halted() {
    let (me, now) = (robot_id(1), Time::from_secs(60));
    let mut node = Node::robot(Config::new(me.node()), Robot::new(robot(1, 0.0)).unwrap(), 1).unwrap();
    while node.poll_timeout().is_some_and(|at| at < now) {
        node.handle_timeout(node.poll_timeout().unwrap(), &mut Euclidean);
        while node.poll_output().is_some() {}
    }
    for (halt, state, event) in [
        (true, HaltState::Halted, Event::Halted),
        (false, HaltState::Free, Event::Resumed),
    ] {
        node.turn(now, &mut Euclidean).halt(me, halt).unwrap();
        assert_eq!(node.halt_of(me), state);
        let mut outputs = std::iter::from_fn(|| node.poll_output());
        assert!(outputs.any(|output| output == fleet_core::Output::Event(event.clone())));
    }
}
