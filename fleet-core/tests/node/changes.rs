//! People change a task that has not begun.

use std::sync::Arc;
use std::time::Duration;

use fleet_core::message::{Award, Message};
use fleet_core::{
    Assurance, ChangeError, Euclidean, NodeId, Phase, Priority, Report, Task, TaskChange, UtcTime,
};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task, task_id};

fn change(fleet: &mut Fleet, at: NodeId, change: TaskChange) -> Result<Arc<Task>, ChangeError> {
    let node = fleet.nodes.get_mut(&at).unwrap();
    let id = node
        .turn(fleet.now, &mut Euclidean)
        .change_task(task_id(1), change)?;
    let outcome = |fleet: &Fleet| fleet.nodes[&at].change_outcome(id);
    fleet.wait(15.0, |fleet| outcome(fleet).is_some());
    outcome(fleet).unwrap()
}

fn urgent() -> TaskChange {
    TaskChange::new().priority(Priority::High)
}

/// Three witnesses and two robots. Robot 1 is on its way to task 1.
fn on_its_way() -> Fleet {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0), robot(2, 50.0)]);
    fleet.submit(task(1, 5.0));
    fleet.wait(5.0, |fleet| fleet.permit_of(1, 1));
    fleet
}

fn last_witness(fleet: &Fleet) -> NodeId {
    fleet.config.witnesses[2]
}

#[test]
fn a_changed_task_goes_to_its_new_robot_and_no_award_of_the_old_values_is_granted() {
    let mut fleet = on_its_way();
    let old = fleet.sent.iter().find_map(|(.., message)| match message {
        Message::Award(award) => Some(award.clone()),
        _ => None,
    });
    // Nobody gets the task with its new values for now, and no robot is called off.
    fleet.lose = Box::new(|_, _, message| {
        matches!(
            message,
            Message::Announce(_) | Message::Award(_) | Message::Cancel { .. }
        )
    });
    let changed = change(&mut fleet, CHIEF, urgent().robot(Some(robot_id(2)))).unwrap();
    assert_eq!(
        (changed.priority(), changed.robot()),
        (Priority::High, Some(robot_id(2)))
    );
    assert!(!fleet.permit_of(1, 1));

    // A leader that has missed the change outbids it.
    let mut epoch = fleet.state(1).epoch;
    epoch.count += 10;
    fleet.deliver(
        CHIEF,
        robot_id(1).node(),
        &Message::Award(Award {
            epoch,
            ..old.unwrap()
        }),
    );
    fleet.run(1.0);
    let is_claimed = |(_, message): &(NodeId, Message)| match message {
        Message::Heartbeat(beat) => beat.claims.iter().any(|claim| claim.epoch == epoch),
        _ => false,
    };
    assert!(fleet.said.iter().any(is_claimed));
    assert!(!fleet.permit_of(1, 1));

    fleet.lose = Box::new(|_, _, _| false);
    fleet
        .config
        .witnesses
        .clone()
        .into_iter()
        .for_each(|id| fleet.restart(id, true));
    fleet.wait(30.0, |fleet| fleet.permit_of(2, 1));
    // A client that has missed the answer submits the task again.
    fleet.submit(task(1, 5.0));
    assert_eq!(fleet.chief().record(task_id(1)).unwrap().task, changed);

    fleet.report(2, 1, Report::Begun);
    let low = TaskChange::new().priority(Priority::Low);
    assert_eq!(
        change(&mut fleet, CHIEF, low),
        Err(ChangeError::Begun(robot_id(2)))
    );
    assert_eq!(change(&mut fleet, CHIEF, urgent()), Err(ChangeError::Repeated));
    assert!(fleet.permit_of(2, 1));
}

#[test]
fn a_task_that_a_robot_has_done_unheard_is_not_changed() {
    let (mut fleet, one) = (on_its_way(), robot_id(1).node());
    fleet.split([one]);
    fleet.work(1, 1);
    fleet.wait(30.0, |fleet| fleet.permit_of(2, 1));
    for id in fleet.config.witnesses.clone() {
        // The journal is compacted first.
        let memory = fleet.nodes[&id].memory().collect();
        fleet.journals.insert(id, memory);
        fleet.restart(id, true);
    }
    fleet.run(3.0);
    assert_eq!(
        change(&mut fleet, CHIEF, urgent()),
        Err(ChangeError::Silent(robot_id(1)))
    );
}

#[test]
fn a_task_that_is_not_released_yet_is_changed_although_its_robot_is_gone() {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0)]);
    let mut spec = task(1, 5.0);
    spec.release = Some(UtcTime::from_micros(fleet.now.as_micros() as i64) + Duration::from_secs(3_600));
    fleet.submit(spec);
    fleet.wait(5.0, |fleet| fleet.is_owned(1));
    fleet.run(3.0);
    fleet.leave(1);
    fleet.run(30.0);
    assert_eq!(
        change(&mut fleet, CHIEF, urgent()).unwrap().priority(),
        Priority::High
    );
}

#[test]
fn a_leader_that_has_missed_a_change_does_not_fail_the_task_by_its_old_deadline() {
    let mut fleet = Fleet::replicated(3, []);
    let mut spec = task(1, 5.0);
    spec.deadline = Some(UtcTime::from_micros(fleet.now.as_micros() as i64) + Duration::from_secs(20));
    fleet.submit(spec);
    fleet.split([CHIEF]);
    fleet.run(5.0);
    let other = last_witness(&fleet);
    change(&mut fleet, other, TaskChange::new().deadline(None)).unwrap();
    fleet.run(20.0);
    // It hears of no record before its decision is answered.
    fleet.lose = Box::new(|_, _, message| {
        matches!(
            message,
            Message::Witness(_, fleet_core::message::Between::Records { .. })
        )
    });
    fleet.run(20.0);
    fleet.lose = Box::new(|_, _, _| false);
    fleet.run(10.0);
    assert_eq!(fleet.phase_at(CHIEF, 1), Some(Phase::Open));
    assert_eq!(fleet.phase_at(other, 1), Some(Phase::Open));
}

#[test]
fn a_change_is_refused_beside_a_robot_that_does_not_answer_and_without_enough_witnesses() {
    let (mut fleet, two) = (on_its_way(), robot_id(2).node());
    // The frames of changes count as empty releases here.
    fleet.lose = Box::new(move |_, to, message| to == two && *message == Message::Release(Vec::new()));
    assert_eq!(
        change(&mut fleet, CHIEF, urgent()),
        Err(ChangeError::EarlierBuild(two))
    );
    assert!(fleet.permit_of(1, 1));

    let mut fleet = Fleet::replicated(3, []);
    let mut spec = task(1, 5.0);
    spec.assurance = Assurance::BestEffort;
    fleet.submit(spec);
    fleet.crash(last_witness(&fleet));
    assert_eq!(change(&mut fleet, CHIEF, urgent()), Err(ChangeError::NoMajority));
}
