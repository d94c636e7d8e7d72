//! What witnesses keep of finished stops, and which failures let another robot have a task.

use fleet_core::{OnLoss, Report, ReportError, Waiting};

use crate::node::fleet::{Fleet, robot_id, task, task_id};
use crate::node::loads::{READY, at_first_stop, carrier, delivery, restart_witnesses, starts, try_report};
use crate::node::witnesses::witness;

#[test]
fn finished_stops_outlast_compacted_and_lost_journals() {
    let mut spec = delivery(1, OnLoss::Resume);
    spec.stops.extend(spec.stops.clone());
    let mut fleet = Fleet::replicated(3, [carrier(1, 0.0)]);
    fleet.submit(spec);
    fleet.wait(1.5, |fleet| fleet.permit_of(1, 1));
    for _ in 0..2 {
        assert_eq!(try_report(&mut fleet, 1, READY), Err(ReportError::NotCommitted));
        fleet.report(1, 1, READY);
        fleet.report(1, 1, Report::StopDone);
    }
    fleet.run(1.5);
    fleet.leave(1);
    for k in 0..3 {
        let memory = fleet.nodes[&witness(k)].memory().collect();
        fleet.journals.insert(witness(k), memory);
    }
    restart_witnesses(&mut fleet);
    for k in 0..3 {
        fleet.run(15.0);
        fleet.restart(witness(k), false);
    }
    fleet.join(carrier(2, 0.0), 1);
    fleet.wait(30.0, |fleet| starts(fleet, 2) == [2]);

    // The second robot's commitment says where it began, also when it is read from a journal.
    assert_eq!(try_report(&mut fleet, 2, READY), Err(ReportError::NotCommitted));
    restart_witnesses(&mut fleet);
    let all = fleet.chief().commitments();
    let second = all.iter().find(|one| one.robot() == robot_id(2));
    assert_eq!(second.unwrap().first_stop(), 2);
}

#[test]
fn a_robot_that_has_done_nothing_frees_its_task_and_a_doubt_makes_it_wait() {
    let ready = Report::Ready {
        stops_by_itself: false,
    };
    for spec in [task(1, 0.0), delivery(1, OnLoss::default())] {
        let after = |end: Report| {
            let mut fleet = at_first_stop(spec.clone());
            assert_eq!(
                try_report(&mut fleet, 1, ready.clone()),
                Err(ReportError::NotCommitted)
            );
            fleet.report(1, 1, ready.clone());
            fleet.report(1, 1, end);
            fleet.run(60.0);
            fleet
        };
        assert_eq!(starts(&after(Report::Failed("the bin is empty".into())), 2), [0]);

        let mut fleet = after(Report::InDoubt("the gripper is gone".into()));
        assert_eq!((starts(&fleet, 1), starts(&fleet, 2)), (vec![0], vec![]));
        let now = fleet.now;
        let why = fleet.chief().why_waiting(now, task_id(1));
        assert!(
            matches!(&why, Some(Waiting::Committed { why, has_failed: true, .. }) if why.contains("the gripper is gone")),
            "{why:?}"
        );
    }
}
