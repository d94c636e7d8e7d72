//! Robots that carry loads: commitments, going on from a stop, and loads that are stranded.

use fleet_core::health::{Effect, Restriction};
use fleet_core::ledger::{Entry, Phase};
use fleet_core::message::{Message, Refusal};
use fleet_core::travel::Euclidean;
use fleet_core::{
    Assurance, Event, Load, Node, OnLoss, Place, Pose, Priority, Report, ReportError, Robot, RobotSpec, Stop,
    Strategy, SubmitError, TaskId, TaskSpec, Waiting,
};

use crate::node::fleet::{Fleet, robot, robot_id, task, task_id};
use crate::node::witnesses::{settings, witness};
use crate::wire::golden::bytes;

pub(super) const READY: Report = Report::Ready {
    stops_by_itself: true,
};

fn load(amount: f64) -> Load {
    Load::new(&[amount]).unwrap()
}

pub(super) fn carrier(k: u128, x: f64) -> RobotSpec {
    let mut spec = robot(k, x);
    spec.capacity = vec![10.0];
    spec
}

/// Takes a full load from 0 to 30 metres.
pub(super) fn delivery(k: u128, on_loss: OnLoss) -> TaskSpec {
    let stop = |x, amount| Stop::at(Place::at(x, 0.0)).loading(load(amount));
    let mut spec = TaskSpec::new(task_id(k), vec![stop(0.0, 10.0), stop(30.0, -10.0)]);
    spec.on_loss = on_loss;
    spec
}

pub(super) fn try_report(fleet: &mut Fleet, k: u128, report: Report) -> Result<(), ReportError> {
    let now = fleet.now;
    let result = fleet.robot(k).report(now, task_id(1), report, &mut Euclidean);
    fleet.settle();
    result
}

/// Robot 1 is at the first stop of the task, and robot 2 is far away.
pub(super) fn at_first_stop(spec: TaskSpec) -> Fleet {
    let mut fleet = Fleet::replicated(3, [carrier(1, 0.0), carrier(2, 500.0)]);
    fleet.submit(spec);
    fleet.wait(1.5, |fleet| fleet.permit_of(1, 1));
    fleet
}

fn picking(on_loss: OnLoss) -> Fleet {
    let mut fleet = at_first_stop(delivery(1, on_loss));
    fleet.exclusive = vec![1];
    assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    fleet.report(1, 1, READY);
    fleet
}

/// Robot 1 has the load aboard, and is at 7 metres.
pub(super) fn loaded(on_loss: OnLoss) -> Fleet {
    let mut fleet = picking(on_loss);
    fleet.report(1, 1, Report::StopDone);
    fleet.robot(1).moved(Pose::new(Place::at(7.0, 0.0), 0.0)).unwrap();
    fleet.run(1.5);
    fleet
}

/// With how many finished stops robot `k` has started the task, each time.
pub(super) fn starts(fleet: &Fleet, k: u128) -> Vec<u32> {
    let start = |(_, node, event): &(_, _, Event)| match event {
        Event::Start { task, stops_done, .. } if task.id() == task_id(1) => {
            (*node == robot_id(k).node()).then_some(*stops_done)
        }
        _ => None,
    };
    fleet.told.iter().filter_map(start).collect()
}

fn restart_robot(fleet: &mut Fleet, has_journal: bool) {
    let id = robot_id(1).node();
    let node = Node::robot(fleet.config.clone(), Robot::new(carrier(1, 7.0)).unwrap(), 2).unwrap();
    let journal = fleet
        .journals
        .remove(&id)
        .filter(|_| has_journal)
        .unwrap_or_default();
    fleet.crash(id);
    fleet.nodes.insert(id, node.with_memory(journal).unwrap());
}

pub(super) fn restart_witnesses(fleet: &mut Fleet) {
    (0..3).for_each(|k| fleet.crash(witness(k)));
    fleet.run(8.0);
    (0..3).for_each(|k| fleet.restart(witness(k), true));
}

fn set_health(fleet: &mut Fleet, effect: Effect) {
    let (now, mut restriction) = (fleet.now, Restriction::default());
    restriction.effect = effect;
    fleet.robot(1).restrict(now, restriction, &mut Euclidean).unwrap();
    fleet.settle();
}

/// The robot, the load and the place of each stranded load.
fn stranded(fleet: &mut Fleet) -> Vec<(u128, Load, Place)> {
    let loads = fleet.chief().stranded_loads().into_iter();
    loads
        .map(|one| (one.robot().uuid().as_u128(), one.load(), one.place()))
        .collect()
}

fn clear(fleet: &mut Fleet) -> bool {
    let now = fleet.now;
    let cleared = fleet
        .node(witness(1))
        .turn(now, &mut Euclidean)
        .clear_load(robot_id(1), None);
    fleet.settle();
    cleared.unwrap()
}

fn reopen(fleet: &mut Fleet) {
    let now = fleet.now;
    assert_eq!(
        fleet.chief().turn(now, &mut Euclidean).reopen(task_id(1)),
        Ok(true)
    );
    fleet.settle();
}

#[test]
fn an_end_that_only_one_witness_tells_of_gives_no_begun_task_to_another_robot() {
    let mut fleet = loaded(OnLoss::Ask);
    let (lone, owner) = (witness(2), robot_id(1).node());
    fleet.lose = Box::new(move |from, to, _| (from, to) == (lone, owner));
    fleet.run(1.5);
    let answer = |(from, to, message): &(_, _, Message)| match message {
        Message::Heard(heard) if (*from, *to) == (lone, owner) => Some(heard.clone()),
        _ => None,
    };
    let mut heard = fleet.sent.iter().rev().find_map(answer).unwrap();
    heard.refused = vec![(task_id(1), fleet.state(1).epoch, Refusal::Ended)];
    fleet.deliver(lone, owner, &Message::Heard(heard));
    fleet.heal();
    fleet.run(30.0);
    assert!(!fleet.permit_of(1, 1));
    assert_eq!(starts(&fleet, 2), [0; 0]);
    assert_eq!(stranded(&mut fleet).len(), 1);

    assert!(clear(&mut fleet));
    reopen(&mut fleet);
    fleet.wait(10.0, |fleet| fleet.permit_of(2, 1));
}

#[test]
fn work_waits_until_a_majority_has_stored_the_commitment() {
    let mut fleet = at_first_stop(delivery(1, OnLoss::Retry));
    fleet.split([witness(1), witness(2)]);
    for _ in 0..2 {
        assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    }
    fleet.heal();
    fleet.wait(1.0, |fleet| fleet.was_told(&Event::Committed(task_id(1))));
    fleet.report(1, 1, READY);
}

#[test]
fn plain_tasks_store_no_commitment_and_best_effort_waits_for_none() {
    let mut fleet = at_first_stop(task(1, 0.0));
    fleet.report(1, 1, READY);
    fleet.report(1, 1, Report::StopDone);
    let mut entries = fleet.journals.values().flatten();
    assert!(!entries.any(|entry| matches!(Entry::decode(entry), Ok(Entry::Commitment(_)))));

    let mut spec = delivery(1, OnLoss::Ask);
    spec.assurance = Assurance::BestEffort;
    let mut fleet = at_first_stop(spec);
    fleet.cut_off(1);
    fleet.report(1, 1, READY);
}

#[test]
fn the_robot_with_the_load_goes_on_from_its_stop() {
    let faults: [fn(&mut Fleet); 4] = [
        restart_witnesses,
        |fleet| restart_robot(fleet, true),
        |fleet| restart_robot(fleet, false),
        |fleet| {
            restart_robot(fleet, false);
            restart_witnesses(fleet);
        },
    ];
    for on_loss in [OnLoss::Ask, OnLoss::Retry, OnLoss::Resume] {
        for (number, fault) in faults.iter().enumerate() {
            let mut fleet = loaded(on_loss);
            fault(&mut fleet);
            fleet.run(30.0);
            assert_eq!(
                (starts(&fleet, 1), starts(&fleet, 2)),
                (vec![0, 1], vec![]),
                "{on_loss:?} {number}"
            );
            fleet.work(1, 1);
            fleet.run(2.0);
            assert_eq!(
                (fleet.phase(1), fleet.chief().commitments()),
                (Phase::Done, vec![])
            );
        }
    }
}

#[test]
fn a_begun_task_that_asks_waits_however_it_leaves_its_robot() {
    let ways: [fn(&mut Fleet); 5] = [
        |fleet| fleet.report(1, 1, Report::GiveBack),
        |fleet| fleet.report(1, 1, Report::Failed("stuck".into())),
        |fleet| set_health(fleet, Effect::Abort),
        |fleet| fleet.cut_off(1),
        |fleet| {
            fleet.leave(1);
            fleet.run(8.0);
            restart_witnesses(fleet);
        },
    ];
    for (number, way) in ways.iter().enumerate() {
        let mut fleet = loaded(OnLoss::Ask);
        way(&mut fleet);
        fleet.run(60.0);
        assert_eq!(starts(&fleet, 2), [0; 0], "{number}");
        assert_eq!(
            stranded(&mut fleet),
            [(1, load(10.0), Place::at(7.0, 0.0))],
            "{number}"
        );
        let now = fleet.now;
        let why = fleet.chief().why_waiting(now, task_id(1));
        assert!(
            matches!(
                why,
                Some(Waiting::Committed { .. } | Waiting::RobotGone { ask: true, .. })
            ),
            "{number}: {why:?}"
        );
        assert!(
            fleet.was_told(&Event::Lost {
                task: task_id(1),
                robot: robot_id(1)
            }),
            "{number}"
        );
        let refusal = fleet.chief().turn(now, &mut Euclidean).reopen(task_id(1));
        assert_eq!(refusal, Err(SubmitError::Loaded(robot_id(1))), "{number}");
        fleet.leave(1);
        assert!(clear(&mut fleet));
        fleet.run(1.0);
        reopen(&mut fleet);
        fleet.wait(15.0, |fleet| starts(fleet, 2) == [0]);
    }
}

#[test]
fn a_robot_that_is_well_again_goes_on() {
    let mut fleet = loaded(OnLoss::Ask);
    set_health(&mut fleet, Effect::Abort);
    fleet.run(20.0);
    assert_eq!(starts(&fleet, 1), [0]);
    set_health(&mut fleet, Effect::None);
    fleet.wait(4.0, |fleet| starts(fleet, 1) == [0, 1]);
    assert_eq!(stranded(&mut fleet), []);
}

#[test]
fn a_witness_that_lost_its_journal_gets_the_commitments_back() {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.leave(1);
    for k in 0..3 {
        fleet.restart(witness(k), false);
        fleet.run(15.0);
    }
    assert_eq!((starts(&fleet, 2), stranded(&mut fleet).len()), (vec![], 1));
}

#[test]
fn a_body_that_cannot_stop_keeps_others_from_any_task() {
    let mut fleet = at_first_stop(task(1, 0.0));
    let ready = Report::Ready {
        stops_by_itself: false,
    };
    assert_eq!(
        try_report(&mut fleet, 1, ready.clone()),
        Err(ReportError::NotCommitted)
    );
    fleet.report(1, 1, ready);
    fleet.cut_off(1);
    fleet.run(60.0);
    assert_eq!(starts(&fleet, 2), [0; 0]);
    reopen(&mut fleet);
    fleet.wait(3.0, |fleet| starts(fleet, 2) == [0]);
}

#[test]
fn under_retry_another_robot_starts_anew_and_the_load_is_named_until_it_is_cleared() {
    let mut fleet = loaded(OnLoss::Retry);
    fleet.leave(1);
    fleet.wait(10.0, |fleet| starts(fleet, 2) == [0]);
    fleet.work(2, 1);
    fleet.work(2, 1);
    fleet.run(5.0);
    let told = fleet.news(|event| matches!(event, Event::Stranded(_)).then_some(()));
    assert_eq!((fleet.phase(1), told.len()), (Phase::Done, 1));
    restart_witnesses(&mut fleet);
    fleet.run(5.0);
    assert_eq!(stranded(&mut fleet), [(1, load(10.0), Place::at(7.0, 0.0))]);
    assert!(clear(&mut fleet));
    assert_eq!((stranded(&mut fleet), clear(&mut fleet)), (vec![], false));
}

#[test]
fn a_load_takes_its_room_until_it_is_cleared() {
    // The load is of a cancelled task, or of a task that only picks up.
    for is_cancelled in [true, false] {
        let mut spec = delivery(1, OnLoss::Retry);
        spec.stops.truncate(1 + usize::from(is_cancelled));
        let mut fleet = at_first_stop(spec);
        fleet.leave(2);
        fleet.work(1, 1);
        fleet.cancel(1);
        fleet.run(2.0);
        restart_robot(&mut fleet, true);
        fleet.submit(delivery(2, OnLoss::Retry));
        fleet.run(30.0);
        assert_eq!(fleet.owner(2), None);
        assert!(clear(&mut fleet));
        fleet.wait(10.0, |fleet| fleet.owner(2) == Some(1));
    }
}

/// A task that only puts a full load down, at 9 metres.
fn putting_down(id: TaskId) -> TaskSpec {
    TaskSpec::new(id, vec![Stop::at(Place::at(9.0, 0.0)).loading(load(-10.0))])
}

#[test]
fn only_the_task_that_is_made_for_a_stranded_load_puts_it_down_and_only_once() {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.exclusive.clear();
    fleet.cancel(1);
    fleet.submit(putting_down(task_id(2)));
    fleet.run(20.0);
    assert_eq!(fleet.owner(2), None);

    let ids = Vec::from_iter(fleet.chief().stranded_loads()[0].unloading_tasks());
    let [first, second] = [ids[0], ids[1]].map(|id| id.uuid().as_u128());
    fleet.submit(putting_down(ids[0]));
    fleet.wait(10.0, |fleet| fleet.owner(first) == Some(1));
    fleet.run(1.0);
    assert_eq!(stranded(&mut fleet), []);
    fleet.work(1, first);
    fleet.submit(putting_down(ids[1]));
    fleet.run(20.0);
    assert_eq!(fleet.phase(first), Phase::Done);
    assert_eq!((fleet.owner(2), fleet.owner(second)), (None, None));
    assert_eq!(fleet.chief().commitments(), []);

    fleet.submit(delivery(3, OnLoss::Ask));
    fleet.wait(10.0, |fleet| fleet.owner(3) == Some(1));
}

#[test]
fn a_task_that_has_only_the_id_of_an_unloading_leaves_the_load_stranded() {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.exclusive.clear();
    fleet.cancel(1);
    fleet.run(20.0);
    let before = stranded(&mut fleet);
    let id = fleet.chief().stranded_loads()[0]
        .unloading_tasks()
        .next()
        .unwrap();
    let k = id.uuid().as_u128();
    let mut visit = TaskSpec::new(id, vec![Stop::at(Place::at(0.0, 0.0))]);
    visit.on_loss = OnLoss::Ask;
    fleet.submit(visit);
    fleet.wait(10.0, |fleet| fleet.owner(k) == Some(1));
    fleet.run(1.0);
    assert_eq!(stranded(&mut fleet), before);
    fleet.work(1, k);
    fleet.submit(putting_down(task_id(2)));
    fleet.run(20.0);
    assert_eq!((fleet.phase(k), fleet.owner(2)), (Phase::Done, None));
    assert_eq!(stranded(&mut fleet), before);
}

#[test]
fn a_load_is_in_doubt_and_stranded_again_if_its_robot_restarts_while_it_unloads() {
    for on_loss in [OnLoss::Ask, OnLoss::Retry] {
        let mut fleet = loaded(OnLoss::Ask);
        fleet.exclusive.clear();
        fleet.cancel(1);
        fleet.run(3.0);
        let ids = Vec::from_iter(fleet.chief().stranded_loads()[0].unloading_tasks());
        let [first, second] = [ids[0], ids[1]].map(|id| id.uuid().as_u128());
        let mut spec = putting_down(ids[0]);
        spec.on_loss = on_loss;
        fleet.submit(spec);
        fleet.wait(10.0, |fleet| fleet.owner(first) == Some(1));
        fleet.run(1.0);
        fleet.report(1, first, Report::Begun);
        restart_robot(&mut fleet, true);
        fleet.submit(putting_down(ids[1]));
        fleet.run(30.0);
        let loads = fleet.chief().stranded_loads();
        let loads = Vec::from_iter(loads.iter().map(|one| (one.task(), one.load(), one.is_certain())));
        assert_eq!(loads, [(Some(ids[0]), load(10.0), false)]);
        assert_eq!((fleet.permit(1, first), fleet.owner(second)), (None, None));
    }
}

/// Robot 1 has announced the work of the task that unloads it, but its link has just failed. Returns that task.
fn cut_off_before_it_unloads() -> (Fleet, u128) {
    let mut fleet = loaded(OnLoss::Ask);
    fleet.exclusive.clear();
    fleet.cancel(1);
    fleet.run(3.0);
    let id = fleet.chief().stranded_loads()[0]
        .unloading_tasks()
        .next()
        .unwrap();
    let task = id.uuid().as_u128();
    fleet.submit(putting_down(id));
    fleet.wait(10.0, |fleet| fleet.owner(task) == Some(1));
    fleet.run(1.0);
    fleet.cut_off(1);
    let now = fleet.now;
    let answer = fleet.robot(1).report(now, id, READY, &mut Euclidean);
    assert_eq!(answer, Err(ReportError::NotCommitted));
    fleet.run(15.0);
    (fleet, task)
}

#[test]
fn a_robot_that_loses_its_lease_just_before_it_unloads_goes_on_later() {
    let (mut fleet, task) = cut_off_before_it_unloads();
    let commitments = fleet.robot(1).commitments();
    let loads = Vec::from_iter(commitments.iter().map(|one| (one.load(), one.is_awaited())));
    assert_eq!(loads, [(load(10.0), true)]);
    fleet.heal();
    fleet.run(15.0);
    assert!(fleet.permit(1, task).is_some());
    fleet.work(1, task);
    fleet.run(3.0);
    assert_eq!(fleet.phase(task), Phase::Done);
    assert_eq!(fleet.chief().commitments(), []);
}

#[test]
fn a_load_stays_cleared_although_its_robot_was_about_to_unload_it() {
    for restarts in [false, true] {
        let (mut fleet, task) = cut_off_before_it_unloads();
        assert!(clear(&mut fleet));
        fleet.run(3.0);
        if restarts {
            restart_robot(&mut fleet, true);
        }
        fleet.heal();
        fleet.run(30.0);
        assert_eq!((stranded(&mut fleet), fleet.permit(1, task)), (vec![], None));
        let commitments = fleet.robot(1).commitments();
        assert!(commitments.iter().all(|one| one.load() == Load::ZERO));
    }
}

#[test]
fn a_task_whose_load_a_person_has_delivered_is_done_and_no_robot_repeats_it() {
    let deliver = |fleet: &mut Fleet| {
        let now = fleet.now;
        let result = fleet
            .chief()
            .turn(now, &mut Euclidean)
            .deliver_load(robot_id(1), task_id(1));
        fleet.settle();
        result.unwrap()
    };
    let mut fleet = loaded(OnLoss::Ask);
    assert!(!deliver(&mut fleet), "its robot works on it");
    fleet.crash(robot_id(1).node());
    fleet.run(10.0);
    assert!(deliver(&mut fleet));
    fleet.run(2.0);
    assert_eq!((fleet.phase(1), fleet.state(1).settled), (Phase::Done, true));
    restart_robot(&mut fleet, true);
    fleet.run(20.0);
    assert_eq!((starts(&fleet, 1), starts(&fleet, 2)), (vec![0], vec![]));
    assert_eq!(fleet.robot(1).commitments(), []);
    assert!(!deliver(&mut fleet), "it has ended");

    let carried = |(_, node, event): &(_, _, Event)| match event {
        Event::Carried {
            commitment, change, ..
        } if *node == witness(2) => Some((commitment.stops_done(), commitment.is_cleared(), *change)),
        _ => None,
    };
    let carried = Vec::from_iter(fleet.told.iter().filter_map(carried));
    assert_eq!(carried, [(1, false, Some(load(10.0))), (1, true, None)]);
}

#[test]
fn a_robot_that_restarts_while_it_picks_does_not_pick_again() {
    let mut fleet = picking(OnLoss::Ask);
    restart_robot(&mut fleet, true);
    fleet.run(60.0);
    assert_eq!((starts(&fleet, 1), starts(&fleet, 2)), (vec![0], vec![]));
    let loads = fleet.chief().stranded_loads();
    assert_eq!((loads[0].load(), loads[0].is_certain()), (load(10.0), false));
    assert!(clear(&mut fleet));
    reopen(&mut fleet);
    fleet.wait(15.0, |fleet| starts(fleet, 1).len() + starts(fleet, 2).len() == 2);
}

#[test]
fn work_that_a_robot_has_announced_and_put_off_is_not_in_doubt_after_a_restart() {
    let halt = |fleet: &mut Fleet, is_halted| {
        let now = fleet.now;
        let mut travel = Euclidean;
        let mut turn = fleet.chief().turn(now, &mut travel);
        turn.halt(robot_id(1), is_halted).unwrap();
        fleet.run(2.0);
    };
    let fleets = [at_first_stop(delivery(1, OnLoss::Ask)), loaded(OnLoss::Ask)];
    for (stops_done, mut fleet) in (0..).zip(fleets) {
        assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
        halt(&mut fleet, true);
        let open = fleet.chief().commitments();
        let open = Vec::from_iter(open.iter().map(|one| (one.stops_done(), one.is_certain())));
        assert_eq!(open, [(1, true)][..stops_done as usize]);
        restart_robot(&mut fleet, true);
        halt(&mut fleet, false);
        fleet.wait(30.0, |fleet| starts(fleet, 1) == [0, stops_done]);
    }
}

#[test]
fn a_robot_that_turns_to_another_task_takes_back_the_work_that_it_has_announced() {
    let mut fleet = at_first_stop(delivery(1, OnLoss::Ask));
    fleet.leave(2);
    assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    assert_eq!(fleet.chief().commitments().len(), 1);
    let mut urgent = delivery(2, OnLoss::Ask);
    urgent.priority = Priority::Critical;
    fleet.submit(urgent);
    fleet.wait(10.0, |fleet| fleet.permit_of(1, 2));
    fleet.run(1.5);
    assert_eq!((fleet.owner(1), fleet.chief().commitments()), (Some(1), vec![]));
}

#[test]
fn a_robot_that_chooses_for_itself_takes_its_task_again_after_people_have_cleared_the_load() {
    let mut config = settings(3);
    config.strategy = Strategy::Distributed;
    let mut fleet = Fleet::with(config, [carrier(1, 0.0)]);
    fleet.submit(delivery(1, OnLoss::Retry));
    fleet.wait(10.0, |fleet| fleet.permit_of(1, 1));
    assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    fleet.report(1, 1, READY);
    restart_robot(&mut fleet, true);
    fleet.run(60.0);
    assert_eq!((fleet.phase(1), starts(&fleet, 1)), (Phase::Open, vec![0]));
    assert!(clear(&mut fleet));
    fleet.wait(15.0, |fleet| starts(fleet, 1) == [0, 0]);
}

#[test]
fn the_load_of_a_robot_that_restarts_and_cannot_go_on_is_stranded() {
    let mut fleet = loaded(OnLoss::Ask);
    restart_robot(&mut fleet, true);
    set_health(&mut fleet, Effect::Abort);
    fleet.run(30.0);
    assert_eq!(stranded(&mut fleet), [(1, load(10.0), Place::at(7.0, 0.0))]);
    set_health(&mut fleet, Effect::None);
    fleet.wait(15.0, |fleet| starts(fleet, 1) == [0, 1]);
}

#[test]
fn a_pickup_that_failed_bars_others_also_after_an_attempt_that_never_began() {
    let mut fleet = picking(OnLoss::Ask);
    fleet.report(1, 1, Report::Failed("stuck".into()));
    restart_robot(&mut fleet, true);
    fleet.wait(30.0, |fleet| starts(fleet, 1) == [0, 0]);
    assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    set_health(&mut fleet, Effect::Abort);
    fleet.run(60.0);
    assert_eq!(starts(&fleet, 2), [0; 0]);
}

#[test]
fn a_pickup_counts_for_the_new_attempt_and_not_for_one_that_people_cleared() {
    let mut fleet = picking(OnLoss::Ask);
    fleet.report(1, 1, Report::GiveBack);
    fleet.run(10.0);
    assert!(clear(&mut fleet));
    fleet.run(3.0);
    reopen(&mut fleet);
    fleet.wait(30.0, |fleet| starts(fleet, 1) == [0, 0]);
    assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
    fleet.report(1, 1, READY);
    fleet.report(1, 1, Report::StopDone);
    fleet.run(1.5);
    let open = fleet.chief().commitments();
    let open = Vec::from_iter(open.into_iter().map(|one| (one.stops_done(), one.is_certain())));
    assert_eq!(open, [(1, true)]);
}

#[test]
fn a_pickup_that_ends_as_the_lease_does_counts() {
    let mut fleet = picking(OnLoss::Ask);
    fleet.cut_off(1);
    fleet.run(6.0);
    fleet.report(1, 1, Report::StopDone);
    assert_eq!(
        try_report(&mut fleet, 1, Report::StopDone),
        Err(ReportError::NotOwned)
    );
    fleet.heal();
    fleet.wait(5.0, |fleet| starts(fleet, 1) == [0, 1]);
}

#[test]
fn the_first_format_of_commitments_is_read() {
    let golden = bytes(include_str!("../formats/commitments-1.txt"));
    let entry = Entry::decode(&golden).unwrap();
    let Entry::Commitment(commitment) = &entry else {
        panic!("{entry:?}")
    };
    assert_eq!(entry.encode(), golden);
    assert_eq!(
        (commitment.task(), commitment.robot()),
        (Some(task_id(1)), robot_id(1))
    );
    assert_eq!(
        (commitment.load(), commitment.stops_done(), commitment.bars()),
        (load(10.0), 1, true)
    );
}
