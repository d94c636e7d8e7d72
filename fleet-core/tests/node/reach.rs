//! Robots that reach only some of the witnesses: who leads then, and who counts as lost.

use fleet_core::travel::Euclidean;
use fleet_core::{Event, NodeId, OnLoss};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task};
use crate::node::loads::loaded;
use crate::node::witnesses::witness;

/// Cuts the link between each of these witnesses and the robot beside it.
fn cut(fleet: &mut Fleet, links: &[(u128, u128)]) {
    let ends = |(k, robot): &(u128, u128)| (witness(*k), robot_id(*robot).node());
    let links: Vec<(NodeId, NodeId)> = links.iter().map(ends).collect();
    fleet.lose = Box::new(move |from, to, _| links.contains(&(from, to)) || links.contains(&(to, from)));
}

/// The events of all nodes that call a robot lost, or that stop one.
fn alarms(fleet: &Fleet) -> Vec<&Event> {
    let events = fleet.told.iter().map(|(_, _, event)| event);
    let is_alarm = |event: &&Event| {
        matches!(
            event,
            Event::RobotLost(_) | Event::Lost { .. } | Event::Stranded(_) | Event::Stop { .. }
        )
    };
    events.filter(is_alarm).collect()
}

#[test]
fn a_leader_that_no_robot_reaches_hands_over_and_calls_nobody_lost() {
    let mut fleet = loaded(OnLoss::Ask);
    cut(&mut fleet, &[(0, 1), (0, 2)]);
    fleet.wait(8.0, |fleet| fleet.leaders() == [witness(1)]);
    fleet.submit(task(2, 500.0));
    fleet.run(30.0);
    assert!(fleet.permit_of(1, 1) && fleet.permit_of(2, 2));
    assert_eq!((alarms(&fleet), fleet.leaders()), (vec![], vec![witness(1)]));
    assert_eq!(fleet.chief().leader(), Some(witness(1)));
    assert_eq!(fleet.chief().stranded_loads(), []);
    fleet.heal();
    fleet.wait(4.0, |fleet| fleet.leaders() == [CHIEF]);
}

#[test]
fn a_leader_that_restarts_out_of_reach_calls_nobody_lost() {
    let mut fleet = loaded(OnLoss::Ask);
    cut(&mut fleet, &[(0, 1), (0, 2)]);
    fleet.restart(CHIEF, true);
    fleet.run(30.0);
    assert_eq!((alarms(&fleet), fleet.leaders()), (vec![], vec![witness(1)]));
}

#[test]
fn the_witness_leads_that_the_fewest_robots_miss() {
    for (links, leader) in [
        (&[(0, 1)][..], 1),
        (&[(0, 1), (1, 2)], 2),
        (&[(0, 1), (1, 2), (2, 3)], 0),
        (&[(0, 1), (0, 4), (1, 2), (2, 3)], 1),
        (&[(0, 1), (1, 1)], 2),
        (&[(0, 1), (1, 1), (2, 1)], 0),
    ] {
        let mut fleet = Fleet::replicated(3, (1..=4).map(|k| robot(k, 0.0)));
        cut(&mut fleet, links);
        fleet.run(20.0);
        assert_eq!(fleet.leaders(), [witness(leader)], "{links:?}");
    }
}

#[test]
fn a_leader_gives_its_tasks_to_the_robots_that_reach_it() {
    let mut fleet = Fleet::replicated(3, [robot(1, 0.0), robot(2, 50.0), robot(3, 90.0)]);
    cut(&mut fleet, &[(0, 1), (1, 2), (2, 3)]);
    fleet.run(20.0);
    fleet.submit(task(1, 0.0));
    fleet.wait(5.0, |fleet| fleet.is_owned(1));
    assert_eq!(alarms(&fleet), Vec::<&Event>::new());
}

#[test]
fn a_robot_that_dies_is_lost_as_soon_as_ever_and_moves_no_lead() {
    let mut fleet = loaded(OnLoss::Ask);
    let (now, guard) = (fleet.now, fleet.config.lease.guard().as_secs_f64());
    // The leader learns of it first, so the others still speak for the robot.
    fleet.chief().link_down(now, robot_id(1).node(), &mut Euclidean);
    fleet.leave(1);
    fleet.wait(guard, |fleet| !alarms(fleet).is_empty());
    fleet.run(20.0);
    let mut events = fleet.told.iter().map(|(_, _, event)| event);
    assert!(!events.any(|event| matches!(event, Event::Leader(_))));
}

#[test]
fn a_robot_out_of_reach_is_lost_when_the_majority_loses_it() {
    let mut fleet = loaded(OnLoss::Ask);
    cut(&mut fleet, &[(0, 1)]);
    fleet.run(20.0);
    fleet.leave(1);
    fleet.run(15.0);
    assert_eq!(
        (fleet.leaders(), fleet.chief().stranded_loads().len()),
        (vec![CHIEF], 1)
    );

    // It comes back, and still reaches only the others.
    fleet.join(robot(1, 0.0), 2);
    fleet.run(10.0);
    assert!(fleet.chief().members().all(|member| member.is_alive()));
}
