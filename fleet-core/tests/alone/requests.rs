//! Any robot gives orders, and gets answers.

use fleet_core::halt::{Halt, Resume};
use fleet_core::membership::HaltState;
use fleet_core::orders::{Command, Order, Refusal, Right, Rights, Stage, TaskOutcome};
use fleet_core::{Assurance, Euclidean, Event, Phase, Place, RobotId, TaskId, wire};

use super::rig::{Fleet, id, place, submit, task, task_at};

const FIRST: TaskId = TaskId::from_u128(1);

#[test]
fn each_robot_submits_a_task_and_gets_its_result() {
    let mut fleet = Fleet::new().with_robots(5);
    for k in 1..=5 {
        let number = TaskId::from_u128(k);
        let outcome = fleet.order(k, &submit(task(k))).outcome;
        assert_eq!(outcome.tasks, [(number, TaskOutcome::Accepted)]);
        let end = fleet
            .ask(k, |node, now| node.ask_end(now, number, &mut Euclidean).unwrap())
            .unwrap();
        assert_eq!((&end.phase, end.results[0].text()), (&Phase::Done, "clean"));
        assert!(end.robot.is_some());
    }
    let other = task_at(1, Place::at(1.0, 1.0), Assurance::Exclusive);
    let refused = TaskOutcome::Refused(Refusal::OtherContent(FIRST));
    assert_eq!(fleet.order(5, &submit(other)).outcome.tasks, [(FIRST, refused)]);
    let unknown = TaskId::from_u128(99);
    let end = fleet.ask(4, |node, now| {
        node.ask_end(now, unknown, &mut Euclidean).transpose()
    });
    assert_eq!(end, Some(Err(Refusal::UnknownTask(unknown))));
}

#[test]
fn a_robot_with_the_right_to_list_learns_all_halts_with_their_reasons() {
    for rights in [Rights::all(), Rights::default().with(Right::Halt)] {
        let mut fleet = Fleet::new();
        fleet.rights = rights.clone();
        let mut fleet = fleet.with_robots(5);
        let halt = Halt::of_robots([RobotId::from_u128(4)]).why("a loose wheel");
        fleet.order(4, &Order::new(7, Command::Halt(halt)));
        let halts = fleet.ask(5, |node, now| node.ask_for_halts(now, &mut Euclidean).transpose());
        let reasons = halts
            .unwrap()
            .map(|halts| Vec::from_iter(halts.iter().map(|it| it.reason().to_owned())));
        match rights == Rights::all() {
            true => assert_eq!(reasons.unwrap(), ["a loose wheel"]),
            false => assert_eq!(reasons, Err(Refusal::NotAllowed(Some(Right::List)))),
        }
    }
}

#[test]
fn a_robot_halts_lists_cancels_and_resumes() {
    let mut fleet = Fleet::new();
    fleet.config.limits.batch = 2;
    let mut fleet = fleet.with_robots(5);
    let halt = fleet
        .order(5, &Order::new(7, Command::Halt(Halt::of_site())))
        .outcome
        .given
        .unwrap();
    fleet.run(1);
    let robots = fleet
        .ask(4, |node, now| node.ask_for_robots(now, &mut Euclidean).unwrap())
        .unwrap();
    let listed = robots.iter().map(|it| (it.robot.id(), it.halt, it.is_witness));
    assert!(listed.eq((1..=5).map(|k| (RobotId::from_u128(k), HaltState::Halted, k <= 3))));
    assert_eq!(fleet.node(1).halts().len(), 1);
    fleet.order(4, &submit(task(1)));
    let cancelled = fleet.order(5, &Order::new(8, Command::Cancel(vec![FIRST])));
    assert_eq!(
        cancelled.outcome.tasks,
        [(FIRST, TaskOutcome::Ended(Phase::Cancelled))]
    );
    fleet.order(4, &Order::new(9, Command::Resume(Resume::halts([halt.id()]))));
    assert!(fleet.does_task(4, 2));
}

#[test]
fn what_is_not_allowed_is_refused_and_has_no_effect() {
    let mut fleet = Fleet::new();
    fleet.rights = Rights::default().with(Right::Submit).trusting([id(5)]);
    let mut fleet = fleet.with_robots(5);
    assert!(fleet.does_task(4, 1));
    let halt = Order::new(7, Command::Halt(Halt::of_site()));
    let drain = Order::new(8, Command::Drain(vec![RobotId::from_u128(1)], None));
    for (k, order, right) in [
        (4, &halt, Some(Right::Halt)),
        (1, &halt, Some(Right::Halt)),
        (4, &drain, None),
    ] {
        assert_eq!(
            fleet.order(k, order).outcome.refusal,
            Some(Refusal::NotAllowed(right))
        );
    }
    let list = fleet.ask(4, |node, now| {
        node.ask_for_robots(now, &mut Euclidean).transpose()
    });
    assert_eq!(list, Some(Err(Refusal::NotAllowed(Some(Right::List)))));
    assert!(!fleet.is_halted(2));
    assert_eq!(fleet.order(5, &halt).outcome.refusal, None);
    assert!(fleet.is_halted(2));
}

#[test]
fn by_default_robots_may_order_nothing() {
    let mut fleet = Fleet::new();
    fleet.rights = Rights::default();
    let mut fleet = fleet.with_robots(4);
    let refusal = fleet.order(4, &submit(task(1))).outcome.refusal.unwrap();
    assert!(refusal.to_string().starts_with("robots may not submit"));
    assert_eq!(fleet.node(1).records().count(), 0);
}

#[test]
fn an_order_without_a_majority_is_not_accepted_and_its_repeats_back_off() {
    let mut fleet = Fleet::new().with_robots(4);
    fleet.kill(1);
    fleet.kill(2);
    fleet.sent.clear();
    let order = submit(task(1));
    let done = fleet.ask(4, |node, now| {
        Some(node.send_order(now, &order, &mut Euclidean)).filter(|it| it.stage == Stage::Done)
    });
    assert_eq!(done, None);
    let repeats = fleet
        .sent
        .iter()
        .filter(|(from, sent)| *from == 4 && sent.frame[7..].starts_with(&[wire::VERSION, 82]));
    assert!((3 * 30..3 * 35).contains(&repeats.count()));
}

#[test]
fn messages_reach_one_or_all_and_name_their_sender() {
    let mut fleet = Fleet::new().with_robots(5);
    fleet.node(4).send_message(Some(id(5)), "you".into()).unwrap();
    fleet.node(1).send_message(None, "all".into()).unwrap();
    assert!(fleet.node(1).send_message(None, vec![0; 20_000]).is_err());
    fleet.tick();
    let got = fleet.events.iter().filter_map(|(to, event)| match event {
        Event::Message { from, bytes, .. } => Some((*from, *to, bytes.as_slice())),
        _ => None,
    });
    let all = (2..=5).map(|to| (id(1), to, &b"all"[..]));
    assert!(got.eq(all.chain([(id(4), 5, &b"you"[..])])));
}

#[test]
fn an_empty_order_needs_trust_and_one_that_fits_no_message_is_refused() {
    let mut fleet = Fleet::new();
    fleet.rights = Rights::default().with(Right::Submit);
    let mut fleet = fleet.with_robots(4);
    let mut empty = submit(task(1));
    empty.commands.clear();
    assert_eq!(
        fleet.order(4, &empty).outcome.refusal,
        Some(Refusal::NotAllowed(None))
    );
    let long = Order::new(1, Command::Submit((1..=5_000).map(task).collect()));
    let refusal = fleet.order(4, &long).outcome.refusal.unwrap();
    assert!(refusal.to_string().contains("give fewer tasks"));
}

#[test]
fn a_halt_without_an_id_acts_each_time() {
    let mut fleet = Fleet::new().with_robots(4);
    let mut halt = Order::new(1, Command::Halt(Halt::of_site()));
    halt.id = None;
    for number in [2, 3] {
        let name = fleet.order(4, &halt).outcome.given.unwrap().id();
        fleet.run(1);
        assert!(fleet.is_halted(1));
        fleet.order(4, &Order::new(number, Command::Resume(Resume::halts([name]))));
        fleet.run(2);
        assert!(!fleet.is_halted(1));
    }
}

#[test]
fn a_witness_that_dies_after_its_first_answer_hides_no_refusal() {
    let mut fleet = Fleet::new().with_robots(4);
    fleet.is_linked = Box::new(|from, to| (from != 3 && to != 3) || from + to == 7);
    fleet.run(5);
    fleet.order(1, &submit(task(1)));
    // Only the third witness lacks the task, and takes the other content for now.
    let other = submit(task_at(1, place(2), Assurance::Exclusive));
    for _ in 0..4 {
        let now = fleet.now;
        assert_eq!(
            fleet.node(4).send_order(now, &other, &mut Euclidean).stage,
            Stage::Waiting
        );
        fleet.tick();
    }
    fleet.kill(3);
    assert!(matches!(
        fleet.order(4, &other).outcome.tasks[..],
        [(_, TaskOutcome::Refused(_))]
    ));
}
