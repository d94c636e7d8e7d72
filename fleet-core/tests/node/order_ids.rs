//! Orders with ids, and the halts that they give and end.

use fleet_core::halt::{Halt, HaltId, Resume};
use fleet_core::ledger::Entry;
use fleet_core::membership::HaltState;
use fleet_core::orders::{Command, Order, Progress, Refusal, Stage, TaskOutcome, Unload};
use fleet_core::{
    Config, Euclidean, Event, Node, NodeId, OnLoss, Output, Phase, Place, Priority, Robot, Task, TaskChange,
    Time,
};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task, task_id};
use crate::node::halts::told;
use crate::node::loads::loaded;
use crate::node::witnesses::witness;

/// Gives the order until it waits for nothing more, or for three seconds.
fn give(fleet: &mut Fleet, at: NodeId, order: &Order) -> Progress {
    let mut tries = (0..30).map(|_| {
        let now = fleet.now;
        let progress = fleet.node(at).give_order(now, order, &mut Euclidean);
        fleet.run(0.1);
        progress
    });
    let last = tries.find(|progress| !matches!(progress.stage, Stage::Waiting | Stage::InForce));
    last.unwrap_or_else(|| Stage::Waiting.into())
}

fn halt(fleet: &mut Fleet, at: NodeId, id: u64, halt: Halt) -> HaltId {
    give(fleet, at, &Order::new(id, Command::Halt(halt)))
        .outcome
        .given
        .unwrap()
        .id()
}

fn resume(id: u64, resume: Resume) -> Order {
    Order::new(id, Command::Resume(resume))
}

fn all() -> Resume {
    Resume::robots([1, 2].map(robot_id)).and_site()
}

fn halted(fleet: &mut Fleet) -> [bool; 2] {
    fleet.run(2.0);
    [1, 2].map(|k| told(fleet, k).last() == Some(&Event::Halted))
}

fn two_robots() -> Fleet {
    Fleet::replicated(3, [robot(1, 0.0), robot(2, 5.0)])
}

fn of_application(id: u64, about: Option<u32>) -> Order {
    Order::new(
        id,
        Command::Application {
            kind: 0,
            about,
            releases: true,
        },
    )
}

#[test]
fn a_halt_of_the_site_covers_a_robot_that_joins_and_ends_alone_by_its_name() {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0)]);
    halt(
        &mut fleet,
        CHIEF,
        1,
        Halt::of_robots([robot_id(1)]).by("workshop", "a loose\nwheel"),
    );
    let site = halt(&mut fleet, witness(1), 2, Halt::of_site());
    fleet.join(robot(2, 5.0), 1);
    fleet.submit(task(1, 5.0));
    assert_eq!((halted(&mut fleet), fleet.owner(1)), ([true, true], None));
    assert_eq!(HaltId::parse(&site.to_string()), Some(site));

    give(&mut fleet, witness(2), &resume(3, Resume::halts([site])));
    assert_eq!(halted(&mut fleet), [true, false]);
    fleet.wait(10.0, |fleet| fleet.owner(1) == Some(2));
    let left = fleet.chief().halts();
    assert_eq!(
        Vec::from_iter(left.iter().map(|halt| (halt.author(), halt.reason()))),
        [("workshop", "a loose wheel")]
    );
}

#[test]
fn only_its_name_ends_a_locked_halt() {
    let mut fleet = two_robots();
    let lock = halt(&mut fleet, CHIEF, 1, Halt::of_robots([robot_id(1)]).locked(true));
    let site = halt(&mut fleet, CHIEF, 2, Halt::of_site());
    let ended = give(&mut fleet, CHIEF, &resume(3, all())).outcome.ended;
    assert_eq!(Vec::from_iter(ended.iter().map(Halt::id)), [site]);
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .halt(robot_id(1), false)
        .unwrap();
    assert_eq!(halted(&mut fleet), [true, false]);
    give(&mut fleet, CHIEF, &resume(4, Resume::halts([lock])));
    assert_eq!(halted(&mut fleet), [false, false]);
    assert_eq!(fleet.chief().halt_of(robot_id(1)), HaltState::Free);
}

#[test]
fn a_minority_halts_at_once_and_resumes_only_by_an_order_that_is_no_repetition() {
    let mut fleet = two_robots();
    (1..3).for_each(|k| fleet.crash(witness(k)));
    fleet.run(5.0);
    let progress = give(&mut fleet, CHIEF, &Order::new(1, Command::Halt(Halt::of_site())));
    assert_eq!((progress.stage, halted(&mut fleet)), (Stage::Alone, [true, true]));
    assert_eq!(give(&mut fleet, CHIEF, &resume(2, all())).stage, Stage::Waiting);
    let mut fresh = resume(3, Resume::robots([robot_id(2)]));
    fresh.is_fresh = true;
    assert_eq!(give(&mut fleet, CHIEF, &fresh).stage, Stage::Alone);
    assert_eq!(halted(&mut fleet), [true, false]);

    // The order that has waited is older than this halt.
    halt(&mut fleet, CHIEF, 4, Halt::of_robots([robot_id(2)]));
    fleet.run(10.0);
    fleet.restart(witness(1), true);
    fleet.run(2.0);
    assert_eq!(give(&mut fleet, CHIEF, &resume(2, all())).stage, Stage::Done);
    assert_eq!(halted(&mut fleet), [false, true]);
}

#[test]
fn a_refusal_is_stored() {
    let mut fleet = two_robots();
    let early = resume(1, Resume::robots([]).and_site());
    assert_eq!(
        give(&mut fleet, CHIEF, &early).outcome.refusal,
        Some(Refusal::NoRobot)
    );
    halt(&mut fleet, CHIEF, 2, Halt::of_site());
    fleet.crash(CHIEF);
    fleet.run(10.0);
    assert_eq!(
        give(&mut fleet, witness(1), &early).outcome.refusal,
        Some(Refusal::NoRobot)
    );
    assert_eq!(
        give(&mut fleet, witness(1), &resume(1, all())).outcome.refusal,
        Some(Refusal::IdInUse)
    );
    assert_eq!(halted(&mut fleet), [true, true]);
}

#[test]
fn the_next_leader_takes_an_order_over_unless_a_later_one_has_set_the_same_thing() {
    let mut fleet = two_robots();
    let orders =
        [(1, Some(7)), (2, None), (3, Some(8)), (4, Some(7))].map(|(id, about)| of_application(id, about));
    for order in &orders {
        assert_eq!(give(&mut fleet, witness(1), order).stage, Stage::NotLeading);
        assert_eq!(give(&mut fleet, CHIEF, order).stage, Stage::Act);
    }
    fleet.crash(CHIEF);
    fleet.run(10.0);
    assert_eq!(
        give(&mut fleet, witness(1), &orders[0]).outcome.refusal,
        Some(Refusal::Replaced)
    );
    for order in &orders[1..] {
        assert_eq!(give(&mut fleet, witness(1), order).stage, Stage::Act);
        let now = fleet.now;
        fleet
            .node(witness(1))
            .finish_order(now, order, b"ok".into(), Vec::new(), &mut Euclidean);
        fleet.run(0.1);
        assert_eq!(give(&mut fleet, witness(2), order).outcome.answer, b"ok");
    }
}

#[test]
fn a_repeated_resume_undoes_nothing_after_ten_thousand_other_resumes() {
    let mut node = Node::coordinator(Config::new(CHIEF), CHIEF, 1).unwrap();
    let mut give = |seconds, order: Order| {
        let mut tries = (0..2).map(|_| node.give_order(Time::from_secs(seconds), &order, &mut Euclidean));
        let done = tries.find(|progress| progress.stage == Stage::Done).unwrap();
        while node.poll_output().is_some() {}
        (done.outcome.refusal, node.halts().len())
    };
    assert_eq!(give(0, resume(0, all())), (None, 0));
    give(1, Order::new(1, Command::Halt(Halt::of_site())));
    for k in 2..10_002 {
        let mut other = resume(k, Resume::robots([robot_id(9)]));
        other.is_fresh = true;
        assert_eq!(give(k, other), (None, 1));
    }
    assert_eq!(give(10_002, resume(0, all())), (Some(Refusal::Forgotten), 1));
}

#[test]
fn robots_are_halted_also_when_the_table_is_full() {
    let mut config = Config::new(CHIEF);
    config.limits.frame = 2_000;
    let mut fleet = Fleet::with(config, [robot(1, 0.0), robot(2, 5.0)]);
    let long = |id, halt: Halt| Order::new(id, Command::Halt(halt.by("anna", &"x".repeat(300))));
    for id in 0..6 {
        assert_eq!(
            give(&mut fleet, CHIEF, &long(id, Halt::of_robots([robot_id(1)])))
                .outcome
                .refusal,
            None
        );
    }
    // Locked halts also fill the room that is kept for them.
    for id in 10..13 {
        give(
            &mut fleet,
            CHIEF,
            &long(id, Halt::of_robots([robot_id(3)]).locked(true)),
        );
    }
    assert_eq!(
        give(&mut fleet, CHIEF, &long(6, Halt::of_site())).outcome.refusal,
        Some(Refusal::TooManyHalts)
    );
    assert_eq!(halted(&mut fleet), [true, true]);
    give(&mut fleet, CHIEF, &resume(7, all()));
    assert_eq!(halted(&mut fleet), [false, false]);
}

#[test]
fn a_robot_that_restarts_is_halted_before_it_hears_anybody() {
    let mut fleet = two_robots();
    let name = halt(&mut fleet, CHIEF, 1, Halt::of_site().locked(true));
    // The witnesses set a flag too, because these nodes state no features.
    let is_record = |entry: &&Vec<u8>| matches!(Entry::decode(entry), Ok(Entry::Document { .. }));
    let journal = fleet.journals[&robot_id(1).node()].iter().filter(is_record);
    let node = Node::robot(fleet.config.clone(), Robot::new(robot(1, 0.0)).unwrap(), 2).unwrap();
    let mut node = node.with_memory(journal).unwrap();
    assert_eq!(node.poll_output(), Some(Output::Event(Event::Halted)));
    assert_eq!(
        Vec::from_iter(node.halts().iter().map(|halt| (halt.id(), halt.is_locked()))),
        [(name, true)]
    );
}

fn outcomes(fleet: &mut Fleet, id: u64, command: Command) -> Vec<TaskOutcome> {
    let progress = give(fleet, CHIEF, &Order::new(id, command));
    assert_eq!((progress.stage, progress.outcome.refusal), (Stage::Done, None));
    progress
        .outcome
        .tasks
        .into_iter()
        .map(|(_, outcome)| outcome)
        .collect()
}

fn submit(tasks: &[(u128, f64)]) -> Command {
    Command::Submit(
        tasks
            .iter()
            .map(|(k, x)| Task::new(task(*k, *x)).unwrap())
            .collect(),
    )
}

#[test]
fn each_task_of_an_order_has_its_own_outcome() {
    use TaskOutcome::{Accepted, Ended, Refused};
    let mut fleet = Fleet::replicated(3, []);
    assert_eq!(
        outcomes(&mut fleet, 1, submit(&[(1, 1.0), (2, 2.0)])),
        [Accepted, Accepted]
    );
    assert_eq!(
        outcomes(&mut fleet, 2, Command::Cancel([1, 9].map(task_id).into())),
        [Ended(Phase::Cancelled), Refused(Refusal::UnknownTask(task_id(9)))]
    );
    assert_eq!(
        outcomes(&mut fleet, 3, submit(&[(1, 1.0), (2, 7.0), (3, 3.0)])),
        [
            Ended(Phase::Cancelled),
            Refused(Refusal::OtherContent(task_id(2))),
            Accepted
        ]
    );
}

#[test]
fn a_submission_is_not_done_without_a_majority() {
    let mut fleet = Fleet::replicated(3, []);
    fleet.crash(witness(1));
    fleet.crash(witness(2));
    assert_eq!(
        give(&mut fleet, CHIEF, &Order::new(1, submit(&[(1, 1.0)]))).stage,
        Stage::Waiting
    );
}

#[test]
fn a_repeated_change_gets_its_first_outcome_and_undoes_no_later_one() {
    let mut fleet = Fleet::replicated(3, []);
    outcomes(&mut fleet, 1, submit(&[(1, 1.0)]));
    let change = |priority| Command::Change(task_id(1), TaskChange::default().priority(priority));
    let first = outcomes(&mut fleet, 2, change(Priority::High));
    assert!(matches!(&first[..], [TaskOutcome::Changed(task)] if task.priority() == Priority::High));
    outcomes(&mut fleet, 3, change(Priority::Low));
    fleet.run(10.0);
    assert_eq!(outcomes(&mut fleet, 2, change(Priority::High)), first);
    assert_eq!(
        fleet.chief().record(task_id(1)).unwrap().task.priority(),
        Priority::Low
    );
}

#[test]
fn only_an_order_to_unload_gets_the_id_of_an_unloading() {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.exclusive.clear();
    let unload = Command::Unload(Unload::new(robot_id(1), Place::at(3.0, 0.0)));
    let early = Order::new(1, unload.clone());
    assert_eq!(
        give(&mut fleet, CHIEF, &early).outcome.refusal,
        Some(Refusal::NoLoad)
    );
    fleet.cancel(1);
    fleet.run(20.0);
    assert_eq!(
        give(&mut fleet, witness(1), &early).outcome.refusal,
        Some(Refusal::NoLoad)
    );

    let id = fleet.chief().stranded_loads()[0]
        .unloading_tasks()
        .next()
        .unwrap()
        .uuid()
        .as_u128();
    assert_eq!(
        outcomes(&mut fleet, 2, submit(&[(id, 3.0)])),
        [TaskOutcome::Refused(Refusal::ReservedId)]
    );
    assert_eq!(outcomes(&mut fleet, 3, unload), [TaskOutcome::Accepted]);
    fleet.wait(10.0, |fleet| fleet.owner(id) == Some(1));
}
