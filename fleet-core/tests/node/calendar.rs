//! A node that was not told what time it is says so when that matters.

use fleet_core::travel::Euclidean;
use fleet_core::{Event, NodeId, TaskSpec, UtcTime};

use crate::node::fleet::{CHIEF, Fleet, robot, robot_id, task, task_id};

const TODAY: UtcTime = UtcTime::from_secs(20_000 * 86_400);

fn unset(fleet: &Fleet) -> Vec<NodeId> {
    let told = fleet.told.iter();
    let unset = told.filter(|(_, _, event)| matches!(event, Event::CalendarUnset(_)));
    unset.map(|(_, node, _)| *node).collect()
}

#[test]
fn a_task_with_a_time_is_not_left_to_wait_in_silence() {
    type Change = fn(&mut TaskSpec);
    let times: [Change; 3] = [
        |task| task.release = Some(TODAY),
        |task| task.due = Some(TODAY),
        |task| task.deadline = Some(TODAY),
    ];
    for time in times {
        let mut fleet = Fleet::of([robot(1, 0.0)]);
        fleet.submit(task(1, 5.0));
        fleet.run(2.0);
        assert_eq!(unset(&fleet), [], "no task has a time");
        for k in 2..5 {
            let mut spec = task(k, 5.0);
            time(&mut spec);
            fleet.submit(spec);
        }
        fleet.run(2.0);
        assert_eq!(unset(&fleet), [CHIEF, robot_id(1).node()], "each node once");
        assert!(
            fleet
                .told
                .iter()
                .any(|(_, _, event)| *event == Event::CalendarUnset(task_id(2)))
        );
    }
}

#[test]
fn a_node_that_knows_the_time_has_nothing_to_say() {
    let mut fleet = Fleet::of([robot(1, 0.0)]);
    let now = fleet.now;
    assert_eq!(fleet.chief().utc(now), None);
    for node in fleet.nodes.values_mut() {
        node.set_utc(now, TODAY);
        assert_eq!(node.utc(now), Some(TODAY));
    }
    let mut spec = task(1, 0.0);
    spec.release = Some(TODAY);
    fleet.submit(spec);
    fleet.wait(2.0, |fleet| fleet.is_owned(1));
    assert_eq!(unset(&fleet), []);
    let report = fleet
        .robot(1)
        .report(now, task_id(1), fleet_core::Report::Begun, &mut Euclidean);
    assert_eq!(report, Ok(()));
}
