//! Witnesses that stood still or heard nobody: another process may have taken their place.

use std::time::Duration;

use fleet_core::travel::Euclidean;
use fleet_core::{Node, NodeId, Place, Stop, SubmitError, Task, TaskSpec};

use crate::join::site::{CHIEF, Site, config, task_id};

#[test]
fn a_witness_that_stood_still_asks_again_before_it_grants() {
    let mut site = Site::of(&config(1), 2);
    assert!(site.node(0).is_ready());
    let later = site.now + Duration::from_secs(10);
    site.node(0).handle_timeout(later, &mut Euclidean);
    assert!(!site.node(0).is_ready());
    site.now = later;
    site.wait(1.0, |site| site.is_ready(0));
}

#[test]
fn a_witness_that_stood_still_accepts_no_task_in_its_first_call() {
    let mut site = Site::of(&config(1), 2);
    site.now = site.now + Duration::from_secs(10);
    let task = TaskSpec::new(task_id(1), vec![Stop::at(Place::at(0.0, 0.0))]);
    let now = site.now;
    let taken = site
        .node(0)
        .turn(now, &mut Euclidean)
        .submit(Task::new(task).unwrap());
    assert_eq!(taken, Err(SubmitError::NotReady));
    site.wait(1.0, |site| site.is_ready(0));
    site.submit(0, 1, 0.0, 1);
}

#[test]
fn a_witness_that_stood_still_does_not_go_by_an_answer_that_waited_for_it() {
    let mut site = Site::of(&config(1), 1);
    site.run(15.0); // a witness asks now and then
    let answer = site.last_frame(1, "introduction");
    site.now = site.now + Duration::from_secs(10);
    let now = site.now;
    site.node(0)
        .handle_frame(now, NodeId::from_u128(1), &answer, &mut Euclidean);
    assert!(!site.node(0).is_ready());
    site.wait(1.0, |site| site.is_ready(0));
}

#[test]
fn a_witness_that_was_cut_off_asks_again_when_it_hears_somebody() {
    let mut site = Site::of(&config(3), 1);
    site.cut(0, true);
    site.run(10.0);
    assert!(site.node(0).is_ready());
    let now = site.now;
    site.node(0)
        .handle_frame(now, NodeId::from_u128(1), &[], &mut Euclidean);
    assert!(!site.node(0).is_ready());
    site.cut(0, false);
    site.wait(1.0, |site| site.is_ready(0));
}

/// Else each of two processes of one name could be let in by another witness.
#[test]
fn a_witness_does_not_count_itself_among_those_that_let_it_in() {
    let config = config(3);
    let mut site = Site::of(&config, 0);
    site.kill(0);
    site.kill(2);
    site.run(10.0);
    let next = Node::coordinator(config.clone(), CHIEF, 5).unwrap();
    let next = site.start(next.with_memory(&site.journals[&0]).unwrap().joining(77));
    let took = site.wait(15.0, |site| site.is_inside(next));
    assert!(took >= config.suspicion.as_secs_f64(), "{took}");
}
