//! What a coordinator says of tasks that nobody works at.

use fleet_core::message::Drain;
use fleet_core::travel::Euclidean;
use fleet_core::{Ability, Config, Decline, OnLoss, Report, Strategy, Unfit, UtcTime, Waiting};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task, task_id};
use crate::node::witnesses::witness;

fn why(fleet: &Fleet, k: u128) -> Option<Waiting> {
    fleet.first().why_waiting(fleet.now, task_id(k))
}

/// Why no robot takes a task, by robot.
fn reasons(fleet: &Fleet, k: u128) -> Vec<(Unfit, u128, usize)> {
    match why(fleet, k) {
        Some(Waiting::NoRobot(obstacles)) => obstacles
            .into_iter()
            .map(|one| (one.why, one.robot.uuid().as_u128(), one.others))
            .collect(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_task_in_work_or_done_does_not_wait() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    fleet.submit(task(1, 0.0));
    assert_eq!(why(&fleet, 1), Some(Waiting::Auction));
    fleet.wait(2.0, |fleet| fleet.is_owned(1));
    let planned = Waiting::Planned {
        robot: robot_id(1),
        tasks: 1,
    };
    assert_eq!(why(&fleet, 1), Some(planned));
    fleet.report(1, 1, Report::Begun);
    assert_eq!(why(&fleet, 1), None);
    fleet.report(1, 1, Report::StopDone);
    assert_eq!((why(&fleet, 1), why(&fleet, 2)), (None, None));
}

#[test]
fn what_comes_first_is_named() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    fleet.submit(task(1, 0.0));
    let mut follower = task(2, 0.0);
    follower.after = vec![task_id(1)];
    fleet.submit(follower);
    let mut later = task(3, 0.0);
    later.release = Some(UtcTime::from_secs(4_000_000_000));
    fleet.submit(later);
    let mut mate = task(4, 0.0);
    mate.team = vec![task_id(5)];
    fleet.submit(mate);
    fleet.submit(task(6, 0.0));
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .pause(task_id(6), true)
        .unwrap();
    fleet.run(2.0);
    let text = |k| {
        why(&fleet, k)
            .unwrap()
            .describe(&|id| format!("t{}", id.as_u128()))
    };
    assert_eq!(text(2), "it comes after t1, which is held");
    assert_eq!(text(3), "it is not released until 2096-10-02T07:06:40Z");
    assert_eq!(text(4), "its team is not complete: t5 cannot begin");
    assert_eq!(why(&fleet, 6), Some(Waiting::Paused));
}

#[test]
fn no_robot_takes_it_and_each_says_why() {
    let mut able = robot(1, 0.0);
    let lift = Ability::new("lift").unwrap();
    able.abilities.insert(lift.clone());
    let mut fleet = Fleet::of([able, robot(2, 0.0), robot(3, 0.0)]);
    let mut heavy = task(1, 0.0);
    heavy.needs.insert(lift.clone());
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .drain(robot_id(1), Some(Drain::Finish))
        .unwrap();
    fleet.run(1.0); // robots hear of that with their next heartbeat
    fleet.submit(heavy);
    fleet.run(3.0);
    let unable = Unfit::Declined(Decline::Needs(lift));
    assert_eq!(
        reasons(&fleet, 1),
        [(Unfit::Drained, 1, 0), (unable.clone(), 2, 1)]
    );

    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .drain(robot_id(1), None)
        .unwrap();
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .halt(robot_id(1), true)
        .unwrap();
    fleet.run(1.0);
    assert_eq!(reasons(&fleet, 1)[0], (Unfit::Halted, 1, 0));
    fleet.leave(1);
    fleet.run(60.0);
    assert_eq!(reasons(&fleet, 1), [(Unfit::Silent, 1, 0), (unable, 2, 1)]);
}

#[test]
fn a_task_for_one_robot_is_done_by_no_other() {
    let mut fleet = Fleet::of([robot(1, 0.0), robot(2, 50.0)]);
    fleet.submit(task(1, 0.0).only_for(robot_id(2)));
    fleet.submit(task(2, 0.0).only_for(robot_id(9)));
    fleet.wait(2.0, |fleet| fleet.owner(1) == Some(2));
    fleet.run(3.0);
    assert_eq!(reasons(&fleet, 2), [(Unfit::Unknown, 9, 0)]);
    fleet.join(robot(9, 0.0), 1);
    fleet.wait(10.0, |fleet| fleet.owner(2) == Some(9));
}

#[test]
fn a_fleet_that_lists_its_abilities_takes_tasks_for_one_robot() {
    let mut config = Config::new(CHIEF);
    config.abilities = Some([Ability::new("lift").unwrap()].into());
    let mut fleet = Fleet::with(config, [robot(1, 0.0)]);
    fleet.submit(task(1, 0.0).only_for(robot_id(1)));
    fleet.wait(2.0, |fleet| fleet.owner(1) == Some(1));
}

#[test]
fn a_task_waits_for_its_robot_that_is_gone_or_halted() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    let mut task = task(1, 0.0);
    task.on_loss = OnLoss::Ask;
    fleet.submit(task);
    fleet.wait(2.0, |fleet| fleet.is_owned(1));
    let now = fleet.now;
    fleet
        .chief()
        .turn(now, &mut Euclidean)
        .halt(robot_id(1), true)
        .unwrap();
    assert_eq!(why(&fleet, 1), Some(Waiting::RobotHalted(robot_id(1))));
    fleet.leave(1);
    fleet.run(60.0);
    let gone = Waiting::RobotGone {
        robot: robot_id(1),
        ask: true,
    };
    assert_eq!(why(&fleet, 1), Some(gone));
}

#[test]
fn without_a_majority_the_silent_witnesses_are_named() {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0)]);
    fleet.crash(witness(1));
    fleet.crash(witness(2));
    fleet.run(10.0);
    fleet.submit(task(1, 0.0));
    fleet.run(10.0);
    let silent = vec![witness(1), witness(2)];
    assert_eq!(fleet.first().silent_witnesses().collect::<Vec<_>>(), silent);
    assert_eq!(why(&fleet, 1), Some(Waiting::NoMajority { silent }));
}

#[test]
fn where_robots_choose_nobody_sells() {
    let mut config = Config::new(CHIEF);
    config.strategy = Strategy::Distributed;
    let mut fleet = Fleet::with(config, []);
    fleet.submit(task(1, 0.0));
    fleet.run(2.0);
    assert_eq!(why(&fleet, 1), Some(Waiting::RobotsChoose));
}
